// A sole node calls an intent refused or dropped, and keeps its signature. No repeat may give it a second one that can count too.
import assert from 'node:assert/strict';
import { test } from 'node:test';

import { createMemoryStore } from '@phantom-paradox/client';

import { mint, signerOf } from './fake.js';
import { world } from './ledger.js';
import { createTableStore } from './table.js';

const [alice, bob, game] = ['alice', 'bob', 'game'].map(signerOf);
const opening = { signer: alice, key: game, mint: mint.mint, maxVolume: 5n, actions: ['pay'] };

const dropped = { state: 'dropped', dropped: { code: 'expired' } };
const stalled = { state: 'pending', pending: { code: 'session_exists', stalled: true } };
const lies = {
  refused: { says: { code: 'too_many_sessions' } },
  'in use': { says: { code: 'nonce_used' } },
  'too much for the pool': { says: { code: 'pool_full' } },
  'dropped at once': { says: { state: 'dropped' }, shows: dropped },
  'dropped later': { says: { state: 'pending' }, shows: dropped },
  stalled: { says: { state: 'pending' }, shows: stalled },
  'dropped without its intent': { says: { state: 'pending' }, shows: dropped, omitsIntent: true },
};
const calls = {
  session: (client) => client.openSession(opening),
  issue: (client) => client.issue({ signer: alice, item: 'axe' }),
  buy: (client, ask) => client.buy({ signer: alice, ask }),
};

const settledOf = (ledger, kind) => [...ledger.intents].filter(([id, i]) => i.kind === kind && ledger.states.get(id).state === 'settled');

for (const [kind, call] of Object.entries(calls)) {
  for (const [name, lie] of Object.entries(lies)) {
    test(`the repeats of ${kind === 'issue' ? 'an' : 'a'} ${kind} that is called ${name} keep its nonce`, async () => {
      const { device, liar, ledger, clock } = world(0);
      const ask = await device().ask({ signer: bob, item: 'axe', mint: mint.mint, amount: 5n, reference: 'axe' });
      const store = createMemoryStore();
      liar.lie = lie;

      // Each step is a new client, and the node offers the next nonce each time.
      for (let k = 0; k < 3; k++, liar.floor++, clock.time += 2000) {
        await assert.rejects(call(device({ ...store }), ask).then((sent) => device({ ...store }).waitFor(sent.id, 'settled')));
      }
      assert.deepEqual(new Set([...liar.intents.values()].map(({ nonce }) => nonce)), new Set([1n]));

      // The node lets the first one settle, and then tells the truth.
      ledger.submit([...liar.intents.values()]);
      liar.lie = undefined;
      assert.deepEqual([(await call(device(store), ask)).state, settledOf(ledger, kind).length], ['settled', 1]);
    });
  }
}

for (const [name, createStore] of Object.entries({ memory: createMemoryStore, table: createTableStore })) {
  test(`the repeat of a refused opening has its whole lifetime, and the call after it is a new one (${name})`, async () => {
    const { device, liar, clock } = world(0, lies.refused);
    const client = device(createStore());
    await assert.rejects(client.openSession(opening));
    liar.lie = undefined;
    assert.deepEqual(await client.resume(), []);

    clock.time += 600_000;
    await client.pay({ signer: alice, to: bob.address, mint: mint.mint, amount: 5n, reference: 'rent' });
    const { signed } = await client.openSession(opening);
    assert.deepEqual([signed.nonce, signed.created >= 1_800_000_600n], [1n, true]);
    assert.equal((await client.openSession(opening)).signed.nonce, 3n);
  });
}

for (const [kind, call] of Object.entries(calls)) {
  test(`the repeat of ${kind === 'issue' ? 'an' : 'a'} ${kind} whose wait was aborted keeps its nonce`, async () => {
    const { device, liar, clock } = world(0);
    const ask = await device().ask({ signer: bob, item: 'axe', mint: mint.mint, amount: 5n, reference: 'axe' });
    const store = createMemoryStore();
    liar.lie = lies['dropped later'];

    for (let k = 0; k < 3; k++, liar.floor++, clock.time += 2000) {
      const client = device({ ...store });
      const { id } = await call(client, ask);
      await assert.rejects(client.waitFor(id, 'settled', { signal: AbortSignal.abort() }), { name: 'AbortError' });
    }
    assert.deepEqual(new Set([...liar.intents.values()].map(({ nonce }) => nonce)), new Set([1n]));
  });
}

test('after an aborted wait and a successful one, an equal opening is a new one', async () => {
  const { client } = world(0);
  const { id } = await client.openSession(opening);
  await assert.rejects(client.waitForSession(id, { signal: AbortSignal.abort() }), { name: 'AbortError' });

  await client.waitForSession(id);
  assert.equal((await client.openSession(opening)).signed.nonce, 2n);
});

test('an opening whose nonce another intent has used gets a new one', async () => {
  const { client, device, liar } = world(0, lies.refused);
  await assert.rejects(client.openSession(opening));
  liar.lie = undefined;

  await device().pay({ signer: alice, to: bob.address, mint: mint.mint, amount: 5n, reference: 'phone' });
  assert.equal((await client.openSession(opening)).signed.nonce, 2n);
});

test('the repeat of an opening that has really stalled cancels it, and then takes a new nonce', async () => {
  const { client, ledger } = world(0);
  ledger.rests = ({ kind, nonce }) => kind === 'session' && nonce === 1n;
  const first = await client.openSession(opening);
  ledger.states.set(first.id, stalled);
  await assert.rejects(client.waitFor(first.id, 'settled'), /stays pending/);

  const { signed } = await client.openSession(opening);
  assert.deepEqual([ledger.states.get(first.id).state, signed.nonce, settledOf(ledger, 'session').length], ['dropped', 2n, 1]);
});

for (const name of ['stalled', 'dropped later', 'settled']) {
  test(`a kill while a refused opening is sent again keeps its nonce (${name})`, async () => {
    const { device, liar, ledger, clock } = world(0, lies.refused);
    const store = createMemoryStore();
    await assert.rejects(device({ ...store }).openSession(opening));

    // A killed process stores nothing after its request has left.
    let isKilled = false;
    const alive = (write) => (...args) => (isKilled ? Promise.reject(new Error('killed')) : write(...args));
    liar.lie = { get says() { isKilled = true; return { state: 'pending' }; } };
    await device({ ...store, set: alive(store.set), delete: alive(store.delete) }).openSession(opening).catch(() => {});

    liar.lie = lies[name];
    ledger.submit(name === 'settled' ? [...liar.intents.values()].slice(-1) : []);
    liar.floor++;
    clock.time += 2000;
    await device({ ...store }).openSession(opening).catch(() => {});
    assert.deepEqual(new Set([...liar.intents.values(), ...ledger.intents.values()].map(({ nonce }) => nonce)), new Set([1n]));
  });
}

test('an opening without an answer keeps its nonce if the node calls it stalled', async () => {
  const { client, liar } = world(0, { status: 500 });
  await assert.rejects(client.openSession(opening));

  liar.lie = lies.stalled;
  liar.floor++;
  await client.openSession(opening).catch(() => {});
  assert.deepEqual(new Set([...liar.intents.values()].map(({ nonce }) => nonce)), new Set([1n]));
});

test('after a revoke, an equal opening is a new one', async () => {
  const { client, liar, ledger } = world(0, { ...lies.refused, forwards: true });
  await assert.rejects(client.openSession(opening));
  liar.lie = undefined;

  await client.revokeSession({ signer: alice, key: game });
  await client.openSession(opening);
  assert.equal(settledOf(ledger, 'session').length, 2);
});

test('another key does not get a payment that was refused for anything but its session', async () => {
  const { client, liar, moved } = world(0, { says: { code: 'no_entry' } });
  const stake = { from: alice.address, to: bob.address, mint: mint.mint, amount: 5n, reference: 'stake' };
  await assert.rejects(client.pay({ ...stake, signer: game }), /no_entry/);
  liar.lie = undefined;

  await assert.rejects(client.pay({ ...stake, signer: signerOf('second key'), renew: 'unpaid' }), /another key could pay twice/);
  assert.equal(moved(alice), 5n);
});
