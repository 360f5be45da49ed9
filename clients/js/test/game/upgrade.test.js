// The game continues in a directory that the game of an earlier release has left. It needs the history.
import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';
import { fileURLToPath } from 'node:url';

import { readKeypairFile } from '@phantom-paradox/client/node';
import { buildSync } from 'esbuild';

import { fileName } from '../../packages/client/test/directory.js';
import { binary, deadline } from '../network.js';
import { afterSeat, beat, botOf, playMatch, startScript } from './bots.js';
import { seesShelf, shelfOf, writeStock } from './shelves.js';
import { startGame, until } from './stage.js';

const workspace = fileURLToPath(new URL('../..', import.meta.url));
const settings = { WINDOW: '1s', AUCTION: '500', ROYALTY: '0%' }; // These networks have no royalties.
const mint = 'TUSD';

/** Unpacks a folder of a release into a directory. */
function unpack(release, folder, directory, ...flags) {
  const input = execFileSync('git', ['archive', release, folder], { cwd: workspace, maxBuffer: 64 << 20 });
  mkdirSync(directory, { recursive: true });
  execFileSync('tar', ['-x', ...flags], { cwd: directory, input });
}

/** Installs the release's examples and client, and founds a small testnet with the default limit of items. */
function install(release, directory) {
  unpack(release, 'examples', directory);
  for (const name of ['core', 'client']) {
    const root = join(directory, 'examples/node_modules/@phantom-paradox', name);
    unpack(release, `packages/${name}`, root, '--strip-components=2');
    buildSync({ absWorkingDir: root, entryPoints: ['src/**/*.ts'], outdir: 'dist', target: 'es2022', tsconfigRaw: {} });
  }
  symlinkSync(join(workspace, 'node_modules'), join(directory, 'node_modules'));
  writeFileSync(join(directory, 'package.json'), '{ "type": "module" }');

  const flags = '--members=1 --observers=0 --intents=0 --once --window=1s --prompt-sessions --network-version=2';
  const args = ['testnet', 'up', '--home=game-data/testnet', ...flags.split(' ')];
  execFileSync(binary, args, { cwd: directory, stdio: 'pipe' });
}

/** Stakes as the release's page does. */
async function stakeAsReleased(game, players) {
  const feePayer = await readKeypairFile(join(game.data, 'sponsor.json'));
  const session = { key: game.config.key, maxVolume: '11', actions: ['pay', 'buy', 'cancel'], lifetime: 86_400 };
  for (const { signer, post } of players) {
    await game.client.ensureCanPay({ signer, mint, amount: '1', feePayer, session, fund: () => post('gift') });
    await post('play');
  }
  await Promise.all(players.map(afterSeat));
}

test(
  'a signed pot, a match, a bid and the history of release 0.6.0 carry over',
  { timeout: 2 * deadline },
  async (t) => {
    const directory = mkdtempSync(join(tmpdir(), 'paradox-game-'));
    install('393c42eb', directory);
    let game = await startGame('node examples/game/start.js', directory, settings);
    t.after(async () => {
      await game.stop();
      rmSync(directory, { recursive: true, force: true, maxRetries: 5 });
    });
    const [ann, ben, cat, dan] = await Promise.all([1, 2, 3, 4].map((seed) => botOf(game, seed)));

    await stakeAsReleased(game, [ann, ben]);
    await beat(ann, ben);
    await ann.auction(await until(async () => (await ann.cups())[0]));
    await ben.post('bid', { id: game.state().auctions[0].id, amount: '500000' });
    await stakeAsReleased(game, [cat, dan]);
    await stakeAsReleased(game, [ann, ben]);
    await beat(ann, ben);

    const pot = game.state().debts.at(-1);
    const path = join(game.data, 'outbox', fileName(pot.id)); // A file store would shut that release out.
    await until(() => existsSync(path) && JSON.parse(readFileSync(path, 'utf8')).sig);
    const before = await ann.view();
    await game.stop();
    game = await startGame(`node "${startScript}"`, directory, { ...settings, PORT: game.env.PORT });

    await beat(cat, dan);
    const balances = await game.balances(ann.address, ben.address, cat.address, dan.address);
    assert.deepEqual(balances, [11_994_000n, 7_998_000n, 10_997_000n, 8_999_000n]);

    const after = await ann.view();
    const expires = 1000 * Number(game.client.readLot(before.auctions[0].link).expires); // That release did not show it.
    assert.deepEqual(after.auctions, [{ ...before.auctions[0], expires }]);
    assert.equal(after.news, before.news);
    assert.equal(after.netting.gross, '11994000');

    await playMatch(ann, ben);
    assert.deepEqual(ben.steps, [], 'the old session still signs');
    await cat.cashOut();
    await until(async () => (await cat.onChain()).tokens === 10_997_000n);
  },
);

test('the shelf and the offers of release 0.9.0 carry over', { timeout: 2 * deadline }, async (t) => {
  const directory = mkdtempSync(join(tmpdir(), 'paradox-game-'));
  install('1d72492a', directory);
  const pictures = join(directory, 'examples/game/cups');
  writeFileSync(join(pictures, 'Dragon Sword-.png'), readFileSync(join(pictures, 'cup-.png')));
  writeFileSync(join(pictures, 'Axe-.json'), '{ "name": "Axe", "terms": "Sharp.", "price": 2, "edition": 7 }');

  const shop = { ...settings, SHELF: '2', PICTURES: pictures };
  let game = await startGame('node examples/game/start.js', directory, shop);
  t.after(async () => {
    await game.stop();
    rmSync(directory, { recursive: true, force: true, maxRetries: 5 });
  });
  const { client } = game;
  const [ann, ben] = await Promise.all([1, 2].map((seed) => botOf(game, seed)));
  const offers = () => client.asks({ from: game.config.studio });

  // That release's guide offers a sword from another outbox.
  await until(async () => (await offers()).length === 16);
  const signer = await readKeypairFile(join(game.data, 'studio.json'));
  await client.waitFor(await client.issue({ signer, item: 'dragon-sword-1' }), 'settled');
  await client.ask({ signer, item: 'dragon-sword-1', mint, amount: '4', reference: crypto.randomUUID() });

  const axe = (await offers()).find(({ ask }) => ask.item.endsWith('/Axe-1'));
  await ann.buy(axe);
  await playMatch(ann, ben);
  await until(() => game.state().debts.length === 0);
  const before = { offers: await offers(), shelf: await shelfOf(game) };

  await game.stop();
  game = await startGame(`node "${startScript}"`, directory, { ...shop, PORT: game.env.PORT });

  writeStock(game, 'dragon-sword-,2,4');
  await seesShelf(game, [...before.shelf, 'dragon-sword-2 4']);
  assert.deepEqual((await offers()).filter(({ ask }) => !ask.item.endsWith('sword-2')), before.offers);
  assert.equal(await ann.cupState(axe.ask.item), 'usable');

  await playMatch(ann, ben);
  await until(() => game.state().debts.length === 0);
  assert.deepEqual((await ann.cups()).map((item) => item.split('/')[1]).sort(), ['Axe-1', 'cup-1', 'cup-2']);
});
