// Plain reads from the game's nodes, for the page and the server. Nothing here is verified.

/**
 * @typedef {object} Listed An offer as a node lists it.
 * @property {string} id
 * @property {string} name the item's name, without its issuer
 * @property {'for_now' | 'for_good'} [unbuyable]
 * @property {Record<'from' | 'item' | 'mint' | 'amount' | 'nonce', string> &
 *   { to?: string, created: number, expires: number }} intent
 *
 * @typedef {object} ItemCard What a node's catalogues say about an item.
 * @property {number} [terms_changed] when its terms have changed, if that was recently
 * @property {number} [appearance_changed] the same for the rest of the card
 * @property {{ name: string, domain?: string, terms?: string, picture?: string }} [card]
 */

const timeoutMs = 10_000;

// Players who share an address also share a node's rate limit, which refills each second.
const maxTries = 10;
const retryMs = 1000;

// A node that has not answered is asked last for this time, so that not every read waits for it.
const restMs = 30_000;

/** @type {Map<string, number>} */
const restsUntil = new Map();

// That makes 5,000 offers, which a page can read every few seconds within a node's rate limit.
const maxPages = 25;

// The node's limit.
const cardsPerRequest = 50;

/**
 * Returns the JSON of the first node that answers, or nothing if that has no such thing.
 * @param {string[]} nodes
 * @param {string} path below /api/
 * @returns {Promise<any>}
 */
export async function readNodes(nodes, path) {
  /** @param {string} node */
  const rank = (node) => Number((restsUntil.get(node) ?? 0) > Date.now());
  let untried = [...nodes].sort((a, b) => rank(a) - rank(b));

  for (let tries = 0; tries < maxTries && untried.length > 0; tries++) {
    if (tries > 0) await new Promise((resolve) => setTimeout(resolve, retryMs));

    const limited = [];
    for (const node of untried) {
      const url = `${node.replace(/\/$/, '')}/api/${path}`;
      const response = await fetch(url, { signal: AbortSignal.timeout(timeoutMs) }).catch(() => {});
      if (response?.ok) return response.json();
      if (response?.status === 404) return undefined;

      if (response?.status === 429) limited.push(node);
      if (!response) restsUntil.set(node, Date.now() + restMs);
    }
    untried = limited;
  }
  throw new Error('No node answers. Try again in a moment.');
}

/**
 * Lists offers of items, the cheapest first.
 * @param {string[]} nodes
 * @param {Record<string, string>} filter
 */
export async function listOffers(nodes, filter) {
  /** @type {Listed[]} */
  const offers = [];
  const query = new URLSearchParams({ ...filter, goods: 'items', order: 'price', limit: '200' });

  for (let page = 0; page < maxPages; page++) {
    const { asks, next } = await readNodes(nodes, `asks?${query}`);
    for (const ask of asks) offers.push({ ...ask, name: `${ask.intent?.item}`.split('/')[1] });

    if (!next) return { offers, isWhole: true };
    query.set('after', next);
  }
  return { offers, isWhole: false };
}

/**
 * Returns one answer for each item.
 * @param {string[]} nodes
 * @param {string[]} items
 * @returns {Promise<ItemCard[]>}
 */
export async function readCards(nodes, items) {
  const cards = [];
  for (let k = 0; k < items.length; k += cardsPerRequest) {
    const group = items.slice(k, k + cardsPerRequest).map((item) => ['item', item]);
    const answer = await readNodes(nodes, `cards?${new URLSearchParams(group)}`);
    cards.push(...answer.cards);
  }
  return cards;
}
