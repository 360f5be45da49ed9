import assert from 'node:assert/strict';
import { test } from 'node:test';

import { Holders } from '../dist/postgres/holders.js';

const now = 1000n;

test('a row that holds the nonce 1 is left alone, sent or made to yield', () => {
  for (const [row, next, want] of [
    [{ state: 'open', idle: 9 }, 513n, { nonce: 513n, sends: false }],
    [{ state: 'open', idle: 10 }, 2n, { nonce: 2n, sends: true }],
    [{ state: 'open', idle: 1 }, 514n, { nonce: 514n, sends: true }],
    [{ state: 'open', idle: 10, expires: 1000 }, 2n, { nonce: 2n, sends: false }],
    [{ state: 'open', age: 9 }, undefined, { nonce: undefined, sends: false }],
    [{ state: 'taken', age: 10, idle: 10 }, 770n, { nonce: 1n, sends: false }],
    [{ state: 'refused', idle: 10 }, 769n, { nonce: 769n, sends: false }],
    [{ state: 'refused' }, 770n, { nonce: 1n, sends: false }],
    [{ state: 'lent', age: 99, idle: 99, expires: 940 }, undefined, { nonce: undefined, sends: false }],
    [{ state: 'lent', expires: 939 }, undefined, { nonce: 1n, sends: false }],
  ]) {
    const holders = new Holders([{ nonce: '1', age: 0, idle: 0, expires: 2000, ...row }], now);
    const free = next === undefined ? [1n] : [1n, next];
    const got = { nonce: holders.choose(free, 0), sends: holders.abandoned(free).length > 0 };
    assert.deepEqual(got, want, `${JSON.stringify(row)} before ${next}`);
  }
});
