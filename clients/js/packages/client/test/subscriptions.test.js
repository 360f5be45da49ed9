// Subscriptions against docs/spec/vectors/subscriptions.json, and against a ledger whose clock the tests move.
import assert from 'node:assert/strict';
import { test } from 'node:test';

import { createMemoryStore, parseSubscriptionLink, subscriptionBudget, subscriptionOf, subscriptionTerm } from '@phantom-paradox/client';
import { createSubscriptions } from '@phantom-paradox/client/subscriptions';
import * as core from '@phantom-paradox/core';

import { load } from '../../core/test/vectors.js';
import { memoOf, nextPaidTime } from '../dist/subscriptions/payments.js';
import { mint, network, signerOf } from './fake.js';
import { fileAt, standingWorld } from './standing.js';

const vectors = load('docs/spec/vectors/subscriptions.json');
const [customer, stranger, shop] = ['customer', 'stranger', 'shop'].map(signerOf);
const { secret } = vectors.keys[0];
const plan = { mint: mint.symbol, amount: '10', per: 'month' };

/** Returns a merchant with two workers that share an outbox, and a customer's page. */
function setup() {
  const world = standingWorld();
  const { clock, ledger, device, client: page } = world;
  const store = createMemoryStore();
  const worker = (given, outbox = store) => createSubscriptions(device(outbox, given), { secret, to: shop.address });
  const workers = [worker(), worker()];
  const linkOf = (terms = plan) => parseSubscriptionLink(network, workers[0].create('customer 7', terms));
  return {
    ...world,
    worker,
    linkOf,
    approve: (terms, signer = customer) => page.setBudget({ signer, ...subscriptionBudget(linkOf(terms)) }),
    revoke: () => page.revokeSession({ signer: customer, key: linkOf().key }),
    moveTo: (date) => (clock.time = Date.parse(`${date}Z`)),

    /** Lets both workers charge at once, and returns their common answer in short. */
    async charge(terms = plan) {
      const answers = await Promise.all(workers.map((one) => one.charge('customer 7', terms)));
      const [first, second] = answers.map(({ state, reason, amount, until }) => [state, reason, amount, until?.toISOString().slice(0, 10)].filter(Boolean).join(' '));
      assert.equal(second, first);
      return first;
    },

    /** Returns the price and the days of each settled payment. */
    books: () => ledger.settled('pay').map(({ amount, memo }) => [amount / 1_000_000n, ...memo.match(/\d\d-\d\d(?=T)/g)].join(' ')),
  };
}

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

  for (const { why, link, written, amount, per, label, message, return: returnUrl } of valid) {
    const got = parseSubscriptionLink(ofVectors, link);
    assert.deepEqual([got.to, got.key, got.amount, got.per, got.label, got.message, got.returnUrl], [to, key, BigInt(amount), per, label, message, returnUrl], why);
    if (written) {
      assert.equal(createSubscriptions(client, { secret, to, page }).create('customer 7', got).replace(network.hash, ofVectors.hash), link);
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
  for (const { why, period, start, paid_until: paidUntil, now, from, until, memo } of vectors.payments.filter((row) => row.memo)) {
    const time = nextPaidTime(core.periodAt(period, start, now), paidUntil);
    assert.deepEqual([time, memoOf(time)], [{ from, until }, memo], why);
  }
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
  const { approve, charge, revoke, moveTo, books, ledger } = setup();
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
  assert.deepEqual(books(), ['10 01-01 02-01', '10 02-01 03-04', '10 03-04 04-01']);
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

test('an outbox that lacks the payment of a period does not pay it, even if the limit allows that', async () => {
  const { approve, worker, charge, books } = setup();
  const cheap = { ...plan, amount: '4' };
  await approve();
  await charge(cheap);

  const { state, reason } = await worker(undefined, createMemoryStore()).charge('customer 7', cheap);
  assert.deepEqual([state, reason, books()], ['waiting', 'period', ['4 01-01 02-01']]);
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
