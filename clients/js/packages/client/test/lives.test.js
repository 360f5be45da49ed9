// Drawn lives of a program that pays and lists.
//   SEEDS=N FIRST=N   which lives, or SEED=N for one
//   RELEASES=DIR      has built releases, which the program then also restarts as (make sim-lives-js)
import assert from 'node:assert/strict';
import { join } from 'node:path';
import { test } from 'node:test';
import { pathToFileURL } from 'node:url';

import { live } from './lives/life.js';
import { replayOnFailure, seeds } from './lives/seeds.js';

const { RELEASES } = process.env;
const command = RELEASES ? 'make sim-lives-js' : 'node --test clients/js/packages/client/test/lives.test.js';

async function release (name, resistsLies) {
  const { createParadoxClient } = await import(pathToFileURL(join(RELEASES, `${name}.mjs`)));
  return { name, resistsLies, create: createParadoxClient };
}

const earlier = RELEASES ? [await release('0.8.0', true), await release('0.7.0', false), await release('0.9.0', true)] : [];

for (const seed of seeds(1, 4)) {
  test(`life ${seed} pays each job once`, async (t) => {
    replayOnFailure(t, seed, command);

    const { findings, diary } = await live(seed, undefined, earlier);
    assert.deepEqual(findings, [], [...diary, 'want no finding, got:', ...findings].join('\n'));
  });
}

if (RELEASES && !process.env.SEED) {
  test('the lives find the known faults of 0.8.0', async (t) => {
    const maxSeeds = 200;
    const faults = new Map([
      ['a restart pays a refused payment', /^paid unasked/],
      ['an expired item cannot be listed again', /^stuck item/],
      ["an old gap stops a session key's payment", /^false doubt of a session key/],
      ['one record stops a restart', /^failed start/],
      ['a paid reference turns uncertain', /^lost receipt/],
    ]);

    for (let seed = 1; seed <= maxSeeds && faults.size > 0; seed++) {
      const { findings } = await live(seed, earlier[0]);
      for (const [name, pattern] of faults) {
        if (findings.some((finding) => pattern.test(finding)) && faults.delete(name)) t.diagnostic(`life ${seed}: ${name}`);
      }
    }
    assert.deepEqual([...faults.keys()], []);
  });
}
