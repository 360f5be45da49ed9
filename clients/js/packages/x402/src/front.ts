// Connects the payer's rules to upstream's client.
import { randomBytes } from 'node:crypto';

import type { PaymentPayload, PaymentRequirements } from '@x402/core/types';

import { Aborts } from './aborts.js';
import type { Answers } from './answers.js';
import { longestTimeout } from './calls.js';
import type { Calls } from './calls.js';
import { Askers } from './delivery.js';
import type { Link } from './link.js';
import { withAllPayees, withMainPayee, withSellersOffer } from './payees.js';
import { referenceHeader, referenceOf } from './purchases.js';
import type { Order, References } from './references.js';
import { PaymentError, decodeHeader, encodeHeader, networkName, withoutLongEcho } from './wire.js';

const withoutFetch = 'the offer has not come through payer.fetch, so nothing is signed; call wrapFetchWithPayment(payer.fetch, client), ' +
  "give axios { adapter: 'fetch', env: { fetch: payer.fetch } }, or call an MCP tool through payer.tools";

/** Returns the error of a reference for which the payer has no store. */
export const withoutPurchases = (): PaymentError =>
  new PaymentError('invalid_reference', "a reference needs a store that outlives the process; call createPayer({ ...config, purchases: await openPurchaseStore('purchases') })");

/** Returns a request with another payment. */
function withPayment(request: Request, header: string): Request {
  if (header === request.headers.get('payment-signature')) {
    return request;
  }

  const copy = request.clone();
  copy.headers.set('payment-signature', header);
  return copy;
}

/** Returns a request with its payment in a form that proxies and servers accept. */
const shortened = (request: Request): Request =>
  withPayment(request, withoutLongEcho(withSellersOffer(request.headers.get('payment-signature')!)));

/** Front is what upstream calls: first the fetch that meets an offer, then the scheme, and then the fetch with the payment. */
export class Front {
  private readonly askers: Askers;
  private readonly aborts = new Aborts();
  /** The offers that the fetch has met within `longestTimeout`, and that the scheme has not seen yet. */
  private offers: { readonly realm: string; readonly until: number }[] = [];
  /** The offers that upstream has approved within `longestTimeout`, and for which the fetch has yet to sign. */
  private approved: { readonly secret: string; readonly offer: PaymentRequirements; readonly until: number }[] = [];
  /** The refusals of offers that have come through the fetch. */
  private readonly refusals = new WeakSet<Error>();

  constructor(
    private readonly link: Link,
    private readonly calls: Calls,
    private readonly answers: Answers,
    private readonly references: References | undefined,
    private readonly send: typeof globalThis.fetch,
  ) {
    this.askers = new Askers(networkName(link.settings.network));
  }

  /** Returns the payload for an offer. The scheme sees no request, so a payer that takes references leaves the signature to its fetch. */
  async pay(shown: PaymentRequirements): Promise<Record<string, unknown>> {
    if (shown.payTo !== withAllPayees(shown).payTo) {
      throw new PaymentError('invalid_offer', "the offer has payees that upstream's policies have not seen in payTo");
    }

    const offer = withMainPayee(shown);
    this.offers = this.recent(this.offers);
    const met = this.offers.findIndex(({ realm }) => realm === offer.extra?.['realm']);
    if (met < 0) {
      this.calls.realmOf(offer); // The fetch notes no offer without a realm.
      throw new PaymentError('missing_fetch', withoutFetch);
    }
    this.offers.splice(met, 1);

    const secret = randomBytes(32).toString('base64url');
    if (this.references !== undefined) {
      this.approved = [...this.recent(this.approved), { secret, offer, until: this.deadline() }];
      return { secret };
    }

    try {
      return await this.calls.open(offer, secret);
    } catch (error) {
      if (error instanceof PaymentError) {
        this.refusals.add(error);
      }
      throw error;
    }
  }

  /** Upstream keeps only the message of the scheme's error. So a refusal travels in place of the payment, and the fetch throws it. */
  carry(error: Error, accepted: PaymentRequirements): { recovered: true; payload: PaymentPayload } | undefined {
    if (!(error instanceof PaymentError) || !this.refusals.has(error)) {
      return undefined;
    }
    return { recovered: true, payload: { x402Version: 2, accepted, payload: { refusal: error.code, detail: error.detail } } };
  }

  async fetch(request: Request): Promise<Response> {
    const payment = decodeHeader(request.headers.get('payment-signature'));
    if (request.headers.has(referenceHeader)) {
      return this.fetchByReference(request, payment);
    }

    const { secret, refusal, detail } = payment?.payload ?? {};
    const order = this.takeOrder(request, payment);
    const taken = this.calls.take(secret);
    if (order === undefined && taken === undefined && payment?.accepted?.network !== networkName(this.link.settings.network)) {
      this.aborts.note(request);
      return (await this.answers.recover(request)) ?? this.fetchFree(request);
    }
    if (typeof refusal === 'string') {
      throw new PaymentError(refusal, String(detail));
    }

    const asker = this.askers.of(request, payment?.accepted);
    const signal = this.aborts.signalOf(request);
    const signed = await order?.sign();
    const call = signed?.call ?? taken;
    const paying = signed === undefined ? shortened(request) : withPayment(request, signed.header);
    if (call === undefined) {
      return this.answers.resend(paying, asker, signal);
    }
    return this.allowRetry(await this.answers.buy(call, paying, asker, signal), payment);
  }

  private async fetchByReference(given: Request, payment: Partial<PaymentPayload> | undefined): Promise<Response> {
    const reference = referenceOf(given);
    if (this.references === undefined) {
      throw withoutPurchases();
    }

    const hasPayment = given.headers.has('payment-signature') || given.headers.has('x-payment');
    if (!hasPayment) {
      this.aborts.note(given);
    }
    const signal = this.aborts.signalOf(given);

    // The caller's request keeps its reference, since it may be sent again.
    const bare = (): Request => {
      const copy = given.clone();
      copy.headers.delete(referenceHeader);
      return copy;
    };

    const response = await this.references.fetch(reference, bare(), signal, this.takeOrder(given, payment));
    if (response !== undefined) {
      return this.allowRetry(response, payment);
    }
    if (hasPayment) {
      throw new PaymentError('invalid_reference', 'a reference covers only a new payment of this payer, so another one is not sent; register no other network with its client');
    }
    return this.fetchFree(bare(), { signal });
  }

  /** Returns the order of a payload whose signature the scheme has left to the fetch, once. */
  private takeOrder(request: Request, payment: Partial<PaymentPayload> | undefined): Order | undefined {
    const index = this.approved.findIndex(({ secret }) => secret === payment?.payload?.['secret']);
    if (index < 0) {
      return undefined;
    }

    const { secret, offer } = this.approved.splice(index, 1)[0]!;
    return {
      asker: this.askers.of(request, offer),
      sign: async (claimant) => {
        const payload = await this.calls.open(offer, secret, claimant);
        return { call: this.calls.take(secret)!, header: withoutLongEcho(encodeHeader({ ...payment, accepted: offer, payload })) };
      },
    };
  }

  private async fetchFree(request: Request, init?: RequestInit): Promise<Response> {
    const response = await this.send(request, init);
    this.meet(this.askers.note(request, response));
    return response;
  }

  /** After a failure, a hook can have upstream pay the same offer again. */
  private allowRetry(response: Response, payment: Partial<PaymentPayload> | undefined): Response {
    this.meet(response.ok ? undefined : payment?.accepted?.extra?.['realm']);
    return response;
  }

  /** Lets the scheme sign one payment for a realm. */
  private meet(realm: unknown): void {
    if (typeof realm === 'string') {
      this.offers = [...this.recent(this.offers), { realm, until: this.deadline() }];
    }
  }

  private deadline(): number {
    return this.link.settings.clock.now() + longestTimeout * 1000;
  }

  private recent<T extends { readonly until: number }>(entries: readonly T[]): T[] {
    const now = this.link.settings.clock.now();
    return entries.filter(({ until }) => until > now);
  }
}
