// Reads the mints and the amounts that callers name.
import { PARADOX_ERROR__INTENT__INVALID_AMOUNT, PARADOX_ERROR__NETWORK__UNKNOWN_MINT } from '../codes.js';
import { ParadoxError } from '../errors.js';
import type { Mint, Network } from '../types.js';
import { findMint } from './check.js';
import { maxInteger } from './fields.js';
import { formatAmount } from './text.js';

/** An amount: a bigint is base units, a string is in the mint's own unit, such as `'1.5'`. */
export type Amount = bigint | string;

/** A mint of the network, by its symbol or its key. */
export function mintOf(network: Network, text: string): Mint {
  const mint = findMint(network, text);
  if (mint === undefined) {
    throw new ParadoxError(PARADOX_ERROR__NETWORK__UNKNOWN_MINT, { mint: text, network: network.name, known: network.mints.map((m) => m.symbol) });
  }
  return mint;
}

/** Reads an amount as base units. It rounds nothing. */
export function parseAmount(amount: Amount, mint: Mint): bigint {
  const wrong = (detail: string): Error => new ParadoxError(PARADOX_ERROR__INTENT__INVALID_AMOUNT, { amount: String(amount), detail });
  let base: bigint;
  if (typeof amount === 'bigint') {
    base = amount;
  } else {
    const [, whole, fraction = ''] = /^([0-9]{1,40})(?:\.([0-9]{1,40}))?$/.exec(amount) ?? [];
    if (whole === undefined) {
      throw wrong(`write it in ${mint.symbol} with digits and at most one point, such as 1.5, or give base units as a bigint`);
    }
    const digits = fraction.replace(/0+$/, '');
    if (digits.length > mint.decimals) {
      throw wrong(`${mint.symbol} has ${mint.decimals} decimals`);
    }
    base = BigInt(whole + digits.padEnd(mint.decimals, '0'));
  }
  if (base < 1n) {
    throw wrong('an amount of zero moves nothing');
  }
  if (base > maxInteger) {
    throw wrong(`an intent holds at most ${formatAmount(maxInteger, mint)}`);
  }
  return base;
}
