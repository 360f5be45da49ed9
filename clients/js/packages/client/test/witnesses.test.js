// Another session key asks for the reference of an expired payment. The first node may lie about it.
import assert from 'node:assert/strict';
import { test } from 'node:test';

import { intentId } from '@phantom-paradox/core';

import { mint, network, problem, signerOf } from './fake.js';
import { World } from './lives/nodes.js';
import { inVirtualTime } from './lives/time.js';

const [shop, buyer] = ['shop', 'buyer'].map(signerOf);
const job = {
  to: shop.address, mint: mint.mint, amount: 5n, reference: 'job', memo: 'job', renew: true,
  from: buyer.address, signer: signerOf('session'),
};

const drop = (id) => Response.json({ id, state: 'dropped', dropped: { code: 'expired' } });

/** Makes a node tell a lie about the world's first intent, and call it expired when it is submitted. */
function misstate (world, node, lie) {
  const id = intentId(network, world.signed[0]);
  const [status, admit] = [node.status.bind(node), node.admit.bind(node)];
  node.status = (asked) => (asked === id ? lie(id) : status(asked));
  node.admit = (intent) => (intentId(network, intent) === id ? { code: 'expired' } : admit(intent));
}

/** Makes a node answer 429 for some milliseconds, to all requests or to those for one path. */
function throttle (node, only, duration = 1000) {
  const handle = node.handle.bind(node);
  const until = node.clock.now() + duration;
  const isLimited = (path) => node.clock.now() < until && (only ?? path) === path;
  node.handle = (path, init) => (isLimited(path) ? problem(429, 'rate_limited', { 'retry-after': '1' }) : handle(path, init));
}

/** Repeats the job with another key after a day, and checks that it is then paid once. `arrange` prepares the nodes after the first. */
function story (name, { nodes, lie = drop, isUnpaid = false, arrange = () => {} }) {
  test(name, () => inVirtualTime(async (clock) => {
    const world = new World(clock, shop.address, nodes);
    const client = world.client();
    const early = world.state.copy();

    await client.pay(job);
    if (isUnpaid) world.state = early.copy();
    await world.pass(86_400);
    assert.equal(world.paid('job'), isUnpaid ? 0 : 1);

    misstate(world, world.nodes[0], lie);
    arrange(world.nodes.slice(1), world, early, client);

    const outcome = await client.pay({ ...job, signer: signerOf('next') }).catch((error) => error);
    await world.pass();
    assert.equal(world.paid('job'), 1, `got ${world.paid('job')} payments and ${outcome.message ?? outcome.state}, want 1`);
  }));
}

const prune = (others, world) => world.prune(others);

story('a drop does not outweigh a receipt', { nodes: 2 });
story('a drop does not outweigh a node that has pruned', { nodes: 2, arrange: prune });
story('a drop does not outweigh three nodes that have pruned', { nodes: 4, arrange: prune });
story('a drop does not outweigh a busy node', { nodes: 2, arrange: ([other]) => throttle(other) });

story('a node that is behind does not second a drop beside a busy one', {
  nodes: 3,
  arrange ([behind, busy], _, early) {
    behind.stale = early;
    throttle(busy);
  },
});

story('a drop does not outweigh a node that has pruned, and loses submissions', {
  nodes: 2,
  arrange ([other], world) {
    world.prune([other]);
    other.loses = 'request';
  },
});

const otherId = 'bafkreiddnrjdh7kh6mka5qbbx722eob4a4i2pzobtxkyf5a6mvsvk5773a';

/** Returns a lie that is a drop at first, and then one for which the client bans the node. */
function dropThenBlunder () {
  let requests = 0;
  return (id) => drop(requests++ === 0 ? id : otherId);
}

story('a liar that another call bans meanwhile does not stand alone', {
  nodes: 2,
  arrange (others, world, _, client) {
    world.prune(others);

    const [liar] = world.nodes;
    const handle = liar.handle.bind(liar);
    liar.handle = async (path, init) => {
      if (path.includes(otherId)) return drop(intentId(network, world.signed[0]));
      if (path.startsWith('/api/intents/')) await client.status(otherId);
      return handle(path, init);
    };
  },
});

/** Makes a node catch up when it is asked for its own status, once it has told of an intent. It then calls `next`. */
function catchUpLate (node, next = () => {}) {
  const handle = node.handle.bind(node);
  let hasTold = false;
  node.handle = async (path, init) => {
    hasTold ||= path.startsWith('/api/intents/');
    if (path !== '/api/status' || !hasTold || !node.stale) return handle(path, init);

    node.stale = undefined;
    const status = await handle(path, init);
    next();
    return status;
  };
}

story('a node that catches up and is then busy is waited for', {
  nodes: 2,
  arrange ([other], _, early) {
    other.stale = early;
    catchUpLate(other, () => throttle(other));
  },
});

const hiddenLags = { 'limits its status': (node) => throttle(node, '/api/status', Infinity), 'catches up late': catchUpLate };

story('a liar that is banned gets no signature', { nodes: 2, lie: dropThenBlunder(), arrange: prune });

for (const [fault, hide] of Object.entries(hiddenLags)) {
  story(`a node that is behind and ${fault} does not second a drop`, {
    nodes: 3,
    arrange ([behind, pruned], world, early) {
      behind.stale = early;
      hide(behind);
      world.prune([pruned]);
    },
  });
}

const troubles = {
  'nodes that are well': () => {},
  'a node that is down': ([other]) => { other.loses = 'all'; },
  'a node that loses submissions': ([other]) => { other.loses = 'request'; },
  'a node that is behind': ([other], _, early) => { other.stale = early; },
};

for (const [trouble, arrange] of Object.entries(troubles)) {
  for (const nodes of [2, 4]) {
    story(`a true drop passes to another key among ${nodes}, beside ${trouble}`, { nodes, isUnpaid: true, arrange });
  }
}

for (const path of ['/api/intents', '/api/status']) {
  story(`a true drop passes on beside a node that limits ${path}`, {
    nodes: 2, isUnpaid: true, arrange: ([other]) => throttle(other, path, Infinity),
  });
}

story('two witnesses outweigh a node that has pruned', {
  nodes: 3, isUnpaid: true, arrange: ([other], world) => { other.first = world.state.height; },
});
