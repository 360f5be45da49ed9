// The game's page gets only the URLs of nodes that are known to be public.
import assert from 'node:assert/strict';
import { test } from 'node:test';

/** Reads the settings anew under some variables. */
function settingsWith (NODES, PAGE_NODES = '') {
  Object.assign(process.env, { NODES, PAGE_NODES });
  return import(`../../examples/game/settings.js?${new URLSearchParams({ NODES, PAGE_NODES })}`);
}

test('players get a URL with a path only if it is named for them', async () => {
  const [bare, keyed, prefixed] = ['https://a.test/', 'https://b.test/k3y', 'https://c.test/paradox'];
  await assert.rejects(settingsWith(`${bare},${keyed}`), ({ message }) => /set PAGE_NODES/.test(message) && !/k3y/.test(message));

  assert.deepEqual((await settingsWith(bare)).pageNodes, [bare]);
  assert.deepEqual((await settingsWith(keyed, prefixed)).pageNodes, [prefixed]);
});

test('a setting of the former fee stops the game, since a royalty cannot be taken back', async (t) => {
  process.env.GAME_FEE_BPS = '0';
  t.after(() => delete process.env.GAME_FEE_BPS);
  await assert.rejects(settingsWith('https://d.test/'), /GAME_FEE_BPS .* set ROYALTY/);
});
