// Payments with shares in the shared outbox.
import assert from 'node:assert/strict';
import { test } from 'node:test';

import { createPostgresStore } from '@phantom-paradox/client/postgres';

import { signerOf } from '../../packages/client/test/fake.js';
import { order, splitScenarios, splitWorld } from '../../packages/client/test/splits.js';
import { openPool } from './pool.js';

const pool = openPool();

for (const [k, [name, scenario]] of Object.entries(splitScenarios).entries()) {
  test(name, () => scenario(createPostgresStore(pool, { name: `shares ${k}` })));
}

test('only a split is stored in the format that a worker of 0.12.0 leaves alone', async () => {
  const client = splitWorld().device(createPostgresStore(pool, { name: 'formats' }));
  await client.pay({ ...order, signer: signerOf('formats'), reference: 'plain', shares: undefined });
  await client.pay({ ...order, signer: signerOf('formats'), reference: 'split' });

  const { rows } = await pool.query("SELECT format FROM paradox.wishes WHERE outbox = 'formats' ORDER BY reference");
  assert.deepEqual(rows.map(({ format }) => format), ['js/1', 'js/2']);
});
