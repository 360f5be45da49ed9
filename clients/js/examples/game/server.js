// The game's server. It runs in the directory that has its keys and its state, and only one may run there.
import { readFile } from 'node:fs/promises';
import { createServer } from 'node:http';
import { json } from 'node:stream/consumers';

import { decodeHex, parseKey, verifySignature } from '@phantom-paradox/core';

import { bid, conclude, list } from './auction.js';
import { NETWORK, NODES, client, gift, mint, netting, payDebt, sessionKey, studio } from './bank.js';
import { advanceMatches, move, play, stake, tableOf } from './match.js';
import { pursue, state } from './state.js';

const { PORT = '4040', ORIGIN = `http://127.0.0.1:${PORT}`, SPONSOR = '', SPONSOR_URL = '', LIMIT = '10', AUCTION = '30' } = process.env;
export const config = {
  nodes: NODES.split(','), network: await readFile(NETWORK, 'utf8'), sponsor: SPONSOR, key: sessionKey.address, studio: studio.address,
  mint, stake: `${stake}`, limit: LIMIT, duration: Number(AUCTION), signIn: `Sign in to ${ORIGIN} on ${client.network.hash} until `,
};

/** Returns the wallet that has signed a pass. A pass names this site and lasts at most a day, so the server stores none. */
function walletOf (pass = '') {
  const [wallet, until, signature] = pass.split(' ');
  const left = Date.parse(until) - Date.now();
  const text = Buffer.from(config.signIn + until);
  if (left > 0 && left < 86_400_000 && verifySignature(parseKey(wallet), text, decodeHex(signature))) return wallet;
  throw new Error('Reload the page to sign in.');
}

export function view (/** @type {string} */ wallet) {
  const news = state.news.find((n) => n.wallet === wallet)?.text ?? '';
  const owed = state.debts.filter((debt) => debt.to === wallet && debt.item).length;
  return { ...tableOf(wallet), news, owed, auctions: state.auctions, netting: netting() };
}

async function sponsor (/** @type {string} */ _wallet, /** @type {number[]} */ transaction) {
  const body = Uint8Array.of(...transaction);
  const response = await fetch(SPONSOR_URL, { method: 'POST', body, signal: AbortSignal.timeout(10_000) });
  if (!response.ok) throw new Error(await response.text());
  return [...new Uint8Array(await response.arrayBuffer())];
}

/** @type {Map<string, (wallet: string, body: any) => unknown>} */
const actions = new Map(Object.entries({ view, sponsor, gift, play, move, list, bid }));
const types = new Map([['html', 'text/html'], ['css', 'text/css'], ['js', 'text/javascript']]);

/** Returns the type and the body of an answer. */
async function answer (/** @type {import('node:http').IncomingMessage} */ request) {
  const path = new URL(request.url ?? '', ORIGIN).pathname.slice(1) || 'index.html';
  if (path === 'config') return ['application/json', JSON.stringify(config)];

  const action = actions.get(path);
  if (action) {
    if (!(Number(request.headers['content-length']) <= 8192)) throw new Error('Send at most 8,192 bytes.');
    return ['application/json', JSON.stringify(await action(walletOf(request.headers.authorization), await json(request)) ?? null)];
  }

  // The page, and the packages of its import map. No path can leave their directories.
  const [, module, file, type] = /^(?:(@(?:phantom-paradox|noble)\/\w+)\/)?(\w[\w/-]*\.(html|css|js))$/.exec(path) ?? [];
  const content = file && await readFile(new URL(file, import.meta.resolve(module ?? './page/'))).catch(() => undefined);
  if (!content) throw new Error('There is no such page.');
  return [types.get(type), content];
}

createServer({ requestTimeout: 10_000 }, (request, response) => answer(request).then(
  ([type, body]) => response.writeHead(200, { 'content-type': `${type}`, 'x-frame-options': 'deny' }).end(body),
  (error) => response.writeHead(400, { 'content-type': 'text/plain' }).end(error.message),
)).listen(Number(PORT), '127.0.0.1', () => {
  console.log(ORIGIN);
  setInterval(() => {
    advanceMatches();
    for (const debt of state.debts) pursue(debt.id, (options) => payDebt(debt, options));
    for (const auction of state.auctions.filter((a) => Date.now() > a.ends)) pursue(auction.id, (options) => conclude(auction, options));
  }, 200);
});
