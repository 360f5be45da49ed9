import type { IntentId, SignedIntent } from '@phantom-paradox/core';

import { createBundle } from './bundle.js';
import { settle } from './config.js';
import type { GossipConfig } from './config.js';
import { createHost, stopHost } from './host.js';
import type { Transports } from './host.js';
import { Nodes } from './nodes.js';
import type { GossipNode } from './nodes.js';
import { createTransport } from './transport.js';
import type { PeerTransport } from './transport.js';

/** Ends a call. */
export interface Abortable {
  readonly signal?: AbortSignal | undefined;
}

/** What became of a bundle until `publish` returned. */
export interface Published {
  /** The ids of the intents, in the order of the list. */
  readonly ids: readonly IntentId[];
  /** To how many nodes the bundle was sent. */
  readonly sent: number;
  /** How many connected nodes say that they have an intent of it. It is a claim about now: a node that stops may lose what it has only pooled. */
  readonly taken: number;
}

/** A connection to the gossip of a network. All functions stand alone: take them off the object as you like. */
export interface Gossip {
  /**
   * Publishes up to 256 signed intents as one bundle. It returns once all connected nodes say that they have it, or when the time for answers
   * is over. The same intents may be published again. A node that refused them looks at the same list again after two minutes.
   */
  readonly publish: (list: readonly SignedIntent[], options?: Abortable) => Promise<Published>;
  /** The nodes of the config. */
  readonly nodes: () => readonly GossipNode[];
  /** Ends all connections and everything that still runs. */
  readonly close: () => Promise<void>;
}

/** A connection to the peers, over which a client can also run. */
export interface Peers extends Gossip {
  /** Sends a client's requests to these nodes: `createParadoxClient({ network, ...gossip.transport })`. */
  readonly transport: PeerTransport;
}

// How long connecting waits for other nodes once it has one, in milliseconds.
const patience = 1_000;

/** Connects by the given transports. */
export async function openGossip(transports: Transports, config: GossipConfig, options?: Abortable): Promise<Peers> {
  const settings = settle(config);
  options?.signal?.throwIfAborted();
  const host = await createHost([...transports, ...settings.transports]);
  const nodes = new Nodes(settings, host);
  let closing: Promise<void> | undefined;
  const close = (): Promise<void> => (closing ??= nodes.close().then(() => stopHost(host)));

  try {
    await nodes.connect(patience, options?.signal);
  } catch (error) {
    await close();
    throw error;
  }

  const publish = async (list: readonly SignedIntent[], { signal }: Abortable = {}): Promise<Published> => {
    const { bytes, ids } = createBundle(settings.network, list);
    const sent = await nodes.send(bytes, signal);
    return { ids, sent, taken: await nodes.countHolders(ids, signal) };
  };
  return Object.freeze<Peers>({ publish, transport: createTransport(settings, nodes), nodes: () => nodes.states(), close });
}
