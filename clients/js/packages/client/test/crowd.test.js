// A client with many waits: what it shares between them, and what a node cannot gain from that.
import assert from 'node:assert/strict';
import { test } from 'node:test';

import { createMemoryStore, createParadoxClient } from '@phantom-paradox/client';
import { PARADOX_ERROR__CLIENT__DROPPED } from '@phantom-paradox/core';

import { Arrivals } from '../dist/arrivals.js';
import { FakeNode, batchOf, file, json, mint, problem, receiptsOf, signerOf } from './fake.js';
import { inVirtualTime } from './lives/time.js';

const [alice, shop] = [signerOf('alice'), signerOf('shop').address];

/** A node with the route for lists. `alter` can change each of its answers there. */
class ListingNode extends FakeNode {
  alter = json;
  rows = [];

  async handle (path, init) {
    await this.clock.sleep(5);
    if (!path.startsWith('/api/statuses')) return super.handle(path, init);

    this.requests.push(path);
    const heights = [];
    const statuses = await Promise.all(JSON.parse(new TextDecoder().decode(init.body)).ids.map(async (id) => {
      const status = await this.status(id).json();
      if (status.state === undefined) return { problem: status };
      if (status.accepted === undefined) return { status };

      const { settled, accepted: { proof: { header_body, certificate, ...proof }, ...accepted }, ...rest } = status;
      const known = heights.findIndex((h) => h.proof.header_body === header_body);
      const height = known < 0 ? heights.push({ proof: { header_body, certificate }, settled }) - 1 : known;
      return { status: { ...rest, accepted: { ...accepted, proof } }, height };
    }));
    return this.alter({ statuses, heights, slices: [] });
  }

  wallet () {
    const memo = new URL(this.requests.at(-1), 'http://node').searchParams.get('memo');
    return json({ history: this.rows.filter((row) => memo === null || row.memo === memo) });
  }

  /** Settles intents in one height. */
  settleAll (ids, height) {
    receiptsOf(ids, height).forEach((proof, k) => {
      this.states.set(ids[k], { state: 'settled', accepted: { batch: batchOf(height), height, proof }, settled: { slot: 9, transactions: [] } });
      this.rows.unshift({ id: ids[k], kind: 'pay', direction: 'in', state: 'settled', height, memo: this.intents.get(ids[k]).memo });
    });
  }

  count (pattern) { return this.requests.filter((path) => pattern.test(path)).length; }
}

/** Returns a client of some nodes that share their intents. */
function stage (clock, count = 1, store = createMemoryStore()) {
  const nodes = Array.from({ length: count }, () => new ListingNode(clock));
  nodes.forEach((node) => Object.assign(node, { intents: nodes[0].intents, states: nodes[0].states }));
  const fetch = async (input, init = {}) => {
    const { hostname, pathname, search } = new URL(input);
    return nodes[Number(hostname[1])].handle(pathname + search, init);
  };
  const connect = () => createParadoxClient({ nodes: nodes.map((_, k) => `http://n${k}.test`), network: file, store, fetch, clock, onNotice: () => {} });
  const client = connect();
  const pay = (k) => client.pay({ signer: alice, to: shop, mint: mint.symbol, amount: '1', reference: `prize ${k}`, memo: `order ${k}` });
  const payAll = async (length) => (await Promise.all(Array.from({ length }, (_, k) => pay(k)))).map(({ id }) => id);
  return { nodes, node: nodes[0], client, connect, pay, payAll };
}

test('a steady stream of payments that wait for their height takes at most 0.2 requests each', () => inVirtualTime(async (clock) => {
  const { node, client, pay } = stage(clock);
  const waits = [];
  const stream = async (payments) => {
    for (let k = 0; k < payments; k++, await clock.sleep(10)) waits.push(pay(waits.length).then((sent) => client.waitFor(sent, 'settled')));
  };

  await stream(50);
  node.requests.length = 0;
  await stream(300);
  await clock.sleep(1000);
  node.settleAll([...node.intents.keys()], 3);
  const settledAt = clock.now();

  assert.equal(new Set((await Promise.all(waits)).map(({ id }) => id)).size, 350);
  assert.ok(node.requests.length <= 60, `want at most 60 requests, got ${node.requests.length}`);
  assert.ok(clock.now() - settledAt < 1500, `want all waits to end within 1,500 ms, got ${clock.now() - settledAt}`);
}));

test('a busy client that meets the rate limit keeps to it, and does not retry all its calls every second', () => inVirtualTime(async (clock) => {
  const { node, client, payAll } = stage(clock);
  const ids = await payAll(8);
  const waits = ids.map((id) => client.waitFor(id, 'settled'));

  node.wallet = FakeNode.prototype.wallet;
  const handle = node.handle.bind(node);
  const limit = { tokens: 50, at: clock.now(), refused: 0 };
  node.handle = async (path, init) => {
    Object.assign(limit, { tokens: Math.min(50, limit.tokens + (clock.now() - limit.at) / 20), at: clock.now() });
    if (limit.tokens < 1) {
      limit.refused++;
      return problem(429, 'rate_limited', { 'retry-after': '1' });
    }
    limit.tokens--;
    return handle(path, init);
  };

  const began = clock.now();
  const reads = Promise.all(Array.from({ length: 200 }, async () => {
    for (let k = 0; k < 5; k++) await client.wallet(shop);
  }));

  await clock.sleep(3000);
  await client.clocks();
  assert.ok(clock.now() - began < 3100, `want the node's time at once, got it after ${clock.now() - began - 3000} ms`);

  await reads;
  assert.ok(limit.refused <= 200, `want at most the first 200 requests refused, got ${limit.refused}`);
  assert.ok(clock.now() - began < 24_000, `want 1,000 requests within 24 s, got ${clock.now() - began} ms`);

  node.settleAll(ids, 3);
  await Promise.all(waits);
}));

test('one wait after the other ends at a node without the route, and so do many at once', () => inVirtualTime(async (clock) => {
  const { node, client, payAll } = stage(clock);
  node.alter = () => problem(404, 'not_found');
  const ids = await payAll(20);
  node.settleAll(ids, 3);

  await client.waitFor(ids[0], 'settled');
  assert.equal(node.count(/statuses/), 0, 'lists of a lone wait');
  await Promise.all(ids.map((id) => client.waitFor(id, 'settled')));
  assert.equal(node.count(/statuses/), 1, 'lists of many waits');
}));

test('a payment that is dropped, or that settles alone, is found although the others of its group go on waiting', () => inVirtualTime(async (clock) => {
  const { node, client, payAll } = stage(clock);
  const ids = await payAll(20);
  const stop = new AbortController();
  const waits = ids.map((id) => client.waitFor(id, 'settled', { signal: stop.signal }).then(({ state }) => state, ({ code }) => code));
  await clock.sleep(2000);

  node.states.set(ids[7], { state: 'dropped', dropped: { code: 'cancelled' } });
  assert.equal(await waits[7], PARADOX_ERROR__CLIENT__DROPPED);
  node.settleAll([ids[13]], 3);
  assert.equal(await waits[13], 'settled');

  stop.abort();
  assert.equal((await Promise.all(waits)).filter((end) => end === 'settled').length, 1);
}));

// Each lie is about the first node's lists. A lie about all entries leaves none that the node could prove.
const eachEntry = (change) => (list) => json({ ...list, statuses: list.statuses.map((entry, k) => change(entry, list.statuses[(k + 1) % list.statuses.length])) });
const withProof = ({ status, ...entry }, more) => ({ ...entry, status: { ...status, accepted: { ...status.accepted, proof: { ...status.accepted.proof, ...more } } } });
const withShared = (change) => (list) => json({ ...list, heights: list.heights.map((h) => ({ ...h, proof: { ...h.proof, ...change(h.proof) } })) });
const lies = {
  'a wrong path': eachEntry((entry) => withProof(entry, { path: entry.status.accepted.proof.path.map(() => '0'.repeat(64)) })),
  "another intent's proof": eachEntry((entry, next) => withProof(entry, next.status.accepted.proof)),
  "another intent's leaf": eachEntry((entry, next) => withProof(entry, { ...next.status.accepted.proof, id: entry.status.id })),
  "another intent's status": eachEntry((_, next) => next),
  'an index beyond the heights': eachEntry((entry) => ({ ...entry, height: 1 })),
  'an empty entry': eachEntry(() => ({})),
  'a null': eachEntry(() => null),
  'an unknown intent': eachEntry(() => ({ problem: { status: 404, code: 'not_found' } })),
  'a failure': eachEntry(() => ({ problem: { status: 503, code: 'busy' } })),
  'a drop': eachEntry(({ status: { id } }) => ({ status: { id, state: 'dropped', dropped: { code: 'expired' } } })),
  'an endless wait': eachEntry(({ status: { id } }) => ({ status: { id, state: 'pending', progress: { step: 'held', height: 99 } } })),
  'too few signatures': withShared(({ certificate }) => ({ certificate: { ...certificate, signatures: certificate.signatures.slice(0, 1) } })),
  'another view': withShared(({ certificate }) => ({ certificate: { ...certificate, view: 1 } })),
  'no entries': (list) => json({ ...list, statuses: [] }),
  'too many entries': (list) => json({ ...list, statuses: [...list.statuses, ...list.statuses] }),
  'no route': () => problem(404, 'not_found'),
};

for (const [name, lie] of Object.entries(lies)) {
  test(`a list with ${name} proves nothing, and another node ends the waits`, () => inVirtualTime(async (clock) => {
    const { nodes: [liar, honest], client, payAll } = stage(clock, 2);
    const ids = await payAll(12);
    const waits = Promise.all(ids.map((id) => client.waitFor(id, 'settled')));
    await clock.sleep(1000);

    liar.settleAll(ids, 3);
    await client.status(ids[0]); // The client has now verified the true certificate.
    liar.alter = lie;
    liar.status = function (id) { return this.requests.at(-1).includes(id) ? problem(503, 'busy') : honest.status(id); };

    const told = await waits;
    assert.deepEqual(told.map(({ id, node }) => [id, node]), ids.map((id) => [id, 'http://n1.test']));
  }));
}

test('a list that is cut short is continued, but a node cannot hold the waits with that', () => inVirtualTime(async (clock) => {
  const { nodes: [slow], client, payAll } = stage(clock, 2);
  const ids = await payAll(40);
  slow.settleAll(ids, 3);
  const nodesOfWaits = async () => new Set((await Promise.all(ids.map((id) => client.waitFor(id, 'settled')))).map(({ node }) => node));

  slow.alter = (list) => json({ ...list, statuses: list.statuses.slice(0, 7) });
  assert.deepEqual(await nodesOfWaits(), new Set(['http://n0.test']));

  slow.alter = (list) => clock.sleep(9000).then(() => json({ ...list, statuses: list.statuses.slice(0, 1) }));
  const began = clock.now();
  assert.ok((await nodesOfWaits()).has('http://n1.test'));
  assert.ok(clock.now() - began < 30_000, `want the waits to end within 30 s, got ${clock.now() - began} ms`);
}));

test('many waits for payment requests share their polls, and only a proven payment ends one', () => inVirtualTime(async (clock) => {
  const { node, client, payAll } = stage(clock);
  const ids = await payAll(60);
  const paid = [];
  const stop = new AbortController();
  const request = (k) => ({ to: shop, mint: mint.symbol, amount: k === 0 ? '2' : '1', reference: `order ${k}` });
  const waits = ids.map((_, k) => client.waitForPayment(request(k), { signal: stop.signal }).then(({ id }) => paid.push([k, id]), () => {}));
  await clock.sleep(100);

  node.requests.length = 0;
  await clock.sleep(5000);
  node.settleAll(ids.slice(0, 50), 3);
  node.rows.push({ ...node.rows[0], memo: 'order 58' }, { ...node.rows[0], id: ids[59], memo: 'order 59' });
  await clock.sleep(1500);

  assert.deepEqual(paid.toSorted(([a], [b]) => a - b), [...ids.entries()].slice(1, 50));
  assert.ok(node.requests.length <= 45, `want at most 45 requests, got ${node.requests.length}`);
  stop.abort();
  await Promise.all(waits);
}));

test('concurrent calls share one comparison of the clocks', () => inVirtualTime(async (clock) => {
  const { node, payAll } = stage(clock);
  await payAll(10);
  assert.equal(node.count(/status$/), 1);
}));

test('a restart sends its payments in lists', () => inVirtualTime(async (clock) => {
  const { node, connect, pay } = stage(clock);
  node.submit = () => problem(503, 'busy');
  await Promise.allSettled(Array.from({ length: 100 }, (_, k) => pay(k)));

  delete node.submit;
  node.requests.length = 0;
  const sent = await connect().resume();
  assert.equal(new Set(sent.map(({ signed }) => signed.nonce)).size, 100);
  assert.ok(node.count(/intents$/) <= 6, `want at most 6 submissions, got ${node.count(/intents$/)}`);
}));

test('a caller that pays one by one is not held up by the waits of others', () => inVirtualTime(async (clock) => {
  const { client, pay, payAll } = stage(clock);
  const stop = new AbortController();
  const waits = Promise.allSettled((await payAll(40)).map((id) => client.waitFor(id, 'settled', { signal: stop.signal })));

  const began = clock.now();
  for (let k = 40; k < 70; k++) await pay(k);
  assert.ok(clock.now() - began < 1000, `want 30 payments within 1,000 ms, got ${clock.now() - began}`);
  stop.abort();
  await waits;
}));

/** Starts waits for requests that are never paid, and returns the function that ends them. */
function waitInVain (client, length) {
  const stop = new AbortController();
  const wait = (_, k) => client.waitForPayment({ to: shop, mint: mint.symbol, reference: `unpaid ${k}` }, { signal: stop.signal });
  const waits = Promise.allSettled(Array.from({ length }, wait));
  return () => { stop.abort(); return waits; };
}

test("a payment from before a request's `since` does not pay it through the shared history", () => inVirtualTime(async (clock) => {
  const { node, client, payAll } = stage(clock);
  node.settleAll(await payAll(1), 3);
  const { time } = (await client.status(node.rows[0].id)).accepted.header;
  const { wallet } = node;
  node.wallet = () => (node.requests.at(-1).includes('memo=') ? json({ history: [] }) : wallet.call(node));

  const end = waitInVain(client, 5);
  const request = { to: shop, mint: mint.symbol, reference: 'order 0', since: new Date((Number(time) + 3600) * 1000) };
  await assert.rejects(client.waitForPayment(request, { signal: clock.timeout(3000) }), { name: 'TimeoutError' });
  await end();
}));

test('a wait keeps the news of its payment through an outage', () => inVirtualTime(async (clock) => {
  const { node, client, payAll } = stage(clock);
  const ids = await payAll(1);
  const end = waitInVain(client, 60);
  const paid = client.waitForPayment({ to: shop, mint: mint.symbol, reference: 'order 0' }, { signal: clock.timeout(8000) });
  await clock.sleep(1000);

  const { wallet } = node;
  node.settleAll(ids, 3);
  node.status = () => problem(503, 'busy');
  node.wallet = () => (node.requests.at(-1).includes('memo=') ? problem(503, 'busy') : wallet.call(node));
  await clock.sleep(2000);
  delete node.status;

  assert.equal((await paid).id, ids[0]);
  await end();
}));

test('a wait looks only at a few of the rows with its memo before it searches', () => inVirtualTime(async (clock) => {
  const { node, client, payAll } = stage(clock);
  const history = (await payAll(20)).map((id) => ({ id, state: 'settled', memo: 'unpaid 0' }));
  node.wallet = () => json({ history });
  node.requests.length = 0;

  const end = waitInVain(client, 5);
  await clock.sleep(2000);
  await end();
  assert.deepEqual([node.count(/intents\//), node.count(/statuses/)], [4, 0]);
}));

test('a payee is forgotten with its last wait, although another wait goes on', () => inVirtualTime(async (clock) => {
  const arrivals = new Arrivals({ clock });
  const [long, short] = [{ to: shop }, { to: alice.address }];
  arrivals.add(long);
  arrivals.add(short);
  arrivals.remove(short);
  assert.deepEqual([...arrivals.payees.keys()], [shop]);
}));

test('the request for a list ends with its last caller', () => inVirtualTime(async (clock) => {
  const { node, client, payAll } = stage(clock);
  const ids = await payAll(8);
  const { handle } = node;
  let open = 0;
  node.handle = (path, { signal }) => { open++; return clock.sleep(9000, signal).finally(() => open--); };
  await Promise.allSettled(ids.map((id) => client.waitFor(id, 'settled', { signal: clock.timeout(1000) })));
  await clock.sleep(1);
  assert.equal(open, 0, 'open requests');

  node.handle = handle;
  assert.equal((await Promise.all(ids.map((id) => client.status(id)))).length, 8);
}));

test('waits that have ended leave no lookups behind at a node without the route', () => inVirtualTime(async (clock) => {
  const { nodes: [behind, , old], client, payAll } = stage(clock, 3);
  const ids = await payAll(40);
  behind.states = new Map();
  old.alter = () => problem(404, 'not_found');
  old.settleAll(ids, 3);

  await Promise.all(ids.map((id) => client.waitFor(id, 'settled')));
  await clock.sleep(10);
  old.requests.length = 0;
  await clock.sleep(5000);
  assert.deepEqual(old.requests, []);
}));

test('a node without the route is still asked before one that has just failed', () => inVirtualTime(async (clock) => {
  const { nodes: [old, down], client, payAll } = stage(clock, 2);
  const ids = await payAll(12);
  old.alter = () => problem(404, 'not_found');
  down.alter = () => problem(503, 'busy');
  old.settleAll(ids, 3);

  for (let k = 0; k < 3; k++) await Promise.all(ids.map((id) => client.waitFor(id, 'settled')));
  assert.equal(down.count(/statuses/), 1);
}));
