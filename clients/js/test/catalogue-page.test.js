// The pages of a node with a catalogue, in headless Chromium on a phone's screen and behind a path prefix.
//   SHOTS=DIR   keeps pictures of them, for a phone and a desktop, light and dark
import assert from 'node:assert/strict';
import { test } from 'node:test';

import { addWallet } from './ghost.js';
import { deadline } from './network.js';
import { startProxy } from './proxy.js';
import { domain, freePort, series, until, withShop } from './studio.js';

const [phone, desktop] = [{ width: 390, height: 664 }, { width: 1200, height: 800 }];
const terms = 'A new owner pays the game 5 % of the price to use it.';
const changed = /The issuer changed this item's picture or description on \d+ \w{3} \d{4}/;

async function keepPictures (page, name) {
  for (const [size, colorScheme] of [[desktop, 'dark'], [desktop, 'light'], [phone, 'dark'], [phone, 'light']]) {
    await page.setViewportSize(size);
    await page.emulateMedia({ colorScheme });
    await page.screenshot({ path: `${process.env.SHOTS}/${name}-${size.width}-${colorScheme}.png`, fullPage: true });
  }
}

/** Gives a wallet a phone of its own, and connects it. */
async function onPhone ({ browser, base, faults }, { file, signer }, walletOptions) {
  const page = await browser.newPage({ viewport: phone });
  page.setDefaultTimeout(deadline);
  page.on('pageerror', (error) => faults.push(String(error)));
  page.on('request', (request) => request.url().startsWith(`${base}/`) || faults.push(request.url()));
  await addWallet(page, file, walletOptions);

  const person = {
    page, signer,
    go: (path) => page.goto(base + path),
    tab: (name) => page.getByRole('tab', { name }).click(),
    follow: (name) => page.getByRole('link', { name }).first().click(),
    texts: (selector) => page.locator(selector).allTextContents(),
    sees: (selector, hasText) => page.locator(selector, { hasText }).first().waitFor()
      .catch(async () => assert.fail(`want ${hasText} in ${selector}, got ${await page.innerText('body')}`)),
    async press (name) {
      await page.locator('#signing').waitFor({ state: 'hidden' });
      await page.getByRole('button', { name, exact: true }).click();
    },
    seesPicture: (selector) => page.locator(`${selector} img`).first().evaluate((image) => {
      image.scrollIntoView();
      return image.decode();
    }),
    async fits (name) {
      assert.equal(await page.evaluate(() => document.documentElement.scrollWidth), phone.width, `the width of ${name}`);
      if (process.env.SHOTS) await keepPictures(page, name);
    },
  };
  await person.go('/wallet');
  await person.press('Ghost');
  await person.sees('#balances', 'TUSD');
  return person;
}

async function buyBesideACopy ({ buyer }) {
  await buyer.go('/market');
  await buyer.sees('#kinds li:first-child', /Bronze Tankard\s+studio.example\s+6 offers from 0.1 TUSD/);
  await buyer.seesPicture('#kinds');
  await buyer.fits('market');
  await buyer.follow('Other items');
  await buyer.sees('#asks li:only-child:not(:has(img, .domain))', /cup-dragon-1\s+issued by .*not listed here[^]*The seller writes: studio.example/);
  await buyer.fits('others');

  await buyer.page.fill('.find input', domain);
  await buyer.press('Show');
  await buyer.sees('#kinds li', 'Dragon Sword');
  await buyer.page.fill('.find input', 'dragon sword');
  await buyer.press('Show');
  await buyer.sees('#kinds li:only-child', '2 offers from 6 TUSD');
  await buyer.follow('Dragon Sword');
  await buyer.sees('section:has(#asks) > .terms', terms);
  assert.deepEqual(await buyer.texts('#asks :is(.terms, .origin)'), [], 'what the rows of a kind repeat');
  assert.deepEqual(await buyer.texts('#asks .num b'), ['6 TUSD', '6.6 TUSD']);
  await buyer.fits('kind');
  await buyer.follow('Dragon Sword');
  await buyer.sees('#asks li:last-child', terms);
  await buyer.fits('item');

  await buyer.follow('Buy');
  await buyer.sees('#deal-asks li', /Dragon Sword cup-dragon-1studio.example.*Terms: A new owner/);
  await buyer.sees('#deal-title', /^Buy Dragon Sword$/);
  await buyer.seesPicture('#deal');
  await buyer.fits('buy');
  await buyer.press('Buy for 6 TUSD');
  await buyer.sees('#deal', 'It is yours.');
  await buyer.sees('#own li:has(img) .domain', domain);
}

async function searchInTheWallet ({ buyer, seller }) {
  await buyer.go('/wallet');
  await buyer.tab('Market');
  await buyer.sees('#asks .caution + li', /cup-moon-1.*only to you/);
  await seller.tab('Market');
  await seller.sees('#asks .caution + li', /cup-dragon-1.*not listed here.*The seller writes: studio.example/);

  await buyer.page.fill('#search [name=name]', 'dragon cup');
  await buyer.press('Search');
  await buyer.sees('#asks li:first-child:nth-last-child(3)', 'Dragon Sword cup-dragon-2');
  await buyer.sees('#kinds li:only-child', '1 offer for 6.6 TUSD');
  await buyer.seesPicture('#kinds');
  await buyer.fits('wallet-market');
  await buyer.press('Buy for 0.05 TUSD');
  await buyer.sees('#own li:not(:has(img, .domain))', /cup-dragon-1issued by .*not listed here/);
}

async function offerForLong ({ net, client, seller }) {
  await seller.sees('#open-offers summary', /^7 open offers$/);
  assert.deepEqual(await seller.texts('#intents button:not(.copy)'), [], 'the offers outside the folded line');

  const item = `${seller.signer.address}/cup-frost-1`;
  await seller.page.selectOption('#sell [name=item]', item);
  await seller.page.fill('#sell [name=amount]', '2');
  await seller.page.selectOption('#sell [name=lifetime]', (await seller.texts('#sell [name=lifetime] option')).at(-1));
  await seller.press('Offer');
  await seller.sees('#open-offers summary', /^8 open offers$/);
  const [{ ask }] = await client.asks({ item });
  assert.equal(Number(ask.expires - ask.created), net.file.maxAge.ask);
  await seller.fits('seller');
  await seller.page.click('#open-offers summary');
  await seller.sees('#open-offers li:has(button)', 'Offer cup-frost-1');

  await seller.go(`/wallet/${seller.signer.address}`);
  await seller.sees('#open-offers', '8 open offers');
  await seller.fits('account');
  await seller.follow(domain);
  await seller.sees('.showcase', seller.signer.address);
  await seller.fits('studio');
}

async function swapDuringAnAuction ({ client, base, publish, buyer, seller: { signer } }) {
  const item = `${signer.address}/cup-ember-1`;
  const lot = await client.openLot({ signer, item, mint: 'TUSD', least: '1', duration: 3600, page: `${base}/wallet` });
  await buyer.page.goto(lot.link);
  await buyer.sees('#bid', terms);
  await buyer.page.fill('#bid [name=amount]', '3');
  await buyer.press('Sign the bid');
  await buyer.sees('#made-bids li:has(img):not(:has(.changed))', '3 TUSD for Ember Bowl cup-ember-1');

  const name = `كأس <b>${'W'.repeat(50)}`;
  await publish({ 'cup-ember-': { name, image: 'cup-bronze-.png' }, 'cup-bronze-': { terms } });
  await buyer.sees('#made-bids li', changed);
  await buyer.sees('#made-bids bdi', name);
  await buyer.page.goto(lot.link);
  await buyer.sees('#bid', changed);
  await buyer.fits('auction');
  await buyer.go('/market');
  await buyer.fits('long-name');
}

/** Has another wallet buy an offer, and returns when that has settled. */
async function snatch ({ client, rival }, ask) {
  await client.waitFor(await client.buy({ signer: rival.signer, ask, mint: 'TUSD', amount: '0.02' }), 'settled', until());
}

/** Lets the rival win between the buyer's signature and its arrival at the node. */
const loseNextPurchase = (stage, ask) => stage.buyer.page.route('**/api/intents', async (route) => {
  await snatch(stage, ask);
  await route.continue();
}, { times: 1 });

async function loseARaceAndBuyTheNext (stage) {
  const { client, buyer, rival, studio } = stage;
  await stage.stock(studio, Array.from({ length: 7 }, (_, n) => ({ item: `cup-dragon-1${n}`, amount: '0.02' })));
  const kind = `/catalogue/${studio.signer.address}?kind=cup-dragon-`;
  const shown = (list) => buyer.page.locator(`${list} li[data-id]`, { hasText: 'from the studio' }).first().getAttribute('data-id');

  await buyer.go(kind);
  await buyer.follow('Buy');
  const first = await shown('#deal-asks');
  const { intent: { item } } = await client.status(first);

  // While the node's answers do not show the rival's sale as final, the signed purchase could still settle.
  await buyer.page.route(`**/api/intents/${first}*`, async (route) => {
    const json = await (await route.fetch()).json();
    await route.fulfill({ json: json.state === 'settled' ? { ...json, state: 'accepted' } : json });
  });
  await loseNextPurchase(stage, first);
  await buyer.press('Buy for 0.02 TUSD');
  await buyer.sees('#notice-text', /^The offer of .*cup-dragon.* is no longer open.$/);
  await client.ask({ signer: rival.signer, item, mint: 'TUSD', amount: '0.019', reference: crypto.randomUUID() });
  await buyer.page.reload();
  await buyer.sees('#deal-text', /can still go through|next offer/);
  assert.deepEqual(await buyer.texts('#deal-asks button'), [], 'the buttons while the first purchase can settle');

  await buyer.page.unrouteAll({ behavior: 'wait' });
  await buyer.sees('#deal-text', 'It has been sold. You paid nothing. Here is the next offer');
  await buyer.sees('#deal-asks', /from the studio.*Terms: A new owner/);
  await buyer.fits('missed');
  await buyer.press('Buy for 0.02 TUSD');
  await buyer.sees('#deal-text', /^It is yours.$/);
  const paidLink = `/wallet${new URL(buyer.page.url()).hash}`;

  await buyer.go(kind);
  assert.deepEqual((await buyer.texts('#asks .sale')).slice(0, 2), ['resale', 'from the studio']);
  await buyer.fits('resale');
  await buyer.follow('Buy');
  await buyer.sees('#deal-asks', /Total.*the issuer's terms can add to this total/);

  await buyer.go(paidLink); // A buyer who came by a link shops on below it.
  await buyer.tab('Market');
  const second = await shown('#asks');
  await loseNextPurchase(stage, second);
  await buyer.page.click(`#asks [data-id=${second}] button`);
  await buyer.sees('#asks li:first-child', 'is no longer on offer. You paid nothing. Here is the next offer');
  await buyer.sees('#asks li:nth-child(2) button', 'Buy for 0.02 TUSD');
  await buyer.fits('missed-in-list');
  assert.equal((await client.asks({ from: studio.signer.address, name: 'cup-dragon-1' })).length, 4, 'the offers that are left');
}

async function sellBesideACopy ({ buyer, studio }) {
  const choices = (await buyer.texts('#sell option')).filter((text) => text.startsWith('cup-dragon-1 ')).sort();
  assert.match(choices.join(), /^cup-dragon-1 \(not listed here, issued by .*\),cup-dragon-1 \(studio.example\): Dragon Sword$/);

  const item = `${studio.signer.address}/cup-dragon-1`;
  await buyer.page.selectOption('#sell [name=item]', item);
  await buyer.sees('#sell .preview', /studio.example.*6 offers from 0.019 TUSD.*Terms: A new owner/);
  await buyer.seesPicture('#sell');
  await buyer.fits('sell');
}

async function loseARaceAfterADeposit (stage) {
  const buyer = await onPhone(stage, await stage.net.fundedWallet('newcomer', 0.001), { prompt () {} });
  const { id } = (await stage.client.asks({ from: stage.studio.signer.address, name: 'cup-dragon-1' }))[0];

  await buyer.go(`/wallet#buy:${id}`);
  await loseNextPurchase({ ...stage, buyer }, id);
  await buyer.page.locator('#deal-asks button', { hasText: 'Deposit' }).click();
  await buyer.sees('#deal-text', 'Here is the next offer');
  assert.match((await buyer.texts('#deal-text')).join(), /Your deposit of .* went into your balance/);
}

async function readChangedTerms ({ buyer, studio }) {
  for (const path of ['/item/', '/wallet#item:']) {
    await buyer.go(`${path}${studio.signer.address}/cup-bronze-1`);
    await buyer.sees('.changed', "The issuer changed this item's terms on");
    assert.doesNotMatch((await buyer.texts(':is(#asks, #deal) .changed')).join(), changed);
  }
}

async function buyWithoutACard ({ buyer, seller }) {
  await buyer.page.route('**/api/cards?*', () => {}); // The request is never answered.
  await buyer.go(`/item/${seller.signer.address}/cup-bronze-1`);
  await buyer.follow('Buy');
  await buyer.press('Buy for 0.1 TUSD');
  await buyer.sees('#deal', 'It is yours.');
  await buyer.page.unrouteAll();
}

async function openACopyOfThePage ({ base, buyer, faults }) {
  await buyer.go('/market');
  const body = (await (await fetch(`${base}/wallet`)).text()).replace('name="nodes" content=""', `name="nodes" content="${base}"`);
  await buyer.page.route(`${base}/copy`, (route) => route.fulfill({ contentType: 'text/html', body }));
  await buyer.go('/copy');
  await buyer.tab('Market');
  await buyer.sees('#asks li', /cup-bronze-2issued by/);

  const loaded = await buyer.page.evaluate(() => performance.getEntriesByType('resource').map(({ name }) => name));
  faults.push(...loaded.filter((address) => /api\/(cards|catalogues)|market\?/.test(address)));
}

/** Sells an item at a fixed price, and returns when that has settled. */
async function sell ({ client }, seller, buyer, terms) {
  const ask = await client.ask({ signer: seller.signer, mint: 'TUSD', ...terms, reference: crypto.randomUUID() });
  const buy = await client.buy({ signer: buyer.signer, ask: ask.id, mint: 'TUSD', amount: terms.amount });
  await client.waitFor(buy, 'settled', until());
}

/** Has the page of receipts check that of a settled intent. */
async function checkReceipt ({ base, buyer, client }, id) {
  const { accepted } = await client.waitFor(id, 'settled', until());
  const buffer = Buffer.from(await (await fetch(`${base}/api/rounds/${accepted.height}/proof/${id}`)).text());
  await buyer.go('/receipt');
  await buyer.page.waitForSelector('#file:enabled');
  await buyer.page.setInputFiles('#file', { name: 'receipt.json', mimeType: 'application/json', buffer });
  return accepted.height;
}

async function seeWhoGetsWhat (stage) {
  const { buyer, client, rival, studio } = stage;
  const item = `${studio.signer.address}/cup-moon-9`;
  const shares = { [rival.signer.address]: '2%' };
  await client.openEntry({ signer: studio.signer, mint: 'GEM' }, until()); // A royalty needs an entry in each mint.
  for (const options = until(); (await client.wallet(studio.signer.address, options)).entries.length < 2;);
  const issued = await client.issue({ signer: studio.signer, item: 'cup-moon-9', royalty: '5%' });
  await client.waitFor(issued, 'settled', until());
  await sell(stage, studio, buyer, { item, amount: '4' });
  await sell(stage, buyer, studio, { item, amount: '7' });
  await buyer.go(`/catalogue/${studio.signer.address}?kind=cup-moon-`);
  await sell(stage, studio, buyer, { item, amount: '5.5' });
  await buyer.sees('#prices figcaption', 'The last 3 sales'); // The page has followed the sale.

  await client.ask({ signer: buyer.signer, item, mint: 'TUSD', amount: '10', shares, reference: crypto.randomUUID() });
  await buyer.sees('#prices', /Last price5.5 TUSD[^]*Lowest offer10 TUSD/);
  await buyer.sees('#asks li', /the seller gets 9.3 TUSD.*the issuer gets a royalty of 0.5 TUSD[^]*a royalty of 5 %/);
  const widths = await buyer.page.locator('#prices circle').evaluateAll((all) => all.map((dot) => dot.getBBox().width));
  assert.deepEqual(widths.map(Math.round), [8, 8, 8], 'the drawn points of the chart');
  await buyer.fits('prices');
  await buyer.go(`/item/${item}`);
  await buyer.sees('#royalty', '5 % of each resale');
  await buyer.fits('royalty');

  const [offer] = await client.asks({ item });
  const bought = await client.buy({ signer: studio.signer, ask: offer.id, mint: 'TUSD', amount: '10' });
  await checkReceipt(stage, bought.id);
  await buyer.sees('#payees', new RegExp(`Seller ${buyer.signer.address}9.3 TUSD`));
  await buyer.sees('#payees', new RegExp(`Royalty to the issuer ${studio.signer.address}0.5 TUSD`));
  await buyer.sees('#payees', new RegExp(`Share to ${rival.signer.address}0.2 TUSD`));
  await buyer.fits('receipt-of-a-sale');

  const order = { signer: buyer.signer, to: studio.signer.address, mint: 'TUSD', amount: '10', shares };
  const paid = await client.pay({ ...order, reference: 'order 1' });
  const height = await checkReceipt(stage, paid.id);
  await buyer.sees('#payees', `Payee ${studio.signer.address}9.8 TUSD`);
  await buyer.sees('#payees', `Share to ${rival.signer.address}0.2 TUSDTogether10 TUSD`);
  await buyer.fits('receipt-of-a-split');

  const pages = {
    takings: [`/catalogue/${studio.signer.address}`, '#takings', /Royalties earned0.85 TUSD/],
    division: [`/intent/${bought.id}`, '#division', /Together 10 TUSD/],
    split: [`/round/${height}`, '#intents', /paid 10 TUSD to \S+ and 1 other/],
    royalties: [`/wallet/${studio.signer.address}`, '#history', /as a royalty on a sale of .*cup-moon-9/],
  };
  for (const [name, [path, selector, text]] of Object.entries(pages)) {
    await buyer.go(path);
    await buyer.sees(selector, text);
    await buyer.fits(name);
  }
}

test('a player finds, buys and bids on pictured items beside a copy', { timeout: 5 * deadline }, () => withShop(async (shop) => {
  const { net, studio } = shop;
  const [player, stranger] = [await net.fundedWallet('player', 100), await net.fundedWallet('stranger', 1)];
  const port = await freePort();
  const base = `http://127.0.0.1:${port}/paradox`;
  await net.paradox('config', 'set', '--home', `${net.directory}/shop`, 'join.wallet', `${base}/wallet`);
  await shop.publish({ 'cup-dragon-': { name: 'Dragon Sword', terms }, 'cup-ember-': { terms } });
  await Promise.all([
    shop.stock(studio, [...series('cup-bronze-', 6, 0.1), ...series('cup-dragon-', 2, 6), { item: 'cup-frost-1' }, { item: 'cup-ember-1' }]),
    shop.stock(stranger, [{ item: 'cup-dragon-1', amount: '0.05', memo: domain }, { item: 'cup-moon-1', amount: '0.01', to: player.signer.address }]),
  ]);

  shop.defer((await startProxy(net.directory, port, shop.host)).stop);
  const stage = { ...shop, rival: stranger, base, faults: [] };
  stage.buyer = await onPhone(stage, player);
  stage.seller = await onPhone(stage, studio);

  const steps = [
    buyBesideACopy, searchInTheWallet, offerForLong, swapDuringAnAuction, readChangedTerms, buyWithoutACard, openACopyOfThePage,
    loseARaceAndBuyTheNext, sellBesideACopy, loseARaceAfterADeposit, seeWhoGetsWhat,
  ];
  for (const step of steps) await step(stage);
  assert.deepEqual(stage.faults, [], 'errors of the pages, and requests that they must not make');
}));
