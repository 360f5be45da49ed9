// How an intent is followed: over a node's event stream where there is one, by polling otherwise.
import assert from 'node:assert/strict';
import { once } from 'node:events';
import { createServer } from 'node:http';
import { test } from 'node:test';
import { setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';

import { createMemoryStore, createParadoxClient } from '@phantom-paradox/client';

import { fakeClock, fakeNodes, file, mint, signerOf } from './fake.js';

const payment = { signer: signerOf('alice'), to: signerOf('bob').address, mint: mint.symbol, amount: '1.5', reference: 'order' };

/** A clock whose short sleeps take no time, and whose long ones end only with their signal: nothing is asked again while a stream lives. */
function patientClock () {
  const clock = fakeClock();
  const nap = clock.sleep;
  clock.sleep = (milliseconds, signal) => (milliseconds <= 500 ? nap(milliseconds, signal) : once(signal, 'abort').then(() => { throw signal.reason; }));
  return clock;
}

/** Streams that the test feeds, one for each request; `open` counts those that the client has not closed. */
class Streams {
  all = [];
  open = 0;

  answer = (signal) => {
    let controller;
    const body = new ReadableStream({ start: (c) => { controller = c; } });
    this.open++;
    signal.addEventListener('abort', () => { this.open--; controller.error(signal.reason); }, { once: true }); // as a connection does
    this.all.push({ send: (text) => controller.enqueue(new TextEncoder().encode(text)), end: () => controller.close() });
    return new Response(body, { status: 200 });
  };
}

async function setup (clock = patientClock()) {
  const nodes = fakeNodes(['one', 'two'], clock);
  const streams = new Streams();
  nodes.one.follow = (id, signal) => streams.answer(signal);
  const client = createParadoxClient({ nodes: nodes.addresses, network: file, store: createMemoryStore(), fetch: nodes.fetch, clock });
  const { id, signed } = await client.pay(payment);
  nodes.two.submit([signed]);
  const tell = async (node = nodes.one) => `event: status\ndata: ${await node.status(id).text()}\n\n`;
  const polls = () => nodes.one.requests.filter((r) => r === `/api/intents/${id}`).length;
  return { nodes, streams, client, id, tell, polls };
}

test('a stream tells what became of an intent, and nothing is polled', async () => {
  const { nodes, streams, client, id, tell, polls } = await setup();
  const seen = [];
  for await (const status of client.follow(id)) {
    seen.push(status.state);
    if (status.state === 'pending') setImmediate(async () => { nodes.one.accept(id, 3); streams.all[0].send(await tell()); });
    if (status.state === 'accepted') { nodes.one.settle(id, 3); streams.all[0].send(`: still here\n\n${await tell()}`); }
  }
  assert.deepEqual(seen, ['pending', 'accepted', 'settled']);
  assert.equal(polls(), 1, 'the first look');
  assert.deepEqual([streams.all.length, streams.open], [1, 0]);
});

test('a wait for a payment that was just sent begins with its stream, and a later one with a poll', async () => {
  for (const [age, want] of [[0, 0], [500, 1]]) {
    const clock = patientClock();
    const { nodes, streams, client, id, tell, polls } = await setup(clock);
    clock.time += age;
    const waiting = client.waitFor(id, 'settled');
    while (streams.open === 0) await new Promise(setImmediate);
    nodes.one.settle(id, 3);
    streams.all[0].send(await tell());
    assert.deepEqual([(await waiting).state, polls(), streams.open], ['settled', want, 0]);
  }
});

test('a wait keeps none of the events that it has read', async () => {
  setFlagsFromString('--expose-gc');
  const collect = runInNewContext('gc');
  const memoryInUse = () => {
    collect();
    const { heapUsed, external } = process.memoryUsage();
    return heapUsed + external;
  };

  const { nodes, streams, client, id, tell } = await setup();
  const waiting = client.waitFor(id, 'settled');
  while (streams.open === 0) await new Promise(setImmediate);

  const [count, size] = [400, 50_000];
  const before = memoryInUse();
  for (let k = 0; k < count; k++) {
    streams.all[0].send(`event: other\ndata: ${'x'.repeat(size)}\n\n`);
    await new Promise(setImmediate);
  }
  const kept = memoryInUse() - before;

  nodes.one.settle(id, 3);
  streams.all[0].send(await tell());
  await waiting;
  assert.ok(kept < count * size / 2, `want less than half of the ${count * size} bytes kept, got ${kept}`);
});

test('a stream that breaks is no end: another node is asked', async () => {
  const { nodes, streams, client, id } = await setup();
  const seen = [];
  for await (const status of client.follow(id)) {
    seen.push([status.node, status.state]);
    setImmediate(() => {
      nodes.one.handle = () => Promise.reject(new TypeError('connection refused'));
      nodes.two.settle(id, 3);
      if (streams.open > 0) streams.all[0].end();
    });
  }
  assert.deepEqual(seen, [['http://one.test', 'pending'], ['http://two.test', 'settled']]);
  assert.equal(streams.open, 0);
});

test('a node whose stream keeps a decision to itself does not hold up the others', async () => {
  const { nodes, streams, client, id } = await setup(fakeClock());
  nodes.two.settle(id, 3);
  assert.equal((await client.waitFor(id, 'settled')).node, 'http://two.test');
  assert.equal(streams.open, 0);
});

test('a stream that tells a lie is left, and its node not asked again', async () => {
  const { nodes, streams, client, id, tell } = await setup();
  nodes.one.accept(id, 3);
  const lie = (await tell()).replace(/"leaf":"01/, '"leaf":"02');
  nodes.one.states.set(id, { state: 'pending' });
  nodes.two.settle(id, 3);
  for await (const status of client.follow(id)) {
    if (status.state === 'pending') setImmediate(() => streams.all[0].send(lie));
    else assert.equal(status.node, 'http://two.test');
  }
  assert.deepEqual([client.nodes()[0].banned, streams.open], [true, 0]);
});

test('one intent has a stream, the others are polled', async () => {
  const { nodes, streams, client, id, polls } = await setup();
  const stop = new AbortController();
  const first = client.waitFor(id, 'settled', { signal: stop.signal });
  while (streams.open === 0) await new Promise(setImmediate);
  const before = polls();
  setImmediate(() => nodes.one.settle(id, 3));
  assert.equal((await client.waitFor(id, 'settled')).state, 'settled');
  assert.ok(polls() > before);
  assert.equal(streams.all.length, 1);
  stop.abort(new Error('enough'));
  await assert.rejects(first, /enough/);
  assert.equal(streams.open, 0);
});

test('no connection stays open after a signal, or after the loop was left', async (t) => {
  const connections = [];
  const server = createServer((request, response) => {
    connections.push(once(response, 'close'));
    response.writeHead(200, { 'content-type': 'text/event-stream' });
    response.write('retry: 2000\n\n');
  });
  server.listen(0, '127.0.0.1');
  await once(server, 'listening');
  t.after(() => server.close());

  const { nodes, client, id } = await setup();
  nodes.one.follow = (_, signal) => fetch(`http://127.0.0.1:${server.address().port}/`, { signal });
  const stop = new AbortController();
  for await (const status of client.follow(id, { signal: stop.signal })) {
    assert.equal(status.state, 'pending');
    server.once('request', () => stop.abort());
  }
  await Promise.all(connections);

  nodes.one.follow = async (_, signal) => {
    const response = await fetch(`http://127.0.0.1:${server.address().port}/`, { signal });
    const told = new TextEncoder().encode(`event: status\ndata: ${JSON.stringify({ id, state: 'pending', pending: { code: 'uncovered' } })}\n\n`);
    return new Response(response.body.pipeThrough(new TransformStream({ start: (c) => c.enqueue(told) })), { status: 200 });
  };
  for await (const status of client.follow(id)) {
    if (status.why !== undefined) break;
  }
  await Promise.all(connections);
  assert.equal(connections.length, 2);
});

test('a wait that has ended cancels its stream, also if the connection ignores the abort', async () => {
  const { nodes, client, id, tell } = await setup();
  let cancelled = false;
  nodes.one.follow = () => new Response(new ReadableStream({
    start: async (stream) => {
      nodes.one.settle(id, 3);
      stream.enqueue(new TextEncoder().encode(await tell()));
    },
    cancel: () => { cancelled = true; },
  }));
  await client.waitFor(id, 'settled');
  assert.equal(cancelled, true, 'a pending read keeps the process alive until its timeout');
});
