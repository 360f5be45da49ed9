import { PARADOX_ERROR__GOSSIP__CLOSED, PARADOX_ERROR__GOSSIP__NO_NODE, ParadoxError } from '@phantom-paradox/core';
import type { IntentId } from '@phantom-paradox/core';

import type { Settings, Target } from './config.js';
import { askHas, hasProtocol } from './has.js';
import type { Host } from './host.js';
import { anySignal, sleep, until } from './time.js';

/** What is known of a node. */
export interface GossipNode {
  /** Its peer ID. */
  readonly peer: string;
  /** It takes bundles now. */
  readonly connected: boolean;
  /** Why not, where it was tried in vain. */
  readonly reason?: string;
}

// The library tells neither when a stream is open nor that the peer at its end has subscribed, so this polls. Milliseconds.
const pollInterval = 20;
// The pause before a node is asked again, in milliseconds.
const questionPause = 50;
// The library sends the same bytes again only after its next heartbeat, which comes every second. Milliseconds.
const heartbeat = 1_100;
const mostSendings = 3;

/** The Nodes of a config: dials them, sends them messages, and asks them what they have. */
export class Nodes {
  private readonly closed = new AbortController();
  private readonly dials = new Map<string, Promise<void>>();
  private readonly reasons = new Map<string, string>();
  private readonly topic: string;

  constructor(
    private readonly settings: Settings,
    private readonly host: Host,
  ) {
    this.topic = `${settings.prefix}/intents/1`;
  }

  states(): GossipNode[] {
    return this.settings.targets.map(({ peer }) => {
      const connected = this.takesGossip(peer);
      const reason = this.reasons.get(peer);
      return connected || reason === undefined ? { peer, connected } : { peer, connected, reason };
    });
  }

  /**
   * Dials the nodes that are not connected. It waits until one takes gossip, and then for the others so many milliseconds more. Throws
   * PARADOX_ERROR__GOSSIP__NO_NODE where all fail.
   */
  async connect(patience: number, signal?: AbortSignal): Promise<void> {
    const ends = anySignal(this.closed.signal, signal);
    ends.throwIfAborted();
    let pending = true;
    const dials = Promise.all(this.settings.targets.filter(({ peer }) => !this.takesGossip(peer)).map((target) => this.dial(target)))
      .then(() => { pending = false; });
    while (pending && !this.settings.targets.some(({ peer }) => this.takesGossip(peer))) {
      await sleep(pollInterval, ends);
    }
    await until(dials, anySignal(ends, AbortSignal.timeout(patience))).catch(() => ends.throwIfAborted());

    if (!this.states().some((s) => s.connected)) {
      throw this.noNode();
    }
  }

  /** Sends a message to all nodes that are connected, and gives their number. Nodes that left are dialled again, and waited for if none is left. */
  async send(message: Uint8Array, signal?: AbortSignal): Promise<number> {
    for (let k = 0; k < mostSendings; k++) {
      await this.connect(0, signal);
      const { recipients } = await this.host.services.pubsub.publish(this.topic, message);
      if (recipients.length > 0) {
        return recipients.length;
      }
      await sleep(heartbeat, anySignal(this.closed.signal, signal));
    }
    throw this.noNode();
  }

  /** How many connected nodes say that they have one of the intents. It asks again until all do, or the time for answers is over. */
  async countHolders(ids: readonly IntentId[], signal?: AbortSignal): Promise<number> {
    const ends = anySignal(this.closed.signal, signal);
    const late = anySignal(ends, AbortSignal.timeout(this.settings.answerTimeout));
    const ask = async (peer: string, own: AbortSignal): Promise<boolean> => {
      for (let k = 0; this.takesGossip(peer); k++) {
        // A question that fails is asked again: the node may be busy.
        if (await this.has(peer, ids[k % ids.length]!, own).catch(() => false)) {
          return true;
        }
        await sleep(questionPause, own);
      }
      return false;
    };

    const asked = await Promise.allSettled(this.states().filter((s) => s.connected).map(({ peer }) => ask(peer, anySignal(late))));
    ends.throwIfAborted();
    return asked.filter((a) => a.status === 'fulfilled' && a.value).length;
  }

  /** Ends all dials and questions. */
  async close(): Promise<void> {
    this.closed.abort(new ParadoxError(PARADOX_ERROR__GOSSIP__CLOSED, {}));
    await Promise.all(this.dials.values());
  }

  private noNode(): Error {
    const attempts = this.states().map(({ peer, reason }) => ({ node: peer, reason: reason ?? 'it hung up' }));
    return new ParadoxError(PARADOX_ERROR__GOSSIP__NO_NODE, { attempts });
  }

  /** Reports whether a node has subscribed to the bundles and can be written to. */
  private takesGossip(peer: string): boolean {
    const subscribed = this.host.services.pubsub.getSubscribers(this.topic).find((id) => id.toString() === peer);
    return subscribed !== undefined && this.host.getConnections(subscribed).some((c) =>
      c.streams.some((s) => s.direction === 'outbound' && s.protocol.startsWith('/meshsub/') && s.writeStatus === 'writable'));
  }

  private dial(target: Target): Promise<void> {
    const running = this.dials.get(target.peer);
    if (running !== undefined) {
      return running;
    }
    const late = AbortSignal.timeout(this.settings.dialTimeout);
    const dial = this.greet(target, anySignal(this.closed.signal, late))
      .then(
        () => { this.reasons.delete(target.peer); },
        (error: Error) => { this.reasons.set(target.peer, late.aborted ? `it did not take gossip within ${this.settings.dialTimeout} ms` : describe(error)); },
      )
      .finally(() => this.dials.delete(target.peer));
    this.dials.set(target.peer, dial);
    return dial;
  }

  /** Connects to a node, and waits until it takes bundles. */
  private async greet({ peer, addresses }: Target, signal: AbortSignal): Promise<void> {
    const connection = await this.host.dial([...addresses], { signal });
    const { protocols } = await this.host.services.identify.identify(connection, { signal });
    if (!protocols.includes(hasProtocol(this.settings.prefix))) {
      await connection.close({ signal });
      throw new Error(`it is not a node of the network ${this.settings.prefix}`);
    }

    while (!this.takesGossip(peer)) {
      if (connection.status !== 'open') {
        throw new Error('it hung up');
      }
      await sleep(pollInterval, signal);
    }
  }

  private async has(peer: string, id: IntentId, signal: AbortSignal): Promise<boolean> {
    const connection = this.host.getConnections().find((c) => c.remotePeer.toString() === peer);
    if (connection === undefined) {
      throw new Error('it hung up');
    }
    return askHas(connection, this.settings.prefix, id, signal);
  }
}

/** The reason why a dial failed, in a line. */
function describe(error: Error): string {
  const causes = error instanceof AggregateError ? (error.errors as Error[]) : [error];
  return causes.map((e) => (e.name === 'NoValidAddressesError' ? 'it has no address that can be dialled from here' : e.message || e.name)).join(', ');
}
