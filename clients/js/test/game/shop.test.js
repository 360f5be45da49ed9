// What players see in the game's shop, and what happens when they want the same item.
import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';

import { createMemoryStore } from '@phantom-paradox/client';

import { sentenceFor } from '../../examples/game/page/errors.js';
import { readNodes } from '../../examples/game/page/nodes.js';
import { Shop } from '../../examples/game/page/shop.js';
import { binary, deadline } from '../network.js';
import { botOf, openGame } from './bots.js';
import { openBrowser, press, sees, shoot } from './players.js';
import { folderOf, picture, shelfOf, writeStock } from './shelves.js';
import { until } from './stage.js';

const mint = 'TUSD';
const lost = 'That one has just been sold or withdrawn. You paid nothing.';
const offerOf = (player, kind) => until(async () => (await player.offers()).find((offer) => offer.kind === kind));
const settled = ({ client, address }) => until(async () => (await client.wallet(address)).pending.length === 0);

// An arrow of 8 by 8 pixels.
const pixels = Buffer.from('iVBORw0KGgoAAAANSUhEUgAAAAgAAAAIAQAAAADsdIMmAAAAGElEQVR4nGPgZ2BmYGXgZBBgeMCQwLAAAAgwAhEgsZI+AAAAAElFTkSuQmCC', 'base64');

/** Returns the list to which each purchase that a player signs from now on is added. */
function recordPurchases(player) {
  const signed = [];
  player.onSign = (text) => signed.push(text);
  return signed;
}

async function rivals({ ann, ben }) {
  const offer = await offerOf(ann, 'arrow-');

  // Neither signature leaves before both exist.
  let signatures = 0;
  for (const player of [ann, ben]) player.onSign = () => ++signatures && until(() => signatures >= 2);
  const errors = await Promise.all([ann, ben].map((player) => player.buy(offer).catch((error) => error.message)));
  assert.deepEqual(errors.toSorted(), [lost, undefined]);

  const loser = errors[0] ? ann : ben;
  assert.deepEqual((await loser.client.wallet(loser.address)).pending, [], 'the lost purchase has ended');
  await assert.rejects(loser.buy(offer), { message: lost });
  assert.equal(signatures, 2);

  await loser.buy(await offerOf(loser, 'arrow-'));
  await settled(loser);
  assert.equal((await loser.balance()).funds, 9_899_900n);
}

/** Returns a player whose purchase is signed, and has not reached a node. */
async function cutOff(game, seed, afterReload = {}) {
  const store = createMemoryStore();
  const cut = (url, init) => (/\/api\/intents$/.test(url) ? Promise.reject(new TypeError('cut')) : fetch(url, init));
  const player = await botOf(game, seed, { store, fetch: cut });
  const signed = recordPurchases(player);

  const offers = await game.client.asks({ name: 'arrow' });
  for (const offer of offers.slice(0, 2)) await assert.rejects(player.buy({ ...offer, kind: 'arrow-' }), /may still go through/);
  assert.equal(signed.length, 1);
  return botOf(game, seed, { store, ...afterReload });
}

/** Returns a fetch with which the node refuses each intent while a function returns a code. */
function refusing(codeOf) {
  return async (url, init) => {
    if (!codeOf() || !/\/api\/intents$/.test(url)) return fetch(url, init);
    return Response.json({ results: [{ id: null, code: codeOf(), field: '', detail: 'not now' }] }, { status: 422 });
  };
}

async function changedTerms(browser, { game }) {
  const terms = 'For duels only.';
  writeFileSync(join(game.data, 'cards/crown.json'), JSON.stringify({ name: 'crown', terms }));
  writeFileSync(join(game.data, 'cards/sword-.json'), JSON.stringify({ name: 'Blunt Sword', terms }));
  writeFileSync(join(game.data, 'cards/arrow-.png'), picture);
  const flags = ['--domain=game.example', '--out=site', '--key=studio.json', '--home=testnet/you'];
  execFileSync(binary, ['catalogue', 'build', 'cards', ...flags], { cwd: game.data });

  const page = await browser.newPage();
  page.setDefaultTimeout(deadline / 2);
  await page.goto(game.url);
  await press(page, 'Join with a practice wallet');
  await sees(page, terms);

  const rows = await page.locator('#offers li').allInnerTexts();
  const notices = rows.map((row) => row.match(/(?<=The studio changed ).*(?= on )/g));
  assert.deepEqual(notices, [['this card'], ['the terms', 'this card'], ['the terms']], `${rows}`);
}

async function resale({ ann, ben }) {
  const { ask: { item } } = await offerOf(ann, 'sword-');
  await ann.buy(await offerOf(ann, 'sword-'));
  await settled(ann);

  await ann.client.ask({ signer: ann.signer, item, mint, amount: '5.9', reference: crypto.randomUUID() });
  const { ask, total } = await offerOf(ben, 'sword-');
  assert.deepEqual([ask.from, total], [ann.address, 5_905_900n]);
}

async function losesInBrowser(browser, { game, ben }, width) {
  const page = await browser.newPage({ viewport: { width, height: 800 } });
  page.setDefaultTimeout(deadline / 2);

  // A node that reads a folder names no domain.
  await page.route('**/api/cards?*', async (route) => {
    const { cards } = await (await fetch(route.request().url())).json();
    for (const { card } of cards) card.domain = 'studio.example';
    await route.fulfill({ json: { cards } });
  });
  await page.goto(game.url);
  await press(page, 'Join with a practice wallet');

  for (const text of ['From the studio', 'Resale', '5.9059 TUSD with the network', '<b>Not</b> for duels.', 'studio.example']) await sees(page, text);
  await page.waitForFunction(() => [...document.images].some((image) => getComputedStyle(image).imageRendering === 'pixelated'));

  // Ben buys the arrow while the player's account is being opened.
  const id = await page.getByRole('button', { name: 'Buy for 0.1 TUSD' }).getAttribute('value');
  await page.route('**/gift', async (route) => {
    await ben.buy((await game.client.asks()).find((offer) => offer.id === id));
    await route.continue();
  }, { times: 1 });
  await press(page, 'Buy for 0.1 TUSD');
  await sees(page, lost);
  await shoot(page, `lost-${width}`);

  await press(page, 'Buy the next for 0.1 TUSD');
  await sees(page, '9.8999 TUSD');
  await page.getByRole('button', { name: 'Use' }).waitFor();
  await shoot(page, `shop-${width}`);
  assert.equal(await page.evaluate(() => document.documentElement.scrollWidth), width);
  await page.close();
}

async function manyOffers({ game: { client, studio }, ben }) {
  const names = [...Array.from({ length: 210 }, (_, k) => `arrow-x${k}x`), 'gem1', 'gem2'];

  // On a busy machine, so many signatures at once would outlast a request's timeout.
  const issues = [];
  for (const item of names) issues.push(await client.issue({ signer: studio, item }));
  for (const issue of issues) await client.waitFor(issue, 'settled');
  for (const item of names) await client.ask({ signer: studio, item, mint, amount: '0.01', reference: crypto.randomUUID() });

  assert.deepEqual((await ben.offers()).map(({ kind }) => kind), ['arrow-', 'gem1', 'gem2', 'sword-', 'crown']);
}

test('a read waits for a rate limit, and asks a silent node last', async (t) => {
  const asked = [];
  t.mock.method(globalThis, 'setTimeout', (resume) => resume());
  t.mock.method(globalThis, 'fetch', async (url) => {
    asked.push(url.split('/')[0]);
    if (url.startsWith('silent')) throw new TypeError('fetch failed');
    return Response.json(7, { status: asked.length === 2 ? 429 : 200 });
  });

  for (const path of ['asks', 'cards']) assert.equal(await readNodes(['silent', 'busy'], path), 7);
  assert.deepEqual(asked, ['silent', 'busy', 'busy', 'busy']);
});

test("the game's shop", { timeout: 3 * deadline }, async (t) => {
  const PICTURES = folderOf(t, {
    'arrow-.png': pixels,
    'sword-.json': '{"name":"Dragon Sword","terms":"<b>Not</b> for duels."}',
    ...Object.fromEntries(['sword-', 'crown', 'gem1', 'gem2'].map((key) => [`${key}.png`, picture])),
  });
  const game = await openGame(t, { WINDOW: '3s', PICTURES });
  const [ann, ben] = await Promise.all([1, 2].map((seed) => botOf(game, seed)));
  const stage = { game, ann, ben };
  writeStock(game, 'arrow-,30,0.1', 'sword-,2,6', 'crown,1,250');
  await until(async () => (await shelfOf(game)).length === 11);
  await offerOf(ann, 'arrow-');

  await t.test('buyers spread over equal offers, and each keeps its own', async (t) => {
    const shops = Array.from({ length: 8 }, () => new Shop(game.client.network, game.config, ann.address));
    const shown = [];
    t.mock.method(Math, 'random', () => (shown.length % 8) / 8);

    for (const shop of shops) shown.push((await shop.offers())[0].id);
    assert.equal(new Set(shown).size, 8);
    assert.equal((await shops[3].offers())[0].id, shown[3]);
  });

  await t.test('the slower of two buyers pays nothing, and signs nothing unasked', () => rivals(stage));

  await t.test('a purchase that can still settle blocks the next of its kind, even after a reload', async () => {
    const cat = await cutOff(game, 3);
    const signed = recordPurchases(cat);
    await assert.rejects(cat.buy(await offerOf(cat, 'arrow-')), /earlier purchase has gone through/);
    assert.deepEqual([signed, (await cat.balance()).funds], [[], 9_899_900n]);
  });

  await t.test('a player can cancel such a purchase, and buy again', async () => {
    const dan = await cutOff(game, 4);
    await dan.purchases.cancel();
    await dan.buy(await offerOf(dan, 'arrow-'));
    assert.equal((await dan.balance()).funds, 9_899_900n);
  });

  await t.test('a node that is behind does not end a purchase that another may have', async () => {
    let code;
    const eve = await cutOff(game, 5, { fetch: refusing(() => code) });
    for (code of ['unknown_ask', 'no_entry']) await assert.rejects(eve.purchases.finish(), /may still go through/, code);

    code = undefined;
    await assert.rejects(eve.purchases.finish(), /earlier purchase has gone through/);
  });

  await t.test('such a purchase ends once another player has bought its offer', async () => {
    const fay = await cutOff(game, 6);
    const [{ reference }] = await fay.client.outbox();
    await ben.buy((await game.client.asks()).find(({ id }) => reference.endsWith(id)));
    await settled(ben);

    await fay.purchases.finish();
    assert.deepEqual([await fay.client.outbox(), (await fay.balance()).funds], [[], 10_000_000n]);
  });

  await t.test('a purchase that no node has ever taken ends at once', async () => {
    const gus = await botOf(game, 7, { fetch: refusing(() => 'unknown_ask') });
    await assert.rejects(gus.buy(await offerOf(gus, 'arrow-')), { message: lost });
    assert.deepEqual(await gus.client.outbox(), []);
  });

  await t.test('a series is the same kind while the node lacks the catalogue', async (t) => {
    const { fetch } = globalThis;
    t.mock.method(globalThis, 'fetch', async (url, init) => (/catalogues$/.test(url) ? Response.json({}) : fetch(url, init)));
    const offers = await new Shop(game.client.network, game.config, ann.address).offers();
    assert.deepEqual(offers.map(({ kind }) => kind), ['arrow-', 'sword-', 'crown']);
  });

  await t.test('a wallet that refuses to sign gets a sentence', async () => {
    ben.onSign = () => assert.fail('rejected');
    assert.equal(await ben.buy(await offerOf(ben, 'arrow-')).catch(sentenceFor), 'Your wallet did not sign.');
    ben.onSign = undefined;
  });

  await t.test("a resale ranks by its price", () => resale(stage));

  await t.test('the page shows costs and terms, and offers a loser the next item', async (t) => {
    const browser = await openBrowser(t);
    for (const width of [390, 1100]) await losesInBrowser(browser, stage, width);
  });

  await t.test('the page tells changed terms from a changed picture', async (t) => changedTerms(await openBrowser(t), stage));

  await t.test('offers are grouped by card, and a page of cheap ones hides no kind', () => manyOffers(stage));
});
