// Among honest nodes, each payment is made once or has a way on.
import assert from 'node:assert/strict';
import { test } from 'node:test';

import { createMemoryStore } from '@phantom-paradox/client';
import { createCancelIntent, headerDigest, intentId, intentText, parseIntentText, signIntent } from '@phantom-paradox/core';

import { file, json, mint, network, signerOf } from './fake.js';
import { World } from './lives/nodes.js';
import { inVirtualTime } from './lives/time.js';

const alice = signerOf('alice');
const bob = signerOf('bob');
const key = signerOf('key');
const payment = { signer: alice, to: bob.address, mint: mint.mint, amount: 5n, memo: 'rent', reference: 'rent' };
const prize = { ...payment, signer: key, from: alice.address, reference: 'prize', renew: 'unpaid' };
const purchase = { ...payment, signer: bob, to: alice.address, reference: 'purchase' };
const renewal = { ...payment, renew: 'unpaid' };
const offer = (item, lifetime = 86_400) => ({ signer: alice, item, memo: item, reference: item, mint: mint.mint, amount: 9n, lifetime });
const pastExpiry = 1900;

const settles = async (client, sending) => client.waitFor(await sending, 'settled', { signal: AbortSignal.timeout(60_000) });

const story = (name, tell, nodes = 1) => test(name, () => inVirtualTime((clock) => {
  const world = new World(clock, alice.address, nodes);
  const store = createMemoryStore();
  return tell({ world, store, client: world.client(store), restart: () => world.client({ ...store }) });
}));

/** Makes a call whose payment expires for lack of funds. */
async function expire (world, call) {
  world.state.hasFunds = false;
  const sent = await call();
  await world.pass(pastExpiry);
  world.state.hasFunds = true;
  return sent;
}

/** Returns a client that gives an ask the nonce of an expired record, as it does once its key has few others. */
function overlooking (world, store, reference) {
  return world.client({ ...store, list: async () => (await store.list()).filter((record) => record.reference !== reference) });
}

for (const [name, goods] of [['an item', {}], ['tokens', { item: file.mints[1].mint, quantity: 5n }]]) {
  story(`an expired offer of ${name} is listed again, although another offer has its nonce`, async ({ world, client, store }) => {
    const sword = { ...offer('sword', 60), ...goods };
    const first = await client.ask(sword);
    await world.pass(200);
    await overlooking(world, store, 'sword').ask(offer('shield'));
    await client.status(first);
    await client.ask({ ...sword, renew: true });
    const got = [world.offered('sword'), world.offered('shield'), world.state.having('settled').length];
    assert.deepEqual(got, [1, 1, 1]);
  });
}

for (const isOwn of [true, false]) {
  story(`a payment whose nonce an own ask has taken, above ${isOwn ? 'an own' : "another device's"} ask`, async ({ world, client, store, restart }) => {
    const helmet = await (isOwn ? client : world.client()).ask(offer('helmet'));
    const sent = await expire(world, () => client.pay(payment));
    const later = restart();
    const shield = await overlooking(world, store, 'rent').ask(offer('shield'));
    await later.status(sent);

    if (!isOwn) {
      await assert.rejects(later.pay(renewal), new RegExp(`${shield.id}.*cancel it`));
      assert.equal(world.offered('shield'), 1);
      await settles(later, later.cancel({ signer: alice, intent: shield }));
    }
    await settles(later, later.pay(renewal));
    assert.deepEqual([world.paid('rent'), world.offered('shield'), (await later.status(helmet)).state], [1, Number(isOwn), 'pending']);
  });
}

story('an ask makes way for the refund that replaces an expired one, above an unused nonce', async ({ world, client, store }) => {
  const order = await settles(client, client.pay(purchase));
  await client.ask(offer('helmet', 2 * pastExpiry));
  const { reference } = await expire(world, () => client.refund(order, { signer: alice, amount: 3n, reference: 'part' }));

  await overlooking(world, store, reference).ask(offer('shield'));
  await world.pass(2 * pastExpiry);

  const { intent } = await settles(client, client.refund(order, { signer: alice }));
  assert.deepEqual([intent.amount, world.offered('shield')], [5n, 1]);
});

story("a gap that is older than a session key's payment does not stop its renewal", async ({ world, client }) => {
  world.prune();
  world.state.hasEntry = false;
  await assert.rejects(client.pay(prize), /no_entry/);
  await world.pass(pastExpiry);
  world.state.hasEntry = true;
  await settles(client, client.pay(prize));
});

story('a gap that holds it does, also beside a node that is behind', async ({ world, client }) => {
  world.nodes[1].stale = world.state.copy();
  await client.pay(prize);
  await world.pass(pastExpiry);
  world.prune([world.nodes[0]]);
  world.state.forgetSessions();
  await assert.rejects(client.pay(prize), /ask an archive/);
}, 2);

story('a new session key is told to renew the earlier one, which then pays', async ({ world, client }) => {
  world.nodes[0].loses = 'request';
  await assert.rejects(client.pay(prize));
  world.nodes[0].loses = undefined;
  await world.pass(pastExpiry);
  await assert.rejects(client.pay({ ...prize, signer: signerOf('next') }), new RegExp(`open a new session for ${key.address}`));
  await settles(client, client.pay(prize));
});

story('a payment, a charge and a refund that were seen settled stay so after a pruning', async ({ world, client, restart }) => {
  const order = await settles(client, client.pay(purchase));
  const calls = [(c) => c.pay(prize), (c) => c.charge({ ...payment, reference: 'stake' }), (c) => c.refund(order, { signer: alice })];
  const run = () => Promise.all(calls.map(async (call) => {
    const { id, accepted } = await settles(restart(), (await call(client)).id);
    return { id, accepted };
  }));

  const want = await run();
  await world.pass(pastExpiry);
  world.prune();
  assert.deepEqual(await run(), want);
  await assert.rejects(client.refund(order, { signer: alice, amount: 1n }), /still owed/);
});

story('a kept receipt does not answer for a height that was undone', async ({ world, client }) => {
  world.prune();
  const rent = await settles(client, client.pay(payment));
  const won = await settles(client, client.pay(prize));
  world.state.entries.clear();
  assert.equal((await client.status(won)).state, 'unknown', 'at a node that has the height');
  world.prune();
  assert.equal((await client.status(rent)).state, 'unknown', 'with a free nonce');
});

story('nor does it once another payment has used its nonce, and both heights are deleted', async ({ world, client }) => {
  const wishes = [{ ...payment, reference: 'rent' }, prize];
  const undone = await Promise.all(wishes.map((wish) => settles(client, client.pay(wish))));
  world.state.entries.clear();
  world.nodes[0].generation++;

  const phone = world.client();
  await settles(phone, phone.pay({ ...payment, memo: 'lunch' }));
  await world.pass(pastExpiry);
  world.prune();
  for (const { id } of undone) assert.equal((await client.status(id)).state, 'unknown');
  for (const wish of wishes) await assert.rejects(client.pay(wish), /ask an archive/);
});

story("in a later generation, the vault's event of its height decides", async ({ world, client }) => {
  const { id, accepted: { header, receipt } } = await settles(client, client.pay(prize));
  await world.pass(pastExpiry);
  world.prune();
  world.nodes[0].generation++;

  const settled = (height, digest) => {
    const event = Buffer.concat([Buffer.of(6), Buffer.alloc(16), digest, Buffer.alloc(4)]);
    event.writeBigUInt64LE(height, 9);
    return { kind: 'settled', event: event.toString('hex') };
  };
  const other = Buffer.alloc(32);
  for (const [digest, want] of [[headerDigest(receipt.certificate.body), 'settled'], [other, 'unknown']]) {
    world.nodes[0].vaultEvents = [settled(header.height - 1n, other), settled(header.height, digest)];
    assert.equal((await client.status(id)).state, want);
  }
});

story("a reference stays one payment after a restart has sent it", async ({ world, client, restart }) => {
  world.nodes[0].loses = 'request';
  const { reference } = await client.pay(payment).catch(({ context }) => context);
  world.nodes[0].loses = undefined;
  await restart().resume();
  await settles(client, client.pay({ ...payment, reference }));
  assert.equal(world.paid('rent'), 1);
});

for (const [name, signer] of [['a new key', signerOf('next')], ['a key whose nonces are forgotten', key]]) {
  for (const [others, trouble, waits] of [['slow', { delay: 12_000 }, false], ['down', { loses: 'all' }, true]]) {
    story(`${name} does not pay again on one node's word while the others are ${others}`, async ({ world, client }) => {
      const sent = await client.pay(prize);
      if (waits) await settles(client, sent);
      await world.pass(pastExpiry);
      world.state.forgetSessions();

      world.nodes[0].status = (id) => json({ id, state: 'dropped' });
      for (const node of world.nodes.slice(1)) Object.assign(node, trouble);
      await assert.rejects(client.pay({ ...prize, signer }));
    }, 4);
  }
}

story('a receipt is given up once the nodes show its intent as dropped', async ({ world, client }) => {
  const { id } = await settles(client, client.pay(prize));
  Object.assign(world.state.entries.get(id), { state: 'dropped', code: 'expired' });
  await client.status(id);
  world.state.entries.clear();
  world.prune();
  assert.equal((await client.status(id)).state, 'unknown');
}, 2);

story('a cancelled offer whose answer was lost does not come back', async ({ world, client }) => {
  const sword = { ...offer('sword'), reference: 'sword', renew: 'unpaid' };
  world.nodes[0].loses = 'answer';
  const { id } = await client.ask(sword).catch(({ context }) => context);
  world.nodes[0].loses = undefined;
  await settles(client, client.cancel({ signer: alice, intent: id }));
  assert.equal((await client.ask(sword)).state, 'dropped');
});

for (const [busy, status] of [[0, 504], [1, 429]]) {
  story(`a refund does not rest on one history while the other node answers ${status}`, async ({ world, client }) => {
    const order = await settles(client, client.pay(purchase));
    world.nodes[busy].wallet = () => json({ code: 'busy' }, status);
    await assert.rejects(client.refund(order, { signer: alice }), /second opinion is late/);
  }, 2);
}

for (const [name, trouble, want] of [
  ['are frozen', { delay: 3_600_000 }, /made/],
  ['are gone behind a proxy', { handle: async () => json({}, 504) }, /made/],
  ['answer too late', { delay: 12_000 }, /second opinion is late/],
]) {
  for (const count of [2, 4]) {
    story(`a new client's refund ends while all but one of ${count} nodes ${name}`, async ({ world, client }) => {
      const order = await settles(client, client.pay(purchase));
      for (const node of world.nodes.slice(1)) Object.assign(node, trouble);
      const refund = world.client().refund(order, { signer: alice }, { signal: AbortSignal.timeout(120_000) });
      assert.match(await refund.then(() => 'made', String), want);
    }, count);
  }
}

story('an edited draft is not signed', async ({ world, client, store }) => {
  const rent = { ...payment, reference: 'rent' };
  await assert.rejects(client.pay({ ...rent, signer: { ...alice, sign: () => Promise.reject(new Error('locked')) } }));
  const draft = await store.get('rent');
  await store.set({ ...draft, text: draft.text.replace(bob.address, key.address) });
  await client.pay(rent);
  assert.deepEqual(world.signed.map(({ to }) => to), [bob.address]);
});

for (const [name, trouble, count] of [['slow', { delay: 6000 }, 2], ['down', { loses: 'all' }, 3]]) {
  story(`one node hides no refund while the second is ${name}`, async ({ world, client }) => {
    const order = await settles(client, client.pay(purchase));
    const { id } = await settles(client, client.refund(order, { signer: alice }));
    const [liar, second] = world.nodes;
    const { handle } = second;
    liar.wallet = () => json({});
    second.handle = async (path, init) => {
      const answer = await handle.call(second, path, init);
      return /history(?!.*after)/.test(path) ? json({ next: 'more' }) : answer;
    };
    Object.assign(second, trouble);
    assert.equal((await world.client().refund(order, { signer: alice })).id, id);
  }, count);
}

story('a slow second node still corrects a false nonce', async ({ world, client }) => {
  world.nodes[0].nonce = () => json({ wallet: alice.address, floor: '5000', next: '5001' });
  world.nodes[1].delay = 6000;
  assert.equal((await client.pay(payment)).signed.nonce, 1n);
}, 2);

story("one node's objection to a bid stands only if the others are down", async ({ world, client }) => {
  const [liar, ...others] = world.nodes;
  const bid = await client.bid({ signer: bob, item: `${alice.address}/sword`, mint: mint.mint, amount: 9n, page: 'https://shop.test' });
  const { nonce } = liar;
  liar.nonce = (query) => (query.get('wallet') === bob.address ? json({ wallet: bob.address, floor: '5000', next: '5001' }) : nonce.call(liar, query));

  for (const [trouble, want] of [[{ delay: 12_000 }, /second opinion is late/], [{ delay: 3_600_000 }, /withdrawn/], [{ delay: 0, loses: 'all' }, /withdrawn/]]) {
    for (const node of others) Object.assign(node, trouble);
    await world.pass();
    await assert.rejects(client.acceptBid({ signer: alice, bid }), want);
  }
}, 4);

story('a node that stands in for the first does not second its own nonce', async ({ world, client }) => {
  world.nodes[0].nonce = () => json({ code: 'internal' }, 500);
  world.nodes[1].nonce = () => json({ wallet: alice.address, floor: '5000', next: '5001' });
  assert.equal((await client.pay(payment)).signed.nonce, 1n);
}, 4);

/** Lets the first node call an intent dropped and show no history, while the others are down. */
function denyAlone ({ nodes: [liar, ...others] }, denied) {
  const { status } = liar;
  liar.status = (id) => (id === denied ? json({ id, state: 'dropped' }) : status.call(liar, id));
  liar.wallet = () => json({});
  for (const node of others) node.loses = 'all';
}

story('a false drop before the expiry does not cost a session key its receipt', async ({ world, client }) => {
  const { id } = await settles(client, client.pay(prize));
  denyAlone(world, id);
  await assert.rejects(client.pay(prize));
  world.nodes[0].status = (any) => json({ id: any, state: 'dropped' });
  await assert.rejects(client.pay({ ...prize, signer: signerOf('next') }));
}, 2);

story("a false drop does not void another key's refund that was seen settled", async ({ world, client }) => {
  const order = await settles(client, client.pay(purchase));
  const { id } = await settles(client, client.refund(order, { signer: key, amount: 3n, reference: 'part' }));
  denyAlone(world, id);
  await assert.rejects(client.refund(order, { signer: alice }), /may have settled/);
}, 2);

story('the rate limit of the only node does not stop a renewal', async ({ world, client }) => {
  await expire(world, () => client.pay(prize));
  const [node] = world.nodes;
  node.status = () => {
    delete node.status;
    return new Response('{}', { status: 429, headers: { 'retry-after': '1' } });
  };
  await settles(client, client.pay(prize));
});

const forgedMoves = {
  "its user's cancel": { announces: false },
  'the cancel of another nonce': { nonce: 2n, isSold: true },
  'a cancel that has lost to the sale': { isSold: true },
  'another price': { amount: 1n },
};

for (const [name, { announces = true, nonce = 1n, amount = 9n, isSold }] of Object.entries(forgedMoves)) {
  story(`a forged move does not repeat an offer with ${name}`, async ({ world, client, store, restart }) => {
    const attempt = (signed) => ({ id: intentId(network, signed), text: intentText(network, signed), sig: signed.sig });
    const gold = await client.ask({ ...offer('gold'), item: file.mints[1].mint, quantity: 5n });
    const ask = attempt({ ...gold.signed, amount });
    const usual = createCancelIntent(network, { from: alice.address, nonce, created: BigInt(world.clock.seconds) });
    const sent = await client.send(await signIntent(network, alice, { ...usual, expires: usual.expires - BigInt(announces) }));
    if (isSold) Object.assign(world.state.entries.get(ask.id), { state: 'settled', height: world.state.height });
    if (isSold && nonce === 1n) world.state.entries.get(sent.id).state = 'dropped';
    await world.pass();

    const move = { text: ask.text, ask, cancel: { ...attempt(sent.signed), id: isSold ? ask.id : sent.id } };
    const frame = { reference: `offer ${ask.id}`, wish: 'upkeep', named: true, known: true, id: ask.id, text: ask.text };
    await store.set({ ...frame, offer: { nonces: ['1'], move } });
    await restart().pay(payment);
    assert.deepEqual(world.signed.filter(({ kind }) => kind === 'ask').map((signed) => signed.nonce), [1n]);
  });
}

story('a draft whose time was edited is not signed for the future', async ({ world, client, store }) => {
  const rent = { ...payment, reference: 'rent' };
  await assert.rejects(client.pay({ ...rent, signer: { ...alice, sign: () => Promise.reject(new Error('locked')) } }));
  const draft = await store.get('rent');
  const { created, expires, ...terms } = parseIntentText(network, draft.text);
  await store.set({ ...draft, text: intentText(network, { ...terms, created: created + 3600n, expires: expires + 3600n }) });
  assert.equal((await client.pay(rent)).signed.created, BigInt(world.clock.seconds));
});

story('two clients of one store refund no more than was paid', async ({ world, client, store }) => {
  const order = await settles(client, client.pay(purchase));
  const refund = (signer) => world.client(store).refund(order, { signer, amount: 3n, reference: signer.address });
  const ends = await Promise.allSettled([alice, key].map(refund));
  assert.deepEqual(ends.map(({ status }) => status), ['fulfilled', 'rejected']);
});

story('a node that is behind does not give two clients of one store the same nonce', async ({ world, client, store }) => {
  world.nodes[0].nonce = () => json({ wallet: alice.address, floor: '0', next: '1', taken: '000' });
  await client.pay(payment);
  await world.client(store).pay({ ...payment, reference: 'next rent' });
  assert.deepEqual(world.signed.map(({ nonce }) => nonce), [1n, 2n]);
});

story('two clients of one store take nonces in alternation', async ({ world, client, store }) => {
  await Promise.all([client, world.client(store), client].map((payer, k) => payer.pay({ ...payment, reference: `rent ${k}` })));
  assert.deepEqual(world.signed.map(({ nonce }) => nonce).sort(), [1n, 2n, 3n]);
});

story('two clients of one store make two equal payments, although the first fails meanwhile', async ({ world, client, store }) => {
  let second;
  const fetch = async (input, init) => {
    if (init.method !== 'POST') return world.fetch(input, init);
    second ??= client.pay({ ...payment, reference: 'next rent' });
    await world.pass();
    throw new TypeError('connection reset');
  };
  const { reference } = await world.client(store, { fetch }).pay(payment).catch(({ context }) => context);
  assert.notEqual((await second).reference, reference);
  await settles(client, client.pay({ ...payment, reference }));
  assert.equal(world.paid('rent'), 2);
});

story('two clients of one store agree on a charge that empties the wallet', async ({ world, client, store }) => {
  const fetch = async (input, init) => {
    const answer = await world.fetch(input, init);
    return input.includes('/api/wallets/') ? json({ ...await answer.json(), mints: [], entries: [] }) : answer;
  };
  const charges = await Promise.all([client, world.client(store, { fetch })].map((c) => c.charge({ ...payment, reference: 'stake' })));
  assert.deepEqual(charges.map(({ paid }) => paid), [true, true]);
});

story('no ask moves above an offer that has not arrived yet', async ({ world, client, store, restart }) => {
  world.nodes[0].loses = 'request';
  await assert.rejects(client.ask(offer('helmet')));
  world.nodes[0].loses = undefined;
  const sent = await expire(world, () => client.pay(payment));
  const later = restart();
  await overlooking(world, store, 'rent').ask(offer('shield'));
  await later.status(sent);
  await assert.rejects(later.pay(renewal), /cancel it/);
});

story('a refund does not rest on one history while the other is still being read', async ({ world, client }) => {
  const order = await settles(client, client.pay(purchase));
  Object.assign(world.nodes[1], { delay: 6000, wallet: () => json({ next: `${world.clock.now()}` }) });
  await assert.rejects(client.refund(order, { signer: alice }), /second opinion is late/);
}, 2);

story("a damaged refund stops its payment's other refunds", async ({ client, store }) => {
  const order = await settles(client, client.pay(purchase));
  const { reference } = await client.refund(order, { signer: alice, amount: 1n, reference: 'part' });
  await store.set({ ...await store.get(reference), reference: `${reference}0`, text: '' });
  await assert.rejects(client.refund(order, { signer: alice, amount: 4n }), /cannot be read/);
});

for (const [name, submit, alsoPrunes] of [
  ['falls silent beside one that is behind', () => json({ code: 'internal' }, 500), false],
  ['calls it expired beside one that calls it pruned', () => json({ results: [{ code: 'expired' }] }), true],
]) {
  story(`a gap keeps a payment in doubt if its node ${name}`, async ({ world, client }) => {
    if (!alsoPrunes) world.nodes[1].stale = world.state.copy();
    await client.pay(prize);
    await world.pass(pastExpiry);
    world.prune(world.nodes.slice(0, alsoPrunes ? 2 : 1));
    world.state.forgetSessions();
    world.nodes[0].submit = submit;
    await assert.rejects(client.pay(prize), /ask an archive/);
  }, 2);
}
