// Makes upstream's middleware for Express and Hono use prices.ts. A program gives its routes to upstream alone, which calls no plug-in
// for a request that it takes to be free. So two methods of upstream's class are wrapped, for the servers that offer Paradox.
import type { HTTPAdapter, HTTPRequestContext, x402HTTPResourceServer } from '@x402/core/server';

import { mountParameters } from './mounts.js';
import type { App } from './mounts.js';
import { findRoute, moreSpecific, readRoutes } from './prices.js';
import type { PricedRoute } from './prices.js';

/** The private fields of upstream's adapters that tell where the middleware is mounted: `req` for Express, and `c` for Hono. */
type Mounted = HTTPAdapter & {
  readonly req?: { readonly baseUrl?: string; readonly params?: object; readonly app?: App };
  readonly c?: { readonly req: { readonly matchedRoutes: readonly { readonly basePath?: string }[]; readonly routeIndex: number } };
};

const wrapped = new WeakSet<object>();
const routed = new WeakSet<HTTPAdapter>();
const routesByServer = new WeakMap<object, PricedRoute[]>();

const isKnown = ({ req, c }: Mounted): boolean => c !== undefined || req?.baseUrl !== undefined;

/** Reports whether a request of Express or Hono was matched by a copy of upstream's class that is not wrapped. */
export const isUnguarded = ({ adapter, routePattern }: HTTPRequestContext): boolean => isKnown(adapter) && routePattern !== '*' && !routed.has(adapter);

/** Returns a view of a server in which every request matches one route. */
export const pricedAs = (server: x402HTTPResourceServer, route: PricedRoute): x402HTTPResourceServer =>
  Object.create(server, { getRouteConfig: { value: () => route } }) as x402HTTPResourceServer;

/** Wraps upstream's class for ES modules, the separate one for CommonJS, and every other copy that CommonJS has loaded. */
export async function guardAllCopies(): Promise<void> {
  // Not every package manager installs a peer, and a bundle has no files to load. The first sale then warns.
  const loaded = await Promise.allSettled([import('@x402/core/server'), Promise.resolve().then(commonCopies)]);
  for (const copy of loaded.flatMap((result): unknown => (result.status === 'fulfilled' ? result.value : []))) {
    const { x402HTTPResourceServer: upstream } = copy as { x402HTTPResourceServer?: { prototype: object } };
    if (upstream !== undefined) {
      guardRoutes(upstream);
    }
  }
}

function commonCopies(): unknown[] {
  const load = process.getBuiltinModule('node:module').createRequire(import.meta.url);
  const files = Object.keys(load.cache).filter((file) => /@x402.core.dist.cjs/.test(file));
  return ['@x402/core/server', '@x402/core/http', ...files].map((name): unknown => load(name));
}

/** Wraps the class `x402HTTPResourceServer`, once. */
export function guardRoutes(upstream: { readonly prototype: object }): void {
  const prototype = upstream.prototype as x402HTTPResourceServer;
  if (wrapped.has(prototype)) {
    return;
  }
  wrapped.add(prototype);

  const { requiresPayment, processHTTPRequest } = prototype;
  prototype.requiresPayment = function (context) {
    return requiresPayment.call(this, context) || routeOf(this, context) !== undefined;
  };
  prototype.processHTTPRequest = function (context, ...rest) {
    routed.add(context.adapter);
    const route = routeOf(this, context);
    return processHTTPRequest.call(route === undefined ? this : pricedAs(this, route), context, ...rest);
  };
}

function routeOf(server: x402HTTPResourceServer, { adapter, method, path }: HTTPRequestContext): PricedRoute | undefined {
  if (!isKnown(adapter)) {
    return undefined;
  }

  const { req, c }: Mounted = adapter;
  const routes = routesByServer.get(server) ?? (offersParadox(server) ? readRoutes(server.routes, c === undefined ? 'express' : 'hono') : []);
  routesByServer.set(server, routes);
  const route = findRoute(routes, method, path);
  if (c === undefined) {
    // Express leaves the mount out of the path. A key of parameters alone has it only if it begins with one of the mount's.
    const isOfMount = (name: string): boolean => Object.hasOwn(req?.params ?? {}, name) || mountParameters(req?.app, req?.baseUrl ?? '').includes(name);
    const mayHaveMount = ({ fixed, pattern }: PricedRoute): boolean => fixed > 0 || isOfMount(/\w+/.exec(pattern)?.[0] ?? '');
    return moreSpecific(route, req?.baseUrl ? findRoute(routes.filter(mayHaveMount), method, req.baseUrl + path) : undefined);
  }

  const depth = c.req.matchedRoutes[c.req.routeIndex]?.basePath?.split('/').filter(Boolean).length ?? 0;
  return moreSpecific(route, findRoute(routes, method, `/${path.split('/').slice(1 + depth).join('/')}`));
}

const offersParadox = ({ routes }: x402HTTPResourceServer): boolean =>
  !('accepts' in routes) && Object.values(routes).flatMap(({ accepts }) => accepts).some(({ network }) => network.startsWith('paradox:'));
