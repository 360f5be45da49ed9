// What each wallet and device can do through the client.
import assert from 'node:assert/strict';
import { test } from 'node:test';

import { canSignIn, connectWallet, signInWith } from '@phantom-paradox/client';
import * as core from '@phantom-paradox/core';

import { load, unhex } from '../../core/test/vectors.js';
import { refusesCluster, sendsItself } from '../dist/clusters.js';
import { devices, walletOf } from './devices.js';
import { signerOf } from './fake.js';

const alice = signerOf('alice');
const transaction = unhex(load('docs/spec/vectors/moves.json')[0].transaction);
const text = 'node.example wants you to sign in';
const ask = async () => ({ text, input: { domain: 'node.example' } });
const bytesOf = (form) => core.messageToSign(alice.address, Buffer.from(text), form);

/** Returns the form of the text that a signature holds over. */
function formOf ({ sig }) {
  const holds = (form) => core.verifySignature(alice.address, bytesOf(form), core.signatureBytes(sig));
  return (holds(undefined) && 'text') || (holds('offchain') && 'offchain');
}

function withFeatures (name, features) {
  const wallet = walletOf(name, alice);
  return { ...wallet, features: { ...wallet.features, ...features } };
}

test('a device signs in as it pays, and signs transactions even if it can do neither', async () => {
  const got = {};
  for (const name of Object.keys(devices)) {
    const wallet = walletOf(name, alice);
    const pays = await connectWallet(wallet).then((signer) => core.signText(signer, text)).then(formOf, () => false);
    const signsIn = canSignIn(wallet) && await signInWith(wallet, ask).then(formOf, () => false);
    assert.equal(signsIn, pays, name);
    got[name] = [pays, await connectWallet(wallet).then((s) => s.signTransaction(transaction)).then(Boolean, () => false)];
  }

  assert.deepEqual(got, {
    MetaMask: ['text', true],
    Brave: ['text', true],
    'Ledger 1.9.0': [false, true],
    'Ledger, newest': ['offchain', true],
    'Ledger with a length field': [false, true],
    Trezor: ['offchain', true],
    'Ledger adapter': [false, true],
    'Off-chain version 0': [false, false],
  });
});

test('a wallet that signs only transactions names what it lacks for a payment', async () => {
  const signer = await connectWallet(walletOf('Ledger adapter', alice));
  await assert.rejects(core.signText(signer, text), { code: core.PARADOX_ERROR__SIGNER__FEATURE_MISSING });
});

test('sign-in goes on after solana:signIn has failed, unless the person or the domain was the cause', async () => {
  const after = (name, message) => {
    const wallet = withFeatures(name, { 'solana:signIn': { signIn: () => Promise.reject(new Error(message)) } });
    return signInWith(wallet, ask).then(formOf, (error) => error.message);
  };

  assert.equal(await after('Ledger, newest', 'UNKNOWN_ERROR (0x6a81)'), 'offchain');
  assert.equal(await after('Brave', 'Method not implemented'), 'text');
  for (const refusal of ['User rejected the request.', 'wrong domain']) {
    assert.equal(await after('Ledger, newest', refusal), refusal);
  }
});

test('solana:signIn may answer with the off-chain message', async () => {
  const message = bytesOf('offchain');
  const signIn = async () => [{ account: alice, signedMessage: message, signature: await alice.sign({ message }) }];
  assert.equal(formOf(await signInWith(withFeatures('Ledger adapter', { 'solana:signIn': { signIn } }), ask)), 'offchain');
});

test("a wallet that reports its device's refusal as the owner's signs in at the second attempt", async () => {
  const wallet = withFeatures('Ledger, newest', { 'solana:signMessage': { signMessage: () => Promise.reject({ code: 4001 }) } });
  await assert.rejects(signInWith(wallet, ask), { code: 4001 });
  assert.equal(formOf(await signInWith(wallet, ask, { offchain: true })), 'offchain');
});

test("no attempt gets round the wallet's refusal of another site's text", async (t) => {
  globalThis.location = { host: 'other.example' };
  t.after(() => delete globalThis.location);

  const wallet = withFeatures('Ledger, newest', { 'solana:signIn': { signIn: () => Promise.reject({ code: -32000 }) } });
  for (const offchain of [false, true]) {
    await assert.rejects(signInWith(wallet, ask, { offchain }), { code: -32000 });
  }
});

test('only MetaMask sends by itself, on devnet and testnet, and never past a wrapper', async () => {
  const networks = [
    '5eykt4UsFv8P8NJdTREpY1vzqKqZKvdpKuc147dw2N9d', // mainnet
    'EtWTRABZaYq6iMfeYKouRu166VU2xqa1wcaWoxPkrZBG', // devnet
    '4uhcVJyU9pJkvQyS88uRDiswHXSCkY3zQawwpjk2NsNY', // testnet
    alice.address,
  ].map((cluster) => ({ file: { cluster } }));
  const ways = (signer) => networks.map((n) => (refusesCluster(signer, n) ? 'none' : sendsItself(signer, n) ? 'wallet' : 'node'));
  const connect = (name) => connectWallet(withFeatures(name, { 'solana:signAndSendTransaction': {} }));

  const metamask = await connect('MetaMask');
  const wrapped = { ...metamask, signTransaction: (bytes) => metamask.signTransaction(bytes) };
  assert.deepEqual(ways(metamask), ['node', 'wallet', 'wallet', 'none']);
  assert.deepEqual(ways(wrapped), ['node', 'node', 'node', 'node']);
  assert.deepEqual(ways(await connect('Brave')), ['node', 'node', 'node', 'node']);
});
