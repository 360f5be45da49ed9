// x402 replicas of both languages, and a function in workerd, on a network with a window.
import assert from 'node:assert/strict';
import { once } from 'node:events';
import { readFileSync, writeFileSync } from 'node:fs';
import { createServer, request as send } from 'node:http';
import { builtinModules } from 'node:module';
import { join } from 'node:path';
import { after, before, test } from 'node:test';

import { createPostgresStore } from '@phantom-paradox/client/postgres';
import { createPayer, openPostgresSellerStore } from '@phantom-paradox/x402';
import { x402Client } from '@x402/core/client';
import { wrapFetchWithPayment } from '@x402/fetch';
import { build } from 'esbuild';

import { launch } from '../network.js';
import { Backend, bounded, path, times } from './backend.js';
import { openPool, pooler } from './pool.js';

let backend;
before(async () => { backend = await Backend.start(3, ['--window', '2s']); }, bounded);
after(() => backend?.stop(), bounded);

async function listen (t, handler) {
  const server = createServer({ keepAliveTimeout: 0 }, handler).listen(0, '127.0.0.1');
  await once(server, 'listening');
  t.after(() => server.close().closeAllConnections());
  return `http://127.0.0.1:${server.address().port}`;
}

function payerOf ({ signer, address }) {
  const store = createPostgresStore(openPool(), { name: address });
  return createPayer({ ...backend.config, store, signer, dollars: ['TUSD'], onNotice () {} });
}

test('two sellers repeat each other\'s lost answers to four payers with one key', bounded, async (t) => {
  let runs = 0;
  const env = {
    ...process.env, PYTHONPATH: path('../../../python'), NETWORK: join(backend.net.home, 'network.json'),
    NODE: backend.net.nodes[0], PAY_TO: backend.bank.signer.address, ANSWER_TIMEOUT: '60000', STORE: pooler,
    BACKEND: await listen(t, (_, response) => response.end(`${++runs}`)),
  };
  const sellers = await Promise.all([
    [process.execPath, path('../x402/hono.js')],
    [path('../../../python/.venv/bin/python'), '-B', path('../../../python/tests/x402_seller.py')],
  ].map(async ([command, ...args]) => {
    const { said, kill } = await launch(command, 'Ready', { env }, ...args);
    t.after(kill);
    return /http:\/\/127\.0\.0\.1:\d+/.exec(said)[0];
  }));

  // The sellers take turns. The first answer to each payment is lost, and its repeat goes to the other seller.
  const firstSeller = new Map();
  const balancer = await listen(t, ({ url, headers }, response) => {
    const payment = headers['payment-signature'];
    const isFirst = payment !== undefined && !firstSeller.has(payment);
    const k = firstSeller.has(payment) ? 1 - firstSeller.get(payment) : firstSeller.size % 2;
    if (isFirst) firstSeller.set(payment, k);
    send(sellers[k] + url, { headers, agent: false }, (answer) => {
      if (isFirst) answer.resume().on('end', () => response.destroy());
      else answer.pipe(response.writeHead(answer.statusCode, answer.headers));
    }).end();
  });

  const studio = backend.studio();
  const goods = await Promise.all(times(4, () => payerOf(studio)).flatMap((payer) => {
    const paying = wrapFetchWithPayment(payer.fetch, new x402Client().register(payer.network, payer.scheme));
    return times(2, async () => (await paying(`${balancer}/json`)).json());
  }));
  assert.deepEqual(goods.sort(), times(8, (k) => `${k + 1}`));
  assert.deepEqual({ runs, charges: (await backend.settled(studio.address)).length }, { runs: 8, charges: 8 });
});

test('a payer does not resume a call that another may be making', bounded, async () => {
  const studio = backend.studio();
  const [first, second] = times(2, () => payerOf(studio));
  const offer = {
    network: first.network, asset: backend.net.file.mints[0].mint, amount: '1000', payTo: studio.pay.to,
    maxTimeoutSeconds: 300, extra: { realm: 'A'.repeat(22) },
  };
  const headers = { 'payment-required': btoa(JSON.stringify({ accepts: [offer] })) };
  const shop = createServer((_, response) => response.writeHead(402, headers).end()).listen(0, '127.0.0.1').unref();
  await once(shop, 'listening');
  await first.fetch(`http://127.0.0.1:${shop.address().port}`);
  await first.scheme.createPaymentPayload(2, offer);

  await second.resume();
  assert.deepEqual(await backend.sql('SELECT state FROM paradox.wishes WHERE outbox = $1', studio.address), [{ state: 'lent' }]);
});

test('a seller\'s record is written once, and swept after its time', bounded, async () => {
  const stores = await Promise.all(times(4, () => openPostgresSellerStore(openPool(), { name: 'records' })));
  const bytes = Buffer.from(times(256, Number));
  assert.equal((await Promise.all(stores.map((s) => s.add('7.bafk.run', bytes)))).filter(Boolean).length, 1);

  await stores[0].sweep(7);
  assert.deepEqual(await stores[1].get('7.bafk.run'), bytes);
  await stores[0].sweep(8);
  assert.equal(await stores[1].get('7.bafk.run'), undefined);
  assert.equal(`${await stores[1].get('realm')}`, stores[2].realm);
});

test('a function in workerd pays a prize once', bounded, async (t) => {
  const { directory, home, nodes } = backend.net;
  const studio = backend.studio();
  const config = {
    nodes: nodes.slice(0, 1), network: readFileSync(join(home, 'network.json'), 'utf8'), database: pooler,
    secret: JSON.parse(readFileSync(studio.file, 'utf8')), to: studio.pay.to,
  };
  await build({
    entryPoints: [path('function.js')], outfile: join(directory, 'function.js'), bundle: true, format: 'esm',
    conditions: ['workerd'], external: ['node:*', 'cloudflare:*', ...builtinModules], logLevel: 'error',
  });
  writeFileSync(join(directory, 'config.json'), JSON.stringify(config));
  writeFileSync(join(directory, 'function.capnp'), `using Workerd = import "/workerd/workerd.capnp";
    const config :Workerd.Config = (
      services = [
        (name = "internet", network = (allow = ["127.0.0.1/32"])),
        (name = "main", worker = (
          modules = [(name = "main", esModule = embed "function.js")], compatibilityDate = "2025-12-01",
          compatibilityFlags = ["nodejs_compat"], bindings = [(name = "config", json = embed "config.json")]))],
      sockets = [(name = "http", address = "127.0.0.1:0", http = (), service = "main")]);`);

  const workerd = path('node_modules/.bin/workerd');
  const { said, kill } = await launch(workerd, '"port"', { cwd: directory }, 'serve', 'function.capnp', '--control-fd=1');
  t.after(kill);

  const url = `http://127.0.0.1:${/"port":(\d+)/.exec(said)[1]}`;
  const states = await Promise.all(times(4, async (k) => (await fetch(`${url}/prize-${k % 2}`)).text()));
  assert.deepEqual(states, times(4, () => 'settled'));
  assert.equal((await backend.settled(studio.address)).length, 2);
});
