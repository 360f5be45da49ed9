// Follows docs/build/agents.md with the packed packages, and prints what its reader sees. `make agent` shows that.
import assert from 'node:assert/strict';
import { test } from 'node:test';

import { bounded, follow } from './pages.js';

const idsIn = (text) => text.match(/bafkrei[a-z2-7]{52}/g).sort();

test('docs/build/agents.md', bounded, async () => {
  const said = await follow('agents.md');
  console.log(said.replace(/\(ended with 0\)$/, ''));

  assert.match(said, /Titan.*\n {2}The wallet has paid 0\.003 TUSD/);
  assert.match(said, / {2}Mars has two moons\.\n {2}The wallet has paid 0\.001 TUSD/);
  assert.match(said, /No note has it\.\n {2}Nothing was charged\./);
  assert.match(said, /"left":"0\.495996 TUSD".*"period":"day","renews":"20/);
  assert.match(said, /"Venus"\}\n {2}The budget is revoked/);

  const [, purchases, sales, history] = said.split(/^The (?:agent's purchases|seller's sales|seller's history):$/m);
  assert.equal(idsIn(purchases).length, 2, purchases);
  assert.deepEqual(idsIn(sales), idsIn(purchases));
  assert.deepEqual(idsIn(history), idsIn(purchases));

  const [, signer] = sales.split(',');
  assert.equal(history.match(new RegExp(`,${signer}\\r?$`, 'gm'))?.length, 2, `want the agent's key in both rows:${history}`);
});
