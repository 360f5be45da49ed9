// A stalled payment can settle under a leader that knows no cutoffs.
import assert from 'node:assert/strict';
import { test } from 'node:test';

import { createParadoxClient } from '@phantom-paradox/client';

import { fakeClock, fakeNodes, file, mint, signerOf } from './fake.js';

const payment = { signer: signerOf('carol'), from: signerOf('alice').address, to: signerOf('bob').address, mint: mint.symbol, amount: '1' };
const dropped = { state: 'dropped', dropped: { code: 'nonce_used' } };

async function stall () {
  const clock = fakeClock();
  const { addresses, fetch, a: node } = fakeNodes(['a'], clock);
  const client = createParadoxClient({ nodes: addresses, network: file, fetch, clock });
  const { id } = await client.pay(payment);
  node.states.set(id, { state: 'pending', pending: { code: 'session_expired', stalled: true } });
  await assert.rejects(client.waitFor(id, 'settled'), /stays pending/);
  return { client, node, clock, id };
}

test('a retry gets the stalled payment that has settled, unless a wait has shown that', async () => {
  for (const shown of [false, true]) {
    const { client, node, id } = await stall();
    node.settle(id, 3);
    await (shown && client.waitFor(id, 'settled'));
    assert.equal((await client.pay(payment)).resumed, !shown);
    assert.equal((await client.pay(payment)).resumed, false);
  }
});

test('a dropped retry is continued only if the stalled payment has settled in its place', async () => {
  for (const settles of [true, false]) {
    const { client, node, id } = await stall();
    const retry = await client.pay(payment);
    node.states.set(retry.id, dropped).set(id, dropped);
    if (settles) {
      node.settle(id, 3);
    }
    await assert.rejects(client.waitFor(retry, 'settled'), /dropped/);
    assert.equal((await client.pay(payment)).state, settles ? 'settled' : 'pending');
  }
});

test('the record of a stalled payment goes once it has expired', async () => {
  const { client, clock } = await stall();
  clock.time += 3_600_000;
  await client.pay({ ...payment, amount: '2' });
  assert.deepEqual(await client.outbox(), []);
});

test('a wait for a replaced attempt does not swallow the next payment', async () => {
  const { client, node, id } = await stall();
  const retry = await client.pay(payment);
  node.states.set(id, dropped);
  node.settle(retry.id, 3);
  await client.waitFor(retry, 'settled');
  await assert.rejects(client.waitFor(id, 'settled'), /dropped/);
  assert.equal((await client.pay(payment)).resumed, false);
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
