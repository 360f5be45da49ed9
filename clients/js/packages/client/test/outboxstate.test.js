import assert from 'node:assert/strict';
import { test } from 'node:test';

import { load } from '../../core/test/vectors.js';
import { decide } from '../dist/outboxstate.js';

for (const { name, record, event, want } of load('docs/spec/vectors/wishes.json').rows) {
  test(`wishes.json: ${name}`, () => {
    for (const stage of record.stages) {
      const fate = Object.freeze({ stage, renews: record.renews ?? [], cancel: record.cancel });
      assert.deepEqual(decide(fate, { renews: [], ...event }), { ...fate, ...want });
    }
  });
}
