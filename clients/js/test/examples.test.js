// The examples against a network of real processes: a game server, a bot, and a page in headless Chromium.
import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { readFile } from 'node:fs/promises';
import { createServer } from 'node:http';
import { extname, join } from 'node:path';
import { after, before, test } from 'node:test';
import { fileURLToPath } from 'node:url';

import { createMemoryStore, createParadoxClient } from '@phantom-paradox/client';
import { chromium } from 'playwright-core';

import { addWallet } from './ghost.js';
import { deadline, startNetwork } from './network.js';

const bounded = { timeout: 2 * deadline };
const root = fileURLToPath(new URL('..', import.meta.url));
const until = () => AbortSignal.timeout(deadline);

let net, client;

before(async () => {
  net = await startNetwork();
  client = createParadoxClient({ nodes: net.nodes, network: net.file, store: createMemoryStore() });
}, bounded);
after(() => net?.stop(), bounded);

const tusd = (state) => state.entries.find((e) => e.symbol === 'TUSD')?.balance ?? 0n;

/** Asks for a wallet until it is as wanted. */
async function walletUntil (key, wanted) {
  const signal = until();
  for (;;) {
    const state = await client.wallet(key, { signal });
    if (wanted(state)) return state;
  }
}

/** A wallet whose deposit the network has counted. */
async function counted (name, amount) {
  const wallet = await net.fundedWallet(name, amount);
  await walletUntil(wallet.signer.address, (state) => state.entries.length > 0);
  return wallet;
}

/** Runs an example, and gives what it says line by line. */
function example (t, file, env) {
  const child = spawn(process.execPath, [join(root, 'examples', file)], {
    env: { ...process.env, NODES: net.nodes.join(','), NETWORK: join(net.home, 'network.json'), ...env }, stdio: ['ignore', 'pipe', 'pipe'],
  });
  let said = '';
  const waiting = new Set();
  const hear = (text) => { said += text; for (const look of waiting) look(); };
  child.stdout.setEncoding('utf8').on('data', hear);
  child.stderr.setEncoding('utf8').on('data', hear);
  const ended = new Promise((resolve) => child.once('exit', (code) => { hear(`\n(ended with ${code})`); resolve(code); }));
  t.after(async () => { child.kill('SIGKILL'); await ended; });
  const says = (pattern) => new Promise((resolve, reject) => {
    const timer = setTimeout(() => done(() => reject(new Error(`${file} never says ${pattern}:\n${said}`))), deadline);
    const done = (end) => { clearTimeout(timer); waiting.delete(look); end(); };
    const look = () => {
      const match = pattern.exec(said);
      if (match) done(() => resolve(match));
      else if (said.includes('(ended with')) done(() => reject(new Error(`${file} ended:\n${said}`)));
    };
    waiting.add(look);
    look();
  });
  return { says, stop: async () => { child.kill('SIGINT'); return ended; } };
}

test('a game server pays a prize once', bounded, async (t) => {
  const treasury = await counted('treasury', 50);
  const player = await counted('player', 1);
  const key = join(net.directory, 'server.json');
  await net.paradox('wallet', 'new', '--key', key);
  const { readKeypairFile } = await import('@phantom-paradox/client/node');
  const server = await readKeypairFile(key);
  const opened = await client.openSession({ signer: treasury.signer, key: server.address, mint: 'TUSD', maxVolume: '10', actions: ['pay'] });
  await client.waitFor(opened.id, 'settled', { signal: until() });

  const env = { SESSION_KEY: key, TREASURY: treasury.signer.address, OUTBOX: join(net.directory, 'outbox-game') };
  const ask = async (address) => (await fetch(`${address}/prizes`, { method: 'POST', body: JSON.stringify({ match: '17', player: player.signer.address }), signal: until() })).json();
  const game = example(t, 'game-server/server.js', env);
  const [, address] = await game.says(/listening on (\S+)/);
  const first = await ask(address);
  assert.match(first.id ?? JSON.stringify(first), /^bafkrei/);
  assert.equal((await ask(address)).id, first.id);
  await client.waitFor(first.id, 'settled', { signal: until() });
  await game.stop();

  const restarted = example(t, 'game-server/server.js', env);
  const [, again] = await restarted.says(/listening on (\S+)/);
  assert.equal((await ask(again)).id, first.id, 'after a restart too');
  const told = await (await fetch(`${again}/prizes/17`, { signal: until() })).json();
  assert.equal(told.state, 'settled', told.says);
  assert.equal(tusd(await client.wallet(player.signer.address)), 3_500_000n);
});

test('a bot buys what it wants and no more', bounded, async (t) => {
  const seller = await counted('seller', 1);
  const buyer = await counted('buyer', 20);
  for (const [item, amount] of [['sword', '9'], ['castle', '11']]) {
    const issued = await client.issue({ signer: seller.signer, item });
    await client.waitFor(issued.id, 'settled', { signal: until() });
    await client.ask({ signer: seller.signer, item, mint: 'TUSD', amount, reference: crypto.randomUUID() });
  }
  const bot = example(t, 'bot/bot.js', { KEY: buyer.file, ISSUER: seller.signer.address, OUTBOX: join(net.directory, 'outbox-bot') });
  await bot.says(/bought \S+\/sword in height/);
  assert.equal(await bot.stop(), 0);
  const state = await client.wallet(buyer.signer.address);
  assert.deepEqual(state.items, [`${seller.signer.address}/sword`]);
  assert.equal(tusd(await walletUntil(seller.signer.address, (s) => tusd(s) >= 10_000_000n)), 10_000_000n);
});

const types = { '.html': 'text/html', '.js': 'text/javascript', '.json': 'application/json' };

/** Serves clients/js as files, and the network file beside the page. */
async function serve (t) {
  const server = createServer(async (request, response) => {
    const path = new URL(request.url, 'http://here').pathname;
    try {
      const file = path === '/examples/dapp/network.json' ? join(net.home, 'network.json') : join(root, path);
      const content = await readFile(file);
      response.writeHead(200, { 'content-type': types[extname(file)] ?? 'text/plain' }).end(content);
    } catch {
      response.writeHead(404).end();
    }
  });
  await new Promise((resolve) => server.listen(0, '127.0.0.1', resolve));
  t.after(() => { server.closeAllConnections(); server.close(); });
  return `http://127.0.0.1:${server.address().port}`;
}

test('a page pays with a wallet', bounded, async (t) => {
  const payer = await counted('payer', 5);
  const payee = await counted('payee', 1);
  const address = await serve(t);
  const browser = await chromium.launch({ executablePath: process.env.CHROMIUM ?? '/usr/bin/chromium', timeout: deadline, args: ['--no-sandbox', '--disable-gpu', '--no-first-run', '--disable-background-networking'] });
  t.after(() => browser.close());
  const page = await browser.newPage();
  page.setDefaultTimeout(deadline);
  const errors = [];
  page.on('pageerror', (error) => errors.push(String(error)));
  await addWallet(page, payer.file);

  await page.goto(`${address}/examples/dapp/index.html?${net.nodes.map((n) => `node=${encodeURIComponent(n)}`).join('&')}`);
  await page.getByRole('button', { name: 'Connect Ghost' }).click();
  await page.waitForFunction(() => document.getElementById('balance').textContent.includes('5000000'));
  await page.getByLabel('To').fill(payee.signer.address);
  await page.getByLabel('Amount').fill('1.5');

  await page.evaluate(() => { window.ghostAlters = true; });
  await page.getByRole('button', { name: 'Pay' }).click();
  await page.waitForFunction(() => /signed other bytes/.test(document.getElementById('progress').textContent));

  await page.evaluate(() => { window.ghostAlters = false; });
  await page.getByRole('button', { name: 'Pay' }).click();
  await page.waitForFunction(() => /It is settled/.test(document.getElementById('progress').textContent));
  assert.equal(tusd(await client.wallet(payee.signer.address)), 2_500_000n, 'paid once');

  await page.reload();
  await page.getByRole('button', { name: 'Connect Ghost' }).click();
  await page.getByRole('button', { name: 'Pay' }).click();
  await page.locator('#progress', { hasText: /It is settled.*earlier payment/ }).waitFor();
  assert.equal(tusd(await client.wallet(payee.signer.address)), 2_500_000n, 'an unchanged form pays nothing more');

  await page.getByLabel('Amount').fill('1.5');
  await page.getByRole('button', { name: 'Pay' }).click();
  await walletUntil(payee.signer.address, (state) => tusd(state) === 4_000_000n);
  assert.deepEqual(errors, []);
});
