// The server's client of the network, and amounts in the game's mint.
import { createParadoxClient } from '@phantom-paradox/client';
import { createFileStore, readKeypairFile, readNetworkFile } from '@phantom-paradox/client/node';
import { feeOf, formatDecimal, mintOf, parseAmount, parseIntentText } from '@phantom-paradox/core';

import { mint, networkFile, nodes, stakeAmount } from './settings.js';

/** @import { Abortable } from '@phantom-paradox/client' */

export const outbox = createFileStore('outbox');
export const client = createParadoxClient({
  nodes,
  network: await readNetworkFile(networkFile),
  store: outbox,
  onNotice({ displaced, error }) {
    if (displaced) console.error(error.message); // An offer of the studio was cancelled.
  },
});

/** The wallet that holds the stakes, pays the pots and issues the cups. */
export const studio = await readKeypairFile('studio.json');

export const token = mintOf(client.network, mint);
export const stake = parseAmount(stakeAmount, token);

/** @param {bigint} amount in base units */
export function withFee(amount) {
  return amount + feeOf(client.network, amount);
}

/** @param {bigint} amount in base units */
export function formatMoney(amount) {
  return `${formatDecimal(amount, token.decimals)} ${token.symbol}`;
}

/**
 * Returns a wallet's entry in the vault, what it can spend, and its pending intents.
 * @param {string} wallet
 * @param {Abortable} [options]
 */
export async function accountOf(wallet, options) {
  const { entries, pending } = await client.wallet(wallet, { ...options, allItems: false });
  const entry = entries.find((candidate) => candidate.mint === token.mint);
  return { entry, pending, funds: entry?.confirmed ?? entry?.spendable ?? 0n };
}

/**
 * Returns the intent that the outbox has under a reference, if any. It may have been sent.
 * @param {string} reference
 */
export async function storedIntent(reference) {
  const record = await outbox.get(reference);
  return record && parseIntentText(client.network, record.text);
}
