// A stalled payment can settle under a leader that knows no cutoffs.
import assert from 'node:assert/strict';
import { test } from 'node:test';

import { createMemoryStore, createParadoxClient } from '@phantom-paradox/client';

import { fakeClock, fakeNodes, file, mint, signerOf } from './fake.js';

const payment = { signer: signerOf('carol'), from: signerOf('alice').address, to: signerOf('bob').address, mint: mint.symbol, amount: '1', reference: 'order' };
const dropped = { state: 'dropped', dropped: { code: 'nonce_used' } };

async function stall () {
  const clock = fakeClock();
  const { addresses, fetch, a: node } = fakeNodes(['a'], clock);
  const client = createParadoxClient({ nodes: addresses, network: file, store: createMemoryStore(), fetch, clock });
  const { id } = await client.pay(payment);
  node.states.set(id, { state: 'pending', pending: { code: 'session_expired', stalled: true } });
  await assert.rejects(client.waitFor(id, 'settled'), /stays pending/);
  return { client, node, clock, id };
}

test('a retry gets the stalled payment that has settled', async () => {
  const { client, node, id } = await stall();
  node.settle(id, 3);
  const { id: got, state } = await client.pay(payment);
  assert.deepEqual([got, state], [id, 'settled']);
});

test('a dropped retry is paid only if the stalled payment has settled in its place', async () => {
  for (const settles of [true, false]) {
    const { client, node, id } = await stall();
    const retry = await client.pay(payment);
    node.states.set(retry.id, dropped).set(id, dropped);
    if (settles) {
      node.settle(id, 3);
    }
    await assert.rejects(client.waitFor(retry, 'settled'), /dropped/);
    assert.equal((await client.pay(payment)).state, settles ? 'settled' : 'dropped');
  }
});

test('an opening below a used nonce is dated after the second of a revoke', async () => {
  for (const [taken, want] of [['', 0], ['01', 1]]) {
    const clock = fakeClock();
    const nodes = fakeNodes(['a'], clock);
    const fetch = async (url, init) => {
      const answer = await nodes.fetch(url, init);
      return String(url).includes('/nonce') ? Response.json({ ...await answer.json(), taken }) : answer;
    };

    const now = Math.floor(clock.time / 1000);
    const client = createParadoxClient({ nodes: nodes.addresses, network: file, fetch, clock });
    const { signed } = await client.openSession({ signer: signerOf('alice'), key: payment.to, mint: mint.symbol, maxVolume: '1', actions: ['pay'] });
    assert.equal(Number(signed.created) - now, want);
  }
});
