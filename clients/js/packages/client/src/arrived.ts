// An opening or a revoke without a reference is signed anew at each call, unless one whose answer was lost is in effect.
import { parseIntentText } from '@phantom-paradox/core';
import type { Intent, Key, RevokeIntent, SessionIntent } from '@phantom-paradox/core';

import type { Inquiry } from './bidstatus.js';
import { isSameWish } from './plan.js';
import type { SentIntent } from './plan.js';
import { inStage, isFailedOpening, isUnfinished } from './records.js';
import { fetchPendingSessions, fetchSessions } from './sessions.js';
import { throwIfAborted } from './signals.js';
import { isStalled } from './status.js';

type Change = SessionIntent | RevokeIntent;

/** Reports whether the sessions of a key are now what a change has asked for. */
async function isInEffect({ nodes, signal }: Inquiry, change: Change): Promise<boolean> {
  const sessions = await fetchSessions(nodes, change.from, signal);
  const live = sessions.filter(({ key, revoke }) => key === change.to && revoke === '');
  if (change.kind === 'session') {
    return live.some((s) => s.mint === change.mint && BigInt(s.expires) === change.expires && s.used < s.maxVolume);
  }

  const pending = await fetchPendingSessions(nodes, change.from, signal);
  return live.length === 0 && pending.every(({ key }) => key !== change.to);
}

async function search(inquiry: Inquiry, draft: Change): Promise<SentIntent | undefined> {
  const { network, store } = inquiry.settings;
  const like = ({ nonce, created }: Intent): Change =>
    ({ ...draft, nonce, created, expires: created + draft.expires - draft.created });

  for (const { id, reference, text } of (await store.active()).filter(isUnfinished)) {
    const stored = parseIntentText(network, text);
    const change = like(stored);
    if (!isSameWish(network, change, stored)) {
      continue;
    }

    const status = await inquiry.status(id);
    const { node, state, intent: signed } = status;
    const hasArrived = state !== 'unknown' && state !== 'dropped' && signed !== undefined && !isStalled(status);
    if (hasArrived && (await isInEffect(inquiry, change))) {
      return { id, node, state, signed, reference, resumed: true };
    }
  }
  return undefined;
}

/** Returns the stored intent that has done what a draft asks for. A failed search must not keep a key from being revoked. */
export function findArrived(inquiry: Inquiry, draft: Change): Promise<SentIntent | undefined> {
  return search(inquiry, draft).catch(() => {
    throwIfAborted(inquiry.signal);
    return undefined;
  });
}

/**
 * Keeps a restart from sending the lost calls that a later change of a key has replaced, since they could undo what
 * follows it. A revoke replaces them all, and an opening those of its mint. No later call repeats a failed opening among them.
 */
export async function closeEarlier({ settings }: Inquiry, key: Key, { id, signed, state }: SentIntent): Promise<void> {
  const { network, store, turns } = settings;
  const isReplaced = (old: Intent): boolean =>
    (old.kind === 'session' || old.kind === 'revoke') && old.from === signed.from && old.to === key &&
    old.created <= signed.created && (signed.kind !== 'session' || (old.kind === 'session' && old.mint === signed.mint));

  for (const record of state === 'dropped' ? [] : (await store.active()).filter((r) => isUnfinished(r) || isFailedOpening(r))) {
    if (record.id !== id && !turns.active.has(record.reference) && isReplaced(parseIntentText(network, record.text))) {
      await store.set(inStage(record, 'taken'));
    }
  }
}
