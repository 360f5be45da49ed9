// The outbox in a directory, with one file per record.
import { createHash } from 'node:crypto';
import { realpathSync, statSync } from 'node:fs';
import { mkdir, readFile, readdir, unlink } from 'node:fs/promises';
import { basename, dirname, join, resolve } from 'node:path';

import { unlessMissing, writeDurably } from './files.js';
import { guardOf } from './guard.js';
import { TagIndex, withFind } from './lookup.js';
import type { Source } from './lookup.js';
import { parseRecord } from './outbox.js';
import type { OutboxRecord, OutboxStore } from './outbox.js';
import { place } from './turns.js';
import type { Placed } from './turns.js';
import { WriterClaim } from './writers.js';

const nameOf = (reference: string): string => `${createHash('sha256').update(reference).digest('hex')}.json`;

/** Resolves the symbolic links in an absolute path, whose last parts need not exist yet. */
function realPath(path: string): string {
  try {
    return realpathSync.native(path);
  } catch {
    return dirname(path) === path ? path : join(realPath(dirname(path)), basename(path));
  }
}

/** Returns a text that changes whenever a file is added to a directory, replaced or deleted. */
function versionOf(directory: string): string {
  const stats = statSync(directory, { throwIfNoEntry: false });
  return `${stats?.ino} ${stats?.mtimeMs} ${stats?.ctimeMs}`;
}

/** A DirectoryIndex starts again when something other than this process has changed its directory. */
class DirectoryIndex extends TagIndex {
  private version = '';
  private writes = 0;

  check(directory: string): void {
    const version = this.writes > 0 ? this.version : versionOf(directory);
    if (version !== this.version) {
      this.version = version;
      this.reset();
    }
  }

  /** Runs a task that writes or deletes a file. Even one that fails may have done so. */
  async change(directory: string, name: string, task: (path: string) => Promise<void>): Promise<void> {
    this.check(directory);
    this.writes++;
    try {
      await task(join(directory, name));
    } finally {
      this.writes--;
      this.touch(name);
      this.version = versionOf(directory);
    }
  }
}

/** Returns the index that all copies of this module share. The number in the symbol must change with its members or tags. */
function indexOf(path: string): DirectoryIndex {
  return (globalThis as Record<symbol, DirectoryIndex | undefined>)[Symbol.for(`paradox.index.1 ${path}`)] ??= new DirectoryIndex();
}

/** Returns the claim that all copies of this module share. */
function claimOf(path: string): WriterClaim {
  return (globalThis as Record<symbol, WriterClaim | undefined>)[Symbol.for(`paradox.writer.1 ${path}`)] ??= new WriterClaim(path);
}

const sourceOf = (directory: string): Source => ({
  names: async () => (await readdir(directory).catch(unlessMissing) ?? []).filter((name) => /^[0-9a-f]{64}.*\.json$/.test(name)),
  read: (name) => readFile(join(directory, name), 'utf8').then((json) => parseRecord(json, join(directory, name)), unlessMissing),
});

/**
 * A store of one file per record in a directory. A record is on disk, synced and renamed into place, before it counts as kept.
 * On one Linux host, the processes that use the directory take turns on each reference. Elsewhere, a second one gets an error.
 */
export function createFileStore(directory: string): OutboxStore {
  const real = realPath(resolve(directory));
  const claim = (): Promise<void> => claimOf(real).check();
  const placed: Placed = { [place]: { within: globalThis, name: real, guard: guardOf(real, claim) } };
  const index = indexOf(real);
  const source = sourceOf(directory);

  let hasListed = false; // A client lists the store for each nonce, so a tool that only copies records claims nothing.
  const list = async (tags?: readonly string[]): Promise<OutboxRecord[]> => {
    hasListed = true;
    index.check(directory);
    return tags === undefined ? index.read(source, await source.names()) : index.find(source, tags);
  };

  return {
    ...placed,
    get: (reference) => source.read(nameOf(reference)),
    set: async (record) => index.change(directory, nameOf(record.reference), async (path) => {
      await mkdir(directory, { recursive: true, mode: 0o700 });
      await (hasListed && claim());
      await writeDurably(path, JSON.stringify(record));
    }),
    delete: async (reference) => index.change(directory, nameOf(reference), (path) => unlink(path).catch(unlessMissing)),
    list: withFind(() => list(), list),
  };
}
