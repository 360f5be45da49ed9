// What the game's page and the wallet page's auctions tell their users, in Chromium, on one network with the default window.
import assert from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';

import { keyBytes } from '@phantom-paradox/core';

import { addWallet } from '../ghost.js';
import { deadline } from '../network.js';
import { botOf, openGame } from './bots.js';
import { openBrowser, press, sees, shoot } from './players.js';
import { folderOf, picture } from './shelves.js';
import { until } from './stage.js';

const patience = Number(process.env.PATIENCE ?? deadline / 2);

const rowOf = (page, name) => page.locator('#cups li', { hasText: name });
const cupNames = (page) => page.locator('#cups li').evaluateAll((rows) => rows.map((row) => /[a-z-]+-\d+/.exec(row.innerText)?.[0]));

/** Opens the game as one of a browser's players, who has not joined yet. */
async function visit({ game, context }, number) {
  const page = await context.newPage();
  await page.goto(`${game.url}/?player=${number}`);
  return page;
}

/** Makes the network settle, which a new item does at once. */
async function settle({ client, studio }) {
  await client.waitFor(await client.issue({ signer: studio, item: `marker${Date.now()}` }), 'settled');
}

/** Buys an offer with a bot, and returns the item. */
async function buyWith(bot, isWanted) {
  const offer = await until(async () => (await bot.client.asks({ issuer: bot.config.studio })).find(({ ask }) => isWanted(ask)));
  await bot.buy(offer);
  return offer.ask.item;
}

/** Notes each button that takes clicks in the moment in which it takes the place of another. */
function watchPlaces(page, panel) {
  return page.evaluate((selector) => {
    const layout = () => [...document.querySelectorAll(`${selector} button`)].map((button) => {
      const { x, y, width, height } = button.getBoundingClientRect();
      const row = button.closest('li');
      return { button, x, y, width, height, action: `${row.dataset.id ?? row.querySelector('small')?.textContent} ${button.textContent}` };
    });
    const covers = (a, b) => a.x < b.x + b.width && b.x < a.x + a.width && a.y < b.y + b.height && b.y < a.y + a.height;

    let before = layout();
    window.traps = [];
    new MutationObserver(() => {
      const after = layout();
      const traps = after.filter((now) => !now.button.disabled && !now.button.hasAttribute('data-held') && before.some((old) => old.action !== now.action && covers(old, now)));
      window.traps.push(...traps.map(({ action }) => action));
      before = after;
    }).observe(document.querySelector(selector), { childList: true, subtree: true });
  }, panel);
}

async function startingBalance(stage) {
  const { game, ann, ben } = stage;
  for (const page of [ann, ben]) {
    await press(page, 'Play for');

    const cancels = async () => (await game.outbox.list()).map(({ reference }) => reference).filter((name) => name.startsWith('cancel'));
    await until(async () => (await cancels()).length > 0 || parseFloat(await page.innerText('#balance')) > 0);
    assert.deepEqual(await cancels(), [], 'the cancels of gifts');
  }
  assert.match(game.output(), /lagging: .* waits for an entry/);
}

async function decidingRound({ ann, ben }) {
  for (const score of ['You 0 : 0', 'You 1 : 0']) {
    await sees(ann, score);
    await sees(ben, score === 'You 0 : 0' ? score : 'You 0 : 1');
    await Promise.all([press(ann, 'paper'), press(ben, 'rock')]);
  }
  await sees(ben, 'Your rock met paper, which makes it 0 : 2. You lost the match.');
  await sees(ann, /You won the match! You get 1\.998 TUSD and cup\./i);
}

async function buyCups({ game, ann }) {
  for (let count = 1; count <= 3; count++) {
    const buy = ann.locator('#offers li', { hasText: 'axe-' }).getByRole('button');
    const offer = await buy.getAttribute('value');
    await buy.click();
    await ann.locator(`#offers [value="${offer}"]`).waitFor({ state: 'detached' });
  }
  await settle(game);
}

async function doubleClick({ game, ann }) {
  await until(async () => (await ann.locator('#cups').getByRole('button', { name: 'Use' }).count()) === 4);
  const names = await cupNames(ann);
  const auction = rowOf(ann, names[1]).getByRole('button', { name: 'Auction' });
  const label = await auction.innerText();

  await watchPlaces(ann, '#cups');
  await auction.click();
  await sees(ann, 'Then press Sell here.');
  await shoot(ann, 'own-auction');

  assert.deepEqual(await cupNames(ann), names, 'the order of the rows');
  assert.deepEqual(await ann.evaluate(() => window.traps), [], 'the buttons that a second click would reach');
  assert.equal(label, 'Auction from 0.5 TUSD');
  assert.deepEqual(game.state().auctions.map(({ item }) => item.split('/')[1]), [names[1]]);
}

async function endAuction({ game, ann, ben, cat }) {
  const [{ id, item, link }] = game.state().auctions;
  await press(ben, 'Bid 0.5');
  await sees(ann, 'Best bid: 0.5 TUSD');
  await assert.rejects(cat.post('endAuction', { id }), /Only its seller/);

  await press(ann, 'End the auction');
  const end = await ann.evaluate((time) => new Date(time).toLocaleTimeString(), 1000 * Number(game.client.readLot(link).expires));
  await sees(ann, `You ended the auction of Axe, and keep the cup. Its bids stand until ${end}.`);
  await sees(ben, `Your bid of 0.5 TUSD stands until ${end}`);
  await assert.rejects(cat.post('bid', { id, amount: '1000000' }), /has ended/);

  // The cup can be auctioned again.
  await rowOf(ann, item.split('/')[1]).getByRole('button', { name: 'Auction from' }).click();
  await cat.bid(await until(async () => (await cat.view()).auctions[0]));
  await sees(ann, 'Best bid: 0.5 TUSD');
}

async function outbid(stage) {
  const { game, ben, cat } = stage;
  await press(ben, 'Bid 1 TUSD');
  await sees(ben, 'Your bid: 1 TUSD');
  const { news, auctions: [auction] } = await cat.view();
  assert.equal(news, 'You were outbid on Axe: the best bid is now 1 TUSD.');

  // For this page, the auction has ended.
  const late = await stage.context.newPage();
  await late.route('**/view', async (route) => {
    const json = await (await route.fetch()).json();
    await route.fulfill({ json: { ...json, auctions: json.auctions.map((listed) => ({ ...listed, ends: 0 })) } });
  });
  await late.goto(`${game.url}/?player=2`);
  const end = await late.evaluate((time) => new Date(time).toLocaleTimeString(), auction.expires);
  await sees(late, `The seller has until ${end} to sell. Otherwise you pay nothing.`);
  await late.unrouteAll({ behavior: 'ignoreErrors' });
  await late.close();

  await cat.bid(auction);
  await sees(ben, 'You were outbid. Best bid: 1.5 TUSD');
}

async function soldElsewhere({ game, ben, cat, dan }) {
  const item = await buyWith(cat, (ask) => ask.item.includes('/shield-'));
  const name = item.split('/')[1];
  await settle(game);
  await cat.client.ask({ signer: cat.signer, item, mint: 'TUSD', amount: '0.2', reference: item });
  await cat.auction(item);

  await rowOf(ben, name).getByRole('button', { name: 'Bid 0.5' }).click();
  await rowOf(ben, name).getByText('Your bid').waitFor();
  await buyWith(dan, (ask) => ask.item === item && ask.from === cat.address);

  const closed = 'The auction of Shield is closed: the cup was sold elsewhere.';
  await sees(ben, `${closed} You pay nothing for your bid.`);
  assert.equal(await rowOf(ben, name).count(), 0);
  assert.equal((await cat.view()).news, closed);
}

async function cashOut({ game, ann }) {
  await settle(game);
  const balance = await ann.innerText('#balance');
  await ann.route('**/checkCashOut', () => {}, { times: 1 });
  await Promise.all([ann.waitForRequest('**/checkCashOut'), press(ann, 'Cash out')]);
  await ann.reload();
  await sees(ann, 'Cashing out has stopped, and your money is still in the game.');

  await press(ann, 'Cash out');
  await sees(ann, `Being cashed out ${balance}`);
  await until(async () => (await game.client.wallet(await ann.innerText('#address'))).entries[0].requested > 0n);
  await settle(game);
  await sees(ann, `You cashed out ${balance} to your own account.`);
  assert.equal(await ann.innerText('#news'), '', 'the message of the last match');
  assert.equal(await ann.innerText('#stopped'), '', 'the message of the first try');
}

async function outages({ ben }) {
  const staleNotes = () => ben.locator('.stale:visible').evaluateAll((notes) => notes.map(({ id }) => id.replace('stale-', '')).join(' '));

  for (const [requests, want] of [['**/view', 'table cups netting'], ['**/api/**', 'balance cups offers tokens']]) {
    await ben.route(requests, (route) => route.abort());
    await sees(ben, 'Not live.');
    await until(async () => (await staleNotes()) === want).catch(async () => assert.equal(await staleNotes(), want));
    await shoot(ben, `outage-${want.split(' ')[0]}`);
    await ben.unroute(requests);
    await until(async () => (await staleNotes()) === '');
  }
}

/** Opens the wallet page with a bot's key. */
async function walletPageOf({ game, context }, bot, seed) {
  const file = join(game.data, `bot${seed}.json`);
  writeFileSync(file, JSON.stringify([...new Uint8Array(32).fill(seed), ...keyBytes(bot.address)]));

  const page = await context.newPage();
  await addWallet(page, file);
  await page.goto(`${game.config.nodes[0]}/wallet`);
  await press(page, 'Ghost');
  await page.getByRole('tab', { name: 'Bids' }).click();
  return page;
}

async function walletAuctions(stage) {
  const { game, cat, dan } = stage;
  const items = [await buyWith(dan, (ask) => ask.item.includes('/dragon-sword-')), await buyWith(dan, (ask) => ask.item.includes('/shield-'))];
  await settle(game);
  const page = await walletPageOf(stage, dan, 4);

  // After one bid is removed, the next one's buttons take its place.
  const bids = [];
  for (const item of items) bids.push(await cat.client.bid({ signer: cat.signer, item, mint: 'TUSD', amount: '1' }));
  await page.fill('#take [name=links]', bids.map(({ link }) => link).join('\n'));
  await page.getByRole('button', { name: 'Add', exact: true }).click();
  await until(async () => (await page.locator('#lots li', { hasText: 'Open, ends' }).count()) === 2);
  await watchPlaces(page, '#lots');
  await page.getByRole('button', { name: 'Remove' }).first().click();
  await until(async () => (await page.locator('#lots li').count()) === 1);
  assert.deepEqual(await page.evaluate(() => window.traps), [], 'the buttons that a second click would reach');

  for (const item of items) {
    await page.selectOption('#lot [name=item]', item);
    await page.fill('#lot [name=least]', '2');
    await press(page, 'Open the auction');
    await until(async () => (await page.getByRole('button', { name: 'End the auction' }).count()) === items.indexOf(item) + 1);
  }
  await sees(page, 'The auction is open from 2 TUSD.');

  await page.locator('#lots li', { hasText: 'Shield' }).getByRole('button', { name: 'End the auction' }).click();
  await page.reload();
  await page.getByRole('tab', { name: 'Bids' }).click();
  await sees(page, /You ended the auction of .*their bids stand until/);

  await dan.client.acceptBid({ signer: dan.signer, bid: bids[0] });
  await sees(page, 'It is closed, because you no longer own the item.');
}

test("the game's page says what it knows", { timeout: 5 * deadline }, async (t) => {
  const card = (name, price) => JSON.stringify({ name, price });
  const game = await openGame(t, {
    PICTURES: folderOf(t, { 'axe-.json': card('Axe', '0.1'), 'shield-.json': card('Shield', '0.3'), 'Dragon Sword-.json': card('Dragon Sword', '4'), 'cup-.png': picture }),
    SHELF: '3',
    AUCTION: '500',
    NODE_OPTIONS: `--import=${new URL('lagging.js', import.meta.url)}`,
  });
  const context = await (await openBrowser(t)).newContext({ viewport: { width: 960, height: 1400 } });
  const errors = [];
  context.setDefaultTimeout(patience);
  context.on('weberror', (error) => errors.push(error.error().message));

  const stage = { game, context, cat: await botOf(game, 3), dan: await botOf(game, 4) };
  const [ann, ben] = [await visit(stage, 1), await visit(stage, 2)];
  Object.assign(stage, { ann, ben });

  await t.test('a visitor reads that cashing out without SOL needs a match', () => sees(ann, 'To cash out without SOL, you must first play a match.'));
  await t.test("the link to the market says that its practice wallet is not the game's", () => sees(ann, /market's practice wallet is not the one that you play with/));

  for (const page of [ann, ben]) await press(page, 'Join with a practice wallet');
  await sees(ann, 'Axe');
  await t.test('the shelf sells a card whose file has a space in its name', () => sees(ann, /dragon-sword-\d/));
  await t.test('a new player reads of the gift', () => sees(ann, 'comes with a gift of 10 TUSD'));
  await t.test('the page is one script', async () => {
    const loaded = await ann.evaluate(() => performance.getEntriesByType('resource').map(({ name }) => name));
    assert.deepEqual(loaded.filter((name) => name.endsWith('.js')), [`${game.url}/app.js`]);
  });
  await t.test('a gift is not cancelled for an entry that is about to count', () => startingBalance(stage));
  await t.test('both players see the deciding round', () => decidingRound(stage));

  await buyCups(stage);
  await t.test('an auction names its price first, and moves no other action under the pointer', () => doubleClick(stage));
  await t.test('a seller ends an auction, and its bidder reads how long the bid stands', () => endAuction(stage));
  await t.test('a bidder reads that it was outbid, and until when the seller can sell', () => outbid(stage));
  await t.test('an auction closes when its cup is sold elsewhere', () => soldElsewhere(stage));
  await t.test('a cash-out says that a reload has stopped it, and names its amount', () => cashOut(stage));
  await t.test('each figure says when it is not live', () => outages(stage));
  await t.test("the wallet page's auctions can be ended, and move no action under the pointer", () => walletAuctions(stage));
  assert.deepEqual(errors, []);
});
