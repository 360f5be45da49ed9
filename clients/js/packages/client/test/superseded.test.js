// A payment whose older signature is pending at a node that is behind.
import assert from 'node:assert/strict';
import { test } from 'node:test';

import { PARADOX_ERROR__CLIENT__UNCERTAIN, intentId } from '@phantom-paradox/core';

import { json, mint, network, signerOf } from './fake.js';
import { World } from './lives/nodes.js';
import { inVirtualTime } from './lives/time.js';

const alice = signerOf('alice');
const rent = { signer: alice, to: signerOf('bob').address, mint: mint.mint, amount: 5n, memo: 'rent', reference: 'rent', renew: true };
const uncertain = { code: PARADOX_ERROR__CLIENT__UNCERTAIN };

/** Lets the first signature expire while the second node, which holds it, is down and falls behind. */
async function expire (world, client) {
  const [honest, behind] = world.nodes;
  honest.loses = behind.loses = 'request';
  await assert.rejects(client.pay(rent), uncertain);

  const [first] = world.signed;
  behind.stale = world.state.copy();
  behind.stale.admit(first, world.clock.seconds);
  behind.loses = 'all';
  await world.pass(Number(first.expires - first.created) + 600);
  honest.loses = 'answer';
}

/** Makes a node call what it has stalled, for as long as it is behind. */
function stall (node) {
  const status = node.status.bind(node);
  const pending = { code: 'session_volume', stalled: true };
  node.status = async (id) => {
    const answer = status(id);
    return answer.ok && node.stale ? json({ ...await answer.json(), pending }) : answer;
  };
}

const renewals = {
  'an earlier call': async (world, client) => {
    await assert.rejects(client.pay(rent), uncertain);
    world.nodes[0].loses = 'all';
    world.nodes[1].loses = undefined;
  },
  'an earlier call, beside a stall,': async (world, client) => {
    await renewals['an earlier call'](world, client);
    stall(world.nodes[1]);
  },
  'an earlier call, like its status,': async (world, client) => {
    const [honest, behind] = world.nodes;
    await assert.rejects(client.pay(rent), uncertain);
    honest.loses = behind.loses = undefined;
    stall(behind);

    const renewal = intentId(network, world.signed.at(-1));
    const status = honest.status.bind(honest);
    honest.status = (id) => (id === renewal && behind.stale ? Promise.reject(new TypeError('connection reset')) : status(id));
  },
  'the same call': (world) => {
    const [honest, behind] = world.nodes;
    honest.submit = (list) => {
      delete honest.submit;
      honest.loses = 'all';
      behind.loses = undefined;
      list.forEach((intent) => honest.admit(intent));
      throw new TypeError('connection reset');
    };
  },
};

for (const [when, renew] of Object.entries(renewals)) {
  test(`an older pending signature does not hide for good a renewal whose answer ${when} has lost`, () => inVirtualTime(async (clock) => {
    const world = new World(clock, alice.address, 2);
    const client = world.client();
    await expire(world, client);
    await renew(world, client);
    await client.pay(rent).catch((error) => assert.equal(error.code, uncertain.code));

    for (const node of world.nodes) node.loses = node.stale = undefined;
    await world.pass();
    const { id, state } = await client.pay(rent);
    assert.notEqual(id, intentId(network, world.signed[0]));
    assert.deepEqual([state, world.paid('rent')], ['settled', 1]);
  }));
}

test('a stalled older signature stays pending if every node denies its renewal', () => inVirtualTime(async (clock) => {
  const world = new World(clock, alice.address, 2);
  const client = world.client();
  await expire(world, client);
  world.nodes[0].loses = 'request';
  await assert.rejects(client.pay(rent), uncertain);

  world.nodes[1].loses = undefined;
  stall(world.nodes[1]);
  const { id, state } = await client.pay(rent);
  assert.deepEqual([id, state], [intentId(network, world.signed[0]), 'pending']);
}));
