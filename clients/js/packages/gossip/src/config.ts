import { PARADOX_ERROR__GOSSIP__INVALID_CONFIG, ParadoxError, encodeHex, keyBytes, networkOf, parseNetworkFile } from '@phantom-paradox/core';
import type { Key, Network, NetworkFile } from '@phantom-paradox/core';
import { multiaddr } from '@multiformats/multiaddr';
import type { Multiaddr } from '@multiformats/multiaddr';

import { isDomain, isForPages, keyAt } from './address.js';
import type { Transports } from './host.js';
import { Members, pageStorage } from './members.js';
import type { AddressStorage } from './members.js';

/** The configuration of a connection to the gossip. */
export interface GossipConfig {
  /** The network file, parsed or as its text. */
  readonly network: NetworkFile | string;
  /** Multiaddrs of nodes, each with `/p2p/<peer id>`: `/dns4/node.example/tcp/443/tls/ws/p2p/12D3Koo…`. By default, the network file's bootstrap list. */
  readonly addresses?: readonly string[];
  /** Transports of js-libp2p besides the built-in ones. `[webRTCDirect()]` of `@libp2p/webrtc` lets a page dial `/webrtc-direct` addresses. */
  readonly transports?: Transports;
  /** How long a node may take until it takes gossip, in milliseconds; 10,000 by default. */
  readonly dialTimeout?: number;
  /** How long `publish` waits until the nodes say that they have the intents, in milliseconds; 3,000 by default. */
  readonly answerTimeout?: number;
  /** Keeps the members' addresses that `transport` learns, unless `addresses` is set. A page uses `localStorage`. */
  readonly storage?: AddressStorage;
}

/** A node's peer ID with all its addresses. */
export interface Target {
  readonly peer: string;
  readonly key: Key | undefined;
  readonly addresses: readonly Multiaddr[];
}

/** A config whose every member is known to be usable. */
export interface Settings {
  readonly network: Network;
  /** The start of the names of all topics and protocols of the network. */
  readonly prefix: string;
  readonly targets: readonly Target[];
  /** The keys of the members over which wallets spread. Named addresses keep their order, so there are none then. */
  readonly spread: readonly (Key | undefined)[];
  /** The file's domains, which are skipped. */
  readonly domains: readonly string[];
  readonly members: Members | undefined;
  readonly transports: Transports;
  readonly dialTimeout: number;
  readonly answerTimeout: number;
}

// One node is enough to reach all. More only cost connections, which nodes limit.
const mostNodes = 16;
// How many of them stay free for the file's other peers, which may be the only ones that serve wallets.
const reservedForOthers = 4;

/** Why a domain in the bootstrap list gives no node. A page cannot read TXT records. */
export const domainSkipped = 'JavaScript does not look up the peers of a domain';

function wrong(field: string, detail: string): Error {
  return new ParadoxError(PARADOX_ERROR__GOSSIP__INVALID_CONFIG, { field, detail });
}

function milliseconds(field: string, value: number | undefined, otherwise: number): number {
  const n = value ?? otherwise;
  if (!(n > 0 && Number.isFinite(n))) {
    throw wrong(field, `${n} must be a number of milliseconds above zero`);
  }
  return n;
}

function parseAddress(text: string, field: string): { peer: string; address: Multiaddr } {
  let address: Multiaddr;
  try {
    address = multiaddr(text);
  } catch (error) {
    throw wrong(field, `"${text}" is not a valid multiaddr: ${(error as Error).message}; it looks like /dns4/node.example/tcp/443/tls/ws/p2p/12D3Koo…`);
  }
  const last = address.getComponents().at(-1);
  if (last?.name !== 'p2p' || last.value === undefined) {
    throw wrong(field, `"${text}" does not end in /p2p/ and the node's peer ID; \`paradox peers\` prints whole addresses`);
  }
  return { peer: last.value, address };
}

function parseTargets(field: string, list: readonly string[]): Target[] {
  const byPeer = new Map<string, Multiaddr[]>();
  list.forEach((text, place) => {
    const { peer, address } = parseAddress(text, `${field}[${place}]`);
    byPeer.set(peer, [...(byPeer.get(peer) ?? []), address]);
  });
  return [...byPeer].map(([peer, addresses]) => ({ peer, key: keyAt(`/p2p/${peer}`), addresses }));
}

const memberKeys = (file: NetworkFile, learned: readonly string[]): (Key | undefined)[] =>
  (learned.length > 0 ? learned.map(keyAt) : file.members.map((m) => m.key));

/** Returns the nodes of a file and those learned before, members first. It skips what it cannot dial, such as a domain. */
function targetsOf(file: NetworkFile, learned: readonly string[]): Target[] {
  const keys = memberKeys(file, learned);
  const list = [...new Set([...file.bootstrap, ...learned])].filter((address) => keyAt(address) !== undefined);
  const all = parseTargets('network.bootstrap', list);
  if (all.length > mostNodes) {
    const rank = ({ addresses }: Target): number => (addresses.map(String).some(isForPages) ? 0 : 1);
    all.sort((a, b) => rank(a) - rank(b));
  }

  const members = all.filter(({ key }) => keys.includes(key));
  const others = all.filter(({ key }) => !keys.includes(key));
  return [...members.slice(0, mostNodes - Math.min(others.length, reservedForOthers)), ...others].slice(0, mostNodes);
}

/** Checks a config and fills in what it leaves out. */
export function settle(config: GossipConfig): Settings {
  if (!('withResolvers' in Promise)) {
    throw wrong('runtime', 'libp2p needs a browser of 2024 or later; send over HTTP from an older one');
  }
  const file = typeof config.network === 'string' ? parseNetworkFile(config.network) : config.network;
  const network = networkOf(file);
  const named = config.addresses !== undefined;
  const storage = named ? undefined : config.storage ?? pageStorage();
  const members = storage && new Members(file, storage);
  const targets = named ? parseTargets('addresses', config.addresses) : targetsOf(file, members?.addresses ?? []);
  const domains = named ? [] : file.bootstrap.filter((address) => isDomain(address) && keyAt(address) === undefined);
  if (targets.length < 1 && domains.length > 0) {
    throw wrong('addresses', `the network file lists only ${domains.join(', ')}, and ${domainSkipped}: name some nodes`);
  }
  if (targets.length < 1 || targets.length > mostNodes) {
    throw wrong('addresses', named ? `name 1 to ${mostNodes} nodes` : 'the network file lists no address of a node: name some');
  }

  const transports = config.transports ?? [];
  if (!Array.isArray(transports) || !transports.every((t) => typeof t === 'function')) {
    throw wrong('transports', 'it must be a list of what the transports\' functions return, such as [webRTCDirect()]');
  }

  return {
    network,
    prefix: `/paradox/${network.name}/${encodeHex(keyBytes(network.hash)).slice(0, 16)}`,
    targets,
    spread: named ? [] : memberKeys(file, members?.addresses ?? []),
    domains,
    members,
    transports,
    dialTimeout: milliseconds('dialTimeout', config.dialTimeout, 10_000),
    answerTimeout: milliseconds('answerTimeout', config.answerTimeout, 3_000),
  };
}
