// An opening or a revoke without a reference is signed anew at each call, unless one whose answer was lost is in effect.
import { intentId, parseIntentText } from '@phantom-paradox/core';
import type { Intent, RevokeIntent, SessionIntent } from '@phantom-paradox/core';

import type { Inquiry } from './bidstatus.js';
import type { SentIntent } from './plan.js';
import { isUnfinished } from './records.js';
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
    const change = like(parseIntentText(network, text));
    if (intentId(network, change) !== id) {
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
