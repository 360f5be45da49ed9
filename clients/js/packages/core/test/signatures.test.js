// The crafted payments of docs/spec/vectors/signatures.json.
import assert from 'node:assert/strict';
import { test } from 'node:test';

import { PARADOX_ERROR__INTENT__INVALID, decodeIntent, intentId, isParadoxError, networkOf, parseNetworkFile, verifyIntent } from '@phantom-paradox/core';

import { load, unhex } from './vectors.js';

const tables = load('docs/spec/vectors/signatures.json');
const cofactored = new Map(tables[1].cases.map(({ name, valid }) => [name, valid]));

for (const { file, hash, cases } of tables) {
  test(`crafted payments follow the cofactored rule in version ${file.version}`, () => {
    const network = networkOf(parseNetworkFile(JSON.stringify(file)));
    assert.equal(network.hash, hash);

    for (const { name, wire } of cases) {
      const signed = decodeIntent(unhex(wire));
      if (cofactored.get(name)) {
        assert.equal(verifyIntent(network, signed), intentId(network, signed), name);
      } else {
        assert.throws(() => verifyIntent(network, signed), (error) => isParadoxError(error, PARADOX_ERROR__INTENT__INVALID), name);
      }
    }
  });
}
