// What a node gives a wallet to sign is checked before: docs/spec/vectors/moves.json has one transaction of each kind, as nodes build them.
import assert from 'node:assert/strict';
import { test } from 'node:test';

import { associatedTokenAccount, createKeypairSigner, parseNetworkFile, vaultTransactionFault, verifySignature } from '@phantom-paradox/core';

import { load, unhex } from './vectors.js';

const moves = load('docs/spec/vectors/moves.json');
const file = parseNetworkFile(JSON.stringify(load('docs/spec/vectors/network.json').file));
const expected = ({ move, wallet, mint, item, owner, entry, amount }) => ({ move, wallet, mint, item, owner, entry, amount: amount && BigInt(amount) });

test('each move is what it should be, and nothing else', () => {
  assert.equal(moves.length, 13);
  for (const m of moves) {
    const bytes = unhex(m.transaction);
    const fault = (change) => vaultTransactionFault(file, bytes, { ...expected(m), ...change });
    assert.equal(fault({}), undefined, m.move);
    const others = [{ wallet: file.feeOwner }, { mint: file.mints[1].mint }, { item: !m.item }, ...moves.filter((o) => o.move !== m.move).map((o) => ({ move: o.move }))];
    if (m.move === 'open') others.push({ owner: file.feeOwner }, { owner: moves.find((o) => o.move === 'open' && o !== m).owner });
    if (m.entry) others.push({ entry: m.entry + 1 });
    if (m.amount) others.push({ amount: BigInt(m.amount) + 1n });
    for (const change of others) {
      assert.notEqual(fault(change), undefined, `${m.move} as ${JSON.stringify(change, (_, v) => (typeof v === 'bigint' ? `${v}` : v))}`);
    }
    assert.notEqual(vaultTransactionFault({ ...file, feeBps: file.feeBps + 1 }, bytes, expected(m)), undefined, 'of another network');
  }
});

test('tokens of a Token-2022 mint lie in another account of the wallet', () => {
  const { wallet, mint } = moves[0];
  assert.equal(associatedTokenAccount(wallet, mint), '4iwViwg3dAWTvcBDoakYLNxG4VNssNdeXPm9o3c9aRHE');
  assert.equal(associatedTokenAccount(wallet, mint, true), '2UgMi7SdchKnQ28MoTHWdncFy6VG2L7ketebXKyubEWK');
});

test('a changed byte is another transaction, or none', () => {
  // The blockhash may be any, and so may the limit of compute units.
  const deposit = moves.find((m) => m.move === 'deposit');
  const bytes = unhex(deposit.transaction);
  let free = 0;
  for (let k = 65; k < bytes.length; k++) {
    const bad = bytes.slice();
    bad[k] ^= 1;
    if (vaultTransactionFault(file, bad, expected(deposit)) === undefined) free++;
  }
  assert.ok(free <= 32 + 2 * 32 * 4 + 8, `${free} bytes may change`);
  for (let k = 0; k < bytes.length; k++) assert.notEqual(vaultTransactionFault(file, bytes.slice(0, k), expected(deposit)), undefined, `the first ${k} bytes`);
});

test('a node does not set the fee that a wallet pays', () => {
  const deposit = moves.find((m) => m.move === 'deposit');
  const bytes = unhex(deposit.transaction);
  const limit = bytes.findIndex((b, k) => b === 5 && bytes[k + 1] === 0 && bytes[k + 2] === 5 && bytes[k + 3] === 2); // program, no accounts, five bytes, the tag
  assert.ok(limit > 0);
  bytes[limit + 3] = 3; // the price of a unit
  assert.match(vaultTransactionFault(file, bytes, expected(deposit)), /more than was asked for/);
  assert.equal(vaultTransactionFault(file, bytes, expected(deposit), true), undefined, 'the wallet may');
});

test('a keypair signs a transaction', async () => {
  const signer = createKeypairSigner(new Uint8Array(32).fill(1));
  const transaction = unhex(moves[0].transaction);
  const signed = await signer.signTransaction(transaction);
  assert.deepEqual(signed.slice(65), transaction.slice(65));
  assert.ok(verifySignature(signer.address, signed.slice(65), signed.slice(1, 65)));
});

test('what an extended draft adds is accepted, and nothing that only looks like it', () => {
  const extended = load('docs/spec/vectors/moves-extended.json');
  assert.equal(extended.length, 15);
  for (const m of extended) {
    const fault = vaultTransactionFault(file, unhex(m.transaction), { ...expected(m), extended: true });
    assert.equal(fault === undefined, m.valid, `${m.name}: ${fault}`);
  }
});
