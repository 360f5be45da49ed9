// All payments of a request. The client looks for one, but two wallets can pay one link at the same moment, and the
// network takes both.
import { signer } from "./account.js";
import { listHistory } from "./history.js";
import { client } from "./network.js";
import { PARADOX_ERROR__CLIENT__HISTORY_INCOMPLETE, PARADOX_ERROR__CLIENT__UNREADABLE, isParadoxError } from "./paradox.js";
import { partOf, partsOfRequest } from "./payees.js";
import { describeRefunds, drawPayment, isRefunded, withRefunds } from "./refunds.js";

/** @import { ConfirmedPayment, Intent, IntentStatus, PaymentRequest } from "./paradox.js" */
/** @import { ListedPayment } from "./refunds.js" */

/**
 * @typedef {object} Search
 * @property {ListedPayment[]} payments are at least confirmed, the oldest first.
 * @property {boolean} isPartial is set if the node has deleted heights that may hold a payment.
 */

/** How many settled, and how many unsettled payments one search verifies. Anyone can send more with the reference. */
const mostVerified = 20;
/** How much earlier than a request's `since` a height counts, in milliseconds (docs/spec/request.md). */
const sinceMargin = 300_000;

/** What both sides read if a search without a payment is partial. */
export const cannotTell = "This node has deleted older payments, so it cannot tell whether this request was paid long ago.";

/**
 * Returns the payment that a status proves to be at least confirmed.
 * @param {IntentStatus | undefined} status
 * @returns {ConfirmedPayment | undefined}
 */
export function paymentOf(status) {
  if (status?.intent?.kind !== "pay") return undefined;
  const payment = { id: status.id, intent: status.intent, from: status.intent.from };
  if ("accepted" in status) return { ...payment, state: status.state, accepted: status.accepted };
  return status.confirmed && { ...payment, state: "confirmed" };
}

/**
 * Reports whether an intent pays a request. It must go to the request's payee, and give each payee at least its part.
 * @param {Intent} intent
 * @param {PaymentRequest} request
 */
export function paysRequest(intent, request) {
  const { to, mint, reference } = request;
  if (intent.kind !== "pay" || reference === undefined) return false;

  const isForIt = intent.to === to && intent.mint === mint && intent.memo === reference;
  return isForIt && partsOfRequest(request).every((part) => partOf(intent, part.to) >= part.amount);
}

/**
 * Returns a payment of a request, in which only the parts of the request's payees count.
 * @template {ConfirmedPayment} T
 * @param {T} payment
 * @param {PaymentRequest} request
 */
export const listedFor = (payment, request) => ({ ...payment, payees: partsOfRequest(request).map(({ to }) => to) });

/**
 * Returns the unsettled payments with a reference. The client has no call that lists them, so a node names them and
 * the client verifies each. Those that this misses are found once they have settled.
 * @param {string} to
 * @param {string} memo
 */
async function unsettledPayments(to, memo) {
  if (!client.file.params.slice_ms) return [];

  const { unsettled = [] } = (await listHistory(to, { kind: "pay", direction: "in", memo, limit: "1" })) ?? {};
  const statuses = await Promise.all(unsettled.slice(0, mostVerified).flatMap(({ id }) => (id ? client.status(id) : [])));
  return statuses.flatMap((status) => paymentOf(status) ?? []);
}

/**
 * Yields the payments to a request's payee that may have its reference. The settled ones come last.
 * @param {PaymentRequest} request
 * @returns {AsyncGenerator<ConfirmedPayment>}
 */
async function* candidatesOf({ to, mint, reference: memo = "", since }) {
  yield* await unsettledPayments(to, memo);

  let count = 0;
  for await (const payment of client.payments({ to, mint, memo, since: since && new Date(+since - sinceMargin) })) {
    yield { ...payment, state: "settled" };
    if (++count === mostVerified) return;
  }
}

/** @param {ConfirmedPayment} payment */
const heightOf = ({ accepted }) => accepted?.height ?? Number.MAX_SAFE_INTEGER;

/**
 * Finds the payments of a request. They come with their refunds.
 * @param {PaymentRequest} request
 * @param {ConfirmedPayment[]} known are part of the result. Of two with one id, the later one counts.
 * @returns {Promise<Search>}
 */
export async function searchPayments(request, known) {
  const found = new Map(known.map((payment) => [payment.id, payment]));

  /** @param {ConfirmedPayment[]} payments */
  const list = (payments) => Promise.all(payments.map((payment) => withRefunds(listedFor(payment, request))));
  if (request.reference === undefined) return { payments: await list([...found.values()]), isPartial: false };

  let isPartial = false;
  try {
    const first = known[0] ?? (await client.findPayment(request, { state: "confirmed" }));
    if (first && found.size === 0) found.set(first.id, first);

    for await (const payment of first ? candidatesOf(request) : []) {
      const { id, intent } = payment;
      if (paysRequest(intent, request) && found.get(id)?.state !== "settled") found.set(id, payment);
    }
  } catch (error) {
    isPartial = isParadoxError(error, PARADOX_ERROR__CLIENT__HISTORY_INCOMPLETE);
    if (!isPartial && !(found.size > 0 && isParadoxError(error, PARADOX_ERROR__CLIENT__UNREADABLE))) throw error;
  }

  const payments = [...found.values()].sort((a, b) => heightOf(a) - heightOf(b) || (a.id < b.id ? -1 : 1));
  return { payments: await list(payments), isPartial };
}

/**
 * Reports whether the payee has kept more than one payment of a request.
 * @param {ListedPayment[]} payments
 */
export const isOverpaid = (payments) => payments.filter((payment) => !isRefunded(payment)).length > 1;

/**
 * Reports whether a request has payments, and the payee has returned all of them.
 * @param {ListedPayment[]} payments
 */
export const isAllRefunded = (payments) => payments.length > 0 && payments.every(isRefunded);

/**
 * Returns the sentences about a request that has several payments, or "".
 * @param {ListedPayment[]} payments
 */
export function describeRepeats(payments) {
  if (payments.length < 2) return "";

  const fact = `This request was paid ${payments.length === 2 ? "twice" : `${payments.length} times`}.`;
  const [kept] = payments.filter((payment) => !isRefunded(payment));
  if (kept === undefined) return `${fact} ${payments.length === 2 ? "Both" : "All"} payments have been refunded.`;
  if (!isOverpaid(payments)) {
    const more = describeRefunds(kept);
    return `${fact} What was too much has been refunded.${more && ` One payment is left. ${more}`}`;
  }
  const who = payments[0].intent.to === signer?.address ? "Refund" : "Ask the payee to refund";
  return `${fact} ${who} ${payments.length === 2 ? "one of the payments" : "all payments but one"}.`;
}

/**
 * Draws the payments of a request that has several.
 * @param {ListedPayment[]} payments
 */
export const drawRepeats = (payments) =>
  (payments.length > 1 ? payments : []).map((payment, index) => {
    const whose = payment.from === signer?.address ? ", yours" : "";
    return drawPayment(payment, `payment ${index + 1} of ${payments.length}${whose}, ${payment.state}`);
  });
