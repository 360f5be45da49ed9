// The server's memory. A decision is saved before anything is signed for it, so a restart finishes what a crash has left.
import { existsSync, readFileSync, renameSync, writeFileSync } from 'node:fs';
import { setTimeout } from 'node:timers/promises';

/**
 * @typedef {{ id: string, wallet: string, paidAt?: number }} Seat A player who stakes, and then waits for an opponent.
 * @typedef {{ id: string, players: string[], rounds: string[][], moves: string[], since: number }} Match
 * @typedef {{ id: string, to: string, amount: string, item?: string }} Debt Money in base units, and perhaps a new item.
 * @typedef {{ from: string, to: string, amount: string, height: number }} Payment
 * @typedef {{ id: string, link: string, seller: string, item: string, ends: number, next: string, bids: Bid[] }} Auction
 * @typedef {{ link: string, bidder: string, amount: string }} Bid
 * @typedef {{ gifted: string[], cups: number, book: Payment[], news: { wallet: string, text: string }[] }} Past
 */

/** @type {{ seats: Seat[], matches: Match[], debts: Debt[], auctions: Auction[] } & Past} */
export const state = existsSync('game.json')
  ? JSON.parse(readFileSync('game.json', 'utf8'))
  : { seats: [], matches: [], debts: [], auctions: [], gifted: [], cups: 0, book: [], news: [] };

/** Writes the whole state or nothing. Call it after each change, before the next `await`. */
export function save () {
  try {
    writeFileSync('game.json.new', JSON.stringify(state), { flush: true });
    renameSync('game.json.new', 'game.json');
  } catch (error) {
    console.error(error);
    process.exit(1); // Going on would pay for decisions that a restart does not know.
  }
}

export function tell (/** @type {string} */ wallet, /** @type {string} */ text) {
  state.news = [{ wallet, text }, ...state.news].slice(0, 500);
}

const running = new Set();

/** Starts a task unless it is running. The server asks again until the task has changed the state, so each must be repeatable. */
export function pursue (/** @type {string} */ id, /** @type {(options: { signal: AbortSignal }) => Promise<void>} */ task) {
  if (running.has(id)) return;
  running.add(id);
  task({ signal: AbortSignal.timeout(300_000) })
    .catch((error) => console.error(`${id}: ${error.message}`))
    .then(() => setTimeout(2000))
    .then(() => running.delete(id));
}
