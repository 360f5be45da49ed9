import { until } from './time.js';

/** Slots bounds how many tasks run at once. Those that wait get their turn in order. */
export class Slots {
  private readonly waiting = new Set<() => void>();

  constructor(private free: number) {}

  /** Takes a slot if one is free, and reports whether it did. */
  tryTake(): boolean {
    if (this.free === 0) {
      return false;
    }
    this.free--;
    return true;
  }

  /** Waits for a slot until the signal ends. */
  async take(signal: AbortSignal): Promise<void> {
    if (this.tryTake()) {
      return;
    }

    let grant!: () => void;
    const granted = new Promise<void>((resolve) => { grant = resolve; });
    this.waiting.add(grant);
    try {
      await until(granted, signal);
    } catch (error) {
      const wasGranted = !this.waiting.delete(grant);
      if (wasGranted) {
        this.release();
      }
      throw error;
    }
  }

  release(): void {
    const [next] = this.waiting;
    if (next === undefined) {
      this.free++;
    } else {
      this.waiting.delete(next);
      next();
    }
  }
}
