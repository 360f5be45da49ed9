// Up to 0.11.0, a file store had one file per record. This module keeps those releases out of a directory, and reads what
// they have left. docs/spec/outbox-index.md has the steps of the import.
import { createHash } from 'node:crypto';
import { existsSync, mkdirSync, readFileSync, readdirSync, rmSync, statSync, unlinkSync } from 'node:fs';
import { join } from 'node:path';

import { wrong } from './config.js';
import { syncDirectory, unlessMissing } from './files.js';
import { isAlive, readWriter } from './writers.js';

// An earlier release would find no record in the database, and pay again. It reads these names as files before it signs, so
// folders make it fail. Releases from 0.9.0 on read the first, and all that list the directory read the second.
const writerFence = 'writer';
const listingFence = `${'0'.repeat(64)}.json`;

/** A record's file. `hash` is that of the reference, which a damaged file does not show. */
export interface RecordFile {
  readonly name: string;
  readonly hash: string;
  readonly json: string;
}

/** Returns the digest by which a reference is stored. */
export const hashOf = (reference: string): string => createHash('sha256').update(reference).digest('hex');

/** Reports whether a file's name is that of a record, or of a copy that a user has made. */
const isRecordName = (name: string): boolean => /^[0-9a-f]{64}[^/\\]*\.json$/.test(name) && name !== listingFence;

/** Makes every earlier release fail on a directory. It throws while one is running there. */
export async function fenceOut(directory: string): Promise<void> {
  const path = join(directory, writerFence);
  if (statSync(path, { throwIfNoEntry: false })?.isFile()) {
    const writer = readWriter(path);
    if (writer !== undefined && (await isAlive(path, writer))) {
      const cause = `a process of an earlier release uses the directory ${directory} (${writer.title}), and cannot share it with this one`;
      throw wrong('store', `${cause}; stop it before you start this one`);
    }

    mkdirSync(join(directory, 'index'), { recursive: true }); // It shows the directory's use if the import is cut off.
    removeUnlessFolder(path);
  }

  // If an old process has just written its claim, this fails, and the next call finds that process.
  const made = [writerFence, listingFence].filter((name) => mkdirSync(join(directory, name), { recursive: true }) !== undefined);
  if (made.length > 0) {
    await syncDirectory(directory);
  }
}

/** Removes a file, unless another process has just replaced it with the fence. */
function removeUnlessFolder(path: string): void {
  try {
    unlinkSync(path);
  } catch (error) {
    if (statSync(path, { throwIfNoEntry: false })?.isFile()) {
      throw error;
    }
  }
}

/** Reports whether an earlier release has used a directory, even if it has forgotten all records. */
export const hasOldIndex = (directory: string): boolean => existsSync(join(directory, 'index'));

/** Reports whether a reference has a file. */
export const hasRecordFile = (directory: string, reference: string): boolean => existsSync(join(directory, `${hashOf(reference)}.json`));

/** Returns the names of a directory's record files. */
export const recordNames = (directory: string): string[] => readdirSync(directory).filter(isRecordName);

/** Yields record files. One that is gone has been imported by another process. */
export function* readRecordFiles(directory: string, names: readonly string[]): Generator<RecordFile> {
  for (const name of names) {
    const json = readUnlessMissing(join(directory, name));
    if (json !== undefined) {
      yield { name, hash: name.slice(0, 64), json };
    }
  }
}

function readUnlessMissing(path: string): string | undefined {
  try {
    return readFileSync(path, 'utf8');
  } catch (error) {
    return unlessMissing(error as NodeJS.ErrnoException);
  }
}

function removeUnlessMissing(path: string): void {
  try {
    unlinkSync(path); // `rmSync` would examine the file first.
  } catch (error) {
    unlessMissing(error as NodeJS.ErrnoException);
  }
}

/** Deletes imported files and their index. The deletion is durable, so that no forgotten record comes back. */
export async function deleteRecordFiles(directory: string, names: readonly string[]): Promise<void> {
  for (const name of names) {
    removeUnlessMissing(join(directory, name));
  }
  rmSync(join(directory, 'index'), { recursive: true, force: true });
  await syncDirectory(directory);
}
