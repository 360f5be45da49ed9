// The records that the client of 0.10.0 has written for calls whose answer was lost, or which were refused.
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { test } from 'node:test';

import { createMemoryStore } from '@phantom-paradox/client';
import { PARADOX_ERROR__CLIENT__UNFINISHED, parseIntentText } from '@phantom-paradox/core';

import { file, json, mint, network, signerOf } from './fake.js';
import { world } from './ledger.js';
import { createTableStore } from './table.js';

const records = JSON.parse(readFileSync(new URL('testdata/outbox-0.10.0.json', import.meta.url), 'utf8'));
const stored = Object.fromEntries(records.map((record) => [parseIntentText(network, record.text).memo, record]));

const alice = signerOf('alice');
const terms = { signer: alice, mint: mint.mint, amount: 5n };
const payment = (memo, reference) => ({ ...terms, to: signerOf('bob').address, memo, reference });
const signedIn = ({ text, sig, earlier }) => ({ ...parseIntentText(network, text), sig: sig ?? earlier.at(-1).sig });
const unfinished = ({ reference, id }) => ({ code: PARADOX_ERROR__CLIENT__UNFINISHED, context: { reference, id } });

async function open (store = createMemoryStore()) {
  await Promise.all(records.map((record) => store.set(record)));
  const scene = world(0);
  const notices = [];
  const client = scene.device(store, { onNotice: ({ error }) => notices.push(error.message) });
  const sent = () => [...scene.ledger.intents.values()].map(({ memo }) => memo);
  return { ...scene, client, notices, sent };
}

const stores = [
  ['a store', createMemoryStore, ['named uncertain', 'named refused twice']],
  ['a table without `failed`', createTableStore, ['named uncertain', 'named refused', 'named refused twice']],
];

for (const [name, createStore, doubted] of stores) {
  test(`a restart on ${name} sends what was uncertain, and lists what cannot tell`, async () => {
    const { client, notices, sent } = await open(createStore());
    await client.resume();
    assert.deepEqual(sent(), ['uncertain', 'uncertain too', 'tokens']);
    assert.deepEqual(notices.map((text) => /"(.*)" is not sent/.exec(text)[1]), doubted);
  });

  test(`each stored reference of ${name} gives its stored id`, async () => {
    const { client } = await open(createStore());
    for (const [memo, { reference, id }] of Object.entries(stored).filter(([memo]) => memo !== 'tokens')) {
      assert.equal((await client.pay(payment(memo, reference))).id, id, memo);
    }
  });
}

test('a job that comes back with a reference is refused, however late, and whatever its key', async () => {
  const { client, clock, sent } = await open();
  const job = payment('uncertain', 'job 1');
  const tokens = { ...terms, item: file.mints[1].mint, quantity: 5n, memo: 'tokens', reference: 'job 2' };

  for (const later of [0, 400 * 86_400_000]) {
    clock.time += later;
    for (const changes of [{}, { lifetime: 60 }, { signer: signerOf('key'), from: alice.address }]) {
      await assert.rejects(client.pay({ ...job, ...changes }), unfinished(stored.uncertain));
    }
    await assert.rejects(client.ask(tokens), unfinished(stored.tokens));
  }
  assert.deepEqual(sent(), []);

  await client.pay({ ...job, amount: 6n });
  assert.deepEqual(sent(), ['uncertain']);
});

test('the error of an equal charge names the call that continues the old payment', async () => {
  const { client, ledger } = await open();
  const entry = { mint: mint.mint, balance: '100', spendable: '100', requested: '0' };
  ledger.wallet = (wallet) => json({ wallet, height: 1, entries: [entry], items: [], pending: [] });
  await assert.rejects(client.charge(payment('uncertain', 'job 1')), /to continue it, call pay or ask with its terms and reference: "\w+"/);
});

const { reference } = stored.uncertain;
const ways = {
  continued: [(client) => client.pay(payment('uncertain', reference)), 2],
  forgotten: [(client) => client.forget(reference), 1],
};

for (const [name, [finish, want]] of Object.entries(ways)) {
  test(`an equal payment is made once the old one is ${name}`, async () => {
    const { client, sent } = await open();
    await finish(client);
    await client.pay(payment('uncertain', 'job 1'));
    assert.equal(sent().filter((memo) => memo === 'uncertain').length, want);
  });
}

test('a job that comes back after a restart has sent its payment is still refused', async () => {
  const { client, clock } = await open();
  await client.resume();
  for (const later of [0, 86_400_000]) {
    clock.time += later;
    await assert.rejects(client.pay(payment('uncertain', 'job 1')), unfinished(stored.uncertain));
  }
});

test('a payment that stays uncertain when it is continued still stops an equal one', async () => {
  const { client, liar } = await open();
  liar.lie = { status: 502 };
  await assert.rejects(client.pay(payment('uncertain', reference)));

  liar.lie = undefined;
  await assert.rejects(client.pay(payment('uncertain', 'job 1')), unfinished(stored.uncertain));
});

test('a payment that had arrived is found by its reference, long after a restart', async () => {
  const { client, clock, ledger, paid } = await open();
  ledger.admit(signedIn(stored.uncertain));
  await client.resume();
  clock.time += 86_400_000;
  await client.pay(payment('lunch', 'lunch'));

  const before = paid(alice);
  const { id, state } = await client.pay({ ...payment('uncertain', reference), renew: 'unpaid' });
  assert.deepEqual([id, state, paid(alice)], [stored.uncertain.id, 'settled', before]);
});

test('the job of a refused payment is paid once, even if a node has kept the old signature', async () => {
  const { client, ledger, paid } = await open();
  const { id } = await client.pay(payment('refused', 'job 1'));
  ledger.admit(signedIn(stored.refused));
  assert.deepEqual([id === stored.refused.id, paid(alice)], [false, 5n]);
});

// 0.10.0 has written the same for a refusal and for silence in these two cases.
const { cited, ...uncited } = stored.uncertain;
const doubts = {
  'whose repeat has failed': [{ ...uncited, cited, retryUntil: 1 }, 0],
  'that one of two nodes may have refused': [uncited, 1],
};

for (const [name, [record, honest]] of Object.entries(doubts)) {
  test(`a restart lists a payment ${name}, and its reference still pays it`, async () => {
    const { device, paid } = world(honest);
    const [store, notices] = [createMemoryStore(), []];
    await store.set(record);
    const client = device(store, { onNotice: ({ error }) => notices.push(error.message) });

    await client.resume();
    assert.deepEqual([paid(alice), notices.join().includes(reference)], [0n, true]);
    await assert.rejects(client.pay(payment('uncertain', 'job 1')), unfinished(record));
    assert.equal((await client.pay(payment('uncertain', reference))).id, record.id);
  });
}

test("a restart sends the payment of a program that was killed before its only node's answer", async () => {
  const { device, paid } = world(0);
  const store = createMemoryStore();
  await store.set(uncited);
  await device(store).resume();
  assert.equal(paid(alice), 5n);
});
