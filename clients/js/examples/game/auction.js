// Auctions of cups. The server keeps the lots and bids, which nodes do not carry. Only the seller's wallet can open and close one.
import { feeOf, mintOf } from '@phantom-paradox/core';

import { client, mint, sessionKey, studio, units } from './bank.js';
import { save, state, tell } from './state.js';

const [maxAuctions, maxBids, maxDuration] = [50, 20, 600_000];

/** Lists a lot that a player has signed. */
export async function list (/** @type {string} */ wallet, /** @type {{ link: string }} */ { link }) {
  const lot = client.readLot(link);
  const { id, seller, item } = lot;
  const ends = 1000 * Number(lot.ends);
  const { items, confirmedItems = items } = await client.wallet(wallet);
  const isOwn = seller === wallet && item.startsWith(`${studio.address}/`) && confirmedItems.includes(item);
  if (!isOwn || lot.mint !== mintOf(client.network, mint).mint) throw new Error(`You can sell only your own cups, for ${mint}.`);
  if (ends > Date.now() + maxDuration) throw new Error('The auction is too long.');
  if (lot.step < units('0.5')) throw new Error('The step is too small.');
  if (state.auctions.length >= maxAuctions || state.auctions.some((a) => a.item === item)) throw new Error('An auction must end first.');
  state.auctions.push({ id, link, seller, item, ends, next: `${lot.least}`, bids: [] });
  save();
}

/** Bids with the player's session, and only the amount that the player has seen. */
export async function bid (/** @type {string} */ wallet, /** @type {{ id: string, amount: string }} */ { id, amount }) {
  const current = () => {
    const auction = state.auctions.find((a) => a.id === id && a.next === amount && Date.now() < a.ends);
    if (!auction) throw new Error('The auction has ended, or someone was faster.');
    return auction;
  };
  const lot = client.readLot(current().link);

  // The outbox keeps every signed bid for a day, so the balance and the step must bound their number.
  const entry = (await client.wallet(wallet)).entries.find((e) => e.mint === lot.mint);
  const cost = BigInt(amount) + feeOf(client.network, BigInt(amount));
  if ((entry?.confirmed ?? entry?.spendable ?? 0n) < cost) throw new Error('You cannot afford this.');
  const signed = await client.bid({ signer: sessionKey, from: wallet, lot, amount: BigInt(amount) });
  const status = await client.bidStatus(signed);
  if (status.state !== 'open') throw new Error(`The bid does not count: ${status.detail}.`);

  const auction = current();
  auction.bids = [{ link: signed.link, bidder: wallet, amount }, ...auction.bids.filter((b) => b.bidder !== wallet)].slice(0, maxBids);
  auction.next = `${signed.amount + lot.step}`;
  save();
}

/** Follows an auction that has ended. It drops the bids that cannot pay, and the auction once it has sold or has no bid left. */
export async function conclude (/** @type {import('./state.js').Auction} */ auction, /** @type {{ signal: AbortSignal }} */ options) {
  const states = await Promise.all(auction.bids.map(async ({ link }) => (await client.bidStatus(link, options)).state));
  const winner = auction.bids[states.indexOf('won')]?.bidder;
  auction.bids = auction.bids.filter((_, k) => states[k] === 'open' || states[k] === 'closing');
  if (!winner && auction.bids.length > 0) return;

  if (winner) tell(winner, 'You bought a cup.');
  tell(auction.seller, winner ? 'You sold your cup.' : 'Your cup was not sold.');
  state.auctions = state.auctions.filter((other) => other !== auction);
  save();
}
