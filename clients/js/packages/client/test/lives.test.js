// Drawn lives of a program that pays and lists.
//   SEEDS=N FIRST=N   which lives, or SEED=N for one
//   RELEASE=FILE      is the built last release, which the program then also restarts as (make sim-lives-js)
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { pathToFileURL } from 'node:url';

import { live } from './lives/life.js';
import { replayOnFailure, seeds } from './lives/seeds.js';

const { RELEASE } = process.env;
const command = RELEASE ? 'make sim-lives-js' : 'node --test clients/js/packages/client/test/lives.test.js';
const last = RELEASE && { name: 'the last release', create: (await import(pathToFileURL(RELEASE))).createParadoxClient };

for (const seed of seeds(1, 4)) {
  test(`life ${seed} pays each job once`, async (t) => {
    replayOnFailure(t, seed, command);

    const { findings, diary } = await live(seed, last);
    assert.deepEqual(findings, [], [...diary, 'want no finding, got:', ...findings].join('\n'));
  });
}
