// Connects a wallet in the browser, and signs it in to the game's server.
import { connectWallet, createParadoxClient, createWebStore } from '@phantom-paradox/client';
import {
  createKeypairSigner,
  decodeHex,
  encodeHex,
  signText,
  signatureBytes,
} from '@phantom-paradox/core';

import { Player } from './player.js';

/** @import { Signer } from '@phantom-paradox/core' */

const hourMs = 3_600_000;

/** @type {typeof import('../server.js').config} */
export const config = await (await fetch('config')).json();

// Each player has their own names in the browser's storage, so that one browser can seat two.
const playerNumber = new URLSearchParams(location.search).get('player') ?? 1;
export const storagePrefix = `${config.key} ${playerNumber} `;

/**
 * Signs in with a wallet app, or without one with a practice wallet.
 * @param {import('@phantom-paradox/client').StandardWallet | undefined} app
 * @param {Player['onStep']} onStep
 */
export async function signIn(app, onStep) {
  const signer = app ? await connectWallet(app) : practiceWallet();
  const pass = await passOf(signer);

  /** @param {string} action */
  async function post(action, body = {}) {
    const response = await fetch(action, {
      method: 'POST',
      headers: { authorization: pass },
      body: JSON.stringify(body),
      signal: AbortSignal.timeout(30_000),
    }).catch((cause) => {
      throw new Error("The game's server does not answer. Try again in a moment.", { cause });
    });
    if (!response.ok) throw new Error(await response.text());
    return response.json();
  }

  const store = createWebStore(localStorage, `${storagePrefix}outbox `);
  const client = createParadoxClient({ nodes: config.nodes, network: config.network, store });
  return new Player({ client, config, signer, post, onStep });
}

/** Returns a key from the browser's storage, which is good only for play money. */
function practiceWallet() {
  const name = `${storagePrefix}seed`;
  localStorage[name] ??= encodeHex(crypto.getRandomValues(new Uint8Array(32)));
  return createKeypairSigner(decodeHex(localStorage[name]));
}

/**
 * Returns the stored pass if it lasts another hour, and otherwise has the wallet sign a new one.
 * @param {Signer} signer
 * @returns {Promise<string>}
 */
async function passOf(signer) {
  const name = `${storagePrefix}pass ${signer.address}`;
  const storedEnd = localStorage[name]?.split(' ')[1];
  if (Date.parse(storedEnd) > Date.now() + hourMs) return localStorage[name];

  const until = new Date(Date.now() + 12 * hourMs).toISOString();
  const text = config.signIn + until;
  const signature = signatureBytes((await signText(signer, text)).sig);
  localStorage[name] = `${signer.address} ${until} ${encodeHex(signature)}`;
  return localStorage[name];
}
