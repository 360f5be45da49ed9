// Eight processes pay 600 references, each delivered twice, while they are killed and frozen and the database crashes.
// SEED draws the faults, but not the timing.
import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { createHash } from 'node:crypto';
import { test } from 'node:test';
import { setTimeout as pause } from 'node:timers/promises';
import { promisify } from 'node:util';

import { Backend, languages, path, times } from './backend.js';
import { direct, pooler } from './pool.js';

const { SEED = '1' } = process.env;
const referencesPerKey = 300;
// The answers after which the database crashes.
const crashesAt = [250, 600, 950];
// In milliseconds. The last one outlasts the time after which other workers help.
const freezes = [200, 500, 1000, 1000, 3000, 13_000];
// A gap would stop the key within so many further payments.
const nonceWindow = 1024;

const events = { answers: 0, repeats: 0, kills: 0, freezes: 0, crashes: 0 };
let draws = 0;
const draw = (n) => createHash('sha256').update(`${SEED} ${draws++}`).digest().readUInt32BE() % n;

/** Runs an order. One in twelve is hit by a signal, before a drawn step or a moment into it. */
async function disturbed (worker, order) {
  const result = await worker.run({ ...order, cold: draw(3) === 0, pause: draw(12) === 0 ? 1 + draw(6) : undefined });
  if (!result.paused) return result;

  const running = draw(2) === 0 ? worker.run({}) : undefined;
  await pause(draw(4));
  if (draw(2) === 0) {
    events.kills++;
    worker.signal('SIGKILL');
  } else {
    events.freezes++;
    worker.signal('SIGSTOP');
    await pause(freezes[draw(freezes.length)]);
    worker.signal('SIGCONT');
  }
  return running ?? worker.run({});
}

/** Works off a queue, and returns the ids that were reported for each reference. An uncertain job goes to its end. */
async function work (team, jobs, run) {
  const ids = new Map(jobs.map((reference) => [reference, new Set()]));
  await Promise.all(team.map(async (worker) => {
    for (let reference; (reference = jobs.shift()) !== undefined;) {
      const { id, error, uncertain } = await run(worker, reference);
      assert.ok(id !== undefined || uncertain, `${reference}: got "${error}", want a payment or an uncertain outcome`);
      if (uncertain) {
        events.repeats++;
        jobs.push(reference);
        await pause(300);
        continue;
      }

      ids.get(reference).add(id);
      if (crashesAt.includes(++events.answers)) {
        await promisify(execFile)(path('../../../../.ci/postgres'), ['--crash']);
        events.crashes++;
      }
    }
  }));
  return ids;
}

test('each reference settles once, and the key goes on paying', { timeout: 1_800_000 }, async (t) => {
  const backend = await Backend.start(languages.length);
  t.after(() => backend.stop());

  const keys = languages.map((language) => {
    const { address, pay } = backend.studio();
    const orderOf = (reference) => ({ ...pay, amount: '0.001', reference, memo: reference });
    return { address, orderOf, team: times(4, (k) => backend.worker(language, k < 2 ? pooler : direct)) };
  });

  await Promise.all(keys.map(async ({ address, orderOf, team }) => {
    const jobs = times(2 * referencesPerKey, (k) => `prize ${k >> 1}`);
    const ids = await work(team, jobs, (worker, reference) => disturbed(worker, orderOf(reference)));
    const settled = (await backend.settled(address)).map(({ memo, id }) => `${memo} ${id}`);
    assert.deepEqual(settled.sort(), [...ids].map(([reference, told]) => `${reference} ${[...told]}`).sort());
  }));
  t.diagnostic(JSON.stringify(events));
  assert.ok(events.kills > 0 && events.freezes > 0 && events.crashes === crashesAt.length, JSON.stringify(events));

  // Nobody repeats these two calls. The lost one settles all the same, and the refused one yields its nonce.
  await Promise.all(keys.map(async ({ address, orderOf, team }) => {
    for (const fault of ['lose', 'no_entry']) {
      while (!(await team[0].run({ ...orderOf(fault), fault })).steps?.includes('post')) await pause(300);
    }
    const later = nonceWindow + 76;
    await work(team, times(later, (k) => `later ${k}`), (worker, reference) => worker.run(orderOf(reference)));
    assert.equal((await backend.settled(address)).length, referencesPerKey + 1 + later);
  }));
});
