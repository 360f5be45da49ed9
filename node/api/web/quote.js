// What a payment costs, and whether the account can cover it.
import { state } from "./account.js";
import { unsettled } from "./activity.js";
import { isBehind } from "./balances.js";
import { showRows } from "./controls.js";
import { make } from "./dom.js";
import { describeReceiveOnly, describeRequest } from "./entry.js";
import { client, mintNamed, money } from "./network.js";
import { feeOf, totalOf } from "./paradox.js";
import { funds } from "./vault.js";

/**
 * Returns what the account's unsettled payments in a mint need. They are one queue, and are covered in order.
 * @param {string} mint
 */
export function promisedOf(mint) {
  let sum = 0n;
  for (const { intent, queued } of unsettled()) {
    const pays = intent.kind === "pay" || intent.kind === "buy";
    if (pays && queued && intent.mint === mint) sum += totalOf(intent) + (intent.fee ?? 0n);
  }
  return sum;
}

/**
 * Returns why a balance does not cover a total, or "".
 * @param {bigint} total
 * @param {bigint} balance
 * @param {string} mint
 */
function describeLack(total, balance, mint) {
  const [promised, request] = [promisedOf(mint), describeRequest(mint)];
  if (total + promised <= balance) return "";

  if (total > balance) return `Your balance is ${money(total - balance, mint)} short.${request && ` It is lower because ${request}.`}`;
  return (
    `Earlier payments that are still waiting need ${money(promised, mint)}, so your balance does not ` +
    `cover this one. You can cancel them under Activity.${request && ` Also, ${request}.`}`
  );
}

/**
 * Returns the fee and the total of a payment, and a warning if the connected account cannot cover it.
 * @param {bigint} amount
 * @param {string} name is the symbol or the key of the mint.
 */
export function quote(amount, name) {
  const { mint } = mintNamed(name);
  const fee = feeOf(client.network, amount);
  const total = amount + fee;
  const held = state?.entries.find((entry) => entry.mint === mint);
  const balance = state && (held?.confirmed ?? held?.spendable ?? 0n);

  const warning = amount > 0n && balance !== undefined ? describeReceiveOnly(mint) || describeLack(total, balance, mint) : "";
  return { mint, amount, fee, total, balance, warning };
}

/**
 * Returns the terms and values of the account's money: its balance and, if that is too little, what it can deposit.
 * @param {ReturnType<typeof quote>} quoted
 * @param {boolean} [isShort]
 * @returns {[string, string][]}
 */
export function linesOfFunds({ mint, balance, warning }, isShort = warning !== "") {
  if (balance === undefined || isBehind) return [];

  const tokens = isShort ? funds?.mints.find((held) => held.mint === mint)?.tokens : undefined;
  const own = /** @type {[string, string]} */ (["Your balance here", money(balance, mint)]);
  return tokens === undefined ? [own] : [own, ["In your wallet", money(tokens, mint)]];
}

/**
 * Shows a quote in an element.
 * @param {HTMLElement} place
 * @param {ReturnType<typeof quote>} quoted
 * @param {{ remedy?: string, withPrice?: boolean }} [options] `remedy` takes the place of the warning.
 */
export function showQuote(place, quoted, { remedy, withPrice } = {}) {
  const { mint, amount, fee, total, warning } = quoted;

  /** @param {string} term @param {bigint} value */
  const line = (term, value, className = "") => [
    make("dt", className, term),
    make("dd", className, money(value, mint)),
  ];
  const sums = make("dl", "sums");
  if (withPrice) sums.append(...line("Price", amount));
  if (amount > 0n) sums.append(...line("Network fee", fee), ...line("Total", total, "total"));
  sums.append(...linesOfFunds(quoted).flatMap(([term, value]) => [make("dt", "", term), make("dd", "", value)]));

  const text = remedy || warning;
  showRows(place, text ? [sums, make("p", remedy ? "remedy" : "warning", text)] : [sums]);
}
