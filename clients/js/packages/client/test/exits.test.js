// The ways out of the vault: a mint that the network file lacks, and the closing of a wallet's last entry.
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { test } from 'node:test';

import { createParadoxClient } from '@phantom-paradox/client';
import { createKeypairSigner, networkHash, parseNetworkFile, vaultTransactionFault } from '@phantom-paradox/core';

import { keyBytes, utf8Bytes } from '../../core/dist/bytes.js';
import { associatedTokenAccount, programAddress } from '../../core/dist/transaction.js';
import { vaultAddress } from '../../core/dist/vault.js';

/** @param {string} name */
const vectors = (name) => JSON.parse(readFileSync(new URL(`../../../../../docs/spec/vectors/${name}.json`, import.meta.url), 'utf8'));
const file = parseNetworkFile(JSON.stringify(vectors('network').file));
const [signer, other] = [1, 2].map((seed) => createKeypairSigner(new Uint8Array(32).fill(seed)));

test('the withdrawal of a mint that the file lacks may use either token program, but only for the own account', () => {
  const { wallet, mint: listed, entry, transaction } = vectors('moves').find((/** @type {any} */ v) => v.move === 'withdraw' && !v.item);
  const mint = other.address;
  const hex = (/** @type {any} */ key) => Buffer.from(keyBytes(key)).toString('hex');
  const purse = (/** @type {any} */ of) => programAddress(file.programId, utf8Bytes('purse'), keyBytes(vaultAddress(file)), keyBytes(of));
  const faultOf = (/** @type {string} */ destination) => {
    const changed = transaction.replace(hex(purse(listed)), hex(purse(mint))).replace(hex(listed), hex(mint))
      .replace(hex(associatedTokenAccount(wallet, listed)), hex(destination));
    return vaultTransactionFault(file, Uint8Array.from(Buffer.from(changed, 'hex')), { move: 'withdraw', wallet, mint, entry });
  };

  for (const token2022 of [false, true]) {
    assert.equal(faultOf(associatedTokenAccount(wallet, mint, token2022)), undefined);
    assert.notEqual(faultOf(associatedTokenAccount(signer.address, mint, token2022)), undefined);
  }
});

test('only a live standing session at a synced node keeps the last entry open', async () => {
  const [{ mint }] = file.mints;
  const session = { key: other.address, expires: 2 ** 40 };
  const close = (/** @type {object} */ changes) => {
    const { name, feeBps, mints, maxAge } = file;
    const network = { name, hash: networkHash(file), fee_bps: feeBps, mints, max_age: maxAge };
    const answer = { synced: true, standing_sessions: [session], mints: [{ mint, entry: {} }], ...changes };
    /** @type {typeof globalThis.fetch} */
    const fetch = async (input) => {
      const { pathname } = new URL(String(input));
      if (pathname === '/api/vault/drafts') return Response.json({ code: 'refused', detail: 'no draft' }, { status: 422 });
      return Response.json(pathname === '/api/network' ? network : answer);
    };
    return createParadoxClient({ nodes: ['http://node.test'], network: file, fetch }).requestClosing({ signer, mint });
  };

  await assert.rejects(close({}), /First revoke/);
  await assert.rejects(close({ standing_sessions: [], pending_standing_sessions: [session] }), /First revoke/);
  await assert.rejects(close({ mints: [{ mint: other.address, entry: { closing: true } }] }), /First revoke/);
  await assert.rejects(close({ mints: [{ mint: other.address, entry: {} }] }), /no draft/);
  await assert.rejects(close({ synced: false }), /no draft/);
  await assert.rejects(close({ standing_sessions: [{ ...session, revoke: 'confirmed' }] }), /no draft/);
  await assert.rejects(close({ standing_sessions: [{ ...session, expires: 1 }] }), /no draft/);
});
