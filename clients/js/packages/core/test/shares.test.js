// The intents of docs/spec/vectors/shares.json, and the division of prices in splitting.json.
import assert from 'node:assert/strict';
import { test } from 'node:test';

import {
  checkIntent, createAskIntent, createIssueIntent, createKeypairSigner, createPayIntent, decodeIntent, dividePrice,
  divideSale, encodeHex, encodeIntent, intentFromJson, intentText, intentToJson, isParadoxError, networkOf,
  parseIntentText, parseNetworkFile, parseRoyalty, scaleShares, signIntent, totalOf, verifyIntent,
} from '@phantom-paradox/core';

import { load, networkOfVectors, read, unhex } from './vectors.js';

const path = 'docs/spec/vectors/shares.json';
const vectors = load(path);
const network = networkOfVectors(vectors.network);
const wallet = createKeypairSigner(unhex(vectors.seed));

/** @param {() => unknown} call Returns its result, or the code and the field with which it is refused. */
function refusalOf(call) {
  try {
    return call();
  } catch (error) {
    return { code: error.context?.code, field: error.context?.field };
  }
}

/** @param {import('@phantom-paradox/core').Intent} intent Makes it again from what a user would name. */
function remake(intent) {
  const frame = { ...intent, lifetime: Number(intent.expires - intent.created) };
  if (intent.kind === 'issue') return createIssueIntent(network, frame);

  const isRoyalty = ({ to }) => intent.item?.startsWith(`${to}/`);
  const shares = intent.shares.filter((s) => !isRoyalty(s)).map(({ to, amount }) => [to, amount]).toReversed();
  if (intent.kind === 'pay') return createPayIntent(network, { ...frame, amount: totalOf(intent), shares });

  const due = intent.shares.find(isRoyalty)?.amount ?? 0n;
  return createAskIntent(network, { ...frame, shares, royalty: (due * 10_000n + intent.amount - 1n) / intent.amount });
}

for (const vector of vectors.valid) {
  test(`valid: ${vector.name}`, async () => {
    const intent = parseIntentText(network, vector.text);
    for (const [form, { sig, wire, json }] of [[undefined, vector.plain], ['offchain', vector.offchain]]) {
      const signed = decodeIntent(unhex(wire));
      assert.deepEqual(signed, { ...intent, sig, ...(form && { form }) });
      assert.equal(verifyIntent(network, signed), vector.id);
      assert.equal(encodeHex(encodeIntent(signed)), wire);
      assert.equal(intentToJson(network, signed), JSON.stringify(json));
      assert.deepEqual(intentFromJson(network, JSON.stringify(json)), signed);
      assert.equal((await signIntent(network, { ...wallet, form }, intent)).sig, sig);
    }
    assert.equal(intentText(network, remake(intent)), vector.text);
  });
}

test('each broken rule gives its code and its field', () => {
  for (const { name, wire, code, field } of vectors.wire) {
    const check = (signed) => (code === 'bad_fee' ? checkIntent : verifyIntent)(network, signed);
    assert.deepEqual(refusalOf(() => check(decodeIntent(unhex(wire)))), { code, field }, name);
  }

  // A plain JSON.parse would turn 6.0 into 6.
  const keepNumbers = (_, value, { source }) => (typeof value === 'number' ? JSON.rawJSON(source) : value);
  for (const { name, json, code, field } of JSON.parse(read(path), keepNumbers).json) {
    const got = refusalOf(() => verifyIntent(network, intentFromJson(network, JSON.stringify(json))));
    assert.deepEqual(got, { code, field }, name);
  }
});

test('a changed byte of a split is refused, or gives an intent with just those bytes', () => {
  let seed = Number(process.env.SEED ?? 1);
  const draw = (below) => (seed = (seed * 48_271) % 2_147_483_647) % below;
  const change = (bytes) => bytes.with(draw(bytes.length), draw(128));
  const textAgain = (bytes) => Buffer.from(intentText(network, parseIntentText(network, `${Buffer.from(bytes)}`)));
  const codecs = [
    [(v) => unhex(v.plain.wire), (bytes) => encodeIntent(decodeIntent(bytes))],
    [(v) => Buffer.from(v.text), textAgain],
  ];

  for (let round = 0; round < 1500; round++) {
    const [bytesOf, again] = codecs[round % 2];
    const changed = change(bytesOf(vectors.valid[draw(vectors.valid.length)]));
    try {
      assert.equal(encodeHex(again(changed)), encodeHex(changed));
    } catch (error) {
      assert.ok(isParadoxError(error), error);
    }
  }
});

const splitting = load('docs/spec/vectors/splitting.json');
const priced = networkOf(parseNetworkFile(JSON.stringify(load('docs/spec/vectors/network.json').file)));
const { mint, to, payer, issuer } = splitting;
const sale = { from: to, item: `${issuer}/sword`, mint };
const codes = {
  bad_percentage: 'bad_amount', names_payer: 'self_trade', names_issuer: 'ask_mismatch', too_many: 'bad_encoding',
  nothing_left: 'bad_amount',
};

const sharesIn = (list) => list.map((share) => ({ to: share.to, amount: BigInt(share.amount) }));
const partsIn = (list) => list.map((part) => [part.to, part.percent ?? BigInt(part.amount)]);

const divisions = {
  payments: (c) => dividePrice(priced, { to, from: payer, mint, amount: BigInt(c.price), shares: partsIn(c.parts) }),
  asks: (c) =>
    divideSale(priced, { ...sale, amount: BigInt(c.price), shares: partsIn(c.parts), royalty: BigInt(c.royalty) }),
  prices: (c) => {
    const others = sharesIn(c.old_shares).filter((share) => share.to !== issuer);
    const shares = scaleShares(others, BigInt(c.old_price), BigInt(c.price));
    return divideSale(priced, { ...sale, amount: BigInt(c.price), shares, royalty: BigInt(c.royalty) });
  },
};

for (const [name, divide] of Object.entries(divisions)) {
  test(`${name} are divided as the vectors have them`, () => {
    for (const c of splitting[name]) {
      const want = c.error
        ? { code: codes[c.error], field: 'shares' }
        : { price: BigInt(c.price), rest: BigInt(c.rest), shares: sharesIn(c.shares) };
      assert.deepEqual(refusalOf(() => divide(c)), want, c.why);
    }
  });
}

test('shares of another shape are refused, and never ignored', () => {
  const payment = { to, mint, amount: '10' };
  const ofIntent = [{ to: issuer, amount: 1n }];
  for (const shares of [ofIntent, new Map([[issuer, '10%']]), '10%', 5, { [issuer]: undefined }, { bob: '1' }]) {
    assert.throws(() => dividePrice(priced, { ...payment, shares }), isParadoxError, String(shares));
  }
});

test('a royalty is a percentage of at most 25', () => {
  assert.deepEqual(['5%', '0.01%', '25%', '0%', 250n, undefined].map(parseRoyalty), [500n, 1n, 2500n, 0n, 250n, 0n]);
  for (const wrong of ['25.01%', '5', 5, 0.05, '', -1n, 2501n]) {
    assert.equal(refusalOf(() => parseRoyalty(wrong)).field, 'royalty', String(wrong));
  }
});
