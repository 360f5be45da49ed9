// A client whose network file has another fee than the network, or than its own earlier calls.
import assert from 'node:assert/strict';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';

import { createMemoryStore } from '@phantom-paradox/client';
import { createFileStore } from '@phantom-paradox/client/node';
import * as core from '@phantom-paradox/core';

import { buyOf, lotData, offerData } from '../dist/bidlinks.js';
import { attemptOf, isAmong } from '../dist/records.js';
import { file, json, mint, network, signerOf } from './fake.js';
import { feeScenarios, reportRate } from './fees.js';
import { fileAt, standingWorld } from './standing.js';
import { createTableStore } from './table.js';

const [ann, shop, key, spare] = ['ann', 'shop', 'key', 'spare'].map(signerOf);
const order = { to: shop.address, mint: mint.symbol, amount: '1' };

for (const [name, scenario] of Object.entries(feeScenarios)) {
  test(name, async (t) => {
    const directory = mkdtempSync(join(tmpdir(), 'paradox-fees-'));
    t.after(() => rmSync(directory, { recursive: true }));
    for (const store of [createMemoryStore(), createTableStore(), createFileStore(directory)]) await scenario(store);
  });
}

test('a refused fee names the remedy, and bans no node', async () => {
  const { ledger, device } = standingWorld();
  const client = device(createMemoryStore(), fileAt(30));
  ledger.admit = () => ({ code: 'bad_fee', detail: 'must be exactly 1000' });

  await assert.rejects(client.pay({ signer: ann, ...order, reference: 'order' }), /bad_fee.*paradox network update/);
  assert.equal(client.nodes()[0].banned, false);
});

test('another key takes over a barred reference across a new file', async () => {
  const { ledger, device } = standingWorld();
  const store = createMemoryStore();
  const wish = { from: ann.address, ...order, reference: 'match' };
  await assert.rejects(device(store).pay({ ...wish, signer: key }), /unknown_session/);

  await device().openSession({ signer: ann, key: spare, mint: mint.symbol, maxVolume: '2', actions: ['pay'] });
  reportRate(ledger, 30);
  await device(store, fileAt(30)).pay({ ...wish, signer: spare });
  assert.deepEqual(ledger.settled('pay').map(({ signer, fee }) => [signer, fee]), [[spare.address, 3000n]]);
});

test('a payment that 0.10.0 has left without a reference stops an equal one at another fee', async () => {
  const { ledger, device } = standingWorld();
  const store = createMemoryStore();
  const old = await core.signIntent(network, ann, core.createPayIntent(network, { ...order, from: ann.address, nonce: 1n, created: BigInt(ledger.now) }));
  await store.set({ reference: 'drawn', wish: 'pay', named: false, known: false, ...attemptOf(network, old) });
  ledger.admit(old);

  const job = device(store, fileAt(30)).pay({ signer: ann, ...order, reference: 'job' });
  await assert.rejects(job, { code: core.PARADOX_ERROR__CLIENT__UNFINISHED });
  assert.equal(ledger.settled('pay').length, 1);
});

test('a signature that its record has left out is known at another fee', () => {
  const [first, later] = [[file, 1n], [fileAt(30), 5n]].map(([f, created]) => core.createPayIntent(core.networkOf(f), { ...order, from: ann.address, nonce: 1n, created }));
  assert.deepEqual([isAmong(network, [first], later, [5]), isAmong(network, [first], later, [6])], [true, false]);
});

test('a shop with an old file finds, lists and refunds a payment at the new fee', async () => {
  const { ledger, client, device } = standingWorld();
  ledger.network = () => json({ name: file.name, hash: network.hash, fee_bps: 30, mints: file.mints, max_age: file.maxAge });
  const { id } = await device(createMemoryStore(), fileAt(30)).pay({ signer: ann, ...order, memo: 'order 7', reference: 'order' });
  ledger.wallet = () => json({ history: [{ id, kind: 'pay', direction: 'in', memo: 'order 7', state: 'settled' }] });

  assert.equal((await client.findPayment({ ...order, reference: 'order 7' }))?.id, id);
  assert.deepEqual((await Array.fromAsync(client.payments({ to: shop.address }))).map(({ intent }) => intent.fee), [3000n]);
  assert.equal((await client.refund(id, { signer: shop })).signed.to, ann.address);
  assert.equal(client.nodes()[0].banned, false);
});

test("a bid's link is read at each rate of the file, and is over once its rate has ended", async () => {
  const { ledger, client, device } = standingWorld();
  const updated = device(createMemoryStore(), fileAt(30));
  const now = BigInt(ledger.now);
  const item = `${shop.address}/axe`;
  const terms = { seller: shop.address, item, mint: mint.mint, least: 10_000n, step: 1n, opened: now, ends: now, expires: now + 600n, nonce: 9n, tries: 1 };
  const offer = { bidder: ann.address, signer: ann.address, amount: 10_000n, placed: now, nonce: 9n };
  const [old, recent] = await Promise.all([client, updated].map(async ({ network: rules }) => {
    const { sig } = await core.signIntent(rules, ann, buyOf(rules, terms, offer, 0));
    return `#bid:${lotData(rules, terms, '')}${offerData(offer, [sig])}`;
  }));

  assert.deepEqual([old, recent].map((link) => updated.readBid(link).buys[0].fee), [10n, 30n]);
  assert.throws(() => client.readBid(recent), /paradox network update/);

  const handle = ledger.handle.bind(ledger);
  ledger.handle = (path, init) => (path.startsWith('/api/items/') ? json({ item, owner: shop.address }) : handle(path, init));
  assert.deepEqual([(await updated.bidStatus(old)).state, (await updated.bidStatus(recent)).state], ['over', 'open']);
});
