// A wallet's history as a node lists it, for the searches that the client has no call for. The list is only the node's
// word, so its readers take the ids from it, and have the client verify each intent.
import { nodes } from "./links.js";
import { answerTimeout } from "./live.js";

/**
 * @typedef {object} Listed
 * @property {string} [id] is absent for an event of the vault.
 * @property {string} [kind]
 * @property {number} [height]
 */

/** @typedef {{ history?: Listed[], unsettled?: Listed[], next?: string }} HistoryPage */

/**
 * Returns one page of a history, the newest first, or undefined if no node answers.
 * @param {string} wallet
 * @param {Record<string, string>} filter
 * @returns {Promise<HistoryPage | undefined>}
 */
export async function listHistory(wallet, filter) {
  for (const node of nodes) {
    const address = `${node}/api/wallets/${wallet}/history?${new URLSearchParams(filter)}`;
    const page = await fetch(address, { cache: "no-store", signal: AbortSignal.timeout(answerTimeout) })
      .then((answer) => (answer.ok ? answer.json() : undefined))
      .catch(() => undefined);
    if (page) return page;
  }
  return undefined;
}
