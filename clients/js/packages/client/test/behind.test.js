// Searches at a node that marks its history as behind.
import assert from 'node:assert/strict';
import { test } from 'node:test';

import { mint, named, signerOf } from './fake.js';
import { World } from './lives/nodes.js';
import { inVirtualTime } from './lives/time.js';

const [shop, buyer] = ['shop', 'buyer'].map(signerOf);
const order = (reference) => ({ to: shop.address, mint: mint.mint, amount: 5n, reference });
const notReady = ({ context }) => context.status === 503 && context.code === 'not_ready';

async function memosOf (payments) {
  const memos = [];
  for await (const { intent } of payments) memos.push(intent.memo);
  return memos;
}

/** The first node has the payment of the order `old`, and lacks that of `new`. */
const story = (name, count, tell) => test(name, () => inVirtualTime(async (clock) => {
  const world = new World(clock, shop.address, count);
  const elsewhere = world.client(undefined, { nodes: ['http://archive'] });
  const pay = async (memo) => {
    const sent = await elsewhere.pay(named({ signer: buyer, to: shop.address, mint: mint.mint, amount: 5n, memo }));
    await world.pass();
    return sent;
  };

  const old = await pay('old');
  const [stale, well] = world.nodes;
  Object.assign(stale, { stale: world.state.copy(), marks: true });
  await pay('new');
  await tell({ world, clock, stale, well, old, elsewhere, client: world.client() });
}));

story('a second node shows what the first lacks, and the client turns to it', 2, async ({ world, client }) => {
  assert.equal((await client.findPayment(order('new'))).intent.memo, 'new');
  assert.equal(await client.findPayment(order('unpaid')), undefined);
  assert.deepEqual(client.nodes().map(({ restsUntil }) => restsUntil > 0), [true, false]);
  assert.deepEqual(await memosOf(world.client().payments({ to: shop.address })), ['new', 'old']);
});

story('what a marked page has is believed without a second history', 2, async ({ client, well }) => {
  assert.equal((await client.findPayment(order('old'))).intent.memo, 'old');
  assert.deepEqual(well.requests.filter((path) => path.includes('/history')), []);
});

for (const [name, count, trouble] of [
  ['a sole node', 1, () => {}],
  ['a sole node that has deleted heights', 1, ({ stale }) => { stale.first = 2; }],
  ['two nodes that are behind', 2, ({ stale, well }) => Object.assign(well, { stale: stale.stale, marks: true })],
  ['a frozen second node', 2, ({ well }) => { well.delay = 1e9; }],
]) {
  story(`with ${name}, no order is called unpaid`, count, async (scene) => {
    trouble(scene);
    await assert.rejects(scene.client.findPayment(order('new')), notReady);
    await assert.rejects(scene.client.findPayment(order('new'), { state: 'confirmed' }), notReady);
    await assert.rejects(memosOf(scene.client.payments({ to: shop.address, memo: 'new' })), notReady);
  });
}

story('a sole node still lists what it has, and a wait outlasts its lag', 1, async ({ client, clock, stale }) => {
  assert.deepEqual(await memosOf(client.payments({ to: shop.address })), ['old']);
  assert.deepEqual(await memosOf(client.payments({ to: shop.address, memo: 'old' })), ['old']);

  clock.after(60_000, () => { stale.stale = undefined; });
  assert.equal((await client.waitForPayment(order('new'))).intent.memo, 'new');
});

const refundsIn = (world) => world.signed.filter(({ from }) => from === shop.address).length;

story('a sole node that is behind lets no refund be signed', 1, async ({ world, client, old, elsewhere }) => {
  await elsewhere.refund(old, { signer: shop });
  await world.pass();
  await assert.rejects(client.refund(old, { signer: shop }), notReady);
  await assert.rejects(client.findRefund(await client.findPayment(order('old'))), notReady);
  assert.equal(refundsIn(world), 1);
});

story("a refund rests on the second node's history", 2, async ({ world, client, old }) => {
  const first = await client.refund(old, { signer: shop });
  await world.pass();
  world.nodes[0].stale.entries.delete(first.id);
  assert.equal((await world.client().refund(old, { signer: shop })).id, first.id);
  assert.equal(refundsIn(world), 1);
});

story('an archive that is behind still shows what the other node has deleted', 2, async ({ world, client, well }) => {
  well.first = world.state.having('settled').at(-1).height;
  assert.deepEqual(await memosOf(client.payments({ to: shop.address })), ['new', 'old']);
  await client.findPayment(order('unpaid')).catch(() => undefined);
  assert.equal((await client.findPayment(order('old'))).intent.memo, 'old');
});

story('of two nodes that are behind, the second shows what it has', 2, async ({ world, client, well, elsewhere }) => {
  Object.assign(well, { stale: world.state.copy(), marks: true });
  await elsewhere.pay(named({ signer: buyer, to: shop.address, mint: mint.mint, amount: 5n }));
  await world.pass();
  assert.equal((await client.findPayment(order('new'))).intent.memo, 'new');
});

test('a node that is far behind gets no second signature for a forgotten nonce', () => inVirtualTime(async (clock) => {
  const world = new World(clock, shop.address);
  const client = world.client();
  const job = { ...order('job'), from: buyer.address, signer: signerOf('session'), memo: 'job', renew: true };
  const before = world.state.copy();
  await client.pay(job);
  await world.pass(100 * 86_400);
  world.state.forgetSessions();

  world.nodes[0].stale = before;
  const error = await client.pay(job).catch((cause) => cause);
  await world.pass();
  assert.equal(world.paid('job'), 1);
  assert.match(error.message, /never signed again/);
}));
