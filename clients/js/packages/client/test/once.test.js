import assert from 'node:assert/strict';
import { test } from 'node:test';

import { createMemoryStore, createParadoxClient } from '@phantom-paradox/client';
import * as core from '@phantom-paradox/core';

import { load } from '../../core/test/vectors.js';
import { fakeClock, fakeNodes, file, json, mint, named, network, problem, signerOf } from './fake.js';

const alice = signerOf('alice');
const payment = { signer: alice, to: signerOf('bob').address, mint: mint.symbol, amount: '1.5', reference: 'order' };
const uncertain = { code: core.PARADOX_ERROR__CLIENT__UNCERTAIN };
const refusing = (code) => (list) => json({ results: list.map(() => ({ code })) }, 422);

function setup (config) {
  const clock = fakeClock();
  const nodes = fakeNodes(['one'], clock);
  const client = createParadoxClient({ nodes: nodes.addresses, network: file, store: createMemoryStore(), fetch: nodes.fetch, clock, ...config });

  // lose pays a wish whose answer is lost, and returns the signed intent and its record.
  const lose = async (wish) => {
    let signed;
    nodes.one.submit = (list) => { [signed] = list; throw new TypeError('connection reset'); };
    await assert.rejects(client.pay(wish), uncertain);
    delete nodes.one.submit;
    return { signed, ...(await client.outbox())[0] };
  };
  return { clock, node: nodes.one, client, lose };
}

test('a refusal of an intent that was sent before does not make the retry a second payment', async () => {
  for (const [code, error] of [['expired', uncertain], ['no_entry', (e) => e.context.unanimous === false]]) {
    const { client, node, lose } = setup();
    const { id } = await lose(payment);
    node.submit = refusing(code);
    await assert.rejects(client.pay(payment), error);
    delete node.submit;
    assert.equal((await client.pay(payment)).id, id, code);
  }
});

test('an expired intent that the node does not know is signed anew only under its nonce', async () => {
  for (const wish of [{ ...payment, renew: true }, { ...payment, renew: 'unpaid' }]) {
    const { client, node, clock, lose } = setup();
    const first = await lose(wish);
    clock.time += 3_600_000;

    // The node learns of the height that took the first one just as the second one arrives.
    node.floor = 1n;
    node.submit = (list) => {
      assert.equal(list[0].nonce, first.signed.nonce);
      node.intents.set(first.id, first.signed);
      node.settle(first.id, 4);
      return refusing('nonce_used')(list);
    };
    const sent = await client.pay(wish);
    assert.deepEqual([sent.id, sent.state, sent.resumed], [first.id, 'settled', true]);
  }
});

test('a retry gets its payment however late it comes, and however it spells the amount', async () => {
  const { client, node, clock, lose } = setup();
  const first = await lose(payment);
  node.intents.set(first.id, first.signed);
  node.settle(first.id, 4);
  node.floor = 1n;

  for (const later of [1_700_000, 1_800_000, 7 * 86_400_000]) {
    clock.time += later;
    assert.equal((await client.pay({ ...payment, amount: '1.50' })).id, first.id, `${later} ms later`);
  }
});

test('retries outlast an outage that is longer than the lifetime', async () => {
  const { client, node, clock, lose } = setup();
  const first = await lose(payment);
  node.intents.set(first.id, first.signed);
  node.settle(first.id, 4);
  node.floor = 1n;

  node.handle = () => { throw new TypeError('connection refused'); };
  for (let retries = 0; retries < 5; retries++) {
    clock.time += 1_200_000;
    await assert.rejects(client.pay(payment), uncertain);
  }
  delete node.handle;
  assert.equal((await client.pay(payment)).id, first.id);
});

test('a call that outlasts its intent can be repeated', async () => {
  const { client, node, clock } = setup();
  let signed;
  node.submit = (list) => {
    [signed] = list;
    clock.time += 3_600_000;
    throw new TypeError('connection reset');
  };
  await assert.rejects(client.pay(payment), uncertain);
  delete node.submit;
  const [{ id }] = await client.outbox();
  node.intents.set(id, signed);
  node.settle(id, 4);
  node.floor = 1n;

  clock.time += 60_000;
  assert.equal((await client.pay(payment)).id, id);
});

test('nonces that are in use above a gap are passed over', async () => {
  const { client, node } = setup();
  node.nonce = () => json({ wallet: alice.address, floor: '0', next: '1', taken: '01101' });
  const sent = await Promise.all([1, 2, 3].map(() => client.pay(named(payment))));
  assert.deepEqual(sent.map((s) => s.signed.nonce), [1n, 4n, 6n]);
});

test('concurrent payments share lists, and each gets its own answer', async () => {
  const { client, node } = setup();
  const sizes = [];
  const { submit } = node;
  node.submit = async (list) => {
    sizes.push(list.length);
    await new Promise(setImmediate);
    const { results } = await submit.call(node, list).json();
    return json({ results: results.map((r, n) => (list[n].memo === undefined ? r : { code: 'no_entry' })) }, 202);
  };
  await client.pay(payment);
  assert.deepEqual(sizes, [1]);

  const wishes = Array.from({ length: 20 }, (_, n) => (n === 9 ? { ...payment, memo: 'refused' } : payment));
  const ends = await Promise.allSettled(wishes.map((w) => client.pay(named(w))));
  assert.deepEqual(ends.map((e) => e.reason?.context.code), wishes.map((w) => w.memo && 'no_entry'));
  assert.equal(new Set(ends.map((e) => e.value?.id)).size, 20);
  assert.ok(ends.every((e) => !e.value || core.intentId(network, e.value.signed) === e.value.id));
  assert.deepEqual(sizes, [1, 1, 1, 18, 1], 'one per lane, the rest together, and the refused one again');
  assert.equal(node.requests.filter((path) => path.includes('nonce')).length, 2);
});

test('Retry-After is waited for, within a bound', async () => {
  const { client, node, clock } = setup({ retryWait: 20_000 });
  const { submit } = node;
  let refusals = 2;
  node.submit = (list) => (refusals-- > 0 ? problem(429, 'rate_limited', { 'retry-after': '7' }) : submit.call(node, list));
  const begun = clock.now();
  assert.equal((await client.pay(payment)).state, 'pending');
  assert.equal(clock.now() - begun, 14_000);

  node.wallet = () => problem(429, 'rate_limited', { 'retry-after': '7' });
  await assert.rejects(client.wallet(alice.address), (e) => e.context.status === 429);
  assert.equal(clock.now() - begun, 28_000);
});

test('many entries are opened at once under a rate limit, and none is reported as failed', async () => {
  const opening = load('docs/spec/vectors/moves.json').find((v) => v.move === 'open');
  const file = core.parseNetworkFile(JSON.stringify(load('docs/spec/vectors/network.json').file));
  let [calls, sends, unsent, mostUnsent] = [0, 0, 0, 0];
  const landed = new Set();
  const fetch = async (input, init) => {
    const { pathname } = new URL(input);
    if (pathname === '/api/network') {
      return json({ name: file.name, hash: core.networkHash(file), fee_bps: file.feeBps, mints: file.mints, max_age: file.maxAge });
    }
    if (!pathname.startsWith('/api/vault/')) {
      return problem(503, 'not_ready');
    }
    if (pathname.startsWith('/api/vault/transactions/') && !landed.has(pathname.split('/').pop())) {
      return json({ state: 'unseen' });
    }
    if (calls++ % 3 === 0) {
      return problem(429, 'rate_limited', { 'retry-after': '1' });
    }
    unsent += { '/api/vault/drafts': 1, '/api/vault/transactions': -1 }[pathname] ?? 0;
    if (pathname === '/api/vault/transactions' && ++sends === 9) {
      return json({ code: 'refused', detail: 'vault error 6010: not the derived address' }, 422); // the page has filled up
    }
    mostUnsent = Math.max(mostUnsent, unsent);
    if (pathname === '/api/vault/transactions') {
      const signed = Buffer.from(JSON.parse(Buffer.from(init.body)).transaction, 'base64');
      landed.add(core.signatureFromBytes(signed.subarray(1, 65)));
    }
    const bytes = Buffer.from(opening.transaction, 'hex');
    bytes[69 + 32 * bytes[68]] = calls; // Each draft has its own blockhash.
    if (pathname === '/api/vault/drafts') {
      bytes.set(core.keyBytes(JSON.parse(Buffer.from(init.body)).owner), bytes.length - 32); // The owner ends the instruction.
    }
    return json({ move: 'open', cost: '1', last_valid_height: 150, transaction: bytes.toString('base64'), signature: 'sent', state: 'confirmed' });
  };

  const client = createParadoxClient({ nodes: ['http://one.test'], network: file, fetch, clock: fakeClock() });
  const signer = core.createKeypairSigner(Uint8Array.from({ length: 32 }, (_, k) => (k === 0 ? 7 : 0)));
  const owners = Array.from({ length: 20 }, (_, k) => core.createKeypairSigner(new Uint8Array(32).fill(k + 1)).address);
  const all = owners.map((owner) => client.openEntry({ signer, mint: opening.mint, owner }));
  assert.deepEqual([new Set(await Promise.all(all)), landed.size], [landed, 20]);
  assert.ok(mostUnsent <= 4, `got ${mostUnsent} drafts that wait to be sent, want at most 4`);
});
