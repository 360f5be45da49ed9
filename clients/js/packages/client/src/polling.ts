import type { Settings } from './config.js';
import type { Answer } from './json.js';
import type { Nodes } from './nodes.js';

interface Gap {
  readonly node: string;
  readonly type: 'gap';
}

// The pause between two polls, in units of `pollInterval`. By default, 48 wallets use half of their address's rate.
const pollEvery = 4;

/** Returns a text that changes whenever a balance or a listing may have. */
function progressOf(status: Answer): string {
  const deposits = status.has('chain') && ['height', 'events'].map((name) => status.object('chain').raw(name));
  const confirmed = status.has('window') && status.object('window').raw('intents');
  return JSON.stringify([deposits, confirmed, ...['height', 'generation', 'pool'].map((name) => status.raw(name))]);
}

/** A Poller stands in for an event stream: it yields a gap whenever a node's status has changed. */
export class Poller {
  private progress: string | undefined;

  constructor(private readonly settings: Settings, private readonly nodes: Nodes, private readonly signal: AbortSignal) {}

  /** Polls until a promise settles, and returns its result. */
  async *until<T>(awaited: Promise<T>): AsyncGenerator<Gap, T, void> {
    const over = awaited.then(() => true, () => true);
    while (!await this.orPause(over) && !this.signal.aborted) {
      yield* this.poll();
    }
    return awaited;
  }

  /** Polls once. It yields nothing while no node answers, because the caller could not read anything then. */
  async *poll(): AsyncGenerator<Gap, void, void> {
    const question = { path: '/api/status', signal: this.signal };
    const now = await this.nodes.ask(question, (a) => ({ node: a.node, progress: progressOf(a) })).catch(() => undefined);
    const changed = now !== undefined && now.progress !== this.progress;
    this.progress = now?.progress;
    if (changed) {
      yield { node: now.node, type: 'gap' };
    }
  }

  /** Reports whether a node has answered the last poll. */
  get hasPolled(): boolean {
    return this.progress !== undefined;
  }

  private orPause(over: Promise<boolean>): Promise<boolean> {
    let timer: ReturnType<typeof setTimeout>;
    const pause = new Promise<boolean>((resolve) => {
      timer = setTimeout(resolve, pollEvery * this.settings.pollInterval, false);
    });
    return Promise.race([over, pause]).finally(() => clearTimeout(timer));
  }
}
