// Bids at real nodes are tested in node/bids_test.go, for this client and for Go's.
import assert from 'node:assert/strict';
import { test } from 'node:test';

import { createParadoxClient } from '@phantom-paradox/client';
import { PARADOX_ERROR__CLIENT__BID, intentText, parseIntentText, textId, verifyIntent } from '@phantom-paradox/core';

import { load } from '../../core/test/vectors.js';
import { signerOf } from './fake.js';

const { valid, invalid } = load('docs/spec/vectors/bids.json');
const client = createParadoxClient({
  network: JSON.stringify(load('docs/spec/vectors/network.json').file), nodes: ['https://node.example'], fetch: () => assert.fail('a node was asked'),
});
const refusal = { code: PARADOX_ERROR__CLIENT__BID };
const idOf = (text) => textId(new TextEncoder().encode(text));

test('lots and bids are read as the vectors have them', () => {
  for (const { why, link, lot, lot_text: text, asks, buys } of valid) {
    const bid = client.readBid(link);
    assert.deepEqual(bid.buys.map((buy) => [intentText(client.network, buy), buy.ask]), buys.map((buy, k) => [buy, idOf(asks[k])]), why);
    assert.equal(verifyIntent(client.network, bid.buys[0]), bid.id, why);
    assert.deepEqual([bid.lot, bid.lot?.id], [lot && client.readLot(lot), lot && idOf(text)], why);
    assert.throws(() => parseIntentText(client.network, text));
  }
  for (const { why, link } of invalid) {
    assert.throws(() => client.readBid(link), refusal, why);
  }
});

test('a lot that is cut short says so', () => {
  const { lot } = valid[0];
  for (let end = lot.indexOf('network='); end < lot.length - 2; end++) {
    assert.throws(() => client.readLot(lot.slice(0, end)), /cut short|is damaged/, lot.slice(0, end));
  }
});

test('a link that is cut or altered is refused', () => {
  const stride = 7;
  for (const [link, read] of [[valid[0].lot, client.readLot], [valid[2].link, client.readBid]]) {
    for (let at = link.indexOf('#') + (Number(process.env.SEED ?? 1) % stride); at < link.length; at += stride) {
      assert.throws(() => read(link.slice(0, at)), refusal);
      assert.throws(() => read(link.slice(0, at) + String.fromCharCode(link.charCodeAt(at) ^ 1) + link.slice(at + 1)), refusal);
    }
  }
});

test('only the link of an object counts, and no member is silently ignored', async () => {
  const bid = client.readBid(valid[0].link);
  const signer = signerOf('ann');
  assert.deepEqual(client.readBid({ ...bid, amount: 1n }), bid);
  assert.throws(() => client.readBid(undefined), refusal);
  await assert.rejects(client.bid({ signer, lot: bid.lot, amount: '3', mint: 'other' }), /it sets the item, the mint/);
  await assert.rejects(client.openLot({ signer, item: 'axe', mint: bid.mint, least: '1', steps: '1', duration: 60 }), /use step/);
  await assert.rejects(client.closeLot({ signer, lot: bid.lot, bids: bid.link }), /must be a list/);
  await assert.rejects(client.closeLot({ signer, lot: bid.lot, bids: [bid] }), /only the seller/);
  await assert.rejects(client.withdrawBid({ signer, bid }), /which has signed the bid/);
});
