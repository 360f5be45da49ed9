// The owner's limits on what is signed. Only an offer's fields count, never a seller's text or an agent's arguments.
import { networkOf } from '@phantom-paradox/core';
import type { PaymentRequirements } from '@x402/core/types';

import { isBaseUnits } from '../bills.js';
import { withMainPayee } from '../payees.js';
import { networkName } from '../wire.js';
import type { Config, Listing } from './config.js';
import { money } from './texts.js';

/** Returns why an offer must not be paid, or undefined if it may be. */
export function objectionTo(offer: PaymentRequirements, { name, payee }: Listing, { network, mint, maxPrice }: Config): string | undefined {
  if (offer.network !== networkName(networkOf(network))) {
    return `${name} wants to be paid on another network than this wallet's.`;
  }
  if (withMainPayee(offer).payTo !== payee) { // `checkShares` checks the other payees.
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

/** Returns why none of a seller's offers may be paid, or undefined if one may be. */
export function objectionToAll(offers: readonly PaymentRequirements[], listing: Listing, config: Config): string | undefined {
  const objections = offers.map((offer) => objectionTo(offer, listing, config));
  return objections.includes(undefined) ? undefined : objections[offers.findIndex(({ asset }) => asset === config.mint.mint)] ?? objections[0];
}
