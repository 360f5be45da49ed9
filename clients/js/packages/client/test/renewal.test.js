// Withdrawals from a receive-only entry, through nodes that are behind or lying.
import assert from 'node:assert/strict';
import { test } from 'node:test';

import { createParadoxClient } from '@phantom-paradox/client';
import * as core from '@phantom-paradox/core';

import { load, unhex } from '../../core/test/vectors.js';
import { fakeClock, json } from './fake.js';

const file = core.parseNetworkFile(JSON.stringify(load('docs/spec/vectors/network.json').file));
const draft = load('docs/spec/vectors/moves.json').find((v) => v.move === 'withdraw' && !v.item);
const plain = unhex(draft.transaction);
const signer = core.createKeypairSigner(Uint8Array.from({ length: 32 }, (_, k) => (k === 0 ? 7 : 0)));
const standing = 2n ** 63n - 1n;

/** Withdraws through nodes that each show a request on chain and in their state, and reports whether it was renewed. */
async function renews (...nodes) {
  let sent;
  const fetch = async (input, init) => {
    const { hostname, pathname } = new URL(String(input));
    const { chain, state } = nodes[hostname.slice(1)];
    if (pathname === '/api/network') {
      return json({ name: file.name, hash: core.networkHash(file), fee_bps: file.feeBps, mints: file.mints, max_age: file.maxAge });
    }
    if (pathname === '/api/vault/transactions') {
      sent = Buffer.from(JSON.parse(Buffer.from(init.body)).transaction, 'base64');
    }
    const entry = { number: draft.entry, holds: '1', payer: signer.address, rent: '1', receive_only: chain === standing };
    return json({
      move: 'withdraw', entry: draft.entry, cost: '1', transaction: Buffer.from(plain).toString('base64'), requested: `${chain}`, last_valid_height: 150,
      signature: 'sent', state: 'confirmed', mints: [{ mint: draft.mint, entry }], entries: [{ mint: draft.mint, number: draft.entry, requested: `${state}` }],
    });
  };
  const client = createParadoxClient({ nodes: nodes.map((_, k) => `http://n${k}`), network: file, fetch, clock: fakeClock() });
  await client.withdraw({ signer, mint: draft.mint });
  return sent.subarray(65).equals(core.addRenewal(plain, standing).subarray(65));
}

test('a withdrawal keeps an entry receive-only, and makes no other one so', async () => {
  const honest = { chain: standing, state: standing };
  assert.deepEqual({
    fresh: await renews({ chain: standing, state: 0n }),
    hidden: await renews({ chain: 5n, state: 5n }, honest),
    ordinary: await renews({ chain: 5n, state: 5n }),
    cancelled: await renews({ chain: 5n, state: standing }),
  }, { fresh: true, hidden: true, ordinary: false, cancelled: false });
});

test('a withdrawal has exactly the renewal that is expected', () => {
  const expected = { move: 'withdraw', wallet: signer.address, mint: draft.mint, entry: draft.entry };
  const holds = (transaction, renew) => core.vaultTransactionFault(file, transaction, { ...expected, renew }) === undefined;
  const renewed = core.addRenewal(plain, 7n);
  assert.deepEqual([holds(renewed, 7n), holds(renewed, 8n), holds(renewed), holds(plain, 7n)], [true, false, false, false]);
});

/** Requests an amount where the chain shows a request, and reports whether the wallet was asked to sign. */
async function signsOver (requested) {
  const request = load('docs/spec/vectors/moves.json').find((v) => v.move === 'request' && !v.item);
  const amount = BigInt(request.amount);
  const fetch = async (input) => json(new URL(String(input)).pathname === '/api/network'
    ? { name: file.name, hash: core.networkHash(file), fee_bps: file.feeBps, mints: file.mints, max_age: file.maxAge }
    : {
        move: 'request', entry: request.entry, cost: '1', transaction: Buffer.from(unhex(request.transaction)).toString('base64'),
        requested: `${requested ?? amount}`, last_valid_height: 150,
        signature: 'sent', state: 'confirmed', lamports: '1', entries: [{ mint: request.mint, number: request.entry, requested: `${amount}` }],
        mints: [{ mint: request.mint, symbol: 'GEM', tokens: '0' }],
      });
  const client = createParadoxClient({ nodes: ['http://node'], network: file, fetch, clock: fakeClock() });
  return client.requestWithdrawal({ signer, mint: request.mint, amount }).then((signature) => signature !== '', (error) => error.message);
}

test('a request ends neither receive-only nor the protection of the same request', async () => {
  assert.match(`${await signsOver(standing)}`, /receive-only/);
  assert.deepEqual({ same: await signsOver(), taken: await signsOver(0n) }, { same: false, taken: true });
});
