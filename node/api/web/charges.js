// The last payment of each of the account's subscriptions. Its memo states until when the subscription is paid
// (docs/spec/subscriptions.md), which the session does not show, and which outlasts a cancellation.
import { onAccount, onState, signer, state } from "./account.js";
import { listHistory } from "./history.js";
import { client } from "./network.js";
import { totalOf } from "./paradox.js";
import { partsOfPayment } from "./payees.js";
import { poll } from "./poll.js";
import { paymentOf } from "./requestpayments.js";
import { liveOf, onSessions, sessions } from "./sessionstate.js";
import { describeDay, now } from "./terms.js";

/**
 * @typedef {object} Charge
 * @property {string} id
 * @property {string} key
 * @property {string[]} payees
 * @property {bigint} amount
 * @property {string} mint
 * @property {number} until is the end of the time that it pays for, in unix seconds.
 * @property {boolean} [hasRunOut] is set if its session has ended without a revoke.
 */

/** How many of the account's latest payments are searched. It is the most that a node lists at once. */
const searched = "200";
/** How many subscriptions are followed. An account has at most 16 at a time, and may have cancelled as many. */
const mostCharges = 32;

/** The last charge of each key, once the history has been searched. @type {Map<string, Charge> | undefined} */
export let charges;

/** @type {(() => void)[]} */
const listeners = [];

/**
 * Calls a function whenever `charges` has been read.
 * @param {() => void} listener
 */
export const onCharges = (listener) => listeners.push(listener);

/**
 * Returns the end of the time that a memo pays for, in unix seconds, or 0 if it is not that of a subscription.
 * @param {string | undefined} memo
 */
const untilOf = (memo = "") => Date.parse(/^subscription [\dT:-]{19}Z\/([\dT:-]{19}Z)$/.exec(memo)?.[1] ?? "") / 1000 || 0;

/**
 * Returns a charge in a list of one, if a confirmation or a receipt proves it.
 * @param {string} wallet
 * @param {string} key
 * @param {string} id
 * @returns {Promise<Charge[]>}
 */
async function verify(wallet, key, id) {
  const known = charges?.get(key);
  if (known?.id === id) return [known];

  const { intent } = paymentOf(await client.status(id).catch(() => undefined)) ?? {};
  if (intent?.from !== wallet || intent.signer !== key) return known ? [known] : [];

  const payees = partsOfPayment(intent).map(({ to }) => to);
  return [{ id, key, payees, amount: totalOf(intent), mint: intent.mint, until: untilOf(intent.memo) }];
}

/**
 * Returns the latest lines of a history, including the unsettled ones, or undefined if no node answers.
 * @param {string} wallet
 * @param {Record<string, string>} filter
 */
async function listLines(wallet, filter) {
  const page = await listHistory(wallet, { ...filter, limit: searched });
  return page && [...(page.unsettled ?? []), ...(page.history ?? [])];
}

/**
 * Reports whether a subscription that is still paid has ended without a revoke. Only the key's own history shows which
 * revokes are for it.
 * @param {string} wallet
 * @param {Charge} charge
 */
async function hasRunOut(wallet, { key, until }) {
  if (until <= now() || liveOf(sessions, key).length > 0) return false;
  return (await listLines(key, { kind: "revoke" }))?.every(({ counterparty }) => counterparty !== wallet);
}

const search = poll(async () => {
  const wallet = signer?.address;
  if (wallet === undefined) return undefined;

  const payments = await listLines(wallet, { kind: "pay", direction: "out" });
  const lines = (payments ?? []).filter((line) => line.signer && untilOf(line.memo));
  const latest = lines.filter((line) => lines.find((first) => first.signer === line.signer) === line).slice(0, mostCharges);
  const found = (await Promise.all(latest.map(({ signer: key = "", id = "" }) => verify(wallet, key, id)))).flat();

  for (const charge of found) charge.hasRunOut = await hasRunOut(wallet, charge);
  if (signer?.address !== wallet) return undefined;

  if (payments) charges = new Map(found.map((charge) => [charge.key, charge]));
  charges ??= new Map(); // Without a history, the sessions still show when a payment can come.
  for (const listener of listeners) listener();
  return undefined;
});

/**
 * Returns the sentences about a subscription that is over, or "" once its paid time is over too.
 * @param {Charge | undefined} charge
 */
export const describeEnded = (charge) =>
  charge && charge.until > now() ? `Paid until ${describeDay(charge.until)}. You will not be charged again.` : "";

/** Follows the charges of each account that is connected. */
export function startCharges() {
  let seen = "";
  onAccount(() => {
    [charges, seen] = [undefined, ""];
  });

  // A charge changes a balance or what a session has spent, and a cancellation changes the sessions.
  const searchIfChanged = () => {
    if (state === undefined || sessions === undefined) return;
    const gist = `${state.entries.map((e) => [e.balance, e.confirmed])} ${sessions.live.map((s) => [s.key, s.used])}`;
    if (gist !== seen) search();
    seen = gist;
  };
  onState(searchIfChanged);
  onSessions(searchIfChanged);
}
