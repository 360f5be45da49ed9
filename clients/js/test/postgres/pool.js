// The database that .ci/postgres has started.
import assert from 'node:assert/strict';

import pg from 'pg';

export const { PARADOX_TEST_POOLER: pooler, PARADOX_TEST_POSTGRES: direct } = process.env;
assert.ok(pooler && direct, 'run this under .ci/postgres, as make postgres does');

/** Returns a pool that outlives a crash of the server, and does not keep its process alive. */
export const openPool = (connectionString = pooler) =>
  new pg.Pool({ connectionString, allowExitOnIdle: true }).on('error', () => {});
