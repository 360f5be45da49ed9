// The standing sessions of docs/spec/vectors/standing.json.
import assert from 'node:assert/strict';
import { test } from 'node:test';

import {
  createBudgetIntent, createKeypairSigner, createSessionIntent, decodeIntent, encodeHex, encodeIntent, intentFromJson, intentText,
  intentToJson, parseIntentText, periodAt, signIntent, verifyIntent,
} from '@phantom-paradox/core';

import { load, networkOfVectors, read, unhex } from './vectors.js';

const path = 'docs/spec/vectors/standing.json';
const vectors = load(path);
const network = networkOfVectors(vectors.network);
const wallet = createKeypairSigner(unhex(vectors.seed));

/** @param {() => unknown} call Returns the code and the field with which it is refused. */
function refusalOf(call) {
  try {
    return call();
  } catch (error) {
    return { code: error.context?.code, field: error.context?.field };
  }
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

    const payees = intent.payees?.toReversed() ?? 'anyone';
    const input = { ...intent, key: intent.to, payees, actions: ['cancel', ...intent.actions], lifetime: Number(intent.expires - intent.created) };
    assert.equal(intentText(network, createBudgetIntent(network, input)), vector.text);
  });
}

test('each broken rule gives its code and its field', () => {
  for (const { name, wire, code, field } of vectors.wire) {
    assert.deepEqual(refusalOf(() => verifyIntent(network, decodeIntent(unhex(wire)))), { code, field }, name);
  }

  // A plain JSON.parse would turn 4.0 into 4.
  const exact = JSON.parse(read(path), (_, value, { source }) => (typeof value === 'number' ? JSON.rawJSON(source) : value));
  for (const { name, json, code, field } of exact.json) {
    assert.deepEqual(refusalOf(() => verifyIntent(network, intentFromJson(network, JSON.stringify(json)))), { code, field }, name);
  }
});

test('a period includes its first second and not its end', () => {
  for (const { period, start, boundaries } of vectors.periods) {
    for (const [index, end] of boundaries.entries()) {
      const want = { index, start: boundaries[index - 1] ?? start, end };
      assert.deepEqual([periodAt(period, start, want.start), periodAt(period, start, end - 1)], [want, want]);
    }
  }
});

test('no term is dropped in silence', () => {
  const intent = parseIntentText(network, vectors.valid[0].text);
  const { ends, period, payees, ...ordinary } = { ...intent, key: intent.to };
  for (const [field, value] of Object.entries({ ends, period, payees })) {
    assert.deepEqual(refusalOf(() => createSessionIntent(network, { ...ordinary, [field]: value })), { code: 'bad_encoding', field });
  }
  for (const wrong of [undefined, [], payees[0]]) {
    assert.deepEqual(refusalOf(() => createBudgetIntent(network, { ...ordinary, ends, payees: wrong })), { code: 'bad_encoding', field: 'payees' });
  }
});
