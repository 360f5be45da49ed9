// A program's policies and hooks judge an offer by its `payTo`, and may not know `extra.splits`. So upstream's client
// sees every payee in that field, joined by "+" (docs/spec/x402.md).
import type { PaymentRequired, PaymentRequirements } from '@x402/core/types';

import { decodeHeader, encodeHeader } from './wire.js';

const hasSplits = (offer: PaymentRequirements | undefined): boolean =>
  typeof offer?.payTo === 'string' && Array.isArray(offer.extra?.['splits']);

/** Returns an offer as its seller has made it, with only the main payee in `payTo`. */
export const withMainPayee = (offer: PaymentRequirements): PaymentRequirements =>
  (hasSplits(offer) ? { ...offer, payTo: offer.payTo.split('+')[0]! } : offer);

/** Returns an offer whose `payTo` has the main payee, and then the wallet of each share. */
export function withAllPayees(offer: PaymentRequirements): PaymentRequirements {
  if (!hasSplits(offer)) {
    return offer;
  }

  const wallets = (offer.extra['splits'] as unknown[]).map((split): unknown => Object(split).payTo);
  const payees = [withMainPayee(offer).payTo, ...wallets.filter((wallet) => typeof wallet === 'string')];
  return { ...offer, payTo: payees.join('+') };
}

/** Returns a response in which the offers of a network name all their payees. */
export function showingPayees(network: string, response: Response): Response {
  const header = response.status === 402 ? response.headers.get('payment-required') : null;
  const required = decodeHeader<PaymentRequired>(header);
  const isSplit = (offer: PaymentRequirements): boolean => hasSplits(offer) && offer.network === network;
  if (!Array.isArray(required?.accepts) || !required.accepts.some(isSplit)) {
    return response;
  }

  const { status, statusText, url, redirected } = response;
  const accepts = required.accepts.map((offer) => (isSplit(offer) ? withAllPayees(offer) : offer));
  const shown = new Response(response.body, { status, statusText, headers: response.headers });
  shown.headers.set('payment-required', encodeHeader({ ...required, accepts }));
  return Object.defineProperties(shown, { url: { value: url }, redirected: { value: redirected } });
}

/** Returns a payment's header in which the accepted offer is the seller's own again. */
export function withSellersOffer(header: string): string {
  const payment = decodeHeader(header);
  const offer = payment?.accepted;
  return offer && hasSplits(offer) ? encodeHeader({ ...payment, accepted: withMainPayee(offer) }) : header;
}
