// The wallet's slow tests, which `make agent-long` runs: a real framework as its host, and CALLS calls with kills, 2,000 by default.
import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { after, before, test } from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';

import { deadline } from '../network.js';
import { buyThroughKills } from './kills.js';
import { Stage, command } from './stage.js';

const calls = Number(process.env.CALLS ?? 2000);
const path = (name) => fileURLToPath(new URL(name, import.meta.url));
const stage = new Stage();

before(() => stage.open(), { timeout: deadline });
after(() => stage.close(), { timeout: deadline });

test("OpenAI's Agents SDK buys a tool once that outlasts its timeout, and gets the answer", { timeout: deadline }, async () => {
  stage.shop.onRun = () => sleep(7000); // The framework gives up after 5 s, by its own clock.
  const args = ['-B', path('openai/agent.py'), process.execPath, command, ...stage.flags({ wait: undefined })];
  const { stdout } = await promisify(execFile)(path('openai/.venv/bin/python'), args, { env: { ...process.env, OPENAI_AGENTS_DISABLE_TRACING: '1' } });
  stage.shop.onRun = undefined;

  assert.deepEqual({ runs: stage.shop.runs, charged: await stage.used() }, { runs: ['seven seconds'], charged: 1001n }, stdout);
  assert.match(stdout, new RegExp(`still running[^]*${[...stage.shop.questions.keys()][0]}.*The wallet has paid 0\\.001 TUSD`));
});

test(`each of ${calls} calls with kills gets its own answer, and all books agree`, { timeout: 10 * deadline }, async (t) => {
  t.diagnostic(await buyThroughKills(stage, calls, 50));
});
