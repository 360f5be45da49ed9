// The server's unfinished business. A decision is saved before anything is signed for it, so a
// restart finishes what a crash has left.
import { existsSync, readFileSync, renameSync, writeFileSync } from 'node:fs';

/**
 * @typedef {object} Seat A player who stakes, and then waits for an opponent.
 * @property {string} id
 * @property {string} wallet
 * @property {string} [stake] in base units, like all amounts here; release 0.6.0 stored none
 * @property {number} [paidAt] when the stake was confirmed; all times are Unix milliseconds
 * @property {boolean} [again] set until the stake of a doubtful seat is tried again
 *
 * @typedef {object} Match
 * @property {string} id
 * @property {string[]} players
 * @property {string} [stake] what each of them has paid
 * @property {string} [prize] what the winner gets
 * @property {string[][]} rounds both players' hands in each finished round
 * @property {string[]} moves their hands in this round, or '' before a move
 * @property {number} since when this round began
 *
 * @typedef {object} Debt What the studio has to pay.
 * @property {string} id the payment's reference in the outbox
 * @property {string} to
 * @property {string} amount
 * @property {string} [item] the name of a cup that comes with it
 * @property {boolean} [parked] set while the player has no entry in the vault
 *
 * @typedef {object} Auction
 * @property {string} id
 * @property {string} link the signed lot
 * @property {string} seller
 * @property {string} item
 * @property {number} ends
 * @property {string} next the amount of the next bid
 * @property {number} [royalty] the rate that its sale pays, in hundredths of a percent
 * @property {Bid[]} bids one per bidder, the highest first
 * @property {boolean} [delisted] set once its seller has ended it; it stays while its bids stand
 *
 * @typedef {object} Bid
 * @property {string} link
 * @property {string} bidder
 * @property {string} amount
 * @property {string} [key] the session key that has signed it; by default the first
 * @property {string} [obstacle] 'uncovered' or 'over' while it cannot win
 *
 * @typedef {{ from: string, to: string, amount: string, height: number }} Payment
 *
 * @typedef {object} State
 * @property {Seat[]} seats
 * @property {Seat[]} doubtful the seats whose stakes are unpaid only by a node's word
 * @property {Match[]} matches
 * @property {Debt[]} debts
 * @property {Auction[]} auctions
 * @property {string[]} gifted the wallets that have had a starting balance
 * @property {number} cups the number of the last cup
 * @property {boolean} [outOfCups] set once the network has refused a cup for its limit of items
 * @property {import('./stockfile.js').Line[]} stock the last stock file that was accepted
 * @property {string[]} withdrawn the names of the lines that were removed from it
 * @property {{ name: string, count: number }[]} issued up to which number each kind's items exist
 * @property {string[]} finished the references that the outbox can forget
 * @property {{ id: string, wallet: string }[]} [fees] only in a file of release 0.12.0 or older
 * @property {Payment[]} [book] only in a file of release 0.6.0, like `news`
 * @property {{ wallet: string, text: string }[]} [news]
 */

const file = 'game.json';
const stored = existsSync(file) ? JSON.parse(readFileSync(file, 'utf8')) : {};

/** @type {State} */
export const state = {
  seats: [],
  doubtful: [],
  matches: [],
  debts: [],
  auctions: [],
  gifted: [],
  cups: 0,
  stock: [],
  withdrawn: [],
  issued: [],
  finished: [],
  ...stored,
};

/** Writes the whole state or nothing. Call it after each change, before the next `await`. */
export function save() {
  writeOrExit(() => replaceFile(file, JSON.stringify(state)));
}

/**
 * @param {string} path
 * @param {string} text
 */
export function replaceFile(path, text) {
  writeFileSync(`${path}.new`, text, { flush: true });
  renameSync(`${path}.new`, path);
}

/**
 * Ends the server if a write fails. Going on would pay for decisions that a restart does not know.
 * @param {() => void} write
 */
export function writeOrExit(write) {
  try {
    write();
  } catch (error) {
    console.error(`The game cannot write to ${process.cwd()}: ${error}`);
    console.error('Free some space or repair the directory, and start it again. Nothing is lost.');
    process.exit(1);
  }
}
