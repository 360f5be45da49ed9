// The browser's note of the last deposit that "Deposit and pay" has made, for each account and mint. A deposit has no
// nonce, so only this note keeps a reload or another tab from making it twice.
import { signer } from "./account.js";
import { isShownDropped } from "./activity.js";
import { money, storageKey } from "./network.js";
import { funds } from "./vault.js";
import { dateOf } from "./time.js";

/**
 * @typedef {object} Note
 * @property {string} order names what the deposit is for.
 * @property {string} move is "open" for the transaction that comes before a first deposit.
 * @property {number} time is when the transaction could first go out, in unix milliseconds.
 * @property {string} amount
 * @property {string} [wanted] is the balance that it was to reach, if the person has chosen one.
 * @property {string} tokens is what the wallet had outside the vault before it.
 * @property {string} holds is what its entry had before it.
 * @property {boolean} [isDone] is set once the balance has covered the order.
 * @property {string} [payment] is the id of the intent that spends the deposit.
 */

/** How long a signed transaction may still land, in milliseconds. Its blockhash lives for half as long. */
export const lifetime = 120_000;

/** @param {string} mint */
export const noteKey = (mint) => `${storageKey("top-up")} ${signer?.address} ${mint}`;

/** @param {string} mint @returns {Note | undefined} */
export const readNote = (mint) => JSON.parse(localStorage.getItem(noteKey(mint)) ?? "null") ?? undefined;

/** @param {string} mint @param {Note} note */
export const writeNote = (mint, note) => localStorage.setItem(noteKey(mint), JSON.stringify(note));

/**
 * Reports whether a note is of a transaction that may not have been counted yet. The clock may have been set back.
 * @param {Note | undefined} note
 */
export const isFresh = (note) => note !== undefined && !note.isDone && Math.abs(Date.now() - note.time) < lifetime;

/**
 * Reports whether the chain, as it was last read, shows the transaction of a note.
 * @param {string} mint
 * @param {Note} note
 */
function hasLanded(mint, { move, amount, tokens, holds }) {
  const held = funds?.mints.find((other) => other.mint === mint);
  if (held?.entry === undefined) return false;

  const moved = BigInt(amount);
  return move === "open" || held.tokens === BigInt(tokens) - moved || held.entry.holds === BigInt(holds) + moved;
}

/**
 * Reports whether a transaction that this browser has signed may still land.
 * @param {string} mint
 */
export function isUnderWay(mint) {
  const note = readNote(mint);
  return note !== undefined && isFresh(note) && !hasLanded(mint, note);
}

/**
 * Returns the deposit that this browser has begun for an order and not seen counted, or 0n.
 * @param {{ name: string, mint: string }} order
 */
export function begunFor({ name, mint }) {
  const note = readNote(mint);
  return note?.order === name && note.move !== "open" && isFresh(note) ? BigInt(note.amount) : 0n;
}

/**
 * Returns why the page waits for a transaction that is under way. Whether it has left this browser is not known.
 * @param {string} mint
 */
export function explainUnderWay(mint) {
  const { move, amount, time } = /** @type {Note} */ (readNote(mint));
  const what = move === "open" ? "the opening of your account" : `your deposit of ${money(BigInt(amount), mint)}`;
  const end = dateOf((time + lifetime) / 1000);
  return (
    `Solana does not show ${what}, which may never have been sent. It can still arrive until ${end}, ` +
    "so the page waits that long before it asks you to sign again."
  );
}

/**
 * Returns the sentence that says where the deposit for an unpaid order is, or "" if there was none.
 * @param {{ name: string, mint: string }} order
 */
export function whereDepositIs({ name, mint }) {
  const note = readNote(mint);
  if (note?.order !== name || note.move === "open") return "";
  if (note.payment !== undefined && !isShownDropped(note.payment)) return "";

  const deposit = `deposit of ${money(BigInt(note.amount), mint)}`;
  return note.isDone || hasLanded(mint, note)
    ? `Your ${deposit} went into your balance, from which you can pay or withdraw.`
    : `If your ${deposit} goes through, it is added to your balance, from which you can pay or withdraw.`;
}
