// Takes a request with its payment to the seller, and brings back all of the response.
import type { PaymentRequired, PaymentRequirements, SettleResponse } from '@x402/core/types';

import { PaymentError, decodeHeader, isBytes, maxAnswerBytes } from './wire.js';

export type Reply = Response | { readonly error: unknown };

// As in the Fetch standard.
const redirects = [301, 302, 303, 307, 308];
const mostRedirects = 20;

// The redirected offers that are remembered. A wallet has at most 1,024 open payments.
const remembered = 4096;

/** Returns what the seller says of the payment in a reply. */
export const outcomeIn = (reply: Reply): Partial<SettleResponse> | undefined =>
  (reply instanceof Response ? decodeHeader<SettleResponse>(reply.headers.get('payment-response')) : undefined);

/** Returns the reason of a refusal, and an empty text for any other reply. */
export function reasonIn(reply: Reply): string {
  const reason = outcomeIn(reply)?.errorReason ?? (reply instanceof Response && decodeHeader<PaymentRequired>(reply.headers.get('payment-required'))?.error);
  return typeof reason === 'string' ? reason : '';
}

const isPaid = (response: Response): boolean => outcomeIn(response)?.success === true;

// The responses to which a redirect has led, and that name no payment. A gateway's status page is one.
const detours = new WeakSet<Response>();

/** Reports whether a reply is what the payment bought. On a route that is paid upfront, a failure is. */
export const isAnswer = (reply: Reply): boolean => reply instanceof Response && ((reply.status < 400 && !detours.has(reply)) || isPaid(reply));

export const responseOf = async (reply: Reply): Promise<Response> => (reply instanceof Response ? reply : Promise.reject(reply.error as Error));

/** Askers knows which origin has made an offer. Upstream sends the payment to the caller's URL, even if a redirect has led to the offer. */
export class Askers {
  private readonly origins = new Map<string, string>();

  constructor(private readonly network: string) {}

  /** Notes the offer of a response, and returns its realm. */
  note(request: Request, response: Response): string | undefined {
    const offers = response.status === 402 ? decodeHeader<PaymentRequired>(response.headers.get('payment-required'))?.accepts : undefined;
    const realm = Array.isArray(offers) ? offers.find((offer) => offer?.network === this.network)?.extra?.['realm'] : undefined;
    if (!isBytes(realm, 16)) {
      return undefined;
    }

    const name = `${realm} ${request.url}`;
    this.origins.delete(name); // A map keeps its order, so the first entry is the oldest.
    if (response.url !== '' && response.url !== request.url) {
      this.origins.set(name, new URL(response.url).origin);
    }
    if (this.origins.size > remembered) {
      this.origins.delete(this.origins.keys().next().value!);
    }
    return realm;
  }

  of(request: Request, offer: PaymentRequirements | undefined): string {
    return this.origins.get(`${offer?.extra?.['realm']} ${request.url}`) ?? new URL(request.url).origin;
  }
}

/**
 * A Delivery can be sent several times. It then begins where free redirects have led the payment's first sending, because the answer is kept
 * for that URL. A later redirect may lead to a page that only reports an outage.
 */
export class Delivery {
  constructor(
    private readonly fetch: typeof globalThis.fetch,
    private request: Request,
    /** The only origin that is shown the payment, with whose secret another could take the answer. */
    private readonly asker: string,
    private readonly seconds: number,
  ) {}

  /** Replaces the payment of later sendings. */
  paying(header: string | undefined): this {
    if (header !== undefined) {
      this.request.headers.set('payment-signature', header);
    }
    return this;
  }

  /** Reads all of the response, because a body that breaks off is no answer. */
  async send(signal: AbortSignal | undefined, { first = false } = {}): Promise<Reply> {
    const stop = new AbortController();
    const timer = setTimeout(() => stop.abort(new Error(`no answer within ${this.seconds} s`)), this.seconds * 1000);

    // The caller's signal is let go with the last byte, because a later abort would destroy the body that is paid for.
    const abort = (): void => stop.abort(signal?.reason);
    signal?.addEventListener('abort', abort);
    try {
      signal?.throwIfAborted();
      const response = await this.follow(stop.signal, first);
      const reader = response.clone().body?.getReader();
      for (let size = 0, part = await reader?.read(); part?.done === false; part = await reader!.read()) {
        if ((size += part.value.length) > maxAnswerBytes) {
          stop.abort(new PaymentError('answer_too_large', `the answer has more than ${maxAnswerBytes} bytes`));
          stop.signal.throwIfAborted();
        }
      }
      return response;
    } catch (error) {
      return { error };
    } finally {
      clearTimeout(timer);
      signal?.removeEventListener('abort', abort);
    }
  }

  /** Follows free redirects. One that the payment has bought is the answer: its target would refuse the used payment, or learn its secret. */
  private async follow(signal: AbortSignal, first: boolean): Promise<Response> {
    const { fetch, request: start } = this;
    for (let hops = 0, request = start; ; hops++) {
      const copy = request.body === null ? request : request.clone();
      const response = await fetch(new URL(request.url).origin === this.asker ? copy : withoutPayment(copy), { signal, redirect: 'manual' });
      const location = response.headers.get('location');
      if (!redirects.includes(response.status) || location === null || isPaid(response) || request.redirect === 'manual') {
        if ((hops > 0 || redirects.includes(response.status)) && response.status < 400 && !isPaid(response)) {
          detours.add(response);
          this.request = start;
        }
        return response;
      }

      await response.body?.cancel();
      const target = new URL(location, request.url);
      if (hops === mostRedirects || request.redirect === 'error' || !/^https?:$/.test(target.protocol)) {
        throw new TypeError(`the redirect of ${request.url} is not followed`);
      }
      request = await redirected(request, response.status, target);
      if (first) {
        this.request = request;
      }
    }
  }
}

function withoutPayment(request: Request): Request {
  const headers = new Headers(request.headers);
  headers.delete('payment-signature');
  return new Request(request, { headers });
}

/** Returns the request that fetch sends after a redirect (https://fetch.spec.whatwg.org/#http-redirect-fetch). */
async function redirected(request: Request, status: number, target: URL): Promise<Request> {
  const headers = new Headers(request.headers);
  if (target.origin !== new URL(request.url).origin) {
    ['authorization', 'proxy-authorization', 'cookie', 'host'].forEach((name) => headers.delete(name));
  }
  if (status === 303 ? request.method !== 'HEAD' : status < 303 && request.method === 'POST') {
    ['encoding', 'language', 'length', 'location', 'type'].forEach((name) => headers.delete(`content-${name}`));
    return new Request(target, { headers });
  }
  return new Request(target, { method: request.method, headers, body: request.body && (await request.clone().arrayBuffer()) });
}
