// What the studio owes, and whether it can pay.
import { feeOf, parseAmount } from '@phantom-paradox/core';

import { stockSize } from './inventory.js';
import { accountOf, client, formatMoney, stake, studio, token, withFee } from './network.js';
import { payoutObstacle, payouts } from './payouts.js';
import { giftAmount, maxGifts, studioShareBps, topUpAdvice } from './settings.js';
import { save, state } from './state.js';

/** @import { Abortable } from '@phantom-paradox/client' */
/** @import { Debt, Match, Seat } from './state.js' */

/**
 * The studio's pending intents that spend none of the game's mint, such as its offers. Each costs
 * one request, and not one per stake. A node lists at most 200.
 * @type {Set<string>}
 */
let harmless = new Set();

const pot = 2n * stake;
const studioShare = (pot * BigInt(studioShareBps)) / 10_000n;

/** What the winner of a match receives. */
export const prize = lessFee(pot - studioShare);

/**
 * Takes the network's fee out of a payout, so that no match or refund costs the studio anything.
 * @param {bigint} amount
 */
function lessFee(amount) {
  return amount - feeOf(client.network, amount);
}

/**
 * Returns the stake that a player has agreed to. The setting may have changed since.
 * @param {Seat | Match} table
 */
export function stakeOf(table) {
  return BigInt(table.stake ?? stake);
}

/** Reports whether the stock leaves an item for another prize. */
export function hasCupsLeft() {
  return !state.outOfCups && state.cups + stockSize(state.stock) < client.file.params.max_items;
}

/**
 * @param {Match} match
 * @param {string} winner
 */
export function owePot(match, winner) {
  let item = '';
  if (hasCupsLeft()) {
    state.cups += 1;
    item = `cup-${state.cups}`;
  }

  const debt = { id: `pot ${match.id}`, to: winner, amount: match.prize ?? `${prize}`, item };
  state.debts.push(debt);
  return debt;
}

/**
 * @param {string} id of the stake
 * @param {string} player
 * @param {bigint} amount
 */
export function oweRefund(id, player, amount) {
  state.debts.push({ id: `refund ${id}`, to: player, amount: `${lessFee(amount)}` });
}

/** @param {string} wallet */
export function cannotAfford(wallet) {
  return `You cannot afford this. ${topUpAdvice.replaceAll('{wallet}', wallet)}`;
}

/**
 * Gives a wallet its starting balance, but never out of other players' money. New wallets are free,
 * so only the number of gifts bounds their cost.
 * @param {string} wallet
 */
export async function gift(wallet) {
  const earlier = [...state.debts];
  const confirmed = earlier.filter((debt) => payouts.get(debt.id)?.confirmed);
  const { entry, funds } = await accountOf(studio.address);

  // Only a payout that was confirmed before the balance was read is sure to be missing from it.
  // Without a window, the balance includes even those until they have settled.
  const paid = entry?.confirmed === undefined ? [] : confirmed;
  const unpaid = [...new Set([...earlier, ...state.debts])].filter((debt) => !paid.includes(debt));

  const id = `gift ${wallet}`;
  if (unpaid.some((debt) => debt.id === id)) return; // Once it is confirmed, it may be spent.

  const amount = parseAmount(giftAmount, token);
  const ownMoney = funds - stakesHeld() - costOf(unpaid);
  if (!canGetGift(wallet) || ownMoney < withFee(amount)) throw new Error(cannotAfford(wallet));

  state.gifted.push(wallet);
  state.debts.push({ id, to: wallet, amount: `${amount}` });
  save();
}

/** @param {string} wallet */
export function canGetGift(wallet) {
  return state.gifted.length < maxGifts && !state.gifted.includes(wallet);
}

function stakesHeld() {
  const waiting = state.seats.filter((seat) => seat.paidAt).map(stakeOf);
  const playing = state.matches.map((match) => 2n * stakeOf(match));
  return [...waiting, ...playing].reduce((sum, amount) => sum + amount, 0n);
}

/** @param {Debt[]} debts */
function costOf(debts) {
  return debts.reduce((sum, debt) => sum + withFee(BigInt(debt.amount)), 0n);
}

/**
 * Returns the reason why the studio could not pay another pot, if there is one.
 * @param {Abortable} options
 */
export async function potObstacle(options) {
  const { entry, funds, pending } = await accountOf(studio.address, options);
  if (!entry) {
    return 'it has no entry in the vault, and must open one';
  }
  if (entry.requested > entry.balance) {
    return 'its withdrawal request would take the stakes, and must be cancelled';
  }

  // The balance may already be without the payouts that are under way. Those report for themselves.
  const unsent = state.debts.filter((debt) => !payouts.has(debt.id));
  const missing = stakesHeld() + costOf(unsent) - funds;
  if (missing > 0n) {
    return `it must first deposit ${formatMoney(missing)}`;
  }

  const obstacle = payoutObstacle();
  if (obstacle) return obstacle;

  const uncovered = await findUncovered(pending, options);
  return uncovered && `it must first cover or cancel its payment ${uncovered}`;
}

/**
 * Returns a payment or purchase that the studio has made elsewhere and cannot cover, if there is
 * one. It would take the stakes.
 * @param {readonly import('@phantom-paradox/core').IntentId[]} pending
 * @param {Abortable} options
 */
async function findUncovered(pending, options) {
  const ofPayouts = [...payouts.values()].flatMap((payout) => payout.intents);
  harmless = new Set(pending.filter((id) => harmless.has(id)));

  for (const id of pending) {
    if (ofPayouts.includes(id) || harmless.has(id)) continue;

    const status = await client.status(id, options);
    if (status.state !== 'pending' || !status.intent) continue;

    const { intent, why } = status;
    const spends = (intent.kind === 'pay' || intent.kind === 'buy') && intent.mint === token.mint;
    if (spends && why?.code === 'uncovered') return id;
    if (!spends) harmless.add(id);
  }
  return undefined;
}
