// Intents that reach a real network by gossip alone: from this process, and from the example's page in headless Chromium by each transport that it has.
import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { once } from 'node:events';
import { readFile } from 'node:fs/promises';
import { createServer } from 'node:https';
import { createServer as createSocketServer } from 'node:net';
import { join } from 'node:path';
import { after, before, test } from 'node:test';
import { setImmediate } from 'node:timers/promises';
import { fileURLToPath } from 'node:url';
import { compileFunction } from 'node:vm';

import { webRTCDirect } from '@libp2p/webrtc';
import { createParadoxClient } from '@phantom-paradox/client';
import * as core from '@phantom-paradox/core';
import { connectGossip } from '@phantom-paradox/gossip/node';
import { build } from 'esbuild';
import { cleanup } from 'node-datachannel';
import { chromium } from 'playwright-core';

import { addWallet } from './ghost.js';
import { binary, deadline, launch, startNetwork } from './network.js';

const bounded = { timeout: 2 * deadline };
const until = () => AbortSignal.timeout(deadline);
const patient = { dialTimeout: deadline, answerTimeout: deadline };
const isClosed = (error) => core.isParadoxError(error, core.PARADOX_ERROR__GOSSIP__CLOSED);

let net, client, payer, door;
let nonce = 0n;

before(async () => {
  net = await startNetwork();
  client = createParadoxClient({ nodes: net.nodes, network: net.file });
  payer = (await counted('payer', 50)).signer;
  makeCertificate(net.directory);
  door = await startObserver('door', [
    `/ip4/127.0.0.1/tcp/${await freePort()}`, '/ip4/127.0.0.1/tcp/0/tls/ws', '/ip4/127.0.0.1/udp/0/quic-v1/webtransport', '/ip4/127.0.0.1/udp/0/webrtc-direct',
  ], '--p2p-wallets', '--p2p-tls-cert', join(net.directory, 'cert.pem'), '--p2p-tls-key', join(net.directory, 'key.pem'));
}, bounded);
after(async () => {
  await door?.stop();
  await net?.stop();
  cleanup(); // WebRTC's native library sometimes keeps a callback of a closed connection, and with it the process
}, bounded);

/** A wallet whose deposit the network has counted. */
async function counted (name, amount) {
  const wallet = await net.fundedWallet(name, amount);
  while ((await client.wallet(wallet.signer.address, { signal: until() })).entries.length === 0);
  return wallet;
}

async function freePort () {
  const server = createSocketServer().listen(0, '127.0.0.1');
  await once(server, 'listening');
  const { port } = server.address();
  await new Promise((resolve) => server.close(resolve));
  return port;
}

/** Makes cert.pem and key.pem with the program that Go has for it. */
function makeCertificate (directory) {
  const root = execFileSync('go', ['env', 'GOROOT'], { encoding: 'utf8' }).trim();
  execFileSync('go', ['run', join(root, 'src/crypto/tls/generate_cert.go'), '--host', '127.0.0.1', '--ecdsa-curve', 'P256'], { cwd: directory, stdio: 'ignore' });
}

/** Starts an observer that listens at these addresses, and waits until it takes intents. */
async function startObserver (name, listen, ...more) {
  const api = `127.0.0.1:${await freePort()}`;
  const home = ['--init', '--home', join(net.directory, name), '--network', join(net.home, 'network.json')];
  const args = ['run', ...home, '--no-p2p-public', '--api-listen', api, '--p2p-listen', listen.join(','), ...more];
  const { stop } = await launch(binary, 'the HTTP API and the status page', { env: { ...process.env, PARADOX_CLOCK_NTP: ',' } }, ...args);
  const get = async (path) => (await fetch(`http://${api}${path}`, { signal: until() })).json();
  while (!(await get('/api/status')).synced);
  const { addresses } = await get('/api/peers');
  return { stop, api: `http://${api}`, addresses, over: (pattern) => addresses.filter((a) => pattern.test(a)) };
}

/** A signed payment of 0.001 TUSD. */
function payment (signer = payer) {
  const { network, file } = client;
  const frame = { from: signer.address, nonce: ++nonce, created: BigInt(Math.floor(Date.now() / 1000)) };
  return core.signIntent(network, signer, core.createPayIntent(network, { ...frame, to: file.feeOwner, mint: 'TUSD', amount: '0.001' }));
}

/** Waits until so many nodes take bundles. */
async function connected (gossip, wanted) {
  while (gossip.nodes().filter((n) => n.connected).length !== wanted) await setImmediate();
}

const settled = (id) => client.waitFor(id, 'settled', { signal: until() });

test('Node publishes a bundle to the nodes of the network file', bounded, async (t) => {
  const gossip = await connectGossip({ network: net.file, ...patient });
  t.after(gossip.close);
  await connected(gossip, 4);
  const { ids, sent, taken } = await gossip.publish([await payment(), await payment({ ...payer, form: 'offchain' })], { signal: until() });
  assert.deepEqual({ sent, taken }, { sent: 4, taken: 4 });
  for (const id of ids) await settled(id);
});

test('the lines in the README gossip a payment', bounded, async () => {
  const [, lines] = /### Publishing alone[^]*?```js\n([^]*?)```/.exec(await readFile(new URL('../README.md', import.meta.url), 'utf8'));
  const { network, file } = client;
  const frame = { from: payer.address, nonce: ++nonce, created: BigInt(Math.floor(Date.now() / 1000)) };
  const intent = core.createPayIntent(network, { ...frame, to: file.feeOwner, mint: 'TUSD', amount: '0.001' });
  const given = { connectGossip, signIntent: core.signIntent, networkFile: net.file, network, signer: payer, intent };

  const run = compileFunction(`return (async () => { ${lines} return ids; })();`, Object.keys(given));
  const [id] = await run(...Object.values(given));
  await settled(id);
});

test('a bundle may be published again', bounded, async (t) => {
  const gossip = await connectGossip({ network: net.file, ...patient });
  t.after(gossip.close);
  const list = [await payment()];
  const first = await gossip.publish(list, { signal: until() });
  const second = await gossip.publish(list, { signal: until() });
  assert.ok(second.sent >= 1);
  assert.deepEqual(second.ids, first.ids);
  await settled(first.ids[0]);
});

test('Node publishes by a transport of its choice', bounded, async (t) => {
  const gossip = await connectGossip({ network: net.file, addresses: door.over(/\/webrtc-direct\//), transports: [webRTCDirect({ rtcConfiguration: { iceServers: [] } })], ...patient });
  t.after(gossip.close);
  const { ids, sent, taken } = await gossip.publish([await payment()], { signal: until() });
  assert.deepEqual({ sent, taken }, { sent: 1, taken: 1 });
  await settled(ids[0]);
});

test('a node of another network is none', bounded, async () => {
  const other = JSON.parse(await readFile(join(net.home, 'network.json'), 'utf8'));
  other.name = 'another';
  await assert.rejects(connectGossip({ network: JSON.stringify(other), ...patient }), (error) => {
    assert.ok(core.isParadoxError(error, core.PARADOX_ERROR__GOSSIP__NO_NODE), error.stack);
    assert.equal(error.context.attempts.length, 4);
    for (const { reason } of error.context.attempts) assert.match(reason, /^it is not a node of the network \/paradox\/another\//);
    return true;
  });
});

test('a signal and close end waiting for answers', bounded, async (t) => {
  const gossip = await connectGossip({ network: net.file, ...patient });
  t.after(gossip.close);
  const poor = core.createKeypairSigner(new Uint8Array(32).fill(7)); // no node takes its payments: it has no entry in the vault
  await assert.rejects(gossip.publish([await payment(poor)], { signal: AbortSignal.timeout(500) }), { name: 'TimeoutError' });
  const waiting = assert.rejects(gossip.publish([await payment(poor)]), isClosed);
  await gossip.close();
  await waiting;
  await assert.rejects(gossip.publish([await payment()]), isClosed);
});

/** Serves the example's page by https, as wallets are served, and opens it in a browser with the wallet of a keypair file. */
async function openExample (t, wallet) {
  const example = fileURLToPath(new URL('../examples/gossip/', import.meta.url));
  const { outputFiles } = await build({ entryPoints: [join(example, 'app.js')], bundle: true, format: 'esm', write: false, logLevel: 'error' });
  const files = {
    '/': ['text/html', await readFile(join(example, 'index.html'))],
    '/page.js': ['text/javascript', outputFiles[0].contents],
    '/network.json': ['application/json', await readFile(join(net.home, 'network.json'))],
  };
  const [cert, key] = await Promise.all(['cert.pem', 'key.pem'].map((name) => readFile(join(net.directory, name))));
  const server = createServer({ cert, key }, (request, response) => {
    const [type, body] = files[new URL(request.url, 'https://here').pathname] ?? ['text/plain', ''];
    response.writeHead(body === '' ? 404 : 200, { 'content-type': type }).end(body);
  }).listen(0, '127.0.0.1');
  await once(server, 'listening');
  t.after(() => { server.closeAllConnections(); server.close(); });

  const args = ['--no-sandbox', '--disable-gpu', '--no-first-run', '--disable-background-networking'];
  const browser = await chromium.launch({ executablePath: process.env.CHROMIUM ?? '/usr/bin/chromium', timeout: deadline, args });
  t.after(() => browser.close());
  const context = await browser.newContext({ ignoreHTTPSErrors: true }); // the certificate is the test's own
  const page = await context.newPage();
  page.setDefaultTimeout(deadline);
  await addWallet(page, wallet);
  return { page, files, url: `https://127.0.0.1:${server.address().port}/` };
}

test('a page pays by each transport of a browser', bounded, async (t) => {
  const { page, files, url } = await openExample(t, (await counted('visitor', 5)).file); // a wallet whose nonces only the page uses
  const payee = (await counted('payee', 1)).signer.address;
  const file = JSON.parse(files['/network.json'][1]);
  const open = async (bootstrap) => {
    files['/network.json'][1] = JSON.stringify({ ...file, bootstrap });
    await page.goto(url);
    await page.getByRole('button', { name: 'Connect Ghost' }).click();
  };
  const fill = async (amount, reference) => {
    await page.getByLabel('Reference').fill(reference);
    await page.getByLabel('To').fill(payee);
    await page.getByLabel('Amount').fill(amount);
  };
  const pay = async () => {
    await page.getByRole('button', { name: 'Pay' }).click();
    const ended = await page.waitForFunction(() => /It is settled|no node|error/i.exec(document.getElementById('progress').textContent)?.input);
    return ended.jsonValue();
  };

  // By WebSocket to a node of the local test network.
  await open(file.bootstrap);
  await fill('0.5', 'WebSocket');
  assert.match(await pay(), /^It is settled/, 'WebSocket');

  for (const transport of [/\/tls\/ws\//, /\/webtransport\//, /\/webrtc-direct\//]) {
    const [address, ...more] = door.over(transport);
    assert.deepEqual([typeof address, more], ['string', []], `${transport} in ${door.addresses}`);
    await page.evaluate(() => localStorage.clear()); // It has the members' addresses.
    await open([address]);
    await fill('0.5', `${transport}`);
    assert.match(await pay(), /^It is settled/, `${transport}`);
  }

  // A reference is paid once, also after the page was loaded again.
  for (const want of [/^It is settled/, /^It is settled.*the earlier payment/]) {
    await open(file.bootstrap);
    await fill('0.25', 'repeated');
    assert.match(await pay(), want);
  }

  const { entries } = await client.wallet(payee, { signal: until() });
  assert.equal(entries[0].balance, 3_250_000n, 'each payment came once');
});

test('nodes leave, and one comes back', bounded, async (t) => {
  const listen = [`/ip4/127.0.0.1/tcp/${await freePort()}`];
  let second = await startObserver('second', listen);
  t.after(() => second.stop());
  const gossip = await connectGossip({ network: net.file, addresses: [...door.over(/\/tcp\/\d+\/p2p\//), ...second.addresses], ...patient });
  t.after(gossip.close);
  await connected(gossip, 2);

  await second.stop();
  await connected(gossip, 1);
  const one = await gossip.publish([await payment()], { signal: until() });
  assert.deepEqual([one.sent, one.taken], [1, 1]);
  await settled(one.ids[0]);

  await door.stop();
  await connected(gossip, 0);
  await assert.rejects(gossip.publish([await payment()]), (error) => {
    assert.ok(core.isParadoxError(error, core.PARADOX_ERROR__GOSSIP__NO_NODE), error.stack);
    return error.context.attempts.length === 2;
  });

  second = await startObserver('second', listen);
  const back = await gossip.publish([await payment()], { signal: until() });
  assert.deepEqual([back.sent, back.taken], [1, 1]);
  await settled(back.ids[0]);
});
