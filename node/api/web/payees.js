// Who gets what of a payment or a sale (docs/spec/shares.md).
import { signer } from "./account.js";
import { short } from "./controls.js";
import { make, sentence } from "./dom.js";
import { goodsName, isIssuer } from "./names.js";
import { client, money } from "./network.js";
import { dividePrice, divideSale, formatPercentage, proceedsOf, shareOf } from "./paradox.js";

/** @import { AskIntent, PayIntent, PaymentRequest, ReceivedShare, Shares } from "./paradox.js" */

/**
 * @typedef {object} Part What one wallet gets.
 * @property {string} to
 * @property {bigint} amount
 * @property {string} mint
 * @property {string} [role] is shown in place of the wallet's address.
 * @property {string} [note] follows the amount.
 */

/**
 * @typedef {object} Sale A sale that need not be signed yet.
 * @property {string} seller
 * @property {string} item
 * @property {string} mint
 * @property {bigint} amount is the price.
 * @property {Shares} [shares] do not include the royalty.
 * @property {bigint} [royalty] is the rate that is due, in hundredths of a percent.
 */

/**
 * Returns what a payment gives to a wallet.
 * @param {PayIntent} intent
 * @param {string} wallet
 */
export const partOf = (intent, wallet) => (intent.to === wallet ? intent.amount : shareOf(intent, wallet));

/**
 * Returns the parts of a payment. The first is that of its main payee.
 * @param {PayIntent} intent
 * @returns {Part[]}
 */
export const partsOfPayment = (intent) =>
  [intent, ...(intent.shares ?? [])].map(({ to, amount }) => ({ to, amount, mint: intent.mint }));

/**
 * Returns the least that each payee of a request must get. The first is its main payee.
 * @param {PaymentRequest} request
 * @returns {Part[]}
 */
export function partsOfRequest({ to, mint, amount = 1n, shares }) {
  const division = dividePrice(client.network, { to, mint, amount, shares });
  return [{ to, amount: division.rest }, ...division.shares].map((part) => ({ ...part, mint }));
}

/**
 * Returns the parts of an offer's price. The first is the seller's.
 * @param {Pick<AskIntent, "amount" | "shares"> & { from: string, item: string, mint: string }} ask
 * @returns {Part[]}
 */
export function partsOfAsk({ from, item, mint, amount, shares = [] }, royalty = "royalty") {
  const others = shares.map((share) => ({
    ...share,
    mint,
    ...(isIssuer(share.to, item) && { role: "the issuer", note: ` (${royalty})` }),
  }));
  return [{ to: from, amount: proceedsOf({ kind: "ask", amount, shares }), mint, role: "the seller" }, ...others];
}

/**
 * Returns the parts of a sale, as its offer will have them.
 * @param {Sale} sale
 */
export function partsOfSale({ seller: from, item, mint, amount, shares, royalty = 0n }) {
  const division = divideSale(client.network, { from, item, mint, amount, shares, royalty });
  return partsOfAsk({ from, item, mint, amount, shares: division.shares }, `${formatPercentage(royalty)} royalty`);
}

/** @param {Part} part */
const whoGets = ({ to, role }) => (to === signer?.address ? "you receive" : `${role ?? short(to)} gets`);

/** @param {Part} part */
const whatOf = ({ amount, mint, note = "" }) => money(amount, mint) + note;

/**
 * Returns a term and a value for each part.
 * @param {Part[]} parts
 * @returns {[string, string][]}
 */
export const linesOf = (parts) =>
  parts.map((part) => {
    const term = whoGets(part);
    const isAddress = part.role === undefined && part.to !== signer?.address; // An address must keep its case.
    return [isAddress ? term : term[0].toUpperCase() + term.slice(1), whatOf(part)];
  });

/**
 * Draws who gets what as a list of amounts.
 * @param {Part[]} parts
 */
export const drawParts = (parts) =>
  make("dl", "sums parts", ...linesOf(parts).flatMap(([term, value]) => [make("dt", "", term), make("dd", "", value)]));

/**
 * Says who gets what in a sentence, or returns "" if one wallet gets everything.
 * @param {Part[]} parts
 */
export function describeParts(parts) {
  if (parts.length < 2) return "";

  const clauses = parts.map((part) => `${whoGets(part)} ${whatOf(part)}`);
  return sentence(`of the price, ${new Intl.ListFormat("en").format(clauses)}`);
}

/**
 * Says what a received share is for, in words that follow its amount.
 * @param {ReceivedShare} share
 */
export function describeShare(share) {
  if (share.kind === "pay") return `as your share of a payment from ${short(share.from)}`;
  return `as your ${isIssuer(share.to, share.ask.item) ? "royalty on" : "share of"} a sale of ${goodsName(share.ask)}`;
}
