// Subscriptions against docs/spec/vectors/subscriptions.json, and against a ledger whose clock the tests move.
import assert from 'node:assert/strict';
import { isUtf8 } from 'node:buffer';
import { createHash, createHmac } from 'node:crypto';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';

import { createMemoryStore, parseSubscriptionLink, subscriptionBudget, subscriptionOf, subscriptionTerm } from '@phantom-paradox/client';
import { createFileStore } from '@phantom-paradox/client/node';
import { createSubscriptions } from '@phantom-paradox/client/subscriptions';
import * as core from '@phantom-paradox/core';

import { load, unhex } from '../../core/test/vectors.js';
import { graceOf, memoOf, nextPaidTime } from '../dist/subscriptions/payments.js';
import { file, network, signerOf } from './fake.js';
import { seeds } from './lives/seeds.js';
import { customer, plan, platform, referrer, secret, setup, sharedPlan, shop, stranger, vectors } from './merchant.js';
import { outboxScenarios } from './recoveries.js';
import { fileWith } from './splits.js';
import { fileAt, standingWorld } from './standing.js';

test('vectors: keys, limits and links', () => {
  const { client } = standingWorld();
  const { page, to, key, valid, invalid } = vectors.links;
  const ofVectors = core.networkOf(core.parseNetworkFile(JSON.stringify(load('docs/spec/vectors/network.json').file)));
  for (const { reference, key: want, ...config } of vectors.keys) {
    assert.equal(parseSubscriptionLink(network, createSubscriptions(client, { secret: config.secret, to }).create(reference, plan)).key, want);
  }
  for (const { price, fee_bps: bps, limit } of vectors.limits) {
    assert.equal(BigInt(price) + core.highestFeeOf({ feeBps: BigInt(bps) }, BigInt(price)), BigInt(limit));
  }

  for (const { why, link, written, amount, per, label, message, return: returnUrl, ...row } of valid) {
    const got = parseSubscriptionLink(ofVectors, link);
    assert.deepEqual([got.to, got.key, got.amount, got.per, got.label, got.message, got.returnUrl], [to, key, BigInt(amount), per, label, message, returnUrl], why);

    const { rest, shares } = core.dividePrice(ofVectors, got);
    const parts = [`${rest}`, shares.map((share) => ({ to: share.to, amount: `${share.amount}` }))];
    assert.deepEqual(parts, [row.rest ?? amount, row.shares ?? []], why);
    if (written) {
      const terms = { ...got, id: 'news', shares: row.plan_shares };
      const made = createSubscriptions(client, { secret, to, page }).create('customer 7', terms);
      assert.equal(made.replace(network.hash, ofVectors.hash), link);
    }
  }
  for (const { why, link } of invalid) {
    assert.throws(() => parseSubscriptionLink(ofVectors, link), core.ParadoxError, why);
  }
});

test('vectors: approvals and payments', () => {
  for (const { period, start, created, ends, periods } of vectors.approvals) {
    assert.deepEqual(subscriptionTerm(period, created, start), { ends, periods });
  }
  for (const { why, period, start, now, from, until, memo, ...row } of vectors.payments) {
    const time = nextPaidTime(period, start, { from: row.paid_from, until: row.paid_until }, now);
    assert.deepEqual(time && [time, memoOf(time), time.until + graceOf(time)], memo && [{ from, until }, memo, row.serve_until], why);
  }
});

test('vectors: a secret with white space at an end is refused, unless it is said to be exact', () => {
  const { client } = standingWorld();
  const keyOf = (config) => parseSubscriptionLink(network, createSubscriptions(client, { to: shop.address, ...config }).create(7, plan)).key;
  for (const { why, bytes, valid } of vectors.secrets) {
    const buffer = Buffer.from(bytes, 'hex');
    const want = core.createKeypairSigner(createHmac('sha256', buffer).update('Paradox subscription key v1\n7').digest()).address;
    for (const given of [buffer, new Uint8Array(buffer), ...(isUtf8(buffer) ? [buffer.toString()] : [])]) {
      assert.equal(keyOf({ secret: given, exactSecret: !valid }), want, why);
      if (!valid) {
        assert.throws(() => keyOf({ secret: given }), /secret.*white space.*exactSecret/, why);
      }
    }
  }
});

test('random bytes with white space at an end stay a valid secret', () => {
  const { client } = standingWorld();
  for (const seed of seeds(1, 500)) {
    const given = createHash('sha256').update(`${seed}`).digest().fill('\n', 31);
    assert.doesNotThrow(() => createSubscriptions(client, { secret: given, to: shop.address }), `SEED=${seed}`);
  }
});

test('a plan that names no product is refused', async () => {
  const merchant = setup().worker();
  for (const id of [undefined, ' ', {}, 'x'.repeat(257)]) {
    assert.throws(() => merchant.create('customer 7', { ...plan, id }), /id or a label/);
    await assert.rejects(merchant.charge('customer 7', { ...plan, id }), /id or a label/);
  }
});

test('a late deposit buys a whole period, and its date stays', async () => {
  const { approve, charge, moveTo, books, ledger } = setup();
  await approve();
  ledger.funds = 0n;
  assert.equal(await charge(), 'uncovered');

  ledger.funds = 100_000_000n;
  for (const date of ['01-27T00:00:00', '02-01T01:00:00', '02-27T01:00:00', '03-01T01:00:00', '03-28T01:00:00']) {
    moveTo(`2027-${date}`);
    assert.match(await charge(), /^paid/);
  }
  assert.deepEqual(books(), ['10 01-27 02-27', '10 02-27 03-27', '10 03-27 04-27']);
});

test('a charge before serveUntil leaves no gap, and a renewal reads no history', async () => {
  const { approve, worker, clock, ledger } = setup();
  const merchant = worker();
  await approve();
  const first = await merchant.charge('customer 7', plan);
  assert.equal(first.serveUntil.toISOString(), '2027-02-02T13:12:00.000Z');

  clock.time = Number(first.serveUntil);
  ledger.requests.length = 0;
  assert.deepEqual((await merchant.charge('customer 7', plan)).from, first.until);
  const reads = ledger.requests.filter((path) => /wallets|nonce/.test(path)).map((path) => path.split('?')[0]);
  assert.deepEqual(reads, [`/api/wallets/${customer.address}`, '/api/user/nonce']);
});

test('a short secret and a blank reference are refused', () => {
  const { client } = standingWorld();
  for (const weak of [undefined, '', 'x'.repeat(31)]) {
    assert.throws(() => createSubscriptions(client, { secret: weak, to: shop.address }), /at least 32/);
  }
  for (const reference of [undefined, ' ', {}]) {
    assert.throws(() => createSubscriptions(client, { secret, to: shop.address }).create(reference, plan), /reference/);
  }
});

test('a page tells a subscription from another budget for one payee', async () => {
  const { client, approve, charge, linkOf } = setup();
  await approve({ ...plan, amount: '9.99' });
  await client.setBudget({ signer: customer, ...subscriptionBudget(linkOf()), key: stranger, subscription: undefined });
  await charge({ ...plan, amount: '9.99' });

  const seconds = (date) => Date.parse(date) / 1000;
  const want = { to: shop.address, amount: 9_990_000n, per: 'month', maxVolume: 10_089_900n, next: seconds('2027-02-01'), ends: seconds('2028-01-01') - 1 };
  assert.deepEqual((await client.sessions(customer.address)).map((s) => subscriptionOf(network, s)), [want, undefined]);
});

test('each period is paid once, a missed one is lost, and a revoke ends it after the paid time', async () => {
  const { approve, charge, revoke, moveTo, books, ledger, client, linkOf } = setup();
  await client.setBudget({ signer: shop, ...subscriptionBudget(linkOf()), payees: 'anyone' });
  assert.equal(await charge(), 'waiting approval');
  await approve();
  await approve(plan, stranger);
  assert.equal(await charge(), 'paid 10000000 2027-02-01');

  const asked = ledger.requests.length;
  assert.deepEqual([await charge(), ledger.requests.slice(asked)], ['paid 10000000 2027-02-01', []]);

  for (const month of ['02', '03', '05', '06']) {
    moveTo(`2027-${month}-01T00:00:00`);
    await charge();
  }
  await revoke();
  assert.equal(await charge(), 'paid 10000000 2027-07-01');
  moveTo('2027-07-01T00:00:00');
  assert.equal(await charge(), 'ended');

  assert.deepEqual(books(), ['10 01-01 02-01', '10 02-01 03-01', '10 03-01 04-01', '10 05-01 06-01', '10 06-01 07-01']);
  assert.deepEqual([...new Set(ledger.settled('pay').map(({ from }) => from))], [customer.address]);
});

test('after a new approval, nothing is taken before the paid time ends', async () => {
  const { approve, charge, revoke, moveTo, books } = setup();
  await approve();
  await charge();
  await revoke();
  moveTo('2027-01-20T00:00:00');
  await approve();

  for (const date of ['01-20T00:01:00', '01-31T23:59:00', '02-01T00:00:00', '02-20T00:00:00', '03-03T23:59:00', '03-04T00:00:00']) {
    moveTo(`2027-${date}`);
    assert.match(await charge(), /^paid/);
  }
  assert.deepEqual(books(), ['10 01-01 02-01', '10 02-01 03-01', '10 03-03 04-03']);
});

test('a new price applies from the next unpaid period, and a higher one only once it is approved', async () => {
  const { approve, charge, moveTo, books } = setup();
  const [dear, slightlyDear, cheap] = ['25', '10.05', '4'].map((amount) => ({ ...plan, amount }));
  await approve();
  await charge();
  assert.equal(await charge(cheap), 'paid 10000000 2027-02-01');

  moveTo('2027-02-01T00:00:00');
  for (const other of [dear, slightlyDear, { ...plan, per: 'week' }, { ...plan, mint: 'GEM' }]) {
    assert.equal(await charge(other), 'waiting terms');
  }
  await charge();
  await approve(dear);
  assert.equal(await charge(dear), 'paid 10000000 2027-03-01');

  moveTo('2027-03-01T00:00:00');
  await charge(dear);
  moveTo('2027-04-01T00:00:00');
  await charge(cheap);
  assert.deepEqual(books(), ['10 01-01 02-01', '10 02-01 03-01', '25 03-01 04-01', '4 04-01 05-01']);
});

test('a subscription renews with a share, and the answer has what the merchant gets', async () => {
  const { approve, charge, worker, moveTo, books, ledger } = setup();
  await approve(sharedPlan);
  assert.equal(ledger.sessions[0].max_volume, 10_100_000n, 'the limit');
  ledger.funds = 10_000_000n; // It covers the merchant's part, but not the price with its fee.
  assert.deepEqual([await charge(sharedPlan), ledger.intents.size], ['uncovered', 1]);

  ledger.funds = 100_000_000n;
  for (const month of ['01', '02']) {
    moveTo(`2027-${month}-01T00:00:00`);
    for (const terms of [sharedPlan, plan]) {
      const { amount, shares } = await worker().charge('customer 7', terms);
      assert.deepEqual([amount, shares], [9_000_000n, [{ to: platform.address, amount: 1_000_000n }]]);
    }
  }
  assert.deepEqual(books(), ['9+1 01-01 02-01', '9+1 02-01 03-01']);
});

test('other payees need a new approval, and another percentage does not', async () => {
  const { approve, charge, moveTo, books } = setup();
  const planWith = (...shares) => ({ ...plan, shares: shares.map(([{ address }, part]) => [address, part]) });
  await approve();
  await approve(sharedPlan, stranger);
  assert.equal(await charge(sharedPlan), 'waiting terms', 'the link must stay with its first wallet');
  await charge();
  await approve(sharedPlan);
  assert.equal(await charge(sharedPlan), 'paid 10000000 2027-02-01');

  moveTo('2027-02-01T00:00:00');
  for (const other of [plan, planWith([referrer, '10%']), planWith([platform, '10%'], [referrer, '10%'])]) {
    assert.equal(await charge(other), 'waiting terms');
  }
  await charge(planWith([platform, '30%']));
  await approve();
  moveTo('2027-03-01T00:00:00');
  await charge();
  assert.deepEqual(books(), ['10 01-01 02-01', '7+3 02-01 03-01', '10 03-01 04-01']);
});

test('a subscription has up to four payees, for a page and as the first approval', async () => {
  const { client, approve, charge, linkOf } = setup();
  const others = [platform, referrer, signerOf('author')].map(({ address }) => address);
  const terms = { ...plan, shares: others.map((wallet) => [wallet, '1']) };
  const tooMany = [shop.address, ...others, customer.address];
  await client.setBudget({ signer: stranger, ...subscriptionBudget(linkOf()), payees: tooMany });
  await approve(terms);
  assert.equal(await charge(terms), 'paid 7000000 2027-02-01');

  const listed = async ({ address }) => subscriptionOf(network, (await client.sessions(address))[0]);
  const { amount, payees } = await listed(customer);
  assert.deepEqual([amount, payees.toSorted()], [10_000_000n, [shop.address, ...others].sort()]);
  assert.equal(await listed(stranger), undefined);
});

test('a split is signed again for a raised fee, and not at all on a network without shares', async () => {
  const { approve, worker, ledger, store, books } = setup();
  await approve(sharedPlan);
  await assert.rejects(worker(file).charge('customer 7', sharedPlan), /--network-version 5/);
  assert.deepEqual(await store.list(), []);

  ledger.leastFee = 100n;
  await assert.rejects(worker().charge('customer 7', sharedPlan), /fee_raised/);
  await worker(fileWith({ height: 2, time: file.time, fee_bps: 100, notice: 8000 })).charge('customer 7', sharedPlan);
  assert.deepEqual([books(), ledger.settled('pay')[0].fee], [['9+1 01-01 02-01'], 100_000n]);
});

test('a payment cannot settle in the next period', async () => {
  const { approve, charge, moveTo, ledger } = setup();
  await approve();
  moveTo('2027-01-31T23:59:58');
  assert.equal(await charge(), 'waiting period');

  moveTo('2027-02-28T23:59:00');
  await charge();
  assert.deepEqual(ledger.settled('pay').map(({ expires }) => expires), [BigInt(Date.parse('2027-02-28T23:59:59Z') / 1000)]);
});

test('an empty wallet gets no payment, and one that empties meanwhile gets a cancel', async () => {
  const { approve, charge, books, ledger } = setup();
  await approve();
  ledger.funds = 10_000_000n;
  assert.deepEqual([await charge(), ledger.intents.size], ['uncovered', 1]);

  ledger.funds = 20_000_000n;
  ledger.rests = () => void (ledger.funds = 0n);
  assert.deepEqual([await charge(), ledger.settled('cancel').length], ['uncovered', 1]);

  ledger.rests = () => false;
  ledger.funds = 20_000_000n;
  assert.deepEqual([await charge(), books()], ['paid 10000000 2027-02-01', ['10 01-01 02-01']]);
});

for (const outage of ['before', 'after']) {
  for (const pause of [1, 86_400]) {
    test(`a worker that dies ${outage} a node has its payment is continued ${pause} s later, at any price`, async () => {
      const { approve, worker, charge, books, ledger, clock } = setup();
      await approve();
      ledger.outage = outage;
      await assert.rejects(worker().charge('customer 7', plan), { code: core.PARADOX_ERROR__CLIENT__UNCERTAIN });

      ledger.outage = undefined;
      clock.time += pause * 1000;
      const price = outage === 'before' && pause > 1 ? 4 : 10;
      assert.deepEqual([await charge({ ...plan, amount: '4' }), books()], [`paid ${price}000000 2027-02-01`, [`${price} 01-01 02-01`]]);
    });
  }
}

test('a node that denies a settled payment and its spending cannot get the time paid again', async () => {
  const { approve, worker, charge, books, ledger, clock } = setup();
  await approve();
  ledger.outage = 'after';
  await assert.rejects(worker().charge('customer 7', plan));

  const hidden = core.intentId(network, ledger.settled('pay')[0]);
  const status = ledger.status.bind(ledger);
  Object.assign(ledger, { outage: undefined, status: (id) => status(id === hidden ? '' : id) });
  ledger.sessions[0].used = 0n;
  clock.time += 86_400_000;
  assert.deepEqual([await charge(), books()], ['waiting payment', ['10 01-01 02-01']]);
});

test('a node that dates the session ahead cannot get more than a period served for one payment', async () => {
  const { approve, charge, moveTo, ledger } = setup();
  await approve();
  ledger.sessions[0].start += 10 * 365 * 86_400;
  assert.equal(await charge(), 'paid 10000000 2027-02-01');

  moveTo('2027-02-01T00:00:00');
  assert.equal(await charge(), 'waiting period');
});

test('a payment that loses its nonce during a repeat gets no other, since a worker may have signed the next number', async () => {
  const { approve, worker, charge, ledger, store, linkOf } = setup();
  await approve();
  ledger.outage = 'before';
  await assert.rejects(worker().charge('customer 7', plan));

  // The outbox would sign a wish anew that has yielded its nonce.
  const [first, second] = [1, 2].map((number) => `subscription ${linkOf().key} ${number}`);
  await store.set({ ...await store.get(first), yielded: true });
  const key = core.createKeypairSigner(unhex(vectors.keys[0].seed));
  const frame = { from: customer.address, signer: key.address, nonce: 1n, created: BigInt(ledger.now) };
  const cancel = await core.signIntent(network, key, core.createCancelIntent(network, frame));
  const submit = ledger.submit.bind(ledger);
  Object.assign(ledger, { outage: undefined, submit: (list) => ledger.admit(cancel) && submit(list) });

  assert.match(await charge(), /^paid/);
  assert.deepEqual(ledger.settled('pay').map((intent) => core.intentId(network, intent)), [(await store.get(second))?.id]);
});

for (const [name, scenario] of Object.entries(outboxScenarios)) {
  test(`in memory, ${name}`, () => scenario(createMemoryStore));
}

for (const name of ['a reference stands for one key, one payee and one product', 'a lost outbox finds the paid time, and goes on']) {
  test(`in files, ${name}`, (t) => {
    const directory = mkdtempSync(join(tmpdir(), 'paradox-'));
    t.after(() => rmSync(directory, { recursive: true }));
    return outboxScenarios[name](() => createFileStore(mkdtempSync(join(directory, 'outbox-'))));
  });
}

test('a subscription without a stored identity gets one at its next charge, with the payee of its payments', async () => {
  const { approve, charge, worker, store } = setup();
  await approve();
  await charge();
  await store.delete((await store.list()).find(({ wish }) => wish === 'subscription').reference);

  const conflict = { code: core.PARADOX_ERROR__CLIENT__REFERENCE_CONFLICT };
  await assert.rejects(worker(undefined, store, { to: stranger.address }).charge('customer 7', { ...plan, id: 'films' }), conflict);
  assert.equal(await charge(), 'paid 10000000 2027-02-01');
  await assert.rejects(charge({ ...plan, id: 'films' }), conflict);
});

test('a node that is behind cannot show that nobody has given an approval', async () => {
  const { charge, ledger } = setup();
  ledger.isBehind = true;
  await assert.rejects(charge(), /not_ready/);
});

test('a lost outbox pays nothing if the node has deleted the first approval and its payment', async () => {
  const { approve, revoke, charge, worker, books, ledger } = setup();
  await approve();
  await charge();
  await revoke();
  ledger.first = ledger.height + 1;
  await approve();

  const lost = worker(undefined, createMemoryStore());
  await assert.rejects(lost.charge('customer 7', plan), { code: core.PARADOX_ERROR__CLIENT__HISTORY_INCOMPLETE });
  assert.deepEqual(books(), ['10 01-01 02-01']);
});

test('the nonce of a much older payment does not make the outbox look outdated', async () => {
  const { approve, worker, clock, ledger } = setup();
  const [merchant, daily] = [worker(), { ...plan, per: 'day' }];
  await approve(daily);
  await merchant.charge('customer 7', daily);
  ledger.leastFee = 100n;
  for (let day = 0; day < 65; day++) {
    clock.time += 86_400_000;
    await assert.rejects(merchant.charge('customer 7', daily), /fee_raised/);
  }

  clock.time += 86_400_000;
  await approve(daily);
  ledger.first = ledger.height + 1;
  assert.equal((await worker(fileAt(100)).charge('customer 7', daily)).state, 'paid');
});

test('a call that finds no payment and makes none stores nothing', async () => {
  const { approve, charge, store, ledger } = setup();
  assert.equal(await charge(), 'waiting approval');
  await approve();
  ledger.funds = 0n;
  assert.deepEqual([await charge(), await store.list()], ['uncovered', []]);
});

test('the highest fee needs no new approval, and an old file is an error that names the remedy', async () => {
  const { approve, worker, ledger } = setup();
  await approve();
  ledger.leastFee = 100n;
  await assert.rejects(worker().charge('customer 7', plan), /fee_raised/);

  assert.equal((await worker(fileAt(100)).charge('customer 7', plan)).state, 'paid');
  assert.equal((await worker().charge('customer 7', plan)).state, 'paid');
  assert.deepEqual(ledger.settled('pay').map(({ fee, nonce }) => [fee, nonce]), [[100_000n, 1n]]);
});

test('a payment that another worker signs for a new fee during a call does not count as lost', async () => {
  const { approve, worker, books, ledger, store, linkOf } = setup();
  await approve({ ...plan, amount: '25' });
  ledger.leastFee = 30n;
  await assert.rejects(worker().charge('customer 7', plan), /fee_raised/);

  const reference = `subscription ${linkOf().key} 1`;
  const refused = await store.get(reference);
  await worker(fileAt(30)).charge('customer 7', plan);
  const renewed = await store.get(reference);

  // PostgreSQL has no locks, so a node can delay its answer until that worker has paid. It then denies the spending.
  const handle = ledger.handle.bind(ledger);
  await store.set(refused);
  ledger.sessions[0].used = 0n;
  ledger.handle = async (path, init) => {
    await (path.startsWith(`/api/intents/${refused.id}`) && store.set(renewed));
    return handle(path, init);
  };

  const { state } = await worker(fileAt(30)).charge('customer 7', plan);
  assert.deepEqual([state, books()], ['paid', ['10 01-01 02-01']]);
});
