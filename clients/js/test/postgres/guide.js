// Follows docs/build/servers.md as its reader would.
import assert from 'node:assert/strict';
import { test } from 'node:test';

import { openPool, pooler } from './pool.js';

await openPool().query('CREATE DATABASE guide');
process.env.DATABASE_URL = pooler.replace(/postgres$/, 'guide');
const { bounded, follow } = await import('../pages.js'); // It reads the environment.

test('docs/build/servers.md', bounded, async () => {
  await follow('first-payment.md');
  const said = await follow('servers.md');

  const ids = [...said.matchAll(/^settled (\w+)$/gm)].map(([, id]) => id);
  assert.deepEqual({ calls: ids.length, payments: new Set(ids).size }, { calls: 6, payments: 3 }, said);
});
