// The bids and lots that the account has signed or received. Nodes do not carry them, so the browser keeps them.
import { connected } from "./account.js";
import { short } from "./controls.js";
import { client, storageKey } from "./network.js";
import { secondsUntil } from "./time.js";

/** @import { Bid, Lot } from "./paradox.js" */

/** How many bids an account keeps. Each visit verifies all of their signatures. */
export const mostBids = 200;
/** How long a bid stays in the list after its end, in seconds. */
const keptFor = 86_400;

/** The bids that were stored when the list was last read, by link. @type {Map<string, Bid>} */
let verified = new Map();

/** What `signedBy` has read last, and from which records. @type {{ version: string, made: Bid[], lots: Lot[] }} */
let signed = { version: "", made: [], lots: [] };

/**
 * Returns the bids and lots that a wallet has signed in this browser. It verifies them again only after a change.
 * @param {string} wallet
 */
export async function signedBy(wallet) {
  const version = `${wallet} ${Object.keys(localStorage)}`; // each record of the client has its own key
  if (version !== signed.version) {
    signed = { version, made: await client.ownBids(wallet), lots: await client.ownLots(wallet) };
  }
  return signed;
}

const key = () => `${storageKey("bids")}:${connected().address}`;

/** @param {Bid[]} bids */
const store = (bids) => localStorage.setItem(key(), JSON.stringify(bids.map((bid) => bid.link)));

/**
 * Reads a stored bid. A tab with a newer network file may have stored it. The list must not go on without it, since it may
 * be an auction's best bid.
 * @param {string} link
 */
function readKept(link) {
  try {
    return client.readBid(link);
  } catch (cause) {
    throw new Error("Another tab has added a bid under the network's newer rules. Reload this page to see your bids.", { cause });
  }
}

/** Returns the received bids in the order of their arrival. It reads the storage each time, since other tabs add to it. */
export function keptBids() {
  /** @type {string[]} */
  const links = JSON.parse(localStorage.getItem(key()) ?? "[]");
  verified = new Map(links.map((link) => [link, verified.get(link) ?? readKept(link)]));
  return [...verified.values()].filter((bid) => secondsUntil(bid.expires) > -keptFor);
}

const endedKey = () => `${storageKey("ended-lots")}:${connected().address}`;

/** Returns the ids of the lots that the account has ended in this browser. @returns {string[]} */
export const endedLots = () => JSON.parse(localStorage.getItem(endedKey()) ?? "[]");

/** Marks a lot as ended. Only the newest marks are kept, since a lot expires within days. @param {Lot} lot */
export const endLot = ({ id }) => localStorage.setItem(endedKey(), JSON.stringify([...endedLots(), id].slice(-mostBids)));

const damagedKey = () => `${storageKey("damaged-bid")}:${connected().address}`;

/** Returns when the account last tried to add a link that could not be read, in Unix milliseconds, or 0. */
export const lastDamaged = () => Number(localStorage.getItem(damagedKey()));

/**
 * Reads a bid. It notes a failure, because the damaged link may have been an auction's best bid.
 * @param {string} link
 */
function readBid(link) {
  try {
    return client.readBid(link);
  } catch (error) {
    localStorage.setItem(damagedKey(), String(Date.now()));
    throw error;
  }
}

/**
 * Keeps a bid that is for the account or by it, and throws the reason why it cannot.
 * @param {string} link
 */
export function keepBid(link) {
  const bid = readBid(link);
  const { address } = connected();
  if (address !== bid.seller && address !== bid.bidder) throw new Error(`It is for the wallet ${short(bid.seller)}.`);

  const kept = keptBids();
  if (kept.some(({ id }) => id === bid.id)) return;
  if (secondsUntil(bid.expires) <= 0) throw new Error("It has ended.");

  const others = kept.length < mostBids ? kept : kept.filter(({ expires }) => secondsUntil(expires) > 0);
  if (others.length >= mostBids) throw new Error(`This page keeps ${mostBids} bids. Remove some first.`);
  verified.set(bid.link, bid);
  store([...others, bid]);
}

/** @param {Bid} bid */
export const removeBid = ({ id }) => store(keptBids().filter((bid) => bid.id !== id));
