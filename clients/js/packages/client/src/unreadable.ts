// An intent of a later format is unreadable. Its node need not be at fault, and nothing about it is proven.
import { PARADOX_ERROR__CLIENT__UNREADABLE, ParadoxError, isParadoxError } from '@phantom-paradox/core';
import type { IntentId } from '@phantom-paradox/core';

import type { Answer } from './json.js';

// The highest `v` of an intent that this release reads.
const newestVersion = 3;

/** The error for an intent of a later format. */
export type Unreadable = ParadoxError<typeof PARADOX_ERROR__CLIENT__UNREADABLE>;

/** Reports whether an error is about an intent of a later format. */
export const isUnreadable = (error: unknown): error is Unreadable =>
  isParadoxError(error, PARADOX_ERROR__CLIENT__UNREADABLE);

/** Returns the error if the intent of an answer is unreadable. Only `v` counts, since any other field can change. */
export function unreadableIn(a: Answer, id: IntentId): Unreadable | undefined {
  const { v: version } = Object(a.raw('intent')) as { v?: unknown };
  if (typeof version !== 'number' || !Number.isInteger(version) || version <= newestVersion) {
    return undefined;
  }
  return new ParadoxError(PARADOX_ERROR__CLIENT__UNREADABLE, { node: a.node, id, version });
}

/** Returns the error of an unreadable intent as a value, so that a list can go on. It throws any other error. */
export function keepUnreadable(error: unknown): Unreadable {
  if (!isUnreadable(error)) {
    throw error;
  }
  return error;
}
