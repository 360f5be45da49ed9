// The rows in version-1.json are stored data, and never change.
import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { before, test } from 'node:test';

import { createPostgresStore } from '@phantom-paradox/client/postgres';

import { signerOf } from '../../packages/client/test/fake.js';
import { world } from '../../packages/client/test/ledger.js';
import { path } from './backend.js';
import { openPool } from './pool.js';

const pool = openPool();

before(async () => {
  const columns = 'outbox, network, reference, named, wallet, signer, nonce, claimed, expires, state, format, record';
  await pool.query(
    `INSERT INTO paradox.wishes (${columns}) SELECT ${columns} FROM json_populate_recordset(NULL::paradox.wishes, $1)`,
    [readFileSync(path('version-1.json'), 'utf8')],
  );
});

test('a reference in js/1 keeps its nonce', async () => {
  const client = world(0).device(createPostgresStore(pool, { name: 'version 1' }));
  const wish = { signer: signerOf('alice'), to: signerOf('bob').address, mint: 'USDC', amount: '1' };
  const nonceOf = async (reference) => (await client.pay({ ...wish, reference })).signed.nonce;
  assert.deepEqual([await nonceOf('new in js'), await nonceOf('js')], [2n, 1n]);
});

test('a reference in python/1 keeps its nonce', () => {
  const options = { cwd: path('../../../python'), env: { ...process.env, PYTHONPATH: '.' } };
  const said = execFileSync('.venv/bin/python', ['-B', 'tests/postgres_stored.py', 'new in python', 'python'], options);
  assert.deepEqual(JSON.parse(said), [2, 1]);
});
