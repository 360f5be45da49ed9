import assert from 'node:assert/strict';
import { createHash } from 'node:crypto';
import { test } from 'node:test';

import { PARADOX_ERROR__PROOF__INVALID, PARADOX_ERROR__PROOF__UNREADABLE, parseNetworkFile } from '@phantom-paradox/core';
import { verifyProof } from '@phantom-paradox/core/proof';

import { readCar } from '../dist/proof/car.js';
import { load, unhex } from './vectors.js';

const { network, cases } = load('docs/spec/vectors/proofs.json');
const file = parseNetworkFile(JSON.stringify(network));
const caseOf = (name) => cases.find((c) => c.name === name);
const digestOf = (hex) => createHash('sha256').update(hex, 'hex').digest('hex');

/** Returns a batch whose intents have another version. The CIDs follow, but a certificate's signatures cannot. */
function withVersion (name, version) {
  let { hex } = caseOf(name);
  const reader = readCar(unhex(hex));
  let step = reader.next();
  while (!step.done) step = reader.next();

  const spans = [...step.value.blocks.values()].map((block) => Buffer.from(block).toString('hex')).map((b) => [hex.indexOf(b), b.length]);
  hex = hex.replaceAll('61760162746f', `61760${version}62746f`); // `v`, and then `to`
  for (const [at, length] of [...spans, ...spans, ...spans]) {
    hex = hex.replaceAll(hex.slice(at - 64, at), digestOf(hex.slice(at, at + length)));
  }
  return unhex(hex);
}

test('a later format is unreadable and not false, unless its certificate is', () => {
  const unreadable = { code: PARADOX_ERROR__PROOF__UNREADABLE, message: /later format/ };
  const answer = caseOf('the answer of a node, with the intent').text.replace(/"v": ?1/, '"v":9');
  for (const [data, want] of [
    [withVersion('a batch without a certificate', 9), unreadable],
    [Buffer.from(answer), unreadable],
    [withVersion('a batch without a certificate', 2), { code: PARADOX_ERROR__PROOF__INVALID }],
    [withVersion('a batch', 9), /the certificate does not hold/],
  ]) {
    assert.throws(() => verifyProof(file, data), want);
  }
});

test('a mint that the file lacks is unreadable and not false', () => {
  const older = { ...file, founding: file, mints: [] };
  const answer = Buffer.from(caseOf('the answer of a node, with the intent').text);
  for (const data of [unhex(caseOf('a batch').hex), answer]) {
    assert.throws(() => verifyProof(older, data), { code: PARADOX_ERROR__PROOF__UNREADABLE, message: /network update/ });
  }
});
