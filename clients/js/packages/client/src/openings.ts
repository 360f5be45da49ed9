// A refusal or a drop is a node's word, and that node may hold the session's key. If the repeat of an opening took another
// nonce, the node could spend one budget after the other. So an opening without a reference keeps its record after a failure.
import { intentId, parseIntentText } from '@phantom-paradox/core';
import type { Intent, IntentId } from '@phantom-paradox/core';

import type { Settings } from './config.js';
import { isHold } from './holds.js';
import { randomReference } from './names.js';
import type { Outbox, OutboxRecord } from './outbox.js';
import type { WishPlan } from './plan.js';
import { hasLapsed, inStage } from './records.js';

// For how many seconds after its failure the record stays at least, also if its session is shorter.
const repeatTime = 3600;

/** Reports whether a record is an opening without a reference whose caller was told of a failure. */
export const isFailedOpening = (record: OutboxRecord): boolean =>
  !record.named && (record.failed === true || record.refused === true) && record.wish.startsWith('session ');

/** Returns the record of an opening as it is stored after a failure. `now` is in milliseconds. */
export const asFailedOpening = (record: OutboxRecord, now: number): OutboxRecord =>
  ({ ...inStage(record, 'refused'), retryUntil: Math.floor(now / 1000) + repeatTime });

/** Returns the reference of the failed opening that a plan repeats. */
export async function findFailedOpening({ network, store, clock }: Settings, plan: WishPlan): Promise<string | undefined> {
  const now = BigInt(Math.floor(clock.now() / 1000));
  const isRepeated = (record: OutboxRecord, intent: Intent): boolean =>
    !hasLapsed(record, intent, now) && intentId(network, plan.build(intent.nonce, intent.created)) === record.id;
  return (await store.active()).filter(isFailedOpening).find((record) => isRepeated(record, parseIntentText(network, record.text)))?.reference;
}

/** Stores an opening again that a node has taken, and now calls dropped. `reported` is its record, if this client has sent it. */
export async function keepDroppedOpening(settings: Settings, store: Outbox, id: IntentId, reported: OutboxRecord | undefined): Promise<void> {
  const stored = (await store.active([id])).filter((record) => record.id === id);
  const sent = reported ?? stored.find(isHold);
  if (sent === undefined || sent.named || !stored.every(isHold) || parseIntentText(settings.network, sent.text).kind !== 'session') {
    return;
  }

  const { revision: _, ...record } = isHold(sent) ? { ...sent, reference: randomReference(), wish: 'session []' } : sent;
  await store.set(asFailedOpening(record, settings.clock.now()));
}
