// The keys that sign for players, each within the limit of a session.
//
// Replacing the session of a key waits for a settlement, and ends that key's bids. A session of
// another key does neither, so the server has a ring of keys, and each renewal moves to the next.
import { createHash } from 'node:crypto';

import { readKeypairFile } from '@phantom-paradox/client/node';
import { createKeypairSigner } from '@phantom-paradox/core';

import { client, token, withFee } from './network.js';
import { state } from './state.js';

/** @import { Session } from '@phantom-paradox/client' */

// A wallet can have 16 sessions, and the network remembers 64 of its keys for about a month. A new
// key for every renewal would use those up.
const ringSize = 8;

// A session is renewed this long before its end, so that it outlasts any bid that it signs.
const renewAheadSeconds = 2 * 3600;

export const firstKey = await readKeypairFile('session.json');

// The other keys come from signatures that never leave this process, so one file backs up all.
const ring = [firstKey];
while (ring.length < ringSize) {
  const text = `The secret of the game's session key ${ring.length}`;
  const secret = await firstKey.sign({ text, message: Buffer.from(text) });
  ring.push(createKeypairSigner(createHash('sha256').update(secret).digest()));
}

/** @param {string | undefined} address */
export function signerOf(address) {
  return ring.find((key) => key.address === address) ?? firstKey;
}

/**
 * Returns a wallet's sessions with this game, the newest first.
 * @param {string} wallet
 */
async function sessionsOf(wallet) {
  const sessions = await client.sessions(wallet);
  return sessions
    .filter(({ key, mint }) => mint === token.mint && ring.some(({ address }) => address === key))
    .sort((a, b) => b.expires - a.expires);
}

/**
 * Returns the part of a session that the wallet's standing bids need.
 * @param {string} wallet
 * @param {Session} session
 */
function reservedForBids(wallet, session) {
  return state.auctions
    .flatMap((auction) => auction.bids)
    .filter((bid) => bid.bidder === wallet && bid.obstacle !== 'over')
    .filter((bid) => signerOf(bid.key).address === session.key)
    .reduce((sum, bid) => sum + withFee(BigInt(bid.amount)), 0n);
}

/**
 * Returns the newest session that can pay an amount without harm to a bid.
 * @param {string} wallet
 * @param {Session[]} sessions
 * @param {bigint} amount
 */
function findCovering(wallet, sessions, amount) {
  return sessions.find((session) => {
    const left = session.maxVolume - session.used - reservedForBids(wallet, session);
    return !session.revoke && left >= withFee(amount);
  });
}

/**
 * Returns the key that signs a wallet's stake or bid.
 * @param {string} wallet
 * @param {bigint} amount
 */
export async function signerFor(wallet, amount) {
  const session = findCovering(wallet, await sessionsOf(wallet), amount);
  return signerOf(session?.key);
}

/**
 * Tells the page which `key` needs a session for a payment, and which `spare` keys it can revoke.
 * @param {string} wallet
 * @param {{ amount: string }} request
 */
export async function planSession(wallet, { amount }) {
  const sessions = await sessionsOf(wallet);
  const lasting = sessions.filter(({ expires }) => expires > Date.now() / 1000 + renewAheadSeconds);
  const withoutBids = sessions.filter((session) => reservedForBids(wallet, session) === 0n);

  const current = findCovering(wallet, lasting, BigInt(amount));
  const key = current?.key ?? nextFreeKey(sessions) ?? withoutBids.at(-1)?.key;
  if (!key) {
    throw new Error(`Your bids hold all ${ringSize} of your sessions. Wait until an auction ends.`);
  }

  const spare = withoutBids.filter((session) => session.key !== key && !session.revoke);
  return { key, spare: spare.map((session) => session.key) };
}

/**
 * Returns the first key without a session, going round the ring from that of the newest one.
 * @param {Session[]} sessions
 */
function nextFreeKey(sessions) {
  const start = ring.indexOf(signerOf(sessions[0]?.key));
  const keys = [...ring.slice(start), ...ring.slice(0, start)].map((key) => key.address);
  return keys.find((key) => !sessions.some((session) => session.key === key));
}
