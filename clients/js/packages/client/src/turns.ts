// What the clients of one store share within a process. Frameworks such as Next.js run one line of a program several
// times, each with its own copy of this module, so it hangs on a global symbol.
import type { Intent, IntentId, Network } from '@phantom-paradox/core';

import { Lock } from './lock.js';
import { Recent } from './recent.js';

/** The member by which store objects with the same records know each other. It is the same in all copies of this package. */
export const place: unique symbol = Symbol.for('paradox.place');

/** A Guard keeps the processes that use one store apart. */
export interface Guard {
  /** Runs a task while no other process runs one with the same name. The signal ends the wait for that. */
  run<T>(name: string, task: () => Promise<T>, signal?: AbortSignal): Promise<T>;
  /** Claims a name for some seconds, and reports false if another process has. */
  claim(name: string): Promise<boolean>;
}

const unguarded: Guard = { run: (_, task) => task(), claim: async () => true };

/** A store that says where its records are: under a name, within an object such as `localStorage`. */
export interface Placed {
  readonly [place]?: { readonly within: object; readonly name: string; readonly guard?: Guard };
}

/** Turns keeps the calls on one store and one network apart. */
export class Turns {
  readonly wishes: Lock = new Lock();
  readonly refunds: Lock = new Lock();
  readonly charges: Lock = new Lock();
  readonly offers: Lock = new Lock();
  /** The references that a call is working on. */
  readonly active: Set<string> = new Set();
  /** By key, the nonces below which upkeep is cancelling, so that no call may take them. */
  readonly withheld: Set<{ readonly name: string; readonly limit: bigint }> = new Set();
  /** By key and nonce, the sent intents that have no record. */
  readonly unstored: Map<string, Intent> = new Recent();
  /** The references for which payments were drafted. */
  readonly drafted: Map<IntentId, string> = new Recent();
  /** How many clients have been made for the store. */
  clients = 0;
  /** How often a nonce has been stored or sent. */
  uses = 0;
  /** By key and nonce, the value of `uses` after its last use, or Infinity while a call is drafting. */
  private readonly used = new Recent<string, number>();

  constructor(readonly guard: Guard) {}

  /** Notes that a nonce has been stored or sent, which earlier answers of nodes and listings of the store cannot show. */
  use(slot: string, at: number = ++this.uses): void {
    this.used.delete(slot); // It becomes the newest entry.
    this.used.set(slot, at);
  }

  /** Reports whether a call is drafting with a nonce, or has used it since `uses` had a value. */
  isUsedSince(slot: string, uses: number): boolean {
    return (this.used.get(slot) ?? 0) > uses;
  }
}

type Registry = WeakMap<object, Map<string, Turns>>;

/** Returns the turns of a store. The number in the symbol must change with the members of `Turns`. */
export function turnsOf(store: object, network: Network): Turns {
  const global = globalThis as Record<symbol, Registry | undefined>;
  const registry = global[Symbol.for('paradox.turns.3')] ??= new WeakMap();
  const { within, name, guard = unguarded } = (store as Placed)[place] ?? { within: store, name: '', guard: undefined };

  const key = `${network.hash} ${name}`;
  const byName = registry.get(within) ?? new Map<string, Turns>();
  const turns = byName.get(key) ?? new Turns(guard);
  turns.clients++;
  registry.set(within, byName.set(key, turns));
  return turns;
}
