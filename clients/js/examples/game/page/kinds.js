// The rules that the page and the server share: an item's name and card.

/**
 * Returns an item's name without its issuer.
 * @param {string} item
 */
export function nameOf(item) {
  return item.split('/')[1];
}

/**
 * Returns the key of the card that describes an item: the item's name if that is a key, or else
 * the longest prefix of the name that ends in a hyphen and is a key (docs/spec/catalogues.md).
 * @param {string} name
 * @param {Set<string>} keys
 */
export function keyOf(name, keys) {
  const beginnings = [...name.matchAll(/-/g)].map(({ index }) => name.slice(0, index + 1));
  return [...beginnings, name].findLast((key) => keys.has(key));
}
