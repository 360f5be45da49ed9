// Shows which copies of a wallet are running. Each locks a file of its own, and the system ends that lock with the process.
// A process id would not do: it is used again, and copies in containers all have the same one.
import { randomUUID } from 'node:crypto';
import { existsSync, mkdirSync, readdirSync, rmSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { DatabaseSync } from 'node:sqlite';

import { isBusy } from '@phantom-paradox/client/internal';

// A file that is younger may be that of a copy which is about to lock it. In milliseconds.
const leastAge = 3_600_000;

/** Copies holds the lock of this process. Node.js has no other file lock than SQLite's. */
export class Copies {
  /** The name of this copy. */
  readonly own = randomUUID();
  private readonly lock: DatabaseSync;

  constructor(private readonly directory: string) {
    mkdirSync(directory, { recursive: true, mode: 0o700 });
    this.lock = new DatabaseSync(join(directory, this.own));
    this.lock.exec('PRAGMA journal_mode = MEMORY; BEGIN EXCLUSIVE');
  }

  isRunning(name: string): boolean {
    if (name === this.own) {
      return true;
    }

    const path = join(this.directory, name);
    try {
      using probe = new DatabaseSync(path, { readOnly: true });
      probe.exec('PRAGMA schema_version');
      return false;
    } catch (error) {
      if (!isBusy(error) && existsSync(path)) {
        throw error;
      }
      return isBusy(error);
    }
  }

  /** Deletes the files of copies that were killed. */
  sweep(): void {
    for (const name of readdirSync(this.directory)) {
      const path = join(this.directory, name);
      const age = Date.now() - (statSync(path, { throwIfNoEntry: false })?.mtimeMs ?? Infinity);
      if (age > leastAge && !this.isRunning(name)) {
        rmSync(path, { force: true });
      }
    }
  }

  close(): void {
    this.lock.close();
    rmSync(join(this.directory, this.own), { force: true });
  }
}
