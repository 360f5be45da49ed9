// A studio fills the game's shelf from its cards and its stock file.
import assert from 'node:assert/strict';
import { readFileSync, rmSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { test } from 'node:test';

import { writeCards } from '../../examples/game/cards.js';
import { readNodes } from '../../examples/game/page/nodes.js';
import { binary, deadline } from '../network.js';
import { botOf, openGame, playMatch } from './bots.js';
import { folderOf, logs, picture, seesShelf, shelfOf, writeStock } from './shelves.js';
import { until } from './stage.js';

const bounded = { timeout: 2 * deadline };
const swordsAndArrows = { 'sword-.png': picture, 'arrow-.png': picture };
const arrows = (first, last, price) => Array.from({ length: last - first + 1 }, (_, k) => `arrow-${first + k} ${price}`);
const open = (t, files, settings, flags) => openGame(t, { WINDOW: '1s', PICTURES: folderOf(t, files), ...settings }, flags);
const cardOf = (game, file) => JSON.parse(readFileSync(join(game.data, 'cards', file), 'utf8'));

for (const WINDOW of ['20s', '0']) {
  test(`the shelf refills, and follows its file, with WINDOW=${WINDOW}`, bounded, async (t) => {
    const game = await open(t, swordsAndArrows, { WINDOW });
    const ann = await botOf(game, 1);
    writeStock(game, 'arrow-,10,0.1', 'sword-,1,4');
    await seesShelf(game, [...arrows(1, 8, 0.1), 'sword-1 4']);

    await ann.buy((await game.client.asks({ item: `${game.config.studio}/arrow-1` }))[0]);
    await seesShelf(game, [...arrows(2, 9, 0.1), 'sword-1 4']);

    writeStock(game, 'arrow-,10,9', 'swrod-,1,4');
    await game.crash();
    await logs(game, /stock.csv is not used.*line 2: no card describes "swrod-"/);
    await ann.buy((await game.client.asks({ item: `${game.config.studio}/arrow-2` }))[0]);
    await seesShelf(game, [...arrows(3, 10, 0.1), 'sword-1 4']);

    // The shelf cancels the cheaper offers first, since the client would refuse the new ones beside them.
    writeStock(game, 'arrow-,5,0.2');
    await seesShelf(game, arrows(3, 5, 0.2));
    assert.doesNotMatch(game.output(), /cheaper ask/);
    writeStock(game, 'arrow-,5,', 'sword-,2,4');
    await seesShelf(game, ['sword-1 4', 'sword-2 4']);
  });
}

test('an offer stays when its kind enters the stock file during a refill', bounded, async (t) => {
  const game = await open(t, swordsAndArrows, { NODE_OPTIONS: `--import=${import.meta.resolve('./late-offers.js')}` });
  const { client, studio: signer } = game;
  writeStock(game, 'arrow-,1,1');
  await seesShelf(game, ['arrow-1 1']);

  await client.waitFor(await client.issue({ signer, item: 'sword-1' }), 'settled');
  const { id } = await client.ask({ signer, item: 'sword-1', mint: 'TUSD', amount: '4', reference: 'sword' });
  await seesShelf(game, ['arrow-1 1', 'sword-1 4']);

  writeStock(game, 'arrow-,1,1', 'sword-,2,4');
  await seesShelf(game, ['arrow-1 1', 'sword-1 4', 'sword-2 4']);
  const offers = await client.asks({ item: `${signer.address}/sword-1` });
  assert.deepEqual(offers.map((offer) => offer.id), [id]);
});

test('a stock file that STOCK names', bounded, async (t) => {
  const game = await open(t, swordsAndArrows, { STOCK: 'my stock.csv' });
  const { client, studio } = game;
  const file = join(game.data, '..', 'my stock.csv');

  await t.test('is found from where the game was started, and replaces stock.csv', async () => {
    writeStock(game, 'arrow-,1,1');
    await logs(game, /my stock.csv is not used.*there is no such file/);

    writeFileSync(file, 'sword-,1,250');
    await seesShelf(game, ['sword-1 250']);
    assert.equal((await readNodes(game.config.nodes, `wallets/${studio.address}`)).issued, 1);
  });

  await t.test('is not used if it was cut off in a price', async () => {
    const price = () => game.state().stock[0].amount;
    writeFileSync(file, 'sword-,1,25');
    await until(() => game.output().includes('may be cut off') || price() !== '250000000');
    assert.equal(price(), '250000000');

    writeFileSync(file, 'sword-,1,25\n');
    await seesShelf(game, ['sword-1 25']);
  });

  await t.test('has its offers replaced before they expire, even after it is deleted', async () => {
    rmSync(file);

    // The shelf replaces such a short offer after half its life.
    let short;
    await game.withoutServer(async () => {
      const [{ id }] = await client.asks({ from: studio.address });
      short = await client.changePrice({ signer: studio, ask: id, amount: '25', lifetime: 80 });
    });

    const { why } = await until(() => client.status(short.id).then((status) => status.state === 'dropped' && status));
    assert.equal(why.code, 'cancelled');
    await seesShelf(game, ['sword-1 25']);
  });
});

test('new stock beyond the nonce window leaves the other kinds on offer', bounded, async (t) => {
  const game = await open(t, swordsAndArrows);
  writeStock(game, 'sword-,16,4');
  await until(async () => (await shelfOf(game)).length === 8);

  writeStock(game, 'sword-,16,4', 'arrow-,1100,');
  await until(async () => {
    assert.notDeepEqual(await shelfOf(game), []);
    return game.output().includes('1116 of 1116 items');
  });

  const { items } = await game.client.wallet(game.config.studio, { allItems: false });
  assert.equal(items.length, 200);
  assert.deepEqual((await game.outbox.list()).filter(({ wish }) => wish.startsWith('issue')), []);
});

test('nothing is issued from a file that needs more items than remain', bounded, async (t) => {
  const game = await open(t, swordsAndArrows, {}, '--max-items=6');
  const { client, studio } = game;
  const [ann, ben] = await Promise.all([1, 2].map((seed) => botOf(game, seed)));
  for (const item of ['sword-2', 'elsewhere']) await client.waitFor(await client.issue({ signer: studio, item }), 'settled');
  await playMatch(ann, ben);
  await game.balances();

  writeStock(game, 'sword-,2,4', 'arrow-,3,1');
  await logs(game, /needs 4 new items, but only 3 of the studio's 6 remain.*--max-items/);
  assert.equal((await client.wallet(studio.address)).items.length, 2);

  writeStock(game, 'sword-,2,4', 'arrow-,2,1');
  await seesShelf(game, ['sword-1 4', 'sword-2 4', ...arrows(1, 2, 1)]);
});

test('no cup is promised that the stock needs', bounded, async (t) => {
  const game = await open(t, swordsAndArrows, {}, '--max-items=2');
  writeStock(game, 'sword-,2,4');
  await logs(game, /2 of 2 items/);
  assert.equal((await (await botOf(game, 1)).view()).hasCupsLeft, false);
});

test('the game takes the cards that catalogue build takes, with its keys', bounded, async (t) => {
  const game = await open(t, {
    'sword-.json': '\ufeff{"name":"Sword","terms":"Sharp.","price":"4"}\r\n',
    "King's Épée-.JSON": Buffer.from('\ufeff{"name":"Épée","price":2}', 'utf16le'),
    'shield-.jfif': picture,
    '_metadata.json': '[',
  }, { SHELF: '1' });

  await seesShelf(game, ['kings-epee-1 2', 'sword-1 4']);
  assert.equal((await until(async () => (await (await botOf(game, 1)).offers()).at(-1).card)).terms, 'Sharp.');
});

test("a generator's folder is sold with its cards", bounded, async (t) => {
  const game = await open(t, { 'json/1.json': '{"name":"Ape #1","image":"ipfs://NewUriToReplace/1.png"}', 'images/1.png': picture });
  const ann = await botOf(game, 1);
  writeStock(game, '1,1,3');

  const { name } = await until(async () => (await ann.offers())[0]?.card);
  assert.equal(name, 'Ape #1');
});

test('a bad card ends the start with its name, and no stack trace', bounded, async (t) => {
  const { message } = await open(t, { 'sword-.json': '{"name":"Sword",}' }).catch((error) => error);
  assert.match(message, /paradox-pictures-\w+\/sword-\.json: line 1/);
  assert.doesNotMatch(message, /^\s+at /m);
});

test('cards that cannot be read leave the last copy, and the error says why', (t) => {
  const data = folderOf(t, { 'pictures/sword-.json': '{', 'cards/sword-.json': '{"name":"Sword"}' });
  const { PATH } = process.env;
  t.after(() => { process.env.PATH = PATH; });

  for (const [path, want] of [[dirname(binary), /has not read the cards/], [data, /needs paradox on the PATH/]]) {
    process.env.PATH = path;
    assert.throws(() => writeCards(join(data, 'pictures'), join(data, 'cards')), want);
    assert.deepEqual(cardOf({ data }, 'sword-.json'), { name: 'Sword' });
  }
});
