// A second device pays under the nonce of an unpaid reference.
import assert from 'node:assert/strict';
import { test } from 'node:test';

import { createMemoryStore } from '@phantom-paradox/client';
import { PARADOX_ERROR__CLIENT__DROPPED, PARADOX_ERROR__CLIENT__REFERENCE_EXPIRED, PARADOX_ERROR__CLIENT__REFUSED } from '@phantom-paradox/core';

import { mint, signerOf } from './fake.js';
import { World } from './lives/nodes.js';
import { inVirtualTime } from './lives/time.js';

const anna = signerOf('anna');
const rent = { signer: anna, to: signerOf('landlord').address, mint: mint.mint, amount: 150n, memo: 'rent', reference: 'May', lifetime: 60 };

const errorOf = (call) => call.then((result) => assert.fail(`want an error, got ${result.state}`), (error) => error);

// Each way lets another payment take the rent's nonce, and returns the desktop's error.
const ways = {
  async 'a repeat after the expiry' ({ world, desktop, other }) {
    await expire(world, desktop);
    await other();
    await world.pass();
    return [await errorOf(desktop.pay(rent)), PARADOX_ERROR__CLIENT__REFERENCE_EXPIRED];
  },
  async 'a repeat while the other payment is pending' ({ world, desktop, other }) {
    await expire(world, desktop);
    await other();
    return [await errorOf(desktop.pay(rent)), PARADOX_ERROR__CLIENT__REFERENCE_EXPIRED];
  },
  async 'a wait' ({ world, desktop, other }) {
    const sent = await expire(world, desktop);
    await other();
    await world.pass();
    return [await errorOf(desktop.waitFor(sent, 'settled')), PARADOX_ERROR__CLIENT__DROPPED];
  },
  async 'a repeat after a refusal' ({ world, desktop, other }) {
    world.state.hasEntry = false;
    await errorOf(desktop.pay(rent));
    world.state.hasEntry = true;
    await world.pass();
    await other();
    await world.pass();
    return [await errorOf(desktop.pay(rent)), PARADOX_ERROR__CLIENT__REFUSED];
  },
};

async function expire (world, desktop) {
  world.state.hasFunds = false;
  const sent = await desktop.pay(rent);
  await world.pass(200);
  world.state.hasFunds = true;
  return sent;
}

const play = (way, changes) => inVirtualTime(async (clock) => {
  const world = new World(clock, anna.address);
  const desktop = world.client();
  let twin;
  const other = async () => { twin = await world.client().pay({ ...rent, ...changes }); };
  const [error, code] = await way({ world, desktop, other });
  assert.equal(error.code, code, error.message);

  await world.pass(200);
  await desktop.pay({ ...rent, renew: 'unpaid' });
  await world.pass();
  return { message: error.message, twin: twin.id, paid: world.paid('rent') };
});

for (const [name, way] of Object.entries(ways)) {
  test(`${name} names an equal payment, and a renewal still pays`, async () => {
    const { message, twin, paid } = await play(way);
    assert.match(message, new RegExp(`equal payment ${twin}.*only if you owe both`));
    assert.doesNotMatch(message, /renew: /);
    assert.equal(paid, 2);
  });

  test(`${name} advises a renewal beside another payment`, async () => {
    const { message, paid } = await play(way, { memo: 'lunch' });
    assert.match(message, /renew: /);
    assert.equal(paid, 1);
  });
}

test('an equal payment of the same outbox is another debt', () => inVirtualTime(async (clock) => {
  const world = new World(clock, anna.address);
  const store = createMemoryStore();
  await expire(world, world.client(store));
  assert.equal((await world.client(store).pay({ ...rent, reference: 'June' })).signed.nonce, 1n);
  await world.pass();
  assert.match((await errorOf(world.client(store).pay(rent))).message, /renew: true/);
}));
