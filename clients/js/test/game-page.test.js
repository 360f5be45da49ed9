// Follows docs/build/game.md: copies the game out of the checkout, plays it in two browsers, and runs the page's program.
import assert from 'node:assert/strict';
import { exec } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { promisify } from 'node:util';

import { playInBrowsers, settings } from './game/players.js';
import { startGame, until } from './game/stage.js';
import { blocksOf, bounded, directory, pages, running } from './pages.js';

const source = join(pages, '../..');
const type = async (text, env) => (await promisify(exec)(`set -eu\n${text}`, { cwd: directory, env })).stdout;

test('docs/build/game.md', bounded, async (t) => {
  const [copy, start, program, include, ...others] = blocksOf('game.md');
  assert.deepEqual(others, []);
  await type(copy.text, { ...process.env, PARADOX_SOURCE: source });
  const game = await startGame(start.text, directory, settings);
  running.push(game);

  await t.test('two players stake, win and auction across reloads, restarts and the end of a session', (t) => playInBrowsers(t, game));

  writeFileSync(join(directory, program.mark.replace('file: ', '')), program.text);
  await type(include.text, game.env);
  await game.restart();
  await until(() => /^(not )?paid/m.test(game.output()));
  assert.match(game.output(), /^the player has the sword$[^]*^not paid: the balance lacks 3\.00500\d TUSD$/m);
});
