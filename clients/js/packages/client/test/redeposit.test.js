// The deposit of an item that its wallet has offered before.
import assert from 'node:assert/strict';
import { test } from 'node:test';

import { createMemoryStore, createParadoxClient } from '@phantom-paradox/client';
import { createKeypairSigner, networkHash, parseNetworkFile, intentId, intentToJson, decodeIntentList } from '@phantom-paradox/core';

import { load, unhex } from '../../core/test/vectors.js';
import { FakeNode, fakeClock, json, named, problem } from './fake.js';

const file = parseNetworkFile(JSON.stringify(load('docs/spec/vectors/network.json').file));
const { draft, transaction } = load('docs/spec/vectors/sponsored.json').cases.find((c) => c.name === 'deposit an item');
const [ann, feePayer] = [7, 11].map((n) => createKeypairSigner(Uint8Array.of(n, ...new Uint8Array(31))));

/** Makes a node with Ann's asks for the item, of nonce 1, and for another. `seen` has what happens after that. */
async function setup () {
  const clock = fakeClock();
  const seen = [];
  const node = new FakeNode(clock);
  const shown = ([id, i]) => ({ id, intent: JSON.parse(intentToJson(client.network, i)) });
  const routes = {
    '/api/network': () => json({ name: file.name, hash: networkHash(file), fee_bps: file.feeBps, mints: file.mints, max_age: file.maxAge }),
    '/api/asks': (query) => json({ asks: query.get('show') === 'all' ? [...node.intents].map(shown) : [] }),
    '/api/intents': (_, body) => {
      const [i] = decodeIntentList(new Uint8Array(body));
      const id = intentId(client.network, i);
      node.intents.set(id, i);
      seen.push(`${i.kind} ${i.nonce}`);
      return json({ results: [{ id, state: 'pending' }] }, 202);
    },
    '/api/vault/drafts': () => {
      seen.push('draft');
      return json({ move: 'deposit', cost: '1', last_valid_height: 150, transaction: Buffer.from(unhex(transaction)).fill(0, 1, 129).toString('base64') });
    },
    '/api/vault/transactions': () => {
      seen.push('deposit');
      return json({ signature: 'sent' });
    },
  };
  const fetch = async (input, init) => {
    const { pathname, search, searchParams } = new URL(input);
    if (pathname.startsWith('/api/vault/transactions/')) return json({ state: 'confirmed' });
    return routes[pathname]?.(searchParams, init.body) ?? node.handle(pathname + search, init);
  };
  const onNotice = ({ error }) => error.message.startsWith('old asks') && seen.push('warning');
  const client = createParadoxClient({ nodes: ['http://one.test'], network: file, store: createMemoryStore(), fetch, clock, onNotice });

  for (const item of [`${'1'.repeat(32)}/${draft.mint}`, `${ann.address}/axe`]) {
    await client.ask(named({ signer: ann, item, mint: file.mints[0].mint, amount: '1' }));
  }
  seen.length = 0;
  return { clock, routes, seen, deposit: (more) => client.deposit({ signer: { ...ann, ...more }, item: draft.mint, feePayer }) };
}

test('a deposit first cancels the old asks for its item', async () => {
  const { seen, deposit } = await setup();
  await deposit();
  assert.deepEqual(seen, ['draft', 'cancel 1', 'deposit']);
});

test('a deposit is drafted anew after a slow cancel', async () => {
  const { clock, seen, deposit } = await setup();
  const sign = (request) => {
    clock.time += 60_000;
    return ann.sign(request);
  };
  await deposit({ sign });
  assert.deepEqual(seen, ['draft', 'cancel 1', 'draft', 'deposit']);
});

test('an item that is in the vault keeps its asks', async () => {
  const { routes, seen, deposit } = await setup();
  routes['/api/vault/drafts'] = () => problem(422, 'refused');
  await assert.rejects(deposit(), /refused/);
  assert.deepEqual(seen, []);
});

test('a signer that signs no messages deposits with a warning', async () => {
  for (const sign of [undefined, () => Promise.reject(new Error('not supported'))]) {
    const { seen, deposit } = await setup();
    await deposit({ sign });
    assert.deepEqual(seen, ['draft', 'warning', 'deposit']);
  }
});

test('a node that lists no asks deposits with a warning', async () => {
  for (const status of [404, 500]) {
    const { routes, seen, deposit } = await setup();
    routes['/api/asks'] = () => problem(status, 'failed');
    await deposit();
    assert.deepEqual(seen.filter((step) => step !== 'draft'), ['warning', 'deposit']);
  }
});
