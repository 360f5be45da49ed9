// Passes players' requests on to the sponsor, which pays Solana's fees and rent for them.
import { players } from './history.js';
import { token } from './network.js';
import { refusalPrefix } from './page/player.js';
import { grantSecret, sponsorUrl } from './settings.js';

const timeoutMs = 10_000;

/**
 * Returns a transaction with the sponsor's signature.
 * @param {string} wallet
 * @param {number[]} transaction
 */
export async function sponsor(wallet, transaction) {
  if (!Array.isArray(transaction)) throw new Error('Send the transaction as a list of bytes.');

  const request = { method: 'POST', body: Uint8Array.from(transaction) };
  const response = await askSponsor(wallet, new URL(sponsorUrl), request);
  return [...new Uint8Array(await response.arrayBuffer())];
}

/**
 * Throws unless the sponsor would pay for both steps of a withdrawal.
 * @param {string} wallet
 */
export async function checkCashOut(wallet) {
  if (!sponsorUrl) throw new Error(`${refusalPrefix}this game has no sponsor`);

  const url = new URL(sponsorUrl);
  url.searchParams.set('wallet', wallet);
  url.searchParams.set('mint', token.mint);
  await askSponsor(wallet, url, { method: 'GET' });
}

/**
 * @param {string} wallet
 * @param {URL} url
 * @param {RequestInit} request
 */
async function askSponsor(wallet, url, request) {
  // The sponsor grants a token account only to a wallet for which the game vouches.
  const headers = new Headers();
  if (players.get(wallet)) headers.set('x-grant', `${wallet} ${grantSecret}`);

  const signal = AbortSignal.timeout(timeoutMs);
  const response = await fetch(url, { ...request, headers, signal }).catch((cause) => {
    throw new Error('it does not answer', { cause });
  });
  if (response.ok) return response;

  const isRefusal = response.status < 500 && response.status !== 429;
  throw new Error((isRefusal ? refusalPrefix : '') + (await response.text()));
}
