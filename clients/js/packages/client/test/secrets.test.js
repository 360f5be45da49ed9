// An access key in a node's URL, and a private reference, stay with their owner.
import assert from 'node:assert/strict';
import { createHash } from 'node:crypto';
import { test } from 'node:test';
import { inspect } from 'node:util';

import { createMemoryStore, createParadoxClient } from '@phantom-paradox/client';

import { file, json, mint, problem, signerOf } from './fake.js';
import { world } from './ledger.js';
import { namingNode } from './naming.js';

const [alice, bob] = ['alice', 'bob'].map(signerOf);
const payment = { signer: alice, to: bob.address, mint: mint.mint, amount: 5n, reference: 'severance Smith' };
const plainName = createHash('sha256').update(payment.reference).digest('hex').slice(0, 12);
const nodes = ['https://node.test/k3y', 'https://node.test/v2/k3y'];
const whole = (value) => inspect(value, { depth: Infinity, maxStringLength: Infinity });

const faults = {
  'a fetch that names its URL': (url) => Promise.reject(Object.assign(new Error(`${url} is down`), { path: url })),
  'a problem': () => problem(500, 'internal'),
  'a problem that repeats the path': (url) => json({ code: 'not_found', detail: `no route ${new URL(url).pathname}` }, 404),
  'a page': () => new Response('<html>'),
  'a refusal': () => json({ results: [{ code: 'no_entry' }] }),
};

for (const [name, fault] of Object.entries(faults)) {
  test(`after ${name}, errors and notices name a node by its host`, async () => {
    const { device, ledger } = world(0);
    const seen = [];
    const fetch = async (url, init) =>
      (init.method === 'POST' ? fault(url) : ledger.handle(url.replace(/^.*k3y/, ''), init));
    const client = device(undefined, { nodes, fetch, onNotice: (notice) => seen.push(notice) });

    seen.push(await client.pay(payment).then(() => assert.fail('want an error'), (error) => error));
    assert.match(whole(seen), /node\.test/);
    assert.doesNotMatch(whole(seen), /k3y/);
    assert.deepEqual(client.nodes().map(({ address }) => address), nodes);
  });
}

test('the error of a wrong URL does not repeat it', () => {
  for (const url of ['https://user:k3y@node.test', 'https://:k3y@node.test', 'https://node.test?k3y', 'node/k3y']) {
    const create = () => createParadoxClient({ nodes: [url], network: file });
    assert.throws(create, (error) => error.context.field === 'nodes[0]' && !whole(error).includes('k3y'));
  }
});

test('a link needs a page if the URL of its node has a path', async () => {
  const { device } = world(0);
  const client = device(undefined, { nodes });
  const request = { to: bob.address, mint: mint.mint, amount: 5n, reference: 'order 7' };
  const isOfPage = ({ context }) => context.field === 'page';

  assert.throws(() => client.requestPayment(request), isOfPage);
  await assert.rejects(client.bid({ signer: alice, item: `${bob.address}/axe`, mint: mint.mint, amount: 5n }), isOfPage);
  assert.match(client.requestPayment({ ...request, page: 'https://shop.test/a' }).link, /^https:\/\/shop\.test\/a#/);
  assert.match(device().requestPayment(request).link, /^http:\/\/n0\/wallet#/);
});

test('all clients of a store send one name, which is plain only if the reference is the memo', async () => {
  for (const [memo, isPlain] of [[undefined, false], [payment.reference, true]]) {
    const { device, ledger } = world(0);
    const { fetch, names } = namingNode(ledger);
    const lossy = (url, init) => fetch(url, init).then((a) => (init.method === 'POST' ? problem(502, 'lost') : a));
    const store = createMemoryStore();

    await assert.rejects(device(store, { fetch: lossy }).pay({ ...payment, memo }));
    await device(store, { fetch }).resume();
    assert.deepEqual([names.length, new Set(names).size, names.includes(plainName)], [2, 1, isPlain]);
  }
});

test("a node still catches another outbox's equal intent", async () => {
  const { device, ledger, paid } = world(0);
  const { fetch } = namingNode(ledger);
  ledger.nonce = () => json({ wallet: alice.address, floor: '0', next: '1' });

  await device(undefined, { fetch }).pay({ ...payment, reference: 'bonus' });
  await assert.rejects(device(undefined, { fetch }).pay(payment), /another process with this key/);
  assert.equal(paid(alice), 5n);
});

test('a node that calls a payment foreign does not get its plain name', async () => {
  const { device, ledger } = world(0);
  const { fetch, names } = namingNode(ledger);
  ledger.submit = () => json({ results: [{ state: 'pending', foreign: true }] });
  const lying = (url, init) => fetch(url, init).then((answer) => (init.method === 'POST' ? ledger.submit() : answer));

  await assert.rejects(device(undefined, { fetch: lying }).pay(payment), /another process with this key/);
  assert.deepEqual([names.length, names.includes(plainName)], [1, false]);
});
