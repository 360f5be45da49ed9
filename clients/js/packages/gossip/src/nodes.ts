import { PARADOX_ERROR__GOSSIP__CLOSED, PARADOX_ERROR__GOSSIP__NO_NODE, ParadoxError } from '@phantom-paradox/core';
import type { IntentId } from '@phantom-paradox/core';

import { domainSkipped } from './config.js';
import type { Settings } from './config.js';
import { askHas, hasProtocol } from './has.js';
import type { Host } from './host.js';
import { Link } from './link.js';
import { encodeMessage } from './message.js';
import { anySignal, sleep, until, within } from './time.js';

/** What is known of a node. */
export interface GossipNode {
  /** Its peer ID. */
  readonly peer: string;
  /** It takes bundles now. */
  readonly connected: boolean;
  /** Why not, where it was tried in vain. */
  readonly reason?: string;
}

// The pause before a node is asked again, in milliseconds.
const questionPause = 50;
// How long closing waits for bundles that are being spread, in milliseconds.
const flushTime = 1_000;

/** The Nodes of a config: dials them, sends them messages, and asks them what they have. */
export class Nodes {
  readonly links: readonly Link[];
  private readonly closing = new AbortController();
  readonly closed = this.closing.signal;
  private readonly spreading = new Set<Promise<unknown>>();
  private readonly topic: string;

  constructor(private readonly settings: Settings, host: Host) {
    this.links = settings.targets.map((target) => new Link(target, settings, host, this.closed));
    this.topic = `${settings.prefix}/intents/1`;
  }

  states(): GossipNode[] {
    return this.links.map(({ target: { peer }, connected, reason }) =>
      (connected || reason === undefined ? { peer, connected } : { peer, connected, reason }));
  }

  /**
   * Dials the nodes that are not connected. It waits until one takes gossip, and then for the others so many milliseconds more. Throws
   * PARADOX_ERROR__GOSSIP__NO_NODE where all fail.
   */
  async connect(patience: number, signal?: AbortSignal): Promise<void> {
    const dials = this.links.map((link) => link.connect());
    await this.awaitFirst(dials, dials, patience, signal);
  }

  /** Sends a bundle to all nodes, and returns how many have read it. It waits for a dial only if no node has. */
  async send(bundle: Uint8Array, signal?: AbortSignal): Promise<number> {
    anySignal(this.closed, signal).throwIfAborted();
    const message = encodeMessage(this.topic, bundle);
    let sent = 0;
    const all = this.links.map((link) => link.publish(message).then(() => sent++));
    await this.awaitFirst(all, all.filter((_, k) => this.links[k]!.connected), this.settings.answerTimeout, signal);
    return sent;
  }

  /** Sends a bundle to so many nodes besides one that has it, in the background. */
  spread(bundle: Uint8Array, count: number, holder: Link): void {
    const message = encodeMessage(this.topic, bundle);
    const others = this.links.filter((link) => link !== holder).sort((a, b) => Number(b.connected) - Number(a.connected));
    const sendToNext = async (): Promise<void> => others.shift()?.publish(message).catch(sendToNext);

    const done = Promise.all(Array.from({ length: count }, sendToNext)).finally(() => this.spreading.delete(done));
    this.spreading.add(done);
  }

  /** How many connected nodes say that they have one of the intents. It asks again until all do, or the time for answers is over. */
  async countHolders(ids: readonly IntentId[], signal?: AbortSignal): Promise<number> {
    const ends = anySignal(this.closed, signal);
    const ask = async (link: Link, late: AbortSignal): Promise<boolean> => {
      for (let k = 0; link.connected; k++) {
        const stream = link.open(hasProtocol(this.settings.prefix), late);
        // A question that fails is asked again: the node may be busy.
        if (await stream.then((s) => askHas(s, ids[k % ids.length]!, late)).catch(() => false)) {
          return true;
        }
        await sleep(questionPause, late);
      }
      return false;
    };

    const asked = await Promise.allSettled(this.links.map((link) =>
      within(this.settings.answerTimeout, ends, (late) => ask(link, late))));
    ends.throwIfAborted();
    return asked.filter((a) => a.status === 'fulfilled' && a.value).length;
  }

  /** Waits a moment for the bundles of `spread`, and ends all dials and questions. */
  async close(): Promise<void> {
    if (this.spreading.size > 0) {
      await within(flushTime, this.closed, (late) => until(Promise.all(this.spreading), late)).catch(() => undefined);
    }
    this.closing.abort(new ParadoxError(PARADOX_ERROR__GOSSIP__CLOSED, {}));
  }

  /** Waits until one of all tasks succeeds, and then for the expected ones at most so many milliseconds. */
  private async awaitFirst(
    all: readonly Promise<unknown>[], expected: readonly Promise<unknown>[], patience: number, signal?: AbortSignal,
  ): Promise<void> {
    const ends = anySignal(this.closed, signal);
    await until(Promise.any(all).catch(() => { throw this.noNode(); }), ends);
    await within(patience, ends, (late) => until(Promise.allSettled(expected), late)).catch(() => ends.throwIfAborted());
  }

  private noNode(): Error {
    const attempts = this.states().map(({ peer, reason }) => ({ node: peer, reason: reason ?? 'it hung up' }));
    attempts.push(...this.settings.domains.map((node) => ({ node, reason: domainSkipped })));
    return new ParadoxError(PARADOX_ERROR__GOSSIP__NO_NODE, { attempts });
  }
}
