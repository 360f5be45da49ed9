// Budgets, subscriptions and a raised fee on a real network. No test waits for a whole period: an opening is dated back, so that its first one ends soon.
import assert from 'node:assert/strict';
import { after, before, describe, test } from 'node:test';

import { createMemoryStore, createParadoxClient, parseSubscriptionLink, subscriptionBudget, systemClock } from '@phantom-paradox/client';
import { createSubscriptions } from '@phantom-paradox/client/subscriptions';
import * as core from '@phantom-paradox/core';
import { createMemorySellerStore, createPayer, createSeller } from '@phantom-paradox/x402';
import { wrapFetchWithPayment, x402Client } from '@x402/fetch';

import { deadline, startNetwork } from './network.js';

const bounded = { timeout: deadline };
const keyOf = (seed) => core.createKeypairSigner(new Uint8Array(32).fill(seed));

let net, config, client, till, seller;

before(async () => {
  net = await startNetwork(['--members', '1', '--observers', '0', '--window', '2s']);
  config = { network: net.file, nodes: net.nodes, pollInterval: 50, answerTimeout: deadline };
  client = createParadoxClient({ ...config, store: createMemoryStore() });
  till = (await fundedWallet('till')).address;
  seller = await createSeller({ ...config, payTo: till, store: createMemorySellerStore() });
}, bounded);

after(async () => {
  await seller?.close();
  await net?.stop();
}, bounded);

async function until(holds) {
  while (!(await holds())) await systemClock.sleep(100);
}

async function fundedWallet(name) {
  const { signer } = await net.fundedWallet(name, 10);
  await until(async () => (await client.wallet(signer.address)).entries[0]?.spendable > 0n);
  return signer;
}

const setBudget = async (wish) => client.waitFor(await client.setBudget({ mint: 'TUSD', ...wish }), 'settled');

/** Opens a budget whose first minute ends in some seconds, and returns that time in milliseconds. */
async function openLate(signer, terms, seconds) {
  const { network } = client;
  const created = BigInt(Math.floor(Date.now() / 1000) + seconds - 60);
  const frame = { from: signer.address, mint: 'TUSD', actions: ['pay'], nonce: 1n, created, lifetime: 600, ends: created + 3600n };
  await client.waitFor(await client.send(await core.signIntent(network, signer, core.createBudgetIntent(network, { ...frame, ...terms }))), 'settled');
  return Number(created + 60n) * 1000;
}

/** Returns a function that calls a tool for 0.001 TUSD with a key, and the number of the tool's runs. */
function toolFor(owner, signer, { network = net.file, at = seller } = {}) {
  const counts = { runs: 0 };
  const tool = at.tool({ name: 'ask', price: '0.001 TUSD' }, () => ({ content: [{ type: 'text', text: `${++counts.runs}` }] }));
  const payer = createPayer({ ...config, network, signer, from: owner.address, store: createMemoryStore(), dollars: ['TUSD'] });
  const paying = wrapFetchWithPayment(payer.fetch, new x402Client().register(payer.network, payer.scheme));
  const callTool = payer.tools('shop', { request: ({ params: { _meta } }) => tool({ _meta }) }, paying);
  return { counts, call: () => callTool({ name: 'ask' }) };
}

describe('budgets', { concurrency: true }, () => {
  test('x402 calls run through a raise and a lowering, and none fails', bounded, async () => {
    const [signer, key] = [await fundedWallet('owner'), keyOf(1)];
    const budget = { signer, key, period: 'day', payees: [till] };
    await setBudget({ ...budget, maxVolume: '2' });
    const { call, counts } = toolFor(signer, key);

    let isChanging = true;
    let calls = 0;
    const caller = async () => {
      for (let last = false; !last; calls++) {
        last = !isChanging;
        assert.ok(!(await call()).isError);
      }
    };
    const change = async () => {
      await setBudget({ ...budget, maxVolume: '5' });
      await setBudget({ ...budget, maxVolume: '3' });
    };
    await Promise.all([caller(), caller(), change().finally(() => (isChanging = false))]);

    const [{ maxVolume, used }] = await client.sessions(signer.address);
    assert.deepEqual({ maxVolume, used, runs: counts.runs }, { maxVolume: 3_000_000n, used: BigInt(calls) * 1001n, runs: calls });

    await setBudget({ ...budget, maxVolume: 1000n });
    await assert.rejects(call(), /over_budget.* 0 left; it renews at 20/);
    await setBudget({ ...budget, maxVolume: '3', payees: [keyOf(9).address] });
    await assert.rejects(call(), /action_not_allowed/);
    assert.equal(counts.runs, calls);
  });

  test('a reference that is over the budget goes to no other key, and settles once after the renewal', bounded, async () => {
    const [signer, key] = [await fundedWallet('player'), keyOf(2)];
    const renews = await openLate(signer, { key: key.address, maxVolume: 1500n, period: 'minute', payees: 'anyone' }, 10);
    const pay = (reference, by = key) => client.pay({ signer: by, from: signer.address, to: till, mint: 'TUSD', amount: 1000n, reference });

    // On a slow machine a period can end between two payments, so they go on until one is refused.
    let paid = 0;
    const payOn = async () => {
      for (; ; paid++) await client.waitFor(await pay(`stake ${paid}`), 'confirmed');
    };
    await assert.rejects(payOn(), /over_budget/);
    await assert.rejects(pay(`stake ${paid}`, keyOf(3)), { code: core.PARADOX_ERROR__CLIENT__REFERENCE_CONFLICT });

    await until(async () => Date.now() > renews && (await client.sessions(signer.address))[0].used === 0n);
    const { id } = await client.waitFor(await pay(`stake ${paid}`), 'settled');
    assert.equal((await pay(`stake ${paid}`)).id, id);
    assert.equal((await Array.fromAsync(client.payments({ to: till }))).filter(({ from }) => from === signer.address).length, paid + 1);
  });

  test('two workers charge a subscription once, through a new price, a revoke and a new approval', bounded, async () => {
    const signer = await fundedWallet('customer');
    const store = createMemoryStore();
    const workers = [1, 2].map(() => createSubscriptions(createParadoxClient({ ...config, store }), { secret: 'x'.repeat(32), to: till }));
    const [plan, dear] = ['2', '20'].map((amount) => ({ id: 'news', mint: 'TUSD', amount, per: 'month' }));
    const approve = (terms) => setBudget({ signer, ...subscriptionBudget(parseSubscriptionLink(client.network, workers[0].create('customer 7', terms))) });
    const charge = async (terms) => [...new Set((await Promise.all(workers.map((w) => w.charge('customer 7', terms)))).map((c) => c.id ?? c.reason ?? c.state))];

    assert.deepEqual(await charge(plan), ['approval']);
    await approve(plan);
    assert.deepEqual(await charge(dear), ['terms']);
    await approve(dear);
    assert.deepEqual(await charge(dear), ['uncovered']);

    const paid = await charge(plan);
    await client.waitFor(paid[0], 'settled');
    await client.waitFor(await client.revokeSession({ signer, key: (await client.sessions(signer.address))[0] }), 'settled');
    await approve(plan);
    assert.deepEqual([await charge(plan), (await client.sessions(signer.address))[0].used], [paid.slice(0, 1), 0n]);
    assert.equal(paid.length, 1);
  });
});

test('after a raise of the fee, both files pay, and the old one counts a payment at the new fee', bounded, async (t) => {
  const signer = await fundedWallet('stranger');
  const store = createMemoryStore();
  const wish = { signer, to: till, mint: 'TUSD', amount: '1', reference: 'before' };
  const first = await client.waitFor(await createParadoxClient({ ...config, store }).pay(wish), 'settled');

  await net.paradox('testnet', 'amend', '--home', net.home, '--fee-bps', '30', '--notice', '168h');
  let network;
  await until(async () => {
    network = await fetch(`${net.nodes[0]}/network.json`).then(async (answer) => core.parseNetworkFile(await answer.text())).catch(() => undefined);
    return network?.feeBps === 30;
  });

  const updated = createParadoxClient({ ...config, network, store });
  assert.equal((await updated.pay({ ...wish, amount: 1_000_000n })).id, first.id);
  const { id } = await updated.pay({ ...wish, memo: 'order 7', reference: 'after' });
  const found = await client.waitForPayment({ to: till, mint: 'TUSD', amount: '1', reference: 'order 7' });
  assert.deepEqual([found.id, found.intent.fee, client.nodes()[0].banned], [id, 3000n, false]);

  const updatedSeller = await createSeller({ ...config, network, payTo: till, store: createMemorySellerStore() });
  t.after(() => updatedSeller.close());
  const [oldPayer, newPayer] = [toolFor(signer, signer, { at: updatedSeller }), toolFor(signer, signer, { network })];
  assert.ok(!(await oldPayer.call()).isError);
  assert.ok(!(await newPayer.call()).isError);
  assert.deepEqual([oldPayer.counts.runs, newPayer.counts.runs], [1, 1]);
});
