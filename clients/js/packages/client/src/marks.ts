// An outbox marks each key that it answers for, so that a lost one can be told from a first run (docs/spec/new-outbox.md).
import { PARADOX_ERROR__CLIENT__INVALID_CONFIG, ParadoxError } from '@phantom-paradox/core';
import type { Key } from '@phantom-paradox/core';

/** The options of a store that can be new to a key which has paid. */
export interface NewOutboxOptions {
  /**
   * Accepts the payments that were made without this outbox, up to a height of one network. Error 2017 names the value, such
   * as `812@GxWxJQ6H`. Pass it only once you have compared your open jobs with the wallet's history.
   */
  readonly after?: string | undefined;
}

/** A height, and the beginning of its network's hash. */
export interface After {
  readonly height: number;
  readonly network: string;
}

/** The marks of one outbox on one network. They are never cached, since a store can be emptied under a running worker. */
export interface Marks {
  /** Where the outbox is, in words for an error. */
  readonly place: string;
  readonly after: After | undefined;
  /** Reports whether a key is marked, or an earlier release has used the outbox. */
  knows(wallet: Key, signer: Key): Promise<boolean>;
  mark(wallet: Key, signer: Key): Promise<void>;
}

/** The member of a store that opens its marks. It is the same in all copies of this package. */
export const openMarks: unique symbol = Symbol.for('paradox.marks');

/** A store that keeps marks. All others are exempt. */
export interface MarkedStore {
  readonly [openMarks]: (network: string) => Marks;
}

/** Returns the name of a key's mark. Python has the same in PostgreSQL. */
export const markName = (network: string, wallet: Key, signer: Key): string => `key ${network} ${wallet} ${signer}`;

/** Returns the beginning of a network's hash, as `after` has it. */
export const shortHash = (network: string): string => network.slice(0, 8);

/** Parses the option `after`. A blank one, such as an empty variable, is none. */
export function parseAfter(text: string | undefined): After | undefined {
  if (text === undefined || text === '') {
    return undefined;
  }

  const [, height, network] = /^(\d{1,15})@([1-9A-HJ-NP-Za-km-z]{8})$/.exec(text) ?? [];
  if (network === undefined) {
    const detail = `"${text}" is not a height with a network; pass the text that error 2017 has named, such as 812@GxWxJQ6H`;
    throw new ParadoxError(PARADOX_ERROR__CLIENT__INVALID_CONFIG, { field: 'after', detail });
  }
  return { height: Number(height), network };
}
