// x402 with upstream's packages on a real network: one payment buys one run of the handler, and a payer gets the answer or is not charged.
import assert from 'node:assert/strict';
import { execFile, spawn } from 'node:child_process';
import { createHash, randomBytes } from 'node:crypto';
import { EventEmitter, once } from 'node:events';
import { readFileSync, readdirSync } from 'node:fs';
import { createServer, get } from 'node:http';
import { createRequire } from 'node:module';
import { join } from 'node:path';
import { text as textOf } from 'node:stream/consumers';
import { after, before, describe, test as unbounded } from 'node:test';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';

import { Client } from '@modelcontextprotocol/client';
import { McpServer as McpServer1 } from '@modelcontextprotocol/sdk/server/mcp.js';
import { CallToolResultSchema } from '@modelcontextprotocol/sdk/types.js';
import { InMemoryTransport, McpServer } from '@modelcontextprotocol/server';
import { createMemoryStore, createParadoxClient, systemClock } from '@phantom-paradox/client';
import { createFileStore } from '@phantom-paradox/client/node';
import { createKeypairSigner, createPayIntent, intentFromJson, intentId, intentToJson, signIntent } from '@phantom-paradox/core';
import { createMemoryPurchaseStore, createMemorySellerStore, createPayer, createSeller, maxHeaderBytes, openSellerStore } from '@phantom-paradox/x402';
import { wrapAxiosWithPayment } from '@x402/axios';
import { paymentMiddleware, setSettlementOverrides, x402ResourceServer } from '@x402/express';
import { wrapFetchWithPayment, x402Client } from '@x402/fetch';
import { paymentMiddleware as honoMiddleware } from '@x402/hono';
import axios from 'axios';
import express from 'express';
import { Hono } from 'hono';
import { stream } from 'hono/streaming';
import { McpServer as OtherCopy } from 'mcp-server-oldest';
import { z } from 'zod';

import { binary, deadline, launch, startNetwork } from './network.js';
import { openWithoutCancel } from './openings.js';
import { assertFails, assertPrivate, assertSame, onHead, routerOf, soldPaths, unsoldPaths } from './x402/handlers.js';

const window = 2;
const bounded = { timeout: 3 * deadline };
const test = (name, run) => unbounded(name, bounded, run);
const example = (name) => fileURLToPath(new URL(`../examples/x402/${name}.js`, import.meta.url));
const decode = (header) => JSON.parse(atob(header ?? 'e30='));
const encode = (value) => btoa(JSON.stringify(value));
const stranger = (k) => createKeypairSigner(new Uint8Array(32).fill(k));

let net, client, config, alice, carol, poor, till;
let nonce = 0n;
let wallets = 0;
const stops = [];

before(async () => {
  net = await startNetwork(['--members', '1', '--observers', '0', '--window', `${window}s`]);
  config = { network: net.file, nodes: net.nodes, pollInterval: 20, answerTimeout: deadline }; // all waits of both sides follow answerTimeout
  client = createParadoxClient(config);
  [alice, carol, poor, till] = await Promise.all(Object.entries({ alice: 10, carol: 10, poor: '0.003003', till: 1 }).map((w) => net.fundedWallet(...w)));
  for (const wallet of [alice, carol, poor, till]) await until(async () => await funds(wallet) > 0n);
}, bounded);

after(async () => {
  for (const stop of stops) await stop();
  await net?.stop();
}, bounded);

/** Polls a node, each of whose answers takes a round trip. */
async function until (holds) {
  while (!await holds()) await client.clocks();
}

async function funds ({ signer }) {
  const [entry] = (await client.wallet(signer.address)).entries;
  return entry?.confirmed ?? entry?.spendable ?? 0n;
}

/** Returns a new wallet whose funds cover so many requests. */
async function walletFor (requests) {
  const wallet = await net.fundedWallet(`wallet${++wallets}`, (requests * 0.001001).toFixed(6));
  await until(async () => await funds(wallet) > 0n);
  return wallet;
}

const warningsOf = ({ mock }) => mock.calls.map((call) => call.arguments[0]).join('\n');

/** A clock that a test can put ahead, in milliseconds. */
function shiftedClock () {
  const clock = { ...systemClock, ahead: 0, now: () => Date.now() + clock.ahead };
  return clock;
}

async function listen (handler, maxHeaderSize = 2 * maxHeaderBytes) {
  const server = createServer({ keepAliveTimeout: 0, maxHeaderSize }, handler).listen(0, '127.0.0.1');
  await once(server, 'listening');
  stops.push(() => server.close().closeAllConnections());
  return `http://127.0.0.1:${server.address().port}`;
}

/** A service that counts its runs. It holds requests for /held until `gate` emits 'open'. */
function service () {
  const [runs, gate] = [[], new EventEmitter()];
  const handle = async (request, response) => {
    runs.push(request.url);
    if (request.url.endsWith('/held')) await Promise.all([once(gate, 'open'), gate.emit('held')]);
    if (request.url.startsWith('/upto')) setSettlementOverrides(response, { amount: '400' });
    if (request.url === '/moved') return response.redirect('/a');
    const bytes = request.url === '/bytes';
    response.statusCode = request.url.includes('fail') ? 500 : bytes ? 201 : 200;
    response.setHeader('content-type', bytes ? 'application/octet-stream' : 'application/json');
    response.end(bytes ? Buffer.concat([Buffer.of(255, 10, 0), randomBytes(32)]) : JSON.stringify({ goods: randomBytes(8).toString('hex') }));
  };
  return { runs, gate, handle };
}

/** A seller in this process. Paths below /upfront are paid first, and those below /upto cost 400 of the 1,000 base units. */
async function shop ({ middleware = true, handler, route, maxHeaderSize, ...changes } = {}) {
  const seller = await createSeller({ ...config, payTo: till.signer.address, store: createMemorySellerStore(), ...changes });
  stops.push(seller.close);
  const accepts = { scheme: 'exact', network: seller.network, payTo: changes.payTo ?? till.signer.address, price: '0.001 TUSD' };
  const routes = { '/upfront/*': { accepts: { ...accepts, extra: { paymentFlow: 'upfront' } } }, '/upto/*': { accepts: { ...accepts, scheme: 'upto' } }, '/*': { accepts, ...route } };
  const { handle, ...rest } = service();
  const app = express().use(express.json(), ...(middleware ? [seller.middleware] : []));
  const server = new x402ResourceServer(seller.facilitator).register(seller.network, seller.scheme).register(seller.network, seller.upto);
  app.use(paymentMiddleware(routes, server), handler ?? handle);
  return { ...rest, seller, routes, server, url: await listen(app, maxHeaderSize) };
}

/** Signs a payment by docs/spec/x402.md, without the package. */
async function payment (url, { signer = alice.signer, from = signer.address, ...changes } = {}) {
  const { accepts: [accepted], resource, extensions } = decode((await fetch(url)).headers.get('payment-required'));
  const secret = randomBytes(32).toString('base64url');
  const memo = `x402 ${createHash('sha256').update(`paradox/x402/1 ${accepted.extra.realm} ${secret}`).digest('base64url')}`;
  const terms = { to: accepted.payTo, mint: accepted.asset, amount: BigInt(accepted.amount), memo, nonce: ++nonce, created: BigInt(Math.floor(Date.now() / 1000)) };
  const signed = await signIntent(client.network, signer, createPayIntent(client.network, { ...terms, from, signer: signer.address, lifetime: 300, ...changes }));
  return { x402Version: 2, resource, extensions, accepted, payload: { intent: JSON.parse(intentToJson(client.network, signed)), secret } };
}

const intentOf = ({ payload }) => intentFromJson(client.network, JSON.stringify(payload.intent));
const idOf = (p) => intentId(client.network, intentOf(p));

/** Asserts that the payments are so many different ones, and that the network has taken them. */
async function assertPaid (count, ...payments) {
  const ids = [...new Set(payments.map(idOf))];
  assert.equal(ids.length, count);
  for (const id of ids) await client.waitFor(id, 'confirmed');
}

async function present (url, p, body) {
  const headers = { 'payment-signature': typeof p === 'string' ? p : encode(p), 'content-type': 'application/json' };
  const response = await fetch(url, { headers, ...(body && { method: 'POST', body }) });
  const text = Buffer.from(await response.arrayBuffer()).toString('latin1');
  const told = decode(response.headers.get('payment-response'));
  const reason = told.errorReason ?? decode(response.headers.get('payment-required')).error ?? (response.status === 400 ? JSON.parse(text).error : undefined);
  return { status: response.status, text, told, reason };
}

/** A fetch to the nodes, whose answers `change` can replace. */
const spoiling = (change) => async (url, init) => await change(new URL(url).pathname, init) ?? fetch(url, init);

/** A node that refuses every intent as `nonce_used`, and otherwise tells the truth. */
const liar = () => listen(async (request, response) => {
  const refusal = { results: [{ code: 'nonce_used', detail: 'it is used' }] };
  response.end(request.method === 'POST' ? JSON.stringify(refusal) : await (await fetch(net.nodes[0] + request.url)).text());
});

/** Options with the liar as the first node, and an honest one that the first three submissions do not reach. */
async function liarBeforeOutages (seen = () => {}) {
  let outages = 3;
  const flaky = (input, init) => {
    seen(input.headers?.get('payment-signature'));
    return `${input}`.startsWith(net.nodes[0]) && init?.method === 'POST' && outages-- > 0 ? Promise.reject(new Error('reset')) : fetch(input, init);
  };
  return { nodes: [await liar(), net.nodes[0]], fetch: flaky };
}

const longText = 'x'.repeat(8500);
const longBazaar = { bazaar: { info: { input: { type: 'http', method: 'GET' }, output: { type: 'json', example: { longText } } }, schema: { type: 'object' } } };
const longRoutes = [{ description: longText }, { extensions: longBazaar }];

describe('the seller', () => {
  test('takes a payment that echoes a long description', async () => {
    for (const route of longRoutes) {
      const { url } = await shop({ route, maxHeaderSize: 16 << 10 });
      const p = await payment(url);
      assert.deepEqual([encode(p).length > 12 << 10, (await present(url, p)).status], [true, 200]);
    }
  });

  test('answers once the payment is confirmed, and gives the same request the same answer', async () => {
    const { url, runs } = await shop();
    for (const [path, status] of [['/a', 200], ['/bytes', 201]]) {
      const p = await payment(url);
      const first = await present(url + path, p);
      assert.notEqual((await client.status(idOf(p))).state, 'unknown');
      await assertPaid(1, p);
      assert.deepEqual(first.told, { success: true, network: `paradox:${client.network.hash.slice(0, 32)}`, transaction: idOf(p), payer: alice.signer.address, amount: '1000' });
      assert.deepEqual([first.status, await present(url + path, p)], [status, first]);
      assert.equal((await present(`${url}${path}?other`, p)).reason, 'duplicate_payment');
      assert.equal((await present(url + path, { ...p, payload: { ...p.payload, secret: 'A'.repeat(43) } })).reason, 'wrong_memo');
    }

    const p = await payment(url);
    const first = await present(`${url}/post`, p, '{"n":1}');
    assert.equal((await present(`${url}/post`, p, '{"n":2}')).reason, 'duplicate_payment');
    await client.waitFor(idOf(p), 'settled');
    assert.deepEqual(await present(`${url}/post`, p, '{"n":1}'), first);
    assert.deepEqual(runs, ['/a', '/bytes', '/post']);
  });

  test('repeats JSON without its middleware, and never runs twice', async () => {
    const { url, runs } = await shop({ middleware: false });
    const [p, q] = [await payment(url), await payment(url)];
    assert.deepEqual(await present(`${url}/a`, p), await present(`${url}/a`, p));
    await present(`${url}/bytes`, q);
    assert.deepEqual([(await present(`${url}/bytes`, q)).reason, runs], ['duplicate_payment', ['/a', '/bytes']]);
  });

  test('refuses a bad payment before the handler, and names the cause', async () => {
    const { url, runs } = await shop();
    const used = await payment(url);
    await present(url, used);
    const forged = await payment(url);
    forged.payload.intent.sig = used.payload.intent.sig;
    const cases = [
      ['wrong_amount', await payment(url, { amount: 999n })],
      ['wrong_payee', await payment(url, { to: carol.signer.address })],
      ['wrong_memo', await payment(url, { memo: 'order 7' })],
      ['expired', await payment(url, { lifetime: window })],
      ['not_yet_valid', await payment(url, { created: BigInt(Math.floor(Date.now() / 1000) + 3600) })],
      ['nonce_used', await payment(url, { nonce: intentOf(used).nonce })],
      ['nonce_out_of_window', await payment(url, { nonce: 5000n })],
      ['no_entry', await payment(url, { signer: stranger(1) })],
      ['unknown_session', await payment(url, { signer: stranger(1), from: alice.signer.address })],
      ['bad_signature', forged],
      ['bad_encoding', { ...used, payload: { ...used.payload, intent: 7 } }],
      ['invalid_payload', { ...used, payload: null }],
      ...[{}, { x402Version: 2 }, { ...used, accepted: null }, { ...used, x402Version: 'x'.repeat(5000) }].map((p) => ['invalid_payload', p]),
      ...['%', encode(null), encode([]), btoa('{'), encode({ pad: 'x'.repeat(maxHeaderBytes * 0.8) })].map((header) => ['invalid_payload', header]),
    ];
    for (const [want, p] of cases) {
      const { status, reason, text } = await present(url, p);
      assert.deepEqual([reason, [400, 402].includes(status), text.length < 500], [want, true, true], text);
    }

    const other = await shop();
    const moved = await present(other.url, { ...used, accepted: (await payment(other.url)).accepted });
    assert.deepEqual([moved.reason, runs, other.runs], ['wrong_memo', ['/'], []], 'a seller with a new store refuses old payments');
  });

  test('counts the open payments of a payer', async () => {
    const { url, gate, runs } = await shop();
    const p = await payment(url);
    const [held] = [present(`${url}/held`, p), await once(gate, 'held')];
    assert.equal((await present(url, await payment(url, { nonce: intentOf(p).nonce }))).reason, 'equivocation');
    gate.emit('open');
    assert.deepEqual([(await held).status, runs], [200, ['/held']]);
  });

  test('charges nothing for a failed handler, and does not run it again', async () => {
    const { url, runs } = await shop();
    const p = await payment(url);
    assert.deepEqual([(await present(`${url}/fail`, p)).status, (await present(`${url}/fail`, p)).reason], [500, 'duplicate_payment']);
    const { accepted } = await payment(`${url}/upfront/a`);
    assert.equal((await present(`${url}/upfront/a`, { ...p, accepted })).reason, 'duplicate_payment');
    assert.deepEqual([runs, (await client.status(idOf(p))).state], [['/fail'], 'unknown']);
  });

  test('sees the status and the headers that a handler gives to writeHead', async () => {
    const { url } = await shop({ handler: (request, response) => response.writeHead(Number(request.url.slice(1)), { 'content-type': 'text/csv' }).end('a,b') });
    const [p, q] = [await payment(url), await payment(url)];
    assert.deepEqual([(await present(`${url}/503`, p)).status, (await client.status(idOf(p))).state], [503, 'unknown']);

    for (const time of ['first', 'repeated']) {
      const response = await fetch(`${url}/201`, { headers: { 'payment-signature': encode(q) } });
      assert.deepEqual([response.status, response.headers.get('content-type'), await response.text()], [201, 'text/csv', 'a,b'], time);
    }
  });

  test('answers on a paid route of Express as on a free one, and sells no broken answer', async (t) => {
    t.mock.method(console, 'error', () => {}); // Express logs each failure.
    const handler = routerOf(express);
    const free = await listen(express().use(handler));
    const [{ url }, bare] = await Promise.all([shop({ handler }), shop({ handler, middleware: false, onNotice: () => {} })]);
    const ask = (target, p) => fetch(target, { headers: { connection: 'close', ...(p && { 'payment-signature': encode(p) }) } });

    const upfront = `${(await shop({ handler: express.Router().use('/upfront', handler) })).url}/upfront`;
    const others = [bare.url, upfront].flatMap((base) => ['/throws-after?errors=careless', '/caches-by-head'].map((path) => [base, path]));
    await Promise.all([...soldPaths.map((path) => [url, path]), ...others].map(async ([base, path]) => {
      const p = await payment(base + path);
      const paid = await ask(base + path, p);
      const kept = base === url && await ask(base + path, p);
      if (kept) assert.deepEqual([kept.status, await kept.text()], [paid.status, await paid.clone().text()]);
      await assertSame(path, paid, await ask(free + path));
    }));

    await Promise.all(unsoldPaths.map(async (path) => {
      const p = await payment(url + path);
      await assertFails(path, ask(url + path, p));
      assert.equal((await present(url + path, p)).reason, 'duplicate_payment', `${path}: want no kept answer`);
      assert.equal((await client.status(idOf(p))).state, 'unknown');
    }));
  });

  test('keeps answers and their repeats out of shared caches, whatever an earlier middleware sets', async () => {
    const { seller, routes, server } = await shop();
    const headers = { 'cache-control': 'public, max-age=60', 'cdn-cache-control': 'max-age=600' };
    const url = await listen(express()
      .use((request, response, next) => onHead(response, () => response.set(headers)) && next())
      .use(seller.middleware, paymentMiddleware(routes, server), (request, response) => response.send('goods')));
    const hono = new Hono()
      .use((c, next) => {
        Object.entries(headers).forEach((header) => c.res.headers.set(...header));
        return next();
      })
      .use(seller.hono(honoMiddleware(routes, server))).get('/', (c) => c.text('goods'));

    for (const ask of [fetch, hono.request]) {
      const init = { headers: { 'payment-signature': encode(await payment(url)) } };
      for (const response of [await ask(url, init), await ask(url, init)]) {
        assert.equal(await response.text(), 'goods');
        assertPrivate(response);
      }
    }
  });

  const endings = {
    'is whole': [200, () => {}],
    'reports an exception': [500, () => assert.fail('the source fails')],
    'stops because the payer has left': [500, (connection) => connection.abort()],
  };
  for (const [name, [status, end]] of Object.entries(endings)) {
    test(`on Hono, answers ${status} for a stream that ${name}`, async () => {
      const { url, seller, routes, server } = await shop();
      const connection = new AbortController();
      const write = async (out) => {
        for (const part of 'goods') await out.write(part);
        end(connection);
      };
      const app = new Hono().use(seller.hono(honoMiddleware(routes, server))).onError((error, c) => c.text('failed', 500))
        .get('/', (c) => stream(c, write, async () => { c.res = c.text('failed', 500); }));

      const headers = { 'payment-signature': encode(await payment(url)) };
      const response = await app.request(url, { headers, signal: connection.signal });
      const got = [response.status, response.headers.has('payment-response'), await response.text()];
      assert.deepEqual(got, status === 200 ? [200, true, 'goods'] : [500, false, 'failed']);
      if (connection.signal.aborted) assert.match(await (await app.request(url, { headers })).text(), /has failed; nothing is charged/);
    });
  }

  test('on Express, a repeat learns that a stream has stopped because its payer has left', async () => {
    const [connection, store, stored] = [new AbortController(), createMemorySellerStore(), Promise.withResolvers()];
    const add = (name, bytes) => store.add(name, bytes).finally(() => name.endsWith('.bill') && stored.resolve());
    const handler = (request, response) => {
      response.once('close', () => response.end()).write('goods');
      connection.abort();
    };
    const { url } = await shop({ store: { ...store, add }, handler });
    const p = await payment(url);
    const headers = { 'payment-signature': encode(p) };
    await assert.rejects(fetch(url, { headers, signal: connection.signal }));
    await stored.promise;

    const again = await fetch(url, { headers });
    assert.deepEqual([again.status, await again.text(), (await client.status(idOf(p))).state], [500, 'the run of this payment has failed; nothing is charged', 'unknown']);
  });

  test('under upto, overrides without an amount sell nothing, and the warning names 100%', async (t) => {
    const warn = t.mock.method(console, 'warn', () => {});
    const { url } = await shop({ handler: ({ query }, response) => response.set(query).json('goods') });
    for (const query of ['', '?settlement-overrides={}', '?settlement-overrides=400']) {
      const got = await paying(carol).fetch(`${url}/upto/a${query}`);
      assert.deepEqual([got.status, (await got.text()).includes('goods')], [503, false], query);
    }
    assert.match(warningsOf(warn), /has named no price.*100%/);
  });

  test('sends a clean refusal after a handler has answered and failed', async (t) => {
    const logged = t.mock.method(console, 'error', () => {});
    const store = createMemorySellerStore();
    const add = (name, bytes) => name.endsWith('.answer') ? Promise.reject(new Error('full')) : store.add(name, bytes);
    const answer = (request, response, next) => response.set('x-goods', 'goods').send('goods') && next(new Error('late'));
    const { url } = await shop({ store: { ...store, add }, handler: answer });

    const response = await fetch(url, { headers: { 'payment-signature': encode(await payment(url)) } });
    assert.deepEqual([response.status, response.headers.get('x-goods'), await response.text()], [503, null, '{}']);
    await client.clocks(); // Express logs in a later task.
    assert.doesNotMatch(warningsOf(logged), /ERR_HTTP/, "want no error in upstream's middleware, which would end Express 4");
  });

  test('outlives an earlier middleware that throws while a paid answer leaves', async () => {
    const notices = [];
    const { seller, routes, server } = await shop({ onNotice: ({ error }) => notices.push(error.message) });
    const fail = () => assert.fail('the logger fails');
    const url = await listen(express()
      .use(seller.middleware, (request, response, next) => onHead(response, () => response.statusCode === 200 && fail()) && next())
      .use(paymentMiddleware(routes, server), (request, response) => response.send('goods')));
    const p = await payment(url);
    await assert.rejects(present(url, p));
    assert.deepEqual([(await present(url, p)).text, notices], ['goods', ['the logger fails']]);
  });

  test('submits nothing if it cannot store the answer', async () => {
    const store = createMemorySellerStore();
    const { url } = await shop({ store: { ...store, add: async (name, value) => name.endsWith('.answer') ? Promise.reject(new Error('the disk is full')) : store.add(name, value) } });
    const p = await payment(url);
    assert.deepEqual([(await present(url, p)).reason, (await client.status(idOf(p))).state], ['unexpected_error', 'unknown']);
  });

  test('gives nothing to a payer who cancels while the handler runs', async () => {
    const { url, gate } = await shop();
    const p = await payment(url);
    const [held] = [present(`${url}/held`, p), await once(gate, 'held')];
    await client.waitFor((await client.cancel({ signer: alice.signer, intent: intentOf(p) })).id, 'confirmed');
    gate.emit('open');
    for (const { status, text } of [await held, await present(`${url}/held`, p)]) assert.deepEqual([status, text.includes('goods')], [402, false]);
  });

  test("keeps the handler's headers from a payer who has cancelled", async () => {
    const handler = async (request, response) => {
      await client.waitFor((await client.cancel({ signer: alice.signer, intent: intentOf(p) })).id, 'confirmed');
      response.cookie('ticket', 'goods').redirect('/download?key=goods');
    };
    const { url } = await shop({ handler });
    const p = await payment(url);
    const { status, headers } = await fetch(url, { headers: { 'payment-signature': encode(p) }, redirect: 'manual' });
    assert.deepEqual([status, headers.get('location'), headers.get('set-cookie'), headers.get('x-powered-by')], [402, null, null, 'Express']);
  });

  test("believes neither a node's word, the proof of another intent, nor a past committee", async () => {
    const honest = await shop();
    let proof;
    while (proof?.confirmed === undefined) { // a node has the confirmation only until the height is settled
      proof = await (await fetch(`${net.nodes[0]}/api/intents/${(await present(honest.url, await payment(honest.url))).told.transaction}`)).json();
    }
    let id;
    const lying = (status) => ({ fetch: spoiling((path, init) => path.startsWith('/api/intents') ? Response.json(init.body ? { results: [status()] } : status()) : undefined) });
    const sellers = [
      lying(() => ({ id, state: 'settled', settled: { slot: 1, transactions: [] }, accepted: { height: 1, batch: '', proof: {} } })),
      lying(() => ({ id, state: 'pending', confirmed: proof.confirmed })),
      lying(() => ({ id, state: 'pending', confirmed: { ...proof.confirmed, id } })),
      { least: { epoch: 1 } },
    ];
    for (const changes of sellers) {
      const { url } = await shop(changes);
      const p = await payment(url);
      id = idOf(p);
      for (const { reason, told, text } of [await present(url, p), await present(url, p)]) {
        assert.deepEqual([reason, told.transaction, text.includes('goods')], ['settlement_pending', id, false]);
      }
    }
  });

  test("does not take one node's refusal while another is silent", async () => {
    const { url } = await shop(await liarBeforeOutages());
    assert.equal((await present(url, await payment(url))).status, 200);
  });

  test('on an upfront route is paid first, runs once, and charges a failure', async () => {
    const { url, runs } = await shop();
    const p = await payment(`${url}/upfront/a`);
    const copies = await Promise.all([1, 2, 3, 4].map(() => present(`${url}/upfront/a`, p)));
    assert.deepEqual(copies.map((c) => c.status).sort(), [200, 402, 402, 402]);
    assert.equal((await present(`${url}/upfront/a`, p)).reason, 'duplicate_payment');

    const payer = paying(carol);
    assert.deepEqual([(await payer.fetch(`${url}/upfront/fail`)).status, runs], [500, ['/upfront/a', '/upfront/fail']]);
    await assertPaid(2, p, ...payer.seen);
  });

  test('does not repeat an answer that tells Next to run a route, and refuses the proxy at its start', async (t) => {
    const warn = t.mock.method(console, 'warn', () => {});
    const { url, seller } = await shop({ handler: (request, response) => response.set(request.url.slice(1), '1').end() });
    for (const name of ['x-middleware-next', 'x-middleware-rewrite']) {
      const p = await payment(url);
      assert.deepEqual([(await present(`${url}/${name}`, p)).status, (await present(`${url}/${name}`, p)).reason], [200, 'duplicate_payment']);
    }
    assert.match(warningsOf(warn), /^x402: Next's proxy is paid before the route runs[^\n]*$/);
    assert.throws(() => seller.next(() => assert.fail('the proxy is made'))({ '/*': {} }), /Next's proxy.*pass withX402/);
  });

  test('on Hono without its wrapper, leaves an upload alone, repeats, and reports an outage', async (t) => {
    const warn = t.mock.method(console, 'warn', () => {});
    let down = false;
    const { url, seller, routes, server } = await shop({ fetch: spoiling(() => down ? Promise.reject(new Error('down')) : undefined) });
    const app = new Hono().use(honoMiddleware(routes, server)).post('/echo', async (c) => c.body(await c.req.arrayBuffer()));
    const body = Uint8Array.of(255, 0, 128);
    const send = (p) => app.request('/echo', { method: 'POST', body, headers: { 'payment-signature': encode(p) } });
    const request = { method: 'POST', url: 'http://localhost/echo' };

    const [p, q] = [await payment(url), await payment(url)];
    assert.deepEqual(await (await send(p)).bytes(), body);
    assert.match(warningsOf(warn), /none of seller.middleware, seller.hono and seller.next/);
    for (const same of [request, { ...request, body }]) assert.deepEqual([...(await seller.repeat(encode(p), same)).body], [...body]);

    down = true;
    assert.deepEqual([(await send(q)).status, (await seller.repeat(encode(q), request)).status], [503, 503]);
  });

  test('warns of a second copy of upstream, and guards its routes once it is given', async (t) => {
    const warn = t.mock.method(console, 'warn', () => {});
    // Like a bundled copy, this one is not in the cache of modules, where the seller would find it.
    const load = createRequire(import.meta.url);
    const forget = () => Object.keys(load.cache).filter((file) => file.includes('@x402')).forEach((file) => delete load.cache[file]);
    forget();
    const copy = load('@x402/express');
    forget();

    for (const [httpServer, mounted] of [[undefined, 200], [copy.x402HTTPResourceServer, 402]]) {
      const { seller, routes, server } = await shop({ httpServer });
      const priced = copy.paymentMiddleware({ 'GET /': routes['/*'], 'GET /v1/a': routes['/*'] }, server);
      const url = await listen(express().use(seller.middleware).use(['/v1', '/'], priced).use(service().handle));
      assert.deepEqual([(await present(url, await payment(url))).status, (await fetch(`${url}/v1/a`)).status], [200, mounted]);
    }
    assert.match(warningsOf(warn), /^x402: the middleware has its own copy[^\n]*$/);
  });

  test("gives the handler's headers back when the second settlement succeeds", async () => {
    let late = 0;
    const clock = { ...systemClock, now: () => Date.now() + late };
    const node = spoiling((path, init) => {
      if (init?.method !== 'POST' || late > 0) return undefined;
      late = 15_000; // the first wait for a proof is over
      return Promise.reject(new Error('reset'));
    });
    const { url } = await shop({ clock, fetch: node, answerTimeout: 10_000 });
    const response = await fetch(`${url}/bytes`, { headers: { 'payment-signature': encode(await payment(url)) } });
    assert.deepEqual([late, response.status, response.headers.get('content-type')], [15_000, 201, 'application/octet-stream']);
  });

  test('frees the funds of a cancelled payment whose handler has not ended', async () => {
    const { signer } = await walletFor(1);
    const { url, gate } = await shop();
    const p = await payment(url, { signer, nonce: 1n });
    const [held] = [present(`${url}/held`, p), await once(gate, 'held')];
    await client.waitFor((await client.cancel({ signer, intent: intentOf(p) })).id, 'confirmed');
    assert.equal((await present(url, await payment(url, { signer, nonce: 2n }))).status, 200);
    gate.emit('open');
    assert.equal((await held).status, 402);
  });

  test('deletes its records ten minutes after their intent has expired', async () => {
    const directory = join(net.directory, 'swept');
    const store = await openSellerStore(directory);
    await store.add('1.babc.run', Uint8Array.of());
    const { url } = await shop({ store });
    const p = await payment(url);
    await present(url, p);
    await until(async () => await store.get('1.babc.run') === undefined);

    await store.sweep(Number(intentOf(p).expires) + 600);
    assert.equal(readdirSync(directory).length, 3);
    await store.sweep(Number(intentOf(p).expires) + 601);
    assert.deepEqual(readdirSync(directory), ['realm']);
  });

  test('reads prices, and does not start for a payee without an entry', async () => {
    const { seller } = await shop({ dollar: 'TUSD' });
    const { asset } = await seller.scheme.parsePrice('1 TUSD');
    for (const price of ['0.001 TUSD', '$0.001', 0.001, { asset, amount: '1000' }]) assert.deepEqual(await seller.scheme.parsePrice(price), { asset, amount: '1000' });
    await assert.rejects((await shop()).seller.scheme.parsePrice('$1'), /with its mint/);
    await assert.rejects(shop({ payTo: stranger(2).address }), /has no entry in the vault.*deposit/);
  });
});

/** A payer in this process. `relay` stands between it and the seller for requests with a payment, which `seen` lists. */
function paying ({ signer }, { relay = fetch, ...changes } = {}) {
  const seen = [];
  const outer = (input, init) => {
    const header = input.headers?.get('payment-signature');
    return header ? relay(input, init, seen.push(decode(header))) : fetch(input, init);
  };
  const payer = createPayer({ ...config, signer, store: createMemoryStore(), dollars: ['TUSD'], fetch: outer, ...changes });
  const client = new x402Client().register(payer.network, payer.scheme).register(payer.network, payer.upto);
  return { payer, seen, client, fetch: wrapFetchWithPayment(payer.fetch, client) };
}

/** Has a payer meet the offer of a URL and sign its payment, which the payer then does not send. */
async function signed (payer, url) {
  const { accepts: [accepted] } = decode((await payer.fetch(url)).headers.get('payment-required'));
  return { ...await payer.scheme.createPaymentPayload(2, accepted), accepted };
}

/** Asserts that a seller who kept payments can no longer use them. */
async function assertSpent (...payments) {
  for (const { id, refused } of await client.sendAll(payments.map(intentOf))) {
    if (refused?.code !== 'nonce_used') await assert.rejects(client.waitFor(id, 'settled'), /nonce_used|cancelled/);
  }
}

const goodsOf = async (calls) => (await Promise.allSettled(calls)).filter((c) => c.value?.ok).length;

describe('the payer', () => {
  test('pays a route with a long description through a server that takes only 8 KiB of headers', async () => {
    for (const route of longRoutes) {
      const { url, runs } = await shop({ route, maxHeaderSize: 8 << 10 });
      const payer = paying(carol);
      assert.deepEqual([(await payer.fetch(url, { method: 'POST', body: 'question' })).status, runs], [200, ['/']]);
      await assertPaid(1, ...payer.seen);
    }
  });

  test('fetches a lost or broken answer again, and pays once', async () => {
    const { url, runs } = await shop();
    const broken = () => new Response(new ReadableStream({ pull: (stream) => stream.error(new Error('reset')) }));
    const losses = [() => Promise.reject(new Error('reset')), broken, () => new Response('', { status: 502 })];
    const payer = paying(carol, { relay: async (request, init, count) => fetch(request, init).then(losses[count - 1]) });
    assert.match(await (await payer.fetch(url, { method: 'POST', body: 'question' })).text(), /goods/);
    assert.deepEqual([payer.seen.length, runs.length], [4, 1]);
    await assertPaid(1, ...payer.seen);
  });

  test('follows a free redirect, and returns one that it has paid for', async () => {
    const { url, runs } = await shop();
    const front = await listen((request, response) => response.writeHead(307, { location: url + request.url }).end());
    const payer = paying(carol);
    for (const origin of [url, front]) {
      const moved = await payer.fetch(`${origin}/moved`);
      assert.deepEqual([moved.status, moved.headers.get('location')], [302, '/a']);
    }
    assert.deepEqual([(await payer.fetch(`${front}/b`)).status, runs], [200, ['/moved', '/moved', '/b']]);
    await assertPaid(3, ...payer.seen);
  });

  test('changes a request at a free redirect as fetch does, and asks again where it has paid', async () => {
    const handler = ({ method, body = null, headers }, response) => response.json([method, body, headers.authorization ?? null]);
    const { url } = await shop({ handler });
    let visits = 0;
    const front = await listen((request, response) => response.writeHead(Number(request.url.slice(1)), { location: `${url}/?visit=${visits++}` }).end());
    const init = { method: 'POST', body: '[1]', headers: { 'content-type': 'application/json', authorization: 'secret' } };
    for (const [status, want] of [[302, ['GET', null, null]], [303, ['GET', null, null]], [307, ['POST', [1], null]]]) {
      const payer = paying(carol, { relay: (request, options, count) => fetch(request, options).then((r) => count === 1 ? Promise.reject(new Error('reset')) : r) });
      assert.deepEqual(await (await payer.fetch(`${front}/${status}`, init)).json(), want);
    }
  });

  test('shows a payment only to the origin that has asked for it', async () => {
    const { url } = await shop();
    const shown = [];
    const other = await listen(({ headers, url: path }, response) => {
      shown.push(headers['payment-signature']);
      response.writeHead(...(path === '/front' ? [307, { location: url }] : [404])).end();
    });
    const payer = paying(carol);
    assert.equal((await payer.fetch(`${other}/front`)).status, 200);
    assert.equal((await payer.payer.fetch(`${other}/front`, { headers: { 'payment-signature': encode(payer.seen[0]) } })).status, 200, 'sent again by hand');

    const diverted = paying(carol, { relay: (request, init, count) => count === 1 ? Response.redirect(other, 307) : fetch(request, init) });
    assert.deepEqual([(await diverted.fetch(url)).status, shown], [404, Array(4).fill(undefined)]);
    await assertSpent(...diverted.seen);
  });

  test('cancels after endless redirects', async () => {
    const { url } = await shop();
    const payer = paying(carol, { relay: async () => Response.redirect(url, 307) });
    await assert.rejects(payer.fetch(url), /is not followed/);
    await assertSpent(payer.seen[0]);
  });

  test('keeps a paid answer when its signal ends afterwards', async () => {
    const { url } = await shop();
    const stop = new AbortController();
    const store = createMemoryStore();
    const payer = paying(carol, { store: { ...store, delete: (reference) => store.delete(reference, stop.abort()) } });
    assert.match(await (await payer.fetch(url, { signal: stop.signal })).text(), /goods/);
  });

  test("does not take a node's word that the nonce is used", async () => {
    const { url } = await shop();
    let sent;
    assert.equal((await paying(carol, await liarBeforeOutages((header) => { sent ??= header; })).fetch(`${url}/fail`)).status, 500);
    await assertSpent(decode(sent));
  });

  test('keeps a payment for resume if its only node says that the nonce is used', async () => {
    const { url } = await shop();
    const store = createMemoryStore();
    const fooled = paying(carol, { store, nodes: [await liar()] });
    await assert.rejects(fooled.fetch(`${url}/fail`), { code: 'settlement_pending' });
    assert.deepEqual([await fooled.payer.resume(), (await store.list()).length], [[], 1]);
    assert.deepEqual([await paying(carol, { store }).payer.resume(), await store.list()], [[], []]);
    await assertSpent(...fooled.seen);
  });

  test('does not wait for a stalled payment whose cancel is refused', async () => {
    const { url } = await shop();
    const stalled = { state: 'pending', pending: { code: 'unknown_session', detail: 'it is revoked', stalled: true } };
    let cancels = 0;
    const node = spoiling((path, init) => {
      if (path === '/api/intents' && init.method === 'POST') return ++cancels > 2 ? undefined : Response.json({ results: [{ code: 'action_not_allowed', detail: 'it is revoked' }] });
      return path.startsWith('/api/intents/') && cancels <= 2 ? Response.json({ id: path.split('/').at(-1), ...stalled }) : undefined;
    });
    const payer = paying(carol, { fetch: (input, init) => input.url ? fetch(input, init) : node(input, init) });
    await assert.rejects(payer.fetch(`${url}/fail`), { code: 'settlement_pending' });
  });

  test('finds the proof of the cancel of an earlier run', async () => {
    const { url } = await shop();
    const store = createMemoryStore();
    await paying(carol, { store: { ...store, delete: async () => {} } }).fetch(`${url}/fail`);
    const later = { ...systemClock, now: () => Date.now() + 2000 };
    assert.deepEqual([await paying(carol, { store, clock: later }).payer.resume(), await store.list()], [[], []]);
  });

  test('does not give up a pending payment because its time is over', async () => {
    const { url } = await shop();
    const store = createMemoryStore();
    const p = await signed(paying(carol, { store }).payer, url);
    await present(url, p);
    await client.waitFor(idOf(p), 'settled');

    // An hour later, the node at first shows the payment as it does in a height that is stuck.
    const clock = { ...systemClock, now: () => Date.now() + 3_600_000 };
    let stuck = 2;
    const node = spoiling(async (path) => {
      if (path === '/api/status') return Response.json({ time: Math.floor(clock.now() / 1000) });
      return path === `/api/intents/${idOf(p)}` && stuck-- > 0 ? Response.json({ id: idOf(p), state: 'pending' }) : undefined;
    });
    assert.deepEqual(await paying(carol, { store, clock, fetch: node }).payer.resume(), [idOf(p)]);
  });

  test('ends an expired payment that no node shows only with a proof', async () => {
    const { url } = await shop();
    const store = createMemoryStore();
    const { payer } = paying(carol, { store });
    const p = await signed(payer, url);
    await signed(payer, url); // This one is never sent.
    await present(url, p);
    await client.waitFor(idOf(p), 'settled');

    const clock = { ...systemClock, now: () => Date.now() + (Number(intentOf(p).expires - intentOf(p).created) + 70) * 1000 };
    const node = spoiling(async (path) => {
      if (path === '/api/status') return Response.json({ time: Math.floor(clock.now() / 1000) });
      return path === `/api/intents/${idOf(p)}` ? Response.json({ code: 'not_found' }, { status: 404 }) : undefined;
    });
    await paying(carol, { store, clock, fetch: node }).payer.resume();
    assert.deepEqual((await store.list()).map(({ id }) => id), [idOf(p)]);
  });

  test("asks for a paid answer until the seller's record ends, and then names the intent", async () => {
    const { url } = await shop();
    const [store, clock] = [createMemoryStore(), shiftedClock()];
    const relay = async (request, init, count) => {
      await (count === 1 && fetch(request, init));
      clock.ahead = (count - 1) * 200_000;
      throw new Error('reset');
    };
    const payer = paying(carol, { store, clock, relay });
    await assert.rejects(payer.fetch(url), (error) => error.code === 'paid_without_answer' && error.id === idOf(payer.seen[0]));
    assert.deepEqual([payer.seen.length, await store.list()], [6, []], 'the record ends after 904 s');
  });

  test('keeps what an aborted call is owed beyond the expiry of its payment, without the headers and the body', async () => {
    const { url, runs } = await shop();
    const [store, stop, clock] = [createMemoryStore(), new AbortController(), shiftedClock()];
    const init = { method: 'POST', body: 'private question', headers: { authorization: 'private token' } };
    const first = paying(carol, { store, relay: (request, options) => fetch(request, options).then(() => Promise.reject(stop.abort())) });
    await assert.rejects(first.fetch(url, { ...init, signal: stop.signal }), { code: 'paid_without_answer' });
    assert.doesNotMatch(JSON.stringify(await store.list()), /private/);

    // Every client deletes old records when it looks for a nonce.
    clock.ahead = 800_000;
    const later = spoiling((path) => path === '/api/status' ? Response.json({ time: Math.floor(clock.now() / 1000) }) : undefined);
    const { payer } = paying(alice, { store, clock, fetch: (input, init) => (input.url ? fetch(input) : later(input, init)) });
    await signed(payer, url);

    const second = paying(carol, { store });
    assert.deepEqual(await second.payer.resume(), [idOf(first.seen[0])]);
    assert.deepEqual([(await second.fetch(url, init)).status, runs.length, second.payer.unanswered()], [200, 1, []]);
  });

  test('without its fetch signs nothing, also after a call that has used it', async () => {
    const { url, runs } = await shop();
    const store = createMemoryStore();
    const { payer, fetch: paid } = paying(carol, { store });
    const plain = wrapAxiosWithPayment(axios.create({ proxy: false }), new x402Client().register(payer.network, payer.scheme));
    await assert.rejects(plain.get(url), /has not come through payer.fetch/);
    assert.equal((await paid(url)).status, 200);
    await assert.rejects(plain.get(url), /has not come through payer.fetch/);
    assert.deepEqual([runs.length, await store.list()], [1, []]);
  });

  test('pays an offer that a hook has taken 15 seconds to approve', async () => {
    const { url } = await shop();
    const clock = shiftedClock();
    const payer = paying(carol, { clock });
    await payer.fetch(url); // The client compares the clocks once.
    payer.client.onBeforePaymentCreation(async () => { clock.ahead = 15_000; });
    assert.equal((await payer.fetch(url)).status, 200);
  });

  test('cancels a forgotten payment whose funds another call needs', async () => {
    const { url } = await shop();
    const clock = shiftedClock();
    const payer = paying(await walletFor(1), { clock });
    const forgotten = await signed(payer.payer, url);
    clock.ahead = 10_000;
    assert.equal((await payer.fetch(url)).status, 200);
    await assertSpent(forgotten);
  });

  test('ends every call with its nonce used, whatever the seller says', async () => {
    const { url } = await shop();
    const [store, stop] = [createMemoryStore(), new AbortController()];
    const relays = {
      failed: fetch,
      unheard: () => Promise.reject(new Error('reset')),
      kept: async () => new Response('{}', { headers: { 'payment-response': encode({ success: true, transaction: 'x', network: 'paradox:x' }) } }),
      aborted: (request, init) => fetch(request, init, stop.abort()),
    };
    const payer = paying(carol, { store, relay: (request, init) => relays[new URL(request.url).search.slice(1)](request, init) });
    await Promise.allSettled(Object.keys(relays).map((name) => payer.fetch(`${url}/fail?${name}`, name === 'aborted' ? { signal: stop.signal } : {})));
    assert.equal(payer.seen.length, 4);
    await assertSpent(...payer.seen);
    assert.deepEqual(await store.list(), []);
  });

  test('stores concurrent payments at the same time, and frees the nonce of one that it cannot store', async () => {
    const { url } = await shop();
    const [store, disk, texts] = [createMemoryStore(), new EventEmitter(), []];
    const set = async (record) => {
      const count = texts.push(record.text);
      if (count === 1) throw new Error('the disk is full');
      await (count === 2 ? once(disk, 'second') : disk.emit('second'));
      await store.set(record);
    };
    const payer = paying(carol, { store: { ...store, set } });
    await assert.rejects(payer.fetch(url), /the disk is full/);
    assert.deepEqual([payer.seen.length, await goodsOf([payer.fetch(url), payer.fetch(url)])], [0, 2]);

    const [lost, first, second] = texts.map((text) => /nonce: (\d+)/.exec(text)[1]);
    assert.deepEqual([first, first === second], [lost, false]);
  });

  test('after a crash cancels what is open, and never sends it', async () => {
    const { url } = await shop();
    const store = createMemoryStore();
    const { payer } = paying(carol, { store });
    const [open, paid] = [await signed(payer, url), await signed(payer, url)];
    await present(url, paid);
    assert.equal(intentOf(open).expires - intentOf(open).created, BigInt(300 + 2 * window));

    const restarted = createParadoxClient({ ...config, store });
    assert.deepEqual([await restarted.resume(), (await client.status(idOf(open))).state], [[], 'unknown']);
    const tip = await restarted.pay({ signer: carol.signer, to: alice.signer.address, mint: 'TUSD', amount: 1n, reference: 'tip' });
    await restarted.forget(tip);
    assert.ok(tip.signed.nonce > intentOf(paid).nonce, 'the outbox reserves the nonce');

    assert.deepEqual([await paying(carol, { store }).payer.resume(), await store.list()], [[idOf(paid)], []]);
    await assertSpent(open);
  });

  test('hands over no more than its funds, so a deposit pays no refused request', async () => {
    const { url, runs } = await shop();
    const payer = paying(poor);
    assert.equal(await goodsOf(Array.from({ length: 8 }, () => payer.fetch(url))), 3);
    assert.equal((await present(url, await payment(url, { signer: poor.signer, nonce: 4n }))).reason, 'insufficient_funds');

    await net.paradox('wallet', 'deposit', '1', 'TUSD', '--key', poor.file, '--yes');
    await until(async () => await funds(poor) > 0n);
    assert.equal((await payer.fetch(url)).status, 200);
    assert.deepEqual([payer.seen.length, runs.length, await funds(poor)], [4, 4, 1_000_000n - 1001n]);
  });

  test('buys 20 of 30 with a session that has room for 20', async () => {
    const { url, runs } = await shop();
    const from = carol.signer.address;
    const terms = { mint: 'TUSD', maxVolume: 20_020n };
    await client.waitFor(await client.openSession({ signer: carol.signer, key: stranger(3), ...terms, actions: ['pay'] }), 'settled');
    await openWithoutCancel(client, carol.signer, { key: stranger(4).address, ...terms });
    await assert.rejects(paying({ signer: stranger(4) }, { from }).fetch(url), /must allow pay and cancel/);

    const payer = paying({ signer: stranger(3) }, { from });
    const outcome = () => payer.fetch(url).then(({ status }) => `${status}`, (error) => error.code ?? `${error.cause ?? error}`);
    const outcomes = await Promise.all(Array.from({ length: 30 }, outcome));
    assert.deepEqual(outcomes.sort(), [...Array(20).fill('200'), ...Array(10).fill('session_volume')]);
    await assertPaid(20, ...payer.seen);

    // Another payer and another seller know the session's use only from the node.
    const other = await shop();
    const spent = paying({ signer: stranger(3) }, { from });
    let hooked;
    spent.client.onPaymentCreationFailure(async ({ error }) => { hooked = error.code; });
    await assert.rejects(spent.fetch(other.url), { name: 'PaymentError', code: 'session_volume' });
    assert.deepEqual([hooked, spent.seen], ['session_volume', []]);
    assert.equal((await present(other.url, await payment(other.url, { signer: stranger(3), from, nonce: 21n }))).reason, 'session_volume');
    assert.deepEqual([payer.seen.length, runs.length, other.runs], [20, 20, []]);
  });
});

/** Returns the options of a payer that runs so many seconds later. */
function later (seconds) {
  const clock = { ...systemClock, now: () => Date.now() + seconds * 1000 };
  return { clock, fetch: (input, init) => `${input}`.endsWith('/api/status') ? Response.json({ time: Math.floor(clock.now() / 1000) }) : fetch(input, init) };
}

/** Makes a call whose payer stops until the tests end, once its request number `count` has reached the seller. It returns the seller's outcome. */
async function abandoned (wallet, url, init, count, changes) {
  const gateway = new EventEmitter();
  const relay = async (request, options, k) => {
    const response = await fetch(request, options);
    if (k < count) return response;
    gateway.emit('stopped', decode(response.headers.get('payment-response')));
    await once(gateway, 'end');
    return response;
  };
  const call = paying(wallet, { ...changes, relay }).fetch(url, init);
  stops.unshift(() => gateway.emit('end') && call);
  return (await once(gateway, 'stopped'))[0];
}

describe('prices by use', () => {
  test('upto is refused before the handler without the middleware, and with upfront', async (t) => {
    const warn = t.mock.method(console, 'warn', () => {});
    const bare = await shop({ middleware: false });
    assert.deepEqual([(await paying(carol).fetch(`${bare.url}/upto/a`)).status, bare.runs], [503, []]);
    assert.match(warningsOf(warn), /upto needs seller.middleware/);

    const offer = { ...decode((await fetch(`${bare.url}/upto/a`)).headers.get('payment-required')).accepts[0], extra: { paymentFlow: 'upfront' } };
    assert.throws(() => bare.server.getPaymentFlow({ x402Version: 2, accepted: offer }, offer), /upfront/);
  });

  test('a restart finds the final payment after it has expired', async () => {
    const { url } = await shop();
    const store = createMemoryStore();
    const { transaction } = await abandoned(carol, `${url}/upto/a`, {}, 2, { store });
    await client.waitFor(transaction, 'settled');

    const { payer } = paying(carol, { store, ...later(400) });
    assert.deepEqual([await payer.resume(), payer.unanswered().map(({ id }) => id)], [[transaction], [transaction]]);
  });

  test('the payer warns of a ceiling that was billed lower', async () => {
    const { url } = await shop();
    const notices = [];
    const relay = async (request, init, count) => {
      if (count === 1) return fetch(request, init);
      await client.waitFor((await client.sendAll([intentOf(payer.seen[0])]))[0].id, 'confirmed');
      return new Response('goods');
    };
    const payer = paying(carol, { relay, onNotice: ({ error }) => notices.push(error.message) });
    await payer.fetch(`${url}/upto/a`);
    assert.match(notices.join(), new RegExp(`${idOf(payer.seen[0])} has paid the ceiling of 1000 base units, although the bill was for 400`));
  });

  test('a paid answer is returned in the turn in which its record is deleted', async () => {
    const { url } = await shop();
    const store = createFileStore(join(net.directory, 'turns'));
    const payer = paying(carol, { store });
    let [isReturned, isLost] = [false, false];
    (async function watch () {
      isLost ||= !isReturned && payer.seen.length > 0 && (await store.list()).length === 0;
      if (!isReturned) setImmediate(watch);
    })();
    await payer.fetch(url).finally(() => { isReturned = true; });
    assert.equal(isLost, false);
  });
});

describe('tools', () => {
  /** Returns the `callTool` of a payer, whose client calls a handler directly. `change` stands between them. */
  async function toolOf (handler, change = (result) => result) {
    const { seller } = await shop();
    const sold = seller.tool({ name: 'ask', price: '0.001 TUSD' }, handler);
    const { payer, fetch: paid } = paying(carol);
    const payments = [];
    const request = async ({ params: { _meta } }) => {
      if (_meta['x402/payment']) payments.push(_meta['x402/payment']);
      return change(await sold({ _meta })); // as for a tool without an input schema
    };
    return { payments, call: () => payer.tools('shop', { request }, paid)({ name: 'ask' }) };
  }

  test('the payer reads an offer from the first text', async () => {
    const { call, payments } = await toolOf(() => ({ content: [] }), (result) => ({ ...result, structuredContent: undefined }));
    assert.equal((await call())._meta['x402/payment-response'].transaction, idOf(payments[0]));
  });

  test('a request for more input, and a price under exact, cost nothing', async (t) => {
    t.mock.method(console, 'warn', () => {});
    const results = [{ resultType: 'input_required' }, { content: [], _meta: { 'paradox/amount': 400 } }];
    const { call, payments } = await toolOf(() => results.shift());
    assert.deepEqual([(await call()).resultType, (await call()).structuredContent.error], ['input_required', 'unexpected_error']);
    await assertSpent(...payments);
  });

  test('a result whose content the SDK would reject costs nothing', async () => {
    const resource = (fields) => ({ type: 'resource', resource: { uri: 'file:///a', ...fields } });
    const whole = [{ type: 'text', text: '' }, { type: 'audio', data: 'AA==', mimeType: 'audio/wav' }, { type: 'resource_link', uri: 'file:///a', name: 'a' }, resource({ blob: 'AA==' })];
    const broken = ['goods', { type: 'text', text: undefined }, { type: 'image', data: 'data:image/png;base64,AA==', mimeType: 'image/png' }, resource({})];
    const link = (fields) => ({ ...whole[2], ...fields });
    const annotated = (annotations) => link({ annotations });
    whole.push(annotated({ audience: ['user'], priority: 1, lastModified: '2027-01-02T03:04:05.6+01:00' }), link({ title: undefined, size: 1, icons: [{ src: 'a', sizes: ['any'] }] }));
    broken.push(
      resource({ text: '', mimeType: null }), link({ size: '1' }), link({ description: null }), link({ _meta: null }), link({ icons: [{ src: 'a', theme: 'blue' }] }),
      ...[null, { priority: 5 }, { audience: 'user' }, { lastModified: '2027-01-02' }, { lastModified: '2027-02-30T00:00:00Z' }].map(annotated),
    );
    const results = [{ content: whole }, { content: [], structuredContent: [] }, { content: [], isError: null }, ...broken.map((block) => ({ content: [block] }))];
    let next = 0;
    const { call, payments } = await toolOf(() => results[next++]);
    for (const result of results) {
      const isSold = (await call())._meta?.['x402/payment-response'].success === true;
      assert.equal(isSold, CallToolResultSchema.safeParse(result).success, JSON.stringify(result));
    }
    await assertSpent(...payments.slice(1));
  });

  /** Sells one tool in a server of the SDK, and returns a function that buys it. */
  async function registered (Server, config, terms, handler) {
    const booked = [];
    const { seller } = await shop({ onSale: (sale) => booked.push(sale) });
    const [server, mcp] = [new Server({ name: 'shop', version: '1' }), new Client({ name: 'payer', version: '1' })];
    server.registerTool('ask', config, seller.tool({ name: 'ask', price: '0.001 TUSD', ...terms }, handler));
    const [near, far] = InMemoryTransport.createLinkedPair();
    await Promise.all([server.connect(far), mcp.connect(near)]);

    const { payer, fetch: paid } = paying(carol);
    return { server, booked, call: () => payer.tools('shop', mcp, paid)({ name: 'ask' }) };
  }

  /** Buys a tool that returns these values as its structured content, and lists for each whether it was sold. */
  async function soldOf (Server, config, terms, values) {
    const [queue, sold] = [[...values], []];
    const { booked, call } = await registered(Server, config, terms, () => ({ content: [], structuredContent: queue.shift() }));
    for (const value of values) {
      const before = booked.length;
      const { isError = false } = await call();
      assert.equal(booked.length - before, isError ? 0 : 1, `want a charge for ${JSON.stringify(value)} only with an answer`);
      sold.push(!isError);
    }
    return sold;
  }

  const outputSchema = z.object({ moons: z.number() });
  const { McpServer: CommonServer } = createRequire(import.meta.url)('@modelcontextprotocol/server');
  for (const [name, Server] of Object.entries({ 'version 1': McpServer1, 'version 2': McpServer, CommonJS: CommonServer })) {
    test(`in ${name} of the SDK, a result that does not fit the registered schema costs nothing`, async () => {
      assert.deepEqual(await soldOf(Server, { outputSchema }, {}, [undefined, { moons: NaN }, { moons: 2 }]), [false, false, true]);
    });
  }

  test('a copy of the SDK that cannot be imported takes the schema from the terms, and warns without one', async (t) => {
    const warn = t.mock.method(console, 'warn', () => {});
    assert.deepEqual([await soldOf(OtherCopy, { outputSchema }, { outputSchema }, [undefined, { moons: 2 }]), warningsOf(warn)], [[false, true], '']);
    assert.deepEqual(await soldOf(OtherCopy, {}, {}, [{}]), [true]);
    assert.match(warningsOf(warn), /pass it to seller.tool as outputSchema/);
  });

  test('structured content is any JSON value in version 2 of the SDK, and an object in version 1', async () => {
    assert.deepEqual(await soldOf(McpServer, {}, {}, [[1], 0, null]), [true, true, true]);
    const list = { outputSchema: z.array(z.number()) };
    assert.deepEqual(await soldOf(McpServer, list, list, [[1], ['a']]), [true, false]);
    assert.deepEqual(await soldOf(McpServer1, {}, {}, [[1], null, new Date(0)]), [false, false, false]);
  });

  test('the text that the SDK adds for a value that is not an object counts towards the size of a result', async () => {
    assert.deepEqual(await soldOf(McpServer, {}, {}, [['x'.repeat(5 << 20)], ['x'.repeat(3 << 20)]]), [false, true]);
  });

  for (const [name, Server] of Object.entries({ 'version 1': McpServer1, 'version 2': McpServer })) {
    test(`in ${name} of the SDK, a run that reports progress outlives its connection`, async () => {
      const ended = Promise.withResolvers();
      const { server, call } = await registered(Server, {}, {}, async (context) => {
        const { signal, sendNotification, notify = sendNotification } = context.mcpReq ?? context;
        await server.close();
        ended.resolve(notify({ method: 'notifications/progress', params: { progressToken: 1, progress: 1 } }).then(() => signal.aborted));
        return { isError: true, content: [] };
      });
      await assert.rejects(call());
      assert.equal(await ended.promise, false);
    });
  }

  test("upstream's own wrappers are refused with the names of ours", async () => {
    const { seller, url } = await shop();
    const p = await payment(url);
    assert.match((await seller.facilitator.verify(p, p.accepted)).invalidMessage, /seller\.tool/);
    await assert.rejects(paying(carol).payer.scheme.createPaymentPayload(2, p.accepted), /payer\.tools/);
  });
});

describe('references', () => {
  const job = { headers: { 'paradox-reference': 'job' } };
  const paymentOf = (response) => decode(response.headers.get('payment-response')).transaction;

  test('a purchase outlives its outbox, a new access token and its answer, until it is forgotten', async () => {
    const { url, runs } = await shop();
    const purchases = createMemoryPurchaseStore();
    const { transaction: id } = await abandoned(carol, `${url}/upto/a`, job, 2, { purchases });

    const { payer, fetch: paid } = paying(carol, { purchases });
    assert.equal(paymentOf(await paid(`${url}/upto/a`, { headers: { ...job.headers, authorization: 'new' } })), id);
    await assert.rejects(paying(carol, { purchases, ...later(1000) }).fetch(`${url}/upto/a`, job), { code: 'paid_without_answer', id });

    const [{ time, mint, ...purchase }] = await payer.purchases();
    const want = { reference: 'job', state: 'paid', method: 'GET', url: `${url}/upto/a`, payee: till.signer.address, amount: 400n, fee: (await client.status(id)).intent.fee ?? 0n, id };
    assert.deepEqual([purchase, mint, time > 0, runs.length], [want, net.file.mints.find((m) => m.symbol === 'TUSD').mint, true, 1]);
    assert.deepEqual(await paying(alice, { purchases }).payer.purchases(), []);

    await payer.forget('job');
    assert.deepEqual([await payer.purchase('job'), await purchases.names()], [undefined, []]);
    assert.notEqual(paymentOf(await paid(`${url}/upto/a`, job)), id);
  });

  test('a worker that outlasts forget leaves nothing for the next purchase', async () => {
    for (const isNextFirst of [false, true]) {
      const { url } = await shop();
      const purchases = createMemoryPurchaseStore();
      const [target, other] = [`${url}${isNextFirst ? '' : '/upto'}/a`, paying(carol, { purchases })];
      let first;
      const relay = async (request, init, count) => {
        const response = await fetch(request, init);
        if (count > 1) return response;
        first = paymentOf(await other.fetch(target, job));
        await other.payer.forget('job');
        if (isNextFirst) await abandoned(carol, target, job, 1, { purchases });
        return response;
      };
      const late = await paying(carol, { purchases, relay }).fetch(target, job).then(paymentOf, ({ id }) => id);
      assert.equal(late, first);

      const next = paymentOf(await other.fetch(target, job));
      assert.deepEqual([next === first, (await other.payer.purchase('job')).id], [false, next]);
    }
  });

  test('a signer that outlasts forget does not leave its payment in the store', async () => {
    const { url, runs } = await shop();
    const purchases = createMemoryPurchaseStore();
    let signatures = 0;
    const sign = async (request) => {
      if (signatures++ === 0) {
        await assert.rejects(paying(carol, { purchases }).payer.forget('job'), { code: 'settlement_pending' });
        await paying(carol, { purchases, ...later(100) }).payer.forget('job');
      }
      return carol.signer.sign(request);
    };
    const { payer, fetch: paid } = paying({ signer: { address: carol.signer.address, sign } }, { purchases });
    assert.deepEqual([paymentOf(await paid(url, job)), runs.length], [(await payer.purchase('job'))?.id, 1]);
  });

  test('a final payment whose record is not seen does not count as another intent', async () => {
    const { url } = await shop();
    const purchases = createMemoryPurchaseStore();
    const { transaction: id } = await abandoned(carol, `${url}/upto/a`, job, 2, { purchases });
    await client.waitFor(id, 'settled');

    const blind = { ...purchases, get: async (name) => name.endsWith('.final') ? undefined : purchases.get(name) };
    const { payer } = paying(carol, { purchases: blind, ...later(400) });
    assert.deepEqual([await payer.resume(), (await payer.purchase('job')).amount], [[id], 400n]);
  });

  test('a claim whose signer hangs is abandoned, and its signature never leaves', async () => {
    const { url, runs } = await shop();
    const [purchases, gate] = [createMemoryPurchaseStore(), new EventEmitter()];
    let signatures = 0;
    const sign = async (request) => {
      if (signatures++ === 0) await Promise.all([once(gate, 'open'), gate.emit('held')]);
      return carol.signer.sign(request);
    };
    const [first] = [paying({ signer: { address: carol.signer.address, sign } }, { purchases }).fetch(url, job), await once(gate, 'held')];
    const aged = (record) => record && Buffer.from(JSON.stringify({ ...JSON.parse(record), time: JSON.parse(record).time - 11 }));
    const get = (name) => purchases.get(name).then((record) => name.endsWith('.1.claim') ? aged(record) : record);
    const second = await paying(carol, { purchases: { ...purchases, get } }).fetch(url, job);
    gate.emit('open');
    assert.deepEqual([paymentOf(await first), runs.length], [paymentOf(second), 1]);
  });

  test('payers that share only their purchases choose different nonces', async () => {
    const { url, gate } = await shop();
    const purchases = createMemoryPurchaseStore();
    const [held] = [paying(carol, { purchases }).fetch(`${url}/held`, job), await once(gate, 'held')];
    const other = await paying(carol, { purchases }).fetch(url, { headers: { 'paradox-reference': 'other' } });
    gate.emit('open');
    assert.deepEqual([other.status, (await held).status], [200, 200]);
  });

  test('a revoked key leaves its attempt open, and another key does not pay it anew', async () => {
    const { url, gate, runs } = await shop();
    const [from, purchases] = [carol.signer.address, createMemoryPurchaseStore()];
    const session = { signer: carol.signer, key: stranger(5).address, mint: 'TUSD' };
    await client.waitFor((await client.openSession({ ...session, maxVolume: 9000n, actions: ['cancel', 'pay'] })).id, 'settled');

    const agent = paying({ signer: stranger(5) }, { from, purchases });
    const [call] = [agent.fetch(`${url}/upto/held`, job).catch((error) => error), await once(gate, 'held')];
    await client.waitFor((await client.revokeSession(session)).id, 'settled');
    gate.emit('open');
    assert.deepEqual([(await call).code, (await call).cause.code], ['settlement_pending', 'unknown_session']);

    const owner = paying(carol, { purchases, ...later(400) });
    await assert.rejects(owner.fetch(`${url}/upto/held`, job), { code: 'settlement_pending' });
    assert.deepEqual([(await owner.payer.purchase('job')).state, runs.length], ['open', 1]);

    // Its payment lives for 304 s, and clocks may differ by a minute.
    const refusal = { code: 'settlement_pending', id: (await agent.payer.purchase('job')).id, message: /repeat its call/ };
    await assert.rejects(paying(carol, { purchases, ...later(305) }).payer.forget('job'), refusal);
    await owner.payer.forget('job');
    assert.equal(await agent.payer.purchase('job'), undefined);
  });

  test('a reference that cannot be kept, a damaged record and a foreign payment send nothing', async () => {
    const { url, runs } = await shop();
    await assert.rejects(paying(carol).fetch(url, job), { code: 'invalid_reference' });

    const purchases = createMemoryPurchaseStore();
    const { payer, fetch: paid } = paying(carol, { purchases });
    const foreign = encode({ x402Version: 2, accepted: { network: 'solana:1' }, payload: {} });
    await assert.rejects(payer.fetch(url, { headers: { ...job.headers, 'payment-signature': foreign } }), { code: 'invalid_reference' });

    await paid(url, job);
    const damaged = { ...purchases, get: async (name) => name.endsWith('.end') ? Buffer.from('{"state"') : purchases.get(name) };
    await assert.rejects(paying(carol, { purchases: damaged }).fetch(url, job), /\.end is damaged/);
    assert.equal(runs.length, 1);

    await paying(carol, { purchases: damaged }).payer.forget('job');
    assert.deepEqual(await purchases.names(), []);
  });
});

test('the examples: two proxies with one store, a crash, and 200 requests', async ({ signal }) => {
  const { runs, gate, handle } = service();
  const env = { ...process.env, NETWORK: join(net.home, 'network.json'), NODES: net.nodes.join() };
  const settings = { UPSTREAM: await listen(handle), PRICE: '0.001 TUSD', PAY_TO: till.signer.address, STORE: join(net.directory, 'sales') };
  const proxy = async () => {
    const child = spawn(process.execPath, [example('proxy')], { env: { ...env, ...settings, PORT: '0' }, stdio: ['ignore', 'pipe', 'inherit'] });
    const ended = once(child, 'exit');
    const crash = () => child.kill('SIGKILL') && ended;
    stops.push(crash);
    const [, port] = /port (\d+)/.exec(await Promise.race([once(child.stdout, 'data'), ended]));
    return { crash, url: `http://127.0.0.1:${port}` };
  };

  const [one, two] = await Promise.all([proxy(), proxy()]);
  const p = await payment(one.url);
  const buy = async ({ url }) => { // all proxies have one name, as behind a load balancer
    const [response] = await once(get(`${url}/held`, { agent: false, headers: { host: 'shop.test', 'payment-signature': encode(p) } }), 'response');
    return { status: response.statusCode, text: await textOf(response) };
  };
  const copies = [one, two, one, two, one, two, one, two].map(buy);
  let refused = 0;
  copies.forEach((copy) => copy.then(() => refused++));
  await until(() => refused + runs.length === 8);
  gate.emit('open');
  const sold = (await Promise.all(copies)).filter((c) => c.status === 200);
  assert.deepEqual([sold.length, runs], [1, ['/held']]);

  await Promise.all([one.crash(), two.crash()]);
  const { url } = await proxy();
  assert.deepEqual([await buy({ url }), runs], [sold[0], ['/held']]);

  const had = await funds(poor);
  const urls = Array.from({ length: 200 }, (_, k) => `${url}/${k}`);
  const { stdout } = await promisify(execFile)(process.execPath, [example('fetch'), ...urls], { signal, env: { ...env, KEY: poor.file, STORE: join(net.directory, 'outbox') } });
  assert.deepEqual([new Set(stdout.match(/^\{"goods":"\w+"\}$/gm)).size, runs.length, had - await funds(poor)], [200, 201, 200n * 1001n]);
});

test('a forced withdrawal voids a sale, whether a confirmation or only a receipt has proved it', async () => {
  const own = await startNetwork(['--members', '1', '--observers', '0', '--window', `${window}s`, '--withdraw-delay', '10s', '--drop-time', '10s']);
  const running = [own];
  stops.push(async () => { for (const { stop } of running.reverse()) await stop(); });
  const [payer, payee] = [await own.fundedWallet('payer', 1), await own.fundedWallet('payee', 1)];
  await own.halt();

  // The member runs again, behind an endpoint that loses its transactions once it has taken the payment.
  const { rpc, nodes: [{ name }] } = JSON.parse(readFileSync(join(own.home, 'testnet.json'), 'utf8'));
  const ask = (url, init) => fetch(url, init).then((response) => response.json()).catch(() => ({}));
  let id;
  const endpoint = await listen(async (request, response) => {
    const body = await textOf(request).catch(() => '');
    const { confirmed, accepted } = id && body.includes('sendTransaction') ? await ask(`${own.nodes[0]}/api/intents/${id}`) : {};
    response.end(JSON.stringify(confirmed || accepted ? {} : await ask(`http://${rpc}`, { method: 'POST', headers: { 'content-type': 'application/json' }, body })));
  });
  running.push(await launch(binary, rpc, {}, 'testnet', 'chain', '--home', own.home));
  running.push(await launch(binary, '', {}, 'run', '--home', join(own.home, 'nodes', name), '--chain-rpc', endpoint));
  for (const { signer } of [payer, payee]) await until(async () => (await ask(`${own.nodes[0]}/api/wallets/${signer.address}`)).entries?.length);

  const reports = new EventEmitter();
  const options = { network: own.file, nodes: own.nodes, payTo: payee.signer.address, store: createMemorySellerStore() };
  const { url } = await shop({ ...options, onSale: (sale) => { id = sale.id; }, onVoid: (sale) => reports.emit('confirmation', sale) });
  const denial = () => new Response('{}', { status: 402, headers: { 'payment-response': encode({ success: false, errorReason: 'duplicate_payment' }) } });
  const relay = async (request, init, count) => count <= 2 ? fetch(request, init) : denial();
  const buyer = paying(payer, { network: own.file, nodes: own.nodes, purchases: createMemoryPurchaseStore(), relay });
  const job = { headers: { 'paradox-reference': 'job' } };
  assert.equal((await buyer.fetch(`${url}/upto/a`, job)).status, 200);

  const blind = async (input, init) => new Response(JSON.stringify(await ask(input, init), (key, value) => key === 'confirmed' ? undefined : value));
  const { seller } = await shop({ ...options, fetch: blind, onVoid: (sale) => reports.emit('receipt', sale) });
  assert.equal((await seller.repeat(encode(buyer.seen[1]), { method: 'GET', url: `${url}/upto/a` })).status, 200);

  const { height } = (await ask(`${own.nodes[0]}/api/intents/${id}`)).accepted;
  const reported = Promise.all([once(reports, 'confirmation'), once(reports, 'receipt')]);
  await own.paradox('wallet', 'request', 'all', 'TUSD', '--key', payer.file, '--yes');
  await own.paradox('wallet', 'withdraw', 'TUSD', '--key', payer.file, '--yes', '--wait');
  const want = { id, payer: payer.signer.address, mint: buyer.seen[0].accepted.asset, amount: 400n, height };
  assert.deepEqual(await reported, [[want], [want]]);

  // The payment may still settle, so its reference is not paid again.
  await assert.rejects(buyer.fetch(`${url}/upto/a`, job), { code: 'paid_without_answer', id });
  assert.deepEqual([new Set(buyer.seen.map(({ payload }) => payload.intent.sig)).size, (await buyer.payer.purchase('job')).id], [1, id]);
});

test('a payer whose policy allows every payee buys a call with a share', async () => {
  const payees = [till.signer.address, net.file.feeOwner];
  const { url, runs } = await shop({ shares: { [net.file.feeOwner]: '99%' } });
  const { signer } = await walletFor(1);
  const payer = createPayer({ ...config, signer, store: createMemoryStore(), dollars: ['TUSD'] });
  const buy = (allowed) => {
    const isAllowed = ({ payTo }) => payTo.split('+').every((payee) => allowed.includes(payee));
    const upstream = new x402Client().register(payer.network, payer.scheme);
    return wrapFetchWithPayment(payer.fetch, upstream.registerPolicy((_, all) => all.filter(isAllowed)))(`${url}/a`);
  };

  await assert.rejects(buy([till.signer.address]), /filtered out by policies/);
  assert.deepEqual([(await buy(payees)).status, runs], [200, ['/a']]);
});
