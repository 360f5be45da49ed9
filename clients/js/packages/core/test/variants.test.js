import assert from 'node:assert/strict';
import { test } from 'node:test';

import { networkHash, parseNetworkFile } from '@phantom-paradox/core';

import { load } from './vectors.js';

const original = JSON.stringify(load('docs/spec/vectors/network.json').file);

for (const variant of load('docs/spec/vectors/network-variants.json').variants) {
  test(`a network file that a node takes: ${variant.name}`, () => {
    assert.equal(networkHash(parseNetworkFile(original.replace(variant.replace, variant.with))), variant.hash);
  });
}
