// No word of a node makes a wish pay twice, and one faulty node of four stops none.
import assert from 'node:assert/strict';
import { test } from 'node:test';

import { createMemoryStore } from '@phantom-paradox/client';
import * as core from '@phantom-paradox/core';

import { file, json, mint, network, signerOf } from './fake.js';
import { world } from './ledger.js';
import { World } from './lives/nodes.js';
import { inVirtualTime } from './lives/time.js';

const alice = signerOf('alice');
const bob = signerOf('bob');
const payment = { signer: alice, to: bob.address, mint: mint.mint, amount: 5n, reference: 'order' };
const sword = { signer: alice, item: 'sword', mint: mint.mint, amount: 9n, reference: 'offer' };
const tokens = { ...sword, item: file.mints[1].mint, quantity: 5n };
const uncertain = { code: core.PARADOX_ERROR__CLIENT__UNCERTAIN };

const pending = { state: 'pending' };
const dropped = { state: 'dropped', dropped: { code: 'expired' } };
const failures = {
  no_entry: { says: { code: 'no_entry' } },
  nonce_used: { says: { code: 'nonce_used' } },
  'HTTP 403': { status: 403 },
  dropped: { says: pending, shows: dropped, omitsIntent: true },
  'dropped at once': { says: { state: 'dropped' }, shows: dropped },
  stalled: { says: pending, shows: { ...pending, pending: { code: 'session_volume', stalled: true } } },
};
const delays = {
  pending: { says: pending, shows: pending },
  unknown: { says: pending },
  settled: { says: { state: 'settled' }, shows: pending },
};

const settles = async (client, sending) => client.waitFor(await sending, 'settled', { signal: AbortSignal.timeout(60_000) });

/** Returns a world in which bob has paid 5 to alice before the lie. */
async function afterOrder (honest, lie) {
  const w = world(honest);
  const order = await w.device().pay({ ...payment, signer: bob, to: alice.address });
  w.liar.lie = lie;
  return { ...w, refund: (more, by = w.client) => by.refund(order, { signer: alice, ...more }) };
}

for (const [name, lie] of Object.entries(failures)) {
  test(`repeated calls pay once if the only node says ${name}`, async () => {
    const { client, clock, moved, refund } = await afterOrder(0, { ...lie, forwards: true });
    for (const call of [() => client.pay(payment), refund]) {
      await assert.rejects(settles(client, call()));
      clock.time += 2000;
      await assert.rejects(settles(client, call()));
    }
    assert.equal(moved(alice), 10n);
  });
}

for (const [name, lie] of Object.entries({ ...failures, ...delays })) {
  test(`one call pays if one node of four says ${name} and keeps the intent`, async () => {
    const { client, paid, moved } = world(3, lie);
    await settles(client, client.pay(payment));
    assert.deepEqual([paid(alice), moved(alice)], [5n, 5n]);
  });
}

test('a payment that nobody waits for reaches the other nodes with a later one', async () => {
  const { client, clock, paid } = world(3, delays.pending);
  await client.pay(payment);
  clock.time += 5000;
  await settles(client, client.pay({ ...payment, amount: 1n, reference: 'tip' }));
  assert.equal(paid(alice), 6n);
});

for (const [name, lie] of Object.entries(delays)) {
  test(`a repeat reaches the other nodes if the first says ${name} and keeps the intent`, async () => {
    const { device, paid, moved } = world(3, lie);
    const store = createMemoryStore();
    for (let call = 1; call <= 2; call++) await device(store).pay({ ...payment, reference: 'lunch' });
    assert.deepEqual([paid(alice), moved(alice)], [5n, 5n]);
  });
}

test('a repeat waits only a second for a node that hangs on its copy', () => inVirtualTime(async (clock) => {
  const w = new World(clock, alice.address, 2);
  const [first, second] = w.nodes;
  const client = w.client();
  const lunch = { ...payment, reference: 'lunch' };
  first.lie = { state: 'pending' };
  await client.pay(lunch);

  first.lie = undefined;
  second.submit = () => clock.sleep(60_000);
  const began = clock.now();
  assert.deepEqual([(await client.pay(lunch)).state, clock.now() - began], ['pending', 1000]);
}));

test('a node that never sees the chain, or offers a far nonce, stops no payment', async () => {
  const { client, liar, ledger } = world(3, { ...delays.pending, forwards: true });
  liar.floor = 1024n;
  const sent = await client.pay(payment);
  liar.lie.shows = { ...ledger.states.get(sent.id), state: 'accepted' };
  assert.deepEqual([sent.signed.nonce, (await settles(client, sent)).state], [1n, 'settled']);
});

test('settled without a receipt is pending', async () => {
  const { client } = world(0, delays.settled);
  const sent = await client.pay(payment);
  assert.deepEqual([sent.state, (await client.send(sent)).state], ['pending', 'pending']);
});

test('a payment that is called dropped after its expiry keeps its nonce', async () => {
  for (const wish of [{ ...payment, renew: true }, { ...payment, renew: 'unpaid' }]) {
    const { client, clock, moved } = world(0, { ...failures.dropped, forwards: true });
    const sent = await client.pay(wish);
    clock.time += 1_900_000;
    await assert.rejects(settles(client, sent), /repeat the same call/);
    await client.pay(wish);
    assert.equal(moved(alice), 5n);
  }
});

test('a record stays small however often its call is refused, and still knows its own receipt', async () => {
  const { device, clock, liar, ledger, moved } = world(0, failures.no_entry);
  const store = createMemoryStore();
  const order = { ...payment, lifetime: 1, renew: 'unpaid' };
  for (let k = 0; k < 11; k++, clock.time += 1000) await assert.rejects(device(store).pay(order), /no_entry/);
  assert.equal((await store.list())[0].earlier.length, 7);

  ledger.admit([...liar.intents.values()][1]);
  liar.lie = undefined;
  assert.deepEqual([(await device(store).pay(order)).state, moved(alice)], ['settled', 5n]);
});

test('after a refusal, a restart pays nothing, and further calls are payments of their own', async () => {
  for (const [next, want] of [[{ ...payment, reference: 'equal' }, 10n], [{ ...payment, amount: 1n, reference: 'tip' }, 6n], [sword, 5n]]) {
    const { client, liar, moved } = world(0, failures.no_entry);
    await assert.rejects(client.pay(payment), /no_entry/);
    liar.lie = undefined;
    assert.deepEqual(await client.resume(), []);

    await (next === sword ? client.ask(next) : client.pay(next));
    await client.pay(payment);
    assert.equal(moved(alice), want);
  }
});

test('the ask of another device on its nonce frees no refused payment', async () => {
  const { client, liar, ledger, moved } = world(0, failures.no_entry);
  const lunch = { ...payment, renew: 'unpaid' };
  await assert.rejects(client.pay(lunch));
  const ask = core.createAskIntent(network, { ...sword, signer: undefined, from: alice.address, nonce: 1n, created: 1_800_000_000n });
  ledger.admit(await core.signIntent(network, alice, ask));
  liar.lie = undefined;
  await assert.rejects(client.pay(lunch), (error) => error.context.code === 'equivocation');
  assert.equal(moved(alice), 0n);
});

test('the receipt of another key, or of an earlier life of a session key, frees nothing', async () => {
  const key = signerOf('key');
  for (const [signer, later] of [[alice, 0], [key, 400 * 86_400_000]]) {
    const { client, device, clock, liar } = world(0);
    const { id } = await device().pay({ ...payment, signer, from: alice.address });
    clock.time += later;
    liar.lie = { says: { code: 'nonce_used', detail: id } };
    await assert.rejects(client.pay({ ...payment, signer: key, from: alice.address }), uncertain);
  }
});

test('a stored wish yields its nonce before its key runs out, and is paid when it is repeated', async () => {
  for (const lie of [failures.no_entry, failures['HTTP 403']]) {
    const { client, liar, ledger, moved } = world(0, lie);
    const prize = { ...payment, reference: 'prize' };
    await assert.rejects(client.pay(prize));
    liar.lie = undefined;
    for (let nonce = 2; nonce < 1000; nonce++) ledger.holders.set(`${alice.address} ${alice.address} ${nonce}`, 'used');

    assert.equal((await client.revokeSession({ signer: alice, key: bob })).signed.nonce, 1n);
    await client.pay(prize);
    assert.equal(moved(alice), 5n);
  }
});

test('a hidden part of a refund counts, also after its expiry and from another machine', async () => {
  for (const honest of [0, 3]) {
    const { refund, client, device, clock, moved } = await afterOrder(honest, { ...delays.pending, forwards: true });
    await refund({ reference: 'first' });
    clock.time += 3_600_000;
    await assert.rejects(refund({ reference: 'second' }, honest ? device() : client), /cannot be refunded/);
    assert.equal(moved(alice), 5n);
  }
});

test('a history that never ends at one node of four stops no refund', async () => {
  const { refund, device, liar, moved } = await afterOrder(3, { ...delays.pending, forwards: true });
  let page = 0;
  liar.wallet = () => new Promise(setImmediate).then(() => json({ next: `${++page}` }));
  await refund({}, device(undefined, { answerTimeout: 20 }));
  assert.deepEqual([moved(alice), page < 100_000], [5n, true]);
});

for (const [name, honest, emptyPages, mostPages] of [
  ['the empty pages of a sole node', 0, () => 1100, 1101],
  ['the empty pages of four nodes', 3, () => 100, 250],
  ['the endless pages of one node of four', 3, (host) => (host === 'n0' ? Infinity : 0), 40],
]) {
  test(`the search for a nonce gets past ${name}`, async () => {
    const { device, clock, ledger, paid } = world(honest);
    let isRefusing = true;
    let pages = 0;
    const fetch = async (input, init = {}) => {
      const { host, pathname, search, searchParams } = new URL(input);
      if (isRefusing && init.method === 'POST') return json({ results: [{ code: 'no_entry' }] });
      if (pathname.endsWith('/history')) {
        const page = Number(searchParams.get('after'));
        pages++;
        clock.time += 1000;
        if (page < emptyPages(host)) return json({ next: `${page + 1}` });
      }
      return ledger.handle(pathname + search, init);
    };
    const client = device(undefined, { fetch });
    await assert.rejects(client.pay(payment), /no_entry/);
    await device().pay({ ...payment, amount: 1n });

    isRefusing = false;
    await client.pay({ ...payment, renew: 'unpaid' });
    assert.equal(paid(alice), 6n);
    assert.ok(pages <= mostPages, `got ${pages} pages, want at most ${mostPages}`);
  });
}

test('a part that has expired unsent leaves its nonce and its amount to the next', async () => {
  const { refund, clock, liar, moved } = await afterOrder(0, failures.no_entry);
  await assert.rejects(refund({ reference: 'first' }));
  liar.lie = undefined;
  clock.time += 3_600_000;
  await refund({ reference: 'second' });
  assert.equal(moved(alice), 5n);
});

test('an unpaid charge is final only with a receipt, and can be tried again under its reference', async () => {
  const { client, liar, moved } = world(0, failures.no_entry);
  const charge = (more) => client.charge({ ...payment, reference: 'match', ...more }).then(({ paid, final }) => [paid, final]);
  assert.deepEqual([await charge(), await charge()], [[false, false], [false, false]]);

  liar.lie = undefined;
  await client.cancel({ signer: alice, intent: [...liar.intents.values()][0] });
  assert.deepEqual([await charge(), await charge({ renew: 'unpaid' }), moved(alice)], [[false, undefined], [true, undefined], 5n]);
});

test('one node of four cannot make a charge uncovered', async () => {
  const { client, liar } = world(3, { says: pending, shows: { ...pending, pending: { code: 'uncovered' } } });
  liar.wallet = (wallet) => json({ wallet, height: 7 });
  assert.equal((await client.charge({ ...payment, reference: 'match' }, { signal: AbortSignal.timeout(60_000) })).paid, true);
});

test('a bid is withdrawn only with a proof', async () => {
  const { client, liar, ledger } = world(0);
  const { handle } = ledger;
  ledger.handle = (path, init) => (path.startsWith('/api/items/') ? json({ owner: bob.address }) : handle.call(ledger, path, init));
  const bid = await client.bid({ ...sword, reference: undefined, item: `${bob.address}/sword` });

  liar.lie = { says: pending, shows: { state: 'dropped', dropped: { code: 'nonce_used' } } };
  await assert.rejects(client.withdrawBid({ signer: alice, bid }), /no proof/);
  liar.lie = undefined;
  await client.withdrawBid({ signer: alice, bid });
});

test('tokens get no new price while their ask is only said to have ended', async () => {
  const { client, liar } = world(0, delays.pending);
  const ask = await client.ask(tokens);
  liar.lie = { ...failures.nonce_used, shows: dropped };
  await assert.rejects(client.changePrice({ signer: alice, ask, amount: 2n }), uncertain);
  assert.deepEqual([...liar.intents.values()].map(({ kind }) => kind), ['ask', 'cancel']);
});

test('neither the cancel nor the new price of an expired ask ends the intent that has its nonce', async () => {
  for (const [kind, wish] of [['pay', payment], ['ask', sword]]) {
    const { client, ledger, clock } = world(0);
    const ask = await client.ask({ ...tokens, lifetime: 20 });
    clock.time += 100_000;
    ledger.drop(ask.id, 'expired');
    await client.forget(ask);
    ledger.rests = (intent) => intent.kind !== 'cancel';
    const heir = await client[kind]({ ...wish, reference: 'heir' });
    ledger.states.set(heir.id, { ...pending, pending: { code: 'uncovered' } });

    await assert.rejects(client.cancel({ signer: alice, intent: ask }), /belongs to another intent/);
    await client.changePrice({ signer: alice, ask, amount: 2n });
    assert.deepEqual([heir.signed.nonce, ledger.states.get(heir.id).state], [ask.signed.nonce, 'pending']);
  }
});
