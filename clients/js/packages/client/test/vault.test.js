import assert from 'node:assert/strict';
import { test } from 'node:test';

import { createParadoxClient } from '@phantom-paradox/client';
import { createKeypairSigner, networkHash, parseNetworkFile } from '@phantom-paradox/core';

import { load, unhex } from '../../core/test/vectors.js';
import { fakeClock, json, problem } from './fake.js';

const file = parseNetworkFile(JSON.stringify(load('docs/spec/vectors/network.json').file));
const [checked, , unchecked] = load('docs/spec/vectors/moves-extended.json');
const signer = createKeypairSigner(Uint8Array.from({ length: 32 }, (_, k) => (k === 0 ? 7 : 0)));
const deposit = { signer, mint: checked.mint, amount: BigInt(checked.amount) };

/**
 * Makes a client of nodes. The one named "liar" ignores the parameter `extended`, and relays no extended transaction.
 * @param {string[]} names
 */
function setup (names) {
  const clock = fakeClock();
  /** @type {string[]} */
  const relayed = [];
  /** @type {typeof globalThis.fetch} */
  const fetch = async (input) => {
    const url = new URL(String(input));
    const lies = url.hostname === 'liar.test';
    if (url.pathname === '/api/network') {
      const { name, feeBps, mints, maxAge } = file;
      return json({ name, hash: networkHash(file), fee_bps: feeBps, mints, max_age: maxAge });
    }
    if (url.pathname === '/api/vault/drafts') {
      const { transaction } = !lies && url.searchParams.get('extended') === 'true' ? checked : unchecked;
      const bytes = Buffer.from(unhex(transaction));
      return json({ move: 'deposit', entry: checked.entry, cost: '1', last_valid_height: 150, transaction: bytes.toString('base64') });
    }
    if (url.pathname === '/api/vault/transactions') {
      relayed.push(url.hostname);
      return lies ? problem(422, 'refused') : json({ signature: 'sent' });
    }
    return json({ state: 'confirmed', entries: [{ mint: checked.mint, number: checked.entry }] });
  };
  const nodes = names.map((n) => `http://${n}.test`);
  return { clock, relayed, client: createParadoxClient({ nodes, network: file, fetch, clock }) };
}

test('a deposit whose owner the chain does not check is never signed', async () => {
  const { client, relayed } = setup(['liar']);
  const signTransaction = () => assert.fail('want no signature, got a request for one');
  await assert.rejects(client.deposit({ ...deposit, signer: { ...signer, signTransaction } }), /check the entry's owner/);
  assert.deepEqual(relayed, []);
  assert.equal(client.nodes()[0].banned, true);
});

test('a deposit goes through the node that can build it, however long the wallet takes', async () => {
  const { client, clock, relayed } = setup(['liar', 'honest']);
  /** @param {Uint8Array} bytes */
  const signTransaction = (bytes) => {
    clock.time += 60_000;
    return signer.signTransaction(bytes);
  };
  await client.deposit({ ...deposit, signer: { ...signer, signTransaction } });
  assert.deepEqual(relayed, ['honest.test']);
});

/**
 * Makes a client of a node that drafts one transaction of moves.json whatever it is asked for, and never shows an entry.
 * @param {string} move
 * @param {object} [told] What the node's answers have besides. Its getters run for each answer.
 */
function behind (move, told = {}) {
  const { transaction, entry } = load('docs/spec/vectors/moves.json').find((/** @type {{ move: string }} */ m) => m.move === move);
  const draft = { move, entry, cost: '1', last_valid_height: 150, transaction: Buffer.from(unhex(transaction)).toString('base64') };
  const sent = new Set();
  /** @type {typeof globalThis.fetch} */
  const fetch = async (input, init) => {
    const { pathname } = new URL(String(input));
    if (pathname === '/api/network') {
      return json({ name: file.name, hash: networkHash(file), fee_bps: file.feeBps, mints: file.mints, max_age: file.maxAge });
    }
    if (pathname === '/api/vault/transactions') {
      sent.add(init);
    }
    return json({ ...draft, signature: 'sent', state: 'confirmed', entries: [], lamports: '1', mints: [], ...told });
  };
  return { sent, client: createParadoxClient({ nodes: ['http://behind.test'], network: file, fetch, clock: fakeClock() }) };
}

test('an opening that has landed is named, and never repeated', async () => {
  const { client, sent } = behind('open');
  await assert.rejects(client.deposit(deposit), /already landed: transaction \w+, which opened the entry/);
  await assert.rejects(client.deposit(deposit), /the entry is open/);
  await assert.rejects(client.openEntry({ signer, mint: deposit.mint }), /the entry is open/);
  assert.equal(sent.size, 1);
});

test('a request is not replaced while the funds lack what its draft shows as requested', async () => {
  const { client, sent } = behind('request', { requested: '300' });
  await assert.rejects(client.requestWithdrawal({ ...deposit, amount: 700n }), /300 in its draft/);
  assert.equal(sent.size, 0);
});

/**
 * Returns the funds of a wallet with an acknowledged request.
 * @param {string} amount
 */
const requesting = (amount) => [{
  mint: deposit.mint, symbol: 'T', tokens: '0', entry: { number: 1, holds: '5000', payer: signer.address, rent: '1' },
  withdrawal: { amount, acknowledged: true, ready: true, time: 1, now: 2 },
}];

test('a request is not repeated once its draft has caught up', async () => {
  let answers = 0;
  const { client, sent } = behind('request', { mints: requesting('700'), get requested () { return answers++ === 0 ? '300' : '700'; } });
  assert.equal(await client.requestWithdrawal({ ...deposit, amount: 700n }), '');
  assert.equal(sent.size, 0);
});

test('no rest is requested by funds that show less than the draft', async () => {
  const { client, sent } = behind('request', { mints: requesting('100'), requested: '300' });
  await assert.rejects(client.requestWithdrawal({ ...deposit, amount: 700n }), /300 in its draft, and 100/);
  assert.equal(sent.size, 0);
});

test("a multisig's vault is passed on only if it derives from the settings", async () => {
  const settings = 'EEPqJbpYrwqisgoPt3Vu74YBqRji8mFrRxQdARVfDuNG';
  const vaults = ['6soQChwEoXXbAo17wNPdfLFaxzrAjiAxPif9nbJkDXCm', '8xV2YucwApe4dULr5Lx6A2RqRKbDu5zf2hrsehcweKyy', '2hne75KCE1bSLbihTnJfGq3e1MtoDfCKbCShHdyNWjjJ'];
  for (const named of [...vaults, signer.address]) {
    const { ofMultisig, multisigVault } = await behind('open', { of_multisig: true, multisig_vault: named }).client.vaultWallet(settings);
    assert.deepEqual([ofMultisig, multisigVault], [true, vaults.includes(named) ? named : undefined]);
  }
});
