import { identify } from '@libp2p/identify';
import type { Identify } from '@libp2p/identify';
import { noise } from '@libp2p/noise';
import { yamux } from '@libp2p/yamux';
import type { Multiaddr } from '@multiformats/multiaddr';
import { createLibp2p } from 'libp2p';
import type { Libp2p, Libp2pOptions } from 'libp2p';

// How long a host may take to close its connections, in milliseconds.
const stopTime = 2_000;

/** The ways in which this runtime can reach nodes. */
export type Transports = NonNullable<Libp2pOptions['transports']>;

/** The part of libp2p's transport manager that dials one address, without the queue that joins all dials of a peer. */
interface TransportManager {
  dial: (address: Multiaddr, options: { signal: AbortSignal }) => Promise<Connection>;
  dialTransportForMultiaddr: (address: Multiaddr) => unknown;
}

/** A libp2p host that publishes. It listens nowhere, subscribes to nothing and relays nothing. */
export type Host = Libp2p<{ identify: Identify; direct: { transports: TransportManager } }>;

/** A connection to a node. */
export type Connection = ReturnType<Libp2p['getConnections']>[number];

/** A stream on a connection. */
export type Stream = Awaited<ReturnType<Connection['newStream']>>;

/** Starts a host. Its key is new, so that nodes cannot tell which wallets belong together by it. */
export function createHost(transports: Transports): Promise<Host> {
  return createLibp2p({
    transports,
    connectionEncrypters: [noise()],
    streamMuxers: [yamux()],
    // In a browser, libp2p would dial neither addresses of this machine nor unencrypted WebSockets. The browser itself decides better.
    connectionGater: { denyDialMultiaddr: () => false },
    services: {
      identify: identify({ runOnConnectionOpen: false }), // Link does it, and needs the result
      direct: ({ transportManager }: { transportManager: TransportManager }) => ({ transports: transportManager }),
    },
  });
}

/**
 * Stops a host. libp2p waits with timers that do not keep Node running, so without this one a program could end with
 * exit code 13 after its payment has settled.
 */
export async function stopHost(host: Host): Promise<void> {
  let timer: ReturnType<typeof setTimeout>;
  const late = new Promise((resolve) => { timer = setTimeout(resolve, stopTime); });
  await Promise.race([host.stop(), late]).finally(() => clearTimeout(timer));
}
