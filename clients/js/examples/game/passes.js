// Signing in. A pass is a wallet's signature of this site and an end, so the server stores none.
import { decodeHex, messageToSign, parseKey, verifySignature } from '@phantom-paradox/core';

import { client } from './network.js';
import { origin } from './settings.js';

const maxLifetimeMs = 86_400_000;

// A page polls twice a second, and a signature takes milliseconds to verify.
const maxCached = 10_000;

/** @type {Set<string>} */
const verified = new Set();

/** The text that a wallet signs, followed by the end of the pass. */
export const signInText = `Sign in to ${origin} on ${client.network.hash} until `;

/** Returns the wallet that has signed a pass, or throws. */
export function walletOf(pass = '') {
  const [wallet, until, signature] = pass.split(' ');
  const left = Date.parse(until) - Date.now();
  if (left > 0 && left < maxLifetimeMs && isSigned(wallet, until, signature)) return wallet;

  throw new Error('Reload the page to sign in.');
}

/**
 * @param {string} wallet
 * @param {string} until
 * @param {string} signature
 */
function isSigned(wallet, until, signature) {
  const pass = `${wallet} ${until} ${signature}`;
  if (verified.has(pass)) return true;

  // A hardware wallet signs a text only as an off-chain message.
  const key = parseKey(wallet);
  const text = Buffer.from(signInText + until);
  const forms = [text, messageToSign(key, text, 'offchain')];
  if (!forms.some((message) => verifySignature(key, message, decodeHex(signature)))) return false;

  if (verified.size >= maxCached) verified.clear();
  verified.add(pass);
  return true;
}
