// What a draft may add on request: docs/spec/vectors/moves-priced.json.
import assert from 'node:assert/strict';
import { test } from 'node:test';

import { parseNetworkFile, priorityFeeOf, vaultTransactionFault } from '@phantom-paradox/core';

import { parseTransaction } from '../dist/transaction.js';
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

test('a node cannot slip a request, which would end an earlier one, into a deposit', () => {
  const plain = load('docs/spec/vectors/moves.json').find((m) => m.move === 'deposit');
  const bytes = unhex(plain.transaction);
  const { instructions, span: [begin, end] } = parseTransaction(bytes);
  const { places: [program, ...accounts], data } = instructions.at(-1);
  const call = (...own) => [program, 4, ...accounts.slice(0, 4), own.length, ...own];
  const entry = data.subarray(1, 5);

  const added = [...call(4, ...entry, 1, ...new Uint8Array(7)), ...call(5, ...entry)];
  const slipped = Uint8Array.of(...bytes.subarray(0, end), ...added, ...bytes.subarray(end));
  slipped[begin] += 2;
  assert.equal(vaultTransactionFault(file, slipped, expected(plain)), 'it does more than was asked for');
});
