// The fee of a payment or a buy, at each rate that the network has had (docs/spec/amendments.md).
import type { FeeRate, Intent, Network } from '../types.js';
import { refused } from './fields.js';
import type { Fields } from './fields.js';
import { totalOf } from './shares.js';

type Charged = Pick<Fields, 'amount' | 'shares' | 'fee' | 'expires'>;

/** Returns the highest rate that an amendment can set, in basis points. */
export const highestRate = (founders: bigint): bigint => (founders > 100n ? founders : 100n);

/** Returns the fee for an amount at a rate in basis points. */
export const feeAt = (bps: bigint, amount: bigint): bigint => (amount * bps) / 10_000n;

/** The fee that is due on top of an amount: floor(amount × fee_bps / 10000). */
export const feeOf = (network: Network, amount: bigint): bigint => feeAt(network.feeBps, amount);

/** Returns the rates that a network has had, the oldest first. */
export const ratesOf = (network: Network): readonly FeeRate[] => network.rates ?? [{ bps: network.feeBps }];

/** Returns the highest fee that any amendment can ask for an amount. */
export const highestFeeOf = (network: Network, amount: bigint): bigint => feeAt(highestRate(ratesOf(network)[0]!.bps), amount);

/** Returns the rates that give an intent's fee, the oldest first. Those that end before the intent come last, and are not `valid`. */
export function fittingRates(network: Network, intent: Charged): { bps: bigint; valid: boolean }[] {
  const { fee = 0n, expires } = intent;
  return ratesOf(network)
    .filter(({ bps }) => feeAt(bps, totalOf(intent)) === fee)
    .map(({ bps, ends = expires }) => ({ bps, valid: ends >= expires }))
    .sort((a, b) => Number(b.valid) - Number(a.valid));
}

/** Returns an intent with another fee. It checks nothing. */
export function withFee<I extends Intent>(intent: I, fee: bigint | undefined): I {
  const changed: I & { fee?: bigint } = { ...intent };
  delete changed.fee;
  return fee ? { ...changed, fee } : changed;
}

/** Throws unless a node with this network file would take the fee of a payment or a buy. */
export function checkFee(network: Network, i: Charged): void {
  const [rate] = fittingRates(network, i);
  const due = feeOf(network, totalOf(i));
  if (rate === undefined) {
    throw refused('bad_fee', 'fee', due === 0n ? 'none is due; leave it out' : `must be exactly ${due}`);
  }
  if (!rate.valid) {
    throw refused('fee_raised', 'fee', `must be ${due}, because the network has raised it; get the new file with \`paradox network update\``);
  }
}
