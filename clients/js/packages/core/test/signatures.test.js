// The crafted payments of docs/spec/vectors/signatures.json.
import assert from 'node:assert/strict';
import { test } from 'node:test';

import { PARADOX_ERROR__INTENT__INVALID, decodeIntent, intentId, isParadoxError, networkOf, parseNetworkFile, verifyIntent } from '@phantom-paradox/core';

import { load, unhex } from './vectors.js';

for (const { file, hash, cases } of load('docs/spec/vectors/signatures.json')) {
  test(`crafted payments have the verdicts of version ${file.version}`, () => {
    const network = networkOf(parseNetworkFile(JSON.stringify(file)));
    assert.equal(network.hash, hash);

    for (const { name, wire, valid } of cases) {
      const signed = decodeIntent(unhex(wire));
      if (valid) {
        assert.equal(verifyIntent(network, signed), intentId(network, signed), name);
      } else {
        assert.throws(() => verifyIntent(network, signed), (error) => isParadoxError(error, PARADOX_ERROR__INTENT__INVALID), name);
      }
    }
  });
}
