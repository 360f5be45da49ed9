import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { test } from 'node:test';

import { createWebStore } from '@phantom-paradox/client';

import { openStore } from '../../../node/api/web/storage.js';
import { network, signerOf } from '../packages/client/test/fake.js';
import { world } from '../packages/client/test/ledger.js';
import { createStorage } from '../packages/client/test/storage.js';

test('the wallet page deletes its oldest finished records before the storage is full, and no others', async () => {
  const storage = createStorage(2_600_000);
  const record = (reference, expires, more) =>
    ({ reference, named: true, known: true, sig: 's', wish: 'w'.repeat(100_000), text: `network: ours\nexpires: ${expires}`, ...more });
  const needed = [
    record('uncertain', 1, { known: false }), record('unnamed', 1, { known: false, named: false }),
    record('lot', 1, { sig: undefined }), record('refund a', 1),
    record('unexpired', 2 ** 40), record('of another network', 1, { text: 'network: theirs\nexpires: 1' }),
  ];
  const orders = Array.from({ length: 50 }, (_, k) => record(`order ${k}`, 2 + k, k % 2 && { known: false, failed: true }));

  // The storage is over its limit before the page opens.
  const all = createWebStore(storage);
  for (const old of [...needed, ...orders.slice(0, 19)]) await all.set(old);
  const store = await openStore(storage, 'ours');
  for (const order of orders.slice(19)) await store.set(order);

  const references = (records) => records.map(({ reference }) => reference);
  assert.deepEqual(references(await all.list()), references([...needed, ...orders.slice(-6)]));

  storage.setItem('another page', 'a'.repeat(1_300_000));
  assert.ok(await (await openStore(storage, 'ours')).get('order 49'), 'want the newest order, got none');
});

test("a restart does not send a payment for which 0.10.0's button was pressed again, since that may have been refused", async () => {
  const [uncertain] = JSON.parse(readFileSync(new URL('../packages/client/test/testdata/outbox-0.10.0.json', import.meta.url), 'utf8'));
  for (const [named, want] of [[false, 5n], [true, 0n]]) {
    const storage = createStorage(2_600_000);
    await createWebStore(storage).set({ ...uncertain, named });

    const { device, paid } = world(0);
    await device(await openStore(storage, network.hash)).resume();
    assert.equal(paid(signerOf('alice')), want);
  }
});
