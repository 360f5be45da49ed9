// Sessions as a node lists them, and the waits for one that has just been opened.
import { parseKey, periods } from '@phantom-paradox/core';
import type { IntentId, Key, Period, SessionIntent } from '@phantom-paradox/core';

import type { Settings } from './config.js';
import type { Follower, Reached } from './follow.js';
import type { Answer } from './json.js';
import type { Nodes } from './nodes.js';

/** What a standing session adds to a session. Times are unix seconds. */
export interface Standing {
  /** The nonce of the intent that has set the terms. */
  readonly nonce: bigint;
  /** The only wallets that the key can pay. Without any, it can pay anyone. */
  readonly payees: readonly Key[];
  /** Without it, the limit is a total. */
  readonly period?: Period;
  /** When the first period began. */
  readonly start: number;
  /** When the current period ends. The limit renews then, unless the session has ended. */
  readonly renews?: number;
}

/** A wallet's permission for a key to spend one mint. It is a node's word, without a proof. */
export interface Session {
  readonly key: Key;
  readonly mint: Key;
  /** The limit in base units, fees included. */
  readonly maxVolume: bigint;
  /** What the key has spent, in base units. With a window, confirmed intents count. For a standing session it is of the current period, and can exceed a lowered limit. */
  readonly used: bigint;
  /** Unix seconds. */
  readonly expires: number;
  readonly actions: readonly string[];
  /** True if the session signs although it is not settled yet, as it can with `prompt_sessions`. */
  readonly confirmed: boolean;
  /** `pending` or `confirmed` while the wallet's revoke of the key is not settled, and otherwise empty. */
  readonly revoke: string;
  /** Set if it is a standing session. */
  readonly standing?: Standing;
}

/** Reports whether a session has spent its volume for good. A standing one never has. */
export const isSpent = (s: Session): boolean => s.standing === undefined && s.used >= s.maxVolume;

/** Returns the sessions of both kinds in the answer about a wallet. */
export const listedSessions = (a: Answer): Answer[] => [...a.objects('sessions'), ...a.objects('standing_sessions')];

/** Returns the unsettled sessions of both kinds in the answer about a wallet. */
export const unsettledSessions = (a: Answer): Answer[] => [...a.objects('pending_sessions'), ...a.objects('pending_standing_sessions')];

function readTerms(a: Answer): Pick<Standing, 'nonce' | 'payees' | 'period'> {
  const period = periods.find((known) => known === a.raw('period'));
  if (period === undefined && a.has('period')) {
    throw a.wrong('a session has an unknown period');
  }
  return { nonce: a.amount('nonce'), payees: a.texts('payees').map((payee) => parseKey(payee)), ...(period && { period }) };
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
    ...(a.has('nonce') && { standing: { ...readTerms(a), start: a.number('start'), ...(a.has('renews') && { renews: a.number('renews') }) } }),
  };
}

/** Asks a node for the sessions of a wallet. */
export function fetchSessions(nodes: Nodes, wallet: Key, signal?: AbortSignal): Promise<Session[]> {
  return nodes.ask({ path: `/api/wallets/${wallet}?limit=1`, signal }, (a) => listedSessions(a).map(readSession));
}

/** A session that a wallet has signed and that cannot sign yet. */
export interface PendingSession extends Pick<Session, 'key' | 'mint' | 'maxVolume' | 'expires' | 'actions'> {
  readonly id: IntentId;
  /** Set if it is a standing session. `replaces` is the nonce of the one whose terms it changes. */
  readonly standing?: Pick<Standing, 'nonce' | 'payees' | 'period'> & { readonly replaces?: bigint };
}

function readPendingSession(a: Answer): PendingSession {
  return {
    id: a.id('id'),
    key: a.key('key'),
    mint: a.key('mint'),
    maxVolume: a.amount('max_volume'),
    expires: a.number('expires'),
    actions: a.texts('actions'),
    ...(a.has('nonce') && { standing: { ...readTerms(a), ...(a.has('replaces') && { replaces: a.amount('replaces') }) } }),
  };
}

/** Asks a node for the pending sessions of a wallet. */
export function fetchPendingSessions(nodes: Nodes, wallet: Key, signal?: AbortSignal): Promise<PendingSession[]> {
  return nodes.ask({ path: `/api/wallets/${wallet}?limit=1`, signal }, (a) =>
    unsettledSessions(a).filter((s) => s.raw('signs') !== true).map(readPendingSession));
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
  const isOfIntent = (s: Session): boolean => (s.standing ? s.standing.nonce === i.nonce : s.maxVolume === i.maxVolume && BigInt(s.expires) === i.expires);
  return listed.some((s) => s.confirmed && s.key === i.to && s.mint === i.mint && isOfIntent(s));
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
