// Keeps the outbox small. The client keeps a reference until it is told to forget it.
import { parseIntentText } from '@phantom-paradox/core';

import { client, outbox, token } from './network.js';
import { state } from './state.js';

// A signed bid reserves its nonce, so it stays until it has expired, an hour after its auction.
const maxBids = 1000;
const maxBidsPerWallet = 100;

// The nodes' clocks may be this far behind.
const clockMarginSeconds = 60;

const offerPrefix = 'shelf ';

/**
 * Returns the reference under which the shelf offers an item.
 * @param {string} name
 * @param {string} amount in base units
 */
export function offerReference(name, amount) {
  return `${offerPrefix}${name} ${amount} ${token.symbol}`;
}

/** Deletes the records of finished payments, and of expired bids and offers. */
export async function pruneOutbox() {
  while (state.finished.length > 0) {
    await client.forget(state.finished[0]);
    state.finished.shift();
  }

  // An offer leaves a record only if its call has failed.
  const records = await storedWhere((r) => r.wish === 'bid' || r.reference.startsWith(offerPrefix));
  for (const { reference, intent } of records) {
    if (intent.expires < Date.now() / 1000 - clockMarginSeconds) await client.forget(reference);
  }
}

/**
 * Throws if the outbox has no capacity for another bid of a wallet.
 * @param {string} wallet
 */
export async function checkBidCapacity(wallet) {
  const bids = await storedBids();
  const own = bids.filter(({ intent }) => intent.from === wallet);
  const advice = 'Bid again when some have expired, within about an hour.';

  if (own.length >= maxBidsPerWallet) {
    throw new Error(`You have reached the limit of ${maxBidsPerWallet} signed bids. ${advice}`);
  }
  if (bids.length >= maxBids) {
    throw new Error(`The game has reached its limit of ${maxBids} signed bids. ${advice}`);
  }
}

/**
 * Returns all bids that the server has signed on an item, also those that others have replaced.
 * @param {string} item
 */
export async function signedBidsOn(item) {
  const records = (await storedBids()).filter(({ reference }) => reference.includes(` ${item} `));
  return records.flatMap(({ link }) => (link ? [client.readBid(link)] : []));
}

function storedBids() {
  return storedWhere((record) => record.wish === 'bid');
}

/** @param {(record: import('@phantom-paradox/client').OutboxRecord) => boolean} isWanted */
async function storedWhere(isWanted) {
  const records = await outbox.list();
  return records
    .filter(isWanted)
    .map((record) => ({ ...record, intent: parseIntentText(client.network, record.text) }));
}
