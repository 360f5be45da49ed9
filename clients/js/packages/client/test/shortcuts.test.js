// A payment leaves out repeated work, but no check and no write that protects money.
import assert from 'node:assert/strict';
import { test } from 'node:test';

import { createMemoryStore, createParadoxClient } from '@phantom-paradox/client';

import { fakeClock, fakeNodes, file, json, mint, named, signerOf } from './fake.js';
import { world } from './ledger.js';

const alice = signerOf('alice');
const payment = { signer: alice, to: signerOf('bob').address, mint: mint.mint, amount: 5n };

/** Returns a client that has verified the status of a settled payment, with that status and the node's JSON of it. */
async function settled () {
  const clock = fakeClock();
  const nodes = fakeNodes(['one'], clock);
  const client = createParadoxClient({ nodes: nodes.addresses, network: file, store: createMemoryStore(), fetch: nodes.fetch, clock });
  const { id } = await client.pay(named(payment));
  nodes.one.settle(id, 3);
  return { client, id, node: nodes.one, status: await client.status(id), answer: await nodes.one.status(id).json() };
}

for (const [part, alter] of Object.entries({
  intent: (answer) => Object.assign(answer.intent, { amount: '6' }),
  receipt: (answer) => answer.accepted.proof.certificate.signatures.splice(2),
})) {
  test(`a node that alters the ${part} after a true status is banned`, async () => {
    const { client, id, node, answer } = await settled();
    alter(answer);
    node.status = () => json(answer);
    await assert.rejects(client.status(id));
    assert.equal(client.nodes()[0].banned, true);
  });
}

test('a caller who alters a status does not change the next one', async () => {
  const { client, id, status } = await settled();
  const want = structuredClone(status);
  const { header, receipt } = status.accepted;

  status.intent.amount = 6n;
  header.time = 1n;
  [receipt.proof.leaf, receipt.certificate.body].forEach((bytes) => bytes.fill(0));
  receipt.certificate.signatures[0].sig = '';
  assert.deepEqual(await client.status(id), want);
});

for (const [name, signer, isBuiltIn, drafts] of [
  ['a key in the process stores no draft', alice, true, []],
  ['any other signer gets a stored draft', { ...alice }, true, ['draft']],
  ["a program's own store gets a draft", alice, false, ['draft']],
]) {
  test(`${name}, and the signature is stored before it leaves`, async () => {
    const { device, paid } = world(0);
    const memory = createMemoryStore();
    const writes = [];
    const set = async (record) => {
      await memory.set(record);
      writes.push(paid(alice) > 0n ? 'sent' : record.sig ? 'signed' : 'draft');
    };

    await device({ ...memory, set, ...(!isBuiltIn && { list: () => memory.list() }) }).pay(named({ ...payment, signer }));
    assert.deepEqual(writes, [...drafts, 'signed', 'sent']);
  });
}

test('no stored wish yields its nonce because it is among the first that a node offers', async () => {
  const store = createMemoryStore();
  const first = world(0).device(store);
  for (let k = 0; k < 40; k++) await first.pay(named(payment));

  const { signed } = await world(0).device(store).pay(named({ ...payment, amount: 6n }));
  assert.deepEqual([signed.nonce, (await store.list()).filter(({ yielded }) => yielded)], [41n, []]);
});
