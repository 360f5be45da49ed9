// Orders equal offers differently in each tab, so that simultaneous buyers do not all choose the same.
import { entryOf } from "./cards.js";
import { isIssuer } from "./names.js";

/** @import { OpenAsk } from "./paradox.js" */

/** The seed of this tab's order, which must not change between two polls. */
const [seed] = crypto.getRandomValues(new Uint32Array(1));

/**
 * Returns the FNV-1a hash of an offer's id, begun with the seed.
 * @param {OpenAsk} offer
 */
const rankOf = ({ id }) => [...id].reduce((hash, c) => Math.imul(hash ^ c.charCodeAt(0), 0x01000193), seed);

/**
 * Returns a text that offers share if they are of one kind and cost the same. Terms can charge for a resale.
 * @param {OpenAsk} offer
 */
function groupOf({ id, ask: { item, from, mint, amount } }) {
  const { card } = entryOf(item);
  return card ? [item.split("/")[0], card.key, mint, amount, card.terms && isIssuer(from, item)].join(" ") : id;
}

/**
 * Returns a list in which equal offers have changed places among themselves.
 * @param {readonly OpenAsk[]} offers
 */
export function spread(offers) {
  const left = offers.toSorted((a, b) => rankOf(a) - rankOf(b));

  // Each position keeps its group, and takes that group's next offer in this tab's order.
  return offers.map(groupOf).flatMap((group) => {
    const next = left.findIndex((offer) => groupOf(offer) === group);
    return left.splice(next, 1);
  });
}
