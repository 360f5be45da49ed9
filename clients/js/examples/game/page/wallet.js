// The player's side of Paradox: a wallet, a pass for the server, and the call that makes the wallet able to pay.
import { connectWallet, createParadoxClient, createWebStore } from '@phantom-paradox/client';
import { createKeypairSigner, decodeHex, encodeHex, mintOf, parseAmount } from '@phantom-paradox/core';

/** @type {typeof import('../server.js').config} */
export const config = await (await fetch('config')).json();
const { nodes, network, key } = config;
export const prefix = `${key} ${new URLSearchParams(location.search).get('player') ?? 1} `; // One browser can seat two players.
export const client = createParadoxClient({ nodes, network, store: createWebStore(localStorage, `${prefix}outbox `) });
export const mint = mintOf(client.network, config.mint);

/** Signs in with a wallet app. Without one it uses a key in the browser's storage, which is good only for play money. */
export async function signIn (/** @type {import('@phantom-paradox/client').StandardWallet | undefined} */ app) {
  const seed = () => decodeHex(localStorage[`${prefix}seed`] ??= encodeHex(crypto.getRandomValues(new Uint8Array(32))));
  const signer = app ? await connectWallet(app) : createKeypairSigner(seed());
  const pass = `${prefix}pass ${signer.address}`;
  if (!(Date.parse(localStorage[pass]?.split(' ')[1]) > Date.now() + 3_600_000)) {
    const until = new Date(Date.now() + 12 * 3_600_000).toISOString();
    const text = config.signIn + until;
    localStorage[pass] = `${signer.address} ${until} ${encodeHex(await signer.sign({ text, message: new TextEncoder().encode(text) }))}`;
  }

  async function post (/** @type {string} */ action, body = {}) {
    const request = { method: 'POST', headers: { authorization: localStorage[pass] }, body: JSON.stringify(body) };
    const response = await fetch(action, { ...request, signal: AbortSignal.timeout(30_000) });
    if (!response.ok) throw new Error(await response.text());
    return response.json();
  }

  /** Runs before each stake and bid. It asks the wallet only if something is missing. */
  const prepare = (/** @type {bigint} */ amount, /** @type {(step: string) => void} */ onStep) => client.ensureCanPay({
    signer, amount, onStep, mint: mint.mint, topUp: config.limit, fund: amount > BigInt(config.stake) ? undefined : () => post('gift'),
    feePayer: { address: config.sponsor, signTransaction: async (bytes) => Uint8Array.from(await post('sponsor', [...bytes])) },
    session: { key, maxVolume: amount + parseAmount(config.limit, mint), actions: ['pay', 'buy', 'cancel'], lifetime: 86_400 },
  }, { signal: AbortSignal.timeout(300_000) });

  return { signer, post, prepare };
}
