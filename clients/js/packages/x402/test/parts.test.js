// The parts that need no network. test/x402.test.js of the workspace has the rules, on a real one.
import assert from 'node:assert/strict';
import { createHash } from 'node:crypto';
import { mkdtempSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';

import { ED25519_TORSION_SUBGROUP } from '@noble/curves/ed25519.js';
import { createKeypairSigner, createPayIntent, intentId, intentToJson, isSmallOrder, keyFromBytes, networkOf, parseNetworkFile, signIntent } from '@phantom-paradox/core';
import { createMemoryStore } from '@phantom-paradox/client';
import { PaymentError, createMemorySellerStore, createPayer, createSeller, openSellerStore } from '@phantom-paradox/x402';

import { load, unhex } from '../../core/test/vectors.js';
import { Funds } from '../dist/funds.js';
import { Link } from '../dist/link.js';
import { hasSmallOrder, remembering, verifyNatively } from '../dist/signature.js';
import { VoidWatch } from '../dist/voids.js';
import { decodeHeader, memoOf, readPayment } from '../dist/wire.js';

const vector = load('docs/spec/vectors/confirmation.json');
const signer = createKeypairSigner(new Uint8Array(32).fill(1));
const payee = createKeypairSigner(new Uint8Array(32).fill(2)).address;
const file = parseNetworkFile(JSON.stringify({ ...vector.network, code_hash: payee, cluster: payee })); // a file may not have the vector's zeros
const network = networkOf(file);

function temporary (t) {
  const directory = mkdtempSync(join(tmpdir(), 'paradox-x402-'));
  t.after(() => rmSync(directory, { recursive: true }));
  return directory;
}

test('the native verifier has the rule of the network on crafted signatures', () => {
  const { cases } = load('intent/testdata/speccheck.json');
  assert.equal(cases.length, 12);
  for (const c of cases) assert.equal(verifyNatively(keyFromBytes(unhex(c.public)), unhex(c.message), unhex(c.sig)), c.strict, c.name);
});

test('the table of small orders agrees with the curve, in every encoding', () => {
  const beyondThePrime = Array.from({ length: 19 }, (_, k) => `${(0xed + k).toString(16)}${'ff'.repeat(30)}7f`);
  for (const point of [...ED25519_TORSION_SUBGROUP, ...beyondThePrime].map(unhex).flatMap((p) => [p, p.with(31, p[31] ^ 0x80)])) {
    assert.equal(hasSmallOrder(point), isSmallOrder(keyFromBytes(point)), Buffer.from(point).toString('hex'));
  }
});

test('a valid signature is checked once, and vouches for no other', async () => {
  let checks = 0;
  const verify = remembering((...args) => ++checks && verifyNatively(...args));
  const message = Uint8Array.of(1);
  const signature = await signer.sign({ message });
  assert.deepEqual([verify(signer.address, message, signature), verify(signer.address, message, signature), checks], [true, true, 1]);
  for (const wrong of [[payee, message, signature], [signer.address, Uint8Array.of(2), signature], [signer.address, message, signature.toReversed()]]) {
    assert.deepEqual([verify(...wrong), verify(...wrong)], [false, false]);
  }
});

test('a payment that begins and ends while a wallet is read counts against that reading', async () => {
  const link = new Link({ nodes: ['http://127.0.0.1:1'], network: file });
  const funds = new Funds(link, ['pay']);
  const answers = [];
  funds.read = () => new Promise((resolve) => answers.push(resolve));
  const charge = { from: signer.address, signer: signer.address, mint: network.mints[0].mint, cost: 10n };
  const [slow, quick] = [funds.reserve(charge, 60, 0), funds.reserve(charge, 60, 0)];
  answers[1]({ funds: 10n });
  (await quick)();
  answers[0]({ funds: 10n });
  await assert.rejects(slow, { code: 'insufficient_funds' });
});

/** Returns funds on a network with prompt_sessions whose node gives these sessions in turn, and a charge of their key. */
function fundsOfSessions (...sessions) {
  const clock = { now: Date.now, sleep: () => new Promise((resolve) => setImmediate(resolve)) };
  const funds = new Funds(new Link({ nodes: ['http://127.0.0.1:1'], network: { ...file, params: { ...file.params, prompt_sessions: 1 } }, clock }), ['pay']);
  const seen = { readings: 0 };
  funds.read = async () => ({ funds: 10n, session: sessions[seen.readings++] });
  return { seen, reserve: () => funds.reserve({ from: signer.address, signer: payee, mint: network.mints[0].mint, cost: 10n }, 60, 0) };
}

test('a session that the node lacks is waited for, and one with a confirmed revoke is refused', async () => {
  const session = { maxVolume: 10n, used: 0n, expires: 2 ** 40, actions: ['pay'], revoke: '' };
  const late = fundsOfSessions(undefined, undefined, session);
  (await late.reserve())();
  assert.equal(late.seen.readings, 3);
  await assert.rejects(fundsOfSessions({ ...session, revoke: 'confirmed' }).reserve(), { code: 'unknown_session' });
});

test('a pending revoke stops a key only with prompt_sessions', async () => {
  const session = { maxVolume: 10n, used: 0n, expires: 2 ** 40, actions: ['pay'], revoke: 'pending' };
  await assert.rejects(fundsOfSessions(session).reserve(), { code: 'unknown_session' });

  const plain = new Funds(new Link({ nodes: ['http://127.0.0.1:1'], network: file }), ['pay']);
  plain.read = async () => ({ funds: 10n, session });
  (await plain.reserve({ from: signer.address, signer: payee, mint: network.mints[0].mint, cost: 10n }, 60, 0))();
});

test('of a flood of payments without a session, only eight are read again', async () => {
  const { seen, reserve } = fundsOfSessions();
  await Promise.all(Array.from({ length: 100 }, () => assert.rejects(reserve(), { code: 'unknown_session' })));
  assert.equal(seen.readings, 100 + 8 * 5);
});

/** Watches one sale of height 7 at two nodes. Each round has the views of the nodes that answer, and the best status. It returns the reported ids. */
async function voidsAfter (...rounds) {
  const link = new Link({ nodes: ['http://127.0.0.1:1', 'http://127.0.0.1:2'], network: file });
  const reported = [];
  const watch = new VoidWatch(link, ({ id }) => reported.push(id));
  watch.add({ id: 'sale', intent: {} }, { height: 7n, generation: 0 });
  for (const [views, status] of rounds) {
    link.nodes.askAll = async () => views.map((answer) => ({ answer }));
    link.status = async () => status;
    await watch.check();
  }
  return reported;
}

const [hiding, honest] = [{ settled: 7, generation: 0 }, { settled: 7, generation: 1 }];

test('a node cannot hide a void while another is silent', async () => {
  assert.deepEqual(await voidsAfter([[hiding]], [[hiding, honest], { state: 'pending' }]), ['sale']);
});

test('a node cannot hide a void with the old confirmation', async () => {
  const old = { state: 'pending', confirmed: { height: 7n, generation: 0 } };
  assert.deepEqual(await voidsAfter([[hiding, honest], old], [[hiding, honest], { state: 'pending' }]), ['sale']);
});

test('the memo is that of the specification', () => {
  assert.equal(memoOf('A'.repeat(22), 'A'.repeat(43)), 'x402 z2Kg1cuhBSvWdf1xVyAa1tX8_w4dh8aBikv4TKQ8_-A');
});

test('a damaged header is refused with a reason, or is the same payment', async () => {
  const [realm, secret] = ['r'.repeat(22), 's'.repeat(43)];
  const intent = createPayIntent(network, { from: signer.address, to: payee, mint: network.mints[0].mint, amount: 1000n, nonce: 1n, created: 1_800_000_000n, memo: memoOf(realm, secret) });
  const good = Buffer.from(`{"payload":{"intent":${intentToJson(network, await signIntent(network, signer, intent))},"secret":"${secret}"}}`);
  const read = (bytes) => readPayment(network, realm, decodeHeader(bytes.toString('base64'))?.payload).id;
  assert.equal(read(good), intentId(network, intent));

  for (let k = 0; k < 2000; k++) {
    const random = createHash('sha256').update(`${process.env.SEED ?? 1} ${k}`).digest();
    const at = random.readUInt16LE() % good.length;
    const bad = Buffer.concat([good.subarray(0, at), Buffer.from('{}[]",:0-9eA\\\0'[random[2] % 14]), good.subarray(at + (random[3] % 3))]);
    let id;
    try {
      id = read(bad);
    } catch (error) {
      assert.ok(error instanceof PaymentError && error.message.length < 400, `${bad}: ${error.stack}`);
      continue;
    }
    assert.equal(id, intentId(network, intent), `${bad}`);
  }
});

for (const [kind, open] of Object.entries({ memory: createMemorySellerStore, directory: (t) => openSellerStore(temporary(t)) })) {
  test(`a store in ${kind} writes a record once, and deletes it after its time`, async (t) => {
    const store = await open(t);
    const added = await Promise.all([0, 1, 2, 3].map((k) => store.add('100.babc.run', Uint8Array.of(k))));
    assert.equal(added.filter(Boolean).length, 1);
    await store.sweep(100);
    assert.deepEqual([...await store.get('100.babc.run')], [added.indexOf(true)]);
    await store.sweep(101);
    assert.equal(await store.get('100.babc.run'), undefined);
  });
}

test('a directory has one realm, and keeps the files of others', async (t) => {
  const directory = temporary(t);
  const [one, two] = await Promise.all([openSellerStore(directory), openSellerStore(directory)]);
  assert.equal(one.realm, two.realm);
  assert.notEqual(createMemorySellerStore().realm, createMemorySellerStore().realm);

  writeFileSync(join(directory, '2026.txt'), '');
  await one.sweep(1e10);
  assert.deepEqual(readdirSync(directory).sort(), ['2026.txt', 'realm']);
  writeFileSync(join(directory, 'realm'), '');
  await assert.rejects(openSellerStore(directory), /realm is damaged/);
});

test('both sides refuse a network without a window, and the payer a missing store, a malformed offer and one without its fetch', async () => {
  const config = { nodes: ['http://127.0.0.1:1'], fetch: () => assert.fail('a node is asked'), signer, payTo: payee, store: undefined };
  const plain = { ...file, params: { ...file.params, slice_ms: undefined } };
  assert.throws(() => createPayer({ ...config, network: plain }), /needs a network with a window.*--window/);
  await assert.rejects(createSeller({ ...config, network: plain }), /needs a network with a window/);

  assert.throws(() => createPayer({ ...config, network: file }), /createPayer\(\{ \.\.\.config, store: /);
  const payer = createPayer({ ...config, network: file, store: createMemoryStore() });
  const offer = { network: payer.network, asset: network.mints[0].mint, amount: '1', payTo: payee, maxTimeoutSeconds: 60, extra: { realm: 'r'.repeat(22) } };
  for (const change of [{ network: 'paradox:other' }, { asset: network.mints[0].symbol }, { amount: '1.5' }, { maxTimeoutSeconds: 'x' }, { extra: undefined }]) {
    await assert.rejects(payer.scheme.createPaymentPayload(2, { ...offer, ...change }), { code: 'invalid_offer' }, JSON.stringify(change));
  }
  await assert.rejects(payer.scheme.createPaymentPayload(2, offer), { code: 'missing_fetch' });
});

test("the payer's fetch refuses a reference that its header would round", async () => {
  const payer = createPayer({ nodes: ['http://127.0.0.1:1'], fetch: () => assert.fail('a request has left'), signer, network: file, store: createMemoryStore() });
  const id = JSON.parse('1326512348761620481');
  for (const headers of [{ 'Paradox-Reference': id }, [['paradox-reference', id]], { 'Paradox-Reference': undefined }]) {
    await assert.rejects(payer.fetch('http://127.0.0.1:1/report', { headers }), /a safe integer.*whether its printed text is paid/);
  }
});
