// A seeded simulation of one subscription in virtual time. SEEDS=N FIRST=N choose the seeds, or SEED=N one.
import assert from 'node:assert/strict';
import { test } from 'node:test';

import { createMemoryStore } from '@phantom-paradox/client';
import { ParadoxError, intentId, periodAt } from '@phantom-paradox/core';

import { network } from './fake.js';
import { dice } from './lives/dice.js';
import { replayOnFailure, seeds } from './lives/seeds.js';
import { plan, platform, referrer, setup } from './merchant.js';

const steps = 60;
const divisions = [
  {},
  { [platform.address]: '10%' },
  { [platform.address]: '33.33%' },
  { [platform.address]: '1', [referrer.address]: '2.5%' },
];

/** Returns a new store with the records of another. */
async function copyOf(store) {
  const copy = createMemoryStore();
  await Promise.all((await store.list()).map((record) => copy.set(record)));
  return copy;
}

/** Returns the settled payments with their times in seconds, in the order in which they were made. */
const paymentsIn = (ledger) => ledger.settled('pay').map((intent) => {
  const [from, until] = intent.memo.match(/\d\S{18}Z/g).map((date) => Date.parse(date) / 1000);
  return { id: intentId(network, intent), created: Number(intent.created), from, until, intent };
});

function checkPayments(payments, per, length) {
  const grace = length / 20;
  payments.forEach(({ from, until, created }, k) => {
    const before = payments[k - 1]?.until ?? 0;
    assert.ok(from >= before, `payment ${k} begins at ${from}, want ${before} or later`);
    assert.ok(until >= periodAt(per, from, from).end, `payment ${k} buys ${until - from} s, want a whole ${per}`);
    assert.ok(created - from <= grace, `payment ${k} buys ${created - from} s that are over, want at most ${grace}`);
  });
}

async function live(pick) {
  const { ledger, clock, worker, approve, revoke } = setup();
  const [per, length] = pick(['hour', 3600], ['day', 86_400], ['month', 31 * 86_400]);
  let [terms, store, backup] = [{ ...plan, per, shares: pick(...divisions) }, createMemoryStore(), createMemoryStore()];
  const approveTerms = () => approve({ ...terms, amount: '50' }); // The limit alone would allow several payments.

  const charge = async () => {
    const covering = paymentsIn(ledger).find(({ until }) => ledger.now < until);
    const plans = [terms, { ...terms, amount: pick(terms.amount, '4') }];
    const results = await Promise.allSettled(plans.map((one) => worker(undefined, store).charge('customer 7', one)));
    for (const { value, reason } of results) {
      const isExcused = reason instanceof ParadoxError && (ledger.outage !== undefined || ledger.isBehind);
      assert.ok(value !== undefined || isExcused, reason);
      if (value !== undefined && (covering !== undefined || value.state === 'paid')) {
        const want = covering ?? paymentsIn(ledger).at(-1);
        assert.deepEqual([value.state, value.id], ['paid', want.id], 'the answer must name the payment for the present');
        assert.deepEqual([value.amount, value.shares], [want.intent.amount, want.intent.shares], 'who got what');
      }
    }
    Object.assign(ledger, { outage: undefined, isBehind: false });
    return results[0].value;
  };
  const wait = () => (clock.time += 1000 * Math.round(length * pick(0.01, 0.04, 0.3, 0.7, 1, 1, 1.03, 2.4)));
  const isApproved = () => ledger.sessions.some(({ expires }) => expires > ledger.now);
  const divideAnew = () => {
    terms = { ...terms, shares: pick(...divisions) };
    return pick(true, true, false) && approveTerms();
  };
  const mishaps = [
    () => (ledger.funds = pick(0n, 1_000_000_000n, 1_000_000_000n)),
    () => (terms = { ...terms, amount: pick('4', '10', '20', '60') }),
    () => isApproved() && revoke(),
    () => isApproved() || approveTerms(),
    () => isApproved() || approveTerms(),
    divideAnew,
    async () => (backup = await copyOf(store)),
    async () => (store = await copyOf(backup)),
    () => (store = createMemoryStore()),
    () => Object.assign(ledger, pick({ outage: 'before' }, { outage: 'after' }, { isBehind: true })) && charge(),
  ];

  await approveTerms();
  for (let step = 0; step < steps; step++) {
    await pick(charge, wait, pick(...mishaps))();
  }

  [ledger.funds, terms] = [1_000_000_000n, { ...terms, amount: plan.amount }];
  clock.time += 2000 * length;
  await (isApproved() && revoke());
  await approveTerms();
  assert.equal((await charge()).state, 'paid');
  checkPayments(paymentsIn(ledger), per, length);
}

for (const seed of seeds(1, 3)) {
  test(`subscription ${seed} pays no time twice, and each payment buys a whole period`, (t) => {
    replayOnFailure(t, seed, 'node --test clients/js/packages/client/test/subscriptionlives.test.js');
    return live(dice(seed));
  });
}
