// A status is the nodes' word, so a read of one must not depend on the program's database (docs/spec/postgres.md).
import type { Settings } from './config.js';
import type { Outbox } from './outbox.js';
import { abortable, anySignal, timeoutSignal } from './signals.js';

/** How long one read of a status waits for a store outside the process's own memory and disk, in milliseconds. */
export const glanceWait = 1_000;

/** A Glance is the use that one read of a status makes of the store. */
export class Glance {
  private view: Outbox | undefined;
  private end: AbortSignal | undefined;

  constructor(
    private readonly settings: Settings,
    private readonly signal: AbortSignal | undefined,
    private readonly wait: number = settings.store.isBuiltIn ? Infinity : glanceWait,
  ) {}

  /** Returns the result of a task, or nothing if it fails or is late. A late task goes on. */
  async at<T>(task: (store: Outbox) => Promise<T>): Promise<T | undefined> {
    const { store, shared } = this.settings;
    this.end ??= anySignal(this.signal, this.wait === Infinity ? undefined : timeoutSignal(this.wait));
    this.view ??= shared?.aside(this.end) ?? store;

    const result = task(this.view).catch(() => undefined);
    return this.end.aborted ? undefined : abortable(result, this.end).catch(() => undefined);
  }
}
