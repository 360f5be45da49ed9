import { abortable, throwIfAborted } from './signals.js';

/** A Lock lets one task at a time run for a name. */
export class Lock {
  private readonly tails = new Map<string, Promise<unknown>>();

  /** Runs a task after the earlier ones. If the signal is aborted before that, it throws at once, and the task never runs. */
  async run<T>(name: string, task: () => Promise<T>, signal?: AbortSignal): Promise<T> {
    const before = this.tails.get(name) ?? Promise.resolve();
    const mine = abortable(before, signal).then(() => throwIfAborted(signal) ?? task());
    const forget = (): unknown => this.tails.get(name) === tail && this.tails.delete(name);
    const tail: Promise<unknown> = Promise.allSettled([before, mine]).then(forget);
    this.tails.set(name, tail);
    return mine;
  }
}
