// A job that gives the store its own connection or pool. It pays prizes, marks them as paid in a transaction, and commits
// once it has seen them settled. Meanwhile it holds every connection of the pool.
import { createRequire } from 'node:module';

import { createPostgresStore } from '@phantom-paradox/client/postgres';

import { fetchAtOnce, pauseWhile, within } from './stopwatch.mjs';
import { connect, play, read, script, untilSettled, wishesOf } from './user.mjs';

const pg = createRequire(script.drivers)('pg');

class Client extends pg.Client {
  constructor(config) {
    super(config);
    pauseWhile(() => !this.readyForQuery);
  }
}

/** Returns what the store gets, and a function that takes the connections for the job. */
async function open({ shares, size, isWrapped }) {
  const config = { connectionString: script.database };
  const isPool = shares === 'pool';
  const source = isPool ? new pg.Pool({ ...config, Client, max: size, idleTimeoutMillis: 0 }) : new Client(config);
  if (!isPool) await source.connect();

  return {
    given: isWrapped ? (text, values) => source.query(text, values) : source,
    take: () => Promise.all(isPool ? Array.from({ length: size }, () => source.connect()) : [source]),
  };
}

await play(async (call) => {
  const { given, take } = await open(call);
  const client = connect({ store: createPostgresStore(given, { name: script.store }), fetch: fetchAtOnce });

  const ids = [];
  for (const wish of wishesOf(call)) ids.push((await client.pay(wish)).id);
  for (const id of ids) await untilSettled(id);

  const [db] = await take();
  await db.query('CREATE TEMPORARY TABLE paid (id text)');
  await db.query('BEGIN');
  await db.query('INSERT INTO paid SELECT unnest($1::text[])', [ids]);
  const result = await within(call.limit, ids.map((id) => (signal) => read(client, call.method, id, signal)));
  await db.query('COMMIT');

  return { ...result, marks: (await db.query('SELECT FROM paid')).rowCount };
});
