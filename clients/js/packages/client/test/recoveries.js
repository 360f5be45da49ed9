// What a subscription needs of each kind of outbox. A scenario gets a function that makes an empty one.
import assert from 'node:assert/strict';

import * as core from '@phantom-paradox/core';

import { json, network } from './fake.js';
import { plan, platform, secret, setup, sharedPlan, shop, stranger } from './merchant.js';

const conflict = { code: core.PARADOX_ERROR__CLIENT__REFERENCE_CONFLICT };
const incomplete = { code: core.PARADOX_ERROR__CLIENT__HISTORY_INCOMPLETE };

/** Returns a world in which `stale` has the payment for January, and lacks the one from 20 February to 20 March. */
async function restored(storeOf) {
  const world = setup(storeOf());
  const { approve, charge, worker, moveTo } = world;
  const stale = worker(undefined, storeOf());
  await approve({ ...plan, amount: '50' }); // The limit alone would allow more payments.
  await charge();
  await stale.charge('customer 7', plan);
  moveTo('2027-02-20T00:00:00');
  await charge();

  moveTo('2027-03-05T00:00:00'); // The key has spent nothing in this period.
  const ids = world.ledger.settled('pay').map((intent) => core.intentId(network, intent));
  return { ...world, stale, id: ids[1], merchants: [stale, worker(undefined, storeOf())] };
}

/** Makes a ledger forget the nonces of session keys, as the network does some time after a revoke. */
function forgetNonces(ledger) {
  for (const slot of [...ledger.holders.keys()].filter((name) => name.split(' ')[0] !== name.split(' ')[1])) {
    ledger.holders.delete(slot);
  }
}

const twoMonths = ['10 01-01 02-01', '10 02-20 03-20'];

/** @type {Record<string, (storeOf: () => object) => Promise<void>>} */
export const outboxScenarios = {
  async 'a reference stands for one key, one payee and one product'(storeOf) {
    const { approve, charge, worker, store, device } = setup(storeOf());
    await approve();
    await charge({ ...plan, id: undefined, label: 'Zoë\'s "news"' });

    const named = { ...plan, id: 'Zoë\'s "news"', label: 'Another label' };
    await assert.rejects(charge({ ...named, id: undefined }), conflict);
    await assert.rejects(worker(undefined, store, { to: stranger.address }).charge('customer 7', named), conflict);
    await assert.rejects(worker(undefined, store, { secret: `${secret}!` }).charge('customer 7', named), conflict);
    assert.equal(await charge({ ...named, amount: '50', per: 'week' }), 'paid 10000000 2027-02-01');
    assert.equal((await device(store).outbox()).length, 1, 'the outbox must list only the payment');
  },

  async 'of two products that are charged at once, one gets the reference'(storeOf) {
    const { approve, worker, books } = setup(storeOf());
    await approve();
    const answers = await Promise.allSettled(['news', 'films'].map((id) => worker().charge('customer 7', { ...plan, id })));
    const got = answers.map(({ value, reason }) => value?.state ?? reason.code).sort();
    assert.deepEqual([got, books()], [[conflict.code, 'paid'], ['10 01-01 02-01']]);
  },

  async 'two workers with different shares pay once, and both report that payment'(storeOf) {
    const { approve, worker, ledger } = setup(storeOf());
    await approve({ ...sharedPlan, amount: '50' });
    const plans = [sharedPlan, { ...plan, amount: '12', shares: { [platform.address]: '3' } }]; // Both leave 9.
    const answers = await Promise.all(plans.map((terms) => worker().charge('customer 7', terms)));
    const paid = ledger.settled('pay').map(({ shares }) => shares);
    assert.deepEqual(answers.map(({ shares }) => [shares]), [paid, paid]);
  },

  async 'a lost outbox finds the paid time, and goes on'(storeOf) {
    const { merchants: [, lost], id, moveTo, books, ledger } = await restored(storeOf);
    assert.equal((await lost.charge('customer 7', plan)).id, id);
    await assert.rejects(lost.charge('customer 7', { ...plan, id: 'films' }), conflict);

    ledger.requests.length = 0;
    assert.deepEqual([(await lost.charge('customer 7', plan)).id, ledger.requests], [id, []]);
    moveTo('2027-03-20T01:00:00');
    await lost.charge('customer 7', plan);
    assert.deepEqual(books(), [...twoMonths, '10 03-20 04-20']);
  },

  async 'a lost outbox and a backup find a split, also once its share is removed'(storeOf) {
    const { approve, charge, worker, moveTo, books } = setup(storeOf());
    const empty = storeOf();
    const [stale, lost] = [worker(undefined, storeOf()), worker(undefined, empty)];
    await approve(sharedPlan);
    await charge(sharedPlan);
    await stale.charge('customer 7', sharedPlan);
    moveTo('2027-02-20T00:00:00');
    const want = await worker().charge('customer 7', sharedPlan);

    moveTo('2027-03-05T00:00:00'); // The key has spent nothing in this period.
    const swapped = worker(undefined, empty, { to: platform.address });
    await assert.rejects(swapped.charge('customer 7', { ...plan, shares: { [shop.address]: '90%' } }), conflict);
    await approve();
    assert.deepEqual([await stale.charge('customer 7', plan), await lost.charge('customer 7', plan)], [want, want]);

    moveTo('2027-03-20T01:00:00');
    await lost.charge('customer 7', plan);
    assert.deepEqual(books(), ['9+1 01-01 02-01', '9+1 02-20 03-20', '10 03-20 04-20']);
  },

  async 'a backup finds the payment that it lacks, also where older heights are deleted'(storeOf) {
    const { stale, id, books, ledger } = await restored(storeOf);
    ledger.first = ledger.height;
    assert.deepEqual([(await stale.charge('customer 7', plan)).id, books()], [id, twoMonths]);
  },

  async 'a customer who has cancelled, or has returned, keeps the paid time'(storeOf) {
    for (const returns of [false, true]) {
      const { merchants, id, revoke, approve, books } = await restored(storeOf);
      await revoke();
      await (returns && approve());
      for (const merchant of merchants) {
        assert.deepEqual([(await merchant.charge('customer 7', plan)).id, books()], [id, twoMonths]);
      }
    }
  },

  async 'a backup finds a payment that has reused a forgotten nonce'(storeOf) {
    const { approve, revoke, charge, worker, moveTo, books, ledger } = setup(storeOf());
    const stale = worker(undefined, storeOf());
    await approve();
    await charge();
    await stale.charge('customer 7', plan);
    await revoke();

    moveTo('2027-04-01T00:00:00');
    forgetNonces(ledger);
    await approve();
    moveTo('2027-04-20T00:00:00');
    const { id } = await worker(undefined, storeOf()).charge('customer 7', plan);
    moveTo('2027-05-05T00:00:00');
    assert.deepEqual(ledger.settled('pay').map(({ nonce }) => nonce), [1n, 1n]);
    assert.deepEqual([(await stale.charge('customer 7', plan)).id, books()], [id, ['10 01-01 02-01', '10 04-20 05-20']]);
  },

  async 'a payment that has not settled is followed, and not made again'(storeOf) {
    for (const state of ['pending', 'accepted']) {
      const { approve, worker, books, ledger } = setup(storeOf());
      await approve({ ...plan, amount: '50' });
      Object.assign(ledger, { outage: 'after', rests: () => true });
      await assert.rejects(worker().charge('customer 7', plan));

      const id = [...ledger.intents.keys()].at(-1);
      const status = ledger.status.bind(ledger);
      let looks = 0;
      Object.assign(ledger, { outage: undefined, rests: () => false });
      ledger.status = (asked) => (asked === id && ++looks === 4 && ledger.settle(id), status(asked));
      await (state === 'accepted' && ledger.accept(id, ledger.height + 1));
      const answer = await worker(undefined, storeOf()).charge('customer 7', plan);
      assert.deepEqual([answer.id, ledger.intents.size, books().length <= 1], [id, 2, true], state);
    }
  },

  async 'a node that is behind, lacks heights or lies causes an error, and no payment'(storeOf) {
    const { merchants, id, books, ledger } = await restored(storeOf);
    const [history, status] = [ledger.history.bind(ledger), ledger.status.bind(ledger)];
    const hiding = (key, query) => {
      const page = history(key, query);
      return { ...page, history: page.history.filter((row) => row.id !== id) };
    };
    const lacking = (key, query) => ({ ...hiding(key, query), first: ledger.height + 1 });
    const faults = [
      [{ isBehind: true }, /not_ready/],
      [{ history: lacking }, incomplete],
      [{ history: hiding }, /does not explain the nonce/],
      [{ status: (asked) => (asked === id ? json({ id, state: 'dropped' }) : status(asked)) }, /does not prove/],
    ];

    for (const [fault, want] of faults) {
      Object.assign(ledger, { isBehind: false, history, status }, fault);
      for (const merchant of merchants) {
        await assert.rejects(merchant.charge('customer 7', plan), want);
      }
    }
    assert.deepEqual(books(), twoMonths);
  },

  async 'deleted heights stop no customer whose payments the outbox has'(storeOf) {
    const { approve, revoke, charge, moveTo, books, ledger } = setup(storeOf());
    await approve(plan, stranger).then(() => (ledger.first = ledger.height + 1));
    await approve();
    await charge();
    await revoke();

    moveTo('2027-02-10T00:00:00');
    await approve(plan, stranger);
    ledger.first = ledger.height + 1;
    assert.equal(await charge(), 'ended');
    await approve();
    await charge();
    assert.deepEqual(books(), ['10 01-01 02-01', '10 02-10 03-10']);
  },
};
