// A worker of a backend. It reads one order per line, and prints the result with its steps, which are its queries and
// submissions. clients/python/tests/postgres_worker.py is its twin. Besides the call's arguments, an order can have:
//
//   pause   the name or the number of a step before which the worker waits for another line
//   fault   "lose", or the code with which each submission is refused; no node gets it
//   cold    makes a new client, as a function without memory does
//   url     takes a connection of its own, on which the statement `first` runs
import { createInterface } from 'node:readline';

import { createParadoxClient } from '@phantom-paradox/client';
import { readKeypairFile, readNetworkFile } from '@phantom-paradox/client/node';
import { createPostgresStore, schema } from '@phantom-paradox/client/postgres';
import { PARADOX_ERROR__CLIENT__UNCERTAIN } from '@phantom-paradox/core';
import pg from 'pg';

import { openPool } from './pool.js';

const config = JSON.parse(process.argv[2]);
const network = await readNetworkFile(config.network);
const lines = createInterface(process.stdin)[Symbol.asyncIterator]();
const pool = openPool(config.url);
const clients = new Map();
let order, steps;

async function step (name) {
  steps.push(name);
  if (order.pause === name || order.pause === steps.length) {
    order.pause = undefined;
    console.log('{"paused": true}');
    await lines.next();
  }
}

async function faultyFetch (url, init) {
  if (init.method !== 'POST') return fetch(url, init);
  await step('post');
  if (order.fault === 'lose') throw new TypeError('the request is lost');
  return order.fault ? Response.json({ results: [{ code: order.fault }] }) : fetch(url, init);
}

function open (connection) {
  const query = (text, values) => step('query').then(() => connection.query(text, values));
  const store = createPostgresStore(query, { name: order.outbox });
  const options = { fetch: faultyFetch, answerTimeout: 120_000, pollInterval: 50 };
  return { store, client: createParadoxClient({ nodes: [config.node], network, store, ...options }) };
}

async function call ({ client, store }) {
  const { from, to, reference, memo, amount = '0.01' } = order;
  const signer = await readKeypairFile(order.key);
  const terms = { signer, reference, mint: 'TUSD' };
  switch (order.call) {
    case 'pay': return client.pay({ ...terms, from, to, amount, memo });
    case 'charge': return client.charge({ ...terms, from, to, amount });
    case 'refund': return client.refund(order.payment, { signer, amount, reference });
    case 'session': return client.openSession({ ...terms, key: to, maxVolume: '1', actions: ['cancel', 'pay'] });
    case 'revoke': return client.revokeSession({ signer, reference, key: to });
    case 'issue': return client.issue({ signer, reference, item: 'sword', to });
    case 'ask': return client.ask({ ...terms, item: `${signer.address}/sword`, amount });
    case 'forget': return client.forget(reference);
    case 'prune': return { pruned: await store.prune(order) };
    default: return { schema };
  }
}

async function serve () {
  if (order.url === undefined) {
    if (order.cold || !clients.has(order.outbox)) clients.set(order.outbox, open(pool));
    return call(clients.get(order.outbox));
  }

  const connection = new pg.Client(order.url).on('error', () => {});
  await connection.connect();
  await connection.query(order.first ?? 'SELECT').catch(() => {});
  return call(open(connection)).finally(() => connection.end());
}

for (let line = await lines.next(); !line.done; line = await lines.next()) {
  order = JSON.parse(line.value);
  steps = [];
  const result = await serve()
    .catch(({ message, code }) => ({ error: message, uncertain: code === PARADOX_ERROR__CLIENT__UNCERTAIN }));
  console.log(JSON.stringify({ ...result, signed: undefined, steps }));
}
