// The owner's limits on what is signed. Only an offer's fields count, never a seller's text or an agent's arguments.
import type { PaymentRequirements } from '@x402/core/types';

import { isBaseUnits } from '../bills.js';
import type { Config, Listing } from './config.js';
import { money } from './texts.js';

/** Returns why an offer must not be paid, or undefined if it may be. */
export function objectionTo(offer: PaymentRequirements, { name, payee }: Listing, { mint, maxPrice }: Config): string | undefined {
  if (offer.payTo !== payee) {
    return `${name} wants to be paid at another address than the one that the wallet's owner has listed.`;
  }
  if (offer.asset !== mint.mint || !isBaseUnits(offer.amount)) {
    return `${name} does not name a price in ${mint.symbol}.`;
  }
  if (BigInt(offer.amount) > maxPrice) {
    return `${name} asks for up to ${money(BigInt(offer.amount), mint)}, and the wallet's owner allows ${money(maxPrice, mint)} for one call.`;
  }

  // A seller that is paid first keeps no answer, so a repeat would pay again.
  if ((offer.extra?.['paymentFlow'] ?? 'authorization') !== 'authorization') {
    return `${name} wants to be paid before it answers, which this wallet does not do.`;
  }
  return undefined;
}
