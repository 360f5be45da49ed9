// A moved offer whose successor the node does not take at first.
import assert from 'node:assert/strict';
import { test } from 'node:test';

import { createMemoryStore } from '@phantom-paradox/client';
import { createCancelIntent, intentId, signIntent } from '@phantom-paradox/core';

import { mint, named, network, problem, signerOf } from './fake.js';
import { World } from './lives/nodes.js';
import { inVirtualTime } from './lives/time.js';

const alice = signerOf('alice');
const rent = { signer: alice, to: signerOf('bob').address, mint: mint.mint, amount: 5n, reference: 'rent', lifetime: 60 };

/** Lets an ask take the nonce of the expired rent, and returns the client. */
async function listSword (world, options) {
  const store = createMemoryStore();
  world.state.hasFunds = false;
  await world.client(store).pay(rent);
  await world.pass(200);
  world.state.hasFunds = true;

  const record = await store.get('rent');
  await store.delete('rent');
  const client = world.client(store, options);
  await client.ask(named({ signer: alice, item: 'sword', memo: 'sword', mint: mint.mint, amount: 1n, lifetime: 86_400 }));
  await store.set(record);
  return client;
}

/** Lets a renewal move the ask that has taken its nonce, while the node answers the successor by `refuse`. */
async function moveSword (world, refuse) {
  const client = await listSword(world);
  const [node] = world.nodes;
  node.admit = (intent) => (intent.kind === 'ask' ? refuse() : Object.getPrototypeOf(node).admit.call(node, intent));
  await client.pay({ ...rent, renew: 'unpaid' });
  await world.pass();
  delete node.admit;
  assert.equal(world.offered('sword'), 0);
  return client;
}

const troubles = {
  'a node that is behind refuses it': [() => ({ code: 'nonce_out_of_window' }), () => {}],
  "the pool is full, and the cancel's height is then deleted": [() => ({ code: 'pool_full' }), (world) => world.prune()],
};

for (const [name, [refuse, meanwhile]] of Object.entries(troubles)) {
  test(`a stored successor is offered by the next call if ${name}`, () => inVirtualTime(async (clock) => {
    const world = new World(clock, alice.address);
    const client = await moveSword(world, refuse);
    meanwhile(world);
    await client.pay({ ...rent, reference: 'lunch' });
    assert.equal(world.offered('sword'), 1);
  }));
}

/** Lets the cancel of a move settle and expire while the node is behind. */
async function interruptMove (world, client) {
  const [node] = world.nodes;
  node.stale = world.state.copy();
  await assert.rejects(client.pay({ ...rent, renew: 'unpaid' }));
  node.stale = undefined;
  await world.pass(7200);
}

test('an offer ends with a report if the receipt of its cancel is deleted', () => inVirtualTime(async (clock) => {
  const world = new World(clock, alice.address);
  const reasons = [];
  const client = await listSword(world, { onNotice: ({ displaced }) => reasons.push(displaced?.reason) });
  await interruptMove(world, client);
  world.prune();

  await client.pay({ ...rent, reference: 'lunch' });
  assert.match(reasons.join(), /cannot prove that the cancel has settled/);
  assert.equal(world.offered('sword'), 0);
}));

test('a move outlasts a node that has missed its cancel', () => inVirtualTime(async (clock) => {
  const world = new World(clock, alice.address);
  const client = await listSword(world);
  const before = world.state.copy();
  await interruptMove(world, client);

  world.nodes[0].stale = before;
  await client.pay({ ...rent, reference: 'lunch' });
  world.nodes[0].stale = undefined;
  await client.pay({ ...rent, reference: 'dinner' });
  assert.equal(world.offered('sword'), 1);
}));

test('an archive saves an offer whose cancel the first node has deleted', () => inVirtualTime(async (clock) => {
  const world = new World(clock, alice.address, 2);
  const client = await listSword(world);
  world.nodes[1].loses = 'all';
  await interruptMove(world, client);
  world.nodes[1].loses = undefined;
  world.prune([world.nodes[0]]);

  await client.pay({ ...rent, reference: 'lunch' });
  assert.equal(world.offered('sword'), 1);
}));

const staleCancels = [["a move's", 1n, 1], ["the user's", 0n, 0], ['an unreadable', 1n, 1]];

for (const [whose, shortening, want] of staleCancels) {
  test(`${whose} expired cancel at a node that is behind leaves ${want} offers`, () => inVirtualTime(async (clock) => {
    const world = new World(clock, alice.address);
    const client = await listSword(world);
    const [node] = world.nodes;

    const { nonce } = world.signed.at(-1);
    const usual = createCancelIntent(network, { from: alice.address, nonce, created: BigInt(clock.seconds) });
    node.stale = world.state.copy();
    const cancel = await signIntent(network, alice, { ...usual, expires: usual.expires - shortening });
    node.stale.admit(cancel, clock.seconds);
    await world.pass(7200);

    if (whose === 'an unreadable') {
      const status = node.status.bind(node);
      const isLost = (id) => id === intentId(network, cancel) && world.signed.at(-1).kind === 'cancel';
      node.status = (id) => (isLost(id) ? problem(502, 'bad_gateway') : status(id));
    }

    await assert.rejects(client.pay({ ...rent, renew: 'unpaid' }));
    node.stale = undefined;
    await client.pay({ ...rent, renew: 'unpaid' });
    await world.pass();
    await client.pay({ ...rent, reference: 'lunch' });
    assert.equal(world.offered('sword'), want);
  }));
}
