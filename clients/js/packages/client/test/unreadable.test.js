// What a node of a later release shows, and other honest answers that must not get a node banned.
import assert from 'node:assert/strict';
import { test } from 'node:test';

import { createMemoryStore, createParadoxClient } from '@phantom-paradox/client';
import * as core from '@phantom-paradox/core';

import { batchOf, fakeClock, fakeNodes, file, json, mint, named, problem, receiptOf, signerOf } from './fake.js';

const [ann, ben] = [signerOf('alice'), signerOf('bob')];
const order = { to: ben.address, mint: mint.symbol, amount: '1' };
const request = { ...order, reference: 'order 7' };
const unreadable = { code: core.PARADOX_ERROR__CLIENT__UNREADABLE };

/** Returns a client of two nodes, of which the second knows no intent. It shows those in `later` in version 8. */
function setup () {
  const clock = fakeClock();
  const nodes = fakeNodes(['a', 'b'], clock);
  const later = new Set();
  const notices = [];

  const upgrade = (_, shown) => (later.has(shown?.id) ? { ...shown, intent: { royalty: {}, v: 8 } } : shown);
  const fetch = async (url, init) => {
    const response = await nodes.fetch(url, init);
    return url.includes('a.test') ? json(JSON.parse(await response.text(), upgrade), response.status) : response;
  };
  const onNotice = ({ error }) => notices.push(error.code);
  const client = createParadoxClient({ nodes: nodes.addresses, network: file, store: createMemoryStore(), fetch, clock, onNotice });

  const history = [];
  const pay = async () => {
    const { id } = await client.pay(named({ signer: ann, ...order, memo: request.reference }));
    nodes.a.settle(id, 8);
    history.unshift({ id, kind: 'pay', direction: 'in', memo: request.reference });
    nodes.a.wallet = () => json({ history });
    return id;
  };
  return { client, nodes, later, notices, pay, banned: () => client.nodes().map((node) => node.banned) };
}

test('a list of asks leaves out an unreadable one, and says so', async () => {
  const { client, later, notices, banned } = setup();
  const offer = (item) => client.ask(named({ signer: ann, item, mint: mint.symbol, amount: '1' }));
  const [axe, bow] = [await offer('axe'), await offer('bow')];
  later.add(axe.id);

  assert.deepEqual((await client.asks()).map(({ id }) => id), [bow.id]);
  assert.deepEqual(notices, [unreadable.code]);
  assert.deepEqual((await client.askPage()).unreadable, [axe.id]);
  assert.deepEqual(banned(), [false, false]);
});

test('an unreadable payment is neither proven nor unpaid', async () => {
  const { client, later, pay, banned } = setup();
  const id = await pay();
  later.add(id);

  await assert.rejects(client.findPayment(request), unreadable);
  await assert.rejects(client.status(id), unreadable);
  await assert.rejects(client.waitFor(id, 'settled'), unreadable);
  await assert.rejects(client.refund(id, { signer: ben }), unreadable);
  assert.deepEqual(banned(), [false, false]);
});

test('a search goes on after an unreadable payment', async () => {
  const { client, later, pay } = setup();
  const id = await pay();
  later.add(await pay());

  const payments = client.payments({ to: ben.address })[Symbol.asyncIterator]();
  assert.equal((await payments.next()).value.id, id);
  await assert.rejects(payments.next(), unreadable);
  assert.equal((await client.findPayment(request)).id, id);
});

test('an unreadable refund is not made again', async () => {
  const { client, nodes, later, pay } = setup();
  const id = await pay();
  const refund = await client.refund(id, { signer: ben });
  await client.forget(refund);
  nodes.a.wallet = () => json({ history: [{ id: refund.id, memo: refund.signed.memo }] });
  later.add(refund.id);

  await assert.rejects(client.refund(id, { signer: ben }), unreadable);
});

test('a node cannot hide a payment by calling it unreadable', async () => {
  const { client, nodes, later, pay } = setup();
  const id = await pay();
  later.add(id);
  nodes.b.status = (asked) => nodes.a.status(asked);

  assert.equal((await client.findPayment(request)).id, id);
});

test('a payment moves on from a node that answers 503', async () => {
  const { client, nodes } = setup();
  nodes.a.nonce = nodes.a.submit = () => problem(503, 'not_ready');

  assert.equal((await client.pay(named({ signer: ann, ...order }))).node, 'http://b.test');
});

test('a node that cannot read its own state is passed over without a ban', async () => {
  const { client, nodes, banned } = setup();
  nodes.a.submit = () => json({ results: [{ code: 'bad_encoding', detail: 'input/output error' }] }, 400);

  assert.equal((await client.pay(named({ signer: ann, ...order }))).node, 'http://b.test');
  assert.deepEqual(banned(), [false, false]);
});

test('a false proof counts against the node that sent it', async () => {
  const { client, nodes, pay, banned } = setup();
  const id = await pay();
  const honest = nodes.a.handle.bind(nodes.a);
  nodes.a.handle = (path, init) => (path.includes('/proof/') ? json(receiptOf(id, 8, [0])) : honest(path, init));
  nodes.a.states.clear();
  nodes.b.status = () => json({ id, state: 'accepted', accepted: { height: 8, batch: batchOf(8) } });

  assert.equal((await client.status(id)).state, 'accepted');
  assert.deepEqual(banned(), [true, false]);
});

test('an unreadable pending session stops neither a new one nor its cancel', async () => {
  const { client, nodes, later } = setup();
  const wish = { signer: ann, key: ben.address, mint: mint.symbol, maxVolume: '1', actions: ['pay'] };
  const ids = [(await client.openSession(wish)).id];
  later.add(ids[0]);
  nodes.a.wallet = () => json({ sessions: [], pending_sessions: ids.map((id) => ({ id, key: ben.address })) });

  ids.push((await client.openSession({ ...wish, maxVolume: '2' })).id);
  await client.revokeSession({ signer: ann, key: ben.address });

  assert.deepEqual([...nodes.a.intents.values()].map((i) => i.kind).slice(-2), ['cancel', 'revoke']);
});
