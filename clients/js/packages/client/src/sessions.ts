// Sessions as a node lists them, and the waits for one that has just been opened.
import type { IntentId, Key, SessionIntent } from '@phantom-paradox/core';

import type { Settings } from './config.js';
import type { Follower, Reached } from './follow.js';
import type { Answer } from './json.js';
import type { Nodes } from './nodes.js';

/** A wallet's permission for a key to spend one mint. It is a node's word, without a proof. */
export interface Session {
  readonly key: Key;
  readonly mint: Key;
  /** The limit in base units, fees included. */
  readonly maxVolume: bigint;
  /** What the key has spent, in base units. With a window, confirmed intents count. */
  readonly used: bigint;
  /** Unix seconds. */
  readonly expires: number;
  readonly actions: readonly string[];
  /** True if the session signs although it is not settled yet, as it can with `prompt_sessions`. */
  readonly confirmed: boolean;
  /** `pending` or `confirmed` while the wallet's revoke of the key is not settled, and otherwise empty. */
  readonly revoke: string;
}

/** Reads a session of the answer about a wallet. */
export function readSession(a: Answer): Session {
  return {
    key: a.key('key'),
    mint: a.key('mint'),
    maxVolume: a.amount('max_volume'),
    used: a.amount(a.has('confirmed_used') ? 'confirmed_used' : 'used'),
    expires: a.number('expires'),
    actions: a.texts('actions'),
    confirmed: a.raw('confirmed') === true,
    revoke: a.textOr('revoke', ''),
  };
}

/** Asks a node for the sessions of a wallet. */
export function fetchSessions(nodes: Nodes, wallet: Key, signal?: AbortSignal): Promise<Session[]> {
  return nodes.ask({ path: `/api/wallets/${wallet}?limit=1`, signal }, (a) => a.objects('sessions').map(readSession));
}

/** A session that a wallet has signed and that cannot sign yet. */
export interface PendingSession extends Pick<Session, 'key' | 'mint' | 'maxVolume' | 'expires' | 'actions'> {
  readonly id: IntentId;
}

const unsettledIn = (a: Answer): Answer[] => (a.has('pending_sessions') ? a.objects('pending_sessions') : []);

/** Asks a node for the pending sessions of a wallet. */
export function fetchPendingSessions(nodes: Nodes, wallet: Key, signal?: AbortSignal): Promise<PendingSession[]> {
  return nodes.ask({ path: `/api/wallets/${wallet}?limit=1`, signal }, (a) => unsettledIn(a).filter((s) => s.raw('signs') !== true).map((s) => (
    { id: s.id('id'), key: s.key('key'), mint: s.key('mint'), maxVolume: s.amount('max_volume'), expires: s.number('expires'), actions: s.texts('actions') }
  )));
}

/** Waits until the key of a session intent can sign under it. */
export async function waitForSession(settings: Settings, nodes: Nodes, follower: Follower, id: IntentId, signal?: AbortSignal): Promise<Reached<'confirmed'>> {
  const state = settings.file.params.prompt_sessions === undefined ? 'settled' : 'confirmed';
  for (;;) {
    const status = await follower.waitFor(id, state, signal);
    if (status.state === 'settled' || (status.intent?.kind === 'session' && (await isListedAsConfirmed(nodes, status.intent, signal)))) {
      return status;
    }
    await settings.clock.sleep(settings.pollInterval, signal);
  }
}

/** Reports whether a node lists the session of an intent as one that signs before it settles. One that replaces another does not. */
async function isListedAsConfirmed(nodes: Nodes, i: SessionIntent, signal?: AbortSignal): Promise<boolean> {
  const listed = await fetchSessions(nodes, i.from, signal).catch(() => []); // the wait outlasts a node that fails
  return listed.some((s) => s.confirmed && s.key === i.to && s.mint === i.mint && s.maxVolume === i.maxVolume && BigInt(s.expires) === i.expires);
}

/** Reports whether a refusal is that of a node which does not know a key's session in a mint. */
export function mayLackSession(refusal: { readonly code: string; readonly field: string } | undefined): boolean {
  return refusal?.code === 'unknown_session' || (refusal?.code === 'action_not_allowed' && refusal.field === 'mint');
}

// In milliseconds. The three seconds in all let a node fetch a slice that it has missed, and let a true refusal come soon.
const lagPauses = [100, 200, 400, 800, 1600];

/**
 * Repeats a request while its result may only mean that a node has not yet decided the slice of a session, and returns the last result.
 * Without `prompt_sessions` it returns the first.
 */
export async function outlastLag<T>(
  { file, clock }: Settings, first: T, lags: (result: T) => boolean, repeat: (last: T) => Promise<T>, signal?: AbortSignal,
): Promise<T> {
  let result = first;
  for (const pause of file.params.prompt_sessions === undefined ? [] : lagPauses) {
    if (!lags(result)) {
      break;
    }
    await clock.sleep(pause, signal);
    result = await repeat(result);
  }
  return result;
}
