import { tcp } from '@libp2p/tcp';
import { webSockets } from '@libp2p/websockets';

import type { GossipConfig } from './config.js';
import { openGossip } from './gossip.js';
import type { Abortable, Peers } from './gossip.js';

export type { GossipConfig } from './config.js';
export type { Abortable, Gossip, Peers, Published } from './gossip.js';
export type { AddressStorage } from './members.js';
export type { GossipNode } from './nodes.js';
export type { PeerTransport } from './transport.js';

/**
 * Connects to the gossip of a network, by TCP or WebSocket, and returns once a node takes bundles. Throws PARADOX_ERROR__GOSSIP__NO_NODE, with
 * the reason of each node, where none does.
 */
export function connectGossip(config: GossipConfig, options?: Abortable): Promise<Peers> {
  return openGossip([tcp(), webSockets()], config, options);
}
