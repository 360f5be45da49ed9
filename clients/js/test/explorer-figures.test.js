// The explorer's figures and words, against sums and expectations of the tests' own. The tests share a network of one
// member, whose window stays open until a test settles it.
//   SEED=N      draws other settlements
//   SHOTS=DIR   keeps pictures of the pages
import assert from 'node:assert/strict';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { after, before, test } from 'node:test';

import { createBudgetIntent, createKeypairSigner, feeOf, keyBytes, signIntent } from '@phantom-paradox/core';

import { textCases } from '../packages/core/test/verdictfiles.js';
import { startExplorer } from './explorer.js';
import { until as poll } from './game/stage.js';
import { addWallet } from './ghost.js';
import { deadline } from './network.js';

/** @typedef {{ from: string, to: string, symbol: string, amount: bigint }} Transfer */
/** @typedef {Record<string, { owed: bigint, moved: bigint }>} Sums */

const bounded = { timeout: 3 * deadline };
const until = () => ({ signal: AbortSignal.timeout(deadline) });
const keyOf = (/** @type {number} */ seed) => createKeypairSigner(new Uint8Array(32).fill(seed));
const dateOf = (/** @type {number} */ time) =>
  new Date(1000 * time).toUTCString().replace(/^\w+, 0?(.*) (\S+) GMT$/, '$1, $2 UTC');
const [operator, agent] = [keyOf(9), keyOf(10)];

/** @type {Awaited<ReturnType<typeof startExplorer>>} */
let world;
let node = '';
let serial = 0;

/** @type {any[]} */
let wallets = [];

/** The sums of all heights so far. @type {Sums} */
const totals = {};

const mintOf = (/** @type {string} */ symbol) => /** @type {any} */ (world.client.network.mints.find((m) => m.symbol === symbol));
const api = async (/** @type {string} */ path) => (await fetch(node + path, until())).json();

/** Closes the window, which a new item does, and returns the height once it has settled. */
async function settle () {
  const item = await world.client.issue({ signer: wallets[0], item: `marker${serial++}` });
  return Number((await world.client.waitFor(item, 'settled', until())).accepted.height);
}

before(async () => {
  world = await startExplorer(['--members', '1', '--observers', '0', '--window', '90s']);
  [node] = world.net.nodes;

  wallets = await Promise.all(['ann', 'ben', 'cat', 'dan'].map(async (name) => {
    const { file, signer } = await world.net.fundedWallet(name, 500);
    await world.net.paradox('wallet', 'deposit', '500', 'GEM', '--key', file, '--yes');
    await poll(async () => (await world.client.wallet(signer.address, until())).entries.filter((e) => e.balance > 0n).length === 2);
    return signer;
  }));
}, bounded);

after(() => world?.stop(), bounded);

/**
 * Declares a test whose tabs are closed after it, and whose scripts must not fail.
 * @param {string} name
 * @param {(t: import('node:test').TestContext) => Promise<void>} body
 */
const browserTest = (name, body) => test(name, bounded, async (t) => {
  t.after(world.closeTabs);
  await body(t);
  assert.deepEqual(world.faults.splice(0), []);
});

/**
 * Returns the transfers of a price: its amount, and its fee.
 * @type {(from: any, to: any, symbol: string, amount: bigint) => Transfer[]}
 */
const withFee = (from, to, symbol, amount) => [
  { from: from.address, to: to.address, symbol, amount },
  { from: from.address, to: 'the fee account', symbol, amount: feeOf(world.client.network, amount) },
];

/** @type {(from: any, to: any, symbol: string, amount: bigint, more?: object) => Promise<{ id: string, transfers: Transfer[] }>} */
async function pay (from, to, symbol, amount, more) {
  const sent = await world.client.pay({ signer: from, to: to.address, mint: symbol, amount, reference: `pay ${serial++}`, ...more });
  await world.client.waitFor(sent, 'confirmed', until());
  return { id: sent.id, transfers: withFee(from, to, symbol, amount) };
}

/**
 * Sells GEM for TUSD.
 * @type {(seller: any, buyer: any, quantity: bigint, price: bigint) => Promise<{ id: string, transfers: Transfer[] }>}
 */
async function sell (seller, buyer, quantity, price) {
  const terms = { mint: 'TUSD', amount: price };
  const ask = await world.client.ask({ signer: seller, item: mintOf('GEM').mint, quantity, reference: `ask ${serial++}`, ...terms });
  await world.client.waitFor(await world.client.buy({ signer: buyer, ask: ask.id, ...terms }), 'confirmed', until());
  const goods = { from: seller.address, to: buyer.address, symbol: 'GEM', amount: quantity };
  return { id: ask.id, transfers: [...withFee(buyer, seller, 'TUSD', price), goods] };
}

/**
 * Returns base units in a mint's own unit.
 * @type {(amount: bigint, symbol: string) => number}
 */
const inUnits = (amount, symbol) => Number(amount) / 10 ** mintOf(symbol).decimals;

/**
 * Settles some payments, and compares what each page says of them with sums of its own.
 * @param {{ transfers: Transfer[] }[]} payments
 */
async function settleAndCompare (payments) {
  const height = await settle();
  const transfers = payments.flatMap((payment) => payment.transfers);
  const [heights, own, front] = [await world.open(`${node}/rounds`), await world.open(`${node}/round/${height}`), await world.open(node)];
  const served = await (await fetch(`${node}/rounds`, until())).text();
  await heights.page.waitForSelector(`#rounds [data-key="${height}"] .bar`);
  await front.sees('#netting-summary', `Height ${height} has ${payments.length} payment`);

  for (const [symbol, ofMint] of Map.groupBy(transfers, (transfer) => transfer.symbol)) {
    /** @type {Record<string, bigint>} */
    const changes = {};
    for (const { from, to, amount } of ofMint) {
      changes[from] = (changes[from] ?? 0n) - amount;
      changes[to] = (changes[to] ?? 0n) + amount;
    }
    const owed = ofMint.reduce((sum, { amount }) => sum + amount, 0n);
    const moved = Object.values(changes).reduce((sum, change) => (change > 0n ? sum + change : sum), 0n);
    const [o, m, s] = [owed, moved, owed - moved].map((amount) => inUnits(amount, symbol));
    const percent = Number((1000n * (owed - moved)) / owed) / 10 || (owed > moved ? '<0.1' : 0);

    const brief = `${s} of ${o} ${symbol} (${percent} %)`;
    assert.ok(served.includes(brief.replace('<', '&lt;')), `Heights without scripts lacks ${brief}`);
    await heights.sees(`#rounds [data-key="${height}"]`, brief);
    await own.sees('figcaption', `${symbol}: ${o} owed, ${m} moved, ${s} saved (${percent} %)`);
    const drawn = `${o} ${symbol} owed, ${m} ${symbol} moved, ${s} ${symbol} saved (${percent} %)`;
    await own.page.waitForSelector(`.narrow svg[aria-label="${drawn}"]`);
    await front.page.locator('#netting-mints button', { hasText: brief }).click();
    await front.page.waitForSelector(`#netting img[src^="api/rounds/${height}/"][src*="${mintOf(symbol).mint}"]`);

    totals[symbol] = { owed: (totals[symbol]?.owed ?? 0n) + owed, moved: (totals[symbol]?.moved ?? 0n) + moved };
  }

  for (const [symbol, { owed, moved }] of Object.entries(totals)) {
    const text = await front.page.innerText(`#savings [data-key="${mintOf(symbol).mint}"]`);
    const shown = /^([\d.]+) \w+\s+saved of ([\d.]+) owed/.exec(text.replaceAll(',', ''))?.slice(1).map(Number);
    const isRounded = [owed - moved, owed].every((want, k) => Math.abs(Number(shown?.[k]) - inUnits(want, symbol)) <= 0.0051);
    assert.ok(isRounded, `got ${text}, want ${inUnits(owed - moved, symbol)} saved of ${inUnits(owed, symbol)}`);
  }
  return { height, heights, own, front };
}

browserTest('the front page has every mint of a height, and draws the one that netted', async () => {
  const [ann, ben] = wallets;
  const payments = [await pay(ann, ben, 'TUSD', 1_000_000n), await pay(ann, ben, 'GEM', 100n), await pay(ben, ann, 'GEM', 90n)];
  const { heights, own } = await settleAndCompare(payments);

  const { sees, isReadable } = await world.open(node);
  await sees('#netting-summary', '3 payments in 2 tokens');
  await sees('#netting-mints [aria-pressed=true]', /^saved 180 of 19\d GEM/);
  await Promise.all([isReadable('front-mints'), heights.isReadable('heights'), own.isReadable('height')]);
});

browserTest('what was saved stays saved while payments settle alone', async () => {
  const [ann, ben] = wallets;
  await settleAndCompare([await pay(ann, ben, 'TUSD', 5_000_000n), await pay(ben, ann, 'TUSD', 3_000_000n)]);

  for (const alone of [() => pay(ann, ben, 'TUSD', 200_000_000n), () => sell(ben, ann, 48n, 100_000_000n)]) {
    const { front } = await settleAndCompare([await alone()]);
    assert.deepEqual(await front.page.locator('#savings .big').allInnerTexts(), ['6 TUSD', '180 GEM']);
  }
});

browserTest('every page has the sums of drawn settlements with two mints, fees and sales', async (t) => {
  let state = Number(process.env.SEED ?? 1) % 2 ** 31 || 1;
  t.diagnostic(`seed ${state}`);
  const below = (/** @type {number} */ n) => (state = (state * 48271) % (2 ** 31 - 1)) % n;

  for (let height = 0; height < 3; height++) {
    const payments = [];
    for (let k = 0; k < 8; k++) {
      const first = below(3);
      const [from, to] = [wallets[first], wallets[(first + 1 + below(2)) % 3]];
      const [price, gems] = [BigInt(1 + below(4_000_000)), BigInt(1 + below(15))];
      const kinds = [() => pay(from, to, 'TUSD', price), () => pay(from, to, 'GEM', gems), () => sell(from, to, gems, price)];
      payments.push(await kinds[k % 3]());
    }
    await settleAndCompare(payments);
    await world.closeTabs();
  }
});

browserTest('a payment is marked in its own mint, also beyond the first page of intents', async () => {
  const [ann, ben, cat] = wallets;
  await Promise.all(Array.from({ length: 60 }, () => pay(ann, ben, 'TUSD', 1000n)));
  await pay(ann, ben, 'GEM', 50n);
  const { id } = await pay(cat, ann, 'GEM', 1n);
  await settle();

  const { page, sees, isReadable } = await world.open(`${node}/intent/${id}`);
  await page.click('dd a[href*="/round/"]');
  await sees('#marked', new RegExp(`${cat.address.slice(0, 6)}.* paid 1 GEM to ${ann.address.slice(0, 6)}`));
  assert.match(await page.locator('figcaption').first().innerText(), /^GEM/);
  assert.deepEqual(await page.$$eval('figure', (all) => all.map((f) => f.querySelectorAll('.narrow [data-marked]').length)), [1, 0]);
  await isReadable('marked');
});

/** Opens the page that checks receipts. `check` gives it a file, and returns the verdict's element. */
async function openChecker () {
  const tab = await world.open(`${node}/receipt`);
  await tab.page.waitForSelector('#file:enabled');
  const check = async (/** @type {string} */ name, /** @type {Buffer} */ buffer) => {
    await tab.page.setInputFiles('#file', { name, mimeType: 'application/json', buffer });
    await tab.sees('#verdict p', name);
    return tab.page.locator('#verdict');
  };
  return { ...tab, check };
}

browserTest('the checker gives the verdicts of the command', async () => {
  const { page, check } = await openChecker();
  for (const [network, cases] of Map.groupBy(textCases, (c) => c.network)) {
    await page.reload();
    await page.setInputFiles('#network', { name: 'own.json', mimeType: 'application/json', buffer: Buffer.from(network) });
    await page.locator('#trusted', { hasText: 'own.json' }).waitFor();

    for (const [k, { name, now, file, valid }] of cases.entries()) {
      await page.clock.setFixedTime(1000 * Math.max(0, now));
      assert.equal(await (await check(`file-${k}.json`, file)).getAttribute('class'), valid ? 'banner healthy' : 'banner unhealthy', name);
    }
  }
});

browserTest('a receipt from a history shows who paid whom how much', async () => {
  const [ann, ben] = wallets;
  await pay(ann, ben, 'TUSD', 2_500_000n, { memo: 'order: 7' });
  await settle();

  const history = await world.open(`${node}/wallet/${ann.address}`);
  const link = history.page.locator('#history tr', { hasText: 'order: 7' }).getByRole('link', { name: 'receipt' });
  const [download] = await Promise.all([history.page.waitForEvent('download'), link.click()]);
  const saved = readFileSync(await download.path());

  const { page, check, isReadable } = await openChecker();
  await check('receipt.json', saved);
  assert.deepEqual(await page.locator('#payment dd').allInnerTexts(), [ann.address, ben.address, '2.5 TUSD', '0.0025 TUSD', 'order: 7']);
  await isReadable('receipt-payment');

  const printed = await world.net.paradox('receipt', 'verify', await download.path(), '--network', join(world.net.home, 'network.json'));
  assert.match(printed, new RegExp(`${ann.address}[^]*${ben.address}[^]*2\\.5 TUSD`));

  const withoutPayee = Buffer.from(`${saved}`.replace(`"to":"${ben.address}",`, ''));
  assert.match(await (await check('cut.json', withoutPayee)).innerText(), /The field “to” is missing; every pay must have it\./);
});

browserTest('a standing session shows its terms, and its payments name its key', async () => {
  const [, ben, , dan] = wallets;
  const created = Math.floor(Date.now() / 1000);
  const terms = { from: dan.address, key: agent.address, mint: 'TUSD', maxVolume: '10', actions: ['pay'], period: 'month', payees: [ben.address] };
  const draft = createBudgetIntent(world.client.network, { ...terms, nonce: 1n, created: BigInt(created), ends: BigInt(created + 90 * 86_400) });
  const session = await world.client.send(await signIntent(world.client.network, dan, draft));
  await world.client.waitFor(session, 'confirmed', until());
  await settle();
  await pay(agent, ben, 'TUSD', 2_000_000n, { from: dan.address });

  const day = (/** @type {number} */ time) => dateOf(time).split(',')[0];
  const [payee, end] = [`can pay only ${ben.address.slice(0, 6)}`, day(created + 90 * 86_400)];
  const { page, sees, isReadable } = await world.open(`${node}/wallet/${dan.address}`);
  await sees('#sessions', new RegExp(`[78][.\\d]* TUSD left of 10[.\\d]* TUSD a month${payee}.*; renews \\d.*; until ${end}`));
  await sees('#history .signer', `signed by the session key ${agent.address.slice(0, 6)}`);
  await isReadable('standing-wallet');

  await page.click('#history .signer a');
  await sees('#entries', new RegExp(`This is a session key.*${dan.address.slice(0, 6)}`));
  assert.doesNotMatch(await page.innerText('main'), /mistyped/);

  await page.goto(`${node}/intent/${session.id}`);
  await sees('#grant', new RegExp(`${payee}[^]*TUSD a month[^]*counted from ${day(created)}[^]*${end}`));
  await isReadable('standing-intent');
});

browserTest('the receipt of a purchase has its seller and its goods, and the height counts it once', async () => {
  const [ann, ben] = wallets;
  await settle(); // An earlier test has left a payment in the window.
  await sell(ben, ann, 7n, 1_000_000n);
  await pay(ann, ben, 'GEM', 2n);
  const height = await settle();

  const { page, sees } = await world.open(`${node}/round/${height}`);
  await sees('.tiles', 'including 2 payments');
  const counts = await page.locator('.narrow text', { hasText: /^\d+ payment/ }).allTextContents();
  assert.deepEqual(counts, ['1 payment between 2 wallets, plus fees', '1 payment and the goods of 1 sale']);

  await page.locator('#intents li', { hasText: /bought 7 GEM from \S+ for 1 TUSD/ }).getByText('details').click();
  const receipt = await api(await page.locator('#receipt').evaluate((a) => a.pathname));
  const checker = await openChecker();
  await checker.check('purchase.json', Buffer.from(JSON.stringify(receipt)));
  await checker.sees('#purchase', `Seller${ben.address}Goods7 GEM`);
  await checker.isReadable('receipt-purchase');

  const altered = JSON.stringify(receipt).replace('"amount":"1000000"', '"amount":"2000000"');
  assert.match(await (await checker.check('altered.json', Buffer.from(altered))).innerText(), /It has been altered/);
});

browserTest('a history and Activity have a sentence for each row, and a history has one balance for each height', async () => {
  const [ann] = wallets;
  const { file, signer: eve } = await world.net.fundedWallet('eve', 100);
  const wallet = await world.open(`${node}/wallet`);
  await addWallet(wallet.page, file);
  await wallet.page.reload();
  await wallet.page.getByRole('button', { name: 'Ghost' }).click();
  await wallet.sees('#intents li', 'Deposited 100 TUSD');

  const link = new URLSearchParams({ amount: '5', memo: 'order 9', label: 'News” (official', 'spl-token': mintOf('TUSD').mint });
  await wallet.page.goto(`${node}/wallet#pay:${ann.address}?${`${link}`.replaceAll('+', '%20')}`);
  await wallet.page.waitForSelector('body[data-checkout=open]');
  await wallet.page.click('#checkout-pay');
  const { id } = await poll(async () => (await api(`/api/wallets/${eve.address}/history`)).unsettled?.find((x) => x.confirmed));
  await pay(ann, eve, 'TUSD', 3_000_000n, { memo: `refund ${'a'.repeat(52)}` });
  const height = await settle();

  await pay(ann, eve, 'TUSD', 1_000_000n, { memo: `refund ${id.slice('bafkrei'.length)}` });
  for (const maxVolume of [10_000_000n, 12_000_000n]) {
    const budget = { signer: eve, key: keyOf(11).address, mint: 'TUSD', maxVolume, period: 'day', payees: 'anyone', actions: ['pay'] };
    await world.client.waitFor(await world.client.setBudget(budget), 'confirmed', until());
    await settle();
  }

  const short = (/** @type {string} */ key) => `${key.slice(0, 6)}…${key.slice(-4)}`;
  const [shop, key] = [short(ann.address), short(keyOf(11).address)];
  const { page, sees, isReadable } = await world.open(`${node}/wallet/${eve.address}`);
  assert.deepEqual((await page.locator('#history .sentence').allInnerTexts()).sort(), [
    'Deposited 100 TUSD', `Gave ${key} a budget of 10 TUSD a day`, 'Opened a balance in TUSD', `Paid 5 TUSD to ${shop}`,
    `Raised the budget of ${key} to 12 TUSD a day`, `Received 3 TUSD from ${shop}`, `Received a refund of 1 TUSD from ${shop}`,
  ]);
  const balances = await page.locator('#history .balance', { hasText: new RegExp(`height ${height}$`) }).allInnerTexts();
  assert.deepEqual(balances, [`97.995 TUSD after height ${height}`]);
  await isReadable('history');

  await page.context().grantPermissions(['clipboard-read', 'clipboard-write']);
  await page.locator('#history tr', { hasText: 'Paid 5' }).getByRole('button', { name: 'Copy the address' }).click();
  await page.waitForFunction((want) => navigator.clipboard.readText().then((got) => got === want), ann.address);

  await page.goto(`${node}/intent/${id}`);
  await sees('#headline', `${short(eve.address)} paid 5 TUSD to ${shop}.`);
  await isReadable('intent');

  await wallet.page.goto(`${node}/wallet`);
  await wallet.sees('#intents li', `Paid 5 TUSD to “News official” (${shop})`);
  await wallet.sees('#intents li', 'Received a refund of 1 TUSD from “News official”');
  await wallet.isReadable('activity');
});

browserTest('the front page explains netting and the fee at once, and its heights stand still under the pointer', async () => {
  const { page, sees, isReadable } = await world.open(node);
  await sees('#intro', /That is called netting[^]*fee is 0\.1 % of each payment\. Of that fee, 50 % goes to the members/);
  const { y, height: size } = await page.locator('#example').boundingBox();
  assert.ok(y + size <= page.viewportSize().height, `got a picture that ends at ${y + size}, want it on the first screen`);

  await page.locator('#netting-heights button').nth(1).hover();
  const before = await page.locator('#netting-heights button').allInnerTexts();
  await pay(wallets[0], wallets[1], 'TUSD', 1000n);
  await sees('#netting-summary', `Height ${await settle()} has`);
  assert.deepEqual(await page.locator('#netting-heights button').allInnerTexts(), before);
  await isReadable('front');
});

browserTest('a search says what a number or an address is', async () => {
  const name = `marker${serial}`;
  const height = await settle();
  const { hash, members } = await api('/api/network');
  const { page, sees } = await world.open(node);
  const search = (/** @type {string} */ text) => page.goto(`${node}/find?q=${encodeURIComponent(text)}`);

  for (const text of ['0', '987654', '9'.repeat(30)]) {
    await search(text);
    await sees('.banner:has(#problem)', new RegExp(`knows no height “${text}”.*the newest is ${height}\\.`));
  }

  for (const [key, what] of [[mintOf('GEM').mint, 'the mint of GEM'], [members[0].key, 'member member1'], [hash, 'hash of this network']]) {
    await search(key);
    await sees('#known', what);
  }

  const item = `/item/${wallets[0].address}/${name}`;
  const pages = { [`Height ${height}`]: `/round/${height}`, member1: '/members', gem: `/wallet/${mintOf('GEM').mint}`, [name]: item };
  for (const [text, path] of Object.entries({ ...pages, [`https://other.example/prefix${item}`]: item })) {
    await search(text);
    assert.equal(page.url(), node + path, text);
  }

  await world.client.waitFor(await world.client.issue({ signer: wallets[1], item: name }), 'settled', until());
  await search(name);
  assert.equal(await page.locator('#found li', { hasText: 'issued by' }).count(), 2, 'the items that share a name');

  await search('bafkreiabc');
  assert.match(await page.innerText('#problem'), /^“bafkreiabc”/);
});

browserTest('an ask for tokens names them, and a phone breaks no short address', async () => {
  const { id } = await sell(wallets[1], wallets[2], 48n, 1_000_000n);
  await settle();

  const { page, sees } = await world.open(`${node}/intent/${id}`);
  await sees('#signed', /item\s*GEM \(\w+\)\s*quantity\s*48 GEM/);
  await sees('#headline', /^\S+ offered 48 GEM for 1 TUSD\.$/);
  await sees('dd:has(#receipt) a[href$="/network.json"]', 'the network file');

  await page.setViewportSize({ width: 320, height: 664 });
  for (const path of [`/intent/${id}`, `/wallet/${wallets[1].address}`, `/round/${(await api('/api/status')).height}`]) {
    await page.goto(node + path);
    const broken = await page.evaluate(() => [...document.querySelectorAll('h1, h1 *, main :is(a, span)')].flatMap((e) => [...e.childNodes]).flatMap((text) => {
      const found = /\w{6}…\w{4}/.exec(text.nodeValue ?? '');
      if (!found) return [];
      const range = new Range();
      range.setStart(text, found.index);
      range.setEnd(text, found.index + found[0].length);
      return range.getClientRects().length > 1 ? [found[0]] : [];
    }));
    assert.deepEqual(broken, [], path);
  }
});

browserTest('the front page and Members say when the old rate of a raised fee ends', async () => {
  const [front, members] = [await world.open(node), await world.open(`${node}/members`)];
  assert.equal(await front.page.locator('#fee-notice').count(), 0);

  await world.net.paradox('testnet', 'amend', '--home', world.net.home, '--fee-bps', '25', '--notice', '48h');
  const { time } = await poll(async () => (await api('/api/network').catch(() => ({}))).amendments?.at(-1));
  const end = dateOf(time + 48 * 3600);
  for (const { sees, isReadable } of [front, members]) {
    await sees('#fee-notice', new RegExp(`is now 0\\.25 %\\s+The lower old rate of 0\\.1 % ends on ${end}`));
    await isReadable('fee-notice');
  }
  const raised = 'Raised the fee from 0.1 % to 0.25 %. The old rate is valid for 2 days after the adoption.';
  await members.sees('#amendments', raised);
  await members.page.click('#amendments a');
  await members.sees('#adopted', raised);
  await members.sees('#intents', 'This height has no intents.');

  await world.net.paradox('testnet', 'amend', '--home', world.net.home, '--fee-bps', '15');
  await front.sees('#fee-notice', new RegExp(`^\\s*The fee is now 0\\.15 %\\s+The lower old rate of 0\\.1 % ends on ${end}`));
  await front.sees('#fee', '0.15 % of each payment');
});

/** Ends the node, and waits until the testnet has started it again. */
async function restart () {
  const { started } = await api('/api/status');
  world.signal('member1', 'SIGTERM');
  await poll(async () => (await api('/api/status').catch(() => ({}))).started > started);
}

browserTest("the operator's page has the present values, and says what a restart has done", async () => {
  await world.net.paradox('config', 'set', 'admin.operators', operator.address, '--home', join(world.net.home, 'nodes', 'member1'));
  await restart();

  const file = join(world.net.directory, 'operator.json');
  writeFileSync(file, JSON.stringify([...new Uint8Array(32).fill(9), ...keyBytes(operator.address)]));

  const { page, sees, isReadable } = await world.open(`${node}/operator`);
  const press = (/** @type {string} */ name) => page.getByRole('button', { name }).click();
  await addWallet(page, file);
  await page.reload();
  await press('Ghost');
  await page.selectOption('[name=level]', 'error');
  await press('Set the log level');
  await sees('#done', 'Done.');

  await page.reload();
  await press('Ghost');
  await sees('#settings', /Log level\s*error\s*History.*the data directory has \d+ MiB/);
  assert.equal(await page.inputValue('[name=level]'), 'error');
  await isReadable('operator');

  await page.fill('[name=address]', ' /ip4/127.0.0.1 ');
  const [request] = await Promise.all([page.waitForRequest('**/dial'), press('Connect to the peer')]);
  assert.deepEqual(request.postDataJSON(), { address: '/ip4/127.0.0.1' });
  await sees('#notice', 'looks like');

  await restart();
  await press('Set the log level');
  await sees('#notice', /^Your sign-in has ended.*Sign in again\./);
});
