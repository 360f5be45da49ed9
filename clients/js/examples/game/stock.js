// What the studio sells: the lines of its stock file, and with SHELF the cards that have a price.
import { existsSync, readFileSync, statSync } from 'node:fs';
import { resolve } from 'node:path';

import { formatDecimal, parseAmount } from '@phantom-paradox/core';

import { checkItemLimit, issueBatch, listUnsold, missingItems } from './inventory.js';
import { token } from './network.js';
import { checkNetwork } from './royalty.js';
import { royaltyBps, shelfSize, stockFile } from './settings.js';
import { save, state } from './state.js';
import { overlaps, parseStock } from './stockfile.js';

/** @import { Abortable } from '@phantom-paradox/client' */
/** @import { Line } from './stockfile.js' */

/**
 * @typedef {Line & { offers: number, isOfFile: boolean }} Kind A line, and how many of its items
 *   are on offer at once.
 */

// Each offer holds one of the studio's nonces, and a place among the 200 intents that a node lists.
const maxOffers = 100;

// Buyers who come at once spread over this many offers of a kind.
const maxOffersPerKind = 8;

// It leaves room for comments beside the most lines.
const maxFileBytes = 65_536;

// A file that is still being written can end in the middle of a price.
const quietMs = 1000;

export class Stock {
  #keys;
  #ofCards;
  #lastReport = '';

  /** @param {import('./cards.js').Cards} cards */
  constructor({ sources, keys }) {
    this.#keys = keys;
    this.#ofCards = shelfSize >= 1 ? sources.flatMap(lineOfCard) : [];

    const offers = sumOfCounts(this.#ofCards);
    if (offers > maxOffers) {
      throw new Error(`SHELF makes ${offers} offers, and at most ${maxOffers} are allowed`);
    }
  }

  /**
   * Returns the kinds with their shares of the offers. A line of the file replaces a card's price.
   * @param {Line[]} lines
   * @returns {Kind[]}
   */
  kinds(lines = state.stock) {
    const ofCards = this.#ofCards.filter((card) => !lines.some((l) => overlaps(l.name, card.name)));
    const share = (maxOffers - sumOfCounts(ofCards)) / lines.filter(isForSale).length;
    const offers = Math.min(maxOffersPerKind, Math.floor(share));
    return [
      ...ofCards.map((line) => ({ ...line, offers: line.count, isOfFile: false })),
      ...lines.map((line) => ({ ...line, offers: isForSale(line) ? offers : 0, isOfFile: true })),
    ];
  }

  /**
   * Follows the file, and issues one batch of what is missing.
   * @param {boolean} mayIssue
   * @param {Abortable} options
   */
  async update(mayIssue, options) {
    const fault = await this.#followFile(options).catch(
      ({ message }) => `${resolve(stockFile)} is not used, and the shop stays as it is: ${message}`,
    );
    const progress = await this.#issue(mayIssue, options).catch(
      ({ message }) => `The stock is not complete: ${message}`,
    );

    const report = [fault, progress].filter(Boolean).join('\n');
    if (report && report !== this.#lastReport) console.error(report);
    this.#lastReport = report;
  }

  /**
   * Accepts a changed file as a whole, or throws.
   * @param {Abortable} options
   */
  async #followFile(options) {
    const bytes = readStockFile();
    const lines = bytes && parseStock(bytes, token, this.#keys);
    if (!lines || JSON.stringify(lines) === JSON.stringify(state.stock)) return;

    checkLastPrice(bytes, lines.at(-1));
    if (lines.some(({ royalty }) => royalty)) checkNetwork('Remove them to sell without.');

    const kinds = this.kinds(lines);
    if (kinds.some((kind) => isForSale(kind) && kind.offers === 0)) {
      throw new Error(`each kind needs one of the shelf's ${maxOffers} offers; remove some lines`);
    }
    await listUnsold(options);
    await checkItemLimit(kinds);

    const names = new Set([...state.withdrawn, ...state.stock.map(({ name }) => name)]);
    state.withdrawn = [...names].filter((name) => !lines.some((line) => line.name === name));
    state.stock = lines;
    save();
  }

  /**
   * Returns a sentence about the progress.
   * @param {boolean} mayIssue
   * @param {Abortable} options
   */
  async #issue(mayIssue, options) {
    const kinds = this.kinds();
    if (kinds.length === 0) return '';

    await listUnsold(options);
    await checkItemLimit(kinds);
    if (mayIssue) await issueBatch(kinds, options);

    const total = sumOfCounts(kinds);
    return `Stock: ${total - missingItems(kinds).length} of ${total} items are issued.`;
  }
}

/** Returns the file's bytes, unless it has just been written or the studio has never had one. */
function readStockFile() {
  if (!existsSync(stockFile)) {
    if (process.env.STOCK || state.stock.length > 0) throw new Error('there is no such file');
    return undefined;
  }
  if (statSync(stockFile).size > maxFileBytes) {
    throw new Error(`it is larger than ${maxFileBytes} bytes`);
  }

  const bytes = readFileSync(stockFile);
  return Math.abs(Date.now() - statSync(stockFile).mtimeMs) < quietMs ? undefined : bytes;
}

/**
 * Throws if a file ends in the first digits of a price in use, as one does whose upload has broken
 * off. A missing line break alone is no fault, since some spreadsheets write none.
 * @param {Buffer} bytes
 * @param {Line} [last]
 */
function checkLastPrice(bytes, last) {
  const inUse = state.stock.find(({ name }) => name === last?.name);
  const hasLineBreak = /[\r\n]/.test(`${bytes.subarray(-2)}`); // UTF-16 needs two bytes.
  if (hasLineBreak || !inUse || !last?.amount || last.amount === inUse.amount) return;

  const price = formatDecimal(BigInt(last.amount), token.decimals);
  if (formatDecimal(BigInt(inUse.amount), token.decimals).startsWith(price)) {
    throw new Error(`its last price may be cut off; if ${price} is right, add a line break`);
  }
}

/**
 * @param {import('./cards.js').Source} source
 * @returns {Line[]}
 */
function lineOfCard({ key, file, card: { price } }) {
  if (!price || key === 'cup-') return []; // `cup-` is for winners.

  if (!/^[\w.-]+-$/.test(key)) {
    console.error(`${file} is not a series, so SHELF skips it; list ${key} in the stock file`);
    return [];
  }

  try {
    const amount = `${parseAmount(`${price}`, token)}`;
    return [{ name: key, count: Math.floor(shelfSize), amount, royalty: royaltyBps }];
  } catch {
    console.error(`${file} is not sold: its price "${price}" is not an amount such as 0.5`);
    return [];
  }
}

/** @param {Line} line */
function isForSale({ count, amount }) {
  return count > 0 && amount !== '';
}

/** @param {Line[]} lines */
function sumOfCounts(lines) {
  return lines.reduce((sum, { count }) => sum + count, 0);
}
