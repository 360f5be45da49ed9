// A received payment as a row of a list, with its refunds.
import { signer } from "./account.js";
import { button, short } from "./controls.js";
import { make } from "./dom.js";
import { nodeLink } from "./links.js";
import { client, money } from "./network.js";
import { fillRefund } from "./pay.js";

/** @import { ConfirmedPayment, Refund } from "./paradox.js" */

/** @typedef {ConfirmedPayment & { refunds?: Refund[] }} ListedPayment has `refunds` once they have been read. */

/** The refunds of the payments that are refunded in full and for good, by their ids. @type {Map<string, Refund[]>} */
const refunded = new Map();

/** @param {ListedPayment} payment @param {Refund[]} refunds */
const leftAfter = ({ intent }, refunds) => refunds.reduce((rest, { signed }) => rest - signed.amount, intent.amount);

/**
 * Reports whether settled refunds have returned all of a payment.
 * @param {ListedPayment} payment
 */
export const isRefunded = (payment) =>
  leftAfter(payment, payment.refunds?.filter(({ state }) => state === "settled") ?? []) <= 0n;

/**
 * Returns a payment with its refunds, if it is settled. Where the node cannot tell, the attempt to refund it says so.
 * @param {ConfirmedPayment} payment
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
    // Those that were found are shown.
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
  const left = leftAfter(payment, refunds ?? []);
  if (refunds && left > 0n && intent.to === signer?.address) {
    actions.push(button("Refund", () => fillRefund(payment, refunds, left)));
  }

  const what = make("div", "", make("b", "", money(intent.amount, intent.mint)), make("span", "soft", note));
  const row = make("li", "", what, nodeLink(short(from), `intent/${id}`, "mono"), ...actions);
  row.dataset.id = id;
  return row;
}
