// What a payment reads of a store with many paid references.
import assert from 'node:assert/strict';
import fs from 'node:fs';
import { syncBuiltinESMExports } from 'node:module';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';

import { createMemoryStore } from '@phantom-paradox/client';
import { createFileStore } from '@phantom-paradox/client/node';

import { mint, named, signerOf } from './fake.js';
import { world } from './ledger.js';

const alice = signerOf('alice');
const bob = signerOf('bob');
const payment = { signer: alice, to: bob.address, mint: mint.mint, amount: 5n };

function newDirectory (t) {
  const directory = fs.mkdtempSync(join(tmpdir(), 'paradox-outbox-'));
  t.after(() => fs.rmSync(directory, { recursive: true }));
  return directory;
}

function watch (t, name) {
  const { mock } = t.mock.method(name.endsWith('Sync') ? fs : fs.promises, name);
  syncBuiltinESMExports();
  t.after(() => syncBuiltinESMExports(mock.restore()));
  return mock;
}

test('payments and refunds read no more files as paid references pile up', async (t) => {
  const directory = newDirectory(t);
  const { device } = world(0);
  const reads = [watch(t, 'readFile'), watch(t, 'readFileSync')];
  const listings = watch(t, 'readdir');

  const counts = [];
  for (let k = 0; k < 4; k++) {
    const client = device(createFileStore(directory));
    reads.forEach((mock) => mock.resetCalls());
    const { id } = await client.waitFor(await client.pay({ ...payment, reference: `prize ${k}` }), 'settled');
    await client.refund(id, { signer: bob });
    await client.pay(named(payment));
    counts.push(reads.flatMap(({ calls }) => calls).filter(({ arguments: [path] }) => path.endsWith('.json')).length);
  }
  assert.deepEqual({ reads: counts[3], listings: listings.callCount() }, { reads: counts[1], listings: 1 });
});

test('a paid reference keeps its nonce from a node that offers it again', async () => {
  const store = createMemoryStore();
  const client = world(0).device(store);
  for (const reference of ['first', 'second']) await client.pay({ ...payment, reference });

  const { signed } = await world(0).device(store).pay({ ...payment, amount: 6n, reference: 'third' });
  assert.equal(signed.nonce, 3n);
});

test('a running client respects the nonce of the payment that another program has left in its directory', async (t) => {
  const [own, other] = [newDirectory(t), newDirectory(t)];
  const { device, liar } = world(0);
  const client = device(createFileStore(own));
  await client.pay({ ...payment, reference: 'first' });

  liar.lie = { status: 502 };
  liar.floor = 1n;
  await assert.rejects(device(createFileStore(other)).pay(named(payment)));
  liar.lie = undefined;
  fs.cpSync(other, own, { recursive: true });

  await client.forget('first');
  assert.equal((await client.pay(named(payment))).signed.nonce, 3n);
});

test('a record that could not be read is read by the next call', async (t) => {
  const { device, liar, paid } = world(0, { status: 502, forwards: true });
  const client = device(createFileStore(newDirectory(t)));
  await assert.rejects(client.pay({ ...payment, reference: 'rent' }));
  liar.lie = undefined;

  const { readFileSync } = fs;
  const reads = watch(t, 'readFileSync');
  reads.mockImplementation((path, ...rest) => {
    if (!path.endsWith('.json')) return readFileSync(path, ...rest);
    reads.mockImplementation(readFileSync);
    throw new Error('EMFILE');
  });
  await assert.rejects(client.pay({ ...payment, reference: 'rent' }), /EMFILE/);
  await client.pay({ ...payment, reference: 'rent' });
  assert.equal(paid(alice), 5n);
});

test('a wrapped list is called, without arguments', async (t) => {
  const store = createMemoryStore();
  const { mock } = t.mock.method(store, 'list');
  await world(0).device(store).pay(named(payment));
  assert.deepEqual(new Set(mock.calls.map((call) => call.arguments.length)), new Set([0]));
});
