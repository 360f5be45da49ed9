// Divides the price that a user names among its payees (docs/spec/request.md).
import { parseKey } from '../bytes.js';
import type { Key, Mint, Network, Share } from '../types.js';
import { mintOf, parseAmount } from './amounts.js';
import type { Amount } from './amounts.js';
import { feeAt } from './fee.js';
import { malformed, refused } from './fields.js';
import { issuerOf, maxRoyalty, maxShares, sumOf } from './shares.js';
import { sortPayees } from './standing.js';
import { formatDecimal } from './text.js';

/**
 * The parts of a price that go to other wallets. Each is an amount, or a percentage with up to two decimals:
 * `{ [platform]: '10%', [referrer]: '0.5' }`. A list of pairs can name one wallet more than once.
 */
export type Shares = Readonly<Record<string, Amount>> | readonly (readonly [wallet: string, part: Amount])[];

/** The rate of a royalty: a percentage such as `'5%'`, or hundredths of a percent as a bigint. */
export type Royalty = string | bigint;

/** A price and the shares that come out of it. */
export interface Priced {
  readonly mint: string;
  readonly amount: Amount;
  readonly shares?: Shares | undefined;
}

/** Who receives what of a price, in base units. */
export interface Division {
  readonly price: bigint;
  /** What the main payee or the seller receives. It is at least 1. */
  readonly rest: bigint;
  /** The shares as an intent has them. Those of a sale include the royalty. */
  readonly shares: readonly Share[];
}

/** Reads a percentage as hundredths of a percent. */
function parsePercentage(field: string, text: string): bigint {
  const [, whole, fraction = ''] = /^([0-9]{1,3})(?:\.([0-9]{1,2}))?%$/.exec(text) ?? [];
  const rate = whole === undefined ? undefined : BigInt(whole + fraction.padEnd(2, '0'));
  if (rate === undefined || rate > 10_000n) {
    const shown = JSON.stringify(String(text).slice(0, 40));
    throw refused('bad_amount', field, `${shown} is not a percentage up to 100 with at most two decimals, like "2.5%"`);
  }
  return rate;
}

/** Reads the rate of a royalty as hundredths of a percent. Without a royalty, the result is 0. */
export function parseRoyalty(royalty: Royalty | undefined): bigint {
  const rate = typeof royalty === 'bigint' ? royalty : parsePercentage('royalty', royalty ?? '0%');
  if (rate < 0n || rate > maxRoyalty) {
    throw malformed('royalty', `must be between 0% and ${formatDecimal(maxRoyalty, 2)}%`);
  }
  return rate;
}

/** Returns the pairs of a caller's shares. The shares of a signed payment are refused, since they come on top of it. */
function pairsOf(shares: unknown): (readonly [string, Amount])[] {
  const isRecord = Object.prototype.toString.call(shares) === '[object Object]';
  const pairs: unknown = isRecord ? Object.entries(shares as object) : shares;
  if (!Array.isArray(pairs) || !pairs.every((pair) => Array.isArray(pair) && pair.length === 2)) {
    throw malformed('shares', "must map each wallet to its part of the price, as in { [platform]: '10%' }");
  }
  return pairs as [string, Amount][];
}

function parsePart(part: Amount, price: bigint, mint: Mint): bigint {
  if (String(part).includes('%')) {
    return feeAt(parsePercentage('shares', String(part)), price);
  }
  return /^0+(\.0+)?$/.test(String(part)) ? 0n : parseAmount(part, mint);
}

/** Returns the price, and the sum of each wallet's parts unless that is 0. */
function readParts(network: Network, input: Priced): { price: bigint; parts: Map<Key, bigint> } {
  const mint = mintOf(network, input.mint);
  const price = parseAmount(input.amount, mint);

  const parts = new Map<Key, bigint>();
  for (const [wallet, part] of pairsOf(input.shares ?? [])) {
    const [key, amount] = [parseKey(wallet), parsePart(part, price, mint)];
    if (amount > 0n) {
      parts.set(key, (parts.get(key) ?? 0n) + amount);
    }
  }
  return { price, parts };
}

/** Gives the payee what the parts of the other wallets leave. */
function divide(price: bigint, parts: ReadonlyMap<Key, bigint>, payee: Key): Division {
  const others = [...parts.keys()].filter((key) => key !== payee);
  if (others.length > maxShares) {
    throw malformed('shares', `names ${others.length} wallets, counting any royalty, and ${maxShares} are the most`);
  }

  const shares = sortPayees(others).map((to) => ({ to, amount: parts.get(to)! }));
  const rest = price - sumOf(shares);
  if (rest < (parts.get(payee) ?? 1n)) {
    throw refused('bad_amount', 'shares', rest === 0n ? 'leave nothing of the price' : 'add up to more than the price');
  }
  return { price, rest, shares };
}

/** Divides the price of a payment to the wallet `to`. Percentages round down, and `to` receives the rest. */
export function dividePrice(
  network: Network, payment: Priced & { readonly to: string; readonly from?: string | undefined },
): Division {
  const { price, parts } = readParts(network, payment);
  if (payment.from !== payment.to && parts.has(payment.from as Key)) {
    throw refused('self_trade', 'shares', 'names the wallet that pays');
  }
  return divide(price, parts, parseKey(payment.to));
}

/** Divides the price for which the wallet `from` sells an item. `royalty` is the rate that is due for this sale. */
export function divideSale(
  network: Network,
  sale: Priced & { readonly from: string; readonly item: string; readonly royalty?: Royalty | undefined },
): Division {
  const { price, parts } = readParts(network, sale);
  const [seller, issuer] = [parseKey(sale.from), issuerOf(sale.item)];
  if (issuer === undefined || issuer === seller) {
    return divide(price, parts, seller);
  }

  if (parts.has(issuer)) {
    const cause = "names the item's issuer, whose share must be exactly the royalty";
    throw refused('ask_mismatch', 'shares', `${cause}. Pay its commission to a second wallet`);
  }
  const royalty = feeAt(parseRoyalty(sale.royalty), price);
  return divide(price, royalty > 0n ? parts.set(parseKey(issuer), royalty) : parts, seller);
}

/** Returns the shares that have the same proportion of another price, rounded down. */
export function scaleShares(shares: readonly Share[], oldPrice: bigint, price: bigint): Record<string, bigint> {
  return Object.fromEntries(shares.map(({ to, amount }) => [to, (amount * price) / oldPrice]));
}
