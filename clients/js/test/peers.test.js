// Wallets that have only a public testnet's network file. The testnet is behind nginx, which refuses plain HTTP.
import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { after, before, test } from 'node:test';
import { setTimeout } from 'node:timers/promises';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';

import { binary, deadline, launch, startNetwork } from './network.js';
import { eventually, freePorts, startBrowser } from './peers-fixture.js';
import { startNginx } from './sites.js';

const bounded = { timeout: 3 * deadline };
const here = (path) => fileURLToPath(new URL(path, import.meta.url));
const run = async (cwd, program, ...args) => (await promisify(execFile)(program, args, { cwd, ...bounded })).stdout;
const get = async (node, path) => (await fetch(node + path)).json();
// nginx's default proxy_read_timeout, and a little more.
const idleTime = 65_000;

let net, proxy, browser, page, file, shop;
const wallets = {};

/** Makes a wallet with 1 TUSD, and a home that has only the network file. */
async function newWallet (name) {
  const { file: key, signer: { address } } = await net.fundedWallet(name, 1);
  const home = join(net.directory, name);
  mkdirSync(home, { mode: 0o700 });
  writeFileSync(join(home, 'network.json'), file);
  for (const node of net.nodes) await eventually(async () => (await get(node, `/api/wallets/${address}`)).entries.length);
  return { key, address, home };
}

const cli = ({ home, key }, ...args) => run(home, binary, ...args, '--home', home, '--key', key, '--node', 'peers');
const program = ({ home, key }, command, amount, reference) =>
  run(home, ...command, 'network.json', key, amount, 'TUSD', shop.address, reference);

// Each pays the shop, and says "settled" only with a receipt that it has verified.
const payers = {
  cli: (amount, reference) =>
    cli(wallets.cli, 'pay', amount, 'TUSD', shop.address, '--reference', reference, '--wait', 'settled', '--yes'),
  go: (...wish) => program(wallets.go, [join(net.directory, 'pay')], ...wish),
  node: (...wish) => program(wallets.node, [process.execPath, here('../examples/peers/pay.js')], ...wish),
  page: (amount, reference) => page.evaluate(async ([wish, key]) => {
    const { pdx, client } = globalThis;
    const { id } = await client.pay({ ...wish, signer: pdx.createKeypairSigner(Uint8Array.from(key).slice(0, 32)) });
    return `${id} is ${(await client.waitFor(id, 'settled')).state}`;
  }, [{ to: shop.address, mint: 'TUSD', amount, reference }, JSON.parse(readFileSync(wallets.page.key, 'utf8'))]),
};

async function openPage (url) {
  const started = await startBrowser();
  browser = started.browser;
  page = await browser.newPage({ ignoreHTTPSErrors: true }); // The certificate is the test's own.
  page.setDefaultTimeout(deadline);

  file = await (await page.goto(`${url}/network.json`)).text();
  proxy.refuseHttp();
  assert.equal((await page.goto(`${url}/api/status`)).status(), 403);
  await page.addScriptTag(started.script);
}

before(async () => {
  const [front, gateway, closed, ...ports] = await freePorts(7);
  const addresses = (list) => list.map((port) => `/ip4/127.0.0.1/tcp/${port}`).join(',');
  const url = `https://localhost:${front}`;

  // The first member's own port is closed, as by a firewall, so that only nginx leads to it.
  net = await startNetwork(['--public', url, '--api-listen', `127.0.0.1:${gateway}`, '--pace', 'quick',
    '--p2p-listen', addresses(ports), '--p2p-announce', addresses(ports.with(0, closed))]);
  await run(here('.'), 'go', 'build', '-o', join(net.directory, 'pay'), '../../go/examples/pay');
  proxy = await startNginx(net.directory, front, gateway);
  await openPage(url);

  shop = await newWallet('shop');
  for (const name of Object.keys(payers)) wallets[name] = await newWallet(name);
  await page.evaluate(async (network) => {
    const { pdx } = globalThis;
    const { transport } = await pdx.connectGossip({ network });
    globalThis.client = pdx.createParadoxClient({ network, store: pdx.createMemoryStore(), ...transport });
  }, file);
}, bounded);

after(async () => {
  await browser?.close();
  await proxy?.stop();
  await net?.stop();
}, bounded);

/** Kills each member that a wallet has submitted to. The launcher starts them again. */
async function killUsedMembers () {
  const metrics = await Promise.all(net.nodes.map(async (node) => (await fetch(`${node}/metrics`)).text()));
  const used = [...metrics.keys()].filter((k) => metrics[k].includes('route="POST /api/intents"'));
  assert.ok(used.includes(0), `got the members ${used}, want the first among them`);
  for (const k of used) {
    const command = `${binary} run --home ${join(net.home, 'nodes', `member${k + 1}`)}`;
    process.kill(Number(await run('.', 'pgrep', '--exact', '--full', command)), 'SIGKILL');
  }
}

test('four kinds of wallet each pay once, though their nodes are killed meanwhile', bounded, async () => {
  const payAll = () => Promise.all(Object.values(payers).map((pay) => pay('10', 'order 7')));

  // The payments wait for their cover, which comes after the kill and would be enough for two each.
  const [first] = await Promise.all([payAll(), (async () => {
    for (const { address } of Object.values(wallets)) {
      await eventually(async () => (await get(net.nodes[3], `/api/wallets/${address}`)).pending.length);
    }
    await killUsedMembers();
    for (const { key } of Object.values(wallets)) await net.paradox('deposit', '30', 'TUSD', '--key', key, '--yes');
  })()]);

  for (const said of [...first, ...await payAll()]) assert.match(said, /is settled/);
  assert.match(await cli(shop, 'wallet', 'balance'), /^TUSD +41 TUSD/m);
  assert.deepEqual(proxy.refused().filter((path) => path.startsWith('/api/')), ['/api/status'], 'only the test asks');
});

test('the command line trades, opens sessions and reads its history', bounded, async () => {
  const settle = (wallet, ...args) => cli(wallet, ...args, '--wait', 'settled', '--yes');
  await settle(shop, 'intent', 'issue', 'sword');
  const ask = JSON.parse(await cli(shop, 'intent', 'ask', 'sword', '0.1', 'TUSD', '--yes', '--json'));
  await settle(wallets.cli, 'intent', 'buy', ask.id);
  await settle(wallets.cli, 'session', 'open', shop.address, '0.1', 'TUSD', '--action', 'pay');

  assert.match(await cli(wallets.cli, 'history'), /sword/);
  assert.match(await cli(wallets.cli, 'session', 'list'), new RegExp(shop.address));
});

test('a wallet outlives its bootstrap peer, and no node lists it', bounded, async () => {
  const wallet = await newWallet('learner');
  const whole = JSON.parse(file);
  for (const bootstrap of [whole.bootstrap.slice(-1), []]) {
    writeFileSync(join(wallet.home, 'network.json'), JSON.stringify({ ...whole, bootstrap }));
    assert.match(await cli(wallet, 'wallet', 'balance'), /^TUSD +1 TUSD/m);
  }

  await page.evaluate(async (network) => {
    globalThis.learner = await globalThis.pdx.connectGossip({ network });
  }, JSON.stringify({ ...whole, bootstrap: [] }));
  const { peers } = await get(net.nodes[0], '/api/peers');
  assert.deepEqual(peers.map((peer) => peer.member).sort(), ['member2', 'member3', 'member4']);
});

test('a node and a page stay connected through nginx, and come back after its reload', bounded, async (t) => {
  // The node announces a closed port, or the first member could dial it past nginx.
  const [port, closed] = await freePorts(2);
  const api = `127.0.0.1:${port}`;
  const env = { ...process.env, PARADOX_CLOCK_NTP: ',', PARADOX_CHAIN_RPC: net.file.rpc[0] };
  const { stop } = await launch(binary, 'the HTTP API and the status page', { env }, 'run', '--init', '--no-p2p-public',
    '--home', shop.home, '--api-listen', api, '--p2p-listen', '/ip4/127.0.0.1/tcp/0', '--p2p-announce', `/ip4/127.0.0.1/tcp/${closed}`);
  t.after(stop);

  const since = async () => (await get(`http://${api}`, '/api/peers')).peers.find((p) => /\/wss?$/.test(p.address)).since;
  const first = await eventually(since);
  const idle = await page.evaluateHandle((network) => globalThis.pdx.connectGossip({ network }), file);
  const connected = () => idle.evaluate((gossip) => gossip.nodes()[0].connected);

  await setTimeout(process.env.QUICK ? 1000 : idleTime); // nginx has no clock that a test could advance.
  assert.deepEqual([await since(), await connected()], [first, true]);

  await page.evaluate((wallet) => globalThis.client.wallet(wallet).then(() => undefined), shop.address);
  proxy.reload();
  await eventually(async () => await since() > first && !await connected());
  assert.match(await payers.page('0.1', 'after the reload'), /is settled/);
});
