// The studio earns a royalty from each resale, and an older network or directory is handled as docs/build/game.md says.
import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { promisify } from 'node:util';

import { binary, deadline } from '../network.js';
import { botOf, openGame, playMatch } from './bots.js';
import { folderOf, logs, picture, seesShelf, writeStock } from './shelves.js';
import { until } from './stage.js';

const bounded = { timeout: 3 * deadline };
const mint = 'TUSD';
const oldNetwork = '--network-version=4';
const amend = /paradox (testnet amend --network-version 5 --home \S+)/;

/** Returns the royalties of some of the studio's items, in hundredths of a percent. */
function royaltiesOf({ client, config }, { address: seller }, ...names) {
  return Promise.all(names.map((name) => client.royaltyDue({ seller, item: `${config.studio}/${name}`, mint })));
}

test('prizes, the shelf and the stock file set royalties, and a resold cup is free to use', bounded, async (t) => {
  const PICTURES = folderOf(t, { 'axe-.json': '{"name":"Axe","price":2}', 'sword-.png': picture, 'bow-.png': picture });
  const game = await openGame(t, { WINDOW: '1s', SHELF: '1', ROYALTY: '2.5%', PICTURES });
  const [ann, ben] = [await botOf(game, 1), await botOf(game, 2)];
  writeStock(game, 'sword-,1,4,10%', 'bow-,1,3');
  await playMatch(ann, ben);
  await seesShelf(game, ['axe-1 2', 'bow-1 3', 'sword-1 4']);
  await until(() => game.state().debts.length === 0);
  const earned = async () => (await game.client.wallet(game.config.studio)).entries.find((e) => e.symbol === mint).balance;
  const before = await earned();
  assert.deepEqual(await royaltiesOf(game, ann, 'cup-1', 'axe-1', 'sword-1', 'bow-1'), [250n, 250n, 1000n, 0n]);

  const item = `${game.config.studio}/cup-1`;
  await ann.client.ask({ signer: ann.signer, item, mint, amount: '4', reference: 'cup' });
  await assert.rejects(ben.post('useCup', { item }), /not yours/);
  await ben.buy(await until(async () => (await ben.offers()).find(({ ask }) => ask.item === item)));
  await until(async () => (await ben.cupState(item)) === 'usable');
  await ben.post('useCup', { item });
  assert.deepEqual([await ann.cupState(item), await ben.cupState(item)], ['notOwned', 'inUse']);
  assert.equal((await earned()) - before, 100_000n);
});

test('a game on an older network does not start with a royalty, and names the command', bounded, async (t) => {
  await assert.rejects(openGame(t, { WINDOW: '1s' }, oldNetwork), amend);
});

test('that command amends the network, and the earlier items stay without a royalty', bounded, async (t) => {
  const PICTURES = folderOf(t, { 'sword-.png': picture });
  const game = await openGame(t, { WINDOW: '1s', ROYALTY: '0%', PICTURES }, oldNetwork);
  writeStock(game, 'sword-,1,4');
  await seesShelf(game, ['sword-1 4']);
  writeStock(game, 'sword-,2,4,5%');
  await logs(game, amend);
  await promisify(execFile)(binary, amend.exec(game.output())[1].split(' '));

  // Release 0.12.0 has stored the fees that were being paid for the use of cups.
  const fees = [{ id: 'fee 1', wallet: game.sponsor.address, item: 'cup-1', height: 1, since: 1, amount: '100000' }];
  const stored = () => JSON.stringify({ ...game.state(), fees });
  await game.withoutServer(async () => writeFileSync(join(game.data, 'game.json'), stored()));

  await seesShelf(game, ['sword-1 4', 'sword-2 4']);
  assert.deepEqual(await royaltiesOf(game, game.sponsor, 'sword-1', 'sword-2'), [0n, 500n]);
  assert.equal(game.state().fees, undefined);
});
