// The amended files and adopting batch roots of docs/spec/vectors/amendments.json.
import assert from 'node:assert/strict';
import { test } from 'node:test';

import { PARADOX_ERROR__NETWORK__INVALID_FILE, networkOf, parseNetworkFile, ratesOf } from '@phantom-paradox/core';
import { blockCid, decodeBatchRoot, encodeBatchRoot } from '@phantom-paradox/core/ledger';

import { load, unhex } from './vectors.js';

const vectors = load('docs/spec/vectors/amendments.json');

/** @param {unknown} value A value of the vectors, which is returned with the client's names. */
const renamed = (value) => JSON.parse(JSON.stringify(value).replaceAll('token_2022', 'token2022'));

test('each adoption keeps the hash and gives its rules', () => {
  for (const { file: text, version, mints, params, fee_bps: bps, earlier_rates: earlier = [] } of vectors.adoptions) {
    const file = parseNetworkFile(JSON.stringify(text));
    const network = networkOf(file);
    assert.deepEqual([network.hash, network.mints], [vectors.hash, renamed(mints)]);
    assert.deepEqual([file.version, file.mints, file.params], [version, renamed(mints), params]);
    const rates = [...earlier, { bps }].map((rate) => ({ bps: BigInt(rate.bps), ...(rate.ends && { ends: BigInt(rate.ends) }) }));
    assert.deepEqual([file.feeBps, network.feeBps, ratesOf(network)], [bps, BigInt(bps), rates]);
    assert.deepEqual(file.amendments, renamed(text.amendments));
  }
});

test('a list that breaks a bound is refused by its field', () => {
  for (const { why, amendments, field } of vectors.refused) {
    const refusal = { code: PARADOX_ERROR__NETWORK__INVALID_FILE, message: new RegExp(`${RegExp.escape(field)} `) };
    assert.throws(() => parseNetworkFile(JSON.stringify({ ...vectors.file, amendments })), refusal, why);
  }
});

test('an adopting root is read and written in its one form', () => {
  for (const { root, root_cid: cid, amendment } of vectors.adoptions) {
    const decoded = decodeBatchRoot(unhex(root));
    assert.deepEqual(decoded.amendment, renamed(amendment));
    assert.equal(blockCid(encodeBatchRoot(decoded)), cid);
  }
});

test('a root with rules of a later release says so', () => {
  assert.throws(() => decodeBatchRoot(unhex(vectors.later_root)), /rules of a later release/);
});
