// Reads of a status on a connection or a pool that the program uses too.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { setImmediate } from 'node:timers/promises';

import { createPostgresStore } from '@phantom-paradox/client/postgres';
import pg from 'pg';
import postgres4 from 'postgres';
import postgres3 from 'postgres3';

import { mint, signerOf } from '../../packages/client/test/fake.js';
import { world } from '../../packages/client/test/ledger.js';
import { bounded, until } from './backend.js';
import { direct, openPool } from './pool.js';

const alice = signerOf('alice');
const prize = (reference) => ({ signer: alice, to: signerOf('bob').address, mint: mint.mint, amount: 5n, reference });
const watcher = openPool(direct);

const ofPg = (make, wrap = (db) => db) => async () => {
  const db = make({ connectionString: direct, max: 1 });
  await (db instanceof pg.Client && db.connect());
  return { connection: wrap(db), run: async (text) => (await db.query(text)).rows, end: () => db.end() };
};

const ofPostgres = (postgres) => async () => {
  const sql = postgres(direct, { max: 1, onnotice () {} });
  return { connection: sql, run: (text) => sql.unsafe(text), end: () => sql.end({ timeout: 0 }) };
};

// Each has one connection.
const drivers = {
  'a client of pg': ofPg((config) => new pg.Client(config)),
  'a pool of pg': ofPg((config) => new pg.Pool(config)),
  'a function': ofPg((config) => new pg.Client(config), (db) => (text, values) => db.query(text, values)),
  'postgres 3': ofPostgres(postgres3),
  'postgres 4': ofPostgres(postgres4),
};

/** Lets the test, and not the machine's speed, end the second for which a read waits. */
function holdTime (t) {
  const timeout = AbortSignal.timeout;
  const late = new AbortController();
  t.mock.method(AbortSignal, 'timeout', (milliseconds) => (milliseconds === 1000 ? late.signal : timeout(milliseconds)));
  return late;
}

async function receipts (t) {
  const { rows } = await watcher.query('SELECT FROM paradox.wishes WHERE outbox = $1 AND record LIKE \'%"receipt"%\'', [t.name]);
  return rows.length;
}

for (const [name, open] of Object.entries(drivers)) {
  for (const begin of ['BEGIN', 'BEGIN READ ONLY']) {
    test(`${name}: reads after ${begin} neither end the transaction nor write in it`, bounded, async (t) => {
      const { connection, run, end } = await open();
      t.after(end);
      holdTime(t);
      const client = world(0).device(createPostgresStore(connection, { name: t.name }));
      const sent = [await client.pay(prize('1')), await client.pay(prize('2')), await client.issue({ signer: alice, item: 'sword' })];

      await run(begin);
      await run("SELECT set_config('program.mark', 'kept', true)");
      for (const each of sent) {
        assert.equal((await client.waitFor(each, 'settled')).state, 'settled');
        await client.outbox().catch(() => undefined);
      }
      const [got] = await run("SELECT current_setting('program.mark') AS mark, pg_current_xact_id_if_assigned()::text AS written");
      assert.deepEqual({ ...got }, { mark: 'kept', written: null });

      await run('COMMIT');
      await client.status(sent[0]);
      assert.equal(await receipts(t), 1, 'receipts after a read outside the transaction');
    });
  }
}

for (const ending of ['its second', 'its signal']) {
  test(`a status at a busy pool ends with ${ending}, and its receipt is stored later`, bounded, async (t) => {
    const pool = new pg.Pool({ connectionString: direct, max: 1 });
    t.after(() => pool.end());
    const late = holdTime(t);
    const client = world(0).device(createPostgresStore(pool, { name: t.name }));
    const sent = await client.pay(prize('1'));

    const busy = await pool.connect();
    const stop = new AbortController();
    const status = client.status(sent, stop);
    await until('the read waits for the pool', () => pool.waitingCount > 0);
    (ending === 'its signal' ? stop : late).abort();
    assert.equal((await status).state, 'settled');

    busy.release();
    await until('the receipt is stored', async () => await receipts(t) === 1);
  });
}

for (const step of [1, 2]) {
  test(`a transaction that begins during statement ${step} of a late read is left alone`, bounded, async (t) => {
    const db = new pg.Client({ connectionString: direct });
    await db.connect();
    t.after(() => db.end());
    const late = holdTime(t);

    let [statements, running, begun] = [-Infinity, 0, undefined];
    const query = async (text, values) => {
      running++;
      const result = await db.query(text, values).finally(() => running--);
      if (++statements === step) {
        late.abort();
        await (begun = db.query('BEGIN READ ONLY'));
      }
      return result;
    };
    const client = world(0).device(createPostgresStore(query, { name: t.name }));
    const sent = await client.pay(prize('1'));

    statements = 0;
    await client.status(sent);
    await begun;
    await until('the read has ended', async () => (await setImmediate(), running === 0));
    assert.equal((await db.query('COMMIT')).command, 'COMMIT');
  });
}

for (const step of [1, 2, 3]) {
  test(`a client of pg: a transaction that is queued behind statement ${step} of a read is left alone`, bounded, async (t) => {
    const db = new pg.Client({ connectionString: direct });
    await db.connect();
    t.after(() => db.end());
    holdTime(t);
    const client = world(0).device(createPostgresStore(db, { name: t.name }));
    const sent = await client.pay(prize('1'));

    const query = db.query.bind(db);
    let statements = 0;
    db.query = (...args) => {
      const result = query(...args);
      if (++statements === step) query('BEGIN READ ONLY');
      return result;
    };
    await client.status(sent);
    assert.equal((await query('COMMIT')).command, 'COMMIT');
  });
}
