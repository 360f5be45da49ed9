// The file store keeps its rollback journal, and its writes share transactions. Plain connections stand for 0.12.0.
import assert from 'node:assert/strict';
import { spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { copyFileSync, existsSync, readFileSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { DatabaseSync } from 'node:sqlite';
import { test } from 'node:test';

import { createFileStore } from '@phantom-paradox/client/node';

import { RecordDatabase } from '../dist/sqlite.js';
import { newDirectory } from './directory.js';
import { mint, signerOf } from './fake.js';
import { world } from './ledger.js';

const alice = signerOf('alice');
const prize = (reference) => ({ signer: alice, to: signerOf('bob').address, mint: mint.mint, amount: 5n, reference });
const onLinux = { skip: process.platform !== 'linux' && 'only Linux has the locks' };

const fileOf = (directory) => join(directory, 'outbox.db');
const referencesIn = async (store) => (await store.list()).map(({ reference }) => reference);

/** Reports whether the header of a store's file asks for a write-ahead log. */
const asksForLog = (directory) => readFileSync(fileOf(directory))[18] === 2;

/** Runs a statement on a connection of its own, and returns the first value of each row. */
function query (directory, sql) {
  const database = new DatabaseSync(fileOf(directory));
  try {
    return database.prepare(sql).all().map((row) => Object.values(row)[0]);
  } finally {
    database.close();
  }
}

/** Starts a process that turns the log on and keeps the file open. Returns a function that kills it. */
async function holdWithLog (t, directory, sql = '') {
  const program = `
    globalThis.database = new (require('node:sqlite').DatabaseSync)(process.argv[1]);
    database.exec('PRAGMA journal_mode = WAL; PRAGMA user_version;' + process.argv[2]);
    process.on('message', () => {}).send('open');`;
  const stdio = ['ignore', 'inherit', 'inherit', 'ipc'];
  const child = spawn(process.execPath, ['--eval', program, fileOf(directory), sql], { stdio });
  t.after(() => child.kill('SIGKILL'));
  await once(child, 'message');
  return () => child.kill('SIGKILL') && once(child, 'exit');
}

/** Returns a store that has paid the rent, and a client whose signatures are counted. */
async function afterRent (t) {
  const { device, paid } = world(0);
  const directory = newDirectory(t);
  const store = createFileStore(directory);
  const { id } = await device(store).pay(prize('rent'));

  const sign = t.mock.fn((...parts) => alice.sign(...parts));
  const pay = (place, reference) => device(createFileStore(place))
    .pay({ ...prize(reference), signer: { ...alice, sign } });
  return { directory, store, id, pay, paid, signatures: () => sign.mock.callCount() };
}

test('a store of version 1 is refused while it is open, and keeps the log of a killed process', async (t) => {
  const { directory: source, id, pay, paid, signatures } = await afterRent(t);
  const directory = newDirectory(t);
  copyFileSync(fileOf(source), fileOf(directory));
  query(directory, 'DELETE FROM records');
  query(directory, 'PRAGMA user_version = 1');
  const kill = await holdWithLog(t, directory, `
    ATTACH '${fileOf(source)}' AS source;
    INSERT INTO records SELECT * FROM source.records;
    INSERT INTO tags SELECT * FROM source.tags`);

  await assert.rejects(pay(directory, 'lunch'), /outbox\.db open .* Stop that process/);
  assert.deepEqual([signatures(), query(directory, 'PRAGMA user_version')], [0, [1]]);

  await kill();
  assert.ok(statSync(`${fileOf(directory)}-wal`).size > 0, 'want a log with the record, got an empty one');
  assert.deepEqual([(await pay(directory, 'rent')).id, paid(alice)], [id, 5n]);
  assert.deepEqual([asksForLog(directory), existsSync(`${fileOf(directory)}-wal`)], [false, false]);
  assert.deepEqual(query(directory, 'PRAGMA user_version'), [2]);
});

test('a running store restores its mode before it writes', async (t) => {
  const { directory, store } = await afterRent(t);
  query(directory, 'PRAGMA journal_mode = WAL');

  await Promise.all([store.set({ reference: 'lunch' }), store.delete('rent')]);
  assert.deepEqual([asksForLog(directory), await referencesIn(store)], [false, ['lunch']]);
});

test('a read keeps no log open, whose lock a backup would drop', async (t) => {
  const { directory, store } = await afterRent(t);
  query(directory, 'PRAGMA journal_mode = WAL');

  assert.deepEqual([await referencesIn(store), existsSync(`${fileOf(directory)}-wal`)], [['rent'], false]);
});

test('a running store signs and writes nothing while another process keeps the log on', async (t) => {
  const { directory, store, pay, paid, signatures } = await afterRent(t);
  const kill = await holdWithLog(t, directory);

  await assert.rejects(store.set({ reference: 'tip' }), /Stop that process/);
  await assert.rejects(pay(directory, 'lunch'), /Stop that process/);
  assert.equal(signatures(), 0);

  await kill();
  await pay(directory, 'lunch');
  assert.deepEqual([paid(alice), asksForLog(directory), await referencesIn(store)], [10n, false, ['rent', 'lunch']]);
});

test('the file of a later release keeps its mode, and a running store stops writing to it', async (t) => {
  const { directory, store } = await afterRent(t);
  query(directory, 'PRAGMA user_version = 3');
  await assert.rejects(store.set({ reference: 'lunch' }), /has version 3/);

  query(directory, 'PRAGMA journal_mode = WAL');
  await assert.rejects(store.set({ reference: 'lunch' }), /has version 3/);
  assert.equal(asksForLog(directory), true);
});

test('concurrent writes share a transaction, and each resolves after the commit', async (t) => {
  const directory = newDirectory(t);
  const store = createFileStore(directory);
  await store.get('opening');
  const { mock: transactions } = t.mock.method(RecordDatabase.prototype, 'transact');

  const counts = await Promise.all(Array.from({ length: 64 }, async (_, k) => {
    await store.set({ reference: `prize ${k}` });
    return query(directory, 'SELECT count(*) FROM records')[0];
  }));
  assert.deepEqual([transactions.callCount(), new Set(counts)], [1, new Set([64])]);
});

test('a read sees the writes that were begun before it, in their order', async (t) => {
  const store = createFileStore(newDirectory(t));
  const writes = [store.set({ reference: 'rent', id: 'old' }), store.set({ reference: 'rent', id: 'new' })];
  await Promise.resolve();

  assert.equal((await store.get('rent')).id, 'new');
  await Promise.all(writes);
});

for (const action of ['FAIL', 'ROLLBACK']) {
  test(`a write that ends with ${action} fails alone`, async (t) => {
    const directory = newDirectory(t);
    const store = createFileStore(directory);
    await store.get('opening');
    query(directory, `CREATE TRIGGER refuse AFTER INSERT ON records WHEN new.json LIKE '%bad%'
      BEGIN SELECT RAISE(${action}, 'refused'); END`);

    const results = await Promise.allSettled(['first', 'bad', 'last'].map((reference) => store.set({ reference })));
    assert.deepEqual(results.map(({ status }) => status), ['fulfilled', 'rejected', 'fulfilled']);
    assert.deepEqual(await referencesIn(store), ['first', 'last']);
  });
}

test('another process waits for a transaction whose lock a backup has dropped', onLinux, async (t) => {
  const directory = newDirectory(t);
  const store = createFileStore(directory);
  await store.get('opening');

  // The rival writes, and ends as soon as it has to wait.
  const program = `
    const { createFileStore } = await import(process.argv[1]);
    const { systemClock } = await import(new URL('clock.js', process.argv[1]));
    const store = createFileStore(process.argv[2]);
    systemClock.sleep = () => process.exit(7);
    await store.set({ reference: 'rival' });`;
  const command = ['--input-type=module', '--eval', program, import.meta.resolve('@phantom-paradox/client/node')];

  let status;
  const { set } = RecordDatabase.prototype;
  t.mock.method(RecordDatabase.prototype, 'set', function (json) {
    set.call(this, json);
    readFileSync(fileOf(directory));
    ({ status } = spawnSync(process.execPath, [...command, directory]));
  });
  await store.set({ reference: 'rent' });
  assert.deepEqual([status, await referencesIn(store)], [7, ['rent']]);
});
