// Bills and refusals between a payer and a seller whose network files have different fees.
import assert from 'node:assert/strict';
import { test } from 'node:test';

import { createPayIntent, intentId, networkOf, signIntent } from '@phantom-paradox/core';
import { createMemorySellerStore } from '@phantom-paradox/x402';

import { Answer } from '../../client/dist/json.js';
import { fakeClock, file, mint, signerOf } from '../../client/test/fake.js';
import { fileAt } from '../../client/test/standing.js';
import { finalsOf, readFinal } from '../dist/bills.js';
import { AcceptedRates } from '../dist/rates.js';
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
  { why: "a rate that the seller's file lacks", files: [raised, old], ceiling: 100_000n, time: during, due: '60000', want: 114n },
  { why: 'a rate that the seller lacks, and a ceiling that two rates give', files: [raised, old], ceiling: 1000n, time: afterwards, due: '600', want: 1n },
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

/** Returns a node, and a function that gives the verdict of a seller with a file on a rate. */
function shopWith(given) {
  const node = { file: old, clock: fakeClock(), requests: 0 };
  const ask = async (_, read) => (node.requests++, read(new Answer('node', '/api/network', { amendments: node.file.amendments })));
  const link = { settings: { file: given, network: networkOf(given), clock: node.clock }, nodes: { ask }, notice() {} };
  const rates = new AcceptedRates(link);
  const verdict = (bps, expires = during) => rates.check({ amount: 10_000n, fee: BigInt(bps), expires: BigInt(expires) })
    .then(() => 'ok', (error) => error.code ?? 'outage');
  return { node, link, verdict };
}

test('a seller refuses a fee that the network does not take before it claims a run', async () => {
  for (const [ofPayer, ofNode, code] of [[raised, old, 'bad_fee'], [old, raised, 'fee_raised']]) {
    const { node, link } = shopWith(old);
    node.file = ofNode;
    const sale = { ...await ceilingOf(ofPayer, 100_000n, afterwards), request: '' };
    await assert.rejects(new Sales(link, createMemorySellerStore()).begin(sale, { maxTimeoutSeconds: 60 }), { code, message: /paradox network update/ });
  }
});

test('a seller accepts a new rate at once, and learns of an end within a minute', async () => {
  const { node, verdict } = shopWith(old);
  assert.equal(await verdict(10), 'ok');
  node.file = fileAt(5);
  assert.deepEqual([await verdict(5), await verdict(10), await verdict(7)], ['ok', 'ok', 'bad_fee']);

  node.file = raised;
  node.clock.time += 60_000;
  assert.deepEqual([await verdict(10, during + 8001), await verdict(10, during + 8000)], ['fee_raised', 'ok']);
});

test('strangers cause at most one request in two seconds', async () => {
  const { node, verdict } = shopWith(old);
  const began = node.clock.now();
  for (let round = 0; round < 3; round++) {
    assert.deepEqual(new Set(await Promise.all(Array.from({ length: 80 }, (_, k) => verdict(11 + k)))), new Set(['bad_fee']));
  }
  assert.deepEqual([node.requests, node.clock.now() - began], [3, 4000]);
});

test('a node that fails or is behind takes no rate away', async () => {
  const { node, verdict } = shopWith(fileAt(5));
  assert.equal(await verdict(5), 'ok');

  node.file = undefined;
  node.clock.time += 60_000;
  assert.deepEqual([await verdict(5), await verdict(7)], ['ok', 'outage']);
});
