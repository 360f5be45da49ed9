// Stores of 0.10.0 and earlier can have payments that were made without a reference. Their jobs can come back with one.
import { PARADOX_ERROR__CLIENT__UNFINISHED, ParadoxError, parseIntentText, signingKey } from '@phantom-paradox/core';
import type { Network } from '@phantom-paradox/core';

import type { OutboxRecord } from './outbox.js';
import { isSameWish } from './plan.js';
import type { WishPlan } from './plan.js';
import { canDouble } from './records.js';

/** Reports whether a plan moves the same tokens as a record, whatever their keys, lifetimes and fees. */
function isEqual(network: Network, record: OutboxRecord, plan: WishPlan): boolean {
  const old = parseIntentText(network, record.text);
  if (!canDouble(old) || old.kind !== plan.kind || old.from !== plan.from) {
    return false;
  }

  const draft = plan.build(old.nonce, old.created, signingKey(old));
  return isSameWish(network, { ...draft, expires: old.expires }, old);
}

/** Throws if a new wish equals one of some unfinished records, unless it continues one of them. */
export function refuseEqual(network: Network, unfinished: readonly OutboxRecord[], plan: WishPlan): void {
  if (unfinished.some(({ reference }) => reference === plan.reference)) {
    return;
  }

  const equal = unfinished.find((record) => isEqual(network, record, plan));
  if (equal !== undefined) {
    throw new ParadoxError(PARADOX_ERROR__CLIENT__UNFINISHED, { reference: equal.reference, id: equal.id });
  }
}
