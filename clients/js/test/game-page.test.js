// Types the commands of docs/build/game.md, which has a network and a directory of its own.
import assert from 'node:assert/strict';
import { test } from 'node:test';

import { bounded, follow } from './pages.js';

test('docs/build/game.md', bounded, async () => {
  const said = await follow('game.md');
  assert.match(said, /signed in\nmatch 1 is paid\nthe player owns sword\nwithdrew 6 TUSD, with 0 lamports in the wallet/, said);
});
