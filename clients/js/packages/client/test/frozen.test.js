// Calls with a time limit beside nodes that freeze, and the second opinions that a slow node must still give.
import assert from 'node:assert/strict';
import { test } from 'node:test';

import { createMemoryStore } from '@phantom-paradox/client';
import { decodeIntentList } from '@phantom-paradox/core';

import { mint, named, signerOf } from './fake.js';
import { Volume } from './lives/loss.js';
import { World } from './lives/nodes.js';
import { inVirtualTime } from './lives/time.js';

const [alice, bob] = ['alice', 'bob'].map(signerOf);
const frozen = 1e9;

const prize = (memo, more) => ({ signer: alice, to: bob.address, mint: mint.mint, amount: 5n, memo, reference: memo, ...more });
const within = (seconds) => ({ signal: AbortSignal.timeout(1000 * seconds) });
const outcome = (call) => call.then(() => 'sent', (error) => error.message);
const times = (n, make) => Array.from({ length: n }, (_, k) => make(k));

const story = (name, tell) => test(name, () => inVirtualTime((clock) => {
  const world = new World(clock, alice.address, 2);
  return tell({ world, clock, own: world.nodes[0], spare: world.nodes[1] });
}));

story('payments with a time limit go on for minutes beside a frozen spare', async ({ world, spare }) => {
  const client = world.client();
  await client.pay(prize('first'));
  spare.delay = frozen;

  for (const [k, [limit, pause]] of [[8, 0], [1, 0], [8, 70], [8, 70], [8, 0]].entries()) {
    assert.equal(await outcome(client.pay(prize(`${k}`), within(limit))), 'sent', `payment ${k}`);
    await world.pass(pause);
  }
});

story('a new client pays within its limit beside a frozen spare', async ({ world, spare }) => {
  spare.delay = frozen;
  assert.equal(await outcome(world.client().pay(prize('first'), within(4))), 'sent');
});

story('a call with a time limit does not wait behind one without', async ({ world, clock, spare }) => {
  const client = world.client();
  await client.pay(prize('first'));
  spare.delay = frozen;

  const patient = client.pay(prize('patient'));
  await clock.sleep(500);
  assert.deepEqual([await outcome(client.pay(prize('hurried'), within(5))), await outcome(patient)], ['sent', 'sent']);
});

/** Lets the first node miss a payment of another device. */
async function lag (world) {
  world.nodes[0].stale = world.state.copy();
  await world.client(undefined, { nodes: ['http://archive'] }).pay(prize('phone'));
  await world.pass();
}

story('beside a node that lags, a call without a signal waits for a slow spare', async ({ world, spare }) => {
  await lag(world);
  spare.delay = 5000;
  assert.equal((await world.client().pay(prize('rent'))).signed.nonce, 2n);
});

for (const [name, more] of Object.entries({ 'a free nonce': {}, 'its own nonce': { nonce: 2n } })) {
  story(`beside a node that lags, a new outbox waits for a slow spare before it takes ${name}`, async ({ world, spare }) => {
    await lag(world);
    spare.delay = 5000;
    await assert.rejects(world.client(new Volume().open()).pay(prize('phone', more), within(120)), { code: 2017 });
  });
}

story('a new key gets its mark beside a frozen spare', async ({ world, spare }) => {
  spare.delay = frozen;
  assert.equal(await outcome(world.client(new Volume().open()).pay(prize('first'), within(20))), 'sent');
});

story('beside a node that lags, a call with a signal asks a spare that has restarted', async ({ world, clock, spare }) => {
  const client = world.client();
  spare.loses = 'all';
  await client.pay(prize('first'), within(8));
  spare.loses = undefined;
  await lag(world);
  await clock.sleep(2000);
  assert.equal((await client.pay(prize('rent'), within(8))).signed.nonce, 3n);
});

for (const order of [['patient', 'hurried'], ['hurried', 'patient']]) {
  story(`so it does beside a call with a signal, if the ${order[0]} one comes first`, async ({ world, spare }) => {
    await lag(world);
    spare.delay = 5000;
    const client = world.client();
    const sent = await Promise.all(order.map((memo) => client.pay(prize(memo), memo === 'hurried' ? within(120) : {})));
    assert.notEqual(sent[order.indexOf('patient')].signed.nonce, 1n);
  });
}

story('calls keep their order, also if one between them gives up', async ({ world, own }) => {
  own.delay = 2000;
  const client = world.client();
  const sent = await Promise.all([60, 1, 60, 60].map((limit, k) => client.pay(prize(`${k}`), within(limit)).catch(() => undefined)));
  assert.deepEqual(sent.map((each) => each?.signed.nonce), [1n, undefined, 2n, 3n]);
});

story('a spare that has let one call wait is asked again once it is well', async ({ world, spare }) => {
  const client = world.client();
  await client.pay(prize('first'));
  Object.assign(spare, { delay: 4000, loses: 'all' });
  await client.pay(prize('second'), within(8));
  await world.pass();

  Object.assign(spare, { delay: 0, loses: undefined });
  await lag(world);
  assert.equal((await client.pay(prize('rent'), within(8))).signed.nonce, 4n);
});

/** Returns a settled payment to Alice. */
async function order (world) {
  const sent = await world.client().pay(named({ signer: bob, to: alice.address, mint: mint.mint, amount: 5n }));
  await world.pass();
  return sent;
}

const refundsIn = (world) => new Set(world.signed.filter(({ memo }) => memo?.startsWith('refund')).map(({ sig }) => sig)).size;

story('a refund probes a frozen spare once', async ({ world, spare }) => {
  const paid = await order(world);
  spare.delay = frozen;
  assert.equal(await outcome(world.client().refund(paid, { signer: alice, ...within(35) })), 'sent');
});

story('a spare that was down for one refund is asked for the next', async ({ world, own, spare }) => {
  const [first, second] = [await order(world), await order(world)];
  const client = world.client();
  spare.delay = frozen;
  await client.refund(first, { signer: alice });

  own.stale = world.state.copy();
  await world.client(undefined, { nodes: ['http://archive'] }).refund(second, { signer: alice });
  await world.pass(10);
  spare.delay = 4000;
  await client.refund(second, { signer: alice, ...within(60) });
  assert.equal(refundsIn(world), 2);
});

/** Returns a client of each node, on one store. */
function clientsOf (world, store = createMemoryStore()) {
  return ['http://n0', 'http://n1'].map((node) => world.client(store, { nodes: [node] }));
}

story("a frozen node's client does not hold up the other client of its store", async ({ world, clock, spare }) => {
  const [well, sick] = clientsOf(world);
  await sick.pay(prize('first'));
  spare.delay = frozen;

  times(3, (k) => outcome(sick.pay(prize(`${k}`))));
  outcome(sick.ensureCanPay({ signer: alice, mint: mint.mint, amount: 5n }));
  await clock.sleep(500);
  assert.equal(await outcome(well.pay(prize('rent'), within(1))), 'sent');
  assert.equal(await outcome(well.ensureCanPay({ signer: alice, mint: mint.mint, amount: 5n }, within(5))), 'sent');
});

/** Freezes a node at its first request for which a test holds, and resolves then. */
const freezeAt = (node, isMoment) => new Promise((resolve) => {
  const handle = node.handle.bind(node);
  node.handle = (path, init) => {
    if (isMoment(path, init)) resolve(node.delay = frozen);
    return handle(path, init);
  };
});

story('nor does it if the node freezes while a refund has its nonce', async ({ world, spare }) => {
  const paid = await order(world);
  const [well, sick] = clientsOf(world);
  let histories = 0;
  const frozenNow = freezeAt(spare, (path) => path.includes('/history') && ++histories === 2);

  outcome(sick.refund(paid, { signer: alice }));
  await frozenNow;
  assert.equal((await well.pay(prize('rent'), within(1))).signed.nonce, 2n);
});

story('nor does it if the node freezes while it checks that a wallet can pay', async ({ world, spare }) => {
  const [well, sick] = clientsOf(world);
  const wish = { signer: alice, mint: mint.mint, amount: 5n };
  let reads = 0;
  const frozenNow = freezeAt(spare, (path) => path.startsWith('/api/wallets') && ++reads === 2);

  outcome(sick.ensureCanPay(wish));
  await frozenNow;
  assert.deepEqual(await well.ensureCanPay(wish, within(1)), []);
});

story("a status heeds its signal at a program's own store that is busy", async ({ world, clock }) => {
  const rows = createMemoryStore();
  let isBusy = false;
  const client = world.client({ ...rows, get: async (reference) => (await (isBusy && clock.sleep(30_000)), rows.get(reference)) });
  const sent = await client.pay(prize('rent'));
  await world.pass();

  isBusy = true;
  const began = clock.now();
  await outcome(client.status(sent, within(0.5)));
  assert.equal(clock.now() - began, 500);
});

story('a frozen upkeep holds up no other client, and no payment takes its nonces', async ({ world, spare }) => {
  const store = createMemoryStore();
  const [well, sick] = clientsOf(world, store);
  const offer = (client, item, lifetime) => client.ask(named({ signer: alice, item, mint: mint.mint, amount: 1n, lifetime }));

  // The sword gets the nonce of the expired rent, and the shield leaves an unused one below it.
  await offer(sick, 'shield', 600);
  world.state.hasFunds = false;
  await sick.pay(prize('rent', { lifetime: 60 }));
  await world.pass(200);
  const rent = await store.get('rent');
  await store.delete('rent');
  await offer(world.client(store), 'sword', 86_400);
  await store.set(rent);
  await world.pass(600);
  world.state.hasFunds = true;

  const frozenNow = freezeAt(spare, (_, { method, body }) => method === 'POST' && decodeIntentList(body)[0].kind === 'cancel');
  outcome(sick.pay(prize('rent', { lifetime: 60, renew: 'unpaid' })));
  await frozenNow;
  assert.equal((await well.pay(prize('lunch'), within(1))).signed.nonce, 3n);
});

story('a call that waits for its reference heeds its signal, and the reference is paid once', async ({ world, clock, spare }) => {
  const [well, sick] = clientsOf(world);
  spare.delay = frozen;
  const stuck = outcome(sick.pay(prize('rent')));
  await clock.sleep(500);

  const began = clock.now();
  await assert.rejects(well.pay(prize('rent'), within(1)), { name: 'TimeoutError' });
  assert.equal(clock.now() - began, 1000);

  await stuck;
  await well.pay(prize('rent'));
  await world.pass();
  assert.equal(world.paid('rent'), 1);
});

const calls = {
  payment: (client, _, options) => client.pay(prize('rent'), options),
  refund: (client, paid, options) => client.refund(paid, { signer: alice, ...options }),
};

for (const [name, call] of Object.entries(calls)) {
  test(`a ${name} that gives up at a frozen node leaves its turn to the other client, at any request`, async () => {
    for (let step = 1, hasFrozen = true; hasFrozen; step++) {
      hasFrozen = await inVirtualTime(async (clock) => {
        const world = new World(clock, alice.address, 2);
        const paid = await order(world);
        const [well, sick] = clientsOf(world);
        let requests = 0;
        freezeAt(world.nodes[1], () => ++requests === step);

        const outcomes = [outcome(call(sick, paid, within(2)))];
        await clock.sleep(500);
        outcomes.push(outcome(call(well, paid, within(3))));
        assert.equal((await Promise.all(outcomes))[1], 'sent', `frozen at request ${step}`);

        await world.pass();
        assert.equal(world.paid('rent') + refundsIn(world), 1, `payments after a freeze at request ${step}`);
        return requests >= step;
      });
    }
  });
}

story('bursts of two clients get a nonce each, and few requests for them', async ({ world, own, spare }) => {
  const clients = clientsOf(world);
  spare.delay = 100;
  const sent = await Promise.all(times(200, (k) => clients[k % 2].pay(prize(`${k}`))));

  assert.deepEqual(sent.map(({ signed }) => Number(signed.nonce)).sort((a, b) => a - b), times(200, (k) => k + 1));
  assert.equal([...own.requests, ...spare.requests].filter((path) => path.includes('nonce')).length, 2);
});
