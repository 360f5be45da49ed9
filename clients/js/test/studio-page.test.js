// Follows docs/build/studio.md: types its commands, and presses the buttons that it names.
import assert from 'node:assert/strict';
import { exec } from 'node:child_process';
import { cpSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { promisify } from 'node:util';

import { parseStock } from '../examples/game/stockfile.js';
import { openBrowser, press, sees, shoot } from './game/players.js';
import { startGame, until } from './game/stage.js';
import { deadline } from './network.js';
import { blocksOf, bounded, directory, pages, running } from './pages.js';

const source = join(pages, '../..');

async function visit (browser, url, width) {
  const page = await browser.newPage({ viewport: { width, height: 700 } });
  page.setDefaultTimeout(deadline / 2);
  await page.goto(url);
  return page;
}

const showsPicture = (page) => page.waitForFunction(() => [...document.images].some(({ src, naturalWidth }) => src.includes('/catalogues/') && naturalWidth > 0));

async function sellAndResell (browser, game) {
  const step = /## 3[^]*?```/.exec(readFileSync(join(pages, 'studio.md'), 'utf8'))[0];
  const [enter, buy, use, auction, bid, sell] = [...step.matchAll(/\*\*(.+?)\*\*/g)].map(([, label]) => label);
  const ann = await visit(browser, game.url, 960);
  const ben = await visit(browser, game.url, 390);
  await Promise.all([press(ann, enter), press(ben, enter)]);

  await Promise.all([sees(ann, 'Dragon Sword'), showsPicture(ann)]);
  for (const label of [buy, use]) await press(ann, label);
  await sees(ann, 'In use');

  await press(ann, auction);
  await press(ben, bid);
  await Promise.all([sees(ben, 'Your bid'), sees(ben, 'and the studio 0.025 TUSD'), sees(ann, 'You receive 0.475 TUSD')]);
  await shoot(ben, 'royalty-phone');
  await press(ann, sell);

  await press(ben, use);
  await Promise.all([sees(ben, 'In use'), sees(ben, '9.4995 TUSD')]);
}

test('docs/build/studio.md', bounded, async (t) => {
  const [start, offer, history, publish, example, ...others] = blocksOf('studio.md').map(({ text }) => text);
  assert.deepEqual(others, []);
  assert.equal((start + offer + history + publish).trim().split('\n').length, 5, 'the number of commands');

  cpSync(join(source, 'clients/js/examples/game/cups/cup-dragon-.png'), join(directory, 'pictures/Dragon Sword-.png'));
  const game = await startGame(`env ${start}`, directory, { PARADOX_SOURCE: source });
  running.push(game);

  const [home] = history.split('\n');
  const type = async (text) => (await promisify(exec)(`set -eu\n${home}\n${text}`, { cwd: directory, env: game.env })).stdout;
  const card = `${game.config.nodes[0]}/api/cards?item=${game.config.studio}/dragon-sword-1`;
  await type(offer);
  await until(async () => (await (await fetch(card)).text()).includes('Dragon Sword'));

  await sellAndResell(await openBrowser(t), game);
  assert.match(await type(history), /\+0\.025 TUSD[^]*\+4 TUSD/);

  await type(publish);
  await type('paradox catalogue check "$PWD/site"');

  const lines = parseStock(Buffer.from(example), game.client.network.mints[0]);
  assert.deepEqual(lines.map(({ count }) => count), [100, 5000, 1, 300]);
});
