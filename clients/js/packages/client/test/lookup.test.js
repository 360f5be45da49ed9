// What a payment reads of a store with many paid references.
import assert from 'node:assert/strict';
import { test } from 'node:test';

import { createMemoryStore } from '@phantom-paradox/client';
import { createFileStore } from '@phantom-paradox/client/node';

import { RecordDatabase } from '../dist/sqlite.js';
import { newDirectory } from './directory.js';
import { mint, named, signerOf } from './fake.js';
import { world } from './ledger.js';

const alice = signerOf('alice');
const bob = signerOf('bob');
const payment = { signer: alice, to: bob.address, mint: mint.mint, amount: 5n };

/** Returns a function that counts the records which file stores have read since its last call. */
function countReads (t) {
  const spies = ['find', 'list'].map((name) => t.mock.method(RecordDatabase.prototype, name).mock);
  return () => {
    const records = spies.flatMap(({ calls }) => calls).flatMap(({ result }) => result);
    spies.forEach((spy) => spy.resetCalls());
    return records.length;
  };
}

test('payments and refunds read no more records as paid references pile up', async (t) => {
  const directory = newDirectory(t);
  const { device } = world(0);
  const reads = countReads(t);

  const counts = [];
  for (let k = 0; k < 4; k++) {
    const client = device(createFileStore(directory));
    const { id } = await client.waitFor(await client.pay({ ...payment, reference: `prize ${k}` }), 'settled');
    await client.refund(id, { signer: bob });
    await client.pay(named(payment));
    counts.push(reads());
  }
  assert.equal(counts[3], counts[1]);
});

test('a start and a payment do not read the refused references, which keep their nonces', async (t) => {
  const { device, liar, moved } = world(0, { says: { code: 'no_entry' } });
  const client = device(createFileStore(newDirectory(t)));
  await Promise.all(Array.from({ length: 50 }, (_, k) => assert.rejects(client.pay({ ...payment, reference: `refused ${k}` }))));
  liar.lie = undefined;
  await client.pay(named(payment));

  const reads = countReads(t);
  await client.resume();
  const { signed } = await client.pay(named(payment));
  assert.deepEqual({ nonce: signed.nonce, reads: reads() }, { nonce: 52n, reads: 1 });
  assert.deepEqual([(await client.pay({ ...payment, reference: 'refused 7' })).signed.nonce, moved(alice)], [8n, 260n]);
});

test('a paid reference keeps its nonce from a node that offers it again', async () => {
  const store = createMemoryStore();
  const client = world(0).device(store);
  for (const reference of ['first', 'second']) await client.pay({ ...payment, reference });

  const { signed } = await world(0).device(store).pay({ ...payment, amount: 6n, reference: 'third' });
  assert.equal(signed.nonce, 3n);
});

test('a wrapped list is called, without arguments', async (t) => {
  const store = createMemoryStore();
  const { mock } = t.mock.method(store, 'list');
  await world(0).device(store).pay(named(payment));
  assert.deepEqual(new Set(mock.calls.map((call) => call.arguments.length)), new Set([0]));
});
