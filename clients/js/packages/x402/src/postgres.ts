// The store of sellers that share a database. Python's has the same rows.
import { Database, configError } from '@phantom-paradox/client/internal';
import type { PostgresConnection, PostgresOptions } from '@phantom-paradox/client/postgres';

import { expiryOf, newRealm } from './store.js';
import type { SellerStore } from './store.js';
import { isBytes } from './wire.js';

const insert = `result AS (
  INSERT INTO paradox.sales (seller, name, expires, value)
  VALUES ($1::text, $2::text, $3::text::bigint, decode($4::text, 'base64')) ON CONFLICT DO NOTHING RETURNING 1)`;
const select = `result AS (
  SELECT encode(value, 'base64') AS value FROM paradox.sales WHERE seller = $1::text AND name = $2::text)`;
const deleteOld = `
  swept AS (DELETE FROM paradox.sales WHERE seller = $1::text AND expires < $2::text::bigint), result AS (SELECT 1)`;

/** Opens or creates a seller's store in a database that has the `schema` of @phantom-paradox/client/postgres. */
export async function openPostgresSellerStore(
  connection: PostgresConnection, options: PostgresOptions = {},
): Promise<SellerStore> {
  const database = new Database(connection, options);

  const add = async (name: string, value: Uint8Array): Promise<boolean> =>
    (await database.run(insert, name, expiryOf(name) ?? null, Buffer.from(value).toString('base64'))).length > 0;

  const get = async (name: string): Promise<Buffer | undefined> => {
    const [row] = await database.run<{ value: string }>(select, name);
    return row && Buffer.from(row.value, 'base64');
  };

  const sweep = async (now: number): Promise<void> => void (await database.run(deleteOld, `${Math.floor(now)}`));

  await add('realm', Buffer.from(newRealm()));
  const realm = (await get('realm'))?.toString();
  if (!isBytes(realm, 16)) {
    throw configError('store', 'the realm in paradox.sales is damaged; restore it, or delete it and all answers');
  }
  return { realm, add, get, sweep };
}
