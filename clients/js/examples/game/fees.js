// The game's fee: after a resale, the new owner of a cup pays the studio once to use it. The network
// knows nothing of this. It is an ordinary payment, and a cup can be sold on without it.
import { randomUUID } from 'node:crypto';
import { existsSync, mkdirSync, readFileSync, rmSync } from 'node:fs';

import {
  PARADOX_ERROR__CLIENT__HISTORY_INCOMPLETE,
  isParadoxError,
  parseAmount,
  signingKey,
} from '@phantom-paradox/core';

import { cannotAfford } from './bank.js';
import { chosenCups } from './display.js';
import { news } from './history.js';
import { client, formatMoney, storedIntent, studio, token } from './network.js';
import { fileOf, grantPermit, hasPermit, ownershipOf } from './owners.js';
import { gameFeeOf } from './page/kinds.js';
import { signerFor, signerOf } from './sessions.js';
import { gameFeeBps, leastGameFee, mint } from './settings.js';
import { replaceFile, save, state, writeOrExit } from './state.js';
import { startTask } from './tasks.js';

/** @import { Abortable } from '@phantom-paradox/client' */
/** @import { Ownership } from './owners.js' */
/** @import { Fee } from './state.js' */

/**
 * @typedef {object} Due A fee that a player must agree to.
 * @property {'due'} state
 * @property {string} amount in base units, without the network's fee
 * @property {number} since names the change of owner that it is for
 * @property {string} [key] the session key that must sign it, after an earlier try
 *
 * @typedef {Due | { state: 'notOwned' | 'paying' | 'usable' | 'inUse' }} Quote
 *
 * @typedef {object} Outcome The result of a charge.
 * @property {boolean} paid
 * @property {number} [height]
 * @property {false} [final]
 * @property {{ code?: string, detail: string }} [why]
 */

// Each fee that is being paid polls the nodes.
const maxPaying = 200;

// A doubtful fee may have been paid, so none is dropped. Every save writes this many, and older
// ones wait in a file each.
const maxDoubtful = 200;
const parked = 'doubtful-fees';
mkdirSync(parked, { recursive: true });

const maxMemoLength = 64;

const leastFee = Number(leastGameFee) === 0 ? 0n : parseAmount(leastGameFee, token);

/** The rule by which the page adds the fee to a resale's price. */
export const gameFee = { bps: gameFeeBps, least: `${leastFee}` };

/** The sentence that buyers see beside Buy and Bid, or '' if there is no fee. */
export const terms =
  gameFeeBps > 0 || leastFee > 0n
    ? "After a resale, the new owner pays the game's fee once to use it: " +
      `${gameFeeBps / 100}% of the price, and at least ${formatMoney(leastFee)}.`
    : '';

/**
 * Tells a player what it takes to use a cup.
 * @param {string} wallet
 * @param {{ item: string }} request
 * @returns {Promise<Quote>}
 */
export async function quoteCup(wallet, { item }) {
  const ownership = await ownershipOf(wallet, item);
  return ownership ? quoteOf(ownership) : { state: 'notOwned' };
}

/**
 * @param {Ownership} ownership
 * @returns {Quote}
 */
function quoteOf(ownership) {
  const { wallet, item, since, price, isFirst } = ownership;
  if (hasPermit(ownership)) return { state: chosenCups.get(wallet) === item ? 'inUse' : 'usable' };

  const earlier = findFee(ownership);
  if (earlier?.doubtful) return { state: 'due', amount: earlier.amount, since, key: earlier.key };
  if (earlier) return { state: 'paying' };

  const amount = gameFeeOf(price, gameFee);
  if (isFirst || amount === 0n) return { state: 'usable' };
  return { state: 'due', amount: `${amount}`, since };
}

/**
 * @param {Ownership} ownership
 * @returns {Fee | undefined}
 */
function findFee(ownership) {
  const file = fileOf(ownership.wallet, ownership.item, parked);
  const older = existsSync(file) ? [JSON.parse(readFileSync(file, 'utf8'))] : [];
  return [...state.fees, ...older].find((fee) => isFor(fee, ownership));
}

/**
 * A fee without a proven purchase has only a node's word for its height, so it stands for any.
 * @param {Fee} fee
 * @param {Ownership} ownership
 */
function isFor(fee, { wallet, item, since }) {
  return fee.wallet === wallet && fee.item === item && (fee.since === 0 || fee.height >= since);
}

/**
 * Brings a cup to the table, after its fee if one is due. A second click or tab pays nothing.
 * @param {string} wallet
 * @param {{ item: string, amount?: string, since?: number }} request with the fee that the player
 *   has seen
 */
export async function useCup(wallet, { item, amount, since }) {
  const { height } = await client.wallet(wallet);
  const ownership = await ownershipOf(wallet, item);
  if (!ownership) throw new Error('That cup is not yours, or its purchase has not settled yet.');

  // Nothing is awaited from here on, so requests that come together see each other's fee.
  const quote = quoteOf(ownership);
  const permit = { wallet, item, height: Math.max(height, ownership.since) };
  if (quote.state === 'usable') putToUse(permit);
  if (quote.state !== 'due') return;

  if (amount !== quote.amount || since !== quote.since) {
    throw new Error("The game's fee has changed. Check the button, and press again.");
  }
  checkCapacity(wallet);

  const fee = findFee(ownership) ?? { id: `fee ${randomUUID()}`, ...permit, since, amount };
  fee.doubtful = false;
  if (!state.fees.includes(fee)) state.fees.push(fee);
  save();
}

/** @param {string} wallet */
function checkCapacity(wallet) {
  const paying = state.fees.filter((fee) => !fee.doubtful);
  if (paying.some((fee) => fee.wallet === wallet)) {
    throw new Error('Your last fee is still being paid. Try again when that is done.');
  }
  if (paying.length >= maxPaying) {
    throw new Error(`The game takes ${maxPaying} fees at once. Try again in a minute.`);
  }
}

/** @param {Pick<Fee, 'wallet' | 'item' | 'height'>} permit */
function putToUse(permit) {
  grantPermit(permit);
  chosenCups.set(permit.wallet, permit.item);
}

export function advanceFees() {
  for (const fee of state.fees.filter(({ doubtful }) => !doubtful)) {
    startTask(fee.id, (options) => takeFee(fee, options));
  }
}

/**
 * @param {Fee} fee
 * @param {Abortable} options
 */
async function takeFee(fee, options) {
  const { wallet, item } = fee;
  const charge = await chargeFee(fee, options);

  if (charge.paid) {
    // The payment's height is proven, while a node may have understated the fee's.
    putToUse({ wallet, item, height: Math.max(fee.height, charge.height ?? 0) });
    news.set(wallet, `The game's fee for ${item.split('/')[1]} is paid.`);
  } else {
    const advice = charge.why?.code === 'uncovered' ? ` ${cannotAfford(wallet)}` : '';
    const doubt = charge.final === false ? ' If it settles after all, your next try is free.' : '';
    news.set(wallet, `No fee was taken: ${charge.why?.detail}.${advice}${doubt}`);
  }

  fee.doubtful = charge.final === false;
  writeOrExit(() => (fee.doubtful ? parkSurplus() : finish(fee)));
  save();
}

function parkSurplus() {
  const surplus = state.fees.filter(({ doubtful }) => doubtful).slice(0, -maxDoubtful);
  for (const fee of surplus) replaceFile(fileOf(fee.wallet, fee.item, parked), JSON.stringify(fee));
  state.fees = state.fees.filter((fee) => !surplus.includes(fee));
}

/** @param {Fee} fee */
function finish(fee) {
  rmSync(fileOf(fee.wallet, fee.item, parked), { force: true });
  state.fees = state.fees.filter((other) => other !== fee);
  state.finished.push(referenceOf(fee));
}

/**
 * Charges a fee. All of its tries have one reference and one key, so at most one can settle.
 * @param {Fee} fee
 * @param {Abortable} options
 * @returns {Promise<Outcome>}
 */
async function chargeFee(fee, options) {
  const amount = BigInt(fee.amount);
  const earlier = await storedIntent(referenceOf(fee));
  const signer = earlier ? signerOf(signingKey(earlier)) : await signerFor(fee.wallet, amount);
  fee.key = signer.address;

  // Nothing new is signed for a cup that was sold while the server was down.
  const ownership = await ownershipOf(fee.wallet, fee.item);
  const isOwed = ownership && isFor(fee, ownership);
  if (!isOwed && !earlier) return { paid: false, why: { detail: 'you have sold the cup' } };

  const memo = `fee for ${fee.item.split('/')[1]}`.slice(0, maxMemoLength);
  const wish = { signer, from: fee.wallet, to: studio.address, mint, amount, memo };
  const renew = isOwed ? 'unpaid' : undefined;
  try {
    return await client.charge({ ...wish, reference: fee.id, renew, soleOutbox: true }, options);
  } catch (error) {
    if (!isParadoxError(error, PARADOX_ERROR__CLIENT__HISTORY_INCOMPLETE)) throw error;

    // The nodes have deleted the heights that would tell, so the studio bears the doubt.
    console.error(`${fee.id} counts as paid: ${error.message}`);
    return { paid: true };
  }
}

/** @param {Fee} fee */
function referenceOf({ wallet, id }) {
  return `${wallet}: ${id}`;
}
