// The store of a test's driver.
import { randomUUID } from 'node:crypto';
import { existsSync, readFileSync, writeFileSync } from 'node:fs';

import { createFileStore } from '@phantom-paradox/client/node';

/** Returns the store at a path. Under .ci/postgres it is in the database, and the path has only its name. */
export async function openStore (path) {
  if (!process.env.PARADOX_TEST_POOLER) return createFileStore(path);

  const { createPostgresStore } = await import('@phantom-paradox/client/postgres');
  const { openPool } = await import('./postgres/pool.js');
  if (!existsSync(path)) writeFileSync(path, randomUUID());
  return createPostgresStore(openPool(), { name: readFileSync(path, 'utf8') });
}
