// A received payment as a row of a list, with its refunds.
import { signer } from "./account.js";
import { button, short } from "./controls.js";
import { make } from "./dom.js";
import { nodeLink } from "./links.js";
import { answerTimeout } from "./live.js";
import { client, money } from "./network.js";
import { fillRefund } from "./pay.js";
import { partOf, partsOfPayment } from "./payees.js";
import { isRefund } from "./refundmemo.js";

/** @import { ConfirmedPayment, Refund } from "./paradox.js" */

/**
 * @typedef {object} Listing
 * @property {string[]} payees are the wallets whose parts count. A payer can add shares for anyone else, even for a
 * second wallet of its own.
 * @property {Refund[]} [refunds] are those of every wallet that it has paid, once they have been read.
 * @property {string[]} [unread] are the wallets that may have further refunds.
 */

/** @typedef {ConfirmedPayment & Listing} ListedPayment */

/** How many refunds are read of a wallet that is not a listed payee. Any payer can name one that has very many. */
const mostOfOthers = 10;

/** The refunds of the payments that are refunded in full and for good, by their ids. @type {Map<string, Refund[]>} */
const refunded = new Map();

/**
 * Returns what a payment has given to its listed payees.
 * @param {ListedPayment} payment
 */
export const amountOf = ({ intent, payees }) => payees.reduce((sum, wallet) => sum + partOf(intent, wallet), 0n);

/**
 * Returns what some payees' refunds have returned, and what they are about to return, in base units.
 * @param {ListedPayment} payment
 */
export function refundedOf({ refunds = [], payees }, wallets = payees) {
  const sums = { settled: 0n, underWay: 0n };
  for (const { state, signed } of refunds) {
    if (wallets.includes(signed.from)) sums[state === "settled" ? "settled" : "underWay"] += signed.amount;
  }
  return sums;
}

/**
 * Returns what is left of a wallet's part after its settled refunds.
 * @param {ListedPayment} payment
 * @param {string} wallet
 */
const heldBy = (payment, wallet) => partOf(payment.intent, wallet) - refundedOf(payment, [wallet]).settled;

/**
 * Reports whether each listed payee has returned all of its part by settled refunds.
 * @param {ListedPayment} payment
 */
export const isRefunded = (payment) => payment.payees.every((wallet) => heldBy(payment, wallet) <= 0n);

/**
 * Returns the sentences about what some payees still hold of a payment with shares, or "".
 * @param {ListedPayment} payment
 * @param {string[]} wallets
 */
export function describeHolders(payment, wallets) {
  const { intent, refunds, unread = [] } = payment;
  const known = intent.shares && refunds ? wallets.filter((wallet) => !unread.includes(wallet)) : [];
  const holders = known.filter((wallet) => heldBy(payment, wallet) > 0n);
  const held = holders.map((wallet) => `${short(wallet)} still holds ${money(heldBy(payment, wallet), intent.mint)}.`);
  return held.length > 0 ? `Each recipient refunds only its own part. ${held.join(" ")}` : "";
}

/**
 * Returns the sentences about a payment's refunds, or "".
 * @param {ListedPayment} payment
 */
export function describeRefunds(payment) {
  const [amount, { mint }] = [amountOf(payment), payment.intent];
  const { settled, underWay } = refundedOf(payment);

  /** @param {bigint} part @param {string} verb */
  const sentence = (part, verb) => (part === 0n ? "" : `${part >= amount ? "All" : money(part, mint)} of it ${verb} refunded.`);
  const holders = settled > 0n && payment.payees.length > 1 ? describeHolders(payment, payment.payees) : "";
  return [sentence(settled, "has been"), sentence(underWay, "is being"), holders].filter(Boolean).join(" ");
}

/**
 * Returns a payment with its refunds, if it is settled. Where the node cannot tell, the attempt to refund it says so.
 * @param {ListedPayment} payment
 * @param {AbortSignal} [signal] ends the search for the refunds of wallets that are not listed payees.
 * @returns {Promise<ListedPayment>}
 */
export async function withRefunds(payment, signal = AbortSignal.timeout(answerTimeout)) {
  const { id, state, accepted } = payment;
  if (state !== "settled" || accepted === undefined) return payment;
  if (refunded.has(id)) return { ...payment, refunds: refunded.get(id) };

  const [refunds, unread] = [/** @type {Refund[]} */ ([]), /** @type {string[]} */ ([])];
  const wallets = partsOfPayment(payment.intent).map(({ to }) => to);
  for (const from of wallets) {
    const isListed = payment.payees.includes(from);
    const most = isListed ? Infinity : refunds.length + mostOfOthers;
    try {
      for await (const refund of client.refunds({ ...payment, accepted }, isListed ? { from } : { from, signal })) {
        if (refunds.push(refund) > most) throw new Error("The wallet has too many refunds.");
      }
    } catch {
      unread.push(from);
    }
  }

  // Those that were found, now or before, are shown.
  const earlier = (payment.refunds ?? []).filter(({ signed }) => unread.includes(signed.from));
  refunds.push(...earlier.filter((known) => refunds.every((found) => found.id !== known.id)));

  const listed = { ...payment, refunds, unread };
  if (isRefunded({ ...listed, payees: wallets })) refunded.set(id, refunds);
  return listed;
}

/**
 * Draws a payment. Each listed payee gets a button that refunds what is left of its part.
 * @param {ListedPayment} payment
 * @param {string} note stands below the amount.
 */
export function drawPayment(payment, note) {
  const { id, from, intent, refunds, payees } = payment;
  const [amount, wallet] = [amountOf(payment), signer?.address ?? ""];

  /** @type {HTMLElement[]} */
  const actions = (refunds ?? []).flatMap(({ id: refund, state, signed }) => {
    if (!payees.includes(signed.from)) return [];
    const part = signed.amount < amount ? ` ${money(signed.amount, intent.mint)}` : "";
    return nodeLink(`${state === "settled" ? "Refunded" : "Refunding"}${part}`, `intent/${refund}`, "good");
  });
  const left = heldBy(payment, wallet) - refundedOf(payment, [wallet]).underWay;
  if (refunds && left > 0n && payees.includes(wallet) && !isRefund(intent)) {
    const own = refunds.filter(({ signed }) => signed.from === wallet);
    actions.push(button("Refund", () => fillRefund(payment, own, left)));
  }

  const what = make("div", "", make("b", "", money(amount, intent.mint)), make("span", "soft", note));
  const others = describeHolders(payment, partsOfPayment(intent).flatMap(({ to }) => (to === wallet ? [] : to)));
  if (others && payees.includes(wallet)) what.append(make("span", "soft", others));

  const row = make("li", "", what, nodeLink(short(from), `intent/${id}`, "mono"), ...actions);
  row.dataset.id = id;
  return row;
}
