// The entry point @phantom-paradox/client/postgres. It imports no driver, and nothing of Node.js.
import { wrong } from '../config.js';
import { parseAfter } from '../marks.js';
import type { NewOutboxOptions } from '../marks.js';
import { openShared } from '../shared.js';
import type { SharedStore } from '../shared.js';
import { Database } from './database.js';
import type { PostgresOptions } from './database.js';
import type { PostgresConnection } from './drivers.js';
import { PostgresOutbox } from './outbox.js';
import * as sql from './statements.js';

export type { PostgresOptions } from './database.js';
export type { PostgresConnection } from './drivers.js';
export { schema, schemaVersion } from './schema.js';

// A century, which keeps the date within the range of PostgreSQL.
const maxDays = 36_500;

/** An outbox that any number of processes share. Pass it as the `store` of a client or an x402 payer. */
export interface PostgresStore extends SharedStore {
  /** Deletes what expired and was last written more than `days` ago, and counts it. A deleted reference pays again. It spares the payments of subscriptions. */
  prune(age: { readonly days: number }): Promise<number>;
}

/** Returns an outbox in a database that has the `schema`. It runs no statement before its first use. */
export function createPostgresStore(connection: PostgresConnection, options: PostgresOptions & NewOutboxOptions = {}): PostgresStore {
  const database = new Database(connection, options);
  const marks = { place: `"${database.name}" in PostgreSQL`, after: parseAfter(options.after) };

  // A wrapper around these methods would let two workers overwrite each other.
  const refuse = (): Promise<never> =>
    Promise.reject(wrong('store', 'give a PostgreSQL store to the client itself, and use its outbox and forget'));

  return {
    get: refuse,
    set: refuse,
    delete: refuse,
    list: refuse,
    [openShared]: (network, clock) => new PostgresOutbox(database, network, clock, marks),
    prune: (age) => prune(database, age?.days),
  };
}

async function prune(database: Database, days: number): Promise<number> {
  if (!(days >= 1 && days <= maxDays)) {
    throw wrong('days', `${days} must be a number from 1 to ${maxDays}`);
  }

  for (let total = 0; ;) {
    const { length } = await database.run(sql.prune, `${days}`);
    total += length;
    if (length < sql.pageSize) {
      return total;
    }
  }
}
