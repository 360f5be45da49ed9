// The platform's Ed25519 saves time, and changes no result.
import assert from 'node:assert/strict';
import crypto from 'node:crypto';
import { test } from 'node:test';

import { ed25519 } from '@noble/curves/ed25519.js';
import { createKeypairSigner, keyFromBytes, signText, signatureBytes, verifySignature } from '@phantom-paradox/core';

import { load, unhex } from './vectors.js';

const { cases } = load('intent/testdata/speccheck.json');
const seed = new Uint8Array(32).fill(7);
const bytesOf = (/** @type {string} */ text) => new TextEncoder().encode(text);

let copies = 0;

/** Returns the crafted cases that a fresh copy of the module accepts, given what stands for `node:crypto`. */
async function accepted (/** @type {import('node:test').TestContext} */ t, /** @type {object | undefined} */ builtIn) {
  t.mock.method(process, 'getBuiltinModule', () => builtIn);
  const { holdsInNode, holdsInWebCrypto } = await import(`../dist/platform.js?${++copies}`);
  const names = [];
  for (const c of cases) {
    const signed = [c.public, c.message, c.sig].map(unhex);
    if (holdsInNode(...signed) || await holdsInWebCrypto(...signed)) names.push(c.name);
  }
  return names;
}

for (const [name, builtIn] of Object.entries({ 'node:crypto': crypto, WebCrypto: undefined })) {
  test(`${name} accepts only crafted signatures that the strict rule accepts`, async (t) => {
    assert.deepEqual(await accepted(t, builtIn), cases.filter(({ strict }) => strict).map(({ name }) => name));
  });
}

test('a platform that verifies with the cofactor is not used', async (t) => {
  const verify = (_, message, { key }, signature) => ed25519.verify(signature, message, Buffer.from(key.x, 'base64url'));
  assert.deepEqual(await accepted(t, { verify }), []);
});

test('SHA-256 works on a platform that refuses node:crypto, or has only a stub of it', async (t) => {
  const refuse = () => { throw new Error('not supported'); };
  const want = new Uint8Array(crypto.createHash('sha256').update(seed).digest());

  for (const getBuiltinModule of [refuse, () => ({ hash: refuse })]) {
    const { sha256 } = await import(`../dist/platform.js?${++copies}`);
    const { mock } = t.mock.method(process, 'getBuiltinModule', getBuiltinModule);
    assert.deepEqual([sha256(seed), sha256(seed)], [want, want]);
    mock.restore();
  }
});

test('the answer of a signer is checked once, and counts only for its key and its message', async (t) => {
  const signer = createKeypairSigner(seed);
  await signText(signer, 'warm up');
  const { mock } = t.mock.method(crypto, 'verify');

  const signature = signatureBytes((await signText(signer, 'pay 1')).sig);
  assert.deepEqual(signature, ed25519.sign(bytesOf('pay 1'), seed));
  assert.deepEqual([verifySignature(signer.address, bytesOf('pay 1'), signature), mock.callCount()], [true, 1]);
  assert.equal(verifySignature(signer.address, bytesOf('pay 2'), signature), false);
  assert.equal(verifySignature(createKeypairSigner(new Uint8Array(32)).address, bytesOf('pay 1'), signature), false);
});

test('without a platform, the crafted signatures have the same results', (t) => {
  t.mock.method(process, 'getBuiltinModule', () => undefined);
  for (const c of cases) {
    assert.equal(verifySignature(keyFromBytes(unhex(c.public)), unhex(c.message), unhex(c.sig)), c.strict, c.name);
  }
});
