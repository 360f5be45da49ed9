// A client whose network file lacks what the network has adopted, or has what it has not.
import assert from 'node:assert/strict';
import { test } from 'node:test';

import { createMemoryStore, createParadoxClient } from '@phantom-paradox/client';
import * as core from '@phantom-paradox/core';

import { load, unhex } from '../../core/test/vectors.js';
import { fakeClock, fakeNodes, file, fileText, json, mint, named, network, problem, signerOf } from './fake.js';

const [ann, ben] = [signerOf('alice'), signerOf('bob')];
const added = load('docs/spec/vectors/amendments.json').adoptions[1].amendment.mint;
const order = { to: ben.address, mint: mint.symbol, amount: '1' };
const unreadable = { code: core.PARADOX_ERROR__CLIENT__UNREADABLE, message: /paradox network update/ };

/** @param {object} mint */
function fileWith (mint) {
  return core.parseNetworkFile(JSON.stringify({ ...JSON.parse(fileText), amendments: [{ height: 1, time: file.time, mint }] }));
}

/** Returns a client of a node that has the added mint, and shows the intents in `moved` in that mint. */
function setup (given = file) {
  const clock = fakeClock();
  const nodes = fakeNodes(['a'], clock);
  const moved = new Set();
  const mints = [...file.mints, added];
  nodes.a.network = () => json({ name: file.name, hash: network.hash, fee_bps: file.feeBps, mints, max_age: file.maxAge });

  /** @type {(name: string, shown: any) => unknown} */
  const move = (_, shown) =>
    moved.has(shown?.id) ? { ...shown, mint: added.mint, intent: { ...shown.intent, mint: added.mint } } : shown;
  /** @type {typeof globalThis.fetch} */
  const fetch = async (url, init) => {
    const response = await nodes.fetch(url, init);
    return json(JSON.parse(await response.text(), move), response.status);
  };
  const client = createParadoxClient({ nodes: nodes.addresses, network: given, store: createMemoryStore(), fetch, clock });
  return { client, node: nodes.a, moved };
}

test('an entry in an added mint is left out', async () => {
  const { client, node } = setup();
  const entries = [added, mint].map((m) => ({ ...m, balance: '1', spendable: '1', requested: '0' }));
  node.wallet = (/** @type {string} */ wallet) => json({ wallet, height: 7, entries, items: [], pending: [] });

  assert.deepEqual((await client.wallet(ben.address)).entries.map((e) => e.symbol), [mint.symbol]);
});

test('a payment in an added mint is neither proven nor unpaid, and hides no other', async () => {
  const { client, node, moved } = setup();
  const [strange, usual] = [await client.pay(named({ signer: ann, ...order, memo: 'order 7' })), await client.pay(named({ signer: ann, ...order }))];
  const history = [strange, usual].map(({ id, signed }) => ({ id, kind: 'pay', direction: 'in', memo: signed.memo }));
  history.forEach(({ id }) => node.settle(id, 8));
  node.wallet = () => json({ history });
  moved.add(strange.id);

  await assert.rejects(client.findPayment({ ...order, reference: 'order 7' }), unreadable);
  await assert.rejects(client.waitFor(strange.id, 'settled'), unreadable);
  await assert.rejects(client.refund(strange.id, { signer: ben }), unreadable);

  const all = client.payments({ to: ben.address })[Symbol.asyncIterator]();
  assert.equal((await all.next()).value.id, usual.id);
  await assert.rejects(all.next(), unreadable);

  const ofMint = await Array.fromAsync(client.payments({ to: ben.address, mint: mint.symbol }));
  assert.deepEqual(ofMint.map(({ id }) => id), [usual.id]);
  assert.equal(client.nodes()[0].banned, false);
});

test('a node that has yet to adopt a mint may refuse it', async () => {
  const { client, node } = setup(fileWith(added));
  node.submit = () => json({ results: [{ code: 'unknown_mint' }] }, 400);

  await assert.rejects(client.pay(named({ signer: ann, ...order, mint: added.symbol })), /unknown_mint/);
  assert.equal(client.nodes()[0].banned, false);
});

test('a node of version 2 may refuse a crafted signature', async () => {
  const [strict, cofactored] = load('docs/spec/vectors/signatures.json');
  const { wire } = strict.cases.find((/** @type {any} */ c, /** @type {number} */ k) => !c.valid && cofactored.cases[k].valid);
  const given = core.parseNetworkFile(JSON.stringify(strict.file));
  const { client, node } = setup(given);
  node.network = () => json({ name: given.name, hash: strict.hash, fee_bps: given.feeBps, max_age: given.maxAge });
  node.submit = () => json({ results: [{ code: 'bad_signature' }] }, 400);

  await assert.rejects(client.send(core.decodeIntent(unhex(wire))), /bad_signature/);
  assert.equal(client.nodes()[0].banned, false);
});

test('no draft of a deposit is asked for with false decimals', async () => {
  for (const [decimals, isDrafted] of [[added.decimals, true], [9, false]]) {
    const { client, node } = setup(fileWith({ ...added, decimals }));
    node.wallet = () => problem(404, 'not_found');

    await assert.rejects(client.deposit({ signer: ann, mint: added.symbol, amount: '1' }));
    assert.equal(node.requests.some((/** @type {string} */ path) => path.includes('/drafts')), isDrafted);
  }
});
