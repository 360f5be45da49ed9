// The memo of a refund, and the payment that it names (docs/spec/request.md). Anyone can write such a memo, so a payment
// counts as a refund only once the payment that it returns has been verified.
import { listHistory } from "./history.js";
import { client, money } from "./network.js";
import { partOf } from "./payees.js";
import { dateOf } from "./time.js";

/** @import { Intent, PayIntent } from "./paradox.js" */

/** The beginning that all ids share, and that a memo leaves out. */
const prefix = "bafkrei";
/** A memo has all of an id, or its first 40 characters and the tag of a reference. */
const pattern = /^refund (?:([a-z2-7]{52})|([a-z2-7]{40}) [0-9a-f]{16})$/;
/** How many pages of 200 payments are searched for the rest of an id. */
const mostPages = 5;

/** The payments that refunds have returned, or undefined where a memo names none. @type {Map<string, PayIntent | undefined>} */
const originals = new Map();

/** @param {PayIntent} refund */
const keyOf = ({ from, to, mint, amount, memo }) => `${from} ${to} ${mint} ${amount} ${memo}`;

/**
 * Returns the payment that a refund has returned. A payment with shares is never taken for a refund.
 * @param {PayIntent} intent
 */
const originalOf = (intent) => (intent.shares ? undefined : originals.get(keyOf(intent)));

/**
 * Returns the memo that refunds a payment without a reference.
 * @param {string} id
 */
export const refundMemo = (id) => `refund ${id.slice(prefix.length)}`;

/**
 * Returns the id that a memo names, or its beginning. It is `isWhole` if the refund has no reference.
 * @param {string | undefined} memo
 */
export function namedBy(memo) {
  const [matched, whole, stem] = pattern.exec(memo ?? "") ?? [];
  return matched === undefined ? undefined : { id: prefix + (whole ?? stem), isWhole: whole !== undefined };
}

/**
 * Reports whether an intent has the memo of a refund of a payment.
 * @param {Intent} intent
 * @param {string} id
 */
export function mayRefund(intent, id) {
  const named = intent.kind === "pay" ? namedBy(intent.memo) : undefined;
  return named !== undefined && id.startsWith(named.id);
}

/**
 * Returns the id of the payment that a refund names, "" if there is none, or undefined if no node answers.
 * @param {PayIntent} refund
 */
async function findId(refund) {
  const named = namedBy(refund.memo);
  if (named === undefined) return "";
  if (named.isWhole) return named.id;

  const filter = { kind: "pay", direction: "out", with: refund.from, mint: refund.mint, limit: "200" };
  for (let count = 0, after = ""; count < mostPages; count++) {
    const page = await listHistory(refund.to, after ? { ...filter, after } : filter);
    if (page === undefined) return undefined;

    const found = page.history?.find(({ id }) => id?.startsWith(named.id))?.id;
    if (found || !page.next) return found ?? "";
    after = page.next;
  }
  return "";
}

/**
 * Finds out whether an intent is a refund, so that `isRefund` and `describeMemo` know it.
 * @param {Intent | undefined} intent
 */
export async function recogniseRefund(intent) {
  if (intent?.kind !== "pay" || namedBy(intent.memo) === undefined || originals.has(keyOf(intent))) return;

  const id = await findId(intent);
  const status = id ? await client.status(id).catch(() => undefined) : undefined;
  if (id !== "" && status === undefined) return; // The next call tries again.

  const paid = status?.state === "settled" && status.intent?.kind === "pay" ? status.intent : undefined;
  const goesBack = paid?.from === intent.to && paid.mint === intent.mint;
  originals.set(keyOf(intent), goesBack && intent.amount <= partOf(paid, intent.from) ? paid : undefined);
}

/** @param {PayIntent} intent */
export const isRefund = (intent) => originalOf(intent) !== undefined;

/**
 * Returns what a payment is for: the order that it refunds, or else its memo in quotes, or "".
 * @param {PayIntent} intent
 */
export function describeMemo(intent) {
  const paid = originalOf(intent);
  if (paid === undefined) return intent.memo ? `“${intent.memo}”` : "";

  const part = money(partOf(paid, intent.from), paid.mint);
  const order = paid.memo ? `“${paid.memo}”` : `the payment of ${part} on ${dateOf(paid.created)}`;
  return `Refund of ${order}`;
}
