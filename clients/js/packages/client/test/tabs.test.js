// Two tabs share their records, and no lock.
import assert from 'node:assert/strict';
import { EventEmitter, once } from 'node:events';
import { test } from 'node:test';

import { createWebStore } from '@phantom-paradox/client';

import { mint, signerOf } from './fake.js';
import { world } from './ledger.js';

const alice = signerOf('alice');
const order = { signer: alice, to: signerOf('bob').address, mint: mint.mint, amount: 5n, reference: 'order 7', renew: 'unpaid' };

/** Returns one tab's object for the items of a browser's storage. */
const storageOf = (items) => ({
  getItem: (name) => items.get(name) ?? null,
  setItem: (name, text) => items.set(name, text),
  removeItem: (name) => items.delete(name),
  key: (k) => [...items.keys()][k] ?? null,
  get length () { return items.size; },
});

function setup () {
  const scene = world(0);
  const items = new Map();
  const gate = new EventEmitter();
  const pause = () => gate.emit('paused') && once(gate, 'go');

  /** Lets another tab pay the order while a call is paused, and returns the ids of both. */
  const overtake = async (call) => {
    const paused = once(gate, 'paused');
    const slow = call();
    await paused;
    scene.clock.time += 2000;
    const { id } = await tab().pay(order);
    scene.clock.time += 2000;
    gate.emit('go');
    return [(await slow).id, id];
  };
  const tab = (config) => scene.device(createWebStore(storageOf(items)), config);
  return { ...scene, tab, pause, overtake };
}

test('a tab that waits for its nonce continues what another has signed meanwhile', async () => {
  const { tab, pause, overtake, ledger, paid } = setup();
  const fetch = async (url, init) => {
    await (url.includes('/nonce') && pause());
    return ledger.handle(url.replace('http://n0', ''), init);
  };

  const [got, want] = await overtake(() => tab({ fetch }).pay(order));
  assert.deepEqual([got, paid(alice)], [want, 5n]);
});

test("a tab that waits for its wallet does not replace another's renewal", async () => {
  const { tab, pause, overtake, liar, clock, paid } = setup();
  liar.lie = { status: 502 };
  await assert.rejects(tab().pay(order));
  liar.lie = undefined;
  clock.time += 3_600_000;

  const signer = { address: alice.address, sign: async (request) => (await pause(), alice.sign(request)) };
  const [got, want] = await overtake(() => tab().pay({ ...order, signer }));
  assert.deepEqual([got, paid(alice)], [want, 5n]);
});
