// Lets many waits for payment requests share their polls. It only gives hints, and each wait verifies its own payment.
import type { IntentId, Key } from '@phantom-paradox/core';

import type { Settings } from './config.js';
import { few } from './crowd.js';
import type { Nodes } from './nodes.js';
import { historyPages } from './pages.js';
import { queryOf } from './payments.js';
import { abortable } from './signals.js';

// How long before its first wait a payee's history is read from, in milliseconds. A height's time is not that of its settlement.
const lookback = 300_000;

/** The wait for one request. */
export interface Expected {
  readonly to: Key;
  readonly memo: string | undefined;
  /** It also ends with a payment that has not settled. */
  readonly takesUnsettled: boolean;
  /** The first few payments with its memo that have appeared since its last pause. Its own search finds any others. */
  readonly hints: Set<IntentId>;
  /** It is set during a pause. */
  wake?: (() => void) | undefined;
}

/** What is known of one payee's history. */
interface Payee {
  readonly since: Date;
  /** The newest settled height of the last reading. */
  height: number;
  /** The ids and states of that reading's rows. */
  rows: Set<string>;
}

/** Arrivals has the waits for payment requests of one client. */
export class Arrivals {
  // Both have the one that is next in turn first.
  private readonly waits = new Set<Expected>();
  private readonly payees = new Map<Key, Payee>();
  private watching: AbortController | undefined;

  constructor(private readonly settings: Settings, private readonly nodes: Nodes) {}

  /** Registers a wait. That must precede its first search, so that no payment falls between the two. */
  add(wait: Expected): void {
    this.waits.add(wait);
    if (!this.payees.has(wait.to)) {
      this.payees.set(wait.to, { since: new Date(this.settings.clock.now() - lookback), height: 0, rows: new Set() });
    }
    if (this.waits.size > few && this.watching === undefined) {
      this.watching = new AbortController();
      this.watch(this.watching.signal).catch(() => undefined);
    }
  }

  remove(wait: Expected): void {
    this.waits.delete(wait);
    if (this.waits.size <= few) {
      this.watching?.abort();
      this.watching = undefined;
      this.waits.forEach(({ wake }) => wake?.());
      const awaited = [...this.waits].map(({ to }) => to);
      this.payees.forEach((_, to) => awaited.includes(to) || this.payees.delete(to));
    }
  }

  /** Sleeps until some payments may be those of a wait, and returns them. Without any, the wait should search itself. */
  async pause(wait: Expected, signal?: AbortSignal): Promise<IntentId[]> {
    if (this.watching === undefined) {
      await this.settings.clock.sleep(this.settings.pollInterval, signal);
    } else if (wait.hints.size === 0) {
      await abortable(new Promise<void>((resolve) => { wait.wake = resolve; }), signal);
      wait.wake = undefined;
    }

    const hints = [...wait.hints];
    wait.hints.clear();
    return hints;
  }

  /** In each round it reads the histories of a few payees, and lets one wait make a search of its own. */
  private async watch(signal: AbortSignal): Promise<void> {
    const reading = new Set<Key>();
    while (!signal.aborted) {
      await this.settings.clock.sleep(this.settings.pollInterval, signal);

      const awaited = new Set([...this.waits].map(({ to }) => to));
      for (const [to, payee] of [...this.payees].filter(([key]) => !reading.has(key))) {
        if (!awaited.has(to)) {
          this.payees.delete(to);
        } else if (reading.size < few) {
          this.payees.delete(to);
          this.payees.set(to, payee);
          reading.add(to);
          void this.read(to, payee, signal).catch(() => undefined).then(() => reading.delete(to)); // The waits' own searches report errors.
        }
      }

      const [next] = this.waits;
      if (next !== undefined) {
        this.waits.delete(next);
        this.waits.add(next);
        next.wake?.();
      }
    }
  }

  /** Reads a payee's history back to the last reading, and gives its new rows to the waits with their memos. */
  private async read(to: Key, payee: Payee, signal: AbortSignal): Promise<void> {
    const rows = new Set<string>();
    const fresh = new Map<string | undefined, { id: IntentId; isSettled: boolean }[]>();
    let newest = 0;
    for await (const page of historyPages(this.nodes, to, queryOf({ to, since: payee.since }, { kind: 'pay' }), signal)) {
      const settled = page.objects('history');
      for (const row of [...page.objects('unsettled'), ...settled].filter((r) => r.has('id') && r.has('memo'))) {
        const [memo, state] = [row.text('memo'), row.textOr('state', '')];
        const name = `${row.text('id')} ${state} ${row.raw('confirmed') === true}`;
        rows.add(name);
        if (!payee.rows.has(name)) {
          (fresh.get(memo) ?? fresh.set(memo, []).get(memo)!).push({ id: row.id('id'), isSettled: state === 'settled' });
        }
      }

      const heights = settled.filter((row) => row.raw('state') === 'settled' && row.has('height')).map((row) => row.number('height'));
      newest = Math.max(newest, ...heights);
      if (heights.some((height) => height <= payee.height)) {
        break;
      }
    }
    Object.assign(payee, { height: newest, rows });

    for (const wait of [...this.waits].filter((w) => w.to === to)) {
      fresh.get(wait.memo)?.filter(({ isSettled }) => isSettled || wait.takesUnsettled)
        .forEach(({ id }) => wait.hints.size < few && wait.hints.add(id));
      if (wait.hints.size > 0) {
        wait.wake?.();
      }
    }
  }
}
