// The payer's rules: a call signs once, and ends with its nonce used by the payment or by a cancel.
import { randomBytes } from 'node:crypto';

import type { ParadoxClientConfig } from '@phantom-paradox/client';
import { Nonces, margin } from '@phantom-paradox/client/internal';
import {
  createCancelIntent, createPayIntent, intentId, intentText, intentTextBytes, intentToJson, mintOf, parseIntentText, parseKey, signIntent,
  signatureFromBytes, signingKey,
} from '@phantom-paradox/core';
import type { Intent, IntentId, Key, SignedIntent, Signer } from '@phantom-paradox/core';
import type { PaymentRequirements, SchemeNetworkClient, SettleResponse } from '@x402/core/types';

import { Funds } from './funds.js';
import type { Release } from './funds.js';
import { Link, UnanimousRefusal, provenBy } from './link.js';
import type { Proven } from './link.js';
import { verifyNatively } from './signature.js';
import { PaymentError, decodeHeader, isBytes, maxAnswerBytes, memoOf, networkName } from './wire.js';

/** The configuration of a payer: that of a client, and these. */
export interface PayerConfig extends ParadoxClientConfig {
  /** The wallet's key, or a session key with the actions `pay` and `cancel`. Each process needs its own. */
  readonly signer: Signer;
  /** The wallet of a session key. */
  readonly from?: string | undefined;
  /** The mints that upstream's spend controls count as dollars, by symbol or key. They refuse others unless `allowedAssets` lists them. */
  readonly dollars?: readonly string[];
}

/** The payer's plug-ins for `x402Client` and `wrapFetchWithPayment`. */
export interface Payer {
  /** The name of the network in `register`. */
  readonly network: `paradox:${string}`;
  readonly scheme: SchemeNetworkClient;
  /** The fetch to pass to `wrapFetchWithPayment`. It cancels a payment that bought nothing, and asks again for an answer that is paid. */
  readonly fetch: typeof globalThis.fetch;
  /** Cancels the payments that earlier runs left open in the store. It returns those that were charged, whose answers may be lost. */
  readonly resume: () => Promise<IntentId[]>;
}

/** A payment that is in the outbox. */
interface Call {
  readonly id: IntentId;
  readonly intent: Intent;
  /** How long the seller may take, in seconds. */
  readonly timeout: number;
  readonly release?: Release;
}

// All in seconds: the most time that a seller gets, its time for the confirmation on top, and how long a call that has its answer waits
// for the nodes.
const longestTimeout = 300;
const sellerGrace = 40;
const answeredWait = 15;

// The pauses before a paid request is sent again, in poll intervals.
const repeats = [0, 2, 8];

// The wish of the payer's outbox records. They have no signature, so no client can send them.
const wish = 'x402';

/** Makes a payer. It opens no connection before its first payment. */
export function createPayer({ signer, from, dollars = [], ...config }: PayerConfig): Payer {
  const link = new Link(config);
  const { network } = link.settings;
  const calls = new Calls(link, signer, parseKey(from ?? signer.address));
  const assets = dollars.map((name) => mintOf(network, name)).map(({ mint, decimals, symbol }) => ({ asset: mint, decimals, symbol }));
  return {
    network: networkName(network),
    scheme: {
      scheme: 'exact',
      findDefaultAsset: (asset) => assets.find((a) => a.asset === asset),
      createPaymentPayload: async (x402Version, offer) => ({ x402Version, payload: await calls.open(offer) }),
    },
    fetch: (input, init) => calls.fetch(new Request(input, init)),
    resume: () => calls.resume(),
  };
}

class Calls {
  private readonly funds: Funds;
  private readonly nonces: Nonces;
  /** The payments that are signed and not sent yet, by their secret. */
  private readonly unsent = new Map<unknown, Call & { readonly timer: NodeJS.Timeout }>();
  /** The outbox records that a call is working on. */
  private readonly active = new Set<IntentId>();

  constructor(
    private readonly link: Link,
    private readonly signer: Signer,
    private readonly from: Key,
  ) {
    this.funds = new Funds(link, ['pay', 'cancel']);
    this.nonces = new Nonces(link.settings, link.nodes, link.time);
  }

  /** Reserves funds and a nonce for an offer, and signs its payment. */
  async open(offer: PaymentRequirements): Promise<Record<string, unknown>> {
    const { network, store } = this.link.settings;
    const { from, signer } = this;
    const realm = offer.extra?.['realm'];
    const known = offer.network === networkName(network) && network.mints.some((m) => m.mint === offer.asset);
    if (!known || !isBytes(realm, 16) || !/^\d{1,19}$/.test(offer.amount) || !(offer.maxTimeoutSeconds > 0)) {
      throw new PaymentError('invalid_offer', `an offer needs ${networkName(network)}, one of its mints, base units, maxTimeoutSeconds and extra.realm`);
    }

    const secret = randomBytes(32).toString('base64url');
    const timeout = Math.ceil(Math.min(offer.maxTimeoutSeconds, longestTimeout));
    const lifetime = Math.min(timeout + 2 * this.link.window, Number(network.maxAge.default));
    const terms = { from, signer: signer.address, to: offer.payTo, mint: offer.asset, amount: BigInt(offer.amount), memo: memoOf(realm, secret), lifetime };
    const { mint, amount, fee = 0n } = createPayIntent(network, { ...terms, nonce: 1n, created: await this.link.time.now() });
    const release = await this.funds.reserve({ from, signer: signer.address, mint, cost: amount + fee }, lifetime + Number(margin), timeout);

    let id: IntentId | undefined;
    try {
      const intent = await this.nonces.take(from, signer.address, async (nonce) => {
        const draft = createPayIntent(network, { ...terms, nonce, created: await this.link.time.now() });
        id = intentId(network, draft);
        this.active.add(id);
        await store.set({ reference: id, wish, named: false, known: false, id, text: intentText(network, draft) });
        return draft;
      });
      const signed = await this.sign(intent);

      // Upstream may fail before it sends the payment.
      const call = { id: id!, intent, timeout, release };
      const timer = setTimeout(() => this.unsent.delete(secret) && this.close(call, answeredWait).catch((error) => this.link.notice(error)), timeout * 1000);
      this.unsent.set(secret, { ...call, timer: timer.unref() });
      return { intent: JSON.parse(intentToJson(network, signed)), secret };
    } catch (error) {
      release();
      if (id !== undefined) {
        this.active.delete(id);
        await store.delete(id); // nothing has left, so the nonce is free again
      }
      throw error;
    }
  }

  async fetch(request: Request): Promise<Response> {
    const secret = decodeHeader(request.headers.get('payment-signature'))?.payload?.['secret'];
    const call = this.unsent.get(secret);
    if (call === undefined) {
      return this.link.settings.fetch(request);
    }
    this.unsent.delete(secret);
    clearTimeout(call.timer);

    let reply = await this.send(request, call);
    if (isAnswer(reply)) {
      await this.close(call, answeredWait, true).catch((error: unknown) => this.link.notice(error));
      return reply as Response;
    }
    const { clock, pollInterval } = this.link.settings;
    if (!(await this.close(call, Math.max(Number(call.intent.expires + margin) - clock.now() / 1000, 0) + answeredWait))) {
      return reply instanceof Response ? reply : Promise.reject(reply.error as Error);
    }

    for (const pause of request.signal.aborted ? [] : repeats) {
      await clock.sleep(pause * pollInterval);
      reply = await this.send(request, call);
      if (isAnswer(reply)) {
        return reply as Response;
      }
    }
    const cause = reply instanceof Response ? reply : reply.error;
    throw new PaymentError('paid_without_answer', `${call.id} is paid, and ${new URL(request.url).origin} has not answered`, call.id, { cause });
  }

  async resume(): Promise<IntentId[]> {
    const { network, store } = this.link.settings;
    const left = (await store.list())
      .filter((record) => record.wish === wish && !this.active.has(record.id))
      .map(({ id, text }) => ({ id, intent: parseIntentText(network, text), timeout: 0 }))
      .filter(({ intent }) => intent.from === this.from && signingKey(intent) === this.signer.address);
    const paid = await Promise.all(left.map((call) => this.close(call, longestTimeout)));
    return left.filter((_, k) => paid[k]).map((call) => call.id);
  }

  /**
   * Sends a paid request and reads all of its response, because a body that breaks off is no answer. A redirect that the payment has
   * bought is the answer, and is not followed: its target would refuse the used payment, or learn its secret.
   */
  private async send(request: Request, call: Call): Promise<Reply> {
    const stop = new AbortController();
    const timer = setTimeout(() => stop.abort(new Error(`no answer within ${call.timeout + sellerGrace} s`)), (call.timeout + sellerGrace) * 1000);

    // The caller's signal is let go with the last byte, because a later abort would destroy the body that is paid for.
    const abort = (): void => stop.abort(request.signal.reason);
    request.signal.addEventListener('abort', abort);
    try {
      request.signal.throwIfAborted();
      const { signal } = stop;
      let response = await this.link.settings.fetch(request.clone(), { signal, redirect: 'manual' });
      if (response.status >= 300 && response.status < 400 && !isPaid(response) && request.redirect !== 'manual') {
        await response.body?.cancel();
        response = await this.link.settings.fetch(request.clone(), { signal });
      }

      const reader = response.clone().body?.getReader();
      for (let size = 0, part = await reader?.read(); part?.done === false; part = await reader!.read()) {
        if ((size += part.value.length) > maxAnswerBytes) {
          stop.abort(new PaymentError('answer_too_large', `the answer has more than ${maxAnswerBytes} bytes`, call.id));
          stop.signal.throwIfAborted();
        }
      }
      return response;
    } catch (error) {
      return { error };
    } finally {
      clearTimeout(timer);
      request.signal.removeEventListener('abort', abort);
    }
  }

  /** Uses up the nonce of a call, and reports whether the payment did. If that stays unknown, it throws and the record stays for `resume`. */
  private async close(call: Call, seconds: number, expected = false): Promise<boolean> {
    const { link, from, signer } = this;
    const { network, store } = link.settings;
    let cancel: SignedIntent | undefined;
    const step = async (attempt: number, signal: AbortSignal): Promise<Proven | false | undefined> => {
      const paid = (expected && attempt === 0 ? await link.confirmation(call.id, signal) : undefined) ?? (await link.proof(call.id, signal));
      const now = await link.time.now(signal);
      if (paid !== undefined || call.intent.expires + margin < now) {
        return paid ?? false;
      }

      cancel ??= await this.sign(createCancelIntent(network, { from, signer: signer.address, nonce: call.intent.nonce, created: now }));
      try {
        return (await link.submit(intentId(network, cancel), cancel, attempt, signal)) && false;
      } catch (error) {
        // The payment, or the cancel of an earlier run, may have taken the nonce.
        const status = await link.status(call.id, signal);
        const code = error instanceof PaymentError ? error.code : '';
        if (provenBy(status) === undefined && !['nonce_used', 'equivocation', 'dropped'].includes(code)) {
          throw error;
        }
        const used = code === 'nonce_used' && error instanceof UnanimousRefusal;
        return provenBy(status) ?? (attempt > 0 && used && status.state !== 'pending' ? false : undefined);
      }
    };

    let cause: unknown;
    const outcome = await link.persist(seconds, step).catch((error: unknown) => void (cause = error));
    call.release?.(outcome === false ? undefined : (outcome?.height ?? Infinity));
    try {
      if (outcome === undefined) {
        throw new PaymentError('settlement_pending', `neither ${call.id} nor its cancel is confirmed; call resume() later`, call.id, { cause });
      }
      this.nonces.note(call.intent);
      await store.delete(call.id).catch((error: unknown) => link.notice(error));
      return outcome !== false;
    } finally {
      this.active.delete(call.id);
    }
  }

  private async sign(intent: Intent): Promise<SignedIntent> {
    const { signer } = this;
    const { network } = this.link.settings;
    if (signer.form !== undefined || signer.signInAnyForm !== undefined) {
      return signIntent(network, signer, intent);
    }

    const message = intentTextBytes(network, intent);
    const signature = await signer.sign({ message: message.slice(), text: intentText(network, intent) });
    if (!verifyNatively(signer.address, message, signature)) {
      throw new PaymentError('bad_signature', `the signer did not return a signature of ${signer.address}`);
    }
    return { ...intent, sig: signatureFromBytes(signature) };
  }
}

type Reply = Response | { readonly error: unknown };

const isPaid = (response: Response): boolean => decodeHeader<SettleResponse>(response.headers.get('payment-response'))?.success === true;

/** Reports whether a reply is what the payment bought. On a route that is paid upfront, a failure is. */
function isAnswer(reply: Reply): boolean {
  return reply instanceof Response && (reply.status < 400 || isPaid(reply));
}
