// A received payment as a row of a list, with its refunds.
import { signer } from "./account.js";
import { button, short } from "./controls.js";
import { make } from "./dom.js";
import { nodeLink } from "./links.js";
import { client, money } from "./network.js";
import { fillRefund } from "./pay.js";
import { isRefund } from "./refundmemo.js";

/** @import { ConfirmedPayment, Refund } from "./paradox.js" */

/** @typedef {ConfirmedPayment & { refunds?: Refund[] }} ListedPayment has `refunds` once they have been read. */

/** The refunds of the payments that are refunded in full and for good, by their ids. @type {Map<string, Refund[]>} */
const refunded = new Map();

/**
 * Reports whether settled refunds have returned all of a payment.
 * @param {ListedPayment} payment
 */
export const isRefunded = (payment) => refundedOf(payment).settled >= payment.intent.amount;

/**
 * Returns what a payment's refunds have returned, and what they are about to return, in base units.
 * @param {ListedPayment} payment
 */
export function refundedOf({ refunds = [] }) {
  const sums = { settled: 0n, underWay: 0n };
  for (const { state, signed } of refunds) sums[state === "settled" ? "settled" : "underWay"] += signed.amount;
  return sums;
}

/**
 * Returns the sentences about a payment's refunds, or "".
 * @param {ListedPayment} payment
 */
export function describeRefunds(payment) {
  const { amount, mint } = payment.intent;
  const { settled, underWay } = refundedOf(payment);

  /** @param {bigint} part @param {string} verb */
  const sentence = (part, verb) => (part === 0n ? "" : `${part >= amount ? "All" : money(part, mint)} of it ${verb} refunded.`);
  return `${sentence(settled, "has been")} ${sentence(underWay, "is being")}`.trim();
}

/**
 * Returns a payment with its refunds, if it is settled. Where the node cannot tell, the attempt to refund it says so.
 * @param {ListedPayment} payment
 * @returns {Promise<ListedPayment>}
 */
export async function withRefunds(payment) {
  const { id, state, accepted } = payment;
  if (state !== "settled" || accepted === undefined) return payment;
  if (refunded.has(id)) return { ...payment, refunds: refunded.get(id) };

  /** @type {Refund[]} */
  const refunds = [];
  try {
    for await (const refund of client.refunds({ ...payment, accepted })) refunds.push(refund);
  } catch {
    // Those that were found, now or before, are shown.
    refunds.push(...(payment.refunds ?? []).filter((known) => refunds.every((found) => found.id !== known.id)));
  }

  const listed = { ...payment, refunds };
  if (isRefunded(listed)) refunded.set(id, refunds);
  return listed;
}

/**
 * Draws a payment. Its payee gets a button that refunds what is left of it.
 * @param {ListedPayment} payment
 * @param {string} note stands below the amount.
 */
export function drawPayment(payment, note) {
  const { id, from, intent, refunds } = payment;

  /** @type {HTMLElement[]} */
  const actions = (refunds ?? []).map(({ id: refund, state, signed }) => {
    const part = signed.amount < intent.amount ? ` ${money(signed.amount, intent.mint)}` : "";
    return nodeLink(`${state === "settled" ? "Refunded" : "Refunding"}${part}`, `intent/${refund}`, "good");
  });
  const { settled, underWay } = refundedOf(payment);
  const left = intent.amount - settled - underWay;
  if (refunds && left > 0n && intent.to === signer?.address && !isRefund(intent)) {
    actions.push(button("Refund", () => fillRefund(payment, refunds, left)));
  }

  const what = make("div", "", make("b", "", money(intent.amount, intent.mint)), make("span", "soft", note));
  const row = make("li", "", what, nodeLink(short(from), `intent/${id}`, "mono"), ...actions);
  row.dataset.id = id;
  return row;
}
