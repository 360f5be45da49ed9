// When a subscription is paid next, how long the balance lasts for it, and the deposits that make it last longer.
import { charges } from "./charges.js";
import { button } from "./controls.js";
import { begunFor, readNote } from "./depositnote.js";
import { make } from "./dom.js";
import { describeReceiveOnly } from "./entry.js";
import { units } from "./figures.js";
import { showDeposit } from "./funds.js";
import { money, storageKey } from "./network.js";
import { attempt, report } from "./notice.js";
import { quote } from "./quote.js";
import { sessions } from "./sessionstate.js";
import { asSubscription, describeDay, now } from "./terms.js";
import { depositAndPay, hasBegun, topUpOf } from "./topup.js";
import { watchFunding } from "./vault.js";

/** @import { Period, Session } from "./paradox.js" */

/**
 * @typedef {object} Renewal A subscription's next payment.
 * @property {string} key
 * @property {string} mint
 * @property {bigint} amount
 * @property {Period} per
 * @property {number} due is when it can be taken, in unix seconds. It is 0 before the first payment.
 * @property {number} ends
 */

/**
 * @typedef {object} Deposit One that makes the balance last for a number of payments.
 * @property {number} periods
 * @property {import("./topup.js").Price} price
 * @property {bigint} topUp is 0n if the balance lasts that long already.
 */

/** The numbers of periods for which the page offers a deposit, and the one that it proposes. */
const [offered, proposed] = [[1, 2, 3, 6, 12], 3];

/**
 * Returns a number of periods, such as "3 months".
 * @param {number} count
 * @param {Period} per
 */
export const describePeriods = (count, per) => `${count} ${per}${count === 1 ? "" : "s"}`;

/**
 * Returns the next payment of a session, if it is a subscription.
 * @param {Session} session
 * @returns {Renewal | undefined}
 */
export function renewalOf(session) {
  const subscription = asSubscription(session);
  if (subscription === undefined) return undefined;

  const { key, mint } = session;
  const { amount, per, next = 0, ends } = subscription;
  return { key, mint, amount, per, ends, due: Math.max(next, charges?.get(key)?.until ?? 0) };
}

/**
 * Returns the account's other subscriptions that still take payments from the same balance.
 * @param {Renewal} renewal
 */
const othersOf = ({ key, mint }) =>
  (sessions?.live ?? [])
    .flatMap((session) => (session.key !== key && session.mint === mint && !session.revoke && renewalOf(session)) || [])
    .filter(({ due, ends }) => due < ends);

/**
 * Returns the balance that covers some payments of a subscription, and those of others that are due before the first.
 * @param {Renewal} renewal
 * @param {number} periods
 */
function neededFor(renewal, periods) {
  const totalOf = (/** @type {Renewal} */ { amount, mint }) => quote(amount, mint).total;
  const earlier = othersOf(renewal).filter(({ due }) => due <= renewal.due);
  return earlier.reduce((sum, other) => sum + totalOf(other), BigInt(periods) * totalOf(renewal));
}

/**
 * Returns the deposits that the account can make for a subscription, and the one to propose. If the balance covers a
 * payment already, the first of them deposits nothing.
 * @param {Renewal} renewal
 * @param {string} noun names what is signed after the deposit, or is "".
 */
export function depositsFor(renewal, noun) {
  const { key, amount, mint } = renewal;
  const name = `${storageKey("subscription")} ${key}`;
  const { balance = 0n } = quote(amount, mint);

  /** @type {Deposit[]} */
  const all = offered.map((periods) => {
    const price = { name, amount, mint, noun, wanted: neededFor(renewal, periods) };
    return { periods, price, topUp: topUpOf(price) };
  });
  const covered = all.filter(({ price }) => (price.wanted ?? 0n) <= balance).slice(-1);
  const deposits = [...covered, ...all.filter(({ topUp }) => topUp > 0n)];

  // The choice for which a deposit was made stays, also after a reload, until that money is spent.
  const [note, isBegun] = [readNote(mint), begunFor({ name, mint }) > 0n];
  const noted = (isBegun ? deposits : covered).find(({ price }) => note?.order === name && `${price.wanted}` === note.wanted);
  const usual = deposits.findLast(({ periods }) => periods <= proposed) ?? covered.at(0);
  return { deposits, proposal: noted ?? usual, isBegun };
}

/**
 * Reports whether the balance does not cover a subscription's next payment.
 * @param {Renewal} renewal
 */
export function isShort(renewal) {
  const { balance, warning } = quote(renewal.amount, renewal.mint);
  return renewal.due < renewal.ends && balance !== undefined && (warning !== "" || balance < neededFor(renewal, 1));
}

/**
 * Returns when a subscription is paid next, and how long the balance lasts, as sentences.
 * @param {Renewal} renewal
 */
export function describeRenewal(renewal) {
  const { amount, mint, due, ends } = renewal;
  if (due >= ends) return `You have made the last payment. It ends on ${describeDay(ends)}.`;

  const next = due > now() ? `Next payment on ${describeDay(due)}.` : `The ${due === 0 ? "first" : "next"} payment is due now.`;
  const { total, balance } = quote(amount, mint);
  if (balance === undefined || isShort(renewal)) return next;

  const count = (balance - neededFor(renewal, 0)) / total;
  const payments = count === 1n ? "this payment only" : `the next ${units(count)} payments`;
  const shared = othersOf(renewal).length > 0 ? ", but your other subscriptions use it too" : "";
  return `${next} Your balance covers ${payments}${shared}.`;
}

/**
 * Deposits for a subscription that is running.
 * @param {Deposit} deposit
 */
function addMoney({ price, topUp }) {
  const pay = async () => report("The money is in your balance.");
  return depositAndPay({ ...price, ended: "", stage: async () => "open", pay }, topUp);
}

/**
 * Draws the warning that the balance does not cover a subscription's next payment, with the button that adds money.
 * @param {Renewal} renewal
 */
export function drawShortfall(renewal) {
  if (!isShort(renewal)) return [];
  const { amount, mint, per, due } = renewal;
  if (describeReceiveOnly(mint)) return [make("p", "warning shortfall", describeReceiveOnly(mint))];

  const { total, balance = 0n, warning } = quote(amount, mint);
  const risk = due > now() ? "Your balance will not cover the next payment." : "Your balance does not cover the payment that is due.";
  const cause = warning ? "" : " Your other subscriptions use it too.";
  const facts = `It needs ${money(total, mint)}, and your balance is ${money(balance, mint)}.${cause}`;

  const { proposal } = depositsFor(renewal, "");
  const deposit = proposal?.topUp ? proposal : undefined;
  if (deposit === undefined) watchFunding();
  const offer = deposit ? `Add ${money(deposit.topUp, mint)} for ${describePeriods(deposit.periods, per)}` : "Add money";
  const add = button(deposit && hasBegun(deposit.price, deposit.topUp) ? "Continue the deposit" : offer, (pressed) =>
    deposit ? attempt(pressed, () => addMoney(deposit)) : showDeposit(mint),
  );
  add.dataset.id = `${deposit?.price.wanted} ${deposit?.topUp}`;
  return [make("div", "warning shortfall", make("p", "", make("b", "", risk), ` ${facts}`), add)];
}
