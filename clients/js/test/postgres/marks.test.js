// A new outbox in PostgreSQL asks once whether its key has paid, and stops at the references of other networks.
import assert from 'node:assert/strict';
import { after, test } from 'node:test';

import { createPostgresStore } from '@phantom-paradox/client/postgres';

import { mint, network, signerOf } from '../../packages/client/test/fake.js';
import { world } from '../../packages/client/test/ledger.js';
import { runRow, vectors } from '../../packages/client/test/newoutbox.js';
import { openPool } from './pool.js';

const pool = openPool();
after(() => pool.end());

const [alice, bob] = ['alice', 'bob'].map(signerOf);
const prize = (reference) => ({ signer: alice, to: bob.address, mint: mint.mint, amount: 5n, reference });
const isNew = { code: 2017 };

/** Returns an outbox of its own for a test. */
function newOutbox () {
  const name = crypto.randomUUID();
  const sql = async (text, ...values) => (await pool.query(text, [name, ...values])).rows;
  const addRow = (hash, reference) => sql(`
    INSERT INTO paradox.wishes (outbox, network, reference, named, written, wallet, signer, nonce, expires, state, format, record)
    VALUES ($1, $2, $3, true, '2020-01-01', '', '', 1, 1, 'taken', 'python/1', '')`, hash, reference);
  return { place: name, sql, addRow, open: (options) => createPostgresStore(pool, { name, ...options }), exempt: () => addRow(network.hash, 'old') };
}

for (const row of vectors.rows) {
  test(row.name, () => runRow(row, newOutbox()));
}

test('the marks are the rows that Python reads, and no prune or forget deletes them', async () => {
  const { open, sql } = newOutbox();
  const client = world(0).device(open());
  await client.pay(prize('rent'));
  await client.forget('rent');
  await sql("UPDATE paradox.wishes SET written = '2020-01-01', expires = 1 WHERE outbox = $1");
  assert.equal(await open().prune({ days: 1 }), 1);

  assert.deepEqual(await sql("SELECT name, encode(value, 'escape') AS value, expires FROM paradox.sales WHERE seller = $1 ORDER BY name"), [
    { name: `key ${network.hash} ${alice.address} ${alice.address}`, value: '', expires: '9223372036854775807' },
    { name: `outbox ${network.hash}`, value: 'new', expires: '9223372036854775807' },
  ]);
  await client.pay(prize('lunch'));
});

test('a database that is emptied under a running worker stops it', async () => {
  const { open, sql } = newOutbox();
  const { device, paid } = world(0);
  const client = device(open());
  await client.pay(prize('rent'));

  await sql('DELETE FROM paradox.wishes WHERE outbox = $1');
  await sql('DELETE FROM paradox.sales WHERE seller = $1');
  await assert.rejects(client.pay(prize('rent')), isNew);
  assert.equal(paid(alice), 5n);
});

test('a cancel as the first row does not make an outbox an old one', async () => {
  const { device, ledger, liar } = world(0);
  await device().pay(prize('rent'));
  ledger.rests = () => true;
  const pending = await device().pay(prize('lunch'));

  const client = device(newOutbox().open());
  liar.lie = { status: 502 };
  await assert.rejects(client.cancel({ signer: alice, intent: pending }), { code: 2008 });
  liar.lie = undefined;
  await assert.rejects(client.pay(prize('rent')), isNew);
});

test('an outbox of an earlier release stays exempt when its rows are pruned', async () => {
  const { open, exempt } = newOutbox();
  const { device, paid } = world(0);
  await device().pay(prize('rent'));
  await exempt();

  assert.equal(await open().prune({ days: 1 }), 1);
  await device(open()).pay(prize('lunch'));
  assert.equal(paid(alice), 10n);
});

test('a reference of any other network stops its call until it is forgotten', async () => {
  const { open, addRow } = newOutbox();
  const { device, paid } = world(0);
  const client = device(open());
  await client.pay(prize('paid in both'));
  for (const [hash, reference] of [['1', 'first'], ['2', 'paid in both'], ['z', 'last']]) await addRow(hash, reference);

  for (const reference of ['first', 'last']) await assert.rejects(client.pay(prize(reference)), /belongs to another network, where it may be paid/);
  await client.pay(prize('paid in both'));
  assert.equal(paid(alice), 5n);

  await client.forget('last');
  await client.pay(prize('last'));
  assert.equal(paid(alice), 10n);
});

const dropped = { state: 'dropped', dropped: { code: 'expired' } };
for (const [name, lie] of Object.entries({ refused: { says: { code: 'no_entry' } }, dropped: { says: { state: 'pending' }, shows: dropped } })) {
  test(`another worker repeats a ${name} opening under its nonce`, async () => {
    const { open } = newOutbox();
    const { device, liar, clock } = world(0, lie);
    for (let k = 0; k < 3; k++, liar.floor++, clock.time += 2000) {
      const client = device(open());
      const opening = client.openSession({ signer: alice, key: bob, mint: mint.mint, maxVolume: 5n, actions: ['pay'] });
      await assert.rejects(opening.then((sent) => client.waitFor(sent, 'settled')));
    }
    assert.deepEqual(new Set([...liar.intents.values()].map(({ nonce }) => nonce)), new Set([1n]));
  });
}
