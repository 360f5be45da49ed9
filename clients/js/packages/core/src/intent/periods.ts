// The periods of a standing session (docs/spec/standing.md). Times are unix seconds.
import type { Period } from '../types.js';

/** The periods, in the order of their numbers in the state. */
export const periods: readonly Period[] = ['minute', 'hour', 'day', 'week', 'month'];

/** The longest time from a standing session's `created` to its `ends`, in seconds. */
export const maxStandingLife: number = 366 * 86_400;

const lengths = { minute: 60, hour: 3600, day: 86_400, week: 604_800 };

/** One period of a standing session. It includes `start`, and not `end`. The first has the `index` 0. */
export interface PeriodSpan {
  readonly index: number;
  readonly start: number;
  readonly end: number;
}

/** Returns when a period begins. A month that lacks the first one's day takes its last. */
function boundary(period: Period, start: number, index: number): number {
  if (period !== 'month') {
    return start + index * lengths[period];
  }

  const first = new Date(start * 1000);
  const year = first.getUTCFullYear();
  const month = first.getUTCMonth() + index;
  const lastDay = Date.UTC(year, month + 1, 0);
  return Math.min(Date.UTC(year, month, first.getUTCDate()), lastDay) / 1000 + (start % lengths.day);
}

function monthOf(time: number): number {
  const date = new Date(time * 1000);
  return date.getUTCFullYear() * 12 + date.getUTCMonth();
}

/** Returns the period that has a time, if the first began at `start`. An earlier time gives the first. */
export function periodAt(period: Period, start: number, time: number): PeriodSpan {
  const now = Math.max(time, start);
  const guess = period === 'month' ? monthOf(now) - monthOf(start) : Math.floor((now - start) / lengths[period]);
  const index = boundary(period, start, guess) > now ? guess - 1 : guess;
  return { index, start: boundary(period, start, index), end: boundary(period, start, index + 1) };
}
