import { PARADOX_ERROR__CLIENT__NONCE_WINDOW_FULL, ParadoxError, parseIntentText, signingKey } from '@phantom-paradox/core';
import type { Intent, Key } from '@phantom-paradox/core';

import type { Settings } from './config.js';
import { Lock } from './lock.js';
import type { Nodes } from './nodes.js';
import type { NetworkTime } from './time.js';

/** The nonces of a key that lie above its floor; the network refuses more. */
export const nonceWindow = 1024n;

/** How long after its end an intent counts as over, in seconds: leaders' clocks differ. */
export const margin = 60n;

/** The nonces of one signing key, as a node and the store had them. */
interface Window {
  /** It serves the calls up to this one, which had begun before it was read. */
  readonly calls: number;
  readonly last: bigint;
  readonly taken: ReadonlySet<bigint>;
  next: bigint;
}

/** Asks a node for the nonces of a key: `next` is the lowest free one, or 0, and `taken` has those above it that are in use. */
export function askNonces(nodes: Nodes, from: Key, signer: Key, signal?: AbortSignal): Promise<{ floor: bigint; next: bigint; taken: Set<bigint> }> {
  const path = `/api/user/nonce?wallet=${from}${signer === from ? '' : `&signer=${signer}`}`;
  return nodes.ask({ path, signal }, (a) => {
    const [floor, next, above] = [a.amount('floor'), a.amount('next'), a.textOr('taken', '')];
    const fits = next === 0n || (next > floor && next <= floor + nonceWindow);
    if (a.key('wallet') !== from || !fits || !/^[01]{0,1024}$/.test(above)) {
      throw a.wrong(`next ${next} does not fit floor ${floor}, or it is of another wallet`);
    }
    return { floor, next, taken: new Set([...above].flatMap((c, k) => (c === '1' ? [next + BigInt(k)] : []))) };
  });
}

/** Nonces gives each intent a nonce of its own. Concurrent calls share one request to a node. */
export class Nonces {
  private readonly lock = new Lock();
  private readonly windows = new Map<string, Window>();
  // The nonces that this client has sent, with their intents' expiry: a node that is behind would offer them again.
  private readonly sent = new Map<string, Map<bigint, bigint>>();
  private calls = 0;

  constructor(
    private readonly settings: Settings,
    private readonly nodes: Nodes,
    private readonly time: NetworkTime,
  ) {}

  /** Calls `keep` with the lowest free nonce. `keep` must store or note the draft that holds it. */
  take<T>(from: Key, signer: Key, keep: (nonce: bigint) => Promise<T>, signal?: AbortSignal): Promise<T> {
    const name = `${from} ${signer}`;
    const call = ++this.calls;
    return this.lock.run(name, async () => {
      signal?.throwIfAborted();
      let window = this.windows.get(name);
      if (window === undefined || window.calls < call) {
        window = await this.read(from, signer, signal);
        this.windows.set(name, window);
      }

      if (!this.advance(name, window)) {
        throw new ParadoxError(PARADOX_ERROR__CLIENT__NONCE_WINDOW_FULL, { wallet: from, signer });
      }
      const kept = await keep(window.next);
      window.next++;
      return kept;
    });
  }

  /** Reports whether a key has a free nonce. */
  async hasFree(from: Key, signer: Key, signal?: AbortSignal): Promise<boolean> {
    return this.advance(`${from} ${signer}`, await this.read(from, signer, signal));
  }

  /** Returns the floor of a key's nonces when it last took one. */
  floorOf(from: Key, signer: Key): bigint | undefined {
    const window = this.windows.get(`${from} ${signer}`);
    return window && window.last - nonceWindow;
  }

  /** Moves a window to its lowest free nonce, and reports whether there is one. */
  private advance(name: string, window: Window): boolean {
    while (window.taken.has(window.next) || this.sent.get(name)?.has(window.next)) {
      window.next++;
    }
    return window.next !== 0n && window.next <= window.last;
  }

  /** Notes that a node has an intent. */
  note(intent: Intent): void {
    const name = `${intent.from} ${signingKey(intent)}`;
    this.sent.set(name, (this.sent.get(name) ?? new Map<bigint, bigint>()).set(intent.nonce, intent.expires));
  }

  /** Frees the nonce of a noted intent that has never left. */
  forget(intent: Intent): void {
    this.sent.get(`${intent.from} ${signingKey(intent)}`)?.delete(intent.nonce);
  }

  private async read(from: Key, signer: Key, signal?: AbortSignal): Promise<Window> {
    const { network, store } = this.settings;
    const { calls } = this;
    const now = await this.time.now(signal);
    const { floor, next, taken } = await askNonces(this.nodes, from, signer, signal);

    // Once no header can hold an intent, its nonce is free, unless the network has used it and does not offer it.
    const sent = this.sent.get(`${from} ${signer}`);
    sent?.forEach((expires, nonce) => (nonce <= floor || expires + margin < now) && sent.delete(nonce));
    for (const record of await store.list()) {
      const intent = parseIntentText(network, record.text);
      if (intent.expires + margin >= now) {
        if (intent.from === from && signingKey(intent) === signer && (record.link ?? record.asks ?? record.offer?.ended) === undefined) {
          // An ask that is being moved holds the nonce of its successor.
          taken.add(record.offer?.move?.text === record.text ? intent.nonce + nonceWindow : intent.nonce);
        }
      } else if (record.wish === 'upkeep' && record.offer?.move === undefined) {
        await store.delete(record.reference);
      } else if (!record.named && (record.stalled ? record.known || record.retryUntil === undefined : record.sig === undefined && record.earlier === undefined)) {
        await store.delete(record.reference);
      }
    }
    return { calls, next, taken, last: floor + nonceWindow };
  }
}
