// Several clients in one process.
import assert from 'node:assert/strict';
import { mkdtempSync, rmSync, symlinkSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';

import { createMemoryStore } from '@phantom-paradox/client';
import { createFileStore } from '@phantom-paradox/client/node';

import { mint, signerOf } from './fake.js';
import { world } from './ledger.js';

const alice = signerOf('alice');
const payment = { signer: alice, to: signerOf('bob').address, mint: mint.mint, amount: 5n };

function newDirectory (t) {
  const directory = mkdtempSync(join(tmpdir(), 'paradox-outbox-'));
  t.after(() => rmSync(directory, { recursive: true }));
  return directory;
}

test('two clients of one store pay each prize once', async (t) => {
  const directory = newDirectory(t);
  const own = createMemoryStore();
  const linked = () => {
    const link = join(newDirectory(t), 'link');
    symlinkSync(directory, link);
    return createFileStore(join(link, 'not', 'made'));
  };
  for (const open of [() => createFileStore(directory), linked, () => own]) {
    const { device, paid } = world(0);
    const prizes = ['first', 'second', 'third'].map((reference) => ({ ...payment, reference }));
    const pay = (client, list) => list.map((prize) => client.pay(prize));
    await Promise.all([...pay(device(open()), prizes), ...pay(device(open()), prizes.toReversed())]);
    assert.equal(paid(alice), 15n);
  }
});

test('an abort frees a reference whose wallet never answers', async () => {
  const { client, paid } = world(0);
  const stop = new AbortController();
  const locked = { ...alice, sign: () => new Promise(() => stop.abort()) };
  await assert.rejects(client.pay({ ...payment, signer: locked, reference: 'rent' }, stop), { name: 'AbortError' });
  await client.pay({ ...payment, reference: 'rent' });
  assert.equal(paid(alice), 5n);
});
