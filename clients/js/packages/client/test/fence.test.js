// The last release on a directory of the checkout. `make sim-lives-js` builds that release.
import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { cpSync } from 'node:fs';
import { test } from 'node:test';
import { pathToFileURL } from 'node:url';

import { createFileStore } from '@phantom-paradox/client/node';

import { newDirectory } from './directory.js';
import { file, json, mint, problem, signerOf } from './fake.js';
import { world } from './ledger.js';

const { RELEASE } = process.env;
const withRelease = { skip: RELEASE === undefined && 'it needs the last release, which make sim-lives-js builds' };
const client = RELEASE && pathToFileURL(RELEASE);
const node = RELEASE && new URL('node.mjs', client);
const last = RELEASE && { ...await import(client), ...await import(node) };

const alice = signerOf('alice');
const payment = { signer: alice, to: signerOf('bob').address, mint: mint.mint, amount: 5n, reference: 'job' };

/** Returns a world, and a function that starts the last release in it. Its submissions pass `send`. */
function setup () {
  const w = world(0);
  const startLast = (store, send = (forward) => forward()) => {
    const forward = (url, init) => w.ledger.handle(url.slice('http://n0'.length), init);
    const fetch = (url, init) => (init.method === 'POST' ? send(() => forward(url, init)) : forward(url, init));
    return last.createParadoxClient({ nodes: ['http://n0'], network: file, fetch, clock: w.clock, store });
  };
  return { ...w, startLast };
}

/** Returns a directory with the database and the log that a task of the last release has left. */
async function leftBy (t, task) {
  const used = newDirectory(t);
  const store = last.createFileStore(used);
  await task(store);

  const directory = newDirectory(t); // This process keeps the first one open.
  cpSync(used, directory, { recursive: true });
  return directory;
}

const calls = {
  'a paid reference': (old, signer) => old.pay({ ...payment, signer }),
  'a new reference': (old, signer) => old.pay({ ...payment, signer, reference: 'other' }),
  'an ask': (old, signer) => old.ask({ signer, item: 'axe', mint: mint.mint, amount: 5n, reference: 'axe' }),
  'a restart': (old) => old.resume(),
};

for (const [name, call] of Object.entries(calls)) {
  test(`the last release fails at ${name} before it signs`, withRelease, async (t) => {
    const { startLast, device, paid } = setup();
    const imported = await leftBy(t, (store) => startLast(store).pay(payment));
    const fresh = newDirectory(t);
    await device(createFileStore(imported)).pay(payment);
    await createFileStore(fresh).list();

    const signer = { ...alice, sign: () => assert.fail('want no signature, got a request for one') };
    for (const directory of [imported, fresh]) {
      await assert.rejects(call(startLast(last.createFileStore(directory)), signer), /has version 2/);
    }
    await device(createFileStore(imported)).pay(payment);
    assert.equal(paid(alice), 5n);
  });
}

test('the checkout continues what the last release has left uncertain', withRelease, async (t) => {
  const { startLast, device, paid } = setup();
  const lose = (forward) => forward().then(() => problem(502, 'lost'));
  let id;
  const directory = await leftBy(t, (store) => startLast(store, lose).pay(payment).catch(({ context }) => { id = context.id; }));
  assert.deepEqual([(await device(createFileStore(directory)).pay(payment)).id, paid(alice)], [id, 5n]);
});

test('the checkout sends nothing that the last release has seen refused', withRelease, async (t) => {
  const { startLast, device, paid } = setup();
  const directory = await leftBy(t, async (store) => {
    await assert.rejects(startLast(store, () => problem(502, 'lost')).pay(payment));
    await assert.rejects(startLast(store, () => json({ results: [{ code: 'no_entry' }] })).pay(payment), /no_entry/);
  });

  await device(createFileStore(directory)).resume();
  assert.equal(paid(alice), 0n);
});

test('the checkout waits until the last release has stopped', withRelease, async (t) => {
  const directory = newDirectory(t);
  const program = `
    const store = (await import(process.argv[1])).createFileStore(process.argv[2]);
    await store.list();
    await store.set({ reference: 'job' });
    console.log('written');
    process.stdin.resume();`;
  const old = spawn(process.execPath, ['--input-type=module', '--eval', program, node.href, directory]);
  t.after(() => old.kill('SIGKILL'));
  await once(old.stdout, 'data');

  const store = createFileStore(directory);
  await assert.rejects(store.list(), /Stop that process/);

  old.kill('SIGKILL');
  await once(old, 'exit');
  assert.deepEqual(await store.list(), [{ reference: 'job' }]);
});
