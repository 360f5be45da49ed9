// The readable fields of receipts and confirmations must equal the signed ones.
import assert from 'node:assert/strict';
import { readFileSync, readdirSync } from 'node:fs';
import { test } from 'node:test';

import {
  isParadoxError, parseConfirmation, parseNetworkFile, parseReceipt, verifyConfirmation, verifyReceipt,
} from '@phantom-paradox/core';

import { changes, copyPath } from './changes.js';
import { load } from './vectors.js';

test('no field of a receipt or a confirmation can be changed', () => {
  const { network, cases } = load('docs/spec/vectors/committees.json');
  // The vector's code hash and cluster are zero, which no file may have, so they are put back after reading.
  const valid = { ...network, code_hash: network.program_id, cluster: network.program_id };
  const file = { ...parseNetworkFile(JSON.stringify(valid)), codeHash: network.code_hash, cluster: network.cluster };
  const named = (name) => cases.find((c) => c.name === name);

  for (const [proof, verify] of [
    [named('an old receipt').receipt, (value) => verifyReceipt(file, parseReceipt(value))],
    [named('a current confirmation').confirmation, (value) => verifyConfirmation(file, parseConfirmation(value))],
  ]) {
    verify({ ...proof, amount: '9' });
    for (const path of changes(proof)) {
      const names = (e) => !copyPath.test(path) || e.context.detail.endsWith(`the field ${path}`);
      assert.throws(() => verify(proof), (e) => isParadoxError(e) && names(e), path);
    }
  }
});

test('the receipts in the answers of every release are read', () => {
  const releases = new URL('../../../../../test/compat/testdata/', import.meta.url);
  const proofs = readdirSync(releases).filter((name) => /^\d/.test(name))
    .flatMap((name) => JSON.parse(readFileSync(new URL(`${name}/answers.json`, releases), 'utf8')).online ?? [])
    .flatMap(({ answer }) => answer?.accepted?.proof ?? []);

  assert.ok(proofs.length >= 8, `got ${proofs.length} receipts, want at least 8`);
  for (const proof of proofs) assert.equal(parseReceipt(proof).id, proof.id);
});
