// Requests to nodes over the connection pool of Node.js, which takes much less processor time than its fetch. Pages
// bundle this module too, so it imports only types.
import type { ClientRequest, request as plain } from 'node:http';

import { behindHeader } from './exchange.js';
import type { Exchange, Opened, Reply } from './exchange.js';

/** Returns the function `request` for the scheme of a URL. */
type Requester = (url: string) => typeof plain;

// Some proxies refuse a request without an agent. It is that of Node's fetch.
const agent = { 'user-agent': 'node' };

/** Reports whether the global `fetch` is that of Node.js, and has no proxy, authority or interceptor of the program. */
export function hasPlainFetch(): boolean {
  if (!String(globalThis.fetch).includes('internal/deps/undici') || !globalThis.process?.getBuiltinModule) {
    return false;
  }

  // Node.js makes its default dispatcher once a program has used any part of fetch.
  const dispatcher = (globalThis as Record<symbol, Record<symbol | string, unknown> | undefined>)[Symbol.for('undici.globalDispatcher.2')];
  if (dispatcher === undefined) {
    return !(Symbol.for('undici.globalDispatcher.1') in globalThis); // That may be a proxy, which no request must bypass.
  }

  const member = (name: string): unknown => dispatcher[Object.getOwnPropertySymbols(dispatcher).find(({ description }) => description === name) ?? ''];
  const options = Object.values(member('options') ?? { unknown: true });
  return dispatcher.constructor.name === 'Agent' && dispatcher['dispatch'] === Object.getPrototypeOf(dispatcher).dispatch &&
    (member('factory') as { name?: string } | undefined)?.name === 'defaultFactory' && options.every((value) => value === undefined || value === Infinity);
}

/** The modules of Node.js, for a caller that has seen `hasPlainFetch`. */
export const builtIn: Requester = (url) => process.getBuiltinModule(url.startsWith('https:') ? 'node:https' : 'node:http').request as typeof plain;

/** Opens an event stream. It follows no redirect. */
export function openNatively(url: string, signal: AbortSignal): Promise<Opened> {
  return new Promise((resolve, reject) => {
    const request = builtIn(url)(url, { headers: { ...agent, accept: 'text/event-stream' }, signal });
    request.on('error', reject);
    request.on('upgrade', (_, socket) => socket.destroy());
    request.on('close', () => reject(new Error(`${url}: the connection is closed`)));
    request.on('response', (response) => {
      const status = response.statusCode ?? 0;
      const parts = response.on('error', () => undefined)[Symbol.asyncIterator](); // A read reports the error.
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

/** Returns the function that sends a question, and reads its reply. It follows no redirect. */
export const exchangeOver = (requestOf: Requester): Exchange => (url, question, limits) => {
  const { body, contentType = 'application/cbor', signal } = question;
  const options = body ? { method: 'POST', headers: { ...agent, 'content-type': contentType } } : { headers: agent };
  let timer: NodeJS.Timeout;

  return new Promise<Reply>((resolve, reject) => {
    let request: ClientRequest | undefined;
    let repeatable = body === undefined; // The node may have taken a submission, which the answer to a repeat would hide.
    const fail = (reason: string): void => {
      repeatable = false;
      reject(new Error(`${url}: ${reason}`));
      request?.destroy();
    };
    timer = setTimeout(fail, limits.milliseconds, `no answer within ${limits.milliseconds} ms`);

    const send = (): void => {
      const sent = requestOf(url)(url, { ...options, signal });
      request = sent;

      // A node may close an idle connection just as it is used again. Each repeat uses up one connection of the pool.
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
