// Connects the seller's rules to upstream's resource server. Upstream ignores a hook that throws, so the hooks only note what they see,
// and the facilitator decides.
import type { IncomingMessage, ServerResponse } from 'node:http';

import type { ParadoxClientConfig } from '@phantom-paradox/client';
import { configError } from '@phantom-paradox/client/internal';
import { mintOf, parseAmount, parseKey } from '@phantom-paradox/core';
import type { Network } from '@phantom-paradox/core';
import type { FacilitatorClient, HTTPTransportContext } from '@x402/core/server';
import type { AssetAmount, PaymentPayload, PaymentRequirements, Price, SchemeNetworkServer, SettleResponse } from '@x402/core/types';

import { responseOf, revealHead, saveHeaders } from './express.js';
import { Link } from './link.js';
import { Sales, checkTerms, duplicate, saleOf } from './sales.js';
import type { KeptAnswer, PaidRequest, Sale } from './sales.js';
import type { SellerStore } from './store.js';
import { VoidWatch } from './voids.js';
import type { VoidSale } from './voids.js';
import { PaymentError, decodeHeader, maxHeaderBytes, networkName, readPayment } from './wire.js';

/** The configuration of a seller: that of a client, and these. */
export interface SellerConfig extends Omit<ParadoxClientConfig, 'store'> {
  /** The payee, whose entry is checked at the start. */
  readonly payTo: string;
  readonly store: SellerStore;
  /** The mint of prices such as `$0.01`, by its symbol or its key. */
  readonly dollar?: string;
  /** Called once for each sale of this process whose confirmation or receipt becomes void. By default it writes a warning. */
  readonly onVoid?: (sale: VoidSale) => void;
}

/** The parts of a request of Express that the middleware reads. */
type ExpressRequest = IncomingMessage & { readonly protocol: string; readonly originalUrl: string; readonly body?: unknown };

/** The seller's plug-ins for `x402ResourceServer`. */
export interface Seller {
  /** The name of the network in routes and in `register`. */
  readonly network: `paradox:${string}`;
  readonly facilitator: FacilitatorClient;
  readonly scheme: SchemeNetworkServer;
  /** Returns the response to a PAYMENT-SIGNATURE header that is malformed or has bought its answer already, and otherwise undefined. */
  readonly repeat: (header: string, request: PaidRequest) => Promise<KeptAnswer | undefined>;
  /** `repeat` for Express. It goes after the body parser and before `paymentMiddleware`. */
  readonly middleware: (request: ExpressRequest, response: ServerResponse, next: (error?: unknown) => void) => void;
  /** Stops watching for voids and deleting old records. */
  readonly close: () => void;
}

/** What is known of one request while it passes through upstream's server. */
interface Visit {
  transport?: HTTPTransportContext;
  upfront?: boolean;
  sale?: Sale;
  /** Removes the headers that the handler has set. */
  withhold?: (() => void) | undefined;
  /** The store has the answer. */
  kept?: boolean;
  /** The kept answer, which upstream sends in place of the handler's. */
  response?: { contentType: string; body: unknown };
}

// How often a seller looks for voids, in poll intervals, and for old records, in milliseconds.
const watchEvery = 10;
const sweepEvery = 60_000;

/** Makes a seller. It fails unless the network has a window and the payee has an entry. */
export async function createSeller({ payTo, store, dollar, onVoid = warnOfVoid, ...config }: SellerConfig): Promise<Seller> {
  const link = new Link(config);
  const watch = new VoidWatch(link, onVoid);
  const sales = new Sales(link, store, watch);
  const { network } = link.settings;
  if (!(await Promise.all(network.mints.map((m) => sales.hasEntry(parseKey(payTo), m.mint)))).includes(true)) {
    throw configError('payTo', `${payTo} has no entry in the vault, so it cannot be paid; deposit once, or run \`paradox wallet open\``);
  }

  const closed = new AbortController();
  const every = (milliseconds: number, task: () => Promise<void>): void => {
    const next = (): void => void (closed.signal.aborted || setTimeout(every, milliseconds, milliseconds, task).unref());
    void (closed.signal.aborted || task().catch((error: unknown) => closed.signal.aborted || link.notice(error)).finally(next));
  };
  every(watchEvery * link.settings.pollInterval, () => watch.check(closed.signal));
  every(sweepEvery, async () => store.sweep(Number(await link.time.now())));

  const adapter = new Adapter(link, sales, store.realm);
  return {
    network: networkName(network),
    facilitator: adapter.facilitator(),
    scheme: adapter.scheme(dollar),
    repeat: (header, request) => adapter.repeat(header, request),
    middleware: (request, response, next) => {
      const { headers, method = 'GET', protocol, originalUrl, body } = request;
      const header = headers['payment-signature'];
      if (typeof header !== 'string') {
        return next();
      }
      revealHead(response);
      adapter.repeat(header, { method, url: `${protocol}://${headers.host}${originalUrl}`, body })
        .then((answer) => (answer === undefined ? next() : response.writeHead(answer.status, answer.headers).end(answer.body)))
        .catch(next);
    },
    close: () => closed.abort(),
  };
}

function warnOfVoid({ id, payer, amount }: VoidSale): void {
  console.warn(`x402: the proof of ${id}, ${amount} base units from ${payer}, is void; the payment may not settle`);
}

class Adapter {
  private readonly visits = new WeakMap<object, Visit>();
  private readonly network: Network;

  constructor(
    private readonly link: Link,
    private readonly sales: Sales,
    private readonly realm: string,
  ) {
    this.network = link.settings.network;
  }

  facilitator(): FacilitatorClient {
    return {
      getSupported: async () => ({ kinds: [{ x402Version: 2, scheme: 'exact', network: networkName(this.network) }], extensions: [], signers: {} }),
      verify: (payload, offer) => this.verify(payload, offer).then(
        (sale) => ({ isValid: true, payer: sale.intent.from }),
        (error: unknown) => {
          const { code, detail } = this.refusal(error, this.visit(payload).sale);
          return { isValid: false, invalidReason: code, invalidMessage: detail };
        },
      ),
      settle: (payload, offer) => this.settle(payload, offer).then(
        (sale) => this.outcome(sale),
        (error: unknown) => {
          const { sale, withhold } = this.visit(payload);
          withhold?.();
          return this.outcome(sale, this.refusal(error, sale));
        },
      ),
    };
  }

  scheme(dollar: string | undefined): SchemeNetworkServer {
    return {
      scheme: 'exact',
      defaultAssetTransferMethod: 'default',
      paymentFlows: { default: { supported: ['authorization', 'upfront'], default: 'authorization' } },
      parsePrice: async (price) => parsePrice(this.network, price, dollar),
      enhancePaymentRequirements: async (offer) => ({ ...offer, extra: { ...offer.extra, realm: this.realm } }),
      schemeHooks: {
        onBeforeVerify: async ({ paymentPayload, transportContext }) => {
          Object.assign(this.visit(paymentPayload), { transport: transportContext });
        },
        onAfterVerify: async ({ paymentPayload }) => {
          const { response } = this.visit(paymentPayload);
          return response && { skipHandler: true, response };
        },
        onBeforeSettle: async ({ paymentPayload, transportContext, phase }) => {
          Object.assign(this.visit(paymentPayload), { transport: transportContext, upfront: phase === 'before-handler' });
        },
        onVerifiedPaymentCanceled: async ({ paymentPayload }) => this.visit(paymentPayload).sale?.release?.(),
      },
    };
  }

  async repeat(header: string, request: PaidRequest): Promise<KeptAnswer | undefined> {
    const json = (status: number, { code, detail }: PaymentError, headers = {}): KeptAnswer =>
      ({ status, headers: { 'content-type': 'application/json', 'cache-control': 'no-store', ...headers }, body: Buffer.from(JSON.stringify({ error: code, detail })) });
    const payload = header.length > maxHeaderBytes ? undefined : decodeHeader(header);
    if (payload === undefined) {
      return json(400, new PaymentError('invalid_payload', `PAYMENT-SIGNATURE must be a JSON object in base64, of at most ${maxHeaderBytes} bytes`));
    }
    if (payload.x402Version !== 2 || typeof payload.accepted?.network !== 'string') {
      return json(400, new PaymentError('invalid_payload', 'PAYMENT-SIGNATURE must have x402Version 2, and the offer in accepted'));
    }
    if (payload.accepted.network !== networkName(this.network) || payload.accepted.extra?.['realm'] !== this.realm) {
      return undefined;
    }

    let sale: Sale;
    try {
      sale = this.read(payload, request);
    } catch (error) {
      return json(400, this.refusal(error));
    }
    const answer = await this.sales.kept(sale);
    if (answer === undefined) {
      return undefined;
    }

    const refusal = await this.sales.collect(sale).then(() => undefined, (error: unknown) => this.refusal(error));
    const told = { 'payment-response': Buffer.from(JSON.stringify(this.outcome(sale, refusal))).toString('base64') };
    const caching = [answer.headers['cache-control'] ?? [], 'private'].flat().join(', ');
    return refusal === undefined ? { ...answer, headers: { ...answer.headers, ...told, 'cache-control': caching } } : json(402, refusal, told);
  }

  private async verify(payload: PaymentPayload, offer: PaymentRequirements): Promise<Sale> {
    const visit = this.visit(payload);
    const sale = await this.sale(payload, offer);
    const answer = await this.sales.kept(sale);
    if (answer === undefined) {
      await this.sales.begin(sale, offer);
      const response = responseOf(visit.transport);
      visit.withhold = response && saveHeaders(response);
    } else {
      Object.assign(visit, { response: inUpstreamsForm(sale, answer), kept: true });
    }
    return sale;
  }

  private async settle(payload: PaymentPayload, offer: PaymentRequirements): Promise<Sale> {
    const visit = this.visit(payload);
    const verified = visit.sale !== undefined;
    const sale = await this.sale(payload, offer);
    if (visit.upfront) {
      await this.sales.beginPaid(sale, offer);
      return sale;
    }
    if (!verified) {
      throw new PaymentError('unexpected_error', 'the payment was not verified before its settlement');
    }

    if (!visit.kept) {
      await this.sales.keep(sale, answerOf(visit.transport!));
      visit.kept = true;
    }
    await this.sales.collect(sale);
    return sale;
  }

  private visit(payload: object): Visit {
    return this.visits.get(payload) ?? this.visits.set(payload, {}).get(payload)!;
  }

  private async sale(payload: PaymentPayload, offer: PaymentRequirements): Promise<Sale> {
    const visit = this.visit(payload);
    const request = visit.transport?.request?.adapter;
    if (request === undefined || payload.x402Version !== 2) {
      throw new PaymentError('invalid_payload', 'Paradox takes payments of x402 version 2 over HTTP');
    }
    visit.sale ??= this.read(payload, { method: request.getMethod(), url: request.getUrl(), body: await request.getBody?.() });
    checkTerms(visit.sale, offer);
    return visit.sale;
  }

  private read({ payload }: Partial<PaymentPayload>, request: PaidRequest): Sale {
    return saleOf(readPayment(this.network, this.realm, payload, this.link.settings.verify), request);
  }

  /** Ends a sale that failed. A fault of the store or of the nodes goes to the operator, not to the payer. */
  private refusal(error: unknown, sale?: Sale): PaymentError {
    sale?.release?.();
    if (error instanceof PaymentError) {
      return error;
    }
    this.link.notice(error);
    return new PaymentError('unexpected_error', 'the seller cannot use its store or its nodes');
  }

  private outcome(sale: Sale | undefined, refusal?: PaymentError): SettleResponse {
    return {
      success: refusal === undefined, network: networkName(this.network), transaction: sale?.id ?? '',
      ...(sale && { payer: sale.intent.from }), ...(refusal && { errorReason: refusal.code, errorMessage: refusal.detail }),
    };
  }
}

function parsePrice(network: Network, price: Price, dollar: string | undefined): AssetAmount {
  if (typeof price === 'object') {
    const mint = mintOf(network, price.asset);
    return { ...price, asset: mint.mint, amount: `${parseAmount(BigInt(price.amount), mint)}` };
  }
  const [amount = '', symbol = dollar, rest] = `${price}`.trim().replace(/^\$(?=\S+$)/, '').split(/\s+/);
  if (symbol === undefined || rest !== undefined) {
    throw configError('price', `write "${price}" with its mint, such as "0.001 ${network.mints[0]?.symbol}", or name the seller's dollar`);
  }
  const mint = mintOf(network, symbol);
  return { asset: mint.mint, amount: `${parseAmount(amount, mint)}` };
}

/** Returns the handler's answer. Upstream does not pass its status, which only the adapter of Express shows. */
function answerOf(transport: HTTPTransportContext): KeptAnswer {
  const { responseBody, responseHeaders = {} } = transport;
  const status = responseOf(transport)?.statusCode ?? 200;
  const headers = Object.entries(responseHeaders).filter(([name]) => !/^(connection|content-length|date|set-cookie|transfer-encoding)$/i.test(name));
  return { status, headers: Object.fromEntries(headers.map(([name, value]) => [name.toLowerCase(), value])), body: responseBody ?? new Uint8Array() };
}

/** Returns a kept answer as upstream can send it, which is only HTML or JSON with the status 200. */
function inUpstreamsForm(sale: Sale, { status, headers, body }: KeptAnswer): NonNullable<Visit['response']> {
  const contentType = headers['content-type'] ?? '';
  const text = Buffer.from(body).toString();
  if (status !== 200 || headers['content-encoding'] !== undefined || !/^(text\/html|application\/json)/.test(contentType)) {
    throw duplicate(sale);
  }
  return { contentType, body: contentType.startsWith('text/html') ? text : JSON.parse(text) };
}
