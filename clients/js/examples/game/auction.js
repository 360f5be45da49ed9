// Auctions of cups. The server keeps the lots and bids, which nodes do not carry. Only the seller's
// wallet can open and close one.
import { parseAmount } from '@phantom-paradox/core';

import { cannotAfford } from './bank.js';
import { titleOf } from './cards.js';
import { news } from './history.js';
import { accountOf, client, formatMoney, studio, token, withFee } from './network.js';
import { checkBidCapacity, signedBidsOn } from './outbox.js';
import { readItem } from './owners.js';
import { signerFor, signerOf } from './sessions.js';
import { save, state } from './state.js';
import { startTask } from './tasks.js';

/** @import { Abortable } from '@phantom-paradox/client' */
/** @import { Auction, Bid } from './state.js' */

// These bound the size of the state, and the requests that keep the bids up to date.
const maxAuctions = 50;
const maxAuctionsPerCup = 3;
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

/** @type {WeakMap<Auction, number>} */
const expiries = new WeakMap();

/**
 * Returns until when an auction's bids stand. Reading a lot verifies it, so that is done once.
 * @param {Auction} auction
 */
function expiryOf(auction) {
  const expires = expiries.get(auction) ?? 1000 * Number(client.readLot(auction.link).expires);
  expiries.set(auction, expires);
  return expires;
}

function listed() {
  return state.auctions.filter((auction) => !auction.delisted);
}

/** Returns the auctions as players see them: with only the bids that can win. */
export function auctionsView() {
  return listed().map((auction) => ({
    ...auction,
    bids: auction.bids.filter(canWin),
    expires: expiryOf(auction),
  }));
}

/**
 * Returns a wallet's bids that the seller can still take, although it has ended their auctions.
 * @param {string} wallet
 */
export function standingBidsOf(wallet) {
  return state.auctions.flatMap((auction) => {
    const own = auction.bids.find(({ bidder }) => bidder === wallet);
    if (!auction.delisted || !own || own.obstacle === 'over') return [];
    return [{ item: auction.item, amount: own.amount, expires: expiryOf(auction) }];
  });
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
  if (listed().some((auction) => auction.item === item)) {
    throw new Error('This cup is on offer already. Its auction must end first.');
  }

  const ended = state.auctions.filter((auction) => auction.item === item);
  if (ended.length >= maxAuctionsPerCup || ended.some((auction) => auction.id === id)) {
    throw new Error(
      'Bids of auctions that you have ended still stand on this cup. Try again later.',
    );
  }
  if (state.auctions.length >= maxAuctions) {
    throw new Error(`The game runs ${maxAuctions} auctions at once. An auction must end first.`);
  }

  const royalty = Number(lot.royalty ?? 0n);
  state.auctions.push({ id, link, seller, item, ends, royalty, next: `${lot.least}`, bids: [] });
  save();
}

/**
 * Takes an auction off the list. Its seller has the links of the bids, so those still stand.
 * @param {string} wallet
 * @param {{ id: string }} request
 */
export async function endAuction(wallet, { id }) {
  const auction = state.auctions.find((candidate) => candidate.id === id);
  if (!auction) throw new Error('The auction is over already.');
  if (auction.seller !== wallet) throw new Error('Only its seller can end an auction.');

  const statuses = await Promise.all(auction.bids.map((bid) => client.bidStatus(bid.link)));
  if (statuses.some((status) => ['closing', 'won'].includes(status.state))) {
    throw new Error('The cup is being sold already.');
  }

  auction.delisted = true;
  if (auction.bids.length === 0) remove(auction);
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
    const outbid = `You were outbid on ${titleOf(auction.item)}: the best bid is now`;
    tellBidders(others.filter(canWin), `${outbid} ${formatMoney(BigInt(amount))}.`);
    rankBids(auction, [...others, { link, bidder: wallet, amount, key: signer }]);
    save();
  } finally {
    bidding.delete(attempt);
  }
}

/**
 * @param {Bid[]} bids
 * @param {string} message
 */
function tellBidders(bids, message) {
  for (const { bidder } of bids) news.set(bidder, message);
}

/**
 * Returns a running auction whose next bid is of an amount, or throws.
 * @param {string} id
 * @param {string} amount
 */
function auctionAt(id, amount) {
  const auction = listed().find((candidate) => candidate.id === id);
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
 * Asks the network which bids can win. It removes an auction whose cup is sold, or that has ended
 * without such a bid.
 * @param {Auction} auction
 * @param {Abortable} options
 */
async function review(auction, options) {
  const hasEnded = Date.now() > auction.ends;
  let hasBest = false;

  const owner = await newOwnerOf(auction);
  if (owner) {
    await closeSold(auction, owner, options);
    return;
  }

  for (const bid of auction.bids) {
    if (hasBest && Date.now() < (checkedAt.get(bid) ?? 0) + recheckMs) continue;

    const status = await client.bidStatus(bid.link, options);
    checkedAt.set(bid, Date.now());
    if (status.state === 'won') {
      removeSold(auction, bid);
      return;
    }

    const obstacle = ['open', 'closing'].includes(status.state) ? undefined : status.state;
    if (obstacle !== bid.obstacle) {
      reportObstacle(auction, bid, obstacle && !hasEnded ? status.detail : '');
      bid.obstacle = obstacle;
      rankBids(auction, auction.bids);
      save();
    }
    if (canWin(bid)) hasBest = true;
  }

  // Withdrawing the bids of a delisted auction would also end those of the cup's next one.
  if (auction.delisted) {
    if (Date.now() > expiryOf(auction)) remove(auction);
  } else if (hasEnded && !hasBest) {
    await closeUnsold(auction, options);
  }
}

/**
 * Returns who has got an auction's cup since it was opened, if anyone. A node that is behind names
 * an owner from before that.
 * @param {Auction} auction
 */
async function newOwnerOf({ item, seller, link }) {
  const found = await readItem(item);
  const owner = found?.confirmed_owner ?? found?.owner;
  if (!found || owner === seller) return undefined;

  const changed = found.history[0]?.time ?? 0;
  return found.confirmed_owner || changed >= client.readLot(link).opened ? owner : undefined;
}

/**
 * Tells a bidder why a bid cannot win, or takes that message back.
 * @param {Auction} auction
 * @param {Bid} bid
 * @param {string} reason is empty if there is nothing to tell
 */
function reportObstacle({ item }, { bidder }, reason) {
  const start = `Your bid on ${titleOf(item)} cannot win now: `;
  if (reason) news.set(bidder, `${start}${reason}.`);
  else if (news.get(bidder)?.startsWith(start)) news.set(bidder, '');
}

/**
 * Removes an auction whose cup has a new owner. No bid from before a sale can buy it any more.
 * @param {Auction} auction
 * @param {string} owner
 * @param {Abortable} options
 */
async function closeSold(auction, owner, options) {
  for (const bid of await signedBidsOf(auction)) {
    if (bid.bidder !== owner) continue;

    const status = await client.bidStatus(bid, options);
    if (status.state === 'closing') return; // The next review decides.
    if (status.state === 'won') {
      removeSold(auction, bid);
      return;
    }
  }

  if (!auction.delisted) {
    const closed = `The auction of ${titleOf(auction.item)} is closed: the cup was sold elsewhere.`;
    news.set(auction.seller, closed);

    // The new owner may have paid with a bid of an ended auction.
    const others = auction.bids.filter(({ bidder }) => bidder !== owner);
    tellBidders(others, `${closed} You pay nothing for your bid.`);
  }
  remove(auction);
}

/**
 * Withdraws an auction's bids, and only then calls it unsold. The seller has their links, and could
 * otherwise take one as soon as it is covered again.
 * @param {Auction} auction
 * @param {Abortable} options
 */
async function closeUnsold(auction, options) {
  const bids = await signedBidsOf(auction);

  for (const bid of bids) {
    if ((await client.bidStatus(bid, options)).state === 'won') {
      removeSold(auction, bid);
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

  const title = titleOf(auction.item);
  tellBidders(auction.bids, `${title} was not sold. You pay nothing for your bid.`);
  news.set(auction.seller, `Your ${title} was not sold.`);
  remove(auction);
}

/** @param {Auction} auction */
async function signedBidsOf({ id, item }) {
  return (await signedBidsOn(item)).filter(({ lot }) => lot?.id === id);
}

/**
 * @param {Auction} auction
 * @param {{ bidder: string, amount: bigint | string }} bid the one that has won
 */
function removeSold(auction, { bidder, amount }) {
  const deal = `${titleOf(auction.item)} for ${formatMoney(BigInt(amount))}`;
  tellBidders(auction.bids, `Another player bought ${deal}. You pay nothing for your bid.`);
  news.set(bidder, `You bought ${deal}.`);
  news.set(auction.seller, `You sold ${deal}.`);
  remove(auction);
}

/** @param {Auction} auction */
function remove(auction) {
  state.auctions = state.auctions.filter((other) => other !== auction);
  save();
}
