// A node could keep a spare approval, and renew its key with it later.
import assert from 'node:assert/strict';
import { test } from 'node:test';

import { createParadoxClient } from '@phantom-paradox/client';

import { fakeClock, fakeNodes, file, json, mint, signerOf } from './fake.js';

const approval = { signer: signerOf('alice'), key: signerOf('game').address, mint: mint.symbol, maxVolume: '1', actions: ['pay'] };

/** Returns a client whose node shows a gap in the nonces, so that an opening waits. Once time has passed, the node lists a session of a key. */
function setup (key) {
  const clock = fakeClock();
  const start = clock.now();
  const { node, addresses, fetch } = fakeNodes(['node'], clock);
  const session = { key, mint: mint.mint, max_volume: '10', used: '0', expires: start / 1000 + 3600, actions: ['pay'] };

  node.nonce = () => json({ wallet: approval.signer.address, floor: '0', next: '1', taken: '01' });
  node.wallet = (wallet) => json({ wallet, sessions: clock.now() > start ? [session] : [], pending: [] });

  return { client: createParadoxClient({ nodes: addresses, network: file, fetch, clock }), node };
}

test('an approval is withheld if its key gets a session during the wait', async () => {
  for (const [key, want] of [[approval.key, { result: 'session_exists', sent: 0 }], [signerOf('bob').address, { result: 'pending', sent: 1 }]]) {
    const { client, node } = setup(key);

    const result = await client.openSession(approval).then((sent) => sent.state, (error) => error.context?.code ?? error);
    assert.deepEqual({ result, sent: node.intents.size }, want);
  }
});

test('an approval is withheld if its key gets a session while room is made', async () => {
  const clock = fakeClock();
  const { node, addresses, fetch } = fakeNodes(['node'], clock);
  const spent = { mint: mint.mint, max_volume: '10', used: '10', expires: clock.now() / 1000 + 3600, actions: ['pay'] };
  const sessions = Array.from({ length: 16 }, (_, k) => ({ ...spent, key: signerOf(`key ${k}`).address }));
  const submit = node.submit.bind(node);

  node.wallet = (wallet) => json({ wallet, sessions, pending: [] });
  node.submit = (list) => {
    const answer = submit(list);
    node.intents.forEach((_, id) => node.settle(id, 8));
    sessions[0] = { ...spent, key: approval.key, used: '0' };
    return answer;
  };

  const client = createParadoxClient({ nodes: addresses, network: file, fetch, clock });
  await assert.rejects(client.openSession(approval), (error) => error.context.code === 'session_exists');
  assert.deepEqual([...node.intents.values()].map((i) => i.kind), ['revoke']);
});

// A node can list an expired opening as pending until it next sweeps its pool.
test('an expired opening is not continued', async () => {
  for (const [seconds, want] of [[3599, true], [3600, false]]) {
    const clock = fakeClock();
    const { node, addresses, fetch } = fakeNodes(['node'], clock);
    const open = () => createParadoxClient({ nodes: addresses, network: file, fetch, clock }).openSession({ ...approval, lifetime: 3600 });

    const { id } = await open();
    node.wallet = (wallet) => json({ wallet, sessions: [], pending_sessions: [{ id, key: approval.key }] });
    clock.time += 1000 * seconds;

    assert.equal((await open()).id === id, want, `continued after ${seconds} s`);
  }
});
