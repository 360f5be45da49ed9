// A restarted client meets a node that is behind, and that offers the nonces of settled intents again.
import assert from 'node:assert/strict';
import { test } from 'node:test';

import { createMemoryStore } from '@phantom-paradox/client';

import { json, mint, named, signerOf } from './fake.js';
import { world } from './ledger.js';

const alice = signerOf('alice');
const bob = signerOf('bob');
const payment = { signer: alice, to: bob.address, mint: mint.mint, amount: 5n };

/** @type {(client: import('@phantom-paradox/client').ParadoxClient, reference: string) => Promise<unknown>} */
const settle = async (client, reference) => client.waitFor(await client.pay({ ...payment, reference }), 'settled');

/** Returns the nonce of a payment at a node that has seen nothing, and that shows some nonces from 1 on as `taken`. */
async function nonceBehind (/** @type {import('@phantom-paradox/client').OutboxStore} */ store, taken = '', seconds = 0) {
  const { device, ledger, clock } = world(0);
  clock.time += 1000 * seconds;
  ledger.nonce = () => json({ wallet: alice.address, floor: '0', next: '1', taken });
  return (await device(store).pay(named({ ...payment, amount: 6n }))).signed.nonce;
}

test('a settled nonce yields only when no other is free', async () => {
  for (const [taken, want] of [[`0${'1'.repeat(900)}`, 902n], [`0${'1'.repeat(1023)}`, 1n]]) {
    const store = createMemoryStore();
    await settle(world(0).device(store), 'rent');
    assert.equal(await nonceBehind(store, taken), want);
  }
});

test('a settled reference keeps its nonce after it is forgotten, and few such holds are stored', async () => {
  const store = createMemoryStore();
  const client = world(0).device(store);
  await settle(client, 'rent');
  await client.forget('rent');
  assert.deepEqual(await client.outbox(), []);
  assert.equal(await nonceBehind(store), 2n);

  const other = createMemoryStore();
  const forgetful = world(0).device(other);
  for (let k = 0; k < 20; k++) {
    await settle(forgetful, 'rent');
    await forgetful.forget('rent');
  }
  assert.equal((await other.list()).length, 16);
});

test('a revoke keeps its nonce for at most an hour', async () => {
  for (const [seconds, want] of [[0, 2n], [3700, 1n]]) {
    const store = createMemoryStore();
    await world(0).device(store).revokeSession({ signer: alice, key: bob.address });
    assert.equal(await nonceBehind(store, '', seconds), want);
  }
});
