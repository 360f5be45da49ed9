// Bills and refusals between a payer and a seller whose network files have different fees.
import assert from 'node:assert/strict';
import { test } from 'node:test';

import { createPayIntent, intentId, networkOf, signIntent } from '@phantom-paradox/core';
import { createMemorySellerStore } from '@phantom-paradox/x402';

import { file, mint, signerOf } from '../../client/test/fake.js';
import { fileAt } from '../../client/test/standing.js';
import { finalsOf, readFinal } from '../dist/bills.js';
import { Sales } from '../dist/sales.js';

const [payer, shop] = ['payer', 'shop'].map(signerOf);

// The founders' rate is 10 basis points. After the raise to 19 it is valid for 8,000 seconds.
const [old, raised] = [file, fileAt(19)];
const [during, afterwards] = [file.time, file.time + 9000];

async function ceilingOf(given, amount, created) {
  const network = networkOf(given);
  const terms = { from: payer.address, to: shop.address, mint: mint.mint, amount, nonce: 1n, created: BigInt(created), lifetime: 60 };
  const intent = await signIntent(network, payer, createPayIntent(network, terms));
  return { id: intentId(network, intent), intent };
}

for (const { why, files: [ofPayer, ofSeller], ceiling, time, due, want } of [
  { why: "a payer's older file", files: [old, raised], ceiling: 100_000n, time: during, due: '60000', want: 60n },
  { why: 'two newer files', files: [raised, raised], ceiling: 100_000n, time: during, due: '60000', want: 114n },
  { why: 'a ceiling that both rates give, and an older seller', files: [raised, old], ceiling: 1000n, time: during, due: '600', want: undefined },
  { why: 'a ceiling that both rates give, after the notice', files: [raised, raised], ceiling: 1000n, time: afterwards, due: '600', want: 1n },
]) {
  test(`a bill is paid with ${why}`, async () => {
    const payment = await ceilingOf(ofPayer, ceiling, time);
    const { sig: final } = await signIntent(networkOf(ofPayer), payer, finalsOf(networkOf(ofPayer), payment, due)[0]);
    assert.equal(readFinal(networkOf(ofSeller), { ...payment, final }, due).intent.fee, want);
  });
}

test('a seller refuses a fee that its file does not allow before it asks a node or claims a run', async () => {
  for (const [ofPayer, ofSeller, code] of [[raised, old, 'bad_fee'], [old, raised, 'fee_raised']]) {
    const link = { settings: { network: networkOf(ofSeller) } };
    const sale = { ...await ceilingOf(ofPayer, 100_000n, afterwards), request: '' };
    await assert.rejects(new Sales(link, createMemorySellerStore()).begin(sale, { maxTimeoutSeconds: 60 }), { code, message: /paradox network update/ });
  }
});
