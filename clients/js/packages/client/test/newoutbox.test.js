// A new outbox asks once whether its key has paid. test/postgres/marks.test.js has the same for PostgreSQL.
import assert from 'node:assert/strict';
import { mkdirSync, realpathSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';

import { createFileStore } from '@phantom-paradox/client/node';

import { newDirectory } from './directory.js';
import { json, mint, signerOf } from './fake.js';
import { world } from './ledger.js';
import { runRow, vectors } from './newoutbox.js';

const [alice, bob, key] = ['alice', 'bob', 'key'].map(signerOf);
const prize = (reference, more) => ({ signer: alice, to: bob.address, mint: mint.mint, amount: 5n, reference, ...more });
const axe = { signer: alice, item: 'axe', mint: mint.mint, amount: 9n, reference: 'axe' };
const isNew = { code: 2017 };

for (const row of vectors.rows) {
  test(row.name, (t) => {
    const directory = newDirectory(t);
    const exempt = () => mkdirSync(join(directory, 'index'));
    return runRow(row, { open: (options) => createFileStore(directory, options), exempt, place: realpathSync(directory) });
  });
}

test('a job in another directory stops, and goes on with the option that its error names', async (t) => {
  const { device, paid } = world(0);
  await device(createFileStore(newDirectory(t))).pay(prize('rent'));

  const elsewhere = newDirectory(t);
  const { code, context: { after } } = await device(createFileStore(elsewhere)).pay(prize('rent')).catch((error) => error);
  assert.deepEqual([code, paid(alice)], [2017, 5n]);

  await device(createFileStore(elsewhere, { after })).pay(prize('lunch'));
  assert.equal(paid(alice), 10n);
});

test('a directory that is deleted under a running worker has no marks', async (t) => {
  const directory = newDirectory(t);
  const { device, paid } = world(0);
  const client = device(createFileStore(directory));
  await client.pay(prize('rent'));

  rmSync(directory, { recursive: true });
  await assert.rejects(client.pay(prize('rent')), isNew);
  assert.equal(paid(alice), 5n);
});

test('forgetting deletes no mark, and a mark is for one key', async (t) => {
  const { device } = world(0);
  const client = device(createFileStore(newDirectory(t)));
  await device().pay(prize('elsewhere', { signer: key, from: alice.address }));

  await client.pay(prize('rent'));
  await client.forget('rent');
  await client.pay(prize('lunch'));
  await assert.rejects(client.pay(prize('stake', { signer: key, from: alice.address })), isNew);
});

test('a new key is marked by a signature of any kind', async (t) => {
  const { device, paid } = world(0);
  const client = device(createFileStore(newDirectory(t)));
  await client.ask(axe);

  await device().pay(prize('phone'));
  await client.pay(prize('rent'));
  assert.equal(paid(alice), 10n);
});

test('refunds, asks and cancels go on, and mark no used key', async (t) => {
  const { device } = world(0);
  await device().pay(prize('rent'));
  const order = await device().pay(prize('order', { signer: bob, to: alice.address }));

  const client = device(createFileStore(newDirectory(t)));
  await client.refund(order, { signer: alice });
  await client.cancel({ signer: alice, intent: await client.ask(axe) });
  await assert.rejects(client.pay(prize('rent')), isNew);
  await assert.rejects(client.pay(prize('rent', { nonce: 9n })), isNew);
  await assert.rejects(client.charge(prize('rent')), isNew);
});

test('a wrapped file store keeps its marks', async (t) => {
  const { device } = world(0);
  await device().pay(prize('rent'));
  const store = createFileStore(newDirectory(t));
  await assert.rejects(device({ ...store, list: () => store.list() }).pay(prize('rent')), isNew);
});

test('a second node shows the key as used, and the payment that the first hides', async (t) => {
  const { device, liar, moved } = world(1);
  const rent = await device().pay(prize('rent'));
  liar.lie = { says: { state: 'pending' } };
  liar.wallet = () => json({ history: [] });

  await assert.rejects(device(createFileStore(newDirectory(t))).pay(prize('rent')), ({ context }) => context.id === rent.id);
  assert.equal(moved(alice), 5n);
});

test('one node of four cannot stop a key with a payment that it has made up', async (t) => {
  const { device, liar, paid } = world(3);
  const { id } = await device().ask(axe);
  liar.lie = { says: { state: 'pending' }, forwards: true };
  liar.wallet = () => json({ history: [{ id, state: 'settled', height: 3 }] });

  await device(createFileStore(newDirectory(t))).pay(prize('rent'));
  assert.equal(paid(alice), 5n);
});
