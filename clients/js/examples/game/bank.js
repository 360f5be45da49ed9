// What the studio owes, and whether it can pay.
import { feeOf, parseAmount } from '@phantom-paradox/core';

import { accountOf, client, formatMoney, stake, studio, token, withFee } from './network.js';
import { payoutObstacle, payouts } from './payouts.js';
import { giftAmount, maxGifts, studioShareBps, topUpAdvice } from './settings.js';
import { save, state } from './state.js';

/** @import { Abortable } from '@phantom-paradox/client' */
/** @import { Debt } from './state.js' */

// The studio's own pending intents that are inspected before a stake. Each takes a request.
const maxInspected = 16;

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

export function hasCupsLeft() {
  return !state.outOfCups && state.cups < client.file.params.max_items;
}

/**
 * @param {string} id of the match
 * @param {string} winner
 */
export function owePot(id, winner) {
  let item = '';
  if (hasCupsLeft()) {
    state.cups += 1;
    item = `cup-${state.cups}`;
  }
  state.debts.push({ id: `pot ${id}`, to: winner, amount: `${prize}`, item });
}

/**
 * @param {string} id of the stake
 * @param {string} player
 */
export function oweRefund(id, player) {
  state.debts.push({ id: `refund ${id}`, to: player, amount: `${lessFee(stake)}` });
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
  // Only a payout that was confirmed before the balance is read is sure to be missing from it.
  const paid = state.debts.filter((debt) => payouts.get(debt.id)?.confirmed);
  const { funds } = await accountOf(studio.address);
  const unpaid = state.debts.filter((debt) => !paid.includes(debt));

  const id = `gift ${wallet}`;
  if (state.debts.some((debt) => debt.id === id)) return;

  const amount = parseAmount(giftAmount, token);
  const isEligible = !state.gifted.includes(wallet) && state.gifted.length < maxGifts;
  const ownMoney = funds - stakesHeld() - costOf(unpaid);
  if (!isEligible || ownMoney < withFee(amount)) throw new Error(cannotAfford(wallet));

  state.gifted.push(wallet);
  state.debts.push({ id, to: wallet, amount: `${amount}` });
  save();
}

function stakesHeld() {
  const waiting = state.seats.filter((seat) => seat.paidAt);
  return BigInt(waiting.length) * stake + BigInt(state.matches.length) * pot;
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

  // A payment that the studio has made elsewhere, and cannot cover, would take the stakes.
  const known = [...payouts.values()].flatMap((payout) => payout.intents);
  const others = pending.filter((id) => !known.includes(id));
  for (const id of others.slice(0, maxInspected)) {
    const status = await client.status(id, options);
    const isUncovered = status.state === 'pending' && status.why?.code === 'uncovered';
    if (isUncovered && status.intent?.kind === 'pay' && status.intent.mint === token.mint) {
      return `it must first cover or cancel its payment ${id}`;
    }
  }
  return undefined;
}
