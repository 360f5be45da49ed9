import assert from 'node:assert/strict';
import { test } from 'node:test';

import * as core from '@phantom-paradox/core';

const codes = Object.entries(core).filter(([name]) => name.startsWith('PARADOX_ERROR__'));

test('every error has a number of its own and a message', () => {
  assert.ok(codes.length >= 30, `got ${codes.length}`);
  assert.equal(new Set(codes.map(([, code]) => code)).size, codes.length);
  const context = new Proxy({}, { get: (_, name) => `<${String(name)}>` });
  for (const [name, code] of codes) {
    const message = core.getErrorMessage(code, context);
    assert.ok(message.length > 20, name);
    assert.doesNotMatch(message, /[{}]|undefined/, name);
  }
});

test('an error tells its number, is narrowed by it, and cuts what came from outside', () => {
  const error = new core.ParadoxError(core.PARADOX_ERROR__ENCODING__INVALID_KEY, { text: 'x'.repeat(100_000) });
  assert.match(error.message, /\(Paradox error 1000\)$/);
  assert.ok(error.message.length < 1000);
  assert.ok(core.isParadoxError(error) && core.isParadoxError(error, 1000) && !core.isParadoxError(error, 1001));
  assert.ok(!core.isParadoxError(new Error('x')) && !core.isParadoxError(undefined));
  assert.throws(() => { error.context.text = 'y'; }, TypeError);
});

test('an attempt that names no node is told by its reason alone', () => {
  const attempts = [{ node: '', reason: 'no node answered' }];
  const message = core.getErrorMessage(core.PARADOX_ERROR__CLIENT__UNCERTAIN, { id: 'x', reference: 'order 1', attempts });
  assert.match(message, /is unknown: no node answered;/);
});
