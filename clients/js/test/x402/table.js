// Runs the table of x402 scenarios on a real network. `make x402` runs all of it for every pair. With QUICK set, each adapter but Next
// is in one pair, and the slow rows are left out. PAIRS selects pairs by a pattern.
import assert from 'node:assert/strict';
import { after, before, describe, test } from 'node:test';

import { deadline, startNetwork } from '../network.js';
import { scenarios } from './scenarios.js';
import { Stage } from './stage.js';

const { QUICK, PAIRS = '' } = process.env;
const quick = [['express', 'axios'], ['hono', 'fetch'], ['fastapi', 'httpx']];
const all = [
  ...quick, ['express', 'fetch'], ['hono with the standard Response', 'axios'], ['next', 'fetch'], ['next', 'axios'],
  ['fastapi', 'fetch'], ['fastapi', 'axios'], ['express', 'httpx'], ['hono', 'httpx'], ['next', 'httpx'],
];
const pairs = (QUICK ? quick : all).map(([seller, payer]) => ({ seller, payer, name: `${payer} pays ${seller}` })).filter(({ name }) => name.match(PAIRS));

const bounded = { timeout: deadline };

let net, till;

before(async () => {
  net = await startNetwork(['--members', '1', '--observers', '0', '--window', '2s']);
  till = await net.fundedWallet('till', 1);
}, bounded);

after(() => net?.stop(), bounded);

describe('x402', { concurrency: 3 }, () => {
  for (const [k, pair] of pairs.entries()) {
    describe(pair.name, { concurrency: 1 }, () => {
      let stage;

      before(async () => {
        stage = await Stage.open(net, till.signer.address, pair, await net.fundedWallet(`payer${k}`, '0.5'));
        for (const { signer } of [till, stage.wallet]) {
          while ((await stage.client.wallet(signer.address)).entries.length === 0) await stage.client.clocks();
        }
        await Promise.all([stage.start('seller'), stage.start('payer')]);
      }, bounded);

      after(() => stage?.close(), bounded);

      for (const { name, runs, charges, play } of scenarios.filter(({ slow, only = pair.seller }) => only === pair.seller && !(QUICK && slow))) {
        test(name, bounded, async () => {
          stage.reset();
          await play(stage);
          assert.deepEqual({ runs: stage.runs.length, charges: await stage.charges() }, { runs, charges });
        });
      }
    });
  }
});
