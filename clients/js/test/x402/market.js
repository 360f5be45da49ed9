// Runs the table of sales.js for pairs of a seller and a payer, on a real network.
import assert from 'node:assert/strict';
import { after, before, describe, test } from 'node:test';

import { deadline, startNetwork } from '../network.js';
import { assertBooked, ledgerOf, partsOf } from './ledger.js';
import { sales } from './sales.js';
import { Stage } from './stage.js';
import { http, mcp } from './transports.js';

const bounded = { timeout: deadline };

/** Opens a stage whose wallets have their entries, and starts its seller and its payer. */
export async function openStage (net, till, pair, name, funds = '0.5') {
  const stage = await Stage.open(net, till.signer.address, { ...pair, payer2: pair.payer }, await net.fundedWallet(name, funds));
  for (const { signer } of [till, stage.wallet]) {
    for (const node of net.nodes) {
      while (!(await (await fetch(`${node}/api/wallets/${signer.address}`)).json()).entries?.length) await stage.client.clocks();
    }
  }
  await Promise.all([stage.start('seller'), stage.start('payer')]);
  return stage;
}

/** Declares the tests. Each pair has a `seller`, a `payer` and an `env`, and `isWanted` selects rows. */
export function describeMarket (pairs, { members, isWanted = () => true }) {
  describe(`x402 with prices by use, on ${members} members`, { concurrency: 2 }, () => {
    let net, till;

    before(async () => {
      net = await startNetwork(['--members', `${members}`, '--observers', '0', '--window', '2s']);
      till = await net.fundedWallet('till', 1);
    }, bounded);

    after(() => net?.stop(), bounded);

    for (const [k, pair] of pairs.entries()) {
      const over = pair.seller.endsWith('tools') ? mcp : http;
      describe(`${pair.name ?? `${pair.payer} pays ${pair.seller}`} over ${over.name}`, { concurrency: 1 }, () => {
        let stage;
        before(async () => { stage = await openStage(net, till, pair, `payer${k}`); }, bounded);
        after(() => stage?.close(), bounded);

        for (const { name, runs, charged, variables, play } of sales.filter((row) => (row.only ?? over) === over && isWanted(row))) {
          test(name, bounded, async () => {
            stage.reset();
            await stage.configure(variables?.(stage));
            const earlier = new Set((await ledgerOf(stage)).map(({ id }) => id));
            await play(stage, over);

            const payments = (await ledgerOf(stage)).filter(({ id }) => !earlier.has(id));
            assert.deepEqual({ runs: stage.runs.length, charged: payments.flatMap(partsOf) }, { runs, charged });
            assertBooked(stage, payments);
          });
        }
      });
    }
  });
}
