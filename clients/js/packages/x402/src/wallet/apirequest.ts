// Turns an agent's arguments into a request that stays below a base URL, however the server or a proxy before it reads the path.
import type { Tool } from '@modelcontextprotocol/server';

import { isObject } from '../toolwire.js';
import { Refusal } from './seller.js';

const methods = ['GET', 'POST', 'PUT', 'PATCH', 'DELETE'];

// Servers route by many other headers, such as Host, X-Original-URL and X-Forwarded-Prefix, and no list of those is whole.
const headerNames = ['accept', 'accept-language', 'content-type'];

// Servers refuse a longer line.
const maxPathLength = 8000;
// How often the layers before a handler are assumed to decode a path. One that is encoded more often is refused.
const maxDecodings = 4;

export const inputSchema: Tool['inputSchema'] = {
  type: 'object',
  properties: {
    path: { type: 'string', description: 'The path below the base URL, with its query, such as /weather?city=Oslo.' },
    method: { type: 'string', enum: methods, description: 'The default is GET.' },
    headers: { type: 'object', properties: Object.fromEntries(headerNames.map((name) => [name, { type: 'string' }])), additionalProperties: false },
    body: { type: 'string', description: 'Its content-type is application/json, unless the headers name another.' },
  },
  required: ['path'],
  additionalProperties: false,
};

/** Returns the request for a call's arguments, or throws a Refusal. Models often send null for a field that they mean to leave out. */
export function requestFor(base: URL, { path, method, headers, body, ...rest }: Record<string, unknown>): Request {
  if (Object.keys(rest).length > 0) {
    throw new Refusal('A request has only the arguments path, method, headers and body. The query belongs to the path.');
  }

  const verb = String(method ?? 'GET').toUpperCase();
  if (!methods.includes(verb)) {
    throw new Refusal(`The method must be one of ${methods.join(', ')}.`);
  }

  const text = (body ?? '') === '' ? null : typeof body === 'string' ? body : JSON.stringify(body);
  if (text !== null && verb === 'GET') {
    throw new Refusal('A request with a body needs another method than GET.');
  }

  const all = { ...(text !== null && { 'content-type': 'application/json' }), ...headersFrom(headers ?? {}) };
  return new Request(urlBelow(base, path), { method: verb, headers: all, body: text, redirect: 'manual' });
}

/** Appends a path to a base URL. A leading slash means the base, and not the server's root. */
export function urlBelow(base: URL, path: unknown): URL {
  if (typeof path !== 'string' || path.length > maxPathLength) {
    throw new Refusal(`The path must be a text of at most ${maxPathLength} characters.`);
  }

  const refusal = new Refusal(`The path must stay below ${base.href}. Give only the part after that, without "..", "#", backslashes or control characters.`);
  if (/^([a-z][a-z0-9+.-]*:)?\/\/|[#\p{Cc}]/iu.test(path)) {
    throw refusal;
  }

  const [route = ''] = path.split('?', 1);
  if (!staysBelow(route)) {
    throw refusal;
  }
  return new URL(route === '' ? base.href + path : `${base.href.replace(/\/$/, '')}/${path.replace(/^\//, '')}`);
}

/** Reports whether no decoding of a path has a segment that a server could take for its parent, such as `..;` or `%252e%252e`. */
function staysBelow(route: string): boolean {
  let text = route;
  for (let round = 0; round <= maxDecodings; round++) {
    if (/[\\\p{Cc}]|%u[0-9a-f]{4}|(^|\/)[\s+\p{Cf}]*\.[\s+\p{Cf}]*\./iu.test(text)) {
      return false;
    }

    try {
      const decoded = text.replace(/(%[0-9a-f]{2})+/gi, decodeURIComponent).normalize('NFKC');
      if (decoded === text) {
        return true;
      }
      text = decoded;
    } catch {
      return false; // It is not UTF-8, and some servers read an overlong form as a dot or a slash.
    }
  }
  return false;
}

function headersFrom(given: unknown): Record<string, string> {
  const entries = Object.entries(Object(given) as Record<string, unknown>).filter(([, value]) => value !== null);
  const isAllowed = ([name, value]: [string, unknown]): boolean =>
    headerNames.includes(name.toLowerCase()) && typeof value === 'string' && /^[ -~]{1,1000}$/.test(value);
  if (!isObject(given) || !entries.every(isAllowed)) {
    throw new Refusal(`A request can set only the headers ${headerNames.join(', ')}, each to one line of ASCII.`);
  }
  return Object.fromEntries(entries.map(([name, value]) => [name.toLowerCase(), value as string]));
}
