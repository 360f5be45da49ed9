// Who owns a cup, and who may use it.
import { createHash } from 'node:crypto';
import { existsSync, mkdirSync, readFileSync } from 'node:fs';

import { splitItem } from '@phantom-paradox/core';

import { client, studio, token } from './network.js';
import { readNodes } from './page/nodes.js';
import { nodes } from './settings.js';
import { replaceFile, writeOrExit } from './state.js';

/**
 * @typedef {object} Item A node's answer about an item.
 * @property {string} owner
 * @property {string} [confirmed_owner]
 * @property {{ id?: string, owner: string, from?: string, mint?: string, price?: string,
 *   time?: number }[]} history
 *
 * @typedef {object} Ownership A wallet's time with a cup, from one change of owner to the next.
 * @property {string} wallet
 * @property {string} item
 * @property {number} since the height of its purchase, or 0 if no node proves one
 * @property {bigint} price what the wallet has paid; 0 if that is unknown or in another mint
 * @property {boolean} isFirst whether the cup has come from the studio
 */

const timeoutMs = 10_000;

// A permit stands for money, so none is ever dropped. With a file each, saving one costs the same
// however many there are.
const permits = 'permits';
mkdirSync(permits, { recursive: true });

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
 * Returns a wallet's ownership of a cup. It begins when the purchase has settled, and ends as soon
 * as a sale is confirmed.
 * @param {string} wallet
 * @param {string} item
 * @returns {Promise<Ownership | undefined>}
 */
export async function ownershipOf(wallet, item) {
  const found = await readItem(item);
  if (found?.owner !== wallet || found.confirmed_owner) return undefined;

  const change = found.history.find(({ owner }) => owner === wallet);
  const price = change?.mint === token.mint ? BigInt(change.price ?? 0) : 0n;
  const isFirst = change?.from === studio.address || wallet === studio.address;
  return { wallet, item, since: await provenPurchase(wallet, item, change?.id), price, isFirst };
}

/**
 * Returns the height at which an intent has bought a cup for a wallet, or 0. A purchase makes the
 * fee due again, so a node's word is not enough. The client verifies each status.
 * @param {string} wallet
 * @param {string} item
 * @param {string | undefined} id
 */
async function provenPurchase(wallet, item, id) {
  if (!id) return 0;

  const options = { signal: AbortSignal.timeout(timeoutMs) };
  const buy = await client.status(id, options);
  if (!('accepted' in buy) || buy.intent?.kind !== 'buy' || buy.intent.from !== wallet) return 0;

  const { intent: ask } = await client.status(buy.intent.ask, options);
  return ask?.kind === 'ask' && ask.item === item ? Number(buy.accepted.height) : 0;
}

/**
 * Lets a wallet use a cup that it has owned at a height, until the next change of owner.
 * @param {{ wallet: string, item: string, height: number }} permit
 */
export function grantPermit({ wallet, item, height }) {
  if (hasPermit({ wallet, item, since: height })) return;
  writeOrExit(() => replaceFile(fileOf(wallet, item), JSON.stringify({ wallet, item, height })));
}

/** @param {{ wallet: string, item: string, since: number }} ownership */
export function hasPermit({ wallet, item, since }) {
  const file = fileOf(wallet, item);
  return existsSync(file) && JSON.parse(readFileSync(file, 'utf8')).height >= since;
}

/**
 * Returns a folder's file for a wallet and a cup or a stake. Its name is a hash, as some file systems
 * ignore case.
 * @param {string} wallet
 * @param {string} item
 */
export function fileOf(wallet, item, folder = permits) {
  return `${folder}/${createHash('sha256').update(`${wallet} ${item}`).digest('hex')}.json`;
}
