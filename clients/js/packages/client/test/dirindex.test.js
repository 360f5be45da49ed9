// The index of a file store spares a new process the records, and hides none of them.
import assert from 'node:assert/strict';
import { createHash } from 'node:crypto';
import fs from 'node:fs';
import { syncBuiltinESMExports } from 'node:module';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';
import timers from 'node:timers/promises';

import { DirectoryIndex } from '../dist/dirindex/index.js';
import { createFileStore } from '../dist/filestore.js';
import { findOf } from '../dist/lookup.js';

/** @typedef {import('node:test').TestContext} TestContext */

const onLinux = { skip: process.platform !== 'linux' && 'only Linux allows a second writer' };
const nameOf = (/** @type {string} */ reference) => `${createHash('sha256').update(reference).digest('hex')}.json`;

/** Returns a directory with the functions that write it. Each `open` is the index of a new process. */
function folder (/** @type {TestContext} */ t) {
  const directory = fs.mkdtempSync(join(tmpdir(), 'paradox-index-'));
  t.after(() => fs.rmSync(directory, { recursive: true }));

  /** Stores a record as a program does that knows no index. */
  const write = (/** @type {string} */ reference, id = reference, known = true) => {
    const path = join(directory, nameOf(reference));
    fs.writeFileSync(`${path}.tmp`, JSON.stringify({ reference, id, named: true, known, sig: 's', text: 'from: a\nnonce: 1' }));
    fs.renameSync(`${path}.tmp`, path);
  };
  /** @type {(index: DirectoryIndex, ...record: Parameters<typeof write>) => Promise<void>} */
  const set = (index, ...record) => index.change(nameOf(record[0]), async () => write(...record));
  return { directory, write, set, open: () => new DirectoryIndex(directory) };
}

/** Replaces a function of `node:fs`, or only counts its calls. */
function replace (/** @type {TestContext} */ t, /** @type {object} */ holder, /** @type {string} */ name, /** @type {Function[]} */ ...by) {
  const { mock } = t.mock.method(holder, name, ...by);
  syncBuiltinESMExports();
  t.after(() => syncBuiltinESMExports(mock.restore()));
  return mock;
}

/** Lets a test run as on another system. */
function pretend (/** @type {TestContext} */ t, /** @type {string} */ platform) {
  const real = Object.getOwnPropertyDescriptor(process, 'platform');
  Object.defineProperty(process, 'platform', { value: platform });
  t.after(() => Object.defineProperty(process, 'platform', real));
}

/** Lets a test run as on NFS, where another host writes the record `theirs` and the kernel does not report that. */
function pretendNfs (/** @type {TestContext} */ t) {
  const { watch } = fs;
  replace(t, fs, 'statfsSync', () => ({ type: 0x6969n }));
  replace(t, fs, 'watch', (path, options, report) => watch(path, options, (type, name) => name.startsWith(nameOf('theirs')) || report(type, name)));
}

test('a new process finds records without listing the directory', async (t) => {
  const { write, set, open } = folder(t);
  write('old');
  const first = open();
  await first.find([]);
  await set(first, 'paid', 'paid', false);
  await set(first, 'paid');
  await set(first, 'unsent', 'unsent', false);

  const listings = replace(t, fs.promises, 'readdir');
  assert.deepEqual(await open().find(['active', 'old', 'paid']), ['unsent', 'old', 'paid'].map(nameOf));
  assert.equal(listings.callCount(), 0);
});

test('a record that another program writes during a write of this one is found', onLinux, async (t) => {
  const { write, open } = folder(t);
  const index = open();
  await index.find([]);

  const listings = replace(t, fs.promises, 'readdir');
  await index.change(nameOf('ours'), async () => ['ours', 'theirs'].forEach((reference) => write(reference)));
  for (const reader of [open(), index]) {
    assert.deepEqual(await reader.find(['theirs']), [nameOf('theirs')]);
  }
  assert.equal(listings.callCount(), 0);
});

for (const [name, watch] of Object.entries({
  'has no watch to spare': () => { throw new Error('ENOSPC'); },
  'reports nothing': () => ({ on () { return this; }, close () {} }),
})) {
  test(`a process whose kernel ${name} seals nothing`, onLinux, async (t) => {
    const { write, open } = folder(t);
    await open().find([]);

    const mock = replace(t, fs, 'watch', watch);
    const index = open();
    await index.change(nameOf('ours'), async () => ['ours', 'theirs'].forEach((reference) => write(reference)));
    assert.deepEqual(await index.find(['ours']), [nameOf('ours')]);

    syncBuiltinESMExports(mock.restore());
    assert.deepEqual(await open().find(['theirs']), [nameOf('theirs')]);
  });
}

// The lives have no pauses, so most writes fall into the tick of the seal before them.
for (const platform of new Set([process.platform, 'darwin'])) {
  test(`no mishap hides a record on ${platform}`, async (t) => {
    pretend(t, platform);

    for (let seed = 1; seed <= 8; seed++) {
      let state = seed;
      const draw = (/** @type {number} */ count) => (state = (state * 48271) % 0x7fffffff) % count;
      const { directory, write, set, open } = folder(t);
      const processes = [open(), open()];
      const stored = new Map();

      for (let step = 0; step < 50; step++) {
        const [reference, id, known, k] = [`r${draw(12)}`, `id${draw(4)}xyz`, draw(3) > 0, draw(2)];
        const files = fs.existsSync(join(directory, 'index')) ? fs.readdirSync(join(directory, 'index')) : [];
        const note = () => stored.set(nameOf(reference), known ? [id] : [id, 'active']);
        await [
          () => write(reference, id, known) ?? note(),
          () => { processes[k] = open(); },
          () => files.length > 0 && fs.truncateSync(join(directory, 'index', files[draw(files.length)]), draw(10)),
          () => fs.rmSync(join(directory, 'index'), { recursive: true, force: true }),
          () => stored.delete(nameOf(reference)) && processes[k].change(nameOf(reference), () => fs.promises.rm(join(directory, nameOf(reference)))),
          () => set(processes[k], reference, id, known).then(note),
        ][Math.min(5, draw(8))]();

        const tag = draw(3) > 0 ? id : 'active';
        const found = await [...processes, open()][draw(3)].find([tag]);
        const hidden = [...stored].filter(([name, tags]) => tags.includes(tag) && !found.includes(name));
        assert.deepEqual(hidden, [], `seed ${seed}, step ${step}`);
      }
    }
  });
}

test('a process that is killed during a write leaves no index that lacks it', async (t) => {
  const { write, open } = folder(t);
  await new Promise((resolve) => {
    void open().change(nameOf('rent'), () => new Promise(() => resolve(write('rent'))));
  });
  assert.deepEqual(await open().find(['rent']), [nameOf('rent')]);
});

test('a directory that is replaced by a newer copy hides no record', onLinux, async (t) => {
  const { directory, write, open } = folder(t);
  write('old');
  const index = open();
  await index.find([]);

  // Most file systems give the new directory the inode of the deleted one.
  const { statSync } = fs;
  const { ino } = statSync(directory, { bigint: true });
  replace(t, fs, 'statSync', (path, options) => Object.assign(statSync(path, options), { ino }));
  fs.rmSync(directory, { recursive: true });
  fs.mkdirSync(join(directory, 'index'), { recursive: true });
  ['old', 'refund'].forEach((reference) => write(reference));

  assert.deepEqual(await index.find(['refund']), [nameOf('refund')]);
});

test('a record is found whose event was lost among those of other stores', onLinux, async (t) => {
  const stores = Array.from({ length: 4 }, () => folder(t));
  const [index, ...others] = stores.map(({ open }) => open());
  await Promise.all([index, ...others].map((one) => one.find([])));

  // The process is frozen meanwhile. All its watches share one queue, which holds 16,384 events.
  stores[0].write('early');
  for (let k = 0; k < 3 * 3000; k++) {
    const path = join(stores[1 + (k % 3)].directory, 'draft');
    fs.closeSync(fs.openSync(path, 'w', 0o600));
    fs.unlinkSync(path);
  }
  stores[0].write('refund');
  await timers.setImmediate();
  await timers.setImmediate();

  assert.deepEqual(await index.find(['refund']), [nameOf('refund')]);
  assert.deepEqual(await stores[0].open().find(['refund']), [nameOf('refund')]);
});

/** Stores the record `ours`, and runs `other` in the middle of that. */
async function setBeside (/** @type {TestContext} */ t, /** @type {import('@phantom-paradox/client').OutboxStore} */ store, /** @type {() => void} */ other) {
  const { renameSync } = fs;
  const mock = replace(t, fs, 'renameSync', (from, to) => renameSync(from, to) ?? (to.endsWith('.json') && !to.includes(nameOf('theirs')) && other()));
  await store.set({ reference: 'ours', id: 'ours', text: '' });
  syncBuiltinESMExports(mock.restore());
}

for (const [name, hasClaim] of [['has not claimed the directory', false], ['loses the directory to 0.10.0', true]]) {
  test(`a process on macOS that ${name} hides no record of the other writer`, async (t) => {
    pretend(t, 'darwin');
    const { directory, write, open } = folder(t);
    await open().find([]);

    const store = createFileStore(directory);
    await (hasClaim && store.list());
    await setBeside(t, store, () => {
      fs.writeFileSync(join(directory, 'writer'), 'process 1.0 on another');
      write('theirs');
    });
    assert.deepEqual(await open().find(['theirs']), [nameOf('theirs')]);
  });
}

test('the only writer on macOS keeps the stored index', async (t) => {
  pretend(t, 'darwin');
  const { directory, open } = folder(t);
  await open().find([]);

  const listings = replace(t, fs.promises, 'readdir');
  const store = createFileStore(directory);
  await store.list();
  await setBeside(t, store, () => undefined);
  assert.deepEqual(await open().find(['ours']), [nameOf('ours')]);
  assert.equal(listings.callCount(), 1);
});

test('a reader on a network file system hides no record that another host writes during its listing', onLinux, async (t) => {
  const { write, open } = folder(t);
  const { readdir } = fs.promises;
  pretendNfs(t);

  const listing = replace(t, fs.promises, 'readdir', (path) => readdir(path).finally(() => write('theirs')));
  await open().find([]);
  syncBuiltinESMExports(listing.restore());

  assert.deepEqual(await open().find(['theirs']), [nameOf('theirs')]);
});

test('a process reads the directory again when it takes that over', onLinux, async (t) => {
  const { directory, write } = folder(t);
  pretendNfs(t);

  const store = createFileStore(directory);
  const find = findOf(store.list);
  await find([]);
  write('theirs');
  fs.writeFileSync(join(directory, 'notes'), ''); // This seems to explain the directory's new time.
  await find([]);

  await store.set({ reference: 'ours', id: 'ours', text: '' });
  assert.deepEqual((await find(['theirs'])).map(({ reference }) => reference), ['theirs']);
});
