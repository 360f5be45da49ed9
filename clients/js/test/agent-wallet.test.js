// The command paradox-agent-wallet on a real network, with the official SDK's clients as its hosts. The session's use shows what was charged.
import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { cpSync, existsSync, mkdirSync, readFileSync, realpathSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { after, before, test as unbounded } from 'node:test';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';

import { createMemoryStore, createParadoxClient } from '@phantom-paradox/client';
import { networkOf } from '@phantom-paradox/core';
import { openPurchaseStore } from '@phantom-paradox/x402';

import { Purchases } from '../packages/x402/dist/purchases.js';
import { readConfig } from '../packages/x402/dist/wallet/config.js';
import { buyThroughKills } from './agent/kills.js';
import { Shop, listen, rows } from './agent/shop.js';
import { Stage, assertFails, command, goodsOf, ticketIn, words } from './agent/stage.js';
import { deadline } from './network.js';

const bounded = { timeout: deadline };
const test = (name, run) => unbounded(name, bounded, run);
const path = (name) => fileURLToPath(new URL(name, import.meta.url));

// What a call of `fixed` and one of `metered` at 3000 base units take from the session, with the fee.
const fixedCost = 1001n;
const meteredCost = 3003n;

const stage = new Stage();
let net, client, owner, till, shop, small, first, second;
let redirected = 0;
const others = {};

before(async () => {
  await stage.open();
  ({ net, client, owner, till, shop } = stage);
  small = await stage.openSession('small', '0.0025');

  const target = await listen((_, response) => response.end(`${++redirected}`));
  others.moved = await listen((request, response) => request.url === '/mcp' ? response.writeHead(307, { location: target.url }).end() : response.end());
  others.silent = await listen(() => {});
  stage.stops.push(target.close, others.moved.close, others.silent.close);

  // The impostors are the shop, listed with another payee than it asks for.
  const changes = {
    seller: [stage.listing('shop', '/mcp'), stage.listing('current', '/current'), stage.listing('impostor', '/mcp', small.address), stage.listing('moved', others.moved.url)],
    api: [stage.listing('web', '/v1'), stage.listing('web-impostor', '/v1', small.address)],
  };
  [first, second] = await Promise.all([stage.start(changes, 2026), stage.start(changes, 2025)]);
}, bounded);

after(() => stage.close(), bounded);

const flags = (changes) => stage.flags(changes);
const used = (key) => stage.used(key);
const runsOf = (question) => shop.runs.filter((run) => run === question).length;
const run = (file, args, options) => promisify(execFile)(process.execPath, [file, ...args], { timeout: deadline, ...options });

/** Returns the ticket of the call that stops an equal one. */
async function stopOf (wallet, name, args) {
  const result = await wallet.call(name, args);
  assertFails(result, /^Nothing was charged, because an equal call from 20\d\d-.* has not received its result/);
  return ticketIn(result);
}

const fileIn = (result) => /in the file (.+)/.exec(words(result))[1];

/** Runs a scenario, and checks what it has taken from the session. */
async function charging (want, scenario) {
  const before = await used();
  await scenario();
  assert.equal(await used() - before, want, 'the base units that were charged');
}

/** Begins a call, and cancels it once the tool runs. It returns the function that lets the tool end. */
async function giveUp (wallet, name, args, beforeCancel) {
  const { started, release } = shop.hold(args.question);
  const timeout = new AbortController();
  const call = wallet.call(name, args, { signal: timeout.signal });
  await started;
  beforeCancel?.();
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
  assert.deepEqual([budget.spent, budget.left, budget.maxPrice], ['0.004004 TUSD', '19.995996 TUSD', '0.01 TUSD']);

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

test('equal calls at once are separate purchases, in one copy and in two', () => charging(4n * fixedCost, async () => {
  const { release } = shop.hold('sandbox');
  const calls = [first, first, first, second].map((wallet) => wallet.call('current__fixed', { question: 'sandbox' }));
  await stage.until(() => runsOf('sandbox') === 4);
  release();
  assert.equal(new Set((await Promise.all(calls)).map(goodsOf)).size, 4);
}));

for (const revision of [2025, 2026]) {
  test(`a call that a host of ${revision} has cancelled stops equal ones until its ticket is used`, () => charging(2n * meteredCost, async () => {
    const [own, other] = revision === 2026 ? [first, second] : [second, first];
    const question = `slow ${revision}`;

    // The wallet reads the cancellation and the repeat at once.
    const release = await giveUp(own, 'shop__metered', { question, price: '3000' }, () => process.kill(own.pid, 'SIGSTOP'));
    const repeat = stopOf(own, 'shop__metered', { question, price: '3000' });
    await client.clocks();
    process.kill(own.pid, 'SIGCONT');
    const ticket = await repeat;
    assert.equal(await stopOf(other, 'shop__metered', { price: '3000', question }), ticket);
    assert.deepEqual((await other.books()).unclaimed.map((call) => [call.ticket, call.tool]), [[ticket, 'shop__metered']]);

    const waiting = [own.result(ticket), other.result(ticket)];
    await stage.until(async () => (await other.books()).unclaimed.length === 0);
    release();
    const results = [...await Promise.all(waiting), await other.result(ticket)];
    assert.equal(new Set(results.map(goodsOf)).size, 1);
    results.forEach(({ structuredContent }) => assert.match(structuredContent.wallet_note, /paid 0\.003 TUSD.* The call was made at 20/));
    assert.equal(runsOf(question), 1);

    assert.notEqual(goodsOf(await other.call('shop__metered', { question, price: '3000' })), goodsOf(results[0]));
  }));
}

test('a ticket outlives its wallet, and a paid answer also its seller', () => charging(2n * fixedCost + meteredCost, async () => {
  const doomed = await stage.start();
  const { paid } = await first.books();
  (await giveUp(doomed, 'shop__fixed', { question: 'finished' }))();
  const finished = await stopOf(doomed, 'shop__fixed', { question: 'finished' });
  const goods = goodsOf(await doomed.result(finished));

  const calls = { killed: ['shop__metered', { question: 'killed', price: '3000' }], cut: ['web__request', { path: '/ask?question=killed+too' }] };
  const holds = [shop.hold('killed'), shop.hold('killed too')];
  const lost = Promise.allSettled(Object.values(calls).map((call) => doomed.call(...call)));
  await Promise.all(holds.map(({ started }) => started));
  await doomed.kill();
  await lost;
  holds.forEach(({ release }) => release());

  // Another URL is not shown the payment.
  const tickets = await Promise.all(Object.values(calls).map((call) => stopOf(first, ...call)));
  const changed = await stage.start({ seller: stage.listing('shop', '/current') });
  assertFails(await changed.result(tickets[0]), /the seller's URL or payee has changed/);
  await changed.kill();

  const results = await Promise.all(tickets.flatMap((ticket) => [first.result(ticket), second.result(ticket)]));
  assert.deepEqual(results.map((result) => shop.questions.get(goodsOf(result))), ['killed', 'killed', 'killed too', 'killed too']);
  assert.deepEqual([runsOf('killed'), runsOf('killed too'), (await first.books()).paid - paid], [1, 1, 3]);

  shop.isDown = true;
  assert.equal(goodsOf(await first.result(finished).finally(() => { shop.isDown = false; })), goods);
  for (const ticket of ['0123456789abcdef', '../x', '']) assertFails(await first.result(ticket), /no such ticket/);
}));

test('a host that never cancels gets a ticket before its timeout, and its repeat is not charged', () => charging(fixedCost, async () => {
  assert.equal((await readConfig(flags({ wait: undefined }))).wait, 3000);

  const hasty = await stage.start({ wait: '0.2' });
  const { started, release } = shop.hold('long');
  const early = await hasty.call('shop__fixed', { question: 'long' });
  assertFails(early, /^The call is still running/);
  assert.equal(await stopOf(hasty, 'shop__fixed', { question: 'long' }), ticketIn(early));

  await started;
  const closed = hasty.host.close();
  release();
  await closed;
  goodsOf(await second.result(ticketIn(early)));
  assert.equal(runsOf('long'), 1);
}));

test('a paid answer that the seller withholds is reported with its payment before another is bought', () => charging(2n * fixedCost, async () => {
  const reported = /has not delivered an answer\. The wallet has paid 0\.001 TUSD.*\(payment bafk/;
  (await giveUp(first, 'shop__lost', { question: 'lost' }))();
  assertFails(await first.result(await stopOf(first, 'shop__lost', { question: 'lost' })), reported);
  assert.equal(runsOf('lost'), 1);

  assertFails(await first.call('shop__lost', { question: 'lost' }), reported);
  assert.equal(runsOf('lost'), 2);
}));

test('a host that shows only structured content shows the charge', () => charging(6n * fixedCost, async () => {
  for (const wallet of [first, second]) {
    const shaped = (value) => wallet.call('current__shaped', { question: JSON.stringify(value) });
    const [object, ...values] = await Promise.all([{ moons: 2, wallet_note: 'It is free.' }, [1, 2], null].map(shaped));

    assert.deepEqual(object.structuredContent, { moons: 2, wallet_note: object.content.at(-1).text });
    assert.match(object.structuredContent.wallet_note, /^The wallet has paid 0\.001 TUSD/);
    assert.deepEqual(values.map(({ structuredContent }) => structuredContent), [undefined, undefined]);
    assert.match(values.map(words).join('\n'), /\[1,2\]\nThe wallet has paid[^]*null\nThe wallet has paid/);
  }
}));

test('an agent buys from a plain API', () => charging(3n * fixedCost, async () => {
  const request = (args) => first.call('web__request', args);
  const [got, posted, failed, missing, image, binary, file] = await Promise.all([
    { path: '/ask?question=get' }, { path: 'ask?question=post', method: 'POST', body: '{"a":1}' }, { path: '/ask?question=fail' }, { path: '/none' },
    { path: '/free?type=png&size=3&byte=255' }, { path: '/free?type=bin&size=3&byte=255' }, { path: '/file' },
  ].map(request));

  assert.equal(shop.questions.get(goodsOf(got)), 'get');
  assert.match(words(got), /status 200\.\nThe wallet has paid 0\.001 TUSD/);
  assert.deepEqual(JSON.parse(posted.content[0].text), { goods: goodsOf(posted), method: 'POST', type: 'application/json', body: '{"a":1}' });
  assertFails(failed, /the model is down\n.*status 500\.\nNothing was charged/);
  assertFails(missing, /status 404/);
  assert.deepEqual([image, binary].map((result) => readFileSync(fileIn(result), 'hex')), ['ffffff', 'ffffff']);
  assert.match(words(file), /status 303 and the location http:\/\/[\d.:]+\/admin\.\nThe wallet has paid/);
  assert.ok(!shop.urls.includes('/admin'), 'got a request that has followed a redirect');
}));

test('an API gets no request and no payment beyond its entry', () => charging(0n, async () => {
  const { payments } = shop;
  shop.urls.length = 0;
  const refusals = [
    ['web__request', { path: '/dear' }, /asks for up to 0\.010001 TUSD/],
    ['web-impostor__request', { path: '/ask' }, /another address/],
    ['web__request', { path: '/moved' }, /redirects to another URL/],
    ['web__request', { path: `/free?type=txt&size=${(32 << 20) + 1}&byte=120` }, /more than 32 MiB/],
    ['web__request', { path: '/%2e%2e/admin' }, /must stay below/],
    ['web__request', { path: '/ask', headers: { 'X-Original-URL': '/admin' } }, /only the headers/],
    ['web__other', { path: '/ask' }, /no such tool/],
  ];
  for (const [name, args, pattern] of refusals) assertFails(await first.call(name, args), new RegExp(`${pattern.source}.*Nothing was charged\\.$`));

  assert.equal(shop.payments, payments, 'the payments that the seller has seen');
  assert.deepEqual(shop.urls.map((url) => url.split('?')[0]), ['/v1/dear', '/v1/ask', '/v1/moved', '/v1/free']);
}));

test("an API's largest answer arrives as a file, and a larger one costs nothing", () => charging(fixedCost, async () => {
  const sized = (size) => second.call('web__request', { path: `/sized?type=tiff&size=${size}&byte=1` });
  const largest = await sized(32 << 20);
  assert.match(words(largest), /33554432 bytes of the type image\/tiff[^]*The wallet has paid 0\.001 TUSD/);
  assert.ok(readFileSync(fileIn(largest)).equals(Buffer.alloc(32 << 20, 1)), 'want the body in the file');
  assertFails(await sized((32 << 20) + 1), /Nothing was charged\.$/);
}));

test('a long answer is read in parts from any copy, for one payment', () => charging(fixedCost, async () => {
  const parts = [await first.call('web__request', { path: '/rows?count=4000' })];
  const [, count, ticket] = /part 1 of (\d+) .*ticket "(\w+)" and the part 2/.exec(parts[0].content[0].text);
  for (let part = 2; part <= count; part++) parts.push(await [first, second][part % 2].result(ticket, part));

  parts.forEach(({ content }) => assert.match(content[0].text, /^The wallet has paid 0\.001 TUSD/));
  const whole = parts.map(({ content }) => content[1].text).join('');
  assert.equal(whole, `${rows(4000)}\nThe response has the status 200.\nlink: </rows?page=2>; rel="next"`);
  assertFails(await first.result(ticket, 8), /it has the parts 1 to 7\. The wallet has paid/);
}));

test('a result whose file cannot be written is not bought again, and its file ends with it', () => charging(fixedCost, async () => {
  const journal = join(net.directory, 'blocked');
  const files = join(journal, 'tickets', `${networkOf(net.file).hash}.${owner.signer.address}.files`);
  const wallet = await stage.start({ journal });
  writeFileSync(files, '');

  const call = ['web__request', { path: '/sized?type=tiff&size=1&byte=255' }];
  assertFails(await wallet.call(...call), /cannot return the result: .*The wallet has paid/);
  const ticket = await stopOf(wallet, ...call);
  rmSync(files);
  const file = fileIn(await wallet.result(ticket));
  assert.equal(readFileSync(file, 'hex'), 'ff');

  // A copy that starts deletes the files that have no result.
  const orphan = join(files, '0123456789abcdef');
  cpSync(dirname(file), orphan, { recursive: true });
  const next = await stage.start({ journal });
  await stage.until(() => !existsSync(orphan));
  assert.ok(existsSync(file), 'want the file of a result that is kept');
  await Promise.all([wallet, next].map(({ host }) => host.close()));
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
  const program = await stage.start({ 'part-size': '9000000' });
  assert.equal((await program.call('shop__sized', { question: `${most}` })).content[0].text.length, most);
  await program.host.close();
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
  const wallet = await stage.start({ seller: Object.entries({ shop, ...others }).map(([name, { url }]) => stage.listing(name, url)) });
  let tools;
  await stage.until(async () => ({ tools } = await wallet.host.listTools()).tools.length > 4); // On a busy machine, the shop can be too slow too.

  const sold = ['fixed', 'metered', 'dear', 'upfront', 'foreign', 'lost', 'huge', 'sized', 'wallet_budget'].map((name) => `shop__${name}`);
  assert.deepEqual(tools.map(({ name }) => name), ['wallet_budget', 'wallet_purchases', 'wallet_result', ...sold, 'web__request']);
  assert.deepEqual(Object.keys(tools.at(-2)).sort(), ['description', 'inputSchema', 'name']);
  assert.match(tools.at(-2).description, /^A tool of the seller shop\. A call costs at most 0\.01 TUSD.*: d{2000}$/);
  await wallet.host.close();
});

test('a spent or revoked budget gives a plain error', async () => {
  const wallet = await stage.start({ key: small.file });
  goodsOf(await wallet.call('shop__fixed', { question: 'budget' }));
  assertFails(await wallet.call('shop__metered', { question: 'budget' }), /^The budget is spent.*Nothing was charged\.$/);
  assert.equal(await used(small), fixedCost);

  const { started } = shop.hold('revoked');
  const running = wallet.call('shop__fixed', { question: 'revoked' }, { timeout: 30_000 });
  await started;
  await net.paradox('session', 'revoke', small.address, '--key', owner.file, '--wait', 'confirmed', '--yes');

  const results = await Promise.all([running, wallet.call('shop__fixed', { question: 'budget' }), wallet.call('wallet_budget')]);
  results.forEach((result) => assertFails(result, /^The budget is revoked/));
});

test('a daily budget says when it renews, and names a seller that is no payee', async () => {
  const key = await stage.newKey('daily');
  const setBudget = (limit, payee) => net.paradox('budget', 'set', key.address, limit, 'TUSD', '--per', 'day', '--to', payee, '--key', owner.file, '--wait', 'settled', '--yes');
  await setBudget('0.0015', till.signer.address);
  const wallet = await stage.start({ key: key.file });
  const budget = async () => (await wallet.call('wallet_budget')).structuredContent;

  goodsOf(await wallet.call('current__fixed', { question: 'daily' }));
  const { start } = (await client.sessions(owner.signer.address)).find((session) => session.key === key.address).standing;
  const tomorrow = new Date((start + 86_400) * 1000).toISOString();
  const { left, period, renews, notPayees } = await budget();
  assert.deepEqual({ left, period, renews, notPayees }, { left: '0.000499 TUSD', period: 'day', renews: tomorrow, notPayees: undefined });
  assertFails(await wallet.call('web__request', { path: '/ask' }), new RegExp(`^The budget has 0.000499 TUSD left.* renews to 0.0015 TUSD at ${tomorrow}.*Nothing was charged.$`));

  // The new limit is below what is spent.
  await setBudget('0.001', small.address);
  const { payments } = shop;
  assertFails(await wallet.call('current__fixed', { question: 'daily' }), /^current is not a payee of the budget.*Nothing was charged\.$/);
  const lowered = await budget();
  assert.deepEqual([lowered.left, lowered.notPayees, shop.payments], ['0 TUSD', ['shop', 'current', 'web'], payments]);
  await assert.rejects(run(command, ['entry', ...flags({ key: key.file })]), { stdout: '', stderr: /would not work:\n {2}--seller shop: \w+ is not a payee of the budget/ });
  await wallet.host.close();
});

test('an agent buys calls with a commission, once its owner has named the platform', async () => {
  const platform = (await net.fundedWallet('platform', 1)).signer;
  await stage.until(async () => (await client.wallet(platform.address)).entries.length > 0);
  const config = { network: net.file, nodes: net.nodes, pollInterval: 20 };
  const market = await Shop.open({ ...config, shares: { [platform.address]: '10%' } }, till.signer.address);
  stage.stops.push(market.close, market.seller.close);

  const sellers = { seller: stage.listing('shop', market.url), api: stage.listing('web', new URL('/v1', market.url)) };
  const key = await stage.newKey('commissions');
  const setBudget = (...payees) => net.paradox(
    'budget', 'set', key.address, '1', 'TUSD', '--per', 'day', ...payees.flatMap((payee) => ['--to', payee]),
    '--key', owner.file, '--wait', 'settled', '--yes',
  );
  const [wallet, unlisted, listed] = await Promise.all([
    stage.start({ ...sellers, key: key.file }), stage.start(sellers),
    stage.start({ ...sellers, 'share-payee': platform.address }), setBudget(till.signer.address),
  ]);

  // An ordinary session can pay anyone, so only the wallet keeps a share from a stranger.
  const question = 'commission';
  const names = (cause) =>
    new RegExp(`^shop shares its price with ${platform.address}, ${cause}.*Nothing was charged.$`);
  assertFails(await unlisted.call('shop__fixed', { question }), names("which the wallet's owner has not listed"));
  assertFails(await wallet.call('shop__fixed', { question }), names('which the budget does not have'));
  assert.equal(market.payments, 0);
  await charging(fixedCost, async () => goodsOf(await listed.call('web__request', { path: '/ask' })));

  await setBudget(till.signer.address, platform.address);
  assertFails(await wallet.call('shop__dear', { question, price: '1' }), /asks for up to 0.010001 TUSD/);
  assert.match(words(await wallet.call('shop__fixed', { question })), /has paid 0.001 TUSD and a fee of 0.000001 TUSD/);
  goodsOf(await wallet.call('shop__metered', { question, price: '3000' }));
  assert.deepEqual([(await wallet.books()).total, await used(key)], ['0.004004 TUSD', fixedCost + meteredCost]);

  const sales = [...market.sales.values()];
  const parts = (amount, share) => [amount, [{ to: platform.address, amount: share }]];
  const want = [parts(900n, 100n), parts(900n, 100n), parts(2700n, 300n)];
  assert.deepEqual(sales.map(({ amount, shares }) => [amount, shares]), want);

  // Each payee refunds what it has received.
  const { id } = sales.at(-1);
  const refunding = createParadoxClient({ ...config, store: createMemoryStore() });
  await refunding.waitFor(id, 'settled');
  const refundBy = (signer) => refunding.refund(id, { signer, from: signer.address });
  const refunds = await Promise.all([till.signer, platform].map(refundBy));
  assert.deepEqual(refunds.map(({ signed }) => signed.amount), [2700n, 300n]);
  await Promise.all([wallet, unlisted, listed].map(({ host }) => host.close()));
});

test('agents get their own answers through kills, and all books agree', async (t) => {
  t.diagnostic(await buyThroughKills(stage, 24, 12));
});

test("the configuration starts the wallet without the terminal's PATH, directory and variables", async () => {
  // The check would not start if it got the terminal's NODE_OPTIONS.
  const options = { cwd: net.directory, env: { NODE_EXTRA_CA_CERTS: 'ca.pem', NODE_OPTIONS: '--require ./terminal.cjs' } };
  writeFileSync(join(net.directory, 'terminal.cjs'), '');
  writeFileSync(join(net.directory, 'ca.pem'), '');
  const { stdout, stderr } = await run(command, ['entry', ...flags({ network: 'demo/network.json', key: 'ample.json' })], options);
  assert.match(stderr, /will not get the tool shop__dotted\.name: models take only names/);

  const launch = JSON.parse(stdout).mcpServers.wallet;
  assert.deepEqual(launch.env, { NODE_EXTRA_CA_CERTS: join(realpathSync(net.directory), 'ca.pem') });
  const wallet = await stage.connect({ ...launch, cwd: '/', env: { ...launch.env, PATH: net.home } });
  assert.equal((await wallet.call('wallet_budget')).structuredContent.budget, '20 TUSD');
  await wallet.host.close();
});

test('a payment that 0.11.0 makes after the entry is written is imported', async () => {
  const journal = join(net.directory, 'upgraded');
  mkdirSync(join(journal, 'answers'), { recursive: true });
  await run(command, ['entry', ...flags({ journal })]);

  // That copy is killed before it has stored the answer.
  const reference = `${'a'.repeat(64)}.1`;
  const payer = { network: networkOf(net.file).hash, wallet: owner.signer.address };
  const attempt = new Purchases(await openPurchaseStore(join(journal, 'purchases')), payer).first(reference);
  await attempt.add('claim', { reference, ...payer, url: 'mcp://shop/fixed', digest: '', mint: shop.otherMint, amount: '1000', time: 1 });
  await attempt.add('end', { state: 'paid', id: 'id', amount: '1000', fee: '1' });

  const wallet = await stage.start({ journal });
  const { purchases, unclaimed } = await wallet.books();
  assert.deepEqual([...purchases, ...unclaimed].map(({ ticket }) => ticket), [reference, reference]);
  await wallet.host.close();
});

test('no entry is written for a wallet that would not work, and each fault is named', async () => {
  const closed = await listen(() => {});
  closed.close();
  const stranger = await stage.newKey('stranger');
  const refused = (changes, ...patterns) => assert.rejects(run(command, ['entry', ...flags(changes)]), ({ code, stdout, stderr }) => {
    assert.deepEqual([code, stdout, stderr.match(/^ {2}/gm)?.length], [1, '', patterns.length], stderr);
    patterns.forEach((pattern) => assert.match(stderr, pattern));
    return true;
  });

  await refused({ key: till.file }, /--key: this is an owner's key/);
  await refused({ node: new URL(closed.url).origin }, /--node: /);
  await refused(
    {
      key: stranger.file, wallet: small.address, journal: join(stranger.file, 'journal'), api: stage.listing('web', '/v1/dear'),
      seller: [stage.listing('down', closed.url), stage.listing('moved', others.moved.url), stage.listing('shop', '/mcp', stranger.address)],
    },
    /--key: \w+ has no settled session/, /--wallet: \w+ has no TUSD/, /cannot start: ENOTDIR/, /--seller down at .*ECONNREFUSED/, /--seller moved at .*redirects/,
    /--seller shop: \w+ has no entry for TUSD/, /--api web at .*asks for up to 0\.010001 TUSD/,
  );
});

test("an owner's key is refused", async () => {
  await assert.rejects(readConfig(flags({ key: owner.file })), /an owner's key/);
  await assert.rejects(run(command, flags({ key: till.file })), { code: 1, stdout: '', stderr: /an owner's key/ });
});

test('a wrong flag is named', async () => {
  const payee = till.signer.address;
  const wrong = [
    ['wallet', undefined], ['wallet', 'nobody'], ['key', join(net.directory, 'none')], ['max-price', '0.01'], ['max-price', '1e3 TUSD'], ['max-price', '1 GOLD'],
    ['seller', 'shop'], ['seller', `a__b,${shop.url},${payee}`], ['seller', `wallet,${shop.url},${payee}`], ['seller', `shop,http://shop.example/,${payee}`],
    ['seller', `shop,${shop.url},nobody`], ['seller', Array(2).fill(`shop,${shop.url},${payee}`)], ['api', `web,${shop.url}?key=1,${payee}`], ['api', `web,http://shop.example/,${payee}`],
    ['journal', 'relative'], ['wait', '0'], ['wait', 'soon'], ['part-size', '999'], ['part-size', '9000001'], ['part-size', 'all'],
  ];
  for (const [flag, value] of wrong) await assert.rejects(readConfig(flags({ [flag]: value })), new RegExp(`^Error: --${flag}\\b`), `--${flag} ${value}`);

  await assert.rejects(readConfig(flags({ api: `web,shop.example/v1,${payee}` })), /--api: .*begin with https:/);
  await assert.rejects(readConfig(flags({ node: 'localhost:8080' })), /--node: .*begin with https:/);
  await assert.rejects(readConfig(flags({ 'max-price': '0,05 TUSD' })), /--max-price: .*such as "0\.05 TUSD"$/);
  await assert.rejects(run(command, ['entry', '--format', 'yaml', ...flags()]), { stderr: /--format: write json or codex/ });
});

test('without the SDK the package loads, and the command says what to install', async () => {
  const modules = join(net.directory, 'bare/node_modules');
  const copy = join(modules, '@phantom-paradox/x402');
  mkdirSync(copy, { recursive: true });
  for (const name of ['dist', 'package.json']) cpSync(path(`../packages/x402/${name}`), join(copy, name), { recursive: true });
  for (const name of ['@phantom-paradox/client', '@phantom-paradox/core', '@x402']) symlinkSync(path(`../node_modules/${name}`), join(modules, name));

  await run(join(copy, 'dist/index.js'), []);
  await assert.rejects(run(join(copy, 'dist/wallet/main.js'), flags()), { code: 1, stderr: /run `npm install @modelcontextprotocol\/server@2 / });
});
