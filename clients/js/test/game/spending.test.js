// What the game tells a new player who overspends, sells a cup and cashes out, in Chromium, with the default window.
import assert from 'node:assert/strict';
import { test } from 'node:test';

import { deadline } from '../network.js';
import { botOf, openGame } from './bots.js';
import { openBrowser, press, sees } from './players.js';
import { folderOf } from './shelves.js';
import { until } from './stage.js';

test('the game says what has happened to money and cups', { timeout: 5 * deadline }, async (t) => {
  const card = (/** @type {string} */ name, /** @type {string} */ price) => JSON.stringify({ name, price });
  const cards = { 'victor-.json': card("Victor's Cup", '6'), 'mug-.json': card('Mug', '4') };
  const game = await openGame(t, { PICTURES: folderOf(t, cards), SHELF: '1', AUCTION: '25' });
  const context = await (await openBrowser(t)).newContext();
  context.setDefaultTimeout(Number(process.env.PATIENCE ?? deadline / 2));

  const ann = await context.newPage();
  await ann.goto(game.url);
  await press(ann, 'Join with a practice wallet');
  await sees(ann, "Victor's Cup");

  await t.test('the market finds a name with the apostrophe that phones type', async () => {
    const market = await context.newPage();
    await market.goto(`${game.config.nodes[0]}/market?name=${encodeURIComponent('Victor’s')}`);
    await sees(market, "Victor's Cup");
    await market.close();
  });

  await t.test('a player who has spent the starting balance cannot afford more, and plays on', async () => {
    await press(ann, 'Buy for 6');
    await sees(ann, 'You bought');
    await press(ann, 'Buy for 4');
    await sees(ann, 'You cannot afford this');
    await press(ann, 'Play for');
    await sees(ann, 'Waiting for an opponent');
  });

  await t.test('a cup that is being sold has no buttons', async () => {
    const ben = await botOf(game, 2);
    await ben.play();
    await game.client.waitFor(await game.client.issue({ signer: game.studio, item: 'marker' }), 'settled');
    await press(ann, 'Auction from');
    const auction = await until(async () => (await ben.view()).auctions[0]);
    await ben.bid(auction);

    await sees(ann, /Press Sell by .+ to take it\./);

    // The page keeps getting the view from before the sale, as from a server that is slow to learn of it.
    const earlier = await (await ann.waitForResponse('**/view')).json();
    await ann.route('**/view', (route) => route.fulfill({ json: earlier }));
    await press(ann, 'Sell for');
    await until(async () => (await ben.cups()).includes(auction.item));
    await sees(ann, 'It is being sold');
    assert.equal(await ann.locator('#cups li', { hasText: 'victor-' }).getByRole('button').count(), 0);

    await ann.unroute('**/view');
    await ann.locator('#cups li', { hasText: 'victor-' }).waitFor({ state: 'detached' });
  });

  await t.test('cashing out says how long it takes', async () => {
    await press(ann, 'Cash out');
    await sees(ann, /Cashing out takes up to about [24] minutes/);
  });
});
