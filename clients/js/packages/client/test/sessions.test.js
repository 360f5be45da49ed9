// A node that has not yet decided the slice of a session. test/sessions.test.js of the workspace has a real network.
import assert from 'node:assert/strict';
import { test } from 'node:test';

import { createMemoryStore, createParadoxClient, describeStatus } from '@phantom-paradox/client';
import { createPayIntent, parseNetworkFile, signIntent } from '@phantom-paradox/core';

import { load } from '../../core/test/vectors.js';
import { fakeClock, fakeNodes, fileText, json, mint, signerOf } from './fake.js';

const { params } = load('docs/spec/vectors/network.json').prompt_sessions;
const payment = { signer: signerOf('game'), from: signerOf('alice').address, to: signerOf('bob').address, mint: mint.symbol, amount: '1', reference: 'order' };
const [lacking, taken] = [{ code: 'unknown_session', field: 'signer' }, { state: 'pending' }];

/** Returns a client, and the lists that its nodes get. Each node gives its answers in turn, and then repeats the last. */
function setup (prompt, ...answersOfNodes) {
  const clock = fakeClock();
  const names = answersOfNodes.map((_, k) => `node${k}`);
  const nodes = fakeNodes(names, clock);
  const file = parseNetworkFile(JSON.stringify({ ...JSON.parse(fileText), params: { ...params, prompt_sessions: prompt } }));
  const client = createParadoxClient({ nodes: nodes.addresses, network: file, store: createMemoryStore(), fetch: nodes.fetch, clock });
  const lists = [];
  for (const [k, answers] of answersOfNodes.entries()) {
    nodes[names[k]].network = () => json({ name: file.name, hash: client.network.hash, fee_bps: file.feeBps, mints: file.mints, max_age: file.maxAge });
    nodes[names[k]].submit = (list) => {
      lists.push(list.map((i) => i.sig));
      const answer = answers.length > 1 ? answers.shift() : answers[0];
      if (answer instanceof Error) throw answer;
      return json({ results: [answer].flat() });
    };
  }
  return { client, lists, clock };
}

test('the same bytes are sent again until the node has the session', async () => {
  const { client, lists } = setup(1, [lacking, { code: 'action_not_allowed', field: 'mint' }, taken]);
  const { signed } = await client.pay(payment);
  assert.deepEqual(lists, [[signed.sig], [signed.sig], [signed.sig]]);
});

test('a refusal stands after three seconds, and at once without prompt_sessions or for another cause', async () => {
  for (const [prompt, answer, waited] of [[1, lacking, 3100], [0, lacking, 0], [1, { code: 'action_not_allowed', field: 'kind' }, 0]]) {
    const { client, clock } = setup(prompt, [answer]);
    const start = clock.now();
    const { context } = await client.pay(payment).catch((error) => error);
    assert.deepEqual([context.code, context.unanimous, clock.now() - start], [answer.code, true, waited]);
  }
});

test('a refusal is not unanimous if a node may have got an earlier sending', async () => {
  const { client } = setup(1, [lacking], [new TypeError('connection reset'), lacking]);
  const { context } = await client.pay(payment).catch((error) => error);
  assert.deepEqual([context.code, context.unanimous], ['unknown_session', false]);
});

test('of a list, only what lacks its session is sent again', async () => {
  const { client, lists } = setup(1, [[taken, lacking, { code: 'nonce_used' }], taken]);
  const draft = (nonce) => createPayIntent(client.network, { ...payment, signer: payment.signer.address, nonce, created: 1_800_000_000n });
  const list = await Promise.all([1n, 2n, 3n].map((nonce) => signIntent(client.network, payment.signer, draft(nonce))));
  const results = await client.sendAll(list);
  assert.deepEqual([results.map((r) => r.state ?? r.refused.code), lists[1]], [['pending', 'pending', 'nonce_used'], [list[1].sig]]);
});

test('a revoke that waits for room is not said to end with the next height', () => {
  const told = (detail) => describeStatus({ state: 'pending', intent: { kind: 'revoke' }, why: { code: 'deferred', detail } });
  assert.match(told('the key has a part in this height; it signs no more and ends with the next'), /takes nothing more from the key/);
  assert.equal(told('the batch is full; it waits for the next'), 'This height has no room for it: it is taken in a later one.');
});
