// What the wallet page's market reads: the offers that concern the account, and the node's grid of kinds.
import { signer } from "./account.js";
import { isServedByNode, readCard } from "./cards.js";
import { tokenOf } from "./names.js";
import { client } from "./network.js";

/** @import { AskFilter, AskPage, OpenAsk } from "./paradox.js" */

/** How many offers a page has. The forms below them must stay within reach on a phone. */
const limit = 10;
/** The most requests for one page, when their offers are left out. Beyond it, the page is short. */
const mostRequests = 10;
/** How many kinds are shown. A link leads to the others. */
const mostKinds = 6;
/** How long the node has to send its kinds, in milliseconds. */
const timeout = 10_000;

/**
 * Reads a page of offers, without the private ones of others. Each word of `filter.name` must be in an item's name.
 * @param {AskFilter} filter
 * @param {string} [after]
 * @returns {Promise<AskPage>}
 */
export async function readOffers(filter, after) {
  const words = (filter.name ?? "").toLowerCase().split(/\s+/);
  if (words.some((word) => /[^\w.-]/.test(word))) return { asks: [], next: undefined }; // Only a card has such a name.
  const [name] = words.sort((a, b) => b.length - a.length); // The node takes one word.

  /** @param {OpenAsk} offer */
  const isWanted = ({ ask }) =>
    (ask.to === undefined || [ask.to, ask.from].some((party) => party === signer?.address)) &&
    words.every((word) => ask.item.slice(ask.item.indexOf("/")).toLowerCase().includes(word));

  /** @type {AskPage} */
  let page = { asks: [], next: after };
  for (let requests = 0; requests < mostRequests && page.asks.length < limit; requests++) {
    const more = await client.askPage({ ...filter, name: name || undefined, limit, after: page.next });
    page = { ...page, ...more, asks: [...page.asks, ...more.asks.filter(isWanted)] };
    if (page.next === undefined) break;
  }
  return page;
}

/**
 * Returns the address of the node's market for a search.
 * @param {AskFilter} filter
 */
export const marketAddress = ({ name = "", issuer = "", order = "price" }) =>
  `market?${new URLSearchParams({ name, issuer, order })}`;

/** @param {string} address is that of one of the node's pages. */
async function readPage(address) {
  const answer = await fetch(address, { headers: { accept: "text/html" }, signal: AbortSignal.timeout(timeout) });
  return new DOMParser().parseFromString(await answer.text(), "text/html");
}

/**
 * Reads the node's page of an item's kind: the sentence with its lowest prices, and its cheapest offers, of which
 * equal ones come in random order. An item without a card has no kind.
 * @param {string} item
 * @param {string} [mint] selects the offers.
 */
export async function readKind(item, mint = "") {
  const card = await readCard(item);
  if (card === undefined || tokenOf(item)) return undefined;

  const page = await readPage(`catalogue/${item.split("/")[0]}?${new URLSearchParams({ kind: card.key, mint })}`);
  const supply = page.querySelector(".supply")?.textContent;
  const offers = [...page.querySelectorAll("#asks [data-seller]")].map((buy) => ({
    id: `${buy.getAttribute("href")}`.split("#buy:")[1],
    seller: `${buy.getAttribute("data-seller")}`,
  }));
  return supply ? { card, supply, offers } : undefined;
}

/**
 * Reads the first tiles of the node's market. The node that has served this page has also escaped their text.
 * @param {AskFilter} filter
 * @returns {Promise<HTMLElement[]>}
 */
export async function readKinds(filter) {
  if (!isServedByNode || filter.goods !== "items") return [];

  const page = await readPage(marketAddress(filter));
  return [...(page.getElementById("kinds")?.querySelectorAll("li") ?? [])].slice(0, mostKinds);
}
