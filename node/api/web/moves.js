// What a transaction with the vault says that it will do, and what it says that it did.
import { itemName } from "./names.js";
import { mintNamed, money } from "./network.js";

/** @typedef {"deposit" | "requestWithdrawal" | "withdraw" | "cancelWithdrawal" | "requestClosing" | "receiveOnly" | "close"} Move */
/** @typedef {{ mint: string, amount?: bigint } | { item: string }} Subject */

/**
 * @typedef {object} Plan
 * @property {Move} name
 * @property {Subject} subject
 * @property {import("./paradox.js").VaultFunds} [held] is what the chain showed of the subject's mint before the move.
 * @property {string} note follows both texts.
 * @property {boolean} [paysOut] is set if the transaction is a withdrawal. A new request first withdraws what an
 *   earlier one protects (docs/spec/vault.md).
 */

const takeIt = "Press “Take it” when it is ready.";

/**
 * Returns the two texts of a request that comes after another.
 * @param {bigint} amount
 * @param {bigint} earlier
 * @param {string} mint
 * @param {boolean} paysOut
 */
function describeSecondRequest(amount, earlier, mint, paysOut) {
  const [all, first] = [money(amount, mint), money(earlier, mint)];
  if (!paysOut) {
    const change = `${all} in all, in place of the earlier ${first}`;
    return [`Requesting the withdrawal of ${change}.`, `Withdrawal requested: ${change}. ${takeIt}`];
  }

  const rest = `another ${money(amount - earlier, mint)}`;
  return [
    `Withdrawing the ${first} that you requested before, and requesting ${rest}, which makes ${all} in all.`,
    `Withdrawn: ${first} is in your Solana wallet. Of the ${all} in all, ${rest} is requested. ${takeIt}`,
  ];
}

/**
 * Returns what a move shows while it is under way, and when it is done.
 * @param {Plan} plan
 */
export const describeMove = (plan) => textsOf(plan).map((text) => `${text} ${plan.note}`.trim());

/**
 * @param {Plan} plan
 * @returns {string[]}
 */
function textsOf({ name, subject, held, paysOut = false }) {
  const earlier = held?.withdrawal?.amount ?? 0n;
  const isItem = "item" in subject;
  if (!isItem && name === "requestWithdrawal" && earlier > 0n) {
    return describeSecondRequest(subject.amount ?? 0n, earlier, subject.mint, paysOut);
  }

  const what = isItem ? itemName(subject.item) : money(subject.amount ?? earlier, subject.mint);
  const entry = isItem ? "" : `${mintNamed(subject.mint).symbol} account`;
  const first = isItem || held?.entry ? "" : " A first deposit takes two transactions.";
  const taken = held?.entry?.receiveOnly ? `at least ${what}` : what; // Payments arrive until the last moment.
  const withdrawal = [`Withdrawing ${taken}.`, `Withdrawn: ${taken} is in your Solana wallet.`];
  const ends = held?.entry?.receiveOnly || held?.entry?.closing;

  const texts = {
    deposit: [`Depositing ${what}.${first}`, `Deposited ${what}. It appears in your balance in a moment.`],
    requestWithdrawal: [`Requesting the withdrawal of ${what}.`, `Withdrawal requested: ${what}. ${takeIt}`],
    withdraw: withdrawal,
    cancelWithdrawal: ends
      ? [`Making the ${entry} an ordinary one again.`, `The ${entry} can pay and be paid again.`]
      : [`Cancelling the withdrawal of ${what}.`, `The request is cancelled, and ${what} stays in your balance.`],
    requestClosing: [`Requesting to close the ${entry}.`, "Closing requested. Press “Close it now” when it is ready."],
    receiveOnly: [`Making the ${entry} receive-only.`, `The ${entry} is receive-only. Refunds need another wallet.`],
    close: [`Closing the ${entry}.`, `The ${entry} is closed.`],
  }[name];
  return paysOut && name !== "withdraw" ? texts.map((text, k) => `${withdrawal[k]} ${text}`) : texts;
}
