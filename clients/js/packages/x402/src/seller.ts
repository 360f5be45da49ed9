// Assembles a seller.
import type { IncomingMessage, ServerResponse } from 'node:http';

import type { ParadoxClientConfig } from '@phantom-paradox/client';
import { configError } from '@phantom-paradox/client/internal';
import { parseKey } from '@phantom-paradox/core';
import type { Key, Shares } from '@phantom-paradox/core';
import type { FacilitatorClient } from '@x402/core/server';
import type { SchemeNetworkServer } from '@x402/core/types';

import { Adapter } from './adapter.js';
import { keepPrivate } from './express.js';
import { holdAnswer } from './held.js';
import { Link } from './link.js';
import { guardAllCopies, guardRoutes } from './routing.js';
import { Sales, digestsOf } from './sales.js';
import type { BookedSale, KeptAnswer, PaidRequest } from './sales.js';
import { walletsOf } from './splits.js';
import type { SellerStore } from './store.js';
import { watchMcpServers } from './toolsdk.js';
import { sellTool } from './toolseller.js';
import type { ToolTerms } from './toolseller.js';
import type { ToolError, ToolResult } from './toolwire.js';
import { VoidWatch } from './voids.js';
import type { VoidSale } from './voids.js';
import { Wrappers } from './web.js';
import { decodeHeader, networkName } from './wire.js';

/** The configuration of a seller: that of a client, and these. */
export interface SellerConfig extends Omit<ParadoxClientConfig, 'store'> {
  /** The payee, whose entry is checked at the start. */
  readonly payTo: string;
  /**
   * The parts of every price that go to other wallets, such as `{ [platform]: '10%' }`. A route's `extra.shares` or a
   * tool's `shares` take their place.
   */
  readonly shares?: Shares | undefined;
  /** All processes of a seller must share it. */
  readonly store: SellerStore;
  /** The mint of prices such as `$0.01`, by its symbol or its key. */
  readonly dollar?: string;
  /** Called before a payment is submitted, at least once for each. If it fails, nothing is submitted. A sale counts once the payee's history has its id. */
  readonly onSale?: (sale: BookedSale) => unknown;
  /** Called once for each sale of this process whose confirmation or receipt becomes void. By default it writes a warning. */
  readonly onVoid?: (sale: VoidSale) => void;
  /** The `x402HTTPResourceServer` of `@x402/express` or `@x402/hono`, if that package has a copy of `@x402/core` of its own. */
  readonly httpServer?: { readonly prototype: object };
}

/** The parts of a request of Express that the middleware reads. */
type ExpressRequest = IncomingMessage & { readonly protocol: string; readonly originalUrl: string; readonly body?: unknown };

/** The seller's plug-ins for `x402ResourceServer`. */
export interface Seller {
  /** The name of the network in routes and in `register`. */
  readonly network: `paradox:${string}`;
  readonly facilitator: FacilitatorClient;
  /** The scheme `exact`. */
  readonly scheme: SchemeNetworkServer;
  /** The scheme `upto`, under which a handler names its price with upstream's `setSettlementOverrides`. */
  readonly upto: SchemeNetworkServer;
  /** Puts a price on the handler of an MCP tool: `server.registerTool(name, config, seller.tool({ name, price }, handler))`. */
  readonly tool: <Args extends unknown[], Result extends ToolResult>(
    terms: ToolTerms, handler: (...args: Args) => Result | Promise<Result>,
  ) => (...args: Args) => Promise<Result | ToolError>;
  /** Returns the response to a PAYMENT-SIGNATURE header that is malformed, has bought its answer already, or finds no node; otherwise undefined. */
  readonly repeat: (header: string, request: PaidRequest) => Promise<KeptAnswer | undefined>;
  /** `repeat` for Express. It goes after the body parser and before `paymentMiddleware`. */
  readonly middleware: (request: ExpressRequest, response: ServerResponse, next: (error?: unknown) => void) => void;
  /** Wraps upstream's middleware for Hono: `app.use(seller.hono(paymentMiddleware(routes, server)))`. */
  readonly hono: Wrappers['hono'];
  /** Wraps upstream's `withX402` for Next: `export const GET = seller.next(withX402)(handler, route, server)`. It refuses `paymentProxy`. */
  readonly next: Wrappers['next'];
  /** Stops watching for voids and deleting old records. */
  readonly close: () => void;
}

// How often a seller looks for voids, in poll intervals, and for old records, in milliseconds.
const watchEvery = 10;
const sweepEvery = 60_000;

/** Makes a seller. It fails unless the network has a window and each payee has an entry. */
export async function createSeller(
  { payTo, shares, store, dollar, onSale, onVoid = warnOfVoid, httpServer, ...config }: SellerConfig,
): Promise<Seller> {
  await Promise.all([guardAllCopies(), watchMcpServers()]);
  if (httpServer !== undefined) {
    guardRoutes(httpServer);
  }

  const link = new Link(config);
  const watch = new VoidWatch(link, onVoid);
  const sales = new Sales(link, store, watch, onSale);
  const { network } = link.settings;
  await demandEntry(link, sales, 'payTo', parseKey(payTo));
  for (const wallet of walletsOf(network, payTo, shares)) {
    await link.demandShares();
    await demandEntry(link, sales, 'shares', wallet);
  }

  const closed = new AbortController();
  const every = (milliseconds: number, task: () => Promise<void>): void => {
    const next = (): void => void (closed.signal.aborted || setTimeout(every, milliseconds, milliseconds, task).unref());
    void (closed.signal.aborted || task().catch((error: unknown) => closed.signal.aborted || link.notice(error)).finally(next));
  };
  every(watchEvery * link.settings.pollInterval, () => watch.check(closed.signal));
  every(sweepEvery, async () => store.sweep(Number(await link.time.now())));

  const wrappers = new Wrappers((header, digests) => adapter.repeat(header, digests));
  const adapter = new Adapter(link, sales, wrappers);
  return {
    network: networkName(network),
    facilitator: adapter.facilitator(),
    scheme: adapter.scheme('exact', dollar, shares),
    upto: adapter.scheme('upto', dollar, shares),
    tool: (terms, handler) => sellTool({ link, sales, payTo, dollar, shares }, terms, handler),
    repeat: (header, request) => adapter.repeat(header, async () => digestsOf(request), { probe: true }),
    middleware: (request, response, next) => {
      const { headers, method = 'GET', protocol, originalUrl, body } = request;
      const header = headers['payment-signature'];
      if (typeof header !== 'string') {
        return next();
      }
      if (decodeHeader(header)?.accepted?.network !== networkName(network)) {
        holdAnswer(response, (error) => link.notice(error)); // The facilitator does not see a sale on another network.
      }
      adapter.repeat(header, async () => digestsOf({ method, url: `${protocol}://${headers.host}${originalUrl}`, body }))
        .then((answer) => (answer === undefined ? next() : sendKept(response, answer)))
        .catch(next);
    },
    hono: (paying) => wrappers.hono(paying),
    next: (withX402) => wrappers.next(withX402),
    close: () => closed.abort(),
  };
}

/** Throws unless the wallet that an option names can be paid in some mint. */
async function demandEntry(link: Link, sales: Sales, option: string, wallet: Key): Promise<void> {
  if (!(await Promise.all(link.settings.network.mints.map((m) => sales.hasEntry(wallet, m.mint)))).includes(true)) {
    throw configError(option, `${wallet} has no entry in the vault, so it cannot be paid; deposit once, or run \`paradox wallet open\`. What is paid stays in the vault, so an exchange does not get it`);
  }
}

function sendKept(response: ServerResponse, { status, headers, body }: KeptAnswer): void {
  if ('payment-response' in headers) {
    keepPrivate(response);
  }
  response.writeHead(status, headers).end(body);
}

function warnOfVoid({ id, payer, amount }: VoidSale): void {
  console.warn(`x402: the proof of ${id}, ${amount} base units from ${payer}, is void; the payment may not settle`);
}
