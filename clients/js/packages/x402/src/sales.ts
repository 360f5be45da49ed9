// The seller's rules: one payment buys one run of the handler, and an answer is stored before its payment is submitted.
import { createHash } from 'node:crypto';

import { signingKey } from '@phantom-paradox/core';
import type { Key } from '@phantom-paradox/core';
import type { PaymentRequirements } from '@x402/core/types';

import { Funds } from './funds.js';
import { nonceWindow } from './link.js';
import type { Link } from './link.js';
import type { SellerStore } from './store.js';
import type { VoidWatch } from './voids.js';
import { PaymentError, maxAnswerBytes, retention } from './wire.js';
import type { Payment } from './wire.js';

/** What makes two requests the same. */
export interface PaidRequest {
  readonly method: string;
  readonly url: string;
  /** The body as the framework has parsed it: bytes, text or a JSON value. */
  readonly body?: unknown;
}

/** An answer of the handler. */
export interface KeptAnswer {
  readonly status: number;
  readonly headers: Readonly<Record<string, string>>;
  readonly body: Uint8Array;
}

/** The digests of a request. */
export interface Digests {
  /** With the body as the framework parses it. Hono and Next parse only JSON. */
  readonly request: string;
  /** With the bytes of the body, where the framework shows them. It lacks the origin, in which Next puts the port of its process. */
  readonly raw?: string | undefined;
}

/** A payment that is presented with a request. */
export interface Sale extends Payment, Digests {
  /** Ends the reservation of the payer's funds. */
  release?: () => void;
}

// Both in seconds: how long a payee's entry is believed, and how far nodes let a signer's clock be ahead.
const entryHolds = 60n;
const clockTolerance = 30n;

/** `bytes` is the body as it was sent, if the framework has parsed it into something else. */
export function digestsOf({ method, url, body }: PaidRequest, bytes = body): Digests {
  const digest = (target: string, content: Uint8Array | string): string =>
    createHash('sha256').update(JSON.stringify([method, target])).update(content).digest('base64url');
  return {
    request: digest(url, body instanceof Uint8Array ? body : (JSON.stringify(body) ?? '')),
    raw: bytes instanceof Uint8Array ? digest(url.replace(/^\w+:\/\/[^/]*/, ''), bytes) : undefined,
  };
}

/** Reports whether an answer only tells Next to go on to a route, which runs each time that it is told so. */
export const goesOn = (headers: KeptAnswer['headers']): boolean => 'x-middleware-next' in headers || 'x-middleware-rewrite' in headers;

/** Checks that a payment is the one that an offer asks for. */
export function checkTerms({ id, intent }: Payment, offer: PaymentRequirements): void {
  const terms = [['payee', intent.to, offer.payTo], ['asset', intent.mint, offer.asset], ['amount', `${intent.amount}`, offer.amount]];
  for (const [name, got, want] of terms) {
    if (got !== want) {
      throw new PaymentError(`wrong_${name}`, `the ${name} is ${got}, and the offer has ${want}`, id);
    }
  }
}

const recordName = ({ id, intent }: Payment, kind: 'admitted' | 'run' | 'answer'): string => `${intent.expires + retention}.${id}.${kind}`;

export const duplicate = ({ id }: Payment): Error => new PaymentError('duplicate_payment', `${id} has bought a run already`, id);

/** Sales takes payments through their steps. Every method throws a PaymentError to refuse. */
export class Sales {
  private readonly funds: Funds;
  /** Until when each payee and mint is known to have an entry, in unix seconds. */
  private readonly entries = new Map<string, bigint>();

  constructor(
    private readonly link: Link,
    private readonly store: SellerStore,
    private readonly watch: VoidWatch,
  ) {
    this.funds = new Funds(link, ['pay']);
  }

  /** Checks a new payment, and claims its one run or its admission. */
  async begin(sale: Sale, offer: PaymentRequirements, kind: 'admitted' | 'run' = 'run'): Promise<void> {
    try {
      await this.check(sale, offer);
    } catch (error) {
      // A copy finds its nonce taken by the original.
      throw error instanceof PaymentError && (await this.hasRun(sale)) ? duplicate(sale) : error;
    }
    await this.claim(sale, kind);
  }

  /** Collects a payment, and then claims its one run. So a request that ended with an unknown outcome can be repeated. */
  async beginPaid(sale: Sale, offer: PaymentRequirements): Promise<void> {
    if (await this.hasRun(sale)) {
      throw duplicate(sale);
    }
    const admitted = await this.store.get(recordName(sale, 'admitted'));
    if (admitted === undefined) {
      await this.begin(sale, offer, 'admitted');
    } else if (Buffer.from(admitted).toString() !== sale.request) {
      throw duplicate(sale);
    }

    await this.collect(sale);
    await this.claim(sale, 'run');
  }

  async keep(sale: Sale, { status, headers, body }: KeptAnswer): Promise<void> {
    if (body.length > maxAnswerBytes) {
      throw new PaymentError('answer_too_large', `the answer has ${body.length} bytes, and at most ${maxAnswerBytes} are sold`, sale.id);
    }
    const head = JSON.stringify({ request: sale.request, raw: sale.raw, status, headers });
    await this.store.add(recordName(sale, 'answer'), Buffer.concat([Buffer.from(`${head}\n`), body]));
  }

  /** Returns the answer that a payment has bought for this request. Only `collect` allows its release. */
  async kept(sale: Sale): Promise<KeptAnswer | undefined> {
    const record = await this.store.get(recordName(sale, 'answer'));
    if (record === undefined) {
      return undefined;
    }
    const end = record.indexOf(0x0a);
    const { request, raw, ...head } = JSON.parse(Buffer.from(record.subarray(0, end)).toString()) as KeptAnswer & Digests;
    const same = raw !== undefined && sale.raw !== undefined ? raw === sale.raw : request === sale.request;
    return same && !goesOn(head.headers) ? { ...head, body: record.subarray(end + 1) } : undefined;
  }

  /** Submits a payment, and returns once its confirmation or its receipt is verified. */
  async collect(sale: Sale): Promise<void> {
    const { id, intent } = sale;
    const proven = await this.link.persist(this.link.proofWait, (attempt, signal) => this.link.submit(id, intent, attempt, signal));
    sale.release?.();
    if (proven === undefined) {
      throw new PaymentError('settlement_pending', `no node has proved ${id} yet; send the same payment again`, id);
    }
    this.watch.add(sale, proven);
  }

  async hasEntry(payee: Key, mint: Key): Promise<boolean> {
    const now = await this.link.time.now();
    this.entries.forEach((until, name) => until < now && this.entries.delete(name));
    if (!this.entries.has(`${payee} ${mint}`) && (await this.funds.read(payee, mint)).funds !== undefined) {
      this.entries.set(`${payee} ${mint}`, now + entryHolds);
    }
    return this.entries.has(`${payee} ${mint}`);
  }

  private async hasRun(sale: Sale): Promise<boolean> {
    return (await this.store.get(recordName(sale, 'run'))) !== undefined;
  }

  private async claim(sale: Sale, kind: 'admitted' | 'run'): Promise<void> {
    if (!(await this.store.add(recordName(sale, kind), Buffer.from(sale.request)))) {
      throw duplicate(sale);
    }
  }

  /** Checks that the network would confirm a payment now, and reserves its funds. */
  private async check(sale: Sale, offer: PaymentRequirements): Promise<void> {
    const { from, to, mint, amount, fee = 0n, nonce, created, expires } = sale.intent;
    const now = await this.link.time.now();
    if (expires < now + BigInt(this.link.window + 2)) {
      throw new PaymentError('expired', `the intent must live for at least ${this.link.window + 2} more seconds`);
    }
    if (created > now + clockTolerance) {
      throw new PaymentError('not_yet_valid', `the intent is created ${created - now} s from now; check the clock`);
    }
    if (!(await this.hasEntry(to, mint))) {
      throw new PaymentError('no_entry', `the payee ${to} has no entry for this mint`);
    }

    const signer = signingKey(sale.intent);
    sale.release = await this.funds.reserve({ from, signer, mint, cost: amount + fee, nonce, id: sale.id }, offer.maxTimeoutSeconds, this.link.proofWait);
    const { floor, isTaken } = await this.link.nonces(from, signer);
    const beyond = nonce > floor + nonceWindow;
    if (beyond || isTaken(nonce)) {
      throw new PaymentError(beyond ? 'nonce_out_of_window' : 'nonce_used', `the nonce ${nonce} of ${signer} is not free`);
    }
  }
}
