// The payer's rules: a call signs once, and ends with its nonce used by the payment or by a cancel.
import { randomBytes } from 'node:crypto';

import type { ParadoxClientConfig } from '@phantom-paradox/client';
import { Nonces, margin } from '@phantom-paradox/client/internal';
import { createCancelIntent, createPayIntent, intentId, intentText, intentToJson, mintOf, parseIntentText, parseKey, signIntent, signingKey } from '@phantom-paradox/core';
import type { Intent, IntentId, Key, SignedIntent, Signer } from '@phantom-paradox/core';
import type { PaymentRequirements, SchemeNetworkClient } from '@x402/core/types';

import { Askers, Delivery, isAnswer, responseOf } from './delivery.js';
import { Funds } from './funds.js';
import { Link, provenBy } from './link.js';
import { PaymentError, decodeHeader, isBytes, memoOf, networkName } from './wire.js';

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
  readonly release?: () => void;
}

// The most time that a seller gets for its handler, in seconds.
const longestTimeout = 300;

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
    fetch: (input, init) => calls.fetch(input instanceof Request && init === undefined ? input : new Request(input, init)),
    resume: () => calls.resume(),
  };
}

class Calls {
  private readonly funds: Funds;
  private readonly nonces: Nonces;
  private readonly askers: Askers;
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
    this.askers = new Askers(networkName(link.settings.network));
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

    // The nonce is noted at once and stored afterwards, so that concurrent calls do not wait for each other's disk writes.
    const intent = await this.nonces.take(from, signer.address, async (nonce) => {
      const draft = createPayIntent(network, { ...terms, nonce, created: await this.link.time.now() });
      this.nonces.note(draft);
      return draft;
    }).catch((error: unknown) => {
      release();
      throw error;
    });

    const id = intentId(network, intent);
    this.active.add(id);
    try {
      await store.set({ reference: id, wish, named: false, known: false, id, text: intentText(network, intent) });
      const signed = await this.sign(intent);

      // Upstream may fail before it sends the payment.
      const call = { id, intent, timeout, release };
      const timer = setTimeout(() => this.unsent.delete(secret) && this.close(call, this.link.proofWait).catch((error) => this.link.notice(error)), timeout * 1000);
      this.unsent.set(secret, { ...call, timer: timer.unref() });
      return { intent: JSON.parse(intentToJson(network, signed)), secret };
    } catch (error) {
      release();
      this.active.delete(id);
      this.nonces.forget(intent); // nothing has left
      await store.delete(id);
      throw error;
    }
  }

  async fetch(request: Request): Promise<Response> {
    const { proofWait, settings: { clock, fetch, network, pollInterval } } = this.link;
    const payment = decodeHeader(request.headers.get('payment-signature'));
    const secret = payment?.payload?.['secret'];
    const call = this.unsent.get(secret);
    if (call === undefined && payment?.accepted?.network !== networkName(network)) {
      const response = await fetch(request);
      this.askers.note(request, response);
      return response;
    }

    // The seller may wait once for the payer's open payments, and once for the confirmation.
    const delivery = new Delivery(fetch, request, this.askers.of(request, payment?.accepted), (call?.timeout ?? longestTimeout) + 3 * proofWait);
    if (call === undefined) {
      return delivery.send().then(responseOf); // the payment's call has ended
    }
    this.unsent.delete(secret);
    clearTimeout(call.timer);

    let reply = await delivery.send();
    if (isAnswer(reply)) {
      await this.close(call, proofWait, true).catch((error: unknown) => this.link.notice(error));
      return reply as Response;
    }
    if (!(await this.close(call, Math.max(Number(call.intent.expires + margin) - clock.now() / 1000, 0) + proofWait))) {
      return responseOf(reply);
    }

    for (const pause of request.signal.aborted ? [] : repeats) {
      await clock.sleep(pause * pollInterval);
      reply = await delivery.send();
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

    // A record whose cancel every node refuses stays until it has expired, and does not keep the payer from starting.
    const refused = (error: Error): Promise<never> | undefined => (error.cause instanceof PaymentError ? this.link.notice(error) : Promise.reject(error));
    const paid = await Promise.all(left.map((call) => this.close(call, longestTimeout).catch(refused)));
    return left.filter((_, k) => paid[k]).map((call) => call.id);
  }

  /** Uses up the nonce of a call, and reports whether the payment did. If no proof shows that, it throws and the record stays for `resume`. */
  private async close({ id, intent, release }: Call, seconds: number, expected = false): Promise<boolean> {
    const { link, from, signer } = this;
    const { network, store } = link.settings;
    let cancel: SignedIntent | undefined;
    const step = async (attempt: number, signal: AbortSignal): Promise<boolean | undefined> => {
      if (expected && attempt === 0 && (await link.confirmation(id, signal)) !== undefined) {
        return true;
      }
      const before = await link.status(id, signal);
      if (provenBy(before) !== undefined) {
        return true;
      }
      if (before.state !== 'pending' && intent.expires + margin < (await link.time.now(signal))) {
        return false; // no clock ends a pending intent, because a height that is under way may hold it
      }

      // With the payment's time, every run signs the same cancel, and so finds the proof of an earlier run's.
      cancel ??= await this.sign(createCancelIntent(network, { from, signer: signer.address, nonce: intent.nonce, created: intent.created }));
      try {
        return (await link.submit(intentId(network, cancel), cancel, attempt, signal)) && false;
      } catch (error) {
        // The payment may have taken the nonce.
        const status = await link.status(id, signal);
        if (provenBy(status) !== undefined) {
          return true;
        }
        return attempt === 0 || status.state === 'pending' ? link.notice(error) : Promise.reject(error as Error);
      }
    };

    let cause: unknown;
    const paid = await link.persist(seconds, step).catch((error: unknown) => void (cause = error));
    release?.();
    try {
      if (paid === undefined) {
        throw new PaymentError('settlement_pending', `neither ${id} nor its cancel is confirmed; call resume() later`, id, { cause });
      }
      await store.delete(id).catch((error: unknown) => link.notice(error));
      return paid;
    } finally {
      this.active.delete(id);
    }
  }

  private sign(intent: Intent): Promise<SignedIntent> {
    const { network, verify } = this.link.settings;
    return signIntent(network, this.signer, intent, { verify });
  }
}
