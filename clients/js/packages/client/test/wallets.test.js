// Wallet Standard wallets, those that misbehave among them.
import assert from 'node:assert/strict';
import { test } from 'node:test';

import { canSignIn, canSignIntents, connectWallet, createMemoryStore, createParadoxClient, signInWith, watchWallets } from '@phantom-paradox/client';
import * as core from '@phantom-paradox/core';

import { fakeClock, fakeNodes, file, mint, named, signerOf } from './fake.js';

const alice = signerOf('alice');

/** A wallet of one account that signs as told. */
const walletOf = (sign, features = {}) => ({
  name: 'Ghost',
  accounts: [],
  features: {
    'standard:connect': { connect: async () => ({ accounts: [{ address: alice.address, features: ['solana:signMessage'] }] }) },
    'solana:signMessage': { signMessage: async ({ message }) => sign(message) },
    ...features,
  },
});

const honest = async (message) => [{ signedMessage: message, signature: await alice.sign({ message, text: '' }) }];

test('wallets are found whether they or the page come first', () => {
  const target = new EventTarget();
  const early = walletOf(honest);
  const late = { ...walletOf(honest), name: 'Late' };
  target.addEventListener('wallet-standard:app-ready', (event) => event.detail.register(early));
  const found = [];
  const stop = watchWallets((wallet) => found.push(wallet), target);
  const register = () => target.dispatchEvent(new CustomEvent('wallet-standard:register-wallet', { detail: (api) => api.register(late) }));
  register();
  stop();
  register();
  assert.deepEqual(found, [early, late]);
});

async function pay (wallet) {
  const clock = fakeClock();
  const nodes = fakeNodes(['one'], clock);
  const client = createParadoxClient({ nodes: nodes.addresses, network: file, store: createMemoryStore(), fetch: nodes.fetch, clock });
  try {
    return await client.pay(named({ signer: await connectWallet(wallet), to: signerOf('bob').address, mint: mint.symbol, amount: '1' }));
  } catch (error) {
    assert.equal(nodes.one.intents.size, 0, 'something was sent');
    throw error;
  }
}

test('a wallet signs a payment', async () => {
  assert.equal((await pay(walletOf(honest))).state, 'pending');
});

test('a wallet that misbehaves is refused by a number of its own, and nothing is sent', async (t) => {
  const cases = {
    'refuses': [() => Promise.reject(new Error('the user said no')), core.PARADOX_ERROR__SIGNER__REFUSED],
    'returns nothing': [async () => [], core.PARADOX_ERROR__SIGNER__REFUSED],
    'signs other bytes': [(m) => honest(Uint8Array.of(...m, 33)), core.PARADOX_ERROR__SIGNER__ALTERED_MESSAGE],
    'signs other bytes and hides it': [async (m) => [{ signedMessage: m, signature: (await honest(Uint8Array.of(...m, 33)))[0].signature }], core.PARADOX_ERROR__SIGNER__WRONG_SIGNATURE],
    'writes into the message': [(m) => honest(m.fill(0)), core.PARADOX_ERROR__SIGNER__ALTERED_MESSAGE],
    'signs by another account': [async (m) => [{ signedMessage: m, signature: await signerOf('bob').sign({ message: m, text: '' }) }], core.PARADOX_ERROR__SIGNER__WRONG_SIGNATURE],
    'returns a short signature': [async (m) => [{ signedMessage: m, signature: new Uint8Array(3) }], core.PARADOX_ERROR__SIGNER__WRONG_SIGNATURE],
  };
  for (const [name, [sign, code]] of Object.entries(cases)) {
    await t.test(name, () => assert.rejects(pay(walletOf(sign)), (e) => core.isParadoxError(e, code) || assert.fail(e)));
  }
});

/** A wallet in front of a hardware key: it signs off-chain messages alone. */
const hardware = (sign) => ({
  name: 'Hardware',
  accounts: [],
  features: {
    'standard:connect': { connect: async () => ({ accounts: [{ address: alice.address, features: ['solana:signOffchainMessage'] }] }) },
    'solana:signMessage': { signMessage: () => assert.fail('the account cannot sign a text') },
    'solana:signOffchainMessage': {
      supportedMessageVersions: [1],
      signOffchainMessage: async ({ messageVersion, message, requiredSigners }) => {
        assert.equal(messageVersion, 1);
        assert.deepEqual(requiredSigners, [core.keyBytes(alice.address)]);
        const signedOffchainMessage = sign(core.messageToSign(alice.address, new TextEncoder().encode(message), 'offchain'));
        return [{ signedOffchainMessage, signature: await alice.sign({ message: signedOffchainMessage, text: '' }) }];
      },
    },
  },
});

test("a hardware key signs the off-chain message, and its intent says so", async () => {
  const sent = await pay(hardware((m) => m));
  assert.equal(sent.signed.form, 'offchain');
  assert.equal(sent.state, 'pending');
  await assert.rejects(pay(hardware((m) => m.slice(51))), (e) => core.isParadoxError(e, core.PARADOX_ERROR__SIGNER__ALTERED_MESSAGE));
});

test('a wallet that cannot sign a text is told apart', async () => {
  const wallet = walletOf(honest, { 'solana:signMessage': undefined });
  delete wallet.features['solana:signMessage'];
  assert.equal(canSignIntents(wallet), false);
  await assert.rejects(connectWallet(wallet), (e) => core.isParadoxError(e, core.PARADOX_ERROR__SIGNER__FEATURE_MISSING) && e.context.feature === 'solana:signMessage');
  await assert.rejects(connectWallet(walletOf(honest, { 'standard:connect': { connect: async () => ({ accounts: [] }) } })), (e) => core.isParadoxError(e, core.PARADOX_ERROR__SIGNER__REFUSED));
});

test('an account of a program has no key, whatever its wallet offers', async () => {
  const account = 'YMN9Qj5jPNp7j14VPcML1B6xGgcPWVZUGLFU3Mnyfaf'; // 32 bytes of 8, which are no point of the curve
  const wallet = walletOf(honest, { 'standard:connect': { connect: async () => ({ accounts: [{ address: account, features: ['solana:signMessage'] }] }) } });
  await assert.rejects(connectWallet(wallet), (e) => core.isParadoxError(e, core.PARADOX_ERROR__SIGNER__PROGRAM_ACCOUNT) && e.context.account === account);
});

const input = { domain: 'node.example', address: alice.address, statement: 'Operate this node.', uri: 'https://node.example', version: '1', nonce: 'abcdef123456' };
const text = `node.example wants you to sign in with your Solana account:\n${alice.address}\n\nOperate this node.\n\nURI: https://node.example\nVersion: 1\nNonce: abcdef123456`;
const asked = async (key) => { assert.equal(key, alice.address); return { text, input }; };
const good = (signed) => core.verifySignature(signed.key, new TextEncoder().encode(signed.text), core.signatureBytes(signed.sig));

test('a wallet with solana:signIn makes the text itself, and another one signs it as it is', async () => {
  const made = [];
  const signIn = async (wanted) => {
    made.push(wanted);
    const [signed] = await honest(new TextEncoder().encode(text));
    return [{ account: { address: alice.address, features: [] }, ...signed }];
  };
  const never = async () => assert.fail('the text was signed as a message');
  assert.ok(good(await signInWith(walletOf(never, { 'solana:signIn': { signIn } }), asked)));
  assert.deepEqual(made, [input]);
  assert.ok(good(await signInWith(walletOf(honest), asked)));
  assert.ok(canSignIn(walletOf(honest)) && !canSignIn({ ...walletOf(honest), features: { 'standard:connect': {} } }));
});

test('a sign-in by another account, or of another text, is refused', async () => {
  const answers = (address, message) => ({ 'solana:signIn': { signIn: async () => [{ account: { address, features: [] }, ...(await honest(new TextEncoder().encode(message)))[0] }] } });
  await assert.rejects(signInWith(walletOf(honest, answers(signerOf('bob').address, text)), asked), { code: core.PARADOX_ERROR__SIGNER__WRONG_KEY });
  await assert.rejects(signInWith(walletOf(honest, answers(alice.address, `${text}\nChain ID: mainnet`)), asked), { code: core.PARADOX_ERROR__SIGNER__ALTERED_MESSAGE });
});

// As in js/packages/wallet-standard-mobile/src/wallet.ts of github.com/solana-mobile/mobile-wallet-adapter at 06912d4.
test('a wallet behind Mobile Wallet Adapter pays and signs in', async () => {
  const signIn = () => Promise.reject(new Error('Sign in failed, no sign in result returned by wallet'));
  for (const withText of [true, false]) {
    const mobile = walletOf(async (message) => {
      const [{ signature }] = await honest(message);
      return [{ signedMessage: Uint8Array.of(...(withText ? message : []), ...signature), signature }];
    }, { 'solana:signIn': { signIn } });
    assert.equal((await pay(mobile)).state, 'pending');
    assert.ok(good(await signInWith(mobile, asked)));
  }
  await assert.rejects(signInWith(walletOf(honest, { 'solana:signIn': { signIn: () => Promise.reject(new Error('wrong domain')) } }), asked), /wrong domain/);
});
