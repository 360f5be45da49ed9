// Lets many waits share their polls, so that a client's requests follow the heights and not the number of its waits.
import type { Settings } from './config.js';
import { abortable } from './signals.js';

/** So many waits poll on their own. By default that takes a sixth of the requests that a public address may make. */
export const few = 4;

// From so many waits on, a client lets its payments wait for each other. With fewer, it makes few requests anyway.
const many = 32;

// A gathering ends when no call has joined it for one of these steps, in milliseconds, or after so many steps.
const gatherStep = 100;
const maxGatherSteps = 5;

// For how many milliseconds calls do not gather after one has waited alone. Their caller may make them one by one.
const loneRest = 2_000;

/** A Crowd has the waits of a client. Those in one group expect the same event, so a few of them poll for all. */
export class Crowd {
  /** How many waits are running. Each one counts itself. */
  size = 0;
  // The functions that wake the sleepers of each group, the longest sleeper first.
  private readonly groups = new Map<string, Set<() => void>>();
  private ticking: AbortController | undefined;

  constructor(private readonly settings: Pick<Settings, 'clock' | 'pollInterval'>) {}

  get isCrowded(): boolean {
    return this.size > few;
  }

  /** Sleeps until the caller should poll again. */
  async pause(group: string, signal?: AbortSignal): Promise<void> {
    if (!this.isCrowded) {
      return this.settings.clock.sleep(this.settings.pollInterval, signal);
    }

    const sleepers = this.groups.get(group) ?? new Set();
    let wake!: () => void;
    const woken = new Promise<void>((resolve) => { wake = resolve; });
    this.groups.set(group, sleepers.add(wake));
    if (this.ticking === undefined) {
      this.ticking = new AbortController();
      this.tick(this.ticking.signal).catch(() => undefined);
    }

    try {
      await abortable(woken, signal);
    } finally {
      sleepers.delete(wake);
      if (sleepers.size === 0) {
        this.groups.delete(group);
      }
      if (this.groups.size === 0) {
        this.ticking?.abort(); // Its timer would keep the process alive.
        this.ticking = undefined;
      }
    }
  }

  /** Wakes the longest sleepers of a group, or all of them. */
  wake(group: string, most: number = Infinity): void {
    for (const wake of this.groups.get(group) ?? []) {
      if (most-- === 0) {
        return;
      }
      wake();
    }
  }

  /** Gives each sleeper its turn in time, because a group is only a node's claim. */
  private async tick(signal: AbortSignal): Promise<void> {
    while (!signal.aborted) {
      await this.settings.clock.sleep(this.settings.pollInterval, signal);
      [...this.groups.keys()].forEach((group) => this.wake(group, few));
    }
  }
}

/** A Gathering lets the calls of a busy client reach one step together, so that they share its request and its write. */
export class Gathering {
  private ended: Promise<void> | undefined;
  private calls = 0;
  private restsUntil = 0;

  constructor(private readonly settings: Pick<Settings, 'clock'>, private readonly crowd: Crowd) {}

  /** Returns a promise if the call should wait for others. */
  join(signal?: AbortSignal): Promise<void> | undefined {
    if (this.ended === undefined && (this.crowd.size < many || this.settings.clock.now() < this.restsUntil)) {
      return undefined;
    }

    this.calls++;
    return abortable(this.ended ??= this.gather(), signal);
  }

  private async gather(): Promise<void> {
    const { clock } = this.settings;
    for (let steps = 0, seen = 0; steps < maxGatherSteps && this.calls > seen; steps++) {
      seen = this.calls;
      await clock.sleep(gatherStep);
    }

    this.restsUntil = this.calls === 1 ? clock.now() + loneRest : 0;
    this.calls = 0;
    this.ended = undefined;
  }
}
