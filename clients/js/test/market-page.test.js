// The market, an item's page, and trading in the wallet page, in headless Chromium.
//   SHOTS=DIR   keeps pictures of them
import assert from 'node:assert/strict';
import { readFile } from 'node:fs/promises';
import { test } from 'node:test';

import { createMemoryStore, createParadoxClient } from '@phantom-paradox/client';
import { chromium } from 'playwright-core';

import { addWallet } from './ghost.js';
import { deadline, startNetwork } from './network.js';

const [phone, desktop] = [{ width: 390, height: 664 }, { width: 1100, height: 800 }];
const until = () => ({ signal: AbortSignal.timeout(deadline) });

/** Gives a funded wallet a phone of its own, and connects it. */
async function newTrader ({ net, client, browser, faults }, name) {
  const { file, signer } = await net.fundedWallet(name, 100);
  while (!((await client.wallet(signer.address, until())).entries[0]?.balance > 0n));

  const page = await browser.newPage({ viewport: phone, permissions: ['clipboard-read', 'clipboard-write'] });
  page.setDefaultTimeout(deadline);
  page.on('pageerror', (error) => faults.push(String(error)));
  page.on('request', (request) => request.url().startsWith(net.nodes[0]) || faults.push(request.url()));
  await addWallet(page, file);

  const row = (selector, hasText) => page.locator(selector, { hasText }).first();
  const trader = {
    file, signer, page, row,
    go: (path) => page.goto(net.nodes[0] + path),
    tab: (label) => page.getByRole('tab', { name: label }).click(),
    follow: (label) => page.getByRole('link', { name: label }).first().click(),
    sees: (selector, text) => row(selector, text).waitFor().catch(async () => assert.fail(`want ${text} in ${selector}, got ${await page.locator(`.dock, ${selector.split(' ')[0]}`).allInnerTexts()}`)),
    async press (label, within = page) {
      await page.locator('#signing').waitFor({ state: 'hidden' });
      await within.getByRole('button', { name: label, exact: true }).click();
    },
    async onAnotherDevice (link) {
      await page.goto(`${net.nodes[0]}/market`);
      await page.evaluate(() => localStorage.clear());
      await page.goto(link);
      await trader.sees('#deal', 'To take the bid, connect the wallet');
      await trader.press('Ghost');
    },
    answersPrompt: (nth, answer) => page.evaluate(([at, said]) => {
      const sign = window.ghostSign;
      const refuse = () => (said === 'never' ? new Promise(() => { window.prompted = true; }) : Promise.reject(new Error(said)));
      let prompts = 0;
      window.ghostSign = (bytes) => (++prompts === at ? refuse() : sign(bytes));
    }, [nth, answer]),
    async copy (within) {
      await trader.press('Copy link', within);
      return page.evaluate(() => navigator.clipboard.readText());
    },
    async fits (picture) {
      assert.equal(await page.evaluate(() => document.documentElement.scrollWidth), phone.width, `the width of ${picture}`);
      for (const size of process.env.SHOTS ? [desktop, phone] : []) {
        await page.setViewportSize(size);
        await page.screenshot({ path: `${process.env.SHOTS}/${picture}-${size.width}.png`, fullPage: true });
      }
    },
  };
  await page.route('**/network.json', async (route) => {
    if (await page.locator('#no-wallet').isVisible()) faults.push('the page asks for a wallet while it loads');
    await route.continue();
  }, { times: 1 });
  await trader.go('/wallet');
  await trader.press('Ghost');
  return trader;
}

async function issueAndOffer ({ net, client, ann }) {
  // A client refuses an ask beside a cheaper one, unless its node does not list that yet.
  const fetch = async (url, init) => (url.includes('/api/asks') ? Response.json({ asks: [] }) : globalThis.fetch(url, init));
  const unaware = createParadoxClient({ nodes: net.nodes, network: net.file, store: createMemoryStore(), fetch });

  await ann.tab('Market');
  await ann.page.fill('#issue input', '<b>my sword');
  await ann.press('Issue');
  await ann.sees('#mistake', 'A name has 1 to 64');
  await ann.page.fill('#issue input', 'Sword');
  await ann.press('Issue');

  await ann.page.selectOption('#sell [name=item]', `${ann.signer.address}/Sword`);
  await ann.page.fill('#sell [name=amount]', '1');
  await ann.press('Offer');
  await ann.press('Change price', ann.row('#own li', 'for sale for 1 TUSD'));
  await ann.page.fill('#reprice input', '2');
  await ann.answersPrompt(2, 'the user said no');
  await ann.press('Change it');
  await ann.sees('#notice', 'The old offer has ended');

  await ann.press('Sell', ann.row('#own li', 'Sword'));
  await ann.page.fill('#sell [name=amount]', '7');
  await ann.press('Offer');
  await ann.sees('#own li', 'for sale for 7 TUSD');

  // The list shows the lowest price, and its Cancel ends all.
  const item = `${ann.signer.address}/Sword`;
  await unaware.ask({ signer: ann.signer, item, mint: 'TUSD', amount: '9', reference: crypto.randomUUID() });
  await ann.sees('#intents li', '9 TUSD');
  await ann.press('Cancel', ann.row('#own li', 'for sale for 7 TUSD'));
  await ann.press('Sell', ann.row('#own li', 'Sword'));

  // A new offer first cancels a cheaper one. If it gets no further, the page must not say that nothing was sent.
  for (const amount of ['1.2', '1.3']) await unaware.ask({ signer: ann.signer, item, mint: 'TUSD', amount, reference: crypto.randomUUID() });
  await ann.page.fill('#sell [name=amount]', '2');
  await ann.answersPrompt(3, 'the device is locked');
  await ann.press('Offer');
  for (const part of ['offer for 1.2 TUSD was sent.', 'offer for 1.3 TUSD was sent.', 'Your wallet did not sign the rest.', 'the device is locked']) {
    await ann.sees('#notice', part);
  }

  await unaware.ask({ signer: ann.signer, item, mint: 'TUSD', amount: '1.4', reference: crypto.randomUUID() });
  await ann.answersPrompt(2, 'never');
  await ann.press('Offer');
  await ann.page.waitForFunction(() => window.prompted);
  await ann.page.getByRole('button', { name: 'Stop waiting' }).click();
  await ann.sees('#notice', 'Stopped. The cancel of your offer for 1.4 TUSD was sent.');

  // One button cancels two offers, and the person declines the second.
  for (const amount of ['11', '12']) {
    await unaware.ask({ signer: ann.signer, item, mint: 'TUSD', amount, reference: crypto.randomUUID() });
    await ann.sees('#intents li', `${amount} TUSD`);
  }
  await ann.answersPrompt(2, 'the user said no');
  await ann.press('Cancel', ann.row('#own li', 'for sale for 11 TUSD'));
  await ann.sees('#notice', /A cancel was sent for: .*11 TUSD.* Your wallet did not sign the rest/);
  await ann.press('Cancel', ann.row('#own li', 'for sale for 12 TUSD'));
  await ann.press('Sell', ann.row('#own li', 'Sword'));

  await unaware.ask({ signer: ann.signer, item, mint: 'TUSD', amount: '1.5', reference: crypto.randomUUID() });
  await ann.page.fill('#sell [name=amount]', '2');
  await ann.sees('#sell', 'This replaces your offer for 1.5 TUSD');
  await ann.press('Offer');
  await ann.press('Change price', ann.row('#own li', 'for sale for 2 TUSD'));
  await ann.page.fill('#reprice input', '20');
  await ann.fits('reprice');
  await ann.press('Change it');
  await ann.sees('#own li', 'for sale for 20 TUSD');
  assert.deepEqual((await client.asks({ name: 'sword' })).map(({ ask }) => ask.amount), [20_000_000n]);
}

async function search ({ net, client, ann, bob, cat }) {
  const names = [...Array.from({ length: 10 }, (_, n) => `gem-${n + 1}`), 'W'.repeat(64)];
  const issued = await Promise.all(names.map((item) => client.issue({ signer: cat.signer, item })));
  for (const [n, item] of issued.entries()) {
    await client.waitFor(item, 'settled', until());
    await client.ask({ signer: cat.signer, item, mint: 'TUSD', amount: `${n + 1}`, lifetime: 3 * 3600, reference: crypto.randomUUID() });
  }
  await net.paradox('wallet', 'deposit', '3', 'GEM', '--key', cat.file, '--yes');
  while ((await client.wallet(cat.signer.address, until())).entries.filter((entry) => entry.balance > 0n).length < 2);
  await client.ask({ signer: cat.signer, item: net.file.mints[1].mint, quantity: '3', mint: 'TUSD', amount: '1', reference: crypto.randomUUID() });
  const unitPrice = '0.333334 TUSD per GEM';

  await bob.tab('Market');
  await bob.sees('#asks li:first-child', /gem-1issued by .* ends in 3 h/);
  await bob.press('Next page');
  await bob.sees('#asks li:nth-child(2):last-child', 'Sword');
  await bob.fits('wallet-market');
  await bob.press('Previous page');
  await bob.sees('#asks li:last-child', 'gem-10');
  await bob.page.fill('#search [name=name]', 'GEM-1');
  await bob.page.selectOption('#search [name=order]', 'Highest price');
  await bob.sees('#asks li:first-child:nth-last-child(2)', 'gem-10');
  await bob.page.fill('#search [name=issuer]', ann.signer.address);
  await bob.press('Search');
  await bob.sees('#asks', 'No offer matches');
  await bob.page.selectOption('#search [name=goods]', 'Token swaps');
  await bob.sees('#asks li:only-child', unitPrice);

  await bob.go('/market');
  assert.deepEqual(await bob.page.locator('#asks b a').allTextContents(), [...names, 'Sword']);
  await bob.sees('#asks li', 'ends in 3 h');
  await bob.fits('market');
  await bob.page.getByLabel('Name').fill('"><img src=x>');
  await bob.press('Search');
  await bob.sees('#asks', 'No offer matches');
  assert.equal(await bob.page.getByLabel('Name').inputValue(), '"><img src=x>');
  await bob.follow('Token swaps');
  await bob.sees('#asks li:only-child', unitPrice);
  await bob.fits('swaps');
}

async function buy ({ net, client, ann, bob, cat }) {
  const item = `${ann.signer.address}/Sword`;
  await bob.go('/market?name=sword');
  await bob.follow('Sword');
  await bob.sees('#owner', ann.signer.address);
  await bob.fits('item');
  await bob.follow('Buy');
  await bob.sees('#deal-facts', ann.signer.address);
  await bob.sees('#deal', 'Your balance here100 TUSD');
  await bob.fits('buy');
  await bob.press('Buy for 20 TUSD');
  await bob.sees('#deal', 'It is yours.');
  await bob.fits('bought');

  await cat.go(`/item/${item}`);
  await cat.sees('#owner', bob.signer.address);
  await cat.fits('item-sold');
  const { items, confirmedItems } = await client.wallet(bob.signer.address);
  if (!net.file.params.slice_ms) {
    assert.deepEqual([items, confirmedItems], [[item], undefined]);
    await cat.sees('#owners', '20 TUSD');
    return;
  }

  assert.deepEqual([items, confirmedItems], [[], [item]]);
  assert.match(await net.paradox('items', bob.signer.address, '--node', net.nodes[0]), /Sword .* its purchase is confirmed/);
  await ann.sees('#own li:not(:has(button))', 'the sale is confirmed');
  await bob.sees('#intents .steps', /^pendingconfirmedacceptedsettled$/);
  await cat.page.goto(await bob.row('#intents a').getAttribute('href'));
  assert.deepEqual(await cat.page.locator('.steps .done').allTextContents(), ['pending', 'confirmed']);
  await cat.fits('intent');
}

/** Signs a bid in the form that is open, and returns its row. */
async function bid (trader, amount) {
  await trader.sees('#balances', 'TUSD');
  await trader.page.fill('#bid [name=amount]', amount);
  await trader.press('Sign the bid');
  await trader.sees('#made-bids li', new RegExp(`^${amount} TUSD.*Open`));
  return trader.row('#made-bids li', new RegExp(`^${amount} TUSD`));
}

/** Begins a lower bid, and stops once the node has the old one's withdrawal but has not told its status. */
async function stopWhileWithdrawing (bidder, issuer) {
  await bidder.go(`/item/${issuer.signer.address}/Sword`);
  await bidder.follow(/^Bid$/);
  await bidder.sees('#balances', 'TUSD');
  await bidder.page.fill('#bid [name=amount]', '24');

  let cancel;
  const isAwaited = new Promise((resolve) => bidder.page.route('**/api/intents**', async (route) => {
    if (route.request().method() !== 'POST') return cancel && route.request().url().includes(cancel) ? resolve() : route.continue();

    const response = await route.fetch();
    cancel = (await response.json()).results[0].id;
    return route.fulfill({ response });
  }));
  await bidder.press('Sign the bid');
  await isAwaited;
  await bidder.page.getByRole('button', { name: 'Stop waiting' }).click();
  await bidder.sees('#notice', 'What you had already signed may still go through.');
  await bidder.page.unrouteAll();
}

async function bidOnItem ({ ann, bob, cat }) {
  const bidAndSend = async (amount) => {
    await cat.go(`/item/${ann.signer.address}/Sword`);
    await cat.follow(/^Bid$/);
    await cat.sees('#deal-text', 'you must send them the link');
    const link = await cat.copy(await bid(cat, amount));
    await bob.page.goto(`${link}.`);
    await bob.sees('#lots li', `${amount} TUSD for Sword`);
    return link;
  };

  await cat.onAnotherDevice(await bidAndSend('30'));
  await cat.press('Withdraw', cat.row('#made-bids li', '30 TUSD'));
  await bob.sees('#lots li', /30 TUSD.*Over/);

  await bidAndSend('26');
  await stopWhileWithdrawing(cat, ann);
  await bob.sees('#lots li', /26 TUSD.*Over/);

  await bidAndSend('28');
  await bidAndSend('25');
  await bob.sees('#lots li', /28 TUSD.*Over/);
  await bob.page.reload();
  await bob.tab('Bids');
  await bob.sees('#lots li', /25 TUSD.*Open/);
  await bob.fits('direct-bid');
  await bob.press('Sell for 25 TUSD');
  await cat.page.reload();
  await cat.tab('Bids');
  await cat.sees('#made-bids li', /25 TUSD.*Won/);
  await cat.sees('#own li:has(button)', 'Sword');
}

/** A newcomer has neither a wallet nor an entry for the token that it buys. */
async function swap ({ net, browser }) {
  const page = await browser.newPage({ viewport: phone });
  page.setDefaultTimeout(deadline);
  await page.goto(`${net.nodes[0]}/market?goods=tokens`);
  await page.getByRole('link', { name: 'Buy 3 GEM' }).click();
  await page.getByRole('button', { name: 'Practice wallet' }).click();
  await page.getByRole('button', { name: 'Get test money' }).click();
  await page.locator('#balances .big', { hasText: /^1,000$/ }).waitFor();
  for (const name of ['Open an account for GEM', 'Buy for 1 TUSD']) {
    await page.locator('#deal button', { hasText: name }).waitFor();
    await page.locator('#signing').waitFor({ state: 'hidden' });
    await page.getByRole('button', { name }).click();
  }
  await page.locator('#balances .tile', { hasText: /3GEM/ }).waitFor();
  await page.close();
}

async function auction (stage) {
  const { client, ann, bob, cat } = stage;
  const funds = async ({ signer }) => (await client.wallet(signer.address)).entries.map((e) => e.confirmed ?? e.spendable)[0];
  const before = [await funds(ann), await funds(bob)];
  await client.ask({ signer: cat.signer, item: `${ann.signer.address}/Sword`, mint: 'TUSD', amount: '2', reference: crypto.randomUUID() });
  await cat.page.selectOption('#lot [name=item]', `${ann.signer.address}/Sword`);
  await cat.page.fill('#lot [name=least]', '5');
  await cat.page.fill('#lot [name=step]', '1');
  await cat.page.selectOption('#lot [name=duration]', '1 min');
  await cat.press('Open the auction');
  await cat.sees('#lots li', 'Auction of Sword');
  assert.deepEqual(await client.asks({ name: 'sword' }), [], 'the offers beside the auction');
  await cat.page.reload();
  await cat.tab('Bids');
  const lot = await cat.copy(cat.row('#lots li', 'Auction of Sword'));

  await Promise.all([ann, bob].map(({ page }) => page.goto(lot)));
  await ann.page.fill('#bid [name=amount]', '6.5');
  await ann.press('Sign the bid');
  await ann.press('Use “6”');
  await ann.fits('lot');
  const [lower, higher] = await Promise.all([bid(ann, '6'), bid(bob, '8')]);

  const link = await ann.copy(lower);
  await cat.page.fill('#take [name=links]', `${link.replace('6000000', '9000000')} Ann wrote: my bid is ${link}.`);
  await cat.press('Add');
  await cat.sees('#notice', '1 of 2 bids were not added');
  const [download] = await Promise.all([bob.page.waitForEvent('download'), bob.press('Save file', higher)]);
  const file = { name: download.suggestedFilename(), mimeType: 'text/plain', buffer: await readFile(await download.path()) };
  await cat.page.setInputFiles('#take [name=files]', [file, file]);
  await cat.sees('#lots li', '8 TUSD from');
  await bob.fits('bids');
  await swap(stage); // while the auction runs

  await cat.page.reload();
  await cat.tab('Bids');
  await cat.sees('#lots', 'Close and sell');
  assert.equal(await cat.page.locator('#lots .on-lot').count(), 2, 'the bids after a reload');
  await cat.sees('#lots', 'The best bid is 8 TUSD');
  await cat.sees('#lots', 'was damaged');
  await cat.fits('auction');
  await cat.press('Close and sell');
  await bob.sees('#made-bids li', /^8 TUSD.*Won/);
  await ann.sees('#made-bids li', /^6 TUSD.*Over/);
  await bob.sees('#own li:has(button)', 'Sword');
  assert.deepEqual([before[0] - await funds(ann), before[1] - await funds(bob)], [0n, 8_008_000n], 'what the loser and the winner paid');

  await cat.page.reload();
  await cat.tab('Bids');
  await cat.sees('#lots li:not(:has(button))', /Sold Sword to .* for 8 TUSD/);

  // A device that knows only the loser's bid sells nothing more.
  await cat.onAnotherDevice(link);
  await cat.sees('#lots li:not(:has(button))', 'you no longer own the item');
  assert.equal(await funds(ann), before[0], 'the funds of the loser');
}

async function trade (t, flags) {
  const net = await startNetwork([...flags, '--members', '1', '--observers', '0']);
  t.after(net.stop);
  const args = ['--disable-gpu', '--no-first-run', '--disable-background-networking', '--no-proxy-server'];
  const browser = await chromium.launch({ executablePath: process.env.CHROMIUM ?? '/usr/bin/chromium', timeout: deadline, args });
  t.after(() => browser.close());

  const stage = { net, browser, faults: [], client: createParadoxClient({ nodes: net.nodes, network: net.file, store: createMemoryStore() }) };
  for (const name of ['ann', 'bob', 'cat']) stage[name] = await newTrader(stage, name);
  for (const step of [issueAndOffer, search, buy, bidOnItem, auction]) await step(stage);
  assert.deepEqual(stage.faults, [], 'errors of the pages, and requests that left the node');
}

// The two wait for the ends of their auctions at the same time.
test('three people issue, offer, find, buy and auction an item', { timeout: 5 * deadline, concurrency: true }, (t) => Promise.all([
  t.test('without a window', (sub) => trade(sub, [])),
  t.test('with a window', (sub) => trade(sub, ['--window', '1m'])),
]));
