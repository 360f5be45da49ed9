// Finds the priced route of a request. Upstream reads a route's key in a syntax of its own, and serves for nothing what it does not match.
import type { RouteConfig, RoutesConfig } from '@x402/core/server';

export type Framework = 'express' | 'hono' | 'next';

/** A key of the seller's routes, such as `GET /city/:name`, with its price. */
export interface PricedRoute {
  readonly key: string;
  readonly config: RouteConfig;
  readonly method: string;
  /** The key without its method. */
  readonly pattern: string;
  readonly matcher: RegExp;
  /** The number of characters, other than slashes, that stand for themselves. */
  readonly fixed: number;
}

/** A token of a pattern, and the regular expression that it stands for, given its groups. */
type Rule = readonly [token: RegExp, source: (...groups: string[]) => string];

const segment = '[^/]+';
const quote = (text: string): string => text.replace(/\W/g, '\\$&');
const parameter = (before: string, constraint = segment, optional = ''): string => `(?:${quote(before)}(?:${constraint}))${optional}`;

const upstreamRules: readonly Rule[] = [
  [/^\/\*$/, () => '(?:/.*)?'],
  [/^\*/, () => '.*'],
  [/^(?:\[[^\]]+\]|:[a-z_]\w*)/i, () => segment],
];

const rules: Readonly<Record<Framework, readonly Rule[]>> = {
  express: [
    [/^([/.]?):(?:[$\p{ID_Continue}]+|"[^"]+")(?:\(([^()]+)\))?(\?)?/u, (before, constraint, optional) =>
      parameter(before, constraint === '*' ? '.*' : constraint, optional)], // :id, and :id(\d+)? of Express 4
    [/^\*(?:[$\p{ID_Continue}]+|"[^"]+")/u, () => '.+'],
    [/^\{/, () => '(?:'],
    [/^\}/, () => ')?'],
    [/^\\(.)/, quote],
  ],
  hono: [[/^(\/):[^/{?]+(?:\{(.+?)\})?(\?)?(?=\/|$)/, parameter]], // /:id{[0-9]+}?
  next: [
    [/^\/\[\[\.{3}[^\]]+\]\]/, () => '(?:/.*)?'],
    [/^\[\.{3}[^\]]+\]/, () => '.+'],
  ],
};

/** Reads the keys of routes in the syntax of both upstream and a framework. A single price for all requests has no keys. */
export function readRoutes(routes: RoutesConfig, framework: Framework): PricedRoute[] {
  return Object.entries('accepts' in routes ? {} : routes).map(([key, config]) => {
    const [, method = '*', pattern = ''] = /^(?:([\w*-]+)\s+)?(.*)$/s.exec(key.trim())!;
    return { key, config, method: method.toUpperCase(), pattern, ...compile(pattern, [...rules[framework], ...upstreamRules]) };
  });
}

function compile(pattern: string, known: readonly Rule[]): Pick<PricedRoute, 'matcher' | 'fixed'> {
  let source = '';
  let fixed = 0;
  for (let rest = pattern.replace(/^(?![/*{])/, '/').replace(/\/+$/, ''); rest !== '';) {
    const rule = known.find(([token]) => token.test(rest));
    const [text = '', ...groups] = rule?.[0].exec(rest) ?? [rest.charAt(0)];
    source += rule === undefined ? quote(text) : rule[1](...groups);
    fixed += rule === undefined && text !== '/' ? 1 : 0;
    rest = rest.slice(text.length);
  }
  return { matcher: new RegExp(`^${source}/?$`, 'is'), fixed };
}

/** Returns the first route that matches. Frameworks give HEAD to the handler of GET, so it has that price unless it has its own. */
export function findRoute(routes: readonly PricedRoute[], method: string, path: string): PricedRoute | undefined {
  const decoded = path.split('/').map(decodeSegment).join('/');
  const spellings = [path, decoded].flatMap((spelling) => [spelling, spelling.replace(/\/+/g, '/')]);
  const first = (...methods: string[]): PricedRoute | undefined =>
    routes.find((route) => methods.includes(route.method) && spellings.some((spelling) => route.matcher.test(spelling)));

  const route = first('*', 'ALL', method, method === 'HEAD' ? 'GET' : method);
  return method === 'HEAD' && route?.method === 'GET' ? first('HEAD') ?? route : route;
}

/** Chooses between the routes that a request has with its mount's path and without it. The first wins a tie. */
export const moreSpecific = (a: PricedRoute | undefined, b: PricedRoute | undefined): PricedRoute | undefined =>
  ((b?.fixed ?? -1) > (a?.fixed ?? -1) ? b : a);

function decodeSegment(text: string): string {
  try {
    return decodeURIComponent(text).replaceAll('/', '%2F');
  } catch {
    return text;
  }
}
