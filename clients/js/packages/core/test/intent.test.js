// The golden vectors of package intent: intent/testdata and docs/spec/vectors/intent.json.
import assert from 'node:assert/strict';
import { test } from 'node:test';

import {
  PARADOX_ERROR__INTENT__INVALID, checkIntent, createKeypairSigner, decodeIntent, decodeIntentList, encodeHex, encodeIntent, encodeIntentList, intentFromJson, intentId,
  intentText, intentToJson, isParadoxError, keyFromBytes, parseIntentText, signIntent, signingKey, verifyIntent, verifySignature,
} from '@phantom-paradox/core';

import { load, networkOfVectors, read, unhex } from './vectors.js';

const vectors = load('intent/testdata/intents.json');
const network = networkOfVectors(vectors.network);
const spec = load('docs/spec/vectors/intent.json');

/** Everything that can be told of wire bytes without state. */
const judge = (wire, n) => {
  checkIntent(n, decodeIntent(wire));
  return verifyIntent(n, decodeIntent(wire));
};

const refuses = (code, field) => (error) => {
  assert.ok(isParadoxError(error, PARADOX_ERROR__INTENT__INVALID), `want error ${PARADOX_ERROR__INTENT__INVALID}, got ${error?.stack}`);
  assert.equal(error.context.code, code, error.message);
  if (field !== undefined) assert.equal(error.context.field, field, error.message);
  assert.notEqual(error.context.detail, '', 'the error tells a person nothing');
  return true;
};

test('the vectors are those that Go has', () => {
  assert.ok(vectors.valid.length >= 13, `want at least 13 valid vectors, got ${vectors.valid.length}`);
  assert.ok(vectors.invalid.length >= 53, `want at least 53 invalid vectors, got ${vectors.invalid.length}`);
  assert.ok(spec.wire.length >= 38 && spec.json.length >= 26, `got ${spec.wire.length} and ${spec.json.length} refusals`);
});

for (const v of vectors.valid) {
  test(`valid: ${v.name}`, async () => {
    const signed = decodeIntent(unhex(v.wire));
    assert.equal(encodeHex(encodeIntent(signed)), v.wire);
    assert.equal(intentText(network, signed), v.text);
    assert.equal(intentId(network, signed), v.id);
    assert.equal(judge(unhex(v.wire), network), v.id);
    assert.equal(signed.sig, v.sig);

    const json = JSON.stringify(v.json);
    assert.equal(intentToJson(network, signed), json);
    assert.deepEqual(intentFromJson(network, json), signed);

    const { sig, ...intent } = signed;
    assert.deepEqual(parseIntentText(network, v.text), intent);
    const { seed } = vectors.keys.find((k) => k.public === signingKey(signed));
    assert.equal((await signIntent(network, createKeypairSigner(unhex(seed)), intent)).sig, v.sig);
  });
}

for (const v of vectors.invalid) {
  if (v.name === 'cofactor needed') {
    test('a client accepts what only a node of version 2 refuses', () => assert.match(judge(unhex(v.wire), network), /^bafkrei/));
    continue;
  }
  test(`invalid: ${v.name}`, () => assert.throws(() => judge(unhex(v.wire), network), refuses(v.code)));
}

test('the list of the valid vectors', () => {
  const list = vectors.valid.map((v) => decodeIntent(unhex(v.wire)));
  assert.equal(encodeHex(encodeIntentList(list)), spec.list);
  assert.deepEqual(decodeIntentList(unhex(spec.list)), list);
});

for (const c of spec.wire) {
  test(`refused on the wire: ${c.name}`, () => assert.throws(() => judge(unhex(c.wire), networkOfVectors(spec.network)), refuses(c.code, c.field ?? '')));
}

test('refused as JSON', async (t) => {
  // JSON.parse would lose 1e9 and 1763800000.0, so the cases are cut out of the file.
  const file = read('docs/spec/vectors/intent.json');
  const cases = file.slice(file.indexOf('\n "json": [')).split('\n  {\n').slice(1);
  assert.equal(cases.length, spec.json.length);
  for (const [k, c] of spec.json.entries()) {
    const [, json] = /"json": (\{[^]*?\n {3}\})/.exec(cases[k]);
    await t.test(c.name, () => assert.throws(() => intentFromJson(networkOfVectors(spec.json_net), json), refuses(c.code, c.field ?? '')));
  }
});

test('JSON that is no intent', () => {
  const good = JSON.stringify(vectors.valid[0].json);
  for (const s of ['', '{', '[]', 'null', `${good}{}`, good.replace('{', '{"nonce":"7",'), good.replace('"v":1', '"v":01'), good.replace('}', ',}')]) {
    assert.throws(() => intentFromJson(network, s), refuses('bad_encoding'), s.slice(0, 40));
  }
  assert.throws(() => intentFromJson(network, ' '.repeat(8193)), refuses('too_large'));
});

test('JSON takes base64 and no version', () => {
  const { v, ...members } = vectors.valid[0].json;
  const signed = decodeIntent(unhex(vectors.valid[0].wire));
  const wire = unhex(vectors.valid[0].wire);
  const at = encodeHex(wire).indexOf(encodeHex(Uint8Array.of(0x63, 0x73, 0x69, 0x67, 0x58, 0x40))) / 2 + 6;
  members.sig = Buffer.from(wire.slice(at, at + 64)).toString('base64');
  assert.deepEqual(intentFromJson(network, JSON.stringify(members)), signed);
});

test('bounds of lists', () => {
  const wire = unhex(vectors.valid[0].wire);
  const signed = decodeIntent(wire);
  assert.equal(decodeIntentList(encodeIntentList(Array(256).fill(signed))).length, 256);
  assert.throws(() => decodeIntentList(encodeIntentList(Array(257).fill(signed))), refuses('too_large', ''));
  assert.throws(() => decodeIntentList(new Uint8Array((288 << 10) + 1)), refuses('too_large', ''));
  assert.throws(() => decodeIntentList(Uint8Array.of(0x98, 0x01, 0xa0)), refuses('bad_encoding', ''));
  assert.throws(() => decodeIntentList(Uint8Array.of(0x82, 0xa0)), refuses('bad_encoding', 'kind'));
  assert.throws(() => decodeIntent(new Uint8Array(1025)), refuses('too_large', ''));
});

test('a changed byte of the wire is refused, or another intent in its one form', () => {
  const wire = unhex(vectors.valid[0].wire);
  for (let k = 0; k < wire.length; k++) {
    for (const bit of [1, 0x20, 0x80]) {
      const bad = wire.slice();
      bad[k] ^= bit;
      let signed;
      try {
        signed = decodeIntent(bad);
      } catch (error) {
        assert.ok(isParadoxError(error, PARADOX_ERROR__INTENT__INVALID), `byte ${k}: ${error.stack}`);
        continue;
      }
      assert.deepEqual(encodeIntent(signed), bad, `byte ${k}`);
      assert.throws(() => verifyIntent(network, signed), (error) => isParadoxError(error, PARADOX_ERROR__INTENT__INVALID), `byte ${k} is still good`);
    }
  }
});

test('a text that differs in one character is not read', () => {
  const { text } = vectors.valid[0];
  for (let k = 0; k < text.length; k++) {
    for (const c of ['x', '\n']) {
      const bad = text.slice(0, k) + c + text.slice(k + 1);
      if (bad === text) continue;
      let intent;
      try { intent = parseIntentText(network, bad); } catch (error) { assert.ok(isParadoxError(error), `${k}: ${error.stack}`); continue; }
      assert.equal(intentText(network, intent), bad);
    }
  }
});

test('crafted signatures: of the twelve cases on which implementations part, the rule takes those that Go takes', () => {
  const { cases } = load('intent/testdata/speccheck.json');
  assert.equal(cases.length, 12);
  for (const c of cases) {
    assert.equal(verifySignature(keyFromBytes(unhex(c.public)), unhex(c.message), unhex(c.sig)), c.strict, c.name);
  }
});

test('keys of small order sign nothing', () => {
  const points = [
    '0100000000000000000000000000000000000000000000000000000000000000', 'ecffffffffffffffffffffffffffffffffffffffffffffffffffffffffffff7f',
    '0000000000000000000000000000000000000000000000000000000000000000', '0000000000000000000000000000000000000000000000000000000000000080',
    '26e8958fc2b227b045c3f489f2ef98f0d5dfac05d3c63339b13802886d53fc05', '26e8958fc2b227b045c3f489f2ef98f0d5dfac05d3c63339b13802886d53fc85',
    'c7176a703d4dd84fba3c0b760d10670f2a2053fa2c39ccc64ec7fd7792ac037a', 'c7176a703d4dd84fba3c0b760d10670f2a2053fa2c39ccc64ec7fd7792ac03fa',
    'eeffffffffffffffffffffffffffffffffffffffffffffffffffffffffffff7f', 'edffffffffffffffffffffffffffffffffffffffffffffffffffffffffffff7f',
    'edffffffffffffffffffffffffffffffffffffffffffffffffffffffffffffff',
  ];
  for (const a of points) {
    for (const r of points) {
      const signature = new Uint8Array(64);
      signature.set(unhex(r));
      assert.equal(verifySignature(keyFromBytes(unhex(a)), new TextEncoder().encode('anything'), signature), false, `A = ${a}, R = ${r}, S = 0`);
    }
  }
});
