// Auctions of cups. The server keeps the lots and bids, which nodes do not carry. Only the seller's
// wallet can open and close one.
import { parseAmount } from '@phantom-paradox/core';

import { cannotAfford } from './bank.js';
import { news } from './history.js';
import { accountOf, client, formatMoney, studio, token, withFee } from './network.js';
import { checkBidCapacity, signedBidsOn } from './outbox.js';
import { signerFor, signerOf } from './sessions.js';
import { save, state } from './state.js';
import { startTask } from './tasks.js';

/** @import { Abortable } from '@phantom-paradox/client' */
/** @import { Auction, Bid } from './state.js' */

// These bound the size of the state, and the requests that keep the bids up to date.
const maxAuctions = 50;
const maxBidders = 20;
const maxMinutes = 10;
const minStep = parseAmount('0.5', token);

// The best bid is checked in every review, and the ones below it only this often.
const recheckMs = 15_000;

/** @type {WeakMap<Bid, number>} */
const checkedAt = new WeakMap();

/**
 * The wallet and the auction of each bid that is being signed.
 * @type {Set<string>}
 */
const bidding = new Set();

/** @param {Bid} bid */
function canWin(bid) {
  return !bid.obstacle;
}

/** Returns the auctions as players see them: with only the bids that can win. */
export function auctionsView() {
  return state.auctions.map((auction) => ({ ...auction, bids: auction.bids.filter(canWin) }));
}

/**
 * Lists a lot that a player has signed.
 * @param {string} wallet
 * @param {{ link: string }} request
 */
export async function list(wallet, { link }) {
  const lot = client.readLot(link);
  const { id, seller, item } = lot;
  const ends = 1000 * Number(lot.ends);

  const { items, confirmedItems = items } = await client.wallet(wallet);
  const isCup = item.startsWith(`${studio.address}/`);
  const isOwn = seller === wallet && confirmedItems.includes(item);
  if (!isCup || !isOwn || lot.mint !== token.mint) {
    throw new Error(`You can sell only your own cups, for ${token.symbol}.`);
  }
  if (ends > Date.now() + maxMinutes * 60_000) {
    throw new Error(`The auction is too long. The limit is ${maxMinutes} minutes.`);
  }
  if (lot.step < minStep) {
    throw new Error(`The step is too small. It must be at least ${formatMoney(minStep)}.`);
  }
  if (state.auctions.some((auction) => auction.item === item)) {
    throw new Error('This cup is on offer already. Its auction must end first.');
  }
  if (state.auctions.length >= maxAuctions) {
    throw new Error(`The game runs ${maxAuctions} auctions at once. An auction must end first.`);
  }

  state.auctions.push({ id, link, seller, item, ends, next: `${lot.least}`, bids: [] });
  save();
}

/**
 * Bids with the player's session, and only the amount that the player has seen.
 * @param {string} wallet
 * @param {{ id: string, amount: string }} request
 */
export async function bid(wallet, { id, amount }) {
  // Many requests at once would all pass the limits, and all be signed.
  const attempt = `${wallet} ${id}`;
  if (bidding.has(attempt)) throw new Error('Your last bid is still being signed.');
  bidding.add(attempt);

  try {
    const { link, signer } = await signBid(wallet, auctionAt(id, amount));

    const auction = auctionAt(id, amount); // Another bid may have come meanwhile.
    const others = auction.bids.filter((other) => other.bidder !== wallet);
    rankBids(auction, [...others, { link, bidder: wallet, amount, key: signer }]);
    save();
  } finally {
    bidding.delete(attempt);
  }
}

/**
 * Returns a running auction whose next bid is of an amount, or throws.
 * @param {string} id
 * @param {string} amount
 */
function auctionAt(id, amount) {
  const auction = state.auctions.find((candidate) => candidate.id === id);
  if (!auction || auction.next !== amount || Date.now() >= auction.ends) {
    throw new Error('The auction has ended, or someone was faster.');
  }
  return auction;
}

/**
 * Signs the next bid of an auction, and checks that it can win.
 * @param {string} wallet
 * @param {Auction} auction
 */
async function signBid(wallet, auction) {
  const amount = BigInt(auction.next);

  // The seller can still use a bid that lacks only funds, so a lower one would not replace it.
  const earlier = auction.bids.find(({ bidder }) => bidder === wallet);
  if (earlier?.obstacle === 'uncovered' && BigInt(earlier.amount) > amount) {
    const price = formatMoney(BigInt(earlier.amount));
    throw new Error(`Your bid of ${price} still stands. ${cannotAfford(wallet)}`);
  }

  const { funds } = await accountOf(wallet);
  if (funds < withFee(amount)) throw new Error(cannotAfford(wallet));
  await checkBidCapacity(wallet);

  const signer = await signerFor(wallet, amount);
  const signed = await client.bid({ signer, from: wallet, lot: auction.link, amount, page: '' });
  const status = await client.bidStatus(signed);
  if (status.state !== 'open') throw new Error(`The bid does not count: ${status.detail}.`);
  return signed;
}

/**
 * Sets the bids of an auction, and its next amount. Bids that cannot win do not raise the price,
 * and are the first to go when there are too many.
 * @param {Auction} auction
 * @param {Bid[]} bids
 */
function rankBids(auction, bids) {
  auction.bids = bids.toSorted((a, b) => Number(BigInt(b.amount) - BigInt(a.amount)));
  if (auction.bids.length > maxBidders) {
    const weakest = auction.bids.findLast((bid) => !canWin(bid)) ?? auction.bids.at(-1);
    auction.bids = auction.bids.filter((bid) => bid !== weakest);
  }

  const { least, step } = client.readLot(auction.link);
  const best = auction.bids.find(canWin);
  auction.next = `${best ? BigInt(best.amount) + step : least}`;
}

export function advanceAuctions() {
  for (const auction of state.auctions) {
    startTask(auction.id, (options) => review(auction, options));
  }
}

/**
 * Asks the network which bids can win. It removes an auction that has sold, or that has ended
 * without such a bid.
 * @param {Auction} auction
 * @param {Abortable} options
 */
async function review(auction, options) {
  const hasEnded = Date.now() > auction.ends;
  let hasBest = false;

  for (const bid of auction.bids) {
    if (hasBest && Date.now() < (checkedAt.get(bid) ?? 0) + recheckMs) continue;

    const status = await client.bidStatus(bid.link, options);
    checkedAt.set(bid, Date.now());
    if (status.state === 'won') {
      removeSold(auction, bid.bidder);
      return;
    }

    const obstacle = ['open', 'closing'].includes(status.state) ? undefined : status.state;
    if (obstacle !== bid.obstacle) {
      if (obstacle && !hasEnded) news.set(bid.bidder, `Your bid cannot win now: ${status.detail}.`);
      bid.obstacle = obstacle;
      rankBids(auction, auction.bids);
      save();
    }
    if (canWin(bid)) hasBest = true;
  }

  if (hasEnded && !hasBest) await closeUnsold(auction, options);
}

/**
 * Withdraws an auction's bids, and only then calls it unsold. The seller has their links, and could
 * otherwise take one as soon as it is covered again.
 * @param {Auction} auction
 * @param {Abortable} options
 */
async function closeUnsold(auction, options) {
  const bids = (await signedBidsOn(auction.item)).filter(({ lot }) => lot?.id === auction.id);

  for (const bid of bids) {
    if ((await client.bidStatus(bid, options)).state === 'won') {
      removeSold(auction, bid.bidder);
      return;
    }
  }

  for (const bid of bids) {
    // A bid ends with its session. A player who forbids cancels must not hold up the seller.
    const sessions = await client.sessions(bid.bidder, options);
    const session = sessions.find(({ key, mint }) => key === bid.signer && mint === token.mint);
    if (session?.actions.includes('cancel')) {
      await client.withdrawBid({ signer: signerOf(bid.signer), bid }, options);
    }
  }
  remove(auction, 'Your cup was not sold.');
}

/**
 * @param {Auction} auction
 * @param {string} buyer
 */
function removeSold(auction, buyer) {
  news.set(buyer, 'You bought a cup.');
  remove(auction, 'You sold your cup.');
}

/**
 * @param {Auction} auction
 * @param {string} message for the seller
 */
function remove(auction, message) {
  news.set(auction.seller, message);
  state.auctions = state.auctions.filter((other) => other !== auction);
  save();
}
