import assert from 'node:assert/strict';
import { test } from 'node:test';

import { createMemoryStore, createParadoxClient, describeStatus } from '@phantom-paradox/client';
import * as core from '@phantom-paradox/core';

import { fakeClock, fakeNodes, file, json, mint, signerOf } from './fake.js';

const bob = signerOf('bob');
const payment = { signer: signerOf('alice'), to: bob.address, mint: mint.symbol, amount: '1.5', reference: 'order' };
const lacks = { first: 41, archives: ['https://archive.test'] };
const incomplete = { code: core.PARADOX_ERROR__CLIENT__HISTORY_INCOMPLETE, message: /archive\.test/ };
const uncertain = { code: core.PARADOX_ERROR__CLIENT__UNCERTAIN };

function setup () {
  const clock = fakeClock();
  const nodes = fakeNodes(['one'], clock);
  const client = createParadoxClient({ nodes: nodes.addresses, network: file, store: createMemoryStore(), fetch: nodes.fetch, clock });
  return { clock, node: nodes.one, client };
}

test('a search for payments ends with an error if the node lacks heights', async () => {
  const { client, node } = setup();
  const { id } = await client.pay(payment);
  node.settle(id, 50);
  node.wallet = () => json({ history: [{ id, kind: 'pay', direction: 'in' }], ...lacks });

  const payments = client.payments({ to: bob.address, since: new Date(5000) })[Symbol.asyncIterator]();
  assert.equal((await payments.next()).value.id, id);
  await assert.rejects(payments.next(), incomplete);
  assert.ok(node.requests.some((path) => path.includes('since=5&')));
});

test('a search for payments reads a long history to its end, and no circle', async () => {
  const { client, node } = setup();
  const search = () => client.payments({ to: bob.address })[Symbol.asyncIterator]().next();
  let left = 80;
  node.wallet = () => json({ history: [], ...(--left > 0 && { next: `${left}` }) });
  assert.equal((await search()).done, true);
  assert.equal(left, 0);

  node.wallet = () => json({ history: [], next: '7' });
  await assert.rejects(search(), { code: core.PARADOX_ERROR__CLIENT__MALFORMED_ANSWER });
});

test('an expired payment that a deleted height may have settled is not signed again', async () => {
  for (const settled of [true, false]) {
    const { client, node, clock } = setup();
    const submit = node.submit;
    node.submit = () => { throw new TypeError('connection reset'); };
    await assert.rejects(client.pay(payment), uncertain);

    node.submit = submit;
    node.floor = settled ? 1n : 0n;
    node.status = () => json({ code: 'not_found', ...lacks }, 404);
    clock.time += 86_400_000;
    const renewal = client.pay({ ...payment, renew: true });
    await (settled ? assert.rejects(renewal, incomplete) : renewal);
    assert.equal(node.intents.size, settled ? 0 : 1);
  }
});

test('a payment that is refused as pruned stays in the outbox', async () => {
  const { client, node } = setup();
  node.submit = () => json({ results: [{ code: 'pruned', detail: 'it may be settled already' }] }, 409);
  await assert.rejects(client.pay(payment), { ...uncertain, message: /may be settled/ });
  const [kept] = await client.outbox();

  node.status = () => json({ code: 'not_found', ...lacks }, 404);
  assert.match(describeStatus(await client.status(kept.id)), /may be settled/);
});
