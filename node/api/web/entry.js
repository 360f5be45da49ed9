// What the page knows about the account's entry for a mint, from the node's state and from the chain together.
import { state } from "./account.js";
import { mintNamed, money } from "./network.js";
import { funds } from "./vault.js";

/** The amount of the request that makes an entry receive-only. */
const receiveOnly = 2n ** 63n - 1n;
/** The amount of the request that closes an entry. */
const everything = 2n ** 64n - 1n;

/** @param {string} mint */
const countedOf = (mint) => state?.entries.find((entry) => entry.mint === mint);

/** @param {string} mint */
const onChain = (mint) => funds?.mints.find((held) => held.mint === mint)?.entry;

/**
 * Reports whether the node counts an entry as receive-only.
 * @param {string} mint
 */
export const countsAsReceiveOnly = (mint) => countedOf(mint)?.requested === receiveOnly;

/**
 * Reports whether the node counts an entry as being closed.
 * @param {string} mint
 */
export const isClosing = (mint) => countedOf(mint)?.requested === everything;

/**
 * Returns why no new intent may debit an entry, or "". The ledger would let it wait, and pay it out of the next income.
 * @param {string} mint
 */
export function describeReceiveOnly(mint) {
  if (!countsAsReceiveOnly(mint) && !onChain(mint)?.receiveOnly) return "";
  return (
    `Your ${mintNamed(mint).symbol} account is receive-only, so it cannot pay. ` +
    "Use another wallet, or press “Let it pay again” under Deposit or withdraw."
  );
}

/**
 * Throws if an entry is receive-only.
 * @param {string} mint
 */
export function refuseReceiveOnly(mint) {
  const cause = describeReceiveOnly(mint);
  if (cause) throw new Error(`${cause} Nothing was signed.`);
}

/**
 * Returns the request that keeps a part of a balance from being spent, as a clause, or "".
 * @param {string} mint
 */
export function describeRequest(mint) {
  const { balance = 0n, spendable = 0n } = countedOf(mint) ?? {};
  if (isClosing(mint)) return `you are closing your ${mintNamed(mint).symbol} account`;
  return spendable < balance ? `you have requested the withdrawal of ${money(balance - spendable, mint)}` : "";
}

/**
 * Returns what confirmed payments will add to an entry on chain. It is negative if they take more than they bring.
 * It is 0n while node and chain differ, because the chain may then have those payments already.
 * @param {string} mint
 */
export function confirmedChange(mint) {
  const counted = countedOf(mint);
  if (counted?.confirmed === undefined || counted.balance !== (onChain(mint)?.holds ?? counted.balance)) return 0n;
  return counted.confirmed - counted.spendable;
}
