// Turns the prices that a seller's program names into base units.
import { configError } from '@phantom-paradox/client/internal';
import { mintOf, parseAmount } from '@phantom-paradox/core';
import type { Network } from '@phantom-paradox/core';
import type { AssetAmount, Price } from '@x402/core/types';

export const noPrice = 'a handler under upto has named no price, so its answer is not sold; name one on every path, or 100% for the ceiling';

/** Reads the price of a route or a tool. `dollar` is the mint of prices such as `$0.01`. */
export function parsePrice(network: Network, price: Price, dollar: string | undefined): AssetAmount {
  if (typeof price === 'object') {
    const mint = mintOf(network, price.asset);
    return { ...price, asset: mint.mint, amount: `${parseAmount(BigInt(price.amount), mint)}` };
  }
  const [amount = '', symbol = dollar, rest] = `${price}`.trim().replace(/^\$(?=\S+$)/, '').split(/\s+/);
  if (symbol === undefined || rest !== undefined) {
    throw configError('price', `write "${price}" with its mint, such as "0.001 ${network.mints[0]?.symbol}", or name the seller's dollar`);
  }
  const mint = mintOf(network, symbol);
  return { asset: mint.mint, amount: `${parseAmount(amount, mint)}` };
}

/** Returns the decimals of an asset if it is the seller's dollar. */
export function dollarDecimals(network: Network, asset: string, dollar: string | undefined): number | undefined {
  const mint = dollar === undefined ? undefined : mintOf(network, dollar);
  return mint?.mint === asset ? mint.decimals : undefined;
}

/**
 * Resolves the price that a tool names, as upstream does for a route. A percentage of the ceiling and dollars are rounded down, and
 * any other value is returned as its text.
 */
export function resolvePrice(named: unknown, ceiling: string, decimals: number | undefined): string {
  const text = String(named);
  const scaled = (number: string, places: number): bigint => {
    const [whole = '', fraction = ''] = number.split('.');
    return BigInt(whole + fraction.padEnd(places, '0').slice(0, places));
  };

  if (/^\d+(\.\d{0,2})?%$/.test(text)) {
    return `${(BigInt(ceiling) * scaled(text.slice(0, -1), 2)) / 10_000n}`;
  }
  return decimals !== undefined && /^\$\d+(\.\d+)?$/.test(text) ? `${scaled(text.slice(1), decimals)}` : text;
}
