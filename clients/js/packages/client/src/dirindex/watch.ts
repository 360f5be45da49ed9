// The processes of a Linux host write one directory at the same time. The kernel names the files that they change.
import { statfsSync, watch } from 'node:fs';
import type { FSWatcher } from 'node:fs';
import timers from 'node:timers';

// A program's tests may replace the timers later.
const { setImmediate } = timers;

/** Waits for the next turn of the event loop. */
export const nextTurn = (): Promise<void> => new Promise((resolve) => setImmediate(resolve));

// Beyond so many events between two looks, some may be lost. The kernel queues 16,384.
const maxEvents = 8192;

// The numbers of ext4, XFS, Btrfs, tmpfs, OverlayFS, ZFS, F2FS and bcachefs, from statfs(2).
const localTypes = [0xef53n, 0x58465342n, 0x9123683en, 0x01021994n, 0x794c7630n, 0x2fc12fc1n, 0xf2f52010n, 0xca451a4en];

/** Reports whether only this kernel changes a directory. A watch misses what another host writes. */
export const isLocal = (directory: string): boolean => localTypes.includes(BigInt.asUintN(32, statfsSync(directory, { bigint: true }).type));

// All watches of a thread share one queue, which a turn of the event loop empties. Node.js does not report its overflow.
let eventsOfTurn = 0;
let overflows = 0;

function countEvent(): void {
  if (eventsOfTurn++ === 0) {
    setImmediate(() => void (eventsOfTurn = 0));
  }
  overflows += Number(eventsOfTurn === maxEvents);
}

/** A Watch collects the names of a directory's changed files. */
export class Watch {
  /** The number of all events that it has reported. */
  total = 0;
  private readonly earlierOverflows = overflows;
  private names = new Set<string>();
  private events = 0;
  private watcher: FSWatcher | undefined;

  /** `isNoise` reports whether the change of a file's content or times means nothing. */
  constructor(directory: string, isNoise: (name: string) => boolean) {
    try {
      this.watcher = process.platform !== 'linux' ? undefined : watch(directory, { persistent: false }, (type, name) => {
        countEvent();
        this.total++;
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
    return this.events > maxEvents || overflows > this.earlierOverflows;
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
