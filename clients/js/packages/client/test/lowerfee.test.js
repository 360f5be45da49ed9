// A client whose nodes report a lower rate of the fee than its file, which has 10 basis points.
import assert from 'node:assert/strict';
import { test } from 'node:test';

import { createMemoryStore, createParadoxClient } from '@phantom-paradox/client';
import { PARADOX_ERROR__CLIENT__UNCERTAIN } from '@phantom-paradox/core';

import { reportRate } from './fees.js';
import { fakeClock, fakeNodes, file, mint, signerOf } from './fake.js';
import { standingWorld } from './standing.js';

const wish = { signer: signerOf('ann'), to: signerOf('shop').address, mint: mint.symbol, amount: '1' };

for (const [rates, want] of [
  [[5], 500n], [[0], undefined], [[30], 1000n], [[-1], 1000n], [['5'], 1000n], [[0.5], 1000n],
  [[5, 5], 500n], [[0, 10], 1000n], [[0, null], 1000n], [[5, 5, 0], 500n],
]) {
  test(`nodes that report ${JSON.stringify(rates)} get the fee ${want}`, async () => {
    const clock = fakeClock();
    const names = rates.map((_, k) => `n${k}`);
    const world = fakeNodes(names, clock);
    rates.forEach((rate, k) => reportRate(world[names[k]], rate));
    rates.forEach((rate, k) => rate === null && (world[names[k]].handle = () => Promise.reject(new TypeError('it is down'))));

    const client = createParadoxClient({ network: file, nodes: world.addresses, fetch: world.fetch, clock, store: createMemoryStore() });
    assert.equal((await client.pay({ ...wish, reference: 'order' })).signed.fee, want);
  });
}

test('payments share one request for the rate, and a running client learns of a cut', async () => {
  const { ledger, client, clock } = standingWorld();
  ledger.rests = () => true;
  let requests = 0;
  const fees = [];
  for (const rate of [10, 5]) {
    reportRate(ledger, rate, () => requests++);
    for (const k of [1, 2, 3]) fees.push((await client.pay({ ...wish, reference: `order ${rate} ${k}` })).signed.fee);
    clock.time += 600_000;
  }
  assert.deepEqual([fees, requests], [[1000n, 1000n, 1000n, 500n, 500n, 500n], 2]);
});

test('the fee of a payment with shares is on its whole price', async () => {
  const { ledger, device } = standingWorld();
  reportRate(ledger, 5);
  const client = device(createMemoryStore(), { ...file, amendments: [{ height: 1, time: file.time, version: 5 }], version: 5, founding: file });
  assert.equal((await client.pay({ ...wish, shares: { [signerOf('platform').address]: '10%' }, reference: 'order' })).signed.fee, 500n);
});

for (const failure of ['the wallet declines', 'the node goes down']) {
  test(`a payment whose lower fee is refused is uncertain if ${failure} before its second signature`, async () => {
    const { ledger, client } = standingWorld();
    reportRate(ledger, 5);

    const kept = [];
    const { admit, handle } = ledger;
    ledger.admit = (intent) => kept.push(intent) && { code: 'bad_fee' };
    const isDown = () => kept.length > 0 && failure === 'the node goes down';
    ledger.handle = (...request) => (isDown() ? Promise.reject(new TypeError('it is down')) : handle.apply(ledger, request));
    const sign = (request) => (kept.length > 0 ? Promise.reject(new Error('declined')) : wish.signer.sign(request));
    const pay = () => client.pay({ ...wish, signer: { address: wish.signer.address, sign }, reference: 'order' });
    await assert.rejects(pay(), { code: PARADOX_ERROR__CLIENT__UNCERTAIN });

    Object.assign(ledger, { admit, handle });
    ledger.submit(kept);
    assert.deepEqual([(await pay()).signed.fee, ledger.settled('pay').length], [500n, 1]);
  });
}
