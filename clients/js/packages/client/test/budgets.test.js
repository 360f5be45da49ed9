// Standing sessions in the client: what setBudget signs, and what no other call may do to one.
import assert from 'node:assert/strict';
import { test } from 'node:test';

import { createMemoryStore } from '@phantom-paradox/client';
import * as core from '@phantom-paradox/core';

import { mint, signerOf } from './fake.js';
import { standingWorld } from './standing.js';

const [owner, key, spare, shop] = ['owner', 'key', 'spare', 'shop'].map(signerOf);
const budget = { signer: owner, key, mint: mint.symbol, maxVolume: 1000n, period: 'day', payees: [shop.address] };
const opening = { signer: owner, key, mint: mint.symbol, maxVolume: 1000n, actions: ['pay'] };
const payment = { signer: key, from: owner.address, to: shop.address, mint: mint.symbol, amount: 600n };
const day = 86_400;

/** @type {(code: string, field?: string) => (error: any) => true} */
const refusedAs = (code, field) => (error) => {
  assert.deepEqual([error.context?.code, field && error.context?.field], [code, field], error.stack);
  return true;
};

test('a budget opens, and new terms replace it with what it has spent', async () => {
  const { client, clock } = standingWorld();
  const { signed: first } = await client.setBudget(budget);
  assert.deepEqual([first.expires - first.created, first.ends - first.created, first.replaces], [600n, BigInt(366 * day), undefined]);
  await client.pay({ ...payment, reference: 'one' });

  clock.time += 5000;
  const { signed: second } = await client.setBudget({ ...budget, maxVolume: 500n, payees: 'anyone' });
  assert.deepEqual([second.replaces, second.ends, second.payees], [first.nonce, first.ends, undefined]);

  const start = Number(first.created);
  const listed = (await client.sessions(owner.address)).map(({ maxVolume, used, standing }) => ({ maxVolume, used, standing }));
  assert.deepEqual(listed, [{ maxVolume: 500n, used: 600n, standing: { nonce: second.nonce, payees: [], period: 'day', start, renews: start + day } }]);
});

test('a change keeps the end, and the same terms then extend it', async () => {
  const { client } = standingWorld();
  const endOf = async (terms) => (await client.setBudget({ ...budget, ...terms })).signed.ends;
  const { signed: { ends, created } } = await client.setBudget({ ...budget, lifetime: 2 * day });

  assert.equal(await endOf({ maxVolume: 2n }), ends, 'a lower limit');
  assert.equal(await endOf({ maxVolume: 2n, payees: 'anyone' }), ends, 'other payees');
  const wide = { maxVolume: 2n, payees: 'anyone', actions: ['pay', 'buy'] };
  assert.equal(await endOf(wide), ends, 'other actions');
  assert.equal(await endOf(wide), created + BigInt(366 * day), 'the same terms');
});

for (const failure of ['a lost answer', 'an aborted wait']) {
  test(`the repeat of a change continues it after ${failure}`, async () => {
    const { client, ledger, clock } = standingWorld();
    const { signed: { ends, created } } = await client.setBudget({ ...budget, lifetime: 2 * day });
    const lower = () => client.setBudget({ ...budget, maxVolume: 2n });

    if (failure === 'a lost answer') {
      ledger.outage = 'after';
      await assert.rejects(lower(), { code: core.PARADOX_ERROR__CLIENT__UNCERTAIN });
      ledger.outage = undefined;
    } else {
      await assert.rejects(client.waitForSession((await lower()).id, { signal: AbortSignal.abort() }));
    }

    clock.time += 3000;
    assert.deepEqual([(await lower()).signed.ends, ledger.intents.size], [ends, 2]);
    assert.equal((await lower()).signed.ends, created + BigInt(366 * day), 'the same terms after the success');
  });
}

test('the same terms extend a new budget, a subscription extends any, and a node cannot exceed that', async () => {
  const { client, ledger } = standingWorld();
  const endOf = async (terms) => (await client.setBudget({ ...budget, period: 'week', ...terms })).signed.ends;
  const longest = (await endOf({ lifetime: 2 * day })) + BigInt(362 * day);
  assert.equal(await endOf({}), longest, 'the same terms');

  await endOf({ lifetime: day });
  assert.equal(await endOf({ maxVolume: 3n, subscription: true }), longest - 1n, 'an approval');

  ledger.sessions[0].expires = 2 ** 35;
  assert.equal(await endOf({ maxVolume: 2n }), longest, 'an end that is lied');
});

test('a change does not let a buyer pay by default', async () => {
  const { client } = standingWorld();
  await client.setBudget({ ...budget, payees: 'anyone', actions: ['buy'] });
  const lower = client.setBudget({ ...budget, payees: 'anyone', maxVolume: 1n });
  await assert.rejects(lower, refusedAs('bad_encoding', 'actions'));
});

test('setBudget signs nothing beside a session that it cannot replace, or that its caller has not seen', async () => {
  const { client, ledger } = standingWorld();
  await client.openSession({ ...opening, key: spare });
  await client.setBudget(budget);

  await assert.rejects(client.setBudget({ ...budget, key: spare }), refusedAs('session_exists', 'to'));
  await assert.rejects(client.setBudget({ ...budget, period: 'week' }), refusedAs('session_exists', 'period'));
  await assert.rejects(client.setBudget({ ...budget, replaces: null }), refusedAs('session_exists', 'replaces'));
  await assert.rejects(client.openSession(opening), refusedAs('session_exists', 'to'));
  assert.equal(ledger.requests.filter((path) => path === '/api/intents').length, 2);
});

test('a repeat of a pending or unanswered budget is the same intent', async () => {
  const { client, ledger, clock } = standingWorld();
  ledger.outage = 'after';
  await assert.rejects(client.setBudget(budget), { code: core.PARADOX_ERROR__CLIENT__UNCERTAIN });
  ledger.outage = undefined;
  clock.time += 3000;
  await client.setBudget(budget);

  ledger.rests = () => true;
  const raise = await client.setBudget({ ...budget, maxVolume: 2000n });
  clock.time += 3000;
  assert.equal((await client.setBudget({ ...budget, maxVolume: 2000n })).id, raise.id);
  assert.equal(ledger.intents.size, 2);
});

test('a term that a call would not enforce stops it', async () => {
  const { client, ledger } = standingWorld();
  for (const [name, value] of Object.entries({ period: 'day', payees: [shop.address], per: 'day', to: shop.address })) {
    const session = { key, maxVolume: 1000n, [name]: value };
    await assert.rejects(client.openSession({ ...opening, [name]: value }), refusedAs('bad_encoding', name));
    await assert.rejects(client.ensureCanPay({ signer: owner, mint: mint.symbol, amount: 1n, session }), refusedAs('bad_encoding', name));
  }
  await assert.rejects(client.setBudget({ ...budget, period: undefined, per: 'day' }), refusedAs('bad_encoding', 'per'));
  await assert.rejects(client.setBudget({ ...budget, payees: undefined }), refusedAs('bad_encoding', 'payees'));
  assert.equal(ledger.intents.size, 0);
});

test('every opening can cancel, and one that could not is still the same wish', async () => {
  const { client, ledger, clock, device } = standingWorld();
  assert.deepEqual((await client.openSession({ ...opening, key: spare })).signed.actions, ['cancel', 'pay']);

  // A release that added no cancel has stored this opening, and has not had an answer.
  const created = BigInt(clock.now() / 1000);
  const old = await core.signIntent(client.network, owner, core.createSessionIntent(client.network, { ...opening, key: key.address, from: owner.address, nonce: 7n, created }));
  const store = createMemoryStore();
  const attempt = { id: core.intentId(client.network, old), text: core.intentText(client.network, old), sig: old.sig };
  await store.set({ reference: 'lost', wish: 'session []', named: false, known: false, ...attempt });
  ledger.admit(old);
  assert.equal((await device(store).openSession(opening)).id, attempt.id);
});

test('a spent budget is revoked neither for a 17th session nor by ensureCanPay', async () => {
  const { client, ledger } = standingWorld();
  await client.setBudget({ ...budget, maxVolume: 600n });
  await client.pay({ ...payment, reference: 'all' });
  for (let k = 0; k < 16; k++) await client.openSession({ ...opening, key: signerOf(`game ${k}`) });

  const wish = { signer: owner, mint: mint.symbol, amount: 600n, session: { key, maxVolume: 5000n } };
  await assert.rejects(client.ensureCanPay(wish), { code: core.PARADOX_ERROR__CLIENT__CANNOT_PAY, message: /wait until 2027-01-02.*setBudget/ });
  assert.deepEqual([ledger.settled('revoke'), ledger.settled('session').length], [[], 17]);
});

test('a spent key is not revoked for a 17th session while a budget is pending for it', async () => {
  const { client, ledger } = standingWorld();
  for (let k = 0; k < 15; k++) await client.openSession({ ...opening, key: signerOf(`game ${k}`) });
  await client.openSession({ ...opening, maxVolume: 600n });
  await client.pay({ ...payment, reference: 'all' });
  ledger.rests = (intent) => intent.ends !== undefined;
  await client.setBudget(budget);

  await client.openSession({ ...opening, key: spare });
  assert.deepEqual([ledger.settled('revoke'), ledger.settled('cancel')], [[], []]);
});

test('a reference that is over the budget goes to no other key, and settles once after the renewal', async () => {
  const { client, ledger, clock } = standingWorld();
  await client.setBudget({ ...budget, period: 'minute' });
  await client.openSession({ ...opening, key: spare });
  await client.pay({ ...payment, reference: 'one' });

  await assert.rejects(client.pay({ ...payment, reference: 'two' }), refusedAs('over_budget'));
  assert.equal((await client.charge({ ...payment, reference: 'three' })).final, false);
  for (const call of [client.pay({ ...payment, signer: spare, reference: 'two' }), client.charge({ ...payment, signer: spare, reference: 'three' })]) {
    await assert.rejects(call, { code: core.PARADOX_ERROR__CLIENT__REFERENCE_CONFLICT });
  }

  clock.time += 60_000;
  await client.pay({ ...payment, reference: 'two' });
  await client.pay({ ...payment, reference: 'two' });
  assert.deepEqual(ledger.settled('pay').map(({ signer }) => signer), [key.address, key.address]);
});
