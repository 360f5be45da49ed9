// Where a payer keeps its references.
import { readdir, rm } from 'node:fs/promises';
import { join } from 'node:path';

import { openRecords } from './store.js';

/** A PurchaseStore keeps the calls that have a reference. A record is written once. Payers that share a store pay each reference once. */
export interface PurchaseStore {
  /** Stores a record durably unless the name is taken, and reports whether it did. Of concurrent calls with one name, one succeeds. */
  add(name: string, value: Uint8Array): Promise<boolean>;
  get(name: string): Promise<Uint8Array | undefined>;
  /** Deletes a record, if there is one. */
  delete(name: string): Promise<void>;
  /** Returns the names of all records, in any order. */
  names(): Promise<readonly string[]>;
}

/** Returns a store that ends with the process. After a restart, every reference pays again. */
export function createMemoryPurchaseStore(): PurchaseStore {
  const records = new Map<string, Uint8Array>();
  return {
    add: async (name, value) => !records.has(name) && records.set(name, value).has(name),
    get: async (name) => records.get(name),
    delete: async (name) => void records.delete(name),
    names: async () => [...records.keys()],
  };
}

/** Opens or creates a store in a directory, which processes may share. Its file system must have hard links. */
export async function openPurchaseStore(directory: string): Promise<PurchaseStore> {
  return { ...(await openRecords(directory)), delete: (name) => rm(join(directory, name), { force: true }), names: () => readdir(directory) };
}
