import { randomBytes, randomUUID } from 'node:crypto';
import { link, mkdir, open, readFile, readdir, rm, unlink } from 'node:fs/promises';
import { join } from 'node:path';

import { configError } from './link.js';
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

const newRealm = (): string => randomBytes(16).toString('base64url');

const isOver = (name: string, now: number): boolean => Number(/^(\d+)\.b[a-z2-7]+\./.exec(name)?.[1]) < now;

const hasCode = (error: unknown, code: string): boolean => (error as NodeJS.ErrnoException).code === code;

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

/** Opens or creates a store in a directory, which processes may share. Its file system must have hard links. */
export async function openSellerStore(directory: string): Promise<SellerStore> {
  const get = (name: string): Promise<Buffer | undefined> =>
    readFile(join(directory, name)).catch((error: unknown) => (hasCode(error, 'ENOENT') ? undefined : Promise.reject(error as Error)));

  // A link fails if its name exists, and shows only a complete file.
  const add = async (name: string, value: Uint8Array): Promise<boolean> => {
    const draft = join(directory, `${name}.${randomUUID()}.tmp`);
    try {
      const file = await open(draft, 'wx', 0o600);
      await file.writeFile(value).then(() => file.sync()).finally(() => file.close());
      await link(draft, join(directory, name));
    } catch (error) {
      if (hasCode(error, 'EEXIST')) {
        return false;
      }
      throw error;
    } finally {
      await unlink(draft).catch(() => undefined); // a sweep deletes a draft that is left
    }

    const folder = await open(directory, 'r');
    await folder.sync().finally(() => folder.close());
    return true;
  };

  const sweep = async (now: number): Promise<void> => {
    for (const name of (await readdir(directory)).filter((n) => isOver(n, now))) {
      await rm(join(directory, name), { force: true });
    }
  };

  await mkdir(directory, { recursive: true, mode: 0o700 });
  await add('realm', Buffer.from(newRealm()));
  const realm = (await get('realm'))?.toString();
  if (!isBytes(realm, 16)) {
    throw configError('store', `${join(directory, 'realm')} is damaged; restore it, or delete it and give up the kept answers`);
  }
  return { realm, add, get, sweep };
}
