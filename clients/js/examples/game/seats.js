// From "Play" to a match: takes the stakes, and pairs the players who have paid.
import { createHash, randomUUID } from 'node:crypto';
import { existsSync, mkdirSync, readFileSync, rmSync } from 'node:fs';
import { setTimeout } from 'node:timers/promises';

import {
  PARADOX_ERROR__CLIENT__HISTORY_INCOMPLETE,
  isParadoxError,
  signingKey,
} from '@phantom-paradox/core';

import { cannotAfford, oweRefund, potObstacle, stakeOf } from './bank.js';
import { book, news, players } from './history.js';
import { deadlineOf, matchOf, startMatch } from './match.js';
import { client, stake, storedIntent, studio } from './network.js';
import { planSession, signerFor, signerOf } from './sessions.js';
import { mint } from './settings.js';
import { replaceFile, save, state, writeOrExit } from './state.js';
import { startTask } from './tasks.js';

/** @import { Abortable } from '@phantom-paradox/client' */
/** @import { Seat } from './state.js' */

// Each seat, match and payout can need two of the studio's 1,024 nonces, and they poll the nodes.
const maxActive = 200;

// Every save writes the debts to closed accounts, at about 150 bytes each.
const maxParked = 5000;

// A doubtful stake may have been paid, so none is dropped. Every save writes this many, and older
// ones wait in a file each. A wallet adds one at most, and only if it can afford the stake.
const maxDoubtful = 200;
const olderDoubts = 'doubtful-stakes';
mkdirSync(olderDoubts, { recursive: true });

// How often the studio's balance is checked, once a second, before a stake is refused. It can lag
// behind the stakes for a moment, and on a network without a window until they have settled.
const balanceChecks = client.file.params.slice_ms ? 3 : 60;

/** @param {string} wallet */
export function seatOf(wallet) {
  return state.seats.find((seat) => seat.wallet === wallet);
}

/**
 * Tells the page which key needs a session for a stake. A doubtful stake keeps its key.
 * @param {string} wallet
 */
export async function planStake(wallet) {
  const doubtful = findDoubtful(wallet);
  const earlier = doubtful && (await storedIntent(referenceOf(doubtful)));
  if (earlier) return { key: signingKey(earlier), spare: [] };

  return planSession(wallet, { amount: `${stake}` });
}

/**
 * Seats a player. A second click or tab changes nothing.
 * @param {string} wallet
 * @param {{ amount?: string } | null} request the stake that the player has seen
 */
export function play(wallet, request) {
  if (seatOf(wallet) || matchOf(wallet)) return;
  if (request?.amount && request.amount !== `${stake}`) {
    throw new Error('The stake has changed. Reload the page.');
  }

  const parked = state.debts.filter((debt) => debt.parked).length;
  const active = state.seats.length + state.matches.length + state.debts.length - parked;
  if (active >= maxActive) {
    throw new Error(
      `The game is full. It runs ${maxActive} matches and payouts at once. Try again in a minute.`,
    );
  }
  if (parked >= maxParked) {
    throw new Error(
      `The game is full. It owes ${maxParked} payouts to closed accounts. ` +
        'The studio must open entries for them, or raise maxParked.',
    );
  }

  // A node may have lied about the last stake. Under the same reference, it is taken at most once.
  const seat = { id: randomUUID(), wallet, stake: `${stake}` };
  const doubtful = findDoubtful(wallet);
  state.seats.push(doubtful ? { ...doubtful, again: true } : seat);
  save();
}

/** Takes stakes, pairs the players who have paid, and refunds one who has waited too long. */
export function advanceSeats() {
  for (const seat of state.seats) {
    if (!seat.paidAt) {
      startTask(seat.id, (options) => takeStake(seat, options));
    } else if (stakeOf(seat) !== stake) {
      refundSeat(seat, 'The stake has changed, so yours comes back.');
    }
  }

  const waiting = state.seats.filter(({ paidAt }) => paidAt);
  while (waiting.length >= 2) {
    const [first, second] = waiting.splice(0, 2);
    removeSeat(first);
    removeSeat(second);
    startMatch(first.id, [first.wallet, second.wallet]);
    save();
  }

  const [alone] = waiting;
  if (alone?.paidAt && Date.now() > deadlineOf(alone.paidAt)) {
    refundSeat(alone, 'Nobody came, so your stake comes back.');
  }
}

/**
 * @param {Seat} seat
 * @param {string} message
 */
function refundSeat(seat, message) {
  removeSeat(seat);
  oweRefund(seat.id, seat.wallet, stakeOf(seat));
  news.set(seat.wallet, message);
  save();
}

/** @param {Seat} seat */
function removeSeat(seat) {
  state.seats = state.seats.filter((other) => other !== seat);
}

/**
 * @param {Seat} seat
 * @param {Abortable} options
 */
async function takeStake(seat, options) {
  // A stake from before a crash may be paid already, so it is followed to its end, with its key.
  const earlier = await storedIntent(referenceOf(seat));
  if (earlier && !seat.again) {
    await chargeStake(seat, signerOf(signingKey(earlier)), options);
    return;
  }

  const obstacle = await lastingPotObstacle(options);
  if (obstacle) {
    const message = `No stake was taken, because the studio cannot pay a pot: ${obstacle}.`;
    console.error(message);
    news.set(seat.wallet, message);
    removeSeat(seat);
    save();
    return;
  }

  // Another key cannot share the nonce of the earlier try, so both could settle.
  const signer = earlier
    ? signerOf(signingKey(earlier))
    : await signerFor(seat.wallet, stakeOf(seat));
  if (seat.again) {
    delete seat.again;
    save();
  }

  await chargeStake(seat, signer, options, 'unpaid');
}

/** @param {Seat} seat */
function referenceOf({ wallet, id }) {
  return `${wallet}: ${id}`;
}

/** @param {Seat} seat */
function fileOfSeat(seat) {
  return fileOf(seat.wallet, stakeOf(seat));
}

/**
 * Returns the file of a wallet's doubtful stake. Its name is a hash, as some file systems ignore case.
 * @param {string} wallet
 * @param {bigint} amount
 */
function fileOf(wallet, amount) {
  return `${olderDoubts}/${createHash('sha256').update(`${wallet} ${amount}`).digest('hex')}.json`;
}

/**
 * @param {string} file
 * @returns {Seat | undefined}
 */
function readSeat(file) {
  return existsSync(file) ? JSON.parse(readFileSync(file, 'utf8')) : undefined;
}

/**
 * Returns a wallet's doubtful seat with the current stake.
 * @param {string} wallet
 */
function findDoubtful(wallet) {
  const older = readSeat(fileOf(wallet, stake));
  return older ?? state.doubtful.find((seat) => seat.wallet === wallet && stakeOf(seat) === stake);
}

/**
 * Sets whether the player's next stake reuses the reference of this one.
 * @param {Seat} seat
 * @param {boolean} isDoubtful
 */
function setDoubtful(seat, isDoubtful) {
  const others = state.doubtful.filter(({ id }) => id !== seat.id);
  state.doubtful = isDoubtful ? [seat, ...others] : others;

  // Release 0.8.0 could store several seats with one wallet and stake. Only one gets their file.
  writeOrExit(() => {
    if (readSeat(fileOfSeat(seat))?.id === seat.id) rmSync(fileOfSeat(seat));
    for (const older of state.doubtful.splice(maxDoubtful)) {
      if (existsSync(fileOfSeat(older))) state.doubtful.push(older);
      else replaceFile(fileOfSeat(older), JSON.stringify(older));
    }
  });
}

/** @param {Abortable} options */
async function lastingPotObstacle(options) {
  for (let check = 1; ; check++) {
    const obstacle = await potObstacle(options);
    if (!obstacle || check === balanceChecks) return obstacle;
    await setTimeout(1000);
  }
}

/**
 * @param {Seat} seat
 * @param {import('@phantom-paradox/core').Signer} signer
 * @param {Abortable} options
 * @param {'unpaid'} [renew]
 */
async function chargeStake(seat, signer, options, renew) {
  const parties = { from: seat.wallet, to: studio.address };
  const wish = { ...parties, signer, mint, amount: stakeOf(seat), reference: seat.id };
  let charge;
  try {
    charge = await client.charge({ ...wish, renew, soleOutbox: true }, options);
  } catch (error) {
    if (!isParadoxError(error, PARADOX_ERROR__CLIENT__HISTORY_INCOMPLETE)) throw error;

    referToStudio(seat, error);
    return;
  }

  if (charge.paid) {
    seat.paidAt = Date.now();
    players.set(seat.wallet, true);
    book.set(seat.id, { ...parties, amount: `${wish.amount}`, height: charge.height });
  } else {
    const advice = charge.why.code === 'uncovered' ? cannotAfford(seat.wallet) : 'Try again.';
    const doubt = charge.final === false ? ' If it settles after all, it is your next stake.' : '';
    news.set(seat.wallet, `No stake was taken: ${charge.why.detail}. ${advice}${doubt}`);
    removeSeat(seat);
  }

  if (charge.final !== false) state.finished.push(referenceOf(seat));
  setDoubtful(seat, charge.final === false);
  save();
}

/**
 * Frees a seat whose stake only an archive can show, and leaves its record in the outbox. Unlike a
 * fee, it cannot count as paid: its pot or refund could come out of other players' stakes.
 * @param {Seat} seat
 * @param {Error} error
 */
function referToStudio(seat, error) {
  console.error(`Refund the stake "${referenceOf(seat)}" if it has settled: ${error.message}`);
  news.set(
    seat.wallet,
    `The nodes no longer know whether your stake ${seat.id} was paid. ` +
      'If it was, ask the studio for a refund. Playing again takes a new stake.',
  );
  removeSeat(seat);
  setDoubtful(seat, false);
  save();
}
