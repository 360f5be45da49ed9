// The caller names each payment, and says where the names are kept.
import assert from 'node:assert/strict';
import { test } from 'node:test';

import { createMemoryStore, createParadoxClient } from '@phantom-paradox/client';
import { PARADOX_ERROR__CLIENT__UNCERTAIN } from '@phantom-paradox/core';

import { fakeClock, fakeNodes, file, json, mint, problem, signerOf } from './fake.js';
import { world } from './ledger.js';
import { World } from './lives/nodes.js';
import { inVirtualTime } from './lives/time.js';
import { createTableStore } from './table.js';

const [alice, bob, key] = ['alice', 'bob', 'key'].map(signerOf);
const price = { signer: alice, mint: mint.mint, amount: 5n };
const tip = { ...price, to: bob.address, memo: 'tip' };
const sword = { ...price, item: 'sword' };
const session = { signer: alice, key, mint: mint.mint, maxVolume: 9n, actions: ['pay'] };
const uncertain = { code: PARADOX_ERROR__CLIENT__UNCERTAIN };
const unasked = { address: alice.address, sign: () => assert.fail('want no signature, got a request for one') };

test('a call without a reference fails before it signs, and shows the corrected call', async () => {
  const { client, ledger } = world(0);
  for (const [call, wish] of [['pay', tip], ['charge', tip], ['ask', sword]]) {
    for (const reference of [undefined, null, '', ' ']) {
      const corrected = `${call}({ ...wish, reference: 'order 7' })`;
      await assert.rejects(client[call]({ ...wish, signer: unasked, reference }), ({ message, context }) =>
        context.field === 'reference' && message.includes(corrected));
    }
  }
  assert.deepEqual([ledger.requests, await client.outbox()], [[], []]);
});

test('equal tips are as many payments as they have references, each kept until it is forgotten', async () => {
  const { client, clock, paid } = world(0);
  for (const reference of ['first', 'second', 'first']) await client.pay({ ...tip, reference });
  clock.time += 400 * 86_400_000;
  await client.pay({ ...tip, reference: 'third' });
  await client.forget('second');

  const kept = (await client.outbox()).map(({ reference }) => reference);
  assert.deepEqual([paid(alice), kept], [15n, ['first', 'third']]);
});

test('without a store, a client buys and opens sessions, but signs no payment and no ask', async () => {
  const clock = fakeClock();
  const { addresses, fetch, a: node } = fakeNodes(['a'], clock);
  const config = { nodes: addresses, network: file, fetch, clock };
  const ask = await createParadoxClient({ ...config, store: createMemoryStore() }).ask({ ...sword, reference: 'ask' });
  const client = createParadoxClient(config);

  const named = { signer: unasked, reference: 'order' };
  for (const call of [
    () => client.pay({ ...tip, ...named }),
    () => client.charge({ ...tip, ...named }),
    () => client.ask({ ...sword, ...named }),
    () => client.refund(ask, { signer: unasked }),
    () => client.changePrice({ signer: unasked, ask, amount: 1n }),
  ]) {
    await assert.rejects(call, /createParadoxClient\(\{ \.\.\.config, store: createFileStore/);
  }

  await client.buy({ signer: bob, ask });
  await client.openSession(session);
  assert.deepEqual([...node.intents.values()].map(({ kind }) => kind), ['ask', 'buy', 'session']);
});

for (const kind of ['buy', 'issue']) {
  test(`the content of ${kind} is its reference, which is renewed by itself`, async () => {
    const { client, device, liar, ledger, clock } = world(0);
    const ask = await device().ask({ ...sword, signer: bob, reference: 'ask' });
    const call = () => client[kind](kind === 'buy' ? { signer: alice, ask } : { signer: alice, item: 'axe' });
    liar.lie = { status: 502 };
    await assert.rejects(call(), uncertain);

    liar.lie = undefined;
    clock.time += 3_600_000;
    const [first, second] = [await call(), await call()];
    const sent = [...ledger.intents.values()].filter((intent) => intent.kind === kind);
    assert.deepEqual([second.id, sent.map(({ nonce }) => nonce)], [first.id, [1n]]);
  });
}

test('the record of an uncertain opening stays, and a repeat without its reference keeps its nonce', async () => {
  const { device, liar } = world(0, { status: 502 });
  const store = createMemoryStore();
  const client = device(store);
  const { context: lost } = await client.openSession(session).catch((error) => error);
  liar.lie = undefined;
  const { id, signed } = await client.openSession(session);
  assert.equal(signed.nonce, 1n);
  assert.deepEqual((await store.list()).filter(({ wish }) => wish !== 'hold').map(({ reference }) => reference), [lost.reference]);
  assert.equal((await client.openSession({ ...session, reference: lost.reference })).id, id);
});

for (const call of ['openSession', 'revokeSession']) {
  test(`the repeat of ${call} finds the one whose answer was lost, while that is in effect`, async () => {
    const { client, liar, ledger, clock } = world(0, { status: 502, forwards: true });
    const repeat = () => client[call](call === 'openSession' ? session : { signer: alice, key });
    const { context: lost } = await repeat().catch((error) => error);
    const expires = Number(ledger.intents.get(lost.id).expires);
    const listed = { key: key.address, mint: mint.mint, max_volume: '9', used: '0', expires, actions: ['pay'] };
    liar.lie = undefined;
    clock.time += 5000;

    for (const isInEffect of [true, false]) {
      ledger.wallet = (wallet) => json({ wallet, sessions: isInEffect === (call === 'openSession') ? [listed] : [] });
      assert.equal((await repeat()).id === lost.id, isInEffect);
    }
  });
}

for (const [first, then] of [['revokeSession', 'openSession'], ['openSession', 'revokeSession']]) {
  test(`a restart does not undo ${then} with an earlier ${first} that was lost`, async () => {
    const { device, liar, ledger, clock } = world(0, { status: 502 });
    const store = createMemoryStore();
    const call = (name, terms) => device(store)[name]({ ...(name === 'openSession' ? session : { signer: alice, key }), ...terms });
    await assert.rejects(call(first), uncertain);
    const { context: ofOtherKey } = await call(first, { key: bob }).catch((error) => error);

    liar.lie = undefined;
    for (const name of [first, then]) {
      clock.time += 5000;
      await call(name);
    }
    const resumed = (await device(store).resume()).map(({ id }) => id);
    assert.deepEqual([resumed, ledger.intents.size], [[ofOtherKey.id], 3]);
  });
}

test('a cancel whose answer was lost is not called too late when it is repeated', async () => {
  const { client, liar, clock } = world(0);
  const intent = await client.ask({ ...sword, reference: 'sword' });
  liar.lie = { status: 502, forwards: true };
  const { context: lost } = await client.cancel({ signer: alice, intent }).catch((error) => error);

  liar.lie = undefined;
  clock.time += 5000;
  const { id, state } = await client.cancel({ signer: alice, intent });
  assert.deepEqual([id, state], [lost.id, 'settled']);
});

const silence = () => problem(502, 'bad_gateway');
const refusal = (code) => () => json({ results: [{ code }] });
const histories = {
  'was refused': [[refusal('no_entry')], 0n],
  'was refused twice': [[refusal('no_entry'), refusal('no_entry')], 0n],
  'was uncertain, and then refused': [[silence, refusal('no_entry')], 0n],
  'was uncertain, and then met another intent': [[silence, refusal('equivocation')], 0n],
  'was uncertain': [[silence], 5n],
  'was refused, and then uncertain': [[refusal('no_entry'), silence], 5n],
};

for (const [name, [answers, want]] of Object.entries(histories)) {
  test(`a restart pays ${want} for a reference that ${name}, and a repeat pays it`, async () => {
    for (const store of [createMemoryStore(), createTableStore()]) {
      const { device, liar, paid } = world(0, {});
      const order = { ...tip, reference: 'order' };
      for (const answer of answers) {
        liar.submit = answer;
        await assert.rejects(device(store).pay(order));
      }

      liar.lie = undefined;
      await device(store, { onNotice: ({ error }) => assert.fail(error) }).resume();
      assert.equal(paid(alice), want);
      await device(store).pay(order);
      assert.equal(paid(alice), 5n);
    }
  });
}

const prize = { ...tip, signer: key, from: alice.address, reference: 'prize', renew: 'unpaid' };
const month = Number(file.maxAge.session);

for (const wasPaid of [true, false]) {
  test(`a session key's ${wasPaid ? 'paid' : 'unpaid'} job stays uncertain after a month, until it is forgotten`, () =>
    inVirtualTime(async (clock) => {
      const scene = new World(clock, alice.address);
      const client = scene.client();
      const [node] = scene.nodes;
      node.loses = wasPaid ? 'answer' : 'request';
      await assert.rejects(client.pay(prize), uncertain);
      node.loses = undefined;
      await scene.pass(3 * month);
      scene.state.forgetSessions();

      const never = { ...uncertain, message: /never signed again.*forget the reference "prize"/ };
      for (const state of [{ code: 'not_found' }, { state: 'dropped' }]) {
        node.status = (id) => json({ id, ...state }, state.code ? 404 : 200);
        await assert.rejects(client.pay(prize), never);
        await assert.rejects(client.pay({ ...prize, renew: false }), never);
      }
      await assert.rejects(client.pay({ ...prize, signer: signerOf('next') }), never);
      assert.equal(scene.signed.length, 1);

      await client.forget('prize');
      assert.equal((await client.pay(prize)).state, 'pending');
    }));
}

test("a session key's job whose last signature is still live is not renewed after the month either", async () => {
  const { client, liar, clock } = world(0, { status: 502 });
  await assert.rejects(client.pay(prize), uncertain);
  clock.time += 1000 * (month - Number(file.maxAge.default) - 60);
  await assert.rejects(client.pay(prize), uncertain);

  clock.time += 120_000;
  liar.lie = { says: { code: 'expired' } };
  await assert.rejects(client.pay(prize), /never signed again/);
  assert.equal(liar.intents.size, 2);
});

test("a wallet's own payment is renewed at any age, and a session key's within the month", async () => {
  for (const [signer, seconds] of [[alice, 3 * month], [key, month / 2]]) {
    const { client, liar, clock, paid } = world(0, { status: 502 });
    await assert.rejects(client.pay({ ...prize, signer }), uncertain);
    liar.lie = undefined;
    clock.time += 1000 * seconds;
    await client.pay({ ...prize, signer });
    assert.equal(paid(alice), 5n);
  }
});
