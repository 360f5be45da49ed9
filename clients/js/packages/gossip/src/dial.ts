import type { Multiaddr } from '@multiformats/multiaddr';

import { isDomain } from './address.js';
import type { Connection, Host } from './host.js';
import { anySignal, until, within } from './time.js';

// How long an address is tried alone before the next one is dialled too, in milliseconds.
const headStart = 500;

/** The reason of a node whose transports this runtime lacks. */
export const undialable = 'it has no address that can be dialled from here';

/**
 * Returns the first connection that one of a node's addresses gives. libp2p would try them one after the other, so
 * that two silent addresses, which a node has left or a liar has named, would use up the time for all.
 */
export async function dialFirst(host: Host, addresses: readonly Multiaddr[], signal: AbortSignal): Promise<Connection> {
  const { transports } = host.services.direct;
  const usable = addresses.filter((a) => isDomain(a.toString()) || transports.dialTransportForMultiaddr(a) !== undefined);
  if (usable.length === 0) {
    throw new Error(undialable);
  }

  const stops = usable.map(() => new AbortController());
  let turn: Promise<unknown> = Promise.resolve();

  return Promise.any(usable.map((address, k) => {
    const ends = anySignal(signal, stops[k]!.signal);
    const attempt = turn.then(async () => {
      const connection = await dialOne(host, address, ends);
      if (ends.aborted) {
        connection.abort(ends.reason as Error);
        ends.throwIfAborted();
      }
      stops.filter((_, other) => other !== k).forEach((stop) => stop.abort());
      return connection;
    });

    turn = turn.then(() => within(headStart, ends, (late) => until(attempt, late))).catch(() => undefined);
    return attempt;
  }));
}

function dialOne(host: Host, address: Multiaddr, signal: AbortSignal): Promise<Connection> {
  signal.throwIfAborted();
  const dialler = isDomain(address.toString()) ? host : host.services.direct.transports; // Only the host resolves.
  return dialler.dial(address, { signal });
}
