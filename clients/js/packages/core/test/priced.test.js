// What a draft may add on request: docs/spec/vectors/moves-priced.json.
import assert from 'node:assert/strict';
import { test } from 'node:test';

import { addOwnerCheck, parseNetworkFile, priorityFeeOf, vaultTransactionFault } from '@phantom-paradox/core';

import { load, unhex } from './vectors.js';

const file = parseNetworkFile(JSON.stringify(load('docs/spec/vectors/network.json').file));
const expected = ({ move, wallet, mint, entry, amount }) => ({ move, wallet, mint, entry, amount: amount && BigInt(amount), extended: true });

test('a fee up to the cap and wrapping are accepted where they were asked for, and nowhere else', () => {
  const moves = load('docs/spec/vectors/moves-priced.json');
  assert.equal(priorityFeeOf(unhex(moves[0].transaction)), 1000n);
  for (const m of moves) {
    const fault = vaultTransactionFault(file, unhex(m.transaction), { ...expected(m), maxPriorityFee: 1000n, wrap: true });
    assert.equal(fault === undefined, m.valid, `${m.name}: ${fault}`);
    assert.notEqual(vaultTransactionFault(file, unhex(m.transaction), expected(m)), undefined, `${m.name}, not asked for`);
  }
});

test('a node cannot slip in the check that ends a request', () => {
  const plain = load('docs/spec/vectors/moves.json').find((m) => m.move === 'deposit');
  const completed = addOwnerCheck(unhex(plain.transaction));
  assert.equal(vaultTransactionFault(file, completed, { ...expected(plain), checkedByRequest: true }), undefined);
  assert.notEqual(vaultTransactionFault(file, completed, expected(plain)), undefined);
  assert.notEqual(vaultTransactionFault(file, unhex(plain.transaction), { ...expected(plain), checkedByRequest: true }), undefined);
});
