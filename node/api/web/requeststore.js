// The requests that an account has made in this browser. A removed one is kept for a while, because its link can
// still be paid, and so its reference is still in use.
import { client, storageKey } from "./network.js";
import { parseCheckoutLink } from "./paradox.js";

/**
 * @typedef {object} Stored
 * @property {string} link
 * @property {boolean} [wasPaid] lets a newer request take its place. What the page shows always comes from the node.
 * @property {boolean} [isRemoved]
 */

/** @typedef {Stored & { request: import("./paradox.js").PaymentRequest }} Kept */

/** How many requests are listed, and how many removed ones are kept. The page asks the node about each listed one. */
const [mostListed, mostRemoved] = [50, 150];

/** @param {string} wallet */
const keyOf = (wallet) => `${storageKey("requests")}:${wallet}`;

/** @param {string} wallet @returns {Stored[]} */
const read = (wallet) => JSON.parse(localStorage.getItem(keyOf(wallet)) ?? "[]");

/** @param {string} wallet @param {Stored[]} requests */
function write(wallet, requests) {
  const forgotten = requests.filter(({ isRemoved }) => isRemoved).slice(mostRemoved);
  localStorage.setItem(keyOf(wallet), JSON.stringify(requests.filter((stored) => !forgotten.includes(stored))));
}

/**
 * Returns a wallet's requests, including the removed ones, the newest first.
 * @param {string} wallet
 * @returns {Kept[]}
 */
export const keptRequests = (wallet) =>
  read(wallet).flatMap((stored) => {
    try {
      const request = parseCheckoutLink(client.network, stored.link);
      return request ? [{ ...stored, request }] : [];
    } catch {
      return []; // A tab with a newer network file has made it in an added mint. It stays stored.
    }
  });

/**
 * Keeps a new request. A full list loses its oldest paid one, and throws if all are open.
 * @param {string} wallet
 * @param {string} link
 */
export function keepRequest(wallet, link) {
  const requests = read(wallet);
  const listed = requests.filter(({ isRemoved }) => !isRemoved);
  if (listed.length >= mostListed) {
    const oldest = listed.findLast(({ wasPaid }) => wasPaid);
    if (oldest === undefined) throw new Error(`This browser keeps ${mostListed} open requests. Remove one first.`);
    oldest.isRemoved = true;
  }
  write(wallet, [{ link }, ...requests]);
}

/**
 * Notes something about a request.
 * @param {string} wallet
 * @param {string} link
 * @param {Partial<Stored>} news
 */
export function amendRequest(wallet, link, news) {
  write(wallet, read(wallet).map((stored) => (stored.link === link ? { ...stored, ...news } : stored)));
}
