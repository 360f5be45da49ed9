// Lets the concurrent writes of a file store share a transaction, because each transaction takes five flushes.
import { clearImmediate, setImmediate } from 'node:timers';

import { Lock } from './lock.js';
import type { RecordDatabase } from './sqlite.js';
import { isBusy } from './sqliteconnection.js';

// The most writes in one transaction. It blocks the event loop and the other processes, so it must stay short.
const maxWrites = 256;

/** A Change is the work of one write. It must be safe to repeat. */
export type Change = (database: RecordDatabase) => void;

interface Write {
  readonly change: Change;
  readonly resolve: () => void;
  readonly reject: (error: unknown) => void;
}

/**
 * Stores writes in one transaction. If that fails, each gets a transaction of its own, and so its own result.
 * If this throws, `writes` still has those without a result.
 */
function commit(database: RecordDatabase, writes: Write[]): void {
  try {
    database.transact(() => writes.forEach(({ change }) => change(database)));
    writes.forEach(({ resolve }) => resolve());
  } catch (error) {
    if (isBusy(error) || !database.isOpen) {
      throw error; // No single write is the cause.
    }

    if (writes.length === 1) {
      writes[0]!.reject(error);
    } else {
      for (; writes.length > 0; writes.shift()) {
        commit(database, writes.slice(0, 1));
      }
    }
  }
}

/** A GroupCommit collects the writes of one turn of the event loop, and stores them in their order. */
export class GroupCommit {
  private readonly flushing = new Lock();
  private readonly queue: Write[] = [];
  private timer: NodeJS.Immediate | undefined;
  private last: Promise<unknown> | undefined;

  /** `use` runs a task on the database. It may run the task again if that has closed the database. */
  constructor(private readonly use: (task: Change) => Promise<void>) {}

  /** Resolves once a change is on disk. */
  write(change: Change): Promise<void> {
    const written = new Promise<void>((resolve, reject) => this.queue.push({ change, resolve, reject }));
    this.last = written.catch(() => undefined);
    this.timer ??= setImmediate(() => this.flush());
    return written;
  }

  /** Resolves once all writes so far have been stored or have failed. */
  async settled(): Promise<void> {
    await this.last;
  }

  /** Begins to store the waiting writes, without waiting for the end of this turn. */
  flush(): void {
    clearImmediate(this.timer);
    this.timer = undefined;
    void this.flushing.run('', async () => {
      while (this.queue.length > 0) {
        await this.commitNext();
      }
    });
  }

  private async commitNext(): Promise<void> {
    let writes: Write[] | undefined;
    const take = (): Write[] => writes ??= this.queue.splice(0, maxWrites);
    try {
      await this.use((database) => commit(database, take())); // Writes can join until it is this process's turn.
    } catch (error) {
      take().forEach(({ reject }) => reject(error));
    }
  }
}
