// Codex as the wallet's host, with the configuration that `entry` prints and a scripted model. `make agent-codex` runs
// it in a network namespace that has only a loopback, so Codex needs no account and can reach nothing else.
import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { mkdtempSync, writeFileSync } from 'node:fs';
import { networkInterfaces } from 'node:os';
import { join } from 'node:path';
import { after, before, test } from 'node:test';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';

import { deadline } from '../../network.js';
import { rows } from '../shop.js';
import { Stage, command } from '../stage.js';
import { callers, startModel } from './model.js';

assert.deepEqual(Object.keys(networkInterfaces()), ['lo'], 'want only a loopback; run this test with `make agent-codex`');

const codex = fileURLToPath(new URL('node_modules/@openai/codex/bin/codex.js', import.meta.url));
const bounded = { timeout: deadline };
const stage = new Stage();
const charge = /The wallet has paid 0\.001 TUSD/;

before(() => stage.open(), bounded);
after(() => stage.close(), bounded);

function run (args, options) {
  const running = promisify(execFile)(process.execPath, args, { ...bounded, ...options });
  running.child.stdin.end();
  return running;
}

/** Lets Codex make one call, and returns what its model has read. The call must cost one payment. */
async function buy (modelName, call, changes, onOutput) {
  const model = await startModel(call, onOutput);
  stage.stops.push(model.close);

  const home = mkdtempSync(join(stage.net.directory, 'codex-'));
  const { stdout: wallet } = await run([command, 'entry', '--format', 'codex', ...stage.flags(changes)]);
  writeFileSync(join(home, 'config.toml'), `
model = "${modelName}"
model_provider = "script"

[model_providers.script]
name = "script"
base_url = "${model.url}"
wire_api = "responses"

${wallet}`);

  const before = await stage.used();
  const env = { PATH: process.env.PATH, HOME: home, CODEX_HOME: home };
  const { stderr } = await run([codex, 'exec', '--skip-git-repo-check', 'Buy an answer.'], { cwd: home, env, maxBuffer: 16 << 20 });
  assert.equal(await stage.used() - before, 1001n, `want one payment:\n${stderr.slice(-2000)}\n${model.outputs}`);
  return model.outputs;
}

/** Returns what the shop has answered to a question. */
const goodsFor = (question) => [...stage.shop.questions].find(([, asked]) => asked === question)[0];

for (const model of Object.keys(callers)) {
  test(`as ${model}, a plain call arrives with its charge`, bounded, async () => {
    const question = `plain ${model}`;
    const outputs = await buy(model, ['shop__fixed', { question }], { wait: '50' });
    assert.equal(outputs.length, 1, outputs.join('\n'));
    assert.match(outputs[0], new RegExp(goodsFor(question)));
    assert.match(outputs[0], charge);
  });

  test(`as ${model}, a slow call arrives through its ticket`, bounded, async () => {
    const question = `slow ${model}`;
    const { release } = stage.shop.hold(question);
    const outputs = await buy(model, ['current__fixed', { question }], { wait: undefined }, release);
    assert.match(outputs[0], /The call is still running/);
    assert.match(outputs.at(-1), new RegExp(goodsFor(question)));
    assert.match(outputs.at(-1), charge);
  });

  test(`as ${model}, all 4,000 rows of a large answer arrive`, bounded, async (t) => {
    const outputs = await buy(model, ['web__request', { path: '/rows?count=4000' }], { wait: '50' });
    const got = outputs.join('\n').match(/row\d+,x+/g);
    t.diagnostic(`${got.length} rows in ${outputs.length} parts`);

    assert.equal(got.length, 4000, 'the rows that the model has read');
    assert.equal(`${got.join('\n')}\n`, rows(4000));
    outputs.forEach((output) => assert.match(output, charge));
  });
}
