// What a client reports beside the results of its calls.
import type { AskIntent, Intent, IntentId, Key, ParadoxError, ParadoxErrorCode, SignedIntent } from '@phantom-paradox/core';

/**
 * A Notice reports a problem that did not stop a call: a node that failed, lied, or has a wrong clock, or a member of a
 * wish that looks like a mistake. `node` is empty if the problem is not a node's.
 */
export interface Notice {
  readonly node: string;
  readonly error: ParadoxError<ParadoxErrorCode> | Error;
  /** Set if the client has cancelled a resting intent to free its key's nonces. */
  readonly displaced?: Displaced;
  /** Set if prices stay in force that conflict with one which is about to be signed. */
  readonly standing?: readonly StandingPrice[];
}

/** An intent that the client has cancelled to free its key's nonces. */
export interface Displaced {
  readonly id: IntentId;
  readonly intent: Intent;
  /** The ask that makes the same offer again. Without one, `reason` explains why there is none. */
  readonly successor?: IntentId;
  readonly reason?: string;
}

/** What an ask, a lot or a bid names for a unique item. The amount of a lot is its least price. */
export interface Price {
  readonly kind: 'ask' | 'lot' | 'bid';
  readonly item: string;
  readonly mint: Key;
  readonly amount: bigint;
}

/** A signed price that conflicts with a new one. It has `ask` or `link`, by its kind. */
export interface StandingPrice extends Price {
  readonly id: string;
  readonly warning: string;
  readonly ask?: SignedIntent<AskIntent>;
  readonly link?: string;
}
