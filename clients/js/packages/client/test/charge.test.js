// Charges whose end a real network takes long to show.
import assert from 'node:assert/strict';
import { test } from 'node:test';

import { createMemoryStore, createParadoxClient } from '@phantom-paradox/client';
import { PARADOX_ERROR__CLIENT__REFUSED, PARADOX_ERROR__CLIENT__UNCERTAIN } from '@phantom-paradox/core';

import { fakeClock, fakeNodes, file, json, mint, signerOf } from './fake.js';

const wish = { signer: signerOf('key'), from: signerOf('player').address, to: signerOf('studio').address, mint: mint.mint, amount: 100n, reference: 'match 1', lifetime: 60 };

/** Returns a client whose first charge may or may not have reached a node. */
async function afterLostAnswer () {
  const clock = fakeClock();
  const { a: node, addresses, fetch } = fakeNodes(['a'], clock);
  const client = createParadoxClient({ nodes: addresses, network: file, store: createMemoryStore(), fetch, clock, pollInterval: 5000 });
  node.submit = () => assert.fail('lost');
  await assert.rejects(client.charge(wish), { code: PARADOX_ERROR__CLIENT__UNCERTAIN });
  return { client, clock, node };
}

test('a refusal does not make a charge unpaid that may have left before', async () => {
  const { client, node } = await afterLostAnswer();
  node.submit = () => json({ results: [{ code: 'session_volume' }] }, 422);
  await assert.rejects(client.charge(wish), { code: PARADOX_ERROR__CLIENT__REFUSED });
});

test('a charge that no node has is unpaid only a minute after its expiry', async () => {
  const { client, clock } = await afterLostAnswer();
  clock.time += 60_000;
  assert.equal((await client.charge(wish)).why?.code, 'expired');
  const waited = clock.time - fakeClock().time;
  assert.ok(waited >= 120_000, `got ${waited} ms after signing, want at least 120000`);
});
