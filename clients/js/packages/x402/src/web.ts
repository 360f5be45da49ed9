// Sells in Hono and Next, which work with Request and Response. Upstream's adapters for them use up a body that they are asked for,
// hide the handler's status, and can repeat only JSON and HTML.
import { configError } from '@phantom-paradox/client/internal';
import type { HTTPAdapter, RoutesConfig, x402HTTPResourceServer } from '@x402/core/server';

import { barSharedCaches } from './caching.js';
import { findRoute, moreSpecific, readRoutes } from './prices.js';
import type { PricedRoute } from './prices.js';
import { pricedAs } from './routing.js';
import { digestsOf, goesOn } from './sales.js';
import type { Digests, KeptAnswer } from './sales.js';
import { maxAnswerBytes } from './wire.js';

/** What the facilitator and a wrapper know of one request. */
export interface Passage {
  digests?: Promise<Digests>;
  /** Set once a payment has bought a run. */
  flow?: 'authorization' | 'upfront';
  /** The handler's status. */
  status?: number;
  /** The latest refusal is the seller's own trouble. */
  outage?: boolean;
  /** Next's arguments after the request, which hold the route's `params`. */
  more?: unknown[];
}

/** The parts of Hono's context that the seller uses. */
interface HonoContext {
  readonly req: { readonly raw: Request; json(): Promise<unknown> };
  get res(): Response;
  set res(response: Response | undefined);
}

type HonoMiddleware<C> = (context: C, next: () => Promise<void>) => Promise<Response | void>;

type NextHandler<R, More extends unknown[]> = (request: R, ...more: More) => Response | Promise<Response>;

/** The private fields of upstream's adapters: `c` for Hono, and `req` for Next and Express. */
type Hidden = HTTPAdapter & { readonly c?: HonoContext & { json(body: unknown, status: number): Response }; readonly req?: object };

// How much of an upload tells two requests apart, in bytes. It stays in memory until the handler reads it.
const maxComparedBytes = 32 << 20;

// The statuses with which a Response cannot have a body, not even an empty one.
const bodiless = [204, 205, 304];

export const statusOf = ({ outage }: Passage, status: number): number => (outage && status === 402 ? 503 : status);

/** Reports whether a request of Hono or Next is aborted. */
export function isAborted({ c, req }: Hidden): boolean {
  const request = c?.req.raw ?? req;
  return isRequest(request) && request.signal.aborted;
}

/** Corrects the status of a refusal before the handler, for a program that lacks the wrapper. */
export function correctHonoStatus({ c }: Hidden, passage: Passage): void {
  if (c !== undefined && passage.flow === undefined) {
    const json = c.json.bind(c);
    c.json = (body, status) => json(body, statusOf(passage, status));
  }
}

/** Wrappers go around upstream's middleware, to repeat answers, and around the handler, to see them. */
export class Wrappers {
  /** By Hono's context, or the request of another framework. */
  private readonly passages = new WeakMap<object, Passage>();

  constructor(private readonly repeat: (header: string, digests: () => Promise<Digests>) => Promise<KeptAnswer | undefined>) {}

  passageOf(adapter: Hidden): Passage {
    return this.passage(adapter.c ?? adapter.req ?? adapter);
  }

  /** Returns the digests of a request, and leaves its body to the handler. */
  async digestsOf(adapter: Hidden): Promise<Digests> {
    const request = adapter.c?.req.raw ?? adapter.req;
    if (isRequest(request)) {
      return this.passageOf(adapter).digests ??= readDigests(request, adapter.c);
    }
    return digestsOf({ method: adapter.getMethod(), url: adapter.getUrl(), body: await adapter.getBody?.() });
  }

  hono<C extends HonoContext>(paying: HonoMiddleware<C>): HonoMiddleware<C> {
    return async (context, next) => {
      const passage = this.passage(context);
      const replace = (response: Response): void => {
        if (response !== context.res) {
          context.res = undefined; // or Hono adds the old headers
          context.res = response;
        }
      };

      const early = (await this.repeated(passage, context.req.raw, context)) ?? await paying(context, async () => {
        await next();
        if (passage.flow !== undefined) {
          const { res } = context;
          const answer = await forUpstream(passage, res, context.req.raw);

          // Hono's helpers end a stream normally after an exception, so their onError can only set another response.
          if (res.status >= 400 || context.res.status < 400) {
            replace(answer);
          }
        }
      });
      if (early?.headers.has('payment-response')) {
        context.res = fromUpstream(passage, early); // Hono adds the headers of earlier middleware.
        return barSharedCaches(context.res);
      }
      if (early !== undefined) {
        return fromUpstream(passage, early);
      }
      return passage.flow === undefined ? undefined : replace(barSharedCaches(fromUpstream(passage, context.res)));
    };
  }

  next<R extends Request, Rest extends unknown[]>(
    withX402: (handler: (request: R) => Promise<never>, ...rest: Rest) => (request: R) => Promise<Response>,
  ): <More extends unknown[] = []>(handler: NextHandler<R, More>, ...rest: Rest) => (request: R, ...more: More) => Promise<Response> {
    return <More extends unknown[]>(handler: NextHandler<R, More>, ...rest: Rest) => {
      if (typeof handler !== 'function') {
        throw proxyError();
      }

      // Upstream's types ask for a NextResponse, of which it uses only what a Response has.
      const watched = async (request: R): Promise<never> => {
        const passage = this.passage(request);
        const response = await handler(request, ...(passage.more as More));
        return (passage.flow === undefined ? response : await forUpstream(passage, response, request)) as never;
      };

      // Upstream gets each route also as a price for all requests, so that its own reading of the key does not matter.
      const [given = {}, ...others] = rest as unknown as [(RoutesConfig | x402HTTPResourceServer)?, ...unknown[]];
      const routes = readRoutes(isServer(given) ? given.routes : given, 'next');
      const alone = (route: PricedRoute): unknown => (isServer(given) ? pricedAs(given, route) : { [route.key]: route.config, '*': route.config });
      const byKey = new Map(routes.map((route) => [route.key, withX402(watched, ...[alone(route), ...others] as Rest)]));
      const unmatched = withX402(watched, ...rest);

      return async (request: R & { readonly nextUrl?: { readonly pathname: string } }, ...more: More) => {
        const url = new URL(request.url); // It has Next's base path, which nextUrl lacks.
        const route = moreSpecific(findRoute(routes, request.method, (request.nextUrl ?? url).pathname), findRoute(routes, request.method, url.pathname));
        const paying = route === undefined ? unmatched : byKey.get(route.key)!;
        const passage = Object.assign(this.passage(request), { more });
        const response = (await this.repeated(passage, request)) ?? fromUpstream(passage, await paying(request));
        return passage.flow === undefined ? response : barSharedCaches(response);
      };
    };
  }

  private passage(key: object): Passage {
    return this.passages.get(key) ?? this.passages.set(key, {}).get(key)!;
  }

  private async repeated(passage: Passage, request: Request, context?: HonoContext): Promise<Response | undefined> {
    const header = request.headers.get('payment-signature');
    const answer = header === null ? undefined : await this.repeat(header, () => (passage.digests ??= readDigests(request, context)));
    return answer && new Response(bodiless.includes(answer.status) ? null : (answer.body as Uint8Array<ArrayBuffer>), answer);
  }
}

const proxyError = (): Error =>
  configError('next', "Next's proxy is paid before the route runs, so it would charge for a failed or lost answer; pass withX402 and a route's handler");

// Upstream's withX402FromHTTPServer takes a server in place of routes.
const isServer = (value: object): value is x402HTTPResourceServer => 'processHTTPRequest' in value;

// Frameworks have their own classes of requests.
const isRequest = (value: object | undefined): value is Request => value !== undefined && 'bodyUsed' in value;

async function readDigests(request: Request, context: HonoContext | undefined): Promise<Digests> {
  const { method, url } = request;
  if (request.bodyUsed) {
    // Hono keeps what an earlier middleware has read.
    return digestsOf({ method, url, body: await context?.req.json().catch(() => undefined) });
  }

  const bytes = await readBeyond(request.clone().body, maxComparedBytes).then((read) => read.subarray(0, maxComparedBytes));
  const json: unknown = await new Response(bytes).json().catch(() => undefined);
  return digestsOf({ method, url, body: json }, bytes);
}

/** Reads a stream to its end, or until it has exceeded a limit. */
async function readBeyond(stream: ReadableStream<Uint8Array> | null, limit: number): Promise<Buffer<ArrayBuffer>> {
  const parts: Uint8Array[] = [];
  const reader = stream?.getReader();
  for (let size = 0, part = await reader?.read(); part?.done === false; part = await reader!.read()) {
    parts.push(part.value);
    if ((size += part.value.length) > limit) {
      reader!.cancel().catch(() => undefined); // The cancel of a clone ends only with the original.
      break;
    }
  }
  return Buffer.concat(parts);
}

/**
 * Returns the handler's answer in a form that upstream can pass on. After it has settled, upstream fails on immutable headers, such as
 * those of `Response.redirect`, and on a status without a body. A stream that breaks off throws here, as a failure of the handler.
 */
async function forUpstream(passage: Passage, response: Response, { signal }: Request): Promise<Response> {
  const { status, statusText } = response;
  const headers = new Headers(response.headers);
  if (goesOn(Object.fromEntries(headers))) {
    throw proxyError();
  }
  if (status >= 400 || (passage.flow === 'upfront' && !bodiless.includes(status))) {
    return new Response(response.body, { status, statusText, headers });
  }

  const wasConnected = !signal.aborted;
  const body = await readBeyond(response.body, maxAnswerBytes);
  if (wasConnected && signal.aborted) {
    throw new Error('x402: the payer left during a stream, which may have stopped early and is not sold');
  }

  headers.delete('transfer-encoding');
  passage.status = status;
  return new Response(body, { status: bodiless.includes(status) ? 200 : status, statusText, headers });
}

/** Gives upstream's response the status that it should have. */
function fromUpstream(passage: Passage, response: Response): Response {
  const { status, headers } = response;
  if (status === 200 && passage.status !== undefined && bodiless.includes(passage.status)) {
    return new Response(null, { status: passage.status, headers });
  }
  return statusOf(passage, status) === status ? response : new Response(response.body, { status: 503, headers });
}
