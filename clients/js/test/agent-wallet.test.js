// The command paradox-agent-wallet on a real network, with the official SDK's client as its host. The session's use shows what was charged.
import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { cpSync, mkdirSync, readdirSync, symlinkSync } from 'node:fs';
import { join } from 'node:path';
import { after, before, test as unbounded } from 'node:test';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';

import { Client } from '@modelcontextprotocol/sdk/client/index.js';
import { StdioClientTransport } from '@modelcontextprotocol/sdk/client/stdio.js';
import { createParadoxClient } from '@phantom-paradox/client';
import { readKeypairFile } from '@phantom-paradox/client/node';

import { readConfig } from '../packages/x402/dist/wallet/config.js';
import { Shop, listen } from './agent/shop.js';
import { deadline, startNetwork } from './network.js';

const bounded = { timeout: deadline };
const test = (name, run) => unbounded(name, bounded, run);
const path = (name) => fileURLToPath(new URL(name, import.meta.url));
const command = path('../packages/x402/dist/wallet/main.js');

// What a call of `fixed` and one of `metered` at 3000 base units take from the session, with the fee.
const fixedCost = 1001n;
const meteredCost = 3003n;

let net, client, owner, till, shop, keys, first, second;
let redirected = 0;
const others = {};
const stops = [];

before(async () => {
  net = await startNetwork(['--members', '1', '--observers', '0', '--window', '2s', '--prompt-sessions']);
  const config = { network: net.file, nodes: net.nodes, pollInterval: 20 };
  client = createParadoxClient(config);
  [owner, till] = await Promise.all([net.fundedWallet('owner', 10), net.fundedWallet('till', 1)]);
  for (const { signer } of [owner, till]) await until(async () => (await client.wallet(signer.address)).entries[0]?.spendable > 0n);
  keys = { ample: await openSession('ample', '1'), small: await openSession('small', '0.0025') };

  shop = await Shop.open(config, till.signer.address);
  shop.otherMint = net.file.mints.find(({ symbol }) => symbol !== 'TUSD').mint;
  const target = await listen((_, response) => response.end(`${++redirected}`));
  others.moved = await listen((request, response) => request.url === '/mcp' ? response.writeHead(307, { location: target.url }).end() : response.end());
  others.silent = await listen(() => {});
  stops.push(shop.close, shop.seller.close, target.close, others.moved.close, others.silent.close);
  [first, second] = await Promise.all([start(), start()]);
}, bounded);

after(async () => {
  await Promise.all(stops.map((stop) => stop()));
  await net?.stop();
}, bounded);

/** Polls between requests to a node, each of which takes a round trip. */
async function until (holds) {
  while (!await holds()) await client.clocks();
}

async function openSession (name, maxVolume) {
  const file = join(net.directory, `${name}.json`);
  await net.paradox('wallet', 'new', '--key', file);
  const { address } = await readKeypairFile(file);
  const { id } = await client.openSession({ signer: owner.signer, key: address, mint: 'TUSD', maxVolume, actions: ['pay', 'cancel'], lifetime: 3600 });
  await client.waitForSession(id);
  return { file, address };
}

/** Returns the wallet's command line. The seller `impostor` is the shop, listed with another payee than it asks for. */
function flags (changes = {}) {
  const values = {
    network: join(net.home, 'network.json'), node: net.nodes[0], wallet: owner.signer.address, key: keys.ample.file, 'max-price': '0.01 TUSD', wait: '170',
    seller: [`shop,${shop.url},${till.signer.address}`, `impostor,${shop.url},${keys.small.address}`, `moved,${others.moved.url},${till.signer.address}`],
    ...changes,
  };
  return Object.entries(values).flatMap(([flag, value]) => [value ?? []].flat().flatMap((one) => [`--${flag}`, one]));
}

/** Starts a copy of the wallet under a host. */
async function start (changes) {
  const transport = new StdioClientTransport({ command: process.execPath, args: [command, ...flags(changes)], stderr: 'ignore' });
  const host = new Client({ name: 'host', version: '1' });
  await host.connect(transport);

  const closed = new Promise((resolve) => { host.onclose = resolve; });
  const kill = () => {
    if (transport.pid !== null) process.kill(transport.pid, 'SIGKILL');
    return closed;
  };
  stops.push(kill);
  return { host, transport, kill, call: (name, args, options) => host.callTool({ name, arguments: args }, undefined, { timeout: deadline, ...options }) };
}

const used = async (key = keys.ample) => (await client.sessions(owner.signer.address)).find((session) => session.key === key.address).used;
const words = (result) => result.content.map(({ text }) => text).join('\n');
const runsOf = (question) => shop.runs.filter((run) => run === question).length;
const keptAnswers = () => readdirSync(`${keys.ample.file}.journal/answers`, { recursive: true }).filter((name) => name.endsWith('answer')).length;

function goodsOf (result) {
  assert.ok(!result.isError, `got the error "${words(result)}", want an answer`);
  return result.structuredContent.goods;
}

function assertFails (result, pattern) {
  assert.equal(result.isError, true, `got "${words(result)}", want an error`);
  assert.match(words(result), pattern);
}

/** Runs a scenario, and checks what it has taken from the session. */
async function charging (want, scenario) {
  const before = await used();
  await scenario();
  assert.equal(await used() - before, want, 'the base units that were charged');
}

/** Begins a call, and cancels it once the tool runs. It returns the function that lets the tool end. */
async function giveUp (wallet, name, args) {
  const { started, release } = shop.hold(args.question);
  const timeout = new AbortController();
  const call = wallet.call(name, args, { signal: timeout.signal });
  await started;
  timeout.abort();
  await assert.rejects(call);
  return release;
}

test('an agent buys at a fixed price and by use, and its books equal the ledger', async () => {
  await charging(fixedCost + meteredCost, async () => {
    assert.match(words(await first.call('shop__fixed', { question: 'a' })), /paid 0\.001 TUSD and a fee of 0\.000001 TUSD/);
    assert.match(words(await first.call('shop__metered', { question: 'a', price: '3000' })), /paid 0\.003 TUSD/);
    assert.match(words(await first.call('shop__metered', { question: 'a', price: '0' })), /Nothing was charged/);
    assertFails(await first.call('shop__fixed', { question: 'fail' }), /Nothing was charged/);
  });

  const budget = (await second.call('wallet_budget')).structuredContent;
  assert.deepEqual([budget.spent, budget.left, budget.maxPrice], ['0.004004 TUSD', '0.995996 TUSD', '0.01 TUSD']);

  const { total, purchases } = (await second.call('wallet_purchases')).structuredContent;
  assert.equal(total, '0.004004 TUSD');
  assert.deepEqual(purchases.map(({ tool, price }) => `${tool} ${price}`).sort(), ['shop__fixed 0.001 TUSD', 'shop__metered 0.003 TUSD']);
  for (const { id } of purchases) await client.waitFor(id, 'confirmed');
});

test('an agent that has its answer gets a fresh one, from any copy', () => charging(4n * fixedCost, async () => {
  const answers = new Set();
  for (const wallet of [first, first, second, first]) answers.add(goodsOf(await wallet.call('shop__fixed', { question: 'again' })));
  assert.equal(answers.size, 4);
}));

test('copies buy different answers at once', () => charging(8n * meteredCost, async () => {
  const calls = Array.from({ length: 8 }, (_, k) => [first, second][k % 2].call('shop__metered', { question: `parallel ${k}`, price: '3000' }));
  assert.equal(new Set((await Promise.all(calls)).map(goodsOf)).size, 8);
}));

test('repeats of a running call share its payment, in any copy and with any order of arguments', () => charging(meteredCost, async () => {
  const release = await giveUp(first, 'shop__metered', { question: 'slow', price: '3000' });
  const joined = shop.nextPayment();
  const repeats = [first, second].map((wallet) => wallet.call('shop__metered', { price: '3000', question: 'slow' }));
  await joined;
  await first.host.ping();
  release();

  assert.equal(new Set((await Promise.all(repeats)).map(goodsOf)).size, 1);
  assert.equal(runsOf('slow'), 1);
}));

test('a call that the wallet was killed in is paid once, and a paid answer outlives wallet and seller', () => charging(fixedCost + meteredCost, async () => {
  const doomed = await start();
  await until(() => keptAnswers() === 0);
  (await giveUp(doomed, 'shop__fixed', { question: 'finished' }))();
  await until(() => keptAnswers() === 1);
  const release = await giveUp(doomed, 'shop__metered', { question: 'killed', price: '3000' });
  await doomed.kill();
  release();
  goodsOf(await first.call('shop__metered', { question: 'killed', price: '3000' }));

  shop.isDown = true;
  const kept = await first.call('shop__fixed', { question: 'finished' }, { timeout: 10_000 }).finally(() => { shop.isDown = false; });
  assert.match(words(kept), /did not receive it/);
  assert.deepEqual([runsOf('finished'), runsOf('killed')], [1, 1]);
}));

test('a host that never cancels is answered before its timeout, and its repeat is not charged', () => charging(fixedCost, async () => {
  const hasty = await start({ wait: '0.2' });
  const { started, release } = shop.hold('long');
  assertFails(await hasty.call('shop__fixed', { question: 'long' }, { timeout: 10_000 }), /Call this tool again/);
  await started;
  release();

  await until(() => keptAnswers() === 1);
  goodsOf(await second.call('shop__fixed', { question: 'long' }));
  assert.equal(runsOf('long'), 1);
  await hasty.kill();
}));

test('a cancellation that crosses the answer keeps it for the repeat, but only once', () => charging(2n * fixedCost, async () => {
  const crossed = async () => {
    const timeout = new AbortController();
    const { onmessage } = first.transport;
    let result;
    first.transport.onmessage = (message) => {
      if (message.result !== undefined) {
        ({ result } = message);
        first.transport.onmessage = onmessage;
        timeout.abort();
      }
      onmessage(message);
    };
    await assert.rejects(first.call('shop__fixed', { question: 'crossed' }, { signal: timeout.signal }));
    return goodsOf(result);
  };

  const lost = await crossed();
  assert.equal(await crossed(), lost);
  assert.notEqual(goodsOf(await second.call('shop__fixed', { question: 'crossed' })), lost);
  await until(() => keptAnswers() === 0);
}));

test('a paid answer that the seller withholds is reported with its payment before another is bought', () => charging(2n * fixedCost, async () => {
  const reported = /has not delivered an answer\. The wallet has paid 0\.001 TUSD.*\(payment bafk/;
  (await giveUp(first, 'shop__lost', { question: 'lost' }))();
  assertFails(await first.call('shop__lost', { question: 'lost' }), reported);
  assert.equal(runsOf('lost'), 1);

  assertFails(await first.call('shop__lost', { question: 'lost' }), reported);
  assert.equal(runsOf('lost'), 2);
}));

test('a copy that the seller denies does not replace the answer that another has kept', () => charging(fixedCost, async () => {
  await until(() => keptAnswers() === 0);
  const denials = shop.hold('denials');
  const release = await giveUp(first, 'shop__once', { question: 'once' });
  const joined = shop.nextPayment();
  const repeat = second.call('shop__once', { question: 'once' });
  await joined;
  release();

  await until(() => keptAnswers() === 1);
  denials.release();
  goodsOf(await repeat);
}));

test('nothing is signed beyond the limits of the configuration', () => charging(0n, async () => {
  const { payments } = shop;
  const refusals = {
    shop__dear: /asks for up to 0\.010001 TUSD, and the wallet's owner allows 0\.01 TUSD/,
    impostor__fixed: /another address/,
    shop__foreign: /does not name a price in TUSD/,
    shop__upfront: /paid before it answers/,
    moved__fixed: /redirects to another URL/,
    stranger__fixed: /no such tool/,
    shop__huge: /more than 9 MiB/,
  };
  for (const [name, pattern] of Object.entries(refusals)) assertFails(await first.call(name, { question: 'limits' }), pattern);
  assertFails(await first.call('shop__fixed', { question: 'x'.repeat(1 << 20) }), /more than 1 MiB/);

  assert.equal(shop.payments, payments, 'the payments that the seller has seen');
  assert.equal(redirected, 0, 'the requests that have followed a redirect');
}));

test('the largest result that is sold arrives, and a larger one costs nothing', () => charging(fixedCost, async () => {
  const most = (8 << 20) - JSON.stringify({ content: [{ type: 'text', text: '' }], _meta: {} }).length;
  assert.equal((await first.call('shop__sized', { question: `${most}` })).content[0].text.length, most);
  assertFails(await first.call('shop__sized', { question: `${most + 1}` }), /answer_too_large.*Nothing was charged/);
}));

test('a seller that breaks off or restarts costs nothing, and is used again', () => charging(fixedCost, async () => {
  const { started, release } = shop.hold('cut');
  const call = first.call('shop__fixed', { question: 'cut' });
  await started;
  shop.cut();
  assertFails(await call, /has failed.*Nothing was charged/);
  release();

  assert.match(words(await second.call('shop__wallet_budget')), /no limit/);
  shop.sessions.clear();
  goodsOf(await second.call('shop__fixed', { question: 'cut' }));
}));

test("a seller's tools stay under its name, and sellers that fail hide no others", async () => {
  const wallet = await start({ seller: Object.entries({ shop, ...others }).map(([name, { url }]) => `${name},${url},${till.signer.address}`) });
  const { tools } = await wallet.host.listTools();

  const sold = ['fixed', 'metered', 'dear', 'upfront', 'foreign', 'lost', 'once', 'huge', 'sized', 'wallet_budget'].map((name) => `shop__${name}`);
  assert.deepEqual(tools.map(({ name }) => name), ['wallet_budget', 'wallet_purchases', ...sold]);
  assert.deepEqual(Object.keys(tools.at(-1)).sort(), ['description', 'inputSchema', 'name']);
  assert.match(tools.at(-1).description, /^A tool of the seller shop\. A call costs at most 0\.01 TUSD.*: d{2000}$/);
  await wallet.host.close();
});

test('a spent or revoked budget gives a plain error', async () => {
  const wallet = await start({ key: keys.small.file });
  goodsOf(await wallet.call('shop__fixed', { question: 'budget' }));
  assertFails(await wallet.call('shop__metered', { question: 'budget' }), /^The budget is spent.*Nothing was charged\.$/);
  assert.equal(await used(keys.small), fixedCost);

  const { started } = shop.hold('revoked');
  const running = wallet.call('shop__fixed', { question: 'revoked' }, { timeout: 30_000 });
  await started;
  await net.paradox('session', 'revoke', keys.small.address, '--key', owner.file, '--wait', 'confirmed', '--yes');

  const results = await Promise.all([running, wallet.call('shop__fixed', { question: 'budget' }), wallet.call('wallet_budget')]);
  results.forEach((result) => assertFails(result, /^The budget is revoked/));
});

const run = (file, args) => promisify(execFile)(process.execPath, [file, ...args], { timeout: 20_000 });

test("an owner's key is refused", async () => {
  await assert.rejects(readConfig(flags({ key: owner.file })), /an owner's key/);
  await assert.rejects(run(command, flags({ key: till.file })), { code: 1, stdout: '', stderr: /an owner's key/ });
});

test('a wrong flag is named', async () => {
  const payee = till.signer.address;
  const wrong = [
    ['wallet', undefined], ['wallet', 'nobody'], ['key', join(net.directory, 'none')], ['max-price', '0.01'], ['max-price', '1e3 TUSD'], ['max-price', '1 GOLD'],
    ['seller', 'shop'], ['seller', `a__b,${shop.url},${payee}`], ['seller', `wallet,${shop.url},${payee}`], ['seller', `shop,http://shop.example/,${payee}`],
    ['seller', `shop,${shop.url},nobody`], ['seller', Array(2).fill(`shop,${shop.url},${payee}`)], ['journal', 'relative'], ['wait', '0'], ['wait', 'soon'],
  ];
  for (const [flag, value] of wrong) await assert.rejects(readConfig(flags({ [flag]: value })), new RegExp(`^Error: --${flag}\\b`), `--${flag} ${value}`);
});

test('without the SDK the package loads, and the command says what to install', async () => {
  const modules = join(net.directory, 'bare/node_modules');
  const copy = join(modules, '@phantom-paradox/x402');
  mkdirSync(copy, { recursive: true });
  for (const name of ['dist', 'package.json']) cpSync(path(`../packages/x402/${name}`), join(copy, name), { recursive: true });
  for (const name of ['@phantom-paradox/client', '@phantom-paradox/core', '@x402']) symlinkSync(path(`../node_modules/${name}`), join(modules, name));

  await run(join(copy, 'dist/index.js'), []);
  await assert.rejects(run(join(copy, 'dist/wallet/main.js'), flags()), { code: 1, stderr: /run `npm install @modelcontextprotocol\/sdk/ });
});
