// Agents buy through two copies of a wallet, which are killed while tools run. The agents know only what the wallet tells them.
import assert from 'node:assert/strict';
import { createHash } from 'node:crypto';

import { ledgerOf } from '../x402/ledger.js';
import { goodsOf, ticketIn, words } from './stage.js';

const { SEED = '1' } = process.env;
const inFlight = 8;
// A call that needs so many turns is taken to be stuck.
const mostTurns = 40;

/** Draws a number below a bound. It depends only on the seed and the name, not on the order of concurrent calls. */
const draw = (name, bound) => createHash('sha256').update(`${SEED} ${name}`).digest().readUInt32BE() % bound;

function callOf (k) {
  const question = `kills ${k}`;
  const price = ['0', '1', '2500', '10000'][draw(`price ${k}`, 4)];
  const calls = [['shop__metered', { question, price }], ['current__fixed', { question }], ['web__request', { path: `/ask?question=${question}` }]];
  return calls[draw(`kind ${k}`, calls.length)];
}

/** Makes calls, and compares their answers and both sides' books with the ledger. It returns a line of figures. */
export async function buyThroughKills (stage, calls, callsPerKill) {
  const { shop } = stage;
  const key = await stage.openSession('killed', '25');
  const start = (slot) => stage.start({ key: key.file, wait: undefined }, [2025, 2026][slot]);
  const copies = [start(0), start(1)];
  await Promise.all(copies);

  // A kill follows the start of a run, when at least that call is under way. The others are at any stage.
  const counts = { kills: 0, tickets: 0 };
  const slots = new Map();
  const doomed = new Set(Array.from({ length: Math.ceil(calls / callsPerKill) }, (_, n) => `kills ${Math.min(n * callsPerKill + draw(`kill ${n}`, callsPerKill), calls - 1)}`));
  shop.onRun = (question) => {
    if (!doomed.delete(question)) return undefined;
    counts.kills++;
    const slot = slots.get(question);
    const killed = copies[slot].then(({ kill }) => kill());
    copies[slot] = killed.then(() => start(slot));
    return killed;
  };

  // An agent repeats a call that has got no ticket. That buys anew only if the kill has hit the result on its way to the host.
  async function buy (k) {
    let ticket;
    for (let turn = 0; turn < mostTurns; turn++) {
      const slot = draw(`copy ${k} ${turn}`, 2);
      const wallet = await copies[slot];
      slots.set(`kills ${k}`, slot);
      const result = await (ticket === undefined ? wallet.call(...callOf(k)) : wallet.result(ticket)).catch(() => undefined);
      if (result !== undefined && !result.isError) {
        assert.equal(shop.questions.get(goodsOf(result)), `kills ${k}`, 'want the answer of the own question');
        return /\(payment (\w+)\)/.exec(words(result))?.[1];
      }

      if (result !== undefined) {
        ticket = ticketIn(result);
        counts.tickets += Number(ticket !== undefined);
        assert.ok(ticket !== undefined || /Nothing was charged/.test(words(result)), `call ${k}: got "${words(result)}", want an answer, a ticket or no charge`);
      }
    }
    return assert.fail(`call ${k} has no answer after ${mostTurns} turns`);
  }

  const answered = [];
  let next = 0;
  await Promise.all(Array.from({ length: inFlight }, async () => {
    while (next < calls) answered.push(await buy(next++));
  }));
  shop.onRun = undefined;

  const ledger = (await ledgerOf({ net: stage.net, wallet: stage.owner })).filter(({ signer }) => signer === key.address);
  const wallet = await copies[0];
  const books = await wallet.books();
  const paid = answered.filter((id) => id !== undefined);
  const ids = new Set(ledger.map(({ id }) => id));
  assert.deepEqual([new Set(paid).size, paid.filter((id) => !ids.has(id))], [paid.length, []], 'want a payment of its own in the ledger for each paid answer');
  assert.ok(ledger.length - paid.length <= counts.kills, `got ${ledger.length} payments for ${paid.length} answers, want at most one more for each of ${counts.kills} kills`);

  assert.deepEqual(ledger.filter(({ id, amount }) => `${shop.sales.get(id)?.amount}` !== amount), [], "want each payment in the seller's books");
  const total = BigInt(Math.round(parseFloat(books.total) * 1e6));
  assert.deepEqual({ paid: books.paid, total, unclaimed: books.unclaimed }, { paid: ledger.length, total: await stage.used(key), unclaimed: [] }, "want the wallet's books to equal the ledger");
  assert.ok(counts.kills > 0 && counts.tickets > 0, 'want kills that meet calls');

  await Promise.all(copies.map(async (copy) => (await copy).kill()));
  return `${counts.kills} kills, ${counts.tickets} tickets, ${paid.length} paid answers, ${ledger.length} payments (SEED=${SEED})`;
}
