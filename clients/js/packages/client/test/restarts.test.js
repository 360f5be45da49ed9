// What a restart makes of the records that it finds.
import assert from 'node:assert/strict';
import { test } from 'node:test';

import { createMemoryStore } from '@phantom-paradox/client';

import { json, mint, network, signerOf } from './fake.js';
import { world } from './ledger.js';
import { createTableStore } from './table.js';

const alice = signerOf('alice');
const payment = { signer: alice, to: signerOf('bob').address, mint: mint.mint, amount: 5n, reference: 'order' };
const refusal = { says: { code: 'no_entry' } };
const drop = { says: { state: 'pending' }, shows: { state: 'dropped', dropped: { code: 'expired' } } };

for (const [name, lie] of Object.entries({ refused: refusal, dropped: drop })) {
  test(`a table without the column failed sends no ${name} payment at a restart, and keeps its nonce`, async () => {
    const { device, liar, clock, paid, moved } = world(0, lie);
    const store = createTableStore();
    const client = device(store);
    await assert.rejects(client.pay(payment).then((sent) => client.waitFor(sent, 'settled')));

    liar.lie = undefined;
    clock.time += 2000;
    assert.deepEqual([await device(store).resume(), paid(alice)], [[], 0n]);
    await device(store).pay(payment);
    assert.equal(moved(alice), 5n);
  });
}

test('a restart reports a record that is refused, and sends the others', async () => {
  for (const code of ['no_entry', 'nonce_used', 'pruned']) {
    const { device, liar, ledger } = world(0, { status: 502 });
    const store = createMemoryStore();
    for (const memo of ['bad', 'good']) await assert.rejects(device(store).pay({ ...payment, memo, reference: memo }));
    await assert.rejects(device(store).resume(), /is signed, and whether/, 'while no node answers');

    liar.submit = (list) => (list[0].memo === 'bad' ? json({ results: [{ code }] }) : ledger.submit(list));
    const notices = [];
    const sent = await device(store, { onNotice: ({ error }) => notices.push(error.message) }).resume();
    assert.deepEqual(sent.map(({ reference }) => reference), ['good'], code);
    assert.match(notices.join(), /"bad" is not sent/);
  }
});

test('the record of another network stops only its own reference', async () => {
  const store = createMemoryStore();
  await assert.rejects(world(0, refusal).device(store).pay({ ...payment, reference: 'old' }));
  const old = await store.get('old');
  await store.set({ ...old, text: old.text.replace(network.hash, alice.address) });

  const { device, paid } = world(0);
  const client = device(store);
  await client.resume();
  await client.pay(payment);
  await assert.rejects(client.pay({ ...payment, reference: 'old' }), /"old" belongs to another network/);
  assert.deepEqual([paid(alice), (await client.outbox()).length], [5n, 2]);
});

for (const [name, createStore] of Object.entries({ memory: createMemoryStore, table: createTableStore })) {
  for (const next of ['another restart', 'a repeat']) {
    test(`${next} continues what a failed restart has sent (${name})`, async () => {
      const { device, liar, ledger, clock, moved } = world(0, { status: 502 });
      const store = createStore();
      for (const memo of ['first', 'second']) await assert.rejects(device(store).pay({ ...payment, memo, reference: memo }));

      // The node goes down again after one of the two.
      const submit = liar.submit.bind(liar);
      liar.submit = (list) => (list[0].memo === 'first' ? ledger.submit(list) : submit(list));
      await assert.rejects(device(store).resume(), /is signed, and whether/);

      liar.lie = undefined;
      clock.time += 2000;
      const client = device(store);
      await (next === 'a repeat' ? Promise.all(['first', 'second'].map((memo) => client.pay({ ...payment, memo, reference: memo }))) : client.resume());
      assert.equal(moved(alice), 10n);
    });
  }
}
