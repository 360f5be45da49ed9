// The game's keys, and what the studio pays out.
import { createParadoxClient } from '@phantom-paradox/client';
import { createFileStore, readKeypairFile, readNetworkFile } from '@phantom-paradox/client/node';
import { PARADOX_ERROR__CLIENT__REFUSED, feeOf, isParadoxError, mintOf, parseAmount } from '@phantom-paradox/core';

import { save, state } from './state.js';

export const { NETWORK = 'network.json', NODES = '', MINT: mint = 'TUSD', GIFTS = '0' } = process.env;
const network = await readNetworkFile(NETWORK);
export const client = createParadoxClient({ nodes: NODES.split(','), network, store: createFileStore('outbox') });
export const studio = await readKeypairFile('studio.json'); // holds the stakes
export const sessionKey = await readKeypairFile('session.json'); // signs for each player, within that player's limit
export const units = (/** @type {string} */ amount) => parseAmount(amount, mintOf(client.network, mint));

/** Owes a player money. The network's fee comes out of it, so no number of matches or refunds costs the studio anything. */
export function owe (/** @type {string} */ id, /** @type {string} */ to, /** @type {bigint} */ amount, item = '') {
  state.debts.push({ id, to, item, amount: `${amount - feeOf(client.network, amount)}` });
}

/** Gives a wallet its starting balance. New wallets are free, so only the number of gifts bounds their cost. */
export function gift (/** @type {string} */ wallet) {
  if (state.debts.some((debt) => debt.id === `gift ${wallet}`)) return;
  if (state.gifted.includes(wallet) || !(state.gifted.length < Number(GIFTS))) throw new Error('You cannot afford this.');
  state.gifted.push(wallet);
  state.debts.push({ id: `gift ${wallet}`, to: wallet, amount: `${units('10')}` });
  save();
}

/** Frees a reference whose nonce another intent has used. It can never settle, so the next try signs a new one. */
const freeIfLost = (/** @type {string} */ reference) => async (/** @type {unknown} */ error) => {
  const refusal = isParadoxError(error, PARADOX_ERROR__CLIENT__REFUSED) ? error.context : undefined;
  if (refusal?.unanimous && refusal.code === 'nonce_used') await client.forget(reference);
  throw error;
};

/** Pays a debt once, however often it is called: its id is the reference. It stays in the state until it has settled. */
export async function payDebt (/** @type {import('./state.js').Debt} */ debt, /** @type {{ signal: AbortSignal }} */ options) {
  const { id, to, amount, item } = debt;
  if (!(await client.hasEntry(to, mint, options))) return; // The player's next stake opens one.

  const wish = { signer: studio, to, renew: true };
  const payment = await client.pay({ ...wish, mint, amount: BigInt(amount), reference: id }, options).catch(freeIfLost(id));
  if (item) {
    await client.waitFor(payment, 'confirmed', options); // A new item closes the window, in which the pot is to net with the stakes.
    await client.waitFor(await client.issue({ ...wish, item, reference: item }, options).catch(freeIfLost(item)), 'settled', options);
  }
  const { accepted } = await client.waitFor(payment, 'settled', options);

  if (!id.startsWith('gift')) record({ from: studio.address, to, amount, height: accepted.height });
  state.debts = state.debts.filter((other) => other !== debt);
  save();
  await client.forget(id);
  if (item) await client.forget(item);
}

export function record (/** @type {import('./state.js').Payment} */ payment) {
  state.book = [...state.book, payment].slice(-300);
}

/** Compares the latest payments with what they leave to settle: one net change per wallet and height. Fees are not counted. */
export function netting () {
  const changes = new Map();
  for (const { from, to, amount, height } of state.book) {
    changes.set(`${height} ${from}`, (changes.get(`${height} ${from}`) ?? 0n) - BigInt(amount));
    changes.set(`${height} ${to}`, (changes.get(`${height} ${to}`) ?? 0n) + BigInt(amount));
  }
  const gross = state.book.reduce((sum, { amount }) => sum + BigInt(amount), 0n);
  const net = [...changes.values()].reduce((sum, change) => (change > 0n ? sum + change : sum), 0n);
  return { gross: `${gross}`, net: `${net}` };
}
