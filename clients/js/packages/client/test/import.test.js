// A file store opens the record files of earlier releases. fence.test.js runs the last release itself.
import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import fs from 'node:fs';
import { join } from 'node:path';
import { DatabaseSync } from 'node:sqlite';
import { test } from 'node:test';
import { promisify } from 'node:util';

import { createMemoryStore } from '@phantom-paradox/client';
import { createFileStore } from '@phantom-paradox/client/node';

import { fileName, newDirectory, writeRecordFiles } from './directory.js';
import { mint, network, signerOf } from './fake.js';
import { world } from './ledger.js';

const alice = signerOf('alice');
const bob = signerOf('bob');
const prize = (reference) => ({ signer: alice, to: bob.address, mint: mint.mint, amount: 5n, reference });
const isNew = { code: 2017 };

const filesIn = (directory) => fs.readdirSync(directory, { withFileTypes: true })
  .filter((entry) => entry.isFile() && entry.name.endsWith('.json')).map(({ name }) => name);
const sorted = (records) => records.toSorted((a, b) => a.reference.localeCompare(b.reference));

/** Leaves the claim of a process that has ended long ago. */
function writeOldClaim (directory) {
  fs.writeFileSync(join(directory, 'writer'), 'process 1.0 on another\nits own locks');
  fs.utimesSync(join(directory, 'writer'), 1, 1);
}

/** Pays some references, and returns their records in a directory of an earlier release. */
async function paidEarlier (t, ...references) {
  const w = world(0);
  const store = createMemoryStore();
  for (const reference of references) await w.device(store).pay(prize(reference));

  const directory = newDirectory(t);
  const records = await store.list();
  writeRecordFiles(directory, records);
  return { ...w, directory, records, open: () => w.device(createFileStore(directory)) };
}

/** Lists a directory in a new process. `shell` and `prelude` run first. */
function listElsewhere (directory, { shell = ':', prelude = '' } = {}) {
  const program = `${prelude}
    const store = (await import(process.argv[1])).createFileStore(process.argv[2]);
    console.log((await store.list()).length);`;
  const command = [process.execPath, '--input-type=module', '--eval', program, import.meta.resolve('@phantom-paradox/client/node'), directory];
  return promisify(execFile)('sh', ['-c', `${shell}; exec "$@"`, 'sh', ...command]);
}

test('a store touches nothing before its first use, and stays where its path was resolved', async (t) => {
  const [first, second] = [newDirectory(t), newDirectory(t)];
  const before = process.cwd();
  t.after(() => process.chdir(before));

  process.chdir(first);
  const store = createFileStore('outbox');
  assert.deepEqual(fs.readdirSync(first), []);

  process.chdir(second);
  await store.set({ reference: 'rent' });
  assert.deepEqual([fs.statSync(join(first, 'outbox', 'outbox.db')).mode & 0o077, fs.readdirSync(second)], [0, []]);
});

test('the first use imports the files, and their references are not paid again', async (t) => {
  const { directory, records, open, paid } = await paidEarlier(t, 'rent', 'lunch');
  writeOldClaim(directory);

  for (const { reference, id } of records) assert.equal((await open().pay(prize(reference))).id, id);
  assert.deepEqual([paid(alice), filesIn(directory)], [10n, []]);
  assert.throws(() => fs.readFileSync(join(directory, 'writer')), { code: 'EISDIR' });
});

test('nothing is imported while an earlier release runs', async (t) => {
  const { directory, open, paid } = await paidEarlier(t, 'rent');
  const path = join(directory, 'writer');
  fs.writeFileSync(path, 'process 1.0 on another\nits own locks');

  const heartbeat = setInterval(() => fs.utimesSync(path, new Date(), new Date()), 20);
  await assert.rejects(open().pay(prize('lunch')), /earlier release .* stop it/).finally(() => clearInterval(heartbeat));
  assert.deepEqual([paid(alice), fs.readdirSync(directory).sort()], [5n, [fileName('rent'), 'writer']]);
});

test('a file that a frozen worker writes after the import counts, and replaces no row', async (t) => {
  const { directory, records: [rent, lunch], open, paid } = await paidEarlier(t, 'rent', 'lunch');
  fs.rmSync(join(directory, fileName('lunch')));
  const store = createFileStore(directory);
  await store.set({ ...rent, yielded: true });

  writeRecordFiles(directory, [rent, lunch]);
  assert.deepEqual([(await open().pay(prize('lunch'))).id, paid(alice), (await store.get('rent')).yielded], [lunch.id, 10n, true]);
});

test('a damaged file stops only the calls that may repeat it, until it is restored or forgotten', async (t) => {
  const { directory, records, open, device, paid } = await paidEarlier(t, 'rent', 'lunch', 'tip');
  for (const { reference } of records) fs.writeFileSync(join(directory, fileName(reference)), '{"refer');
  fs.writeFileSync(join(directory, `._${fileName('rent')}`), 'what macOS adds to a copy');
  writeOldClaim(directory);

  const client = open();
  await client.resume();
  await client.pay(prize('new'));
  await assert.rejects(client.pay(prize('rent')), /"rent" cannot be read/);
  const order = await device().pay({ ...prize('order'), signer: bob, to: alice.address });
  await assert.rejects(client.refund(order, { signer: alice }), /cannot be read/);

  writeRecordFiles(directory, [records[0]]);
  assert.equal((await client.pay(prize('rent'))).id, records[0].id);
  await client.forget('lunch');
  await client.forget(fileName('tip'));
  await client.refund(order, { signer: alice });
  assert.equal(paid(alice), 25n);
});

test('a copy is imported beside its record, and stands for one that is missing', async (t) => {
  const { directory, records: [rent, lunch], open, paid } = await paidEarlier(t, 'rent', 'lunch');
  fs.writeFileSync(join(directory, fileName('rent', ' (1)')), JSON.stringify({ ...rent, yielded: true }));
  fs.renameSync(join(directory, fileName('lunch')), join(directory, fileName('lunch', ' copy')));

  const store = createFileStore(directory);
  assert.deepEqual([(await store.list()).length, await store.get('rent')], [3, rent]);
  assert.deepEqual([(await open().pay(prize('lunch'))).id, paid(alice)], [lunch.id, 10n]);

  await store.delete('rent');
  assert.equal(await store.get('rent'), undefined);
});

const traces = {
  'a record': () => {},
  'an index': (directory) => fs.mkdirSync(join(directory, 'index')),
  'a claim': writeOldClaim,
};
for (const [trace, leave] of Object.entries(traces)) {
  test(`a directory with ${trace} of an earlier release may have forgotten its payments`, async (t) => {
    const { directory, open, paid } = await paidEarlier(t, 'forgotten', 'kept');
    for (const reference of trace === 'a record' ? ['forgotten'] : ['forgotten', 'kept']) fs.rmSync(join(directory, fileName(reference)));
    leave(directory);

    await open().pay(prize('new'));
    assert.equal(paid(alice), 15n);
  });
}

test('the records of another network exempt no key, and neither does an index that is made later', async (t) => {
  const { directory, records: [rent], open } = await paidEarlier(t, 'rent');
  fs.rmSync(join(directory, fileName('rent')));
  writeRecordFiles(directory, [{ ...rent, reference: 'old', id: 'other', text: rent.text.replace(network.hash, bob.address) }]);
  await assert.rejects(open().pay(prize('rent')), isNew);

  fs.mkdirSync(join(directory, 'index'));
  await listElsewhere(directory);
  await assert.rejects(open().pay(prize('rent')), isNew);
});

test('an import that is killed at any step loses neither a record nor its exemption', async (t) => {
  const { records, device } = await paidEarlier(t, 'forgotten', 'rent', 'lunch');
  const killAt = (step) => `
    import fs from 'node:fs';
    import { syncBuiltinESMExports } from 'node:module';
    let steps = 0;
    for (const name of ['mkdirSync', 'unlinkSync', 'readFileSync', 'rmSync']) {
      const real = fs[name];
      fs[name] = (path, ...rest) => {
        if (String(path).startsWith(process.argv[2] + '/') && ++steps === ${step}) process.kill(process.pid, 'SIGKILL');
        return real(path, ...rest);
      };
    }
    syncBuiltinESMExports();`;

  let step = 0;
  for (let isKilled = true; isKilled;) {
    const directory = newDirectory(t);
    writeRecordFiles(directory, records.slice(1));
    writeOldClaim(directory);
    isKilled = await listElsewhere(directory, { prelude: killAt(++step) }).then(() => false, ({ signal }) => signal === 'SIGKILL');

    const isFenced = fs.statSync(join(directory, 'writer'), { throwIfNoEntry: false })?.isDirectory();
    assert.ok(isFenced || filesIn(directory).length === 2, `step ${step}: want the fence or all files, got neither`);
    const store = createFileStore(directory);
    assert.deepEqual(sorted(await store.list()), sorted(records.slice(1)), `step ${step}`);
    await device(store).pay(prize(`after step ${step}`));
  }
  assert.ok(step > 10, `want more than 10 steps, got ${step}`);
});

test('an import on a full disk deletes nothing, and two processes can repeat it at once', async (t) => {
  const { directory, records: [rent] } = await paidEarlier(t, 'rent');
  writeRecordFiles(directory, Array.from({ length: 299 }, (_, k) => ({ ...rent, reference: `prize ${k}` })));

  await assert.rejects(listElsewhere(directory, { shell: 'ulimit -f 200' }), /outbox\.db/);
  assert.equal(filesIn(directory).length, 300);

  const outputs = await Promise.all([listElsewhere(directory), listElsewhere(directory)]);
  assert.deepEqual([outputs.map(({ stdout }) => stdout), filesIn(directory)], [['300\n', '300\n'], []]);
});

test('a database of a later version is refused', async (t) => {
  const directory = newDirectory(t);
  const database = new DatabaseSync(join(directory, 'outbox.db'));
  database.exec('PRAGMA user_version = 3');
  database.close();
  await assert.rejects(createFileStore(directory).get('rent'), /has version 3.*upgrade the client/);
});

test('a record is gone in the turn of the event loop in which its deletion resolves', async (t) => {
  const store = createFileStore(newDirectory(t));
  await store.set({ reference: 'call' });

  let hasTurned = false;
  setImmediate(() => { hasTurned = true; });
  await store.delete('call');
  assert.deepEqual([hasTurned, await store.list()], [false, []]);
});
