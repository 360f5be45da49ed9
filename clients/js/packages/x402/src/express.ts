// Upstream's middleware for Express holds back the body of an answer, but overlooks parts of its head, and encodings.
import type { OutgoingHttpHeaders, ServerResponse } from 'node:http';

import type { HTTPTransportContext } from '@x402/core/server';

/** Returns the response of Node.js, which only the adapter of Express shows. */
export function responseOf(transport: HTTPTransportContext | undefined): ServerResponse | undefined {
  return (transport?.request?.adapter as { req?: { res?: ServerResponse } } | undefined)?.req?.res;
}

/**
 * Makes `writeHead` set the status and the headers at once, and gives `write` and `end` bytes. Upstream replaces all three with methods that
 * only record the call. It would sell a failure, and keep the text of `end('ff', 'hex')`.
 */
export function revealAnswer(response: ServerResponse): void {
  intercept(response, 'writeHead', (args) => {
    response.statusCode = args[0] as number;
    const headers = args.find((arg) => typeof arg === 'object' && arg !== null && !Array.isArray(arg)) as OutgoingHttpHeaders | undefined;
    setHeaders(response, headers ?? {});
    return args;
  });

  for (const name of ['write', 'end'] as const) {
    intercept(response, name, (args) => {
      const [text, encoding, ...rest] = args;
      return typeof text === 'string' && typeof encoding === 'string' ? [Buffer.from(text, encoding as BufferEncoding), ...rest] : args;
    });
  }
}

/** Passes the arguments of every later replacement of a method through `see`. */
function intercept(response: ServerResponse, name: 'writeHead' | 'write' | 'end', see: (args: unknown[]) => unknown[]): void {
  type Method = (...args: unknown[]) => unknown;
  let current = response[name] as Method;
  const set = (method: Method): void => {
    current = (...args) => method.apply(response, see(args));
  };
  Object.defineProperty(response, name, { configurable: true, get: () => current, set });
}

/** Passes the statuses that upstream sets from now on through `correct`. */
export function correctStatus(response: ServerResponse, correct: (status: number) => number): void {
  Object.assign(response, { status: (status: number) => Object.assign(response, { statusCode: correct(status) }) });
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
