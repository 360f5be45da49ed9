import { decodeIntentList, encodeHex, encodeIntentList, idDigest, keyBytes, parseKey, textId } from '@phantom-paradox/core';
import type { Key } from '@phantom-paradox/core';

import type { Settings } from './config.js';
import { undialable } from './dial.js';
import type { Stream } from './host.js';
import { exchange } from './http.js';
import type { Outgoing } from './http.js';
import type { Link } from './link.js';
import type { Nodes } from './nodes.js';
import { Slots } from './slots.js';
import { anySignal } from './time.js';

/** The part of a client's config that sends its requests to the peers. */
export interface PeerTransport {
  /** The nodes, each named `http://<peer id>.invalid`. */
  readonly nodes: readonly string[];
  /** Asks one of them. The intents that it takes, or whose answer is lost, are also gossiped to others. */
  readonly fetch: typeof globalThis.fetch;
  /** Returns the key that the connection to a node proves. */
  readonly keyOfNode: (node: string) => Key | undefined;
  /** Returns the nodes in a wallet's order. Wallets spread over the members, and the devices of one wallet meet at one. */
  readonly nodesFor?: (wallet: string) => readonly string[];
}

interface Route {
  readonly link: Link;
  readonly requests: Slots;
  /** The requests that stay open: event streams, and those that wait for a confirmation. */
  readonly waits: Slots;
}

// The open requests to one node. It grants every peer eight streams, and gossip and pings need one each.
const mostRequests = 6;
const mostWaits = mostRequests / 2;
const longestAnswer = 16 << 20;

// Nodes have few connections for wallets. So only some stay open for `idleTime`, and the others for `sweepEvery`.
const heldNodes = 3;
const idleTime = 60_000;
const sweepEvery = 5_000;

const notServed = 'it does not serve wallets, which needs p2p.wallets; use a node\'s HTTP address';

const addressOf = (link: Link): string => `http://${link.target.peer.toLowerCase()}.invalid`;

/** Returns the SHA-256 by which members are ordered, in hexadecimal. */
const digestOf = (seed: Uint8Array, member: Key): string => encodeHex(idDigest(textId(Uint8Array.of(...seed, ...keyBytes(member)))));

/** Returns the transport over the nodes: first those that are known to serve wallets, and among them the members in a random order. */
export function createTransport(settings: Settings, nodes: Nodes): PeerTransport {
  const protocol = `${settings.prefix}/api/1`;
  const links = nodes.links.filter((link) => link.reason !== undialable);
  const arrange = (seed: Uint8Array): Link[] => {
    const rank = ({ protocols, target: { key } }: Link): string => {
      const place = key !== undefined && settings.spread.includes(key) ? digestOf(seed, key) : 'other';
      return `${protocols.includes(protocol) ? 0 : 1} ${place}`;
    };
    return links.sort((a, b) => Number(rank(a) > rank(b)) - Number(rank(a) < rank(b)));
  };
  const routes = new Map<string, Route>(arrange(crypto.getRandomValues(new Uint8Array(32))).map((link) => [
    addressOf(link),
    { link, requests: new Slots(mostRequests), waits: new Slots(mostWaits) },
  ]));

  let sweeping: ReturnType<typeof setInterval> | undefined;
  nodes.closed.addEventListener('abort', () => clearInterval(sweeping));

  const fetch: typeof globalThis.fetch = async (input, init) => {
    const request = await readRequest(new Request(input, { ...init, signal: null }));
    const signal = anySignal(nodes.closed, init?.signal ?? undefined);
    const { origin, pathname } = request.url;
    const route = routes.get(origin);
    signal.throwIfAborted();
    if (route === undefined) {
      throw new Error(`${origin} is not one of the network's peers`);
    }
    sweeping ??= setInterval(closeIdle, sweepEvery, links);

    const stream = await openStream(route, protocol, request.url, signal);
    if (stream === undefined) {
      const detail = `${mostWaits} event streams or waiting requests are open to this node`;
      return Response.json({ code: 'busy', detail }, { status: 503 });
    }

    const answer = exchange(stream, request, isEventStream(request.url) ? Infinity : longestAnswer);
    if (request.method === 'POST' && pathname === '/api/intents') {
      return gossipAfter(answer, request.body, (bundle) => nodes.spread(bundle, heldNodes - 1, route.link));
    }
    if (pathname === '/api/network') {
      return inspect(await answer, (text) => settings.members?.learn(route.link.target.key, text));
    }
    return answer;
  };

  return {
    nodes: [...routes.keys()],
    fetch,
    keyOfNode: (node) => routes.get(node)?.link.target.key,
    nodesFor: (wallet) => arrange(keyBytes(parseKey(wallet))).map(addressOf),
  };
}

async function readRequest(request: Request): Promise<Outgoing> {
  const { method, headers } = request;
  return { method, headers, url: new URL(request.url), body: new Uint8Array(await request.arrayBuffer()) };
}

const isEventStream = (url: URL): boolean => url.pathname.endsWith('/events');

function closeIdle(links: readonly Link[]): void {
  links.filter((link) => link.connected).forEach((link, k) => link.closeIfIdle(k < heldNodes ? idleTime : sweepEvery));
}

/**
 * Opens the stream of a request once the node has a slot for it. If too many requests wait already, it removes `wait`
 * from the URL, and opens no event stream: the client then polls.
 */
async function openStream(route: Route, protocol: string, url: URL, signal: AbortSignal): Promise<Stream | undefined> {
  const held: Slots[] = [];
  if (isEventStream(url) || url.searchParams.has('wait')) {
    if (route.waits.tryTake()) {
      held.push(route.waits);
    } else if (isEventStream(url)) {
      return undefined;
    } else {
      url.searchParams.delete('wait');
    }
  }

  const release = (): void => held.splice(0).forEach((slots) => slots.release());
  try {
    await route.requests.take(signal);
    held.push(route.requests);
    const stream = await route.link.open(protocol, signal);
    if (stream.status !== 'open') {
      throw new Error('it hung up');
    }
    stream.addEventListener('close', release, { once: true });
    return stream;
  } catch (cause) {
    release();
    throw cause instanceof Error && cause.name === 'UnsupportedProtocolError' ? new Error(notServed, { cause }) : cause;
  }
}

/** Shows a function the text of an answer, and returns an equal answer. */
async function inspect(answer: Response, see: (text: string) => void): Promise<Response> {
  const text = await answer.text();
  see(text);
  return new Response(text, { status: answer.status, headers: answer.headers });
}

/**
 * Passes on the answer to a submission, and spreads the intents that are pending, or all if the answer is lost. A refused
 * intent must never be spread: the payer's next attempt would be a second payment.
 */
async function gossipAfter(
  answer: Promise<Response>, submitted: Uint8Array, spread: (bundle: Uint8Array) => void,
): Promise<Response> {
  try {
    return await inspect(await answer, (text) => {
      const bundle = pendingOf(submitted, text);
      if (bundle !== undefined) {
        spread(bundle);
      }
    });
  } catch (error) {
    spread(submitted);
    throw error;
  }
}

/** Returns the bundle of the submitted intents that an answer shows as pending, if there are any. */
function pendingOf(submitted: Uint8Array, answer: string): Uint8Array | undefined {
  try {
    const { results } = JSON.parse(answer) as { results: readonly { state?: unknown }[] };
    const list = decodeIntentList(submitted);
    const pending = list.filter((_, k) => results[k]?.state === 'pending');
    return results.length === list.length && pending.length > 0 ? encodeIntentList(pending) : undefined;
  } catch {
    return undefined; // The client reports a malformed answer.
  }
}
