import { randomBytes } from 'node:crypto';
import { statSync } from 'node:fs';
import { mkdir, readFile, readdir, rm } from 'node:fs/promises';
import { join } from 'node:path';

import { configError, unlessMissing, writeDurably } from '@phantom-paradox/client/internal';

import { isBytes } from './wire.js';

/**
 * A SellerStore keeps what a seller has served. A record is written once. Its name begins with the time after which it is deleted, in
 * unix seconds, and a dot. Sellers that share a store act as one.
 */
export interface SellerStore {
  /** 16 random bytes in base64url, made once with the store. A store that has lost records must have a new realm. */
  readonly realm: string;
  /** Stores a record durably unless the name is taken, and reports whether it did. Of concurrent calls with one name, one succeeds. */
  add(name: string, value: Uint8Array): Promise<boolean>;
  get(name: string): Promise<Uint8Array | undefined>;
  /** Deletes the records whose time is before `now`, in unix seconds. */
  sweep(now: number): Promise<void>;
}

export const newRealm = (): string => randomBytes(16).toString('base64url');

/** Returns the time with which the name of a record begins. */
export const expiryOf = (name: string): string | undefined => /^(\d+)\.b[a-z2-7]+\./.exec(name)?.[1];

const isOver = (name: string, now: number): boolean => Number(expiryOf(name)) < now;

/** Returns a store that ends with the process. A payer whose answer is lost in a crash has then paid for nothing. */
export function createMemorySellerStore(): SellerStore {
  const records = new Map<string, Uint8Array>();
  return {
    realm: newRealm(),
    add: async (name, value) => !records.has(name) && records.set(name, value).has(name),
    get: async (name) => records.get(name),
    sweep: async (now) => records.forEach((_, name) => isOver(name, now) && records.delete(name)),
  };
}

/** Opens or creates a directory of records that are written once. */
export async function openRecords(directory: string): Promise<Pick<SellerStore, 'add'> & { get(name: string): Promise<Buffer | undefined> }> {
  await mkdir(directory, { recursive: true, mode: 0o700 });
  return {
    add: (name, value) => writeDurably(join(directory, name), value, { exclusive: true }).then(
      () => true,
      (error: NodeJS.ErrnoException) => (error.code === 'EEXIST' ? false : Promise.reject(error)),
    ),

    // Most names that are asked for are absent, and a stat finds that out without an exception. Another process may delete one after it.
    get: async (name) => statSync(join(directory, name), { throwIfNoEntry: false }) && readFile(join(directory, name)).catch(unlessMissing),
  };
}

/** Opens or creates a store in a directory, which processes may share. Its file system must have hard links. */
export async function openSellerStore(directory: string): Promise<SellerStore> {
  const { add, get } = await openRecords(directory);

  const sweep = async (now: number): Promise<void> => {
    for (const name of (await readdir(directory)).filter((n) => isOver(n, now))) {
      await rm(join(directory, name), { force: true });
    }
  };

  await add('realm', Buffer.from(newRealm()));
  const realm = (await get('realm'))?.toString();
  if (!isBytes(realm, 16)) {
    throw configError('store', `${join(directory, 'realm')} is damaged; restore it, or delete it and give up the kept answers`);
  }
  return { realm, add, get, sweep };
}
