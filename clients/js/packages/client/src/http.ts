// Requests to nodes over the connection pool of Node.js, which takes much less processor time than its fetch.
import { request as plain } from 'node:http';
import type { ClientRequest } from 'node:http';
import { request as secure } from 'node:https';

import { behindHeader } from './exchange.js';
import type { Exchange, Reply } from './exchange.js';

/** Sends a question, and reads its reply. It follows no redirect. */
export const exchangeNatively: Exchange = (url, question, limits) => {
  const { body, contentType = 'application/cbor', signal } = question;
  const post = body && { method: 'POST', headers: { 'content-type': contentType } };
  let timer: NodeJS.Timeout;

  return new Promise<Reply>((resolve, reject) => {
    let request: ClientRequest | undefined;
    let repeatable = true;
    const fail = (reason: string): void => {
      repeatable = false;
      reject(new Error(`${url}: ${reason}`));
      request?.destroy();
    };
    timer = setTimeout(fail, limits.milliseconds, `no answer within ${limits.milliseconds} ms`);

    const send = (): void => {
      const sent = (url.startsWith('https:') ? secure : plain)(url, { ...post, signal });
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
