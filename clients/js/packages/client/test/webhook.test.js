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
  for (const { why, headers, body, type, payments } of valid) {
    for (const call of [{ headers, body }, { headers: new Headers(headers), body: Buffer.from(body) }]) {
      const event = await readWebhook({ secret, ...call });
      const got = event.payments.map(({ id, from, to, mint, amount, memo }) => ({ id, from, to, mint, amount, memo }));
      assert.deepEqual([event.type, got], [type, Array(payments).fill({ ...rest, amount: BigInt(base) })], why);
    }
  }
  for (const call of [...invalid, { ...valid[0], why: 'a parsed body', body: JSON.parse(valid[0].body) }]) {
    await assert.rejects(readWebhook({ secret, ...call }), { code: PARADOX_ERROR__CLIENT__INVALID_WEBHOOK }, call.why);
  }
});

test('a payment of a webhook call pays only its request', async () => {
  const [{ pays }] = (await readWebhook({ secret, ...valid[0] })).payments;
  const request = { to: payment.to, mint: payment.mint, amount: payment.amount, reference: payment.memo };
  const changes = [{}, { amount: '50' }, { reference: 'order 8' }, { to: payment.from }, { mint: file.mints[1].mint, amount: 1n }];
  assert.deepEqual(changes.map((change) => pays({ ...request, ...change })), [true, false, false, false, false]);
});
