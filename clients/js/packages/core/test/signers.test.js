// Signers whose key cannot be read. test/wallets/signers.test.js runs them on a network, with @solana/kit itself.
import assert from 'node:assert/strict';
import { test } from 'node:test';

import * as core from '@phantom-paradox/core';

import { load, unhex } from './vectors.js';

const seed = Uint8Array.from({ length: 32 }, (_, k) => (k === 0 ? 7 : 0));
const keypair = core.createKeypairSigner(seed);
const { address } = keypair;
const plain = unhex(load('docs/spec/vectors/moves-extended.json')[0].transaction);
const sponsored = unhex(load('docs/spec/vectors/sponsored.json').cases.find((c) => c.name === 'deposit').transaction).fill(0, 1, 129);

const pkcs8 = Buffer.concat([Buffer.from('302e020100300506032b657004220420', 'hex'), seed]); // RFC 8410, section 7
const signers = {
  WebCrypto: await core.createWebCryptoSigner({
    privateKey: await crypto.subtle.importKey('pkcs8', pkcs8, 'Ed25519', false, ['sign']),
    publicKey: await crypto.subtle.importKey('raw', core.keyBytes(address), 'Ed25519', true, ['verify']),
  }),
  kit: core.createKitSigner({
    address,
    signMessages: async ([{ content }]) => [{ [address]: await keypair.sign({ message: content }) }],
    signTransactions: async ([{ messageBytes }]) => [{ [address]: await keypair.sign({ message: messageBytes }) }],
  }),
};

for (const [name, signer] of Object.entries(signers)) {
  test(`a ${name} signer signs texts and transactions as a keypair does, also with a sponsor`, async () => {
    assert.deepEqual(await core.signText(signer, 'text'), await core.signText(keypair, 'text'));
    for (const transaction of [plain, sponsored]) {
      assert.deepEqual(await signer.signTransaction(transaction), await keypair.signTransaction(transaction));
    }
  });
}

test('a kit signer that cannot sign, or signs wrongly, gives an error of its own', async () => {
  const answers = (signatures) => ({ address, signTransactions: async () => [signatures] });
  for (const [signer, code] of [
    [{ address }, core.PARADOX_ERROR__SIGNER__FEATURE_MISSING],
    [answers({}), core.PARADOX_ERROR__SIGNER__REFUSED],
    [answers({ [address]: new Uint8Array(64) }), core.PARADOX_ERROR__SIGNER__WRONG_SIGNATURE],
    [{ address: core.wrappedSol }, core.PARADOX_ERROR__SIGNER__REFUSED],
  ]) {
    await assert.rejects(core.createKitSigner(signer).signTransaction(plain), { code });
  }
});
