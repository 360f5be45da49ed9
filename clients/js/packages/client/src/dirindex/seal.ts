// A seal states that an index covers its directory while that has a stamp.
import { randomInt, randomUUID } from 'node:crypto';
import { closeSync, constants, openSync, readFileSync, statSync, unlinkSync, utimesSync, writeSync } from 'node:fs';
import { join } from 'node:path';
import { crc32 } from 'node:zlib';

/** The part of an index that changes with each write. */
export interface Seal {
  stamp: string;
  /** The length and the checksum of each bucket's beginning, one after the other. */
  readonly sums: number[];
  /** The names of the files that each lookup may want. */
  readonly active: Set<string>;
  /** How many lines were added, and how many files removed, since the index was built. */
  added: number;
  removed: number;
}

// The number must change with the format and with the tags.
const sealFile = 'seal-1';
// The least and the greatest age of a stamp, in microseconds.
const minAge = 60e6;
const maxAge = 3660e6;

/** Returns a directory's time of modification in microseconds, its time of change and its inode, or '' if it is missing. */
export function readStamp(directory: string): string {
  const stats = statSync(directory, { bigint: true, throwIfNoEntry: false });
  return stats === undefined ? '' : `${stats.mtimeNs / 1000n} ${stats.ctimeNs} ${stats.ino}`;
}

export const inodeOf = (stamp: string): string | undefined => stamp.split(' ')[2];

/**
 * Gives a directory a random time in the past, which even a change within the same tick of the clock replaces. It returns
 * nothing if the directory does not have that time afterwards.
 */
export function writeStamp(directory: string): string | undefined {
  const now = Date.now();
  const past = 1000 * now - randomInt(minAge, maxAge);
  try {
    utimesSync(directory, now / 1000, (past + 0.5) / 1e6); // Half a microsecond outweighs the rounding.
  } catch {
    return undefined;
  }
  const stamp = readStamp(directory);
  return stamp.startsWith(`${past} `) ? stamp : undefined;
}

/** Reports whether a new file replaces a stamp, which it does not in an object store. */
export function showsChanges(directory: string): boolean {
  const trial = writeStamp(directory);
  const probe = join(directory, `${randomUUID()}.tmp`);
  closeSync(openSync(probe, 'wx', 0o600));
  unlinkSync(probe);
  return trial === undefined || readStamp(directory).split(' ')[0] !== trial.split(' ')[0];
}

/** Writes a seal over the last one. Truncating that would make some file systems wait for the disk. */
export function writeSeal(folder: string, seal: Seal): void {
  const json = JSON.stringify({ ...seal, active: [...seal.active] });
  const file = openSync(join(folder, sealFile), constants.O_CREAT | constants.O_WRONLY, 0o600);
  try {
    writeSync(file, `${crc32(json)} ${json}\n`, 0);
  } finally {
    closeSync(file);
  }
}

/** Returns the stored seal if it is intact and has a stamp. */
export function readSeal(folder: string, stamp: string): Seal | undefined {
  try {
    const [, checksum, json = ''] = /^(\d+) (.*)\n/.exec(readFileSync(join(folder, sealFile), 'utf8')) ?? [];
    const stored = JSON.parse(json) as Seal;
    return checksum === `${crc32(json)}` && stored.stamp === stamp ? { ...stored, active: new Set(stored.active) } : undefined;
  } catch {
    return undefined;
  }
}
