// What shares and royalties add to the rules and the text of an intent (docs/spec/shares.md).
import type { Key, Share } from '../types.js';
import { malformed, maxInteger, refused } from './fields.js';
import type { Fields } from './fields.js';
import { sortPayees } from './standing.js';

/** The most shares of a payment or an ask. */
export const maxShares = 3;
/** The highest royalty, in hundredths of a percent. */
export const maxRoyalty = 2500n;
/** The first version of a network's rules that has shares and royalties. */
export const sharesVersion = 5;

/** What the list of an intent's shares must be like. */
export const sharesRule = 'must be a list of 1 to 3 shares, sorted by their keys as bytes, each key once';

/** The fields of an intent that say who receives how much. */
export type Split = Partial<Pick<Fields, 'kind' | 'amount' | 'shares' | 'royalty'>>;

/** Reports whether an intent has shares or a royalty. */
export const isSplit = ({ shares, royalty }: Split): boolean => (shares?.length ?? 0) > 0 || (royalty ?? 0n) !== 0n;

/** Returns the sum of some shares. */
export const sumOf = (shares: readonly Share[] = []): bigint => shares.reduce((sum, { amount }) => sum + amount, 0n);

/** Returns the price of an intent. That is what a payment or a buy takes from its wallet, without the fee. */
export const totalOf = ({ kind, amount = 0n, shares }: Split): bigint =>
  (kind === 'ask' ? amount : amount + sumOf(shares));

/** Returns what the seller of an ask keeps of its price, or what the `to` of a payment receives. */
export const proceedsOf = (intent: Split): bigint => totalOf(intent) - sumOf(intent.shares);

/** Returns a wallet's share of a payment or an ask, or 0 if it has none. */
export const shareOf = ({ shares }: Split, wallet: string): bigint =>
  shares?.find(({ to }) => to === wallet)?.amount ?? 0n;

/** Returns the key with which the text of an item begins. A mint has no issuer. */
export const issuerOf = (item: string | undefined): Key | undefined =>
  /^([^/]*)\//.exec(item ?? '')?.[1] as Key | undefined;

/** Checks the form of an intent's shares and royalty. The types of the fields are checked already. */
export function checkSplit({ kind, to, shares = [], royalty = 0n }: Fields): void {
  if (royalty < 0n || royalty > maxRoyalty) {
    throw malformed('royalty', `must be 1 to ${maxRoyalty} hundredths of a percent`);
  }

  const keys = shares.map((share) => share.to);
  if (keys.length > maxShares || sortPayees(keys).join() !== keys.join()) {
    throw malformed('shares', sharesRule);
  }
  if (kind === 'pay' && keys.includes(to!)) {
    throw malformed('shares', 'names the wallet in to, whose whole part must be in amount');
  }
}

/** Checks the amounts of an intent's shares. */
export function checkShareAmounts(i: Fields): void {
  if (i.shares?.some(({ amount }) => amount < 1n)) {
    throw refused('bad_amount', 'shares', 'has a share of 0');
  }
  if (totalOf(i) > maxInteger) {
    throw refused('bad_amount', 'shares', 'must be at most 2^63-1 base units together with the amount');
  }
  if (i.kind === 'ask' && proceedsOf(i) < 1n) {
    throw refused('bad_amount', 'shares', 'must add up to less than the price');
  }
}
