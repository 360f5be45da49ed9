// The sessions of the connected account as the node lists them, and the two ways to end or replace one. Only a press does either.
import { connected, onAccount, onState, signer, state } from "./account.js";
import { submit } from "./activity.js";
import { short } from "./controls.js";
import { client, mintNamed } from "./network.js";
import { followNode } from "./notice.js";
import { now } from "./terms.js";
import { phrase } from "./sentences.js";

/** @import { ParadoxClient, PendingSession, Session } from "./paradox.js" */

/** @typedef {{ live: readonly Session[], pending: readonly PendingSession[] }} Sessions */

/** The pause between two polls while nothing happens, in milliseconds. A limit renews without a height. */
const pause = 15_000;

/** The account's sessions, once they have been read. @type {Sessions | undefined} */
export let sessions;

/** @type {(() => void)[]} */
const listeners = [];

/**
 * Calls a function whenever `sessions` has been read, or is of an account that has gone.
 * @param {() => void} listener
 */
export const onSessions = (listener) => listeners.push(listener);

/** Counts the reads that have begun, and has the number of the one that `sessions` is from. */
const reads = { begun: 0, shown: 0 };

/** Reads the sessions of the connected account now. */
export async function readSessions() {
  const { address } = connected();
  const number = ++reads.begun;

  // In this order, a session that begins between the two answers is in both lists, and never in neither.
  const pending = await client.pendingSessions(address);
  const live = await client.sessions(address);
  if (signer?.address !== address) throw new Error("Another account is connected now. Check it, and try again.");

  if (number > reads.shown) {
    reads.shown = number;
    sessions = { live, pending };
    for (const listener of listeners) listener();
  }
  return { live, pending };
}

/** Polls the sessions as soon as possible. */
export const refreshSessions = followNode(async () => {
  if (signer === undefined) return undefined;
  const { live } = await readSessions();
  return live.length > 0 ? pause : undefined;
});

/**
 * Returns a key's sessions that have not ended.
 * @param {Sessions | undefined} among
 * @param {string} key
 */
export const liveOf = (among, key) => among?.live.filter((session) => session.key === key && session.expires > now()) ?? [];

/**
 * Returns the symbols of the mints in which a revoke of a key ends a session.
 * @param {string} key
 */
export function tokensOf(key) {
  const all = [...(sessions?.live ?? []), ...(sessions?.pending ?? [])];
  return [...new Set(all.filter((session) => session.key === key).map(({ mint }) => mintNamed(mint).symbol))];
}

/**
 * Returns the sentence that a revoke ends a key's sessions in several mints, or "".
 * @param {string} key
 */
export function describeTogether(key) {
  const tokens = tokensOf(key);
  return tokens.length > 1 ? `This key's sessions in ${tokens.join(" and ")} end together.` : "";
}

/**
 * Ends all sessions of a key.
 * @param {string} key
 */
export async function revoke(key, what = phrase("revoke", { who: short(key) })) {
  await submit((options) => client.revokeSession({ signer: connected(), key }, options), what);
  await readSessions().catch(() => {}); // The poll reports a node that does not answer.
}

/**
 * Opens a standing session, or replaces the one that the person has seen. It signs nothing if the key has another by now.
 * @param {Omit<Parameters<ParadoxClient["setBudget"]>[0], "signer" | "key" | "mint"> & { key: string, mint: string }} terms
 * @param {Session | undefined} shown
 * @param {string} [what]
 */
export async function setBudget(terms, shown, what) {
  const wallet = connected();
  const found = await readSessions();
  const current = liveOf(found, terms.key).find(({ mint }) => mint === terms.mint);
  if (found.pending.some(({ key, mint }) => key === terms.key && mint === terms.mint) || current?.confirmed) {
    throw new Error("Terms that you have signed for this key have not settled yet, so nothing was signed. Wait, or revoke the key.");
  }
  if (shown === undefined && current !== undefined) {
    const remedy = current.standing ? "Press Change beside it, or revoke it first." : "Revoke it first.";
    throw new Error(`This key has a session in ${mintNamed(terms.mint).symbol} already, so nothing was signed. ${remedy}`);
  }
  if (current?.standing?.nonce !== shown?.standing?.nonce || current?.revoke) {
    throw new Error("The session of this key has changed meanwhile, so nothing was signed. Check it, and press again.");
  }

  const replaces = shown?.standing?.nonce ?? null; // The client checks it again, after its own waits.
  await submit((options) => client.setBudget({ ...terms, signer: wallet, replaces }, options), what);
  await readSessions().catch(() => {}); // The poll reports a node that does not answer.
}

/** Follows the sessions of each account that is connected. */
export function startSessionState() {
  onAccount(() => {
    sessions = undefined;
    for (const listener of listeners) listener();
    refreshSessions();
  });

  // Sessions change only with a height, or with an intent of the account.
  onState((before) => {
    if (before && (before.height !== state?.height || before.pending.length > 0 || state.pending.length > 0)) refreshSessions();
  });
}
