// A reference can be the id of an order as a database returns it.
import assert from 'node:assert/strict';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';

import { createMemoryStore, createWebStore } from '@phantom-paradox/client';
import { createFileStore } from '@phantom-paradox/client/node';

import { mint, signerOf } from './fake.js';
import { world } from './ledger.js';
import { createStorage } from './storage.js';

const alice = signerOf('alice');
const payment = { signer: alice, to: signerOf('bob').address, mint: mint.mint, amount: 5n };
const ids = { number: () => 7, bigint: () => 7n, object: () => ({ toString: () => '7' }) };

for (const [type, id] of Object.entries(ids)) {
  test(`a reference of the type ${type} stands for its text`, async (t) => {
    const directory = mkdtempSync(join(tmpdir(), 'paradox-outbox-'));
    t.after(() => rmSync(directory, { recursive: true }));

    for (const store of [createMemoryStore(), createFileStore(directory)]) {
      const { device, paid } = world(0);
      const client = device(store);
      for (const reference of [id(), id(), '7']) await client.pay({ ...payment, reference });
      assert.equal(paid(alice), 5n);

      await client.forget(id());
      assert.deepEqual(await client.outbox(), []);
    }
  });
}

test('a web store in which 0.10.0 has left a number goes on paying', async () => {
  const { device, liar, paid } = world(0, { status: 502 });
  const store = createWebStore(createStorage(100_000));
  await assert.rejects(device(store).pay({ ...payment, reference: '7' }));
  await store.set({ ...await store.get('7'), reference: 7 });

  liar.lie = undefined;
  for (const reference of [8, 7]) await device(store).pay({ ...payment, reference });
  assert.equal(paid(alice), 10n);
});

const rounded = JSON.parse('1326512348761620481');
const inexact = {
  'a number above 2^53': rounded,
  'a fraction': 0.1 + 0.2,
  'a date': new Date(0),
  'a buffer': Buffer.from([0xff, 0x01]),
  'an object that stands for a number': { toString: () => 'noon', valueOf: () => 1.5 },
};

for (const [name, reference] of Object.entries(inexact)) {
  test(`${name} is no reference`, async () => {
    const { client, device, paid } = world(0);
    const order = await device().pay({ ...payment, signer: signerOf('bob'), to: alice.address, reference: 'order' });

    for (const call of [
      () => client.pay({ ...payment, reference }),
      () => client.charge({ ...payment, reference }),
      () => client.ask({ ...payment, item: 'axe', reference }),
      () => client.refund(order, { signer: alice, amount: 1n, reference }),
      () => client.forget(reference),
    ]) {
      await assert.rejects(call, /a safe integer.*has not paid; check that the order is unpaid/);
    }
    assert.throws(() => client.requestPayment({ to: alice.address, mint: mint.mint, reference }), /a safe integer/);
    assert.equal(paid(alice), 0n);
  });
}

test('the error of a refused reference says whether its printed text is paid', async () => {
  const { client, liar } = world(0);
  const text = String(rounded);
  const { id } = await client.pay({ ...payment, reference: text });
  await assert.rejects(client.pay({ ...payment, reference: rounded }), new RegExp(`"${text}", which is paid by ${id}.*checked is unpaid \\(`));

  liar.lie = { status: 502 };
  await assert.rejects(client.charge({ ...payment, reference: text }));
  await assert.rejects(client.charge({ ...payment, reference: rounded }), /which may be paid by/);
});
