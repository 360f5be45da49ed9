// Who owns a cup.
import { splitItem } from '@phantom-paradox/core';

import { studio } from './network.js';
import { readNodes } from './page/nodes.js';
import { nodes } from './settings.js';

/**
 * @typedef {object} Item A node's answer about an item.
 * @property {string} owner
 * @property {string} [confirmed_owner]
 * @property {{ id?: string, owner: string, from?: string, mint?: string, price?: string,
 *   time?: number }[]} history
 */

/**
 * Returns one of the studio's items from the first node that answers, if it exists.
 * @param {string} item
 * @returns {Promise<Item | undefined>}
 */
export async function readItem(item) {
  if (typeof item !== 'string' || splitItem(item)?.issuer !== studio.address) {
    throw new Error("That is not one of this game's cups.");
  }

  return readNodes(nodes, `items/${encodeURIComponent(item)}?limit=1`);
}

/**
 * Reports whether a wallet owns a cup. That begins when its purchase has settled, and ends as soon
 * as a sale is confirmed.
 * @param {string} wallet
 * @param {string} item
 */
export async function owns(wallet, item) {
  const found = await readItem(item);
  return found?.owner === wallet && !found.confirmed_owner;
}
