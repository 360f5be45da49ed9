// The processes of a Linux host write one directory at the same time. The kernel names the files that they change.
import { watch } from 'node:fs';
import type { FSWatcher } from 'node:fs';
import timers from 'node:timers';

// A program's tests may replace the timers later.
const { setImmediate } = timers;

/** Waits for the next turn of the event loop. */
export const nextTurn = (): Promise<void> => new Promise((resolve) => setImmediate(resolve));

// Beyond so many events between two looks, some may be lost. The kernel queues 16,384.
const maxEvents = 8192;

/** A Watch collects the names of a directory's changed files. */
export class Watch {
  private names = new Set<string>();
  private events = 0;
  private watcher: FSWatcher | undefined;

  /** `isNoise` reports whether the change of a file's content or times means nothing. */
  constructor(directory: string, isNoise: (name: string) => boolean) {
    try {
      this.watcher = process.platform !== 'linux' ? undefined : watch(directory, { persistent: false }, (type, name) => {
        if (!(type === 'change' && isNoise(name ?? '')) && ++this.events <= maxEvents) {
          this.names.add(name ?? '');
        }
      }).on('error', () => {
        this.events = Infinity;
      });
    } catch {
      // The host has no watch to spare.
    }
  }

  get isWorking(): boolean {
    return this.watcher !== undefined;
  }

  get hasNews(): boolean {
    return this.events > 0;
  }

  get hasOverflowed(): boolean {
    return this.events > maxEvents;
  }

  /**
   * Waits until all earlier changes are reported. The kernel queues an event before its call returns, and the event loop
   * reads that queue between any two of its turns.
   */
  async drain(): Promise<void> {
    for (let turns = this.isWorking ? 2 : 0; turns > 0; turns--) {
      await nextTurn();
    }
  }

  /** Returns the names since the last call. */
  take(): Set<string> {
    const { names } = this;
    this.names = new Set();
    this.events = 0;
    return names;
  }

  close(): void {
    this.watcher?.close();
    this.watcher = undefined;
  }
}
