// Pays the studio's debts. A debt's id is its reference in the outbox, so it is paid once however
// often it is tried. It stays in the state until it has settled.
import { setTimeout } from 'node:timers/promises';

import {
  PARADOX_ERROR__CLIENT__NONCE_WINDOW_FULL,
  PARADOX_ERROR__CLIENT__REFUSED,
  isParadoxError,
} from '@phantom-paradox/core';

import { book, news } from './history.js';
import { client, storedIntent, studio } from './network.js';
import { royaltyTerm } from './royalty.js';
import { mint, royaltyBps } from './settings.js';
import { save, state } from './state.js';
import { startTask } from './tasks.js';

/** @import { Abortable, SentIntent } from '@phantom-paradox/client' */
/** @import { Debt } from './state.js' */

/**
 * @typedef {object} Payout The progress of a debt that is being paid.
 * @property {string[]} intents the ids of its payment and its cup
 * @property {boolean} [confirmed] set once the payment is confirmed or accepted
 * @property {string} [obstacle] what the studio must do before it can go on
 */

/** @type {Map<string, Payout>} */
export const payouts = new Map();

// The reasons for which an intent is given up. 'cancelled' shows after a crash in `abandon`.
const lastingReasons = ['too_large', 'item_exists', 'cancelled'];

// A node shows a new entry a moment before it takes payments to it, so a refusal is tried again soon.
const entryRetryMs = 250;
const maxEntryTries = 20;

let parkedTurn = 0;

/** Returns what the studio must do before its payouts can go on, if anything. */
export function payoutObstacle() {
  return [...payouts.values()].find((payout) => payout.obstacle)?.obstacle;
}

/** Starts to pay all debts. Parked ones take turns, so their number does not load the nodes. */
export function advancePayouts() {
  const due = state.debts.filter((debt) => !debt.parked);
  const parked = state.debts.filter((debt) => debt.parked);
  if (parked.length > 0) {
    parkedTurn = (parkedTurn + 1) % parked.length;
    due.push(parked[parkedTurn]);
  }

  for (const debt of due) {
    startTask(debt.id, (options) => payDebt(debt, options));
  }
}

/**
 * @param {Debt} debt
 * @param {Abortable} options
 */
async function payDebt(debt, options) {
  const { id, to, amount, item } = debt;

  debt.parked = !(await client.hasEntry(to, mint, options)); // The player's next stake opens one.
  if (debt.parked && !(await storedIntent(id))) {
    payouts.delete(id);
    return;
  }

  /** @type {Payout} */
  const payout = { ...payouts.get(id), intents: [] };
  payouts.set(id, payout);

  const wish = { signer: studio, to, mint, amount: BigInt(amount), reference: id, renew: true };
  const { sent } = await confirm(payout, () => client.pay(wish, options), wish, options);
  if (!sent) {
    await abandon(id, options);
    return;
  }
  payout.confirmed = true;

  // The cup comes second: a new item closes the window, in which the pot is to net with the stakes.
  if (item) await issueCup(payout, item, to, options);
  const { accepted } = await client.waitFor(sent, 'settled', options);

  if (!id.startsWith('gift')) {
    book.set(id, { from: studio.address, to, amount, height: accepted.height });
  }
  payouts.delete(id);
  state.debts = state.debts.filter((other) => other !== debt);
  state.finished.push(id);
  if (item) state.finished.push(item);
  save();
}

/**
 * Issues a cup to a winner, or tells the winner why there is none.
 * @param {Payout} payout
 * @param {string} item
 * @param {string} to
 * @param {Abortable} options
 */
async function issueCup(payout, item, to, options) {
  const royalty = await royaltyTerm(item, royaltyBps);
  const wish = { signer: studio, to, item, ...royalty, reference: item, renew: true };
  const { sent, why } = await confirm(payout, () => client.issue(wish, options), wish, options);
  if (sent) {
    await client.waitFor(sent, 'settled', options);
    return;
  }

  if (why.code === 'too_large') state.outOfCups = true;
  await abandon(item, options).catch((error) => console.error(`cancelling ${item}: ${error}`));
  if (why.code === 'no_entry' || why.code === 'cancelled') {
    throw new Error(`${item} will be tried again: ${why.detail}`);
  }

  console.error(`${item} was not issued: ${why.detail}`);
  news.set(to, `You won the pot, but there is no cup: ${why.detail}.`);
}

/**
 * Reports whether a reason ends an intent. `no_entry` passes by itself if both wallets have their
 * entries: a leader counts a new one later than a node shows it. A cancel would cost a whole window.
 * @param {string} code
 * @param {string} to
 * @param {Abortable} options
 */
async function isLasting(code, to, options) {
  if (code !== 'no_entry') return lastingReasons.includes(code);

  const entries = [to, studio.address].map((wallet) => client.hasEntry(wallet, mint, options));
  return (await Promise.all(entries)).includes(false);
}

/**
 * Sends an intent, and repeats that while it is refused for an entry that exists.
 * @param {() => Promise<SentIntent>} send
 * @param {string} to
 * @param {Abortable} options
 */
async function sendPatiently(send, to, options) {
  for (let tries = 1; ; tries++) {
    try {
      return await send();
    } catch (error) {
      const lacksEntry =
        isParadoxError(error, PARADOX_ERROR__CLIENT__REFUSED) && error.context.code === 'no_entry';
      if (!lacksEntry || tries === maxEntryTries || (await isLasting('no_entry', to, options))) {
        throw error;
      }
    }
    await setTimeout(entryRetryMs, undefined, options);
  }
}

/**
 * Waits until an intent is confirmed, or returns the lasting reason why it is not.
 * @param {Payout} payout
 * @param {() => Promise<SentIntent>} send
 * @param {{ to: string, reference: string }} wish
 * @param {Abortable} options
 */
async function confirm(payout, send, { to, reference }, options) {
  let sent;
  try {
    sent = await sendPatiently(send, to, options);
  } catch (error) {
    if (isParadoxError(error, PARADOX_ERROR__CLIENT__NONCE_WINDOW_FULL)) {
      payout.obstacle = error.message;
    }
    if (!isParadoxError(error, PARADOX_ERROR__CLIENT__REFUSED)) throw error;

    payout.obstacle = undefined;
    const { code, detail, unanimous } = error.context;
    if (await isLasting(code, to, options)) return { why: { code, detail } };

    // The client reports this only with the other intent's receipt. The next try signs anew.
    if (code === 'nonce_used' && unanimous) await client.forget(reference);
    throw error;
  }

  payout.intents.push(sent.id);
  for await (const status of client.follow(sent, options)) {
    const why = 'why' in status ? status.why : undefined;
    payout.obstacle = why?.code === 'uncovered' ? 'it must first deposit what it owes' : undefined;

    if (status.confirmed || 'accepted' in status) return { sent };
    if (why && (await isLasting(why.code, to, options))) return { why };
    if (status.state === 'unknown') break;
  }
  throw new Error(`${sent.id} is not confirmed, and will be tried again`);
}

/**
 * Cancels an intent that cannot settle. Its nonce would stop the studio after 1,023 further ones.
 * @param {string} reference
 * @param {Abortable} options
 */
async function abandon(reference, options) {
  const intent = await storedIntent(reference);
  if (!intent) return;

  const cancelReference = `cancel ${intent.nonce} of ${reference}`;
  const wish = { signer: studio, intent, reference: cancelReference, renew: true };
  const cancel = await client.cancel(wish, options);

  // Only a settled cancel proves that the intent has paid nothing, and never will.
  await client.waitFor(cancel, 'settled', options);
  await client.forget(reference);
  await client.forget(cancelReference);
}
