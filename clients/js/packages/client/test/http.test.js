import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { once } from 'node:events';
import { createServer } from 'node:http';
import { text } from 'node:stream/consumers';
import { test } from 'node:test';
import { setImmediate } from 'node:timers/promises';

import { exchangeNatively } from '../dist/http.js';
import { hasPlainFetch, openNatively } from '../dist/native.js';

const limits = { milliseconds: 180_000, bytes: 100 };

async function listen (t, handler) {
  const server = createServer({ keepAliveTimeout: 0 }, handler).listen(0, '127.0.0.1');
  await once(server, 'listening');
  t.after(() => server.close().closeAllConnections());
  return `http://127.0.0.1:${server.address().port}`;
}

test('an exchange posts its body, and returns the status, Retry-After and the text', async (t) => {
  const url = await listen(t, async (request, response) => {
    response.writeHead(429, { 'retry-after': '7' }).end(`${request.method} ${request.headers['content-type']} ${await text(request)}`);
  });
  assert.deepEqual(await exchangeNatively(url, { body: Buffer.from('é') }, limits), { status: 429, retryAfter: '7', text: 'POST application/cbor é' });
});

test('an exchange reports the mark of a node that is behind', async (t) => {
  const url = await listen(t, (_, response) => response.setHeader('Paradox-Behind', 'true').end('{}'));
  assert.equal((await exchangeNatively(url, {}, limits)).isBehind, true);
});

test('an exchange fails on a redirect, a long or broken answer, silence and an abort', async (t) => {
  const stop = new AbortController();
  const handlers = {
    '/moved': (response) => response.writeHead(302, { location: '/long' }).end(),
    '/long': (response) => response.end('x'.repeat(101)),
    '/broken': (response) => response.write('x', () => response.destroy()),
    '/silent': () => {},
    '/aborted': () => stop.abort(),
  };
  const url = await listen(t, (request, response) => handlers[request.url](response));
  await assert.rejects(exchangeNatively(`${url}/moved`, {}, limits), /redirects/);
  await assert.rejects(exchangeNatively(`${url}/long`, {}, limits), /longer than 100 bytes/);
  await assert.rejects(exchangeNatively(`${url}/broken`, {}, limits), { code: 'ECONNRESET' });
  await assert.rejects(exchangeNatively(`${url}/silent`, {}, { ...limits, milliseconds: 1 }), /no answer within 1 ms/);
  await assert.rejects(exchangeNatively(`${url}/aborted`, { signal: stop.signal }, limits), { name: 'AbortError' });
});

test('an exchange is repeated if a kept connection is closed, but not if a new one is', async (t) => {
  const used = new WeakSet();
  const url = await listen(t, ({ socket, url: path }, response) => used.has(socket) || path === '/closed' ? socket.destroy() : response.end(`${!!used.add(socket)}`));
  for (const time of ['first', 'second']) {
    assert.equal((await exchangeNatively(url, {}, limits)).status, 200, time);
    await setImmediate(); // the connection returns to the pool
  }
  await assert.rejects(exchangeNatively(`${url}/closed`, {}, limits), { code: 'ECONNRESET' });
});

test('an exchange fails if the node switches protocols', async (t) => {
  const url = await listen(t, (request, response) => response.writeHead(101, { connection: 'upgrade', upgrade: 'other' }).end());
  await assert.rejects(exchangeNatively(url, {}, limits), /switches protocols/);
});

test('the repeat of an exchange has only the time that is left', async (t) => {
  t.mock.timers.enable({ apis: ['setTimeout'] });
  const steps = [
    (response) => response.end(),
    (response) => response.destroy(t.mock.timers.tick(limits.milliseconds - 1)),
    (response) => response.end(t.mock.timers.tick(1)),
  ];
  const url = await listen(t, (request, response) => steps.shift()(response));
  await exchangeNatively(url, {}, limits);
  await setImmediate(); // the connection returns to the pool
  await assert.rejects(exchangeNatively(url, {}, limits), /no answer within/);
});

test('a submission that fails on a kept connection is not repeated', async (t) => {
  const methods = [];
  const url = await listen(t, ({ socket, method }, response) => methods.push(method) > 1 ? socket.destroy() : response.end());
  await exchangeNatively(url, {}, limits);
  await setImmediate(); // the connection returns to the pool
  await assert.rejects(exchangeNatively(url, { body: Buffer.from('intent') }, limits), { code: 'ECONNRESET' });
  assert.deepEqual(methods, ['GET', 'POST']);
});

test('a stream yields its bytes until it is cancelled, and follows no redirect', async (t) => {
  let closed;
  const url = await listen(t, (request, response) => {
    closed = once(response, 'close');
    return request.url === '/moved' ? response.writeHead(302, { location: '/' }).end() : response.write('data');
  });
  const { signal } = new AbortController();
  await assert.rejects(openNatively(`${url}/moved`, signal), /redirects/);

  const { status, reader } = await openNatively(url, signal);
  assert.deepEqual([status, `${(await reader.read()).value}`], [200, 'data']);
  const pending = reader.read();
  await reader.cancel();
  await Promise.allSettled([pending, closed]);
});

test('node:http stands in only for the fetch of Node.js with its default dispatcher', (t) => {
  const name = Symbol.for('undici.globalDispatcher.2');
  assert.equal(hasPlainFetch(), true);
  assert.ok(new Response(), 'it makes the dispatcher');
  assert.equal(hasPlainFetch(), true);

  const usual = globalThis[name];
  t.after(() => { globalThis[name] = usual; });
  for (const dispatcher of [new usual.constructor({ connect: { ca: 'own' } }), new (class ProxyAgent {})(), usual.compose((dispatch) => (options, handler) => dispatch(options, handler))]) {
    globalThis[name] = dispatcher;
    assert.equal(hasPlainFetch(), false);
  }

  globalThis[name] = usual;
  const { fetch } = globalThis;
  t.after(() => { globalThis.fetch = fetch; });
  globalThis.fetch = (...request) => fetch(...request);
  assert.equal(hasPlainFetch(), false);
});

test('node:http does not bypass a dispatcher of the first version', () => {
  const program = `import { hasPlainFetch } from '${import.meta.resolve('../dist/native.js')}';
    globalThis[Symbol.for('undici.globalDispatcher.1')] = new (class ProxyAgent {})();
    process.stdout.write(String(hasPlainFetch()));`;

  assert.equal(execFileSync(process.execPath, ['--input-type=module', '--eval', program], { encoding: 'utf8' }), 'false');
});
