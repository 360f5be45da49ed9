// The shares of an offer's price, which the offer lists in `extra.splits` (docs/spec/x402.md).
import { configError } from '@phantom-paradox/client/internal';
import { dividePrice, maxShares } from '@phantom-paradox/core';
import type { Key, Network, Share, Shares } from '@phantom-paradox/core';
import type { PaymentRequirements } from '@x402/core/types';

import { isBaseUnits } from './bills.js';
import { PaymentError } from './wire.js';

// The highest price, in base units. Shares that do not fit into it fit into none.
const highestPrice = 2n ** 63n - 1n;

/** Returns the shares that come out of an offer's amount, as an intent has them. */
function divide(network: Network, offer: PaymentRequirements, shares: Shares): readonly Share[] {
  return dividePrice(network, { to: offer.payTo, mint: offer.asset, amount: BigInt(offer.amount), shares }).shares;
}

/** Returns the shares of an intent in the form that a call takes. */
export const asParts = (shares: readonly Share[]): Shares => shares.map(({ to, amount }) => [to, amount] as const);

/** Returns the shares that an offer lists. It throws `invalid_offer` if no payment could have them. */
export function sharesIn(network: Network, offer: PaymentRequirements): readonly Share[] {
  const splits = offer.extra?.['splits'] ?? [];
  const isSplit = (split: unknown): split is Record<'payTo' | 'amount', string> =>
    typeof Object(split).payTo === 'string' && isBaseUnits(Object(split).amount);
  if (!Array.isArray(splits) || splits.length > maxShares || !splits.every(isSplit)) {
    const form = `a list of up to ${maxShares} objects with payTo and an amount in base units`;
    throw new PaymentError('invalid_offer', `extra.splits must be ${form}`);
  }

  try {
    const parts = splits.map(({ payTo, amount }) => [payTo, BigInt(amount)] as const);
    return parts.length === 0 ? [] : divide(network, offer, parts);
  } catch (cause) {
    const detail = 'extra.splits must name wallets, and leave a part of the amount for payTo';
    throw new PaymentError('invalid_offer', detail, undefined, { cause });
  }
}

/** Returns an offer with its `splits`. The shares or splits in its own `extra` take the place of the seller's. */
export function withSplits(network: Network, offer: PaymentRequirements, ofSeller?: Shares): PaymentRequirements {
  const { shares: own, splits: listed, ...extra } = offer.extra;
  if (own !== undefined && listed !== undefined) {
    throw configError('extra', 'it has both shares and splits, and only one of them can divide the price');
  }

  const parts = listed === undefined ? (own as Shares | undefined) ?? ofSeller : asParts(sharesIn(network, offer));
  const shares = parts === undefined ? [] : divide(network, offer, parts);
  const splits = shares.map(({ to, amount }) => ({ payTo: to, amount: `${amount}` }));
  return { ...offer, extra: splits.length === 0 ? extra : { ...extra, splits } };
}

/** Returns the further wallets that a seller's shares name, and throws if the shares fit no price in any mint. */
export function walletsOf(network: Network, to: string, shares: Shares | undefined): Key[] {
  const { mint } = network.mints.reduce((a, b) => (b.decimals > a.decimals ? b : a));
  return dividePrice(network, { to, mint, amount: highestPrice, shares }).shares.map((share) => share.to);
}
