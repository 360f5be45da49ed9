// A node that is behind offers a used nonce again. The record of a reference keeps a restarted client from it, and a
// hold does so for an intent whose record is deleted: a session, a revoke, a cancel, or a forgotten reference.
import { parseIntentText, signingKey } from '@phantom-paradox/core';
import type { Intent } from '@phantom-paradox/core';

import type { Settings } from './config.js';
import { nonceTagOf } from './lookup.js';
import type { OutboxRecord } from './outbox.js';
import { attemptsOf } from './records.js';

// Each payment reads all holds of its store, so there are few, and they last only so many seconds after their signatures.
const maxHolds = 16n;
const maxHoldTime = 3600n;

/** Reports whether a record only holds a nonce. */
export const isHold = (record: OutboxRecord): boolean => record.wish === 'hold';

/** Reports whether a record is a hold that has ended. */
export const isEndedHold = (record: OutboxRecord, intent: Intent, now: bigint): boolean =>
  isHold(record) && now >= intent.created + maxHoldTime;

/** Stores a hold for a record that is about to be deleted. Without it a later wish can only be refused, so it never fails. */
export async function keepNonceOf({ network, store, shared }: Settings, record: OutboxRecord): Promise<void> {
  const attempt = attemptsOf(record).at(-1);
  if (shared !== undefined || attempt === undefined) {
    return;
  }

  const intent = parseIntentText(network, attempt.text);
  const slot = (intent.nonce + BigInt(signingKey(intent).charCodeAt(1))) % maxHolds;

  // If a node calls an opening dropped, its repeat must know each signature's receipt as its own.
  const { earlier, omitted } = record;
  const past = intent.kind === 'session' && { ...(earlier && { earlier }), ...(omitted && { omitted }) };
  const hold = { reference: `paradox hold ${slot}`, wish: 'hold', named: false, known: true, ...attempt, ...past };
  try {
    // The reference of a cancelled intent holds the nonce already.
    const isHeld = intent.kind === 'cancel' && (await store.active([nonceTagOf(intent)]))
      .some((other) => other.named && nonceTagOf(parseIntentText(network, other.text)) === nonceTagOf(intent));
    await (isHeld || store.set(hold));
  } catch {
    // The deletion that follows reports a store that fails.
  }
}
