// The cards of items, from the catalogues of the node that has served this page. Nothing waits for them.
import { poll } from "./poll.js";

/**
 * @typedef {object} Card
 * @property {string} name
 * @property {string} key names its kind among the issuer's.
 * @property {string} [domain] is absent for a card from a folder.
 * @property {string} [terms]
 * @property {string} [picture] is a CID.
 */

/**
 * @typedef {object} Entry
 * @property {Card} [card]
 * @property {number} [terms_changed] is when its terms changed, in unix seconds.
 * @property {number} [appearance_changed] is when it lost its card, or the rest of that changed.
 * @property {string} [similar_key] would describe it if case did not matter.
 * @property {boolean} [isUnlisted] is set if the node has catalogues, and none describes the item.
 */

/** How long a card is shown before it is read again, and how long the node has to answer, in milliseconds. */
const pause = 10_000;
/** The most items that the node describes in one answer. */
const perRequest = 50;

/** Any node that a copy of the page names could invent a domain, so a copy shows no cards. */
export const isServedByNode = !document.querySelector("meta[name=nodes]")?.getAttribute("content")?.trim();

/** @type {Map<string, Entry>} */
const entries = new Map();
/** The items that have been drawn, and not yet asked about. @type {Set<string>} */
const fresh = new Set();
/** @type {(() => void)[]} */
const listeners = [];

/**
 * Calls a function whenever a card has arrived or changed.
 * @param {() => void} listener
 */
export const onCards = (listener) => listeners.push(listener);

/**
 * Returns what is known about an item so far.
 * @param {string} item
 * @returns {Entry}
 */
export const entryOf = (item) => entries.get(item) ?? {};

/** @param {string[]} items */
async function read(items) {
  const query = new URLSearchParams(items.map((item) => ["item", item]));
  const answer = await fetch(`api/cards?${query}`, { signal: AbortSignal.timeout(pause) });
  if (!answer.ok) return; // The next refresh asks again.

  /** @type {{ has_catalogues?: boolean, cards: (Entry & { item: string })[] }} */
  const { has_catalogues: hasCatalogues, cards } = await answer.json();
  const before = JSON.stringify(items.map(entryOf));
  for (const { item, ...entry } of cards) entries.set(item, { ...entry, isUnlisted: hasCatalogues && !entry.card });
  if (JSON.stringify(items.map(entryOf)) !== before) for (const listener of listeners) listener();
}

/**
 * Returns an item's card, also if the page does not show the item.
 * @param {string} item
 */
export async function readCard(item) {
  if (isServedByNode && entryOf(item).isUnlisted === undefined) await read([item]);
  return entryOf(item).card;
}

/** @param {Set<string>} items */
async function readAll(items) {
  const left = [...items];
  while (left.length > 0) await read(left.splice(0, perRequest));
}

/** Reads the cards of the items that have just been drawn. If that fails, the next refresh brings them. */
function readFresh() {
  readAll(fresh).catch(() => {});
  fresh.clear();
}

/**
 * Keeps the card of an item up to date while an element is in the page.
 * @param {string} item
 * @param {HTMLElement} element
 */
export function watchCard(item, element) {
  element.dataset.card = item;
  if (!isServedByNode || entries.has(item)) return;

  if (fresh.size === 0) queueMicrotask(readFresh);
  entries.set(item, {});
  fresh.add(item);
}

/** Reads the cards in the page again from time to time, since an issuer can change them. */
export const startCards = poll(async () => {
  if (!isServedByNode) return undefined;

  const shown = new Set([...document.querySelectorAll("[data-card]")].map((e) => e.getAttribute("data-card") ?? ""));
  for (const item of entries.keys()) if (!shown.has(item)) entries.delete(item);

  await readAll(shown);
  return pause;
});
