import assert from 'node:assert/strict';
import { test } from 'node:test';

import { createParadoxClient } from '@phantom-paradox/client';
import { PARADOX_ERROR__CLIENT__INVALID_WEBHOOK } from '@phantom-paradox/core';

import { load } from '../../core/test/vectors.js';
import { fakeClock, file } from './fake.js';

const { secret, now, payment, valid, invalid } = load('clients/testdata/webhook.json');
const { readWebhook } = createParadoxClient({ nodes: ['http://one.test'], network: file, clock: fakeClock(now * 1000) });

test('webhook calls are read as every client reads them', async () => {
  const { base_units: base, ...rest } = payment;
  for (const { why, headers, body, type, payments, shares = 0, unreadable } of valid) {
    for (const call of [{ headers, body }, { headers: new Headers(headers), body: Buffer.from(body) }]) {
      const event = await readWebhook({ secret, ...call });
      const got = event.payments.map(({ id, from, to, mint, amount, memo }) => ({ id, from, to, mint, amount, memo }));
      assert.deepEqual([event.type, got], [type, Array(payments).fill({ ...rest, amount: BigInt(base) })], why);
      assert.deepEqual(event.shares.map(({ to, amount }) => [to, amount]), Array(shares).fill([rest.to, BigInt(base)]), why);
      assert.deepEqual(event.unreadable, unreadable && [payment.id], why);
    }
  }
  for (const call of [...invalid, { ...valid[0], why: 'a parsed body', body: JSON.parse(valid[0].body) }]) {
    await assert.rejects(readWebhook({ secret, ...call }), { code: PARADOX_ERROR__CLIENT__INVALID_WEBHOOK }, call.why);
  }
});

test('a body is hashed once, and not at all if it is too large', async (t) => {
  const hashings = ['sign', 'verify'].map((name) => t.mock.method(crypto.subtle, name).mock);
  const headers = { ...valid[0].headers, 'webhook-signature': Array(16).fill(`v1,${Buffer.alloc(32).toString('base64')}`).join(' ') };
  await assert.rejects(readWebhook({ secret, headers, body: Buffer.alloc(16 << 20) }), /no signature holds/);
  for (const body of [Buffer.alloc((16 << 20) + 1), 'é'.repeat(9 << 20)]) {
    await assert.rejects(readWebhook({ secret, headers, body }), /more than 16 MiB/);
  }
  assert.equal(hashings[0].callCount() + hashings[1].callCount(), 1);
});

test('a payment of a webhook call pays only its request', async () => {
  const [{ pays }] = (await readWebhook({ secret, ...valid[0] })).payments;
  const request = { to: payment.to, mint: payment.mint, amount: payment.amount, reference: payment.memo };
  const changes = [{}, { amount: '50' }, { reference: 'order 8' }, { to: payment.from }, { mint: file.mints[1].mint, amount: 1n }];
  assert.deepEqual(changes.map((change) => pays({ ...request, ...change })), [true, false, false, false, false]);
});
