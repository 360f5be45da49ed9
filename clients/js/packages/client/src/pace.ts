// Keeps a busy client within a node's rate limit once that node has refused a request.
import type { Clock } from './clock.js';

// The milliseconds between two requests. A node allows a public address 50 a second.
const spacing = 1000 / 49;
// For how many milliseconds after a refusal requests are spaced, and how long one of them waits at most.
const pacedTime = 60_000;
const longestDelay = 10_000;

/** A Pace spaces the requests to one node. Without it, all waiting calls would retry every second, and crowd out submissions. */
export class Pace {
  private until = 0;
  private nextTurn = 0;

  constructor(private readonly clock: Clock) {}

  /** Notes that the node has refused a request for its rate limit. */
  refused(): void {
    this.until = this.clock.now() + pacedTime;
  }

  /** Returns the milliseconds until a request may leave. An urgent one leaves at once, and delays later ones instead. */
  take(isUrgent: boolean): number {
    const now = this.clock.now();
    if (now >= this.until) {
      return 0;
    }

    const delay = Math.min(Math.max(this.nextTurn - now, 0), longestDelay);
    this.nextTurn = now + delay + spacing;
    return isUrgent ? 0 : Math.ceil(delay);
  }
}
