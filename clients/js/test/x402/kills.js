// Two payers and two sellers are killed at random while they make CALLS calls under references, 2,000 by default. The payers share a key and
// their purchases. SEED chooses the calls, the prices and the kills, and PAYER=httpx takes Python's payer. `make x402` runs it.
import assert from 'node:assert/strict';
import { createHash } from 'node:crypto';
import { test } from 'node:test';

import { deadline, startNetwork } from '../network.js';
import { assertBooked, ledgerOf, partsOf } from './ledger.js';
import { openStage } from './market.js';
import { http, mcp } from './transports.js';

const { SEED = '1', PAYER = 'fetch' } = process.env;
const calls = Number(process.env.CALLS ?? 2000);
const inFlight = 12;
const callsPerKill = 80;
// A call that fails so often is taken to be stuck.
const mostTries = 20;

const roles = ['seller', 'sellerOfTools', 'payer', 'payer2'];
const prices = ['0', '1', '1234', '2500', '9999', '10000'];
const kinds = [[http, 'upto'], [mcp, 'upto'], [mcp, 'exact'], [http, 'split'], [mcp, 'split']];

/** Draws a number below a bound. It depends only on the seed and the name, not on the order of concurrent calls. */
const draw = (name, bound) => createHash('sha256').update(`${SEED} ${name}`).digest().readUInt32BE() % bound;
const pick = (name, list) => list[draw(name, list.length)];

test(`each of ${calls} calls is charged at most once, at its price (SEED=${SEED})`, { timeout: 10 * deadline }, async (t) => {
  const net = await startNetwork(['--members', '1', '--observers', '0', '--window', '2s']);
  t.after(() => net.stop());
  const pair = { seller: 'express', sellerOfTools: 'tools', payer: PAYER, env: { REFERENCES: 'only', TIMEOUT: '15' } };
  const stage = await openStage(net, await net.fundedWallet('till', 1), pair, 'payer', Math.ceil(calls / 100) + 1);
  t.after(() => stage.close());
  await Promise.all([stage.start('sellerOfTools'), stage.start('payer2')]);

  // The price that the handler has named for each run's goods.
  const named = new Map();
  stage.priceOf = (goods, path) => (path === '/exact' ? undefined : named.set(goods, pick(`price ${named.size}`, prices)).get(goods));

  // A kill follows the passage of a payment, so that it meets a run, a bill or an answer.
  const counts = { kills: 0, repeats: 0 };
  let restart = Promise.resolve();
  let isDue = false;
  stage.relay = (pass) => pass().finally(() => {
    if (!isDue) return;
    isDue = false;
    const role = pick(`victim ${counts.kills++}`, roles);
    restart = restart.then(() => stage.start(role)).then(() => role.startsWith('payer') && stage.order('resume', {}, role));
  });

  async function buy (k) {
    const [over, scheme] = pick(`kind ${k}`, kinds);
    for (let tries = 1; ; tries++) {
      const details = { scheme, question: `q${k}`, reference: `call ${k}`, role: pick(`payer ${k} ${tries}`, ['payer', 'payer2']) };
      const got = await over.buy(stage, details).catch((error) => ({ error: error.message }));
      if (got.goods !== undefined) return { reference: details.reference, id: got.outcome.transaction, amount: named.get(got.goods) ?? '1000' };
      assert.ok(tries < mostTries && got.code !== 'paid_without_answer', `call ${k}: got ${got.error ?? got.text}, want its answer`);
      counts.repeats++;
      await restart;
    }
  }

  const answers = [];
  let next = 0;
  await Promise.all(Array.from({ length: inFlight }, async () => {
    while (next < calls) {
      isDue ||= draw(`kill ${next}`, callsPerKill) === 0;
      answers.push(await buy(next++));
    }
  }));
  await restart;

  const sorted = (rows) => rows.map(({ id, amount }) => `${id} ${amount}`).sort();
  const charged = answers.filter(({ amount }) => amount !== '0');
  const ledger = await ledgerOf(stage);
  const totals = ledger.map((payment) => ({ id: payment.id, amount: partsOf(payment).reduce((a, b) => a + b) }));
  assert.deepEqual(sorted(totals), sorted(charged), 'want one payment for each answer, at the price that its handler has named');
  assertBooked(stage, ledger);

  const { purchases } = await stage.order('purchases');
  const byReference = (rows) => new Map(rows.map(({ reference, id, amount }) => [reference, `${id} ${amount}`]));
  assert.deepEqual(byReference(purchases.filter(({ state }) => state !== 'unpaid')), byReference(charged), "want the payer's books to equal the ledger");
  assert.ok(counts.kills > 0 && counts.repeats > 0, 'want kills that meet calls');
  t.diagnostic(`${counts.kills} kills, ${counts.repeats} repeated calls, ${stage.runs.length} runs, ${ledger.length} payments`);
});
