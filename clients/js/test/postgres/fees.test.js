// A new fee and subscriptions in the shared outbox. The ledger is the tests' own, so its clock can move.
import assert from 'node:assert/strict';
import { test } from 'node:test';

import { parseSubscriptionLink, subscriptionBudget } from '@phantom-paradox/client';
import { createPostgresStore } from '@phantom-paradox/client/postgres';
import { createSubscriptions } from '@phantom-paradox/client/subscriptions';

import { mint, network, signerOf } from '../../packages/client/test/fake.js';
import { feeScenarios } from '../../packages/client/test/fees.js';
import { outboxScenarios } from '../../packages/client/test/recoveries.js';
import { standingWorld } from '../../packages/client/test/standing.js';
import { openPool } from './pool.js';

const pool = openPool();

for (const [name, scenario] of Object.entries(feeScenarios)) {
  test(name, () => scenario(createPostgresStore(pool, { name: 'fees' })));
}

let outboxes = 0;
for (const [name, scenario] of Object.entries(outboxScenarios)) {
  test(name, () => scenario(() => createPostgresStore(pool, { name: `subscriptions ${++outboxes}` })));
}

test('workers with different plans pay each period once, and prune spares those payments', async () => {
  const { ledger, clock, client, device } = standingWorld();
  const config = { secret: 'x'.repeat(32), to: signerOf('shop').address };
  const storeOf = () => createPostgresStore(pool, { name: 'subscriptions' });
  const plans = ['10', '1', '2', '3'].map((amount) => ({ id: 'news', mint: mint.symbol, amount, per: 'day' }));
  const workers = plans.map(() => createSubscriptions(device(storeOf()), config));
  const link = parseSubscriptionLink(network, workers[0].create('customer 7', plans[0]));
  await client.setBudget({ signer: signerOf('customer'), ...subscriptionBudget(link) });

  for (let day = 1; day <= 5; day++, clock.time += 86_400_000) {
    const answers = await Promise.all(workers.map((worker, k) => worker.charge('customer 7', plans[k])));
    const ids = new Set(answers.filter(({ state }) => state === 'paid').map(({ id }) => id));
    assert.deepEqual([ids.size, ledger.settled('pay').length], [1, day]);
  }

  await device(storeOf()).pay({ signer: signerOf('customer'), to: config.to, mint: mint.symbol, amount: '1', reference: 'subscription 7' });
  await pool.query("UPDATE paradox.wishes SET expires = 1, written = now() - interval '1 year' WHERE outbox = 'subscriptions'");
  assert.equal(await storeOf().prune({ days: 90 }), 1);
  await assert.rejects(workers[0].charge('customer 7', { ...plans[0], id: 'films' }), /product "news"/);
});
