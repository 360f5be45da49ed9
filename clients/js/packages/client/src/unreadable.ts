// An intent of a later format is unreadable, and so is one in a mint that the network file lacks. Its node need not be
// at fault, and nothing about it is proven.
import { PARADOX_ERROR__CLIENT__UNREADABLE, ParadoxError, isParadoxError, newestIntentVersion } from '@phantom-paradox/core';
import type { IntentId, Network } from '@phantom-paradox/core';

import type { Answer } from './json.js';

/** The error for an unreadable intent. */
export type Unreadable = ParadoxError<typeof PARADOX_ERROR__CLIENT__UNREADABLE>;

/** Reports whether an error is about an unreadable intent. */
export const isUnreadable = (error: unknown): error is Unreadable =>
  isParadoxError(error, PARADOX_ERROR__CLIENT__UNREADABLE);

/** Reports whether a value is an address that is not a mint of the network file. An amendment may have added it. */
export function lacksMint(network: Network, value: unknown): boolean {
  const isAddress = typeof value === 'string' && /^[1-9A-HJ-NP-Za-km-z]{32,44}$/.test(value);
  return isAddress && !network.mints.some(({ mint }) => mint === value);
}

/** Returns the error if the intent of an answer is unreadable. A later format can change every field but `v`. */
export function unreadableIn(network: Network, a: Answer, id: IntentId): Unreadable | undefined {
  const shown = Object(a.raw('intent')) as { v?: unknown; network?: unknown; mint?: unknown; item?: unknown };
  const { v: version = 1 } = shown;
  if (typeof version !== 'number' || !Number.isInteger(version)) {
    return undefined;
  }

  const context = { node: a.node, id, version };
  if (version > newestIntentVersion) {
    const detail = `version ${version}, which this client cannot read; upgrade the client`;
    return new ParadoxError(PARADOX_ERROR__CLIENT__UNREADABLE, { ...context, detail });
  }

  // The item of an ask can be a mint.
  const mint = [shown.mint, shown.item].find((value) => lacksMint(network, value));
  if (typeof mint !== 'string' || shown.network !== `${network.name} ${network.hash}`) {
    return undefined;
  }
  const detail = `the mint ${mint}, which is not in the network file; get a newer file with \`paradox network update\``;
  return new ParadoxError(PARADOX_ERROR__CLIENT__UNREADABLE, { ...context, mint, detail });
}

/** Returns the error of an unreadable intent as a value, so that a list can go on. It throws any other error. */
export function keepUnreadable(error: unknown): Unreadable {
  if (!isUnreadable(error)) {
    throw error;
  }
  return error;
}
