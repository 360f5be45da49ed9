// A refusal or a drop is a node's word, and that node may hold the session's key. If the repeat of an opening took another
// nonce, the node could spend one budget after the other. So an opening without a reference keeps its record after a failure.
import { parseIntentText } from '@phantom-paradox/core';
import type { IntentId, SessionIntent } from '@phantom-paradox/core';

import type { Settings } from './config.js';
import { isHold } from './holds.js';
import { randomReference } from './names.js';
import type { Outbox, OutboxRecord } from './outbox.js';
import { isBuiltBy } from './plan.js';
import type { WishPlan } from './plan.js';
import { hasLapsed, inStage, isFailedOpening, isUnfinished } from './records.js';

// For how many seconds after its failure the record stays at least, also if its session is shorter.
const repeatTime = 3600;

/** Returns the record of an opening as it is stored after a failure. `now` is in milliseconds. */
export const asFailedOpening = (record: OutboxRecord, now: number): OutboxRecord =>
  ({ ...inStage(record, 'refused'), retryUntil: Math.floor(now / 1000) + repeatTime });

const awaitsRepeat = (r: OutboxRecord): boolean => !r.named && (isFailedOpening(r) || isUnfinished(r));

/** Returns the reference of the stored opening that a plan repeats: a failed or an uncertain one, whatever a node says of it. */
export async function findRepeatedOpening(settings: Settings, plan: WishPlan): Promise<string | undefined> {
  const { network, store, clock } = settings;
  const now = BigInt(Math.floor(clock.now() / 1000));
  const isEqual = (record: OutboxRecord): boolean => {
    const intent = parseIntentText(network, record.text);
    return !hasLapsed(record, intent, now) && isBuiltBy(network, intent, plan.build);
  };

  return (await store.active()).find((r) => awaitsRepeat(r) && isEqual(r))?.reference;
}

/** Returns the stored openings that have failed or are uncertain. */
export async function failedOpenings({ network, store }: Settings): Promise<SessionIntent[]> {
  const intents = (await store.active()).filter(awaitsRepeat).map((record) => parseIntentText(network, record.text));
  return intents.filter((intent) => intent.kind === 'session');
}

/** Stores an opening as failed that a node has taken, and that its caller has not seen succeed. `reported` is its record, if this client has sent it. */
export async function keepFailedOpening(settings: Settings, store: Outbox, id: IntentId, reported: OutboxRecord | undefined): Promise<void> {
  const stored = (await store.active([id])).filter((record) => record.id === id);
  const kept = stored.find((record) => !isHold(record));
  const sent = kept ?? reported ?? stored[0];
  if (sent === undefined || sent.named || settings.turns.active.has(sent.reference) || (kept !== undefined && isFailedOpening(kept))) {
    return;
  }

  if (parseIntentText(settings.network, sent.text).kind === 'session') {
    const deleted = { ...sent, ...(isHold(sent) && { reference: randomReference(), wish: 'session []' }) };
    delete deleted.revision; // A shared store inserts it anew.
    await store.set(asFailedOpening(kept ?? deleted, settings.clock.now()));
  }
}

/** Lets an equal call open another session, once a later wait has proven an opening that was stored as failed. */
export async function closeProvenOpening(settings: Settings, store: Outbox, id: IntentId): Promise<void> {
  for (const record of await store.active([id])) {
    if (record.id === id && isFailedOpening(record) && !settings.turns.active.has(record.reference)) {
      await store.set(inStage(record, 'taken'));
    }
  }
}
