// Connects the seller's rules to upstream's resource server. Upstream ignores a hook that throws, so the hooks only note what they see,
// and the facilitator decides.
import { signingKey } from '@phantom-paradox/core';
import type { Network, Shares } from '@phantom-paradox/core';
import type { FacilitatorClient, HTTPTransportContext } from '@x402/core/server';
import type { PaymentPayload, PaymentRequirements, SchemeNetworkServer, SettleResponse } from '@x402/core/types';

import { dollarDecimals, noPrice, parsePrice } from './amounts.js';
import { privateHeaders } from './caching.js';
import { correctStatus, responseOf } from './express.js';
import { answeredStatus, holdAnswer } from './held.js';
import type { Link } from './link.js';
import { failureOf, isOutage, reasonOf, refusalOf, successOf } from './outcomes.js';
import { isUnguarded } from './routing.js';
import { badPrice, checkTerms, duplicate, goesOn } from './sales.js';
import type { Digests, Kept, KeptAnswer, Sale, Sales } from './sales.js';
import { withSplits } from './splits.js';
import { correctHonoStatus, isAborted, statusOf } from './web.js';
import type { Passage, Wrappers } from './web.js';
import { PaymentError, decodeHeader, encodeHeader, maxHeaderBytes, networkName } from './wire.js';
import type { Payment } from './wire.js';

/** What is known of one request while it passes through upstream's server. */
interface Visit {
  transport?: HTTPTransportContext;
  upfront?: boolean;
  sale?: Sale;
  passage?: Passage;
  /** The store has the answer. */
  kept?: boolean;
  /** The price of that answer in base units, if it is below the ceiling. */
  due?: string | undefined;
  /** The kept answer, which upstream sends in place of the handler's. */
  response?: { contentType: string; body: unknown };
}

const unwrapped = 'a sale has passed none of seller.middleware, seller.hono and seller.next, so a payer can be charged for an answer that is lost';
const otherCore = 'the middleware has its own copy of @x402/core, so HEAD and other requests can run unpaid; pass its x402HTTPResourceServer to createSeller as httpServer';
const inProxy = "Next's proxy is paid before the route runs, so a failed or lost answer is charged; sell in the route, with seller.next(withX402)";
const uptoUnwrapped = 'upto needs seller.middleware, seller.hono or seller.next, which send the answer after its bill';
const uptoUpfront = 'upto cannot be paid upfront, because its price is known only after the handler';

const failedRun = { status: 500, headers: { 'content-type': 'text/plain' }, body: Buffer.from('the run of this payment has failed; nothing is charged') };

const schemes = ['exact', 'upto'] as const;

export class Adapter {
  private readonly visits = new WeakMap<object, Visit>();
  private readonly network: Network;
  /** The program asks for kept answers. */
  private repeats = false;

  constructor(
    private readonly link: Link,
    private readonly sales: Sales,
    private readonly wrappers: Wrappers,
  ) {
    this.network = link.settings.network;
  }

  facilitator(): FacilitatorClient {
    return {
      getSupported: async () => ({ kinds: schemes.map((scheme) => ({ x402Version: 2, scheme, network: networkName(this.network) })), extensions: [], signers: {} }),
      verify: (payload, offer) => this.verify(payload, offer).then(
        (sale) => ({ isValid: true, payer: sale.intent.from }),
        (error: unknown) => {
          const refusal = this.refuse(this.visit(payload), error);
          return { isValid: false, invalidReason: reasonOf(refusal), invalidMessage: refusal.detail };
        },
      ),
      settle: (payload, offer) => this.settle(payload, offer).catch((error: unknown) => {
        const visit = this.visit(payload);
        return failureOf(this.network, visit.sale, this.refuse(visit, error));
      }),
    };
  }

  scheme(scheme: (typeof schemes)[number], dollar: string | undefined, shares?: Shares): SchemeNetworkServer {
    return {
      scheme,
      defaultAssetTransferMethod: 'default',
      paymentFlows: { default: { supported: scheme === 'exact' ? ['authorization', 'upfront'] : ['authorization'], default: 'authorization' } },
      getAssetDecimals: (asset) => dollarDecimals(this.network, asset, dollar),
      dynamicExtraFields: ['realm'], // so that the facilitator sees another realm, and can name the cause
      parsePrice: async (price) => parsePrice(this.network, price, dollar),
      enhancePaymentRequirements: async (offer) =>
        withSplits(this.network, { ...offer, extra: { ...offer.extra, realm: this.sales.realm } }, shares),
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
        onVerifiedPaymentCanceled: async ({ paymentPayload, reason, error, transportContext }) => {
          const visit = this.visit(paymentPayload);
          visit.sale?.release?.();

          // A payer that has left, as during a stream, misses the failure. Its repeat would wait for an answer until the payment expires.
          if (visit.passage?.flow === 'authorization' && !visit.kept && hasLeft(visit.transport!)) {
            await this.sales.keep(visit.sale!, failedRun, '0').catch((cause: unknown) => this.link.notice(cause));
          }

          // Upstream rejects some prices before it calls any hook or the facilitator, and sends its error's message as the reason.
          if (reason === 'settlement_preflight_failed' && visit.upfront === undefined && isPriceError(error, transportContext)) {
            error.message = this.refuse(visit, this.sales.fault(badPrice)).code;
          }
        },
      },
    };
  }

  /** With `probe`, it finds out that no node answers, for a caller that cannot correct the status of upstream's refusal. */
  async repeat(header: string, digests: () => Promise<Digests>, { probe = false } = {}): Promise<KeptAnswer | undefined> {
    this.repeats = true;
    const json = (status: number, { code, detail }: PaymentError, headers = {}): KeptAnswer =>
      ({ status, headers: { 'content-type': 'application/json', 'cache-control': 'no-store', ...headers }, body: Buffer.from(JSON.stringify({ error: code, detail })) });
    const payload = header.length > maxHeaderBytes ? undefined : decodeHeader(header);
    if (payload === undefined) {
      return json(400, new PaymentError('invalid_payload', `PAYMENT-SIGNATURE must be a JSON object in base64, of at most ${maxHeaderBytes} bytes`));
    }
    if (payload.x402Version !== 2 || typeof payload.accepted?.network !== 'string') {
      return json(400, new PaymentError('invalid_payload', 'PAYMENT-SIGNATURE must have x402Version 2, and the offer in accepted'));
    }
    if (payload.accepted.network !== networkName(this.network) || payload.accepted.extra?.['realm'] !== this.sales.realm) {
      return undefined;
    }

    let payment: Payment;
    try {
      payment = this.sales.read(payload.payload);
    } catch (error) {
      return json(400, refusalOf(this.link, error));
    }

    const sale = { ...payment, ...(await digests()) };
    let kept: Kept | undefined;
    try {
      kept = await this.sales.kept(sale);
      if (kept === undefined && probe) {
        await this.link.nonces(sale.intent.from, signingKey(sale.intent));
      }
    } catch (error) {
      return json(503, refusalOf(this.link, error));
    }
    if (kept === undefined) {
      return undefined;
    }

    try {
      const outcome = successOf(this.network, sale, await this.sales.collect(sale, kept.due));
      return { ...kept.answer, headers: { ...privateHeaders(kept.answer.headers), 'payment-response': encodeHeader(outcome) } };
    } catch (error) {
      const refusal = refusalOf(this.link, error);
      return json(isOutage(refusal) ? 503 : 402, refusal, { 'payment-response': encodeHeader(failureOf(this.network, sale, refusal)) });
    }
  }

  private async verify(payload: PaymentPayload, offer: PaymentRequirements): Promise<Sale> {
    const visit = this.visit(payload);
    const sale = await this.sale(payload, offer);
    if (offer.scheme === 'upto' && !this.repeats) {
      throw this.sales.fault(uptoUnwrapped);
    }

    const kept = await this.sales.kept(sale);
    if (kept === undefined) {
      await this.sales.begin(sale, offer);
      visit.passage!.flow = 'authorization';
      if (!this.repeats) {
        this.link.warn(unwrapped);
      }
      this.hold(visit);
    } else {
      Object.assign(visit, { response: inUpstreamsForm(sale, kept.answer), kept: true, due: kept.due });
    }
    return sale;
  }

  private async settle(payload: PaymentPayload, offer: PaymentRequirements): Promise<SettleResponse> {
    const visit = this.visit(payload);
    const verified = visit.sale !== undefined;

    // Under upto, the offer's amount is now the price.
    const sale = offer.scheme === 'upto' && verified ? visit.sale! : await this.sale(payload, offer);
    if (visit.upfront) {
      if (offer.scheme === 'upto') {
        throw this.sales.fault(uptoUpfront);
      }
      await this.sales.beginPaid(sale, offer);
      Object.assign(visit.passage!, { flow: 'upfront', outage: false });
      this.hold(visit);
      return successOf(this.network, sale, sale);
    }
    if (!verified) {
      throw new PaymentError('unexpected_error', 'the payment was not verified before its settlement');
    }

    if (!visit.kept) {
      if (offer.scheme === 'upto' && !namesPrice(visit.transport)) {
        throw this.sales.fault(noPrice);
      }

      const answer = answerOf(visit);
      if (goesOn(answer.headers)) {
        this.link.warn(inProxy);
      }
      visit.due = await this.sales.keep(sale, answer, offer.amount);
      visit.kept = true;
    }
    return successOf(this.network, sale, await this.sales.collect(sale, visit.due));
  }

  private hold({ transport }: Visit): void {
    const response = responseOf(transport);
    if (response !== undefined) {
      holdAnswer(response, (error) => this.link.notice(error));
    }
  }

  private visit(payload: object): Visit {
    return this.visits.get(payload) ?? this.visits.set(payload, {}).get(payload)!;
  }

  private async sale(payload: PaymentPayload, offer: PaymentRequirements): Promise<Sale> {
    const visit = this.visit(payload);
    const request = visit.transport?.request?.adapter;
    if (request === undefined || payload.x402Version !== 2) {
      throw new PaymentError('invalid_payload', 'Paradox takes payments of x402 version 2 over HTTP; sell an MCP tool with seller.tool');
    }
    if (isUnguarded(visit.transport!.request)) {
      this.link.warn(otherCore);
    }
    visit.passage ??= this.wrappers.passageOf(request);
    this.sales.checkRealm(payload.accepted);

    visit.sale ??= { ...this.sales.read(payload.payload), ...(await this.wrappers.digestsOf(request)) };
    checkTerms(this.network, visit.sale, offer);
    return visit.sale;
  }

  /** Ends a visit that failed. Upstream gives every refusal the status 402, which for an outage becomes 503. */
  private refuse({ sale, passage, transport }: Visit, error: unknown): PaymentError {
    sale?.release?.();
    const refusal = refusalOf(this.link, error);
    if (passage === undefined) {
      return refusal;
    }

    passage.outage = isOutage(refusal);
    const response = responseOf(transport);
    if (passage.outage && response !== undefined) {
      correctStatus(response, (status) => statusOf(passage, status));
    } else if (passage.outage) {
      correctHonoStatus(transport!.request.adapter, passage);
    }
    return refusal;
  }
}

/** Reports whether the payer has closed or reset its connection. */
function hasLeft(transport: HTTPTransportContext): boolean {
  const socket = responseOf(transport)?.req.socket;
  if (socket === undefined) {
    return isAborted(transport.request.adapter);
  }
  return socket.readableEnded || /^(ECONNRESET|EPIPE)$/.test((socket.errored as NodeJS.ErrnoException | null)?.code ?? '');
}

/** Reports whether an error before the settlement is about the handler's price. The abort of a program's hook has an `errorReason`. */
function isPriceError(error: unknown, transport: unknown): error is Error {
  return error instanceof Error && !('errorReason' in error) && namesPrice(transport);
}

/** Reports whether the handler has named a price. Upstream takes the ceiling if the header is missing, is not JSON or has no amount. */
function namesPrice(transport: unknown): boolean {
  const { responseHeaders = {} } = (transport ?? {}) as Partial<HTTPTransportContext>;
  const [, overrides = ''] = Object.entries(responseHeaders).find(([name]) => /^settlement-overrides$/i.test(name)) ?? [];
  try {
    return 'amount' in JSON.parse(overrides);
  } catch {
    return false;
  }
}

/** Returns the handler's answer. Upstream does not pass its status, which only Express and the wrappers show. */
function answerOf({ transport, passage }: Visit): KeptAnswer {
  const { responseBody, responseHeaders = {} } = transport!;
  const response = responseOf(transport);
  const status = response === undefined ? (passage?.status ?? 200) : answeredStatus(response);
  const local = /^(connection|content-length|date|settlement-overrides|(x-middleware-)?set-cookie|transfer-encoding)$/i;
  const headers = Object.entries(responseHeaders).filter(([name]) => !local.test(name));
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
