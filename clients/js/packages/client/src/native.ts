// Sends requests to nodes with `node:http` and `node:https`, which take less processor time than Node's `fetch`. On
// Node 26, a payment takes 17 ms with them and 20 ms with `fetch` (the row `payment-js` of docs/performance.md). To
// measure that again, set PACKAGES_FROM to a checkout in which `hasPlainFetch` returns false.
// A program may have replaced `fetch`, or given it a proxy, a certificate authority or an interceptor. No request may
// bypass those, so the client chooses this transport by itself only if `hasPlainFetch` finds `fetch` unchanged.
// Browser bundles include this module too, so it imports only types, and loads Node's modules at run time.
import type { ClientRequest, request as plain } from 'node:http';

import { behindHeader } from './exchange.js';
import type { Exchange, Opened, Reply } from './exchange.js';

/** Returns `request` of `node:http` or of `node:https`, whichever the URL's scheme needs. */
type Requester = (url: string) => typeof plain;

// Some proxies refuse a request without a User-Agent header. This is the value that Node's `fetch` sends.
const agent = { 'user-agent': 'node' };

/**
 * Reports whether the global `fetch` is Node's own, with its default dispatcher. Node has no public way to ask that, so
 * this reads the function's source text and the private symbols of undici, the library behind it. A dispatcher that it
 * does not recognise counts as the program's own, and requests then go through `fetch`.
 */
export function hasPlainFetch(): boolean {
  if (!String(globalThis.fetch).includes('internal/deps/undici') || !globalThis.process?.getBuiltinModule) {
    return false;
  }

  // Node.js creates its default dispatcher at the first use of `fetch`, so there may be none yet.
  const dispatcher = (globalThis as Record<symbol, Record<symbol | string, unknown> | undefined>)[Symbol.for('undici.globalDispatcher.2')];
  if (dispatcher === undefined) {
    return !(Symbol.for('undici.globalDispatcher.1') in globalThis); // An older undici sets this one, perhaps for a proxy.
  }

  // The default is a plain Agent: no interceptor wraps its `dispatch`, and it has neither a factory nor an option of the program.
  const member = (name: string): unknown => dispatcher[Object.getOwnPropertySymbols(dispatcher).find(({ description }) => description === name) ?? ''];
  const options = Object.values(member('options') ?? { unknown: true });
  return dispatcher.constructor.name === 'Agent' && dispatcher['dispatch'] === Object.getPrototypeOf(dispatcher).dispatch &&
    (member('factory') as { name?: string } | undefined)?.name === 'defaultFactory' && options.every((value) => value === undefined || value === Infinity);
}

/** Loads `request` from Node's own modules. Call it only if `hasPlainFetch` is true, since browsers have no `process`. */
export const builtIn: Requester = (url) => process.getBuiltinModule(url.startsWith('https:') ? 'node:https' : 'node:http').request as typeof plain;

/** Opens a stream of server-sent events. A redirect is an error. */
export function openNatively(url: string, signal: AbortSignal): Promise<Opened> {
  return new Promise((resolve, reject) => {
    const request = builtIn(url)(url, { headers: { ...agent, accept: 'text/event-stream' }, signal });
    request.on('error', reject);
    request.on('upgrade', (_, socket) => socket.destroy());
    request.on('close', () => reject(new Error(`${url}: the connection is closed`)));
    request.on('response', (response) => {
      const status = response.statusCode ?? 0;
      const parts = response.on('error', () => undefined)[Symbol.asyncIterator](); // The next read rejects with the error.
      const reader = { read: () => parts.next(), cancel: async () => void response.destroy() };
      if (status >= 300 && status < 400) {
        response.destroy();
        reject(new Error(`${url}: it redirects`));
      }
      resolve({ status, retryAfter: response.headers['retry-after'], reader });
    });
    request.end();
  });
}

/** Returns a function that sends one request, and reads the whole response within the limits of time and size. A redirect is an error. */
export const exchangeOver = (requestOf: Requester): Exchange => (url, question, limits) => {
  const { body, contentType = 'application/cbor', signal } = question;
  const options = body ? { method: 'POST', headers: { ...agent, 'content-type': contentType } } : { headers: agent };
  let timer: NodeJS.Timeout;

  return new Promise<Reply>((resolve, reject) => {
    let request: ClientRequest | undefined;
    let repeatable = body === undefined; // A POST is never repeated: the node may have accepted it, and a second answer would hide that.
    const fail = (reason: string): void => {
      repeatable = false;
      reject(new Error(`${url}: ${reason}`));
      request?.destroy();
    };
    timer = setTimeout(fail, limits.milliseconds, `no answer within ${limits.milliseconds} ms`);

    const send = (): void => {
      const sent = requestOf(url)(url, { ...options, signal });
      request = sent;

      // A node may close an idle connection just as it is reused. Each retry discards one pooled connection, so the retries end.
      sent.on('error', (error: NodeJS.ErrnoException) => (repeatable && sent.reusedSocket && error.code === 'ECONNRESET' ? send() : reject(error)));

      // Without this listener, the request would close with neither a response nor an error.
      sent.on('upgrade', (_, socket) => {
        socket.destroy();
        fail('it switches protocols');
      });

      sent.on('response', (response) => {
        const status = response.statusCode ?? 0;
        const parts: Buffer[] = [];
        let size = 0;
        repeatable = false;
        response.on('error', reject);
        response.on('data', (part: Buffer) => {
          size += part.length;
          return size > limits.bytes ? fail(`the answer is longer than ${limits.bytes} bytes`) : parts.push(part);
        });
        const mark = response.headers[behindHeader] === 'true' && { isBehind: true };
        response.on('end', () => resolve({ status, retryAfter: response.headers['retry-after'], ...mark, text: Buffer.concat(parts).toString() }));
        if (status >= 300 && status < 400) {
          fail('it redirects');
        }
      });
      sent.end(body);
    };
    send();
  }).finally(() => clearTimeout(timer));
};
