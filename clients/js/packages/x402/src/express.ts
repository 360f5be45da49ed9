// Upstream's middleware for Express holds back the body of an answer, but overlooks parts of its head.
import type { OutgoingHttpHeaders, ServerResponse } from 'node:http';

import type { HTTPTransportContext } from '@x402/core/server';

/** Returns the response of Node.js, which only the adapter of Express shows. */
export function responseOf(transport: HTTPTransportContext | undefined): ServerResponse | undefined {
  return (transport?.request?.adapter as { req?: { res?: ServerResponse } } | undefined)?.req?.res;
}

/** Makes `writeHead` set the status and the headers at once. Upstream replaces it with one that only records the call, and would sell a failure. */
export function revealHead(response: ServerResponse): void {
  type WriteHead = (status: number, ...rest: unknown[]) => unknown;
  let current = response.writeHead as WriteHead;
  const set = (writeHead: WriteHead): void => {
    current = (status, ...rest) => {
      response.statusCode = status;
      const headers = rest.find((arg) => typeof arg === 'object' && arg !== null && !Array.isArray(arg)) as OutgoingHttpHeaders | undefined;
      setHeaders(response, headers ?? {});
      return writeHead.call(response, status, ...rest);
    };
  };
  Object.defineProperty(response, 'writeHead', { configurable: true, get: () => current, set });
}

/** Returns a function that gives a response its present headers again. Upstream would send the handler's with a refusal. */
export function saveHeaders(response: ServerResponse): () => void {
  const saved = structuredClone(response.getHeaders());
  return () => {
    response.getHeaderNames().forEach((name) => response.removeHeader(name));
    setHeaders(response, saved);
  };
}

function setHeaders(response: ServerResponse, headers: OutgoingHttpHeaders): void {
  Object.entries(headers).forEach(([name, value]) => value === undefined || response.setHeader(name, value));
}
