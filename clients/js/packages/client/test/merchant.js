// A merchant, a customer and a ledger whose clock the tests of subscriptions move.
import assert from 'node:assert/strict';

import { createMemoryStore, parseSubscriptionLink, subscriptionBudget } from '@phantom-paradox/client';
import { createSubscriptions } from '@phantom-paradox/client/subscriptions';

import { load } from '../../core/test/vectors.js';
import { mint, network, signerOf } from './fake.js';
import { fileWith } from './splits.js';
import { standingWorld } from './standing.js';

export const vectors = load('docs/spec/vectors/subscriptions.json');
export const [customer, stranger, shop] = ['customer', 'stranger', 'shop'].map(signerOf);
export const [platform, referrer] = ['platform', 'referrer'].map(signerOf);
export const { secret } = vectors.keys[0];
export const plan = { id: 'news', mint: mint.symbol, amount: '10', per: 'month' };
export const sharedPlan = { ...plan, shares: { [platform.address]: '10%' } };

/** Returns a merchant with two workers that share an outbox, and a customer's page. */
export function setup(store = createMemoryStore()) {
  const world = standingWorld();
  const { clock, ledger, device, client: page } = world;
  const worker = (given = fileWith(), outbox = store, config = {}) =>
    createSubscriptions(device(outbox, given), { secret, to: shop.address, ...config });
  const workers = [worker(), worker()];
  const linkOf = (terms = plan) => parseSubscriptionLink(network, workers[0].create('customer 7', terms));
  return {
    ...world,
    store,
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

    /** Returns the parts of the price and the days of each settled payment. */
    books: () => ledger.settled('pay').map(({ amount, shares = [], memo }) => {
      const parts = [{ amount }, ...shares].map((part) => part.amount / 1_000_000n);
      return [parts.join('+'), ...memo.match(/\d\d-\d\d(?=T)/g)].join(' ');
    }),
  };
}
