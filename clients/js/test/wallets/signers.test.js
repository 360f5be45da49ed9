// Keys that cannot be exported deposit, pay and withdraw on a real network.
import assert from 'node:assert/strict';
import { after, before, test } from 'node:test';

import { createMemoryStore, createParadoxClient } from '@phantom-paradox/client';
import { createKitSigner, createWebCryptoSigner } from '@phantom-paradox/core';
import { generateKeyPairSigner } from '@solana/signers';
import { getTransactionDecoder, getTransactionEncoder } from '@solana/transactions';

import { bounded, startSmallNetwork, until } from './stage.js';

let net, sponsor;

before(async () => {
  net = await startSmallNetwork();
  sponsor = (await net.fundedWallet('sponsor')).signer;
}, bounded);
after(() => net?.stop(), bounded);

/** Returns a signer of kit that gets transactions in their wire format, as a custody service does. */
async function remoteSigner () {
  const signer = await generateKeyPairSigner();
  const overWire = (transaction) => getTransactionDecoder().decode(getTransactionEncoder().encode(transaction));
  return { ...signer, signTransactions: (transactions) => signer.signTransactions(transactions.map(overWire)) };
}

const makers = {
  WebCrypto: async () => createWebCryptoSigner(await crypto.subtle.generateKey('Ed25519', false, ['sign', 'verify'])),
  kit: async () => createKitSigner(await generateKeyPairSigner()),
  'remote kit': async () => createKitSigner(await remoteSigner()),
};

for (const [name, make] of Object.entries(makers)) {
  test(`a ${name} signer deposits, pays, and withdraws with a sponsor`, bounded, async () => {
    const client = createParadoxClient({ nodes: net.nodes, network: net.file, store: createMemoryStore() });
    const wish = { signer: await make(), mint: 'TUSD' };
    const options = until();
    const funds = async () => (await client.vaultWallet(wish.signer.address, options)).mints[0];
    await net.paradox('testnet', 'fund', wish.signer.address, '--home', net.home);

    await client.deposit({ ...wish, amount: '10' }, options);
    await client.requestWithdrawal({ ...wish, amount: '5', feePayer: sponsor }, options);
    await client.waitFor(await client.pay({ ...wish, to: net.file.feeOwner, amount: '1', reference: crypto.randomUUID() }), 'settled', options);
    while (!(await funds()).withdrawal.ready); // The node's rate limit paces this.
    await client.withdraw({ ...wish, feePayer: sponsor }, options);
    assert.equal((await funds()).entry.holds, 3_999_000n);
  });
}
