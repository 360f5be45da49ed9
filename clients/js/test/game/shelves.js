// A studio's pictures and stock file, and what its shelf has on offer.
import assert from 'node:assert/strict';
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { isDeepStrictEqual } from 'node:util';

import { until } from './stage.js';

export const picture = readFileSync(new URL('../../examples/game/cups/cup-dragon-.png', import.meta.url));

/** Returns a folder with some files, for the length of a test. */
export function folderOf(t, files) {
  const folder = mkdtempSync(join(tmpdir(), 'paradox-pictures-'));
  t.after(() => rmSync(folder, { recursive: true }));

  for (const [name, body] of Object.entries(files)) {
    mkdirSync(dirname(join(folder, name)), { recursive: true });
    writeFileSync(join(folder, name), body);
  }
  return folder;
}

export function writeStock(game, ...lines) {
  writeFileSync(join(game.data, 'stock.csv'), `${lines.join('\n')}\n`);
}

/** Returns the name and the price of each of the studio's offers. */
export async function shelfOf({ client, config }) {
  const offers = await client.asks({ from: config.studio, show: 'buyable' });
  return offers.map(({ ask }) => `${ask.item.split('/')[1]} ${Number(ask.amount) / 1e6}`).sort();
}

export async function seesShelf(game, offers) {
  const want = offers.toSorted();
  await until(async () => isDeepStrictEqual(await shelfOf(game), want))
    .catch(async () => assert.fail(`want ${want}, got ${await shelfOf(game)}:\n${game.output()}`));
}

export function logs(game, pattern) {
  return until(() => pattern.test(game.output())).catch(() => assert.match(game.output(), pattern));
}
