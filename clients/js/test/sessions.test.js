// Sessions on a network with prompt_sessions. No height closes within these tests, so all that they see is only confirmed.
import assert from 'node:assert/strict';
import { after, before, test } from 'node:test';

import { createMemoryStore, createParadoxClient } from '@phantom-paradox/client';
import { createKeypairSigner } from '@phantom-paradox/core';
import { chromium } from 'playwright-core';

import { deadline, startNetwork } from './network.js';
import { Stage } from './x402/stage.js';

const bounded = { timeout: deadline };
const keyOf = (seed) => createKeypairSigner(new Uint8Array(32).fill(seed));

let net, client, till;

before(async () => {
  net = await startNetwork(['--observers', '0', '--window', '10m', '--prompt-sessions']);
  client = clientAt(0);
  till = (await walletOf('till')).signer.address;
}, bounded);

after(() => net?.stop(), bounded);

const clientAt = (k, config) => createParadoxClient({ network: net.file, nodes: [net.nodes[k]], store: createMemoryStore(), pollInterval: 20, ...config });

/** Returns a wallet whose deposit all nodes have counted. */
async function walletOf (name) {
  const wallet = await net.fundedWallet(name, 10);
  for (const node of net.nodes.map((_, k) => clientAt(k))) {
    while ((await node.wallet(wallet.signer.address)).entries.length === 0) await node.clocks();
  }
  return wallet;
}

/** Opens a session, and waits until its key can sign. */
async function open (signer, key, maxVolume) {
  const { id } = await client.openSession({ signer, key: key.address, mint: 'TUSD', maxVolume, actions: ['cancel', 'pay'] });
  return client.waitForSession(id);
}

test('a key pays once at a node that has just refused it, and its wallet can revoke it', bounded, async () => {
  const [{ signer }, key] = [await walletOf('player'), keyOf(1)];
  let opened;
  const behind = clientAt(1, {
    fetch: async (url, init) => {
      const response = await fetch(url, init);
      if (response.status === 422) opened ??= await open(signer, key, '2');
      return response;
    },
  });

  const { id } = await behind.pay({ signer: key, from: signer.address, to: till, mint: 'TUSD', amount: '1', reference: 'stake' });
  const paid = await client.waitFor(id, 'confirmed');
  assert.deepEqual([opened.state, paid.confirmed.height], ['pending', opened.confirmed.height]);

  await client.revokeSession({ signer, key: key.address });
  const listed = (await client.sessions(signer.address)).map((s) => [s.key, s.used, s.confirmed, s.revoke]);
  assert.deepEqual(listed, [[key.address, 1_001_000n, true, 'pending']]);
});

test('a session that replaces an expired one is not taken for one that signs', bounded, async () => {
  const [{ signer, file }, key] = [await walletOf('delegator'), keyOf(2)];
  await net.paradox('wallet', 'delegate', key.address, '1', 'TUSD', '--life', '2s', '--key', file, '--yes');
  while (!(await client.sessions(signer.address)).some((s) => s.expires < Date.now() / 1000)) await client.clocks();

  // The wait ends when it has read the sessions twice.
  const stop = new AbortController();
  let readings = 0;
  const waiting = clientAt(0, {
    fetch: (url, init) => {
      if (url.includes('/api/wallets/') && ++readings === 2) stop.abort();
      return fetch(url, init);
    },
  });
  const { id } = await client.openSession({ signer, key: key.address, mint: 'TUSD', maxVolume: '5', actions: ['pay'] });
  await assert.rejects(waiting.waitForSession(id, { signal: stop.signal }), { name: 'AbortError' });
  assert.deepEqual((await client.sessions(signer.address)).map((s) => [s.maxVolume, s.confirmed]), [[1_000_000n, false]]);
});

for (const [seller, payer] of [['express', 'fetch'], ['fastapi', 'httpx']]) {
  test(`x402: ${payer} pays ${seller} up to the budget of a confirmed session`, bounded, async (t) => {
    const [wallet, agent] = await Promise.all([walletOf(payer), net.fundedWallet(`${payer}-agent`)]);
    const stage = await Stage.open(net, till, { seller, payer }, wallet);
    t.after(() => stage.close());
    await Promise.all([stage.start('seller', { NODE: net.nodes[2] }), stage.start('payer', { KEY: agent.file, NODE: net.nodes[3] })]);

    await open(wallet.signer, agent.signer, 2002n);
    const outcomes = await Promise.all([1, 2, 3].map(() => stage.call('/json')));
    assert.deepEqual(outcomes.map(({ status, code }) => status ?? code).sort(), [200, 200, 'session_volume']);
    assert.deepEqual([stage.runs.length, await stage.charges()], [2, 2]);
  });
}

test('the wallet page opens a session that spends at once, and ends it', bounded, async (t) => {
  const args = ['--disable-gpu', '--no-first-run', '--disable-background-networking', '--no-proxy-server'];
  const browser = await chromium.launch({ executablePath: process.env.CHROMIUM ?? '/usr/bin/chromium', timeout: deadline, args });
  t.after(() => browser.close());
  const page = await browser.newPage();
  const errors = [];
  page.setDefaultTimeout(deadline);
  page.on('pageerror', (error) => errors.push(String(error)));
  const sees = (text) => page.getByText(text).first().waitFor();
  const press = (name) => page.getByRole('button', { name, exact: true }).click();

  await page.goto(`${net.nodes[0]}/wallet`);
  await page.getByRole('button', { name: 'Practice wallet' }).click();
  await press('Get test money');
  await page.locator('#balances .big', { hasText: /^1,000$/ }).first().waitFor();

  const key = keyOf(3);
  await page.getByRole('tab', { name: 'Budgets' }).click();
  await page.fill('#open [name=key]', key.address);
  await page.fill('#open [name=maxVolume]', '2');
  await page.selectOption('#open [name=mint]', { label: 'TUSD' });
  await press('Open the session');
  await sees('The key can spend now.');
  await sees('has spent 0 TUSD of 2 TUSD');

  const { intent } = await client.status((await page.locator('#intents a').first().getAttribute('href')).split('/').pop());
  const payment = { signer: key, from: intent.from, to: till, mint: 'TUSD', amount: '0.5', reference: 'stake' };
  await client.waitFor((await client.pay(payment)).id, 'confirmed');

  await page.fill('#revoke [name=key]', key.address);
  await press('End them');
  await sees('The network takes nothing more from the key');
  assert.deepEqual([(await client.sessions(intent.from)).map((s) => s.revoke), errors], [['pending'], []]);
});
