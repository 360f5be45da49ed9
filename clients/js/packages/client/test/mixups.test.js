// Wishes that meet on one nonce stay apart, and lies that take several steps gain nothing.
import assert from 'node:assert/strict';
import { test } from 'node:test';

import { createMemoryStore } from '@phantom-paradox/client';
import { intentToJson } from '@phantom-paradox/core';

import { json, mint, network, problem, signerOf } from './fake.js';
import { world } from './ledger.js';

const alice = signerOf('alice');
const bob = signerOf('bob');
const payment = { signer: alice, to: bob.address, mint: mint.mint, amount: 5n, reference: 'order' };
const pending = { state: 'pending' };
const dropped = { state: 'dropped', dropped: { code: 'expired' } };
const pastExpiry = 1_900_000;

/** Returns an answer in which one nonce is free. */
const onlyFree = (next) => json({ wallet: alice.address, floor: '0', next: `${next}`, taken: '0'.padEnd(1025 - next, '1') });

test('two equal payments that have expired on one nonce are renewed as two', async () => {
  const { client, ledger, clock, paid } = world(0);
  const prizes = ['first', 'second'].map((reference) => ({ ...payment, reference, renew: true }));
  ledger.rests = () => true;
  for (const prize of prizes) {
    ledger.drop((await client.pay(prize)).id, 'expired');
    clock.time += pastExpiry;
  }

  ledger.rests = () => false;
  await Promise.all(prizes.map((prize) => client.pay(prize)));
  assert.equal(paid(alice), 10n);
});

test('a node that offers a nonce twice gets no two references paid by one intent', async () => {
  const { device, liar } = world(0, { says: pending, forwards: true });
  const store = createMemoryStore();
  liar.nonce = () => onlyFree(1);
  const first = await device(store).pay({ ...payment, reference: 'first' });
  const second = await device(store).pay({ ...payment, reference: 'second' });
  assert.notEqual(second.id, first.id);
});

test('a payment keeps its nonce if its earlier signature is reported and then called dropped', async () => {
  const { client, liar, ledger, clock, moved } = world(0, { says: { code: 'no_entry' }, forwards: true });
  await assert.rejects(client.pay(payment), /no_entry/);
  const [[first, signed]] = liar.intents;
  const intent = JSON.parse(intentToJson(network, signed));
  const show = (state) => (id) => (id === first ? json({ id, intent, ...state }) : problem(404, 'not_found'));

  clock.time += pastExpiry;
  liar.lie.says = { code: 'equivocation' };
  liar.nonce = () => onlyFree(1);
  liar.status = show(pending);
  const sent = await client.pay({ ...payment, renew: 'unpaid' });
  liar.status = show(dropped);
  await assert.rejects(client.waitFor(sent, 'settled'), /repeat the same call/);

  liar.handle = (path, init) => ledger.handle(path, init);
  await client.pay({ ...payment, renew: 'unpaid' });
  assert.equal(moved(alice), 5n);
});

test('a payment keeps its nonce however late it is called dropped', async () => {
  const { client, liar, clock, moved } = world(0, { says: pending, shows: dropped, forwards: true });
  const sent = await client.pay(payment);
  clock.time += 3 * pastExpiry;
  await assert.rejects(client.waitFor(sent, 'settled'), /repeat the same call/);
  liar.lie = undefined;
  await client.pay({ ...payment, renew: 'unpaid' });
  assert.equal(moved(alice), 5n);
});

test('an ask leaves the nonce of an expired payment to its repeat', async () => {
  const { client, ledger, clock } = world(0);
  ledger.rests = () => true;
  const sent = await client.pay(payment);
  clock.time += pastExpiry;
  ledger.drop(sent.id, 'expired');

  await client.ask({ signer: alice, item: 'sword', mint: mint.mint, amount: 9n, reference: 'sword' });
  await client.status(sent);
  assert.equal((await client.pay({ ...payment, renew: true })).state, 'pending');
});

for (const [name, lie] of Object.entries({
  pending: { shows: pending },
  'pending, without showing it': { shows: pending, omitsIntent: true },
  'perhaps deleted': { shows: { code: 'not_found', first: 5 } },
})) {
  test(`an expired payment is renewed if one node of four calls it ${name}`, async () => {
    const { client, liar, clock, paid } = world(3, { says: pending, ...lie });
    const prize = { ...payment, signer: signerOf('key'), from: alice.address, reference: 'prize', renew: true };
    const { id } = await client.pay(prize);
    clock.time += pastExpiry;
    liar.ledger.submit = (list) => json({
      results: list.map((i) => (i.expires * 1000n < clock.time ? { code: 'expired' } : liar.ledger.admit(i))),
    });

    liar.lie.forwards = true;
    assert.notEqual((await client.pay(prize)).id, id);
    assert.equal(paid(alice), 5n);
  });
}

test('one node of four that offers only a nonce which is in use stops no payment', async () => {
  const { client, liar, paid } = world(3, { says: pending, shows: pending });
  liar.nonce = () => onlyFree(1);
  await client.pay(payment);
  liar.lie.forwards = true;
  await client.pay({ ...payment, amount: 1n, reference: 'tip' }, { signal: AbortSignal.timeout(60_000) });
  assert.equal(paid(alice) % payment.amount, 1n);
});

test('a call that was refused many times does not take an equal payment for its own', async () => {
  const { client, device, liar, ledger, clock, paid } = world(0, { says: { code: 'no_entry' } });
  const order = { ...payment, lifetime: 1, renew: 'unpaid' };
  await assert.rejects(client.pay(order), /no_entry/);
  clock.time += 1000;
  liar.nonce = () => onlyFree(1);
  await assert.rejects(device().pay(order), /no_entry/);
  const other = [...liar.intents.values()].at(-1);
  for (let k = 0; k < 10; k++) {
    clock.time += 1000;
    await assert.rejects(client.pay(order), /no_entry/);
  }

  ledger.admit(other);
  liar.lie = undefined;
  await client.pay(order);
  assert.equal(paid(alice), 10n);
});

test('a charge that is called foreign is paid if its key has no other outbox', async () => {
  const { client, liar, ledger, moved } = world(0, { says: { ...pending, foreign: true }, forwards: true });
  liar.status = (id) => ledger.status(id);
  const charge = async (reference, soleOutbox) => (await client.charge({ ...payment, reference, soleOutbox })).paid;
  const got = [await charge('first'), await charge('first'), await charge('first', true), await charge('second', true)];
  assert.deepEqual([got, moved(alice)], [[false, false, true, true], 10n]);
});

test('an ask for tokens that is called stalled keeps its nonce', async () => {
  const { client } = world(0, { says: pending, shows: { ...pending, pending: { code: 'ask_taken', stalled: true } } });
  const tokens = { signer: alice, item: network.mints[1].mint, quantity: 5n, mint: mint.mint, amount: 9n, reference: 'tokens' };
  const sent = await client.ask(tokens);
  await assert.rejects(client.waitFor(sent, 'settled'), /stays pending/);
  assert.equal((await client.ask(tokens)).signed.nonce, sent.signed.nonce);
});

test('a payment keeps its nonce if the dial fails after a rate limit or a redirect', async () => {
  for (const status of [429, 307]) {
    const { client, liar, ledger, moved } = world(0, {});
    liar.submit = (list) => {
      ledger.submit(list);
      liar.submit = () => { throw new TypeError('fetch failed', { cause: { code: 'ECONNREFUSED' } }); };
      return new Response('{}', { status, headers: { 'retry-after': '1' } });
    };
    await assert.rejects(client.pay(payment));
    await assert.rejects(client.pay(payment));
    liar.lie = undefined;
    await client.pay(payment);
    assert.equal(moved(alice), 5n);
  }
});

test('a refusal or a drop that is marked foreign decides nothing', async () => {
  for (const says of [{ code: 'equivocation' }, { state: 'dropped' }]) {
    for (const honest of [3, 0]) {
      const { client, liar, paid } = world(honest, { says: { ...says, foreign: true } });
      const prize = { ...payment, reference: 'prize' };
      await client.pay(prize).catch(() => undefined);
      assert.equal(paid(alice), honest ? 5n : 0n);
      liar.lie = undefined;
      await client.pay(prize);
      assert.equal(paid(alice), 5n);
    }
  }
});
