// A wallet's history as a node lists it, for the searches that the client has no call for. The list is only the node's
// word, so its readers take the ids from it, and have the client verify each intent.
import { nodes } from "./links.js";
import { answerTimeout } from "./live.js";
import { newestIntentVersion } from "./paradox.js";

/**
 * @typedef {object} Listed
 * @property {string} [id] is absent for an event of the vault.
 * @property {string} [kind]
 * @property {string} [leg] is "share" for a share of a payment or a sale.
 * @property {number} [height]
 * @property {string} [memo]
 * @property {string} [signer] is the session key that has signed it.
 * @property {string} [counterparty]
 * @property {number} [time] is in unix seconds.
 * @property {string} [mint]
 * @property {string} [amount] is in base units.
 * @property {string} [item]
 */

/** @typedef {{ history?: Listed[], unsettled?: Listed[], next?: string }} HistoryPage */

/**
 * Returns the answer of the first node that has one.
 * @param {string} path
 */
async function askNodes(path) {
  for (const node of nodes) {
    const found = await fetch(`${node}/api/${path}`, { cache: "no-store", signal: AbortSignal.timeout(answerTimeout) })
      .then((answer) => (answer.ok ? answer.json() : undefined))
      .catch(() => undefined);
    if (found) return found;
  }
  return undefined;
}

/**
 * Returns one page of a history, the newest first, or undefined if no node answers.
 * @param {string} wallet
 * @param {Record<string, string>} filter
 * @returns {Promise<HistoryPage | undefined>}
 */
export const listHistory = (wallet, filter) =>
  askNodes(`wallets/${wallet}/history?${new URLSearchParams({ ...filter, v: `${newestIntentVersion}` })}`);

/**
 * Returns the owner with which an item's history ends, or undefined if no node knows the item.
 * @param {string} item
 * @returns {Promise<string | undefined>}
 */
export async function lastOwner(item) {
  const found = await askNodes(`items/${item}?limit=1`);
  return found?.confirmed_owner ?? found?.owner;
}
