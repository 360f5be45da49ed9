// MetaMask's Solana snap (MIT-0 or Apache-2.0) and its Wallet Standard layer (ISC), with this file in the place of
// the extension and of MetaMask's servers. The snap's only way out is the `fetch` below, which stays on this machine.
import { randomUUID } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { runInNewContext } from 'node:vm';

import { createKeypairSigner, encodeHex, keyBytes } from '@phantom-paradox/core';
import { build } from 'esbuild';

const bundle = readFileSync(new URL('node_modules/@metamask/solana-wallet-snap/dist/bundle.js', import.meta.url), 'utf8');

/**
 * Returns a `fetch` for which one cluster is a chain on this machine. The security scan fails on all other clusters,
 * as a simulation would where the vault does not exist.
 */
const servers = ({ cluster, rpc }) => async (url, { body } = {}) => {
  if (String(url).endsWith('/message/scan')) {
    return Response.json({ status: JSON.parse(body).chain === cluster ? 'SUCCESS' : 'ERROR' });
  }
  if (cluster !== undefined && new URL(url).hostname.includes(cluster)) {
    return fetch(rpc, { method: 'POST', headers: { 'content-type': 'application/json' }, body });
  }
  return new Response('', { status: 404 });
};

/** Returns the snap's methods of state. A key is a path with dots. */
function storage () {
  let state = {};
  return {
    snap_manageState: ({ newState }) => { state = newState; },
    snap_getState: ({ key }) => (key?.split('.') ?? []).reduce((part, name) => part?.[name], state),
    snap_setState: ({ key, value }) => {
      const path = key.split('.');
      path.slice(0, -1).reduce((part, name) => (part[name] ??= {}), state)[path.at(-1)] = value;
    },
  };
}

/** Returns the snap's methods of dialogs. The person waits for the scan, and confirms unless the button is disabled. */
function dialogs () {
  let answer;
  let decide;
  const show = ({ ui, context }) => {
    if (context?.scanFetchStatus !== 'fetching') decide(!JSON.stringify(ui).includes('"disabled":true'));
  };
  return {
    snap_createInterface: (shown) => {
      answer = new Promise((resolve) => { decide = resolve; });
      show(shown);
      return 'dialog';
    },
    snap_updateInterface: show,
    snap_dialog: () => answer,
  };
}

/** Loads the snap with a key, and returns the function that calls its keyring. */
function loadSnap (seed, chain) {
  const publicKey = `0x00${encodeHex(keyBytes(createKeypairSigner(seed).address))}`;
  const methods = {
    ...storage(),
    ...dialogs(),
    snap_listEntropySources: () => [{ id: 'seed', primary: true }],
    snap_getBip32Entropy: () => ({ privateKey: `0x${encodeHex(seed)}`, publicKey }),
    snap_getPreferences: () => ({ locale: 'en', currency: 'usd', useSecurityAlerts: true, simulateOnChainActions: true }),
    snap_getClientStatus: () => ({ locked: false, active: false }),
    snap_getWebSockets: () => [],
  };

  const module = {};
  runInNewContext(bundle, {
    module,
    snap: { request: async ({ method, params }) => await methods[method]?.(params) ?? null },
    fetch: servers(chain),
    isSecureContext: true,
    AbortController, ArrayBuffer, TextDecoder, TextEncoder, URL, URLSearchParams, Uint8Array,
    atob, btoa, clearTimeout, crypto, setTimeout,
  });
  return (method, params) =>
    module.exports.onKeyringRequest({ origin: 'metamask', request: { jsonrpc: '2.0', id: 1, method, params } });
}

/** Runs in the page, as the extension's Multichain API. It grants each scope that is asked for. */
function multichainClient (address) {
  let session;
  return {
    onNotification: () => () => {},
    getSession: async () => session,
    createSession: async ({ optionalScopes }) => {
      const granted = Object.keys(optionalScopes).map((scope) => [scope, { accounts: [`${scope}:${address}`] }]);
      session = { sessionScopes: { ...session?.sessionScopes, ...Object.fromEntries(granted) } };
      return session;
    },
    invokeMethod: (call) => window.askSnap({ ...call, origin: location.origin }),
  };
}

/** Gives a page MetaMask with the key of a seed. It returns the list of the methods that the page calls, which grows. */
export async function addMetaMask (page, seed, chain = {}) {
  const keyring = loadSnap(seed, chain);
  const account = await keyring('keyring_createAccount', { options: {} });
  const calls = [];
  await page.exposeFunction('askSnap', async (call) => {
    calls.push(call.request.method);
    const answer = await keyring('keyring_submitRequest', { id: randomUUID(), account: account.id, ...call })
      .catch((error) => Promise.reject(new Error(error.message)));
    return answer.result;
  });

  const contents = `
    import { registerSolanaWalletStandard } from '@metamask/solana-wallet-standard';
    import { Buffer } from 'buffer';
    window.Buffer = Buffer;
    registerSolanaWalletStandard({ client: (${multichainClient})('${account.address}') });`;
  const stdin = { contents, resolveDir: fileURLToPath(new URL('.', import.meta.url)) };
  const { outputFiles } = await build({ stdin, bundle: true, write: false });
  await page.addInitScript(outputFiles[0].text);
  return calls;
}
