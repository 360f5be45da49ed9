// Workers of the checkout and of the last release on one directory. `make sim-lives-js` builds that release.
import assert from 'node:assert/strict';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';
import { pathToFileURL } from 'node:url';

import { createParadoxClient } from '@phantom-paradox/client';
import { createFileStore } from '@phantom-paradox/client/node';

import { file, json, mint, problem, signerOf } from './fake.js';
import { world } from './ledger.js';
import { namingNode } from './naming.js';

const { RELEASE } = process.env;
const withRelease = { skip: RELEASE === undefined && 'it needs the last release, which make sim-lives-js builds' };
const alice = signerOf('alice');
const payment = { signer: alice, to: signerOf('bob').address, mint: mint.mint, amount: 5n, reference: 'job' };

/** Returns a function that starts a worker. Its submissions pass `send`, which is given the way to the node. */
async function setup (t) {
  const directory = mkdtempSync(join(tmpdir(), 'paradox-outbox-'));
  t.after(() => rmSync(directory, { recursive: true }));
  const { ledger, clock, paid } = world(0);
  const node = namingNode(ledger);
  const releases = { last: (await import(pathToFileURL(RELEASE))).createParadoxClient, next: createParadoxClient };

  const start = (release, send = (forward) => forward()) => {
    const fetch = (url, init) => (init.method === 'POST' ? send(() => node.fetch(url, init)) : node.fetch(url, init));
    return releases[release]({ nodes: ['http://n0'], network: file, fetch, clock, store: createFileStore(directory) });
  };
  return { start, paid };
}

for (const [first, second] of [['last', 'next'], ['next', 'last']]) {
  test(`the ${second} release continues what the ${first} has left uncertain`, withRelease, async (t) => {
    const { start, paid } = await setup(t);
    const lose = (forward) => forward().then(() => problem(502, 'lost'));
    const { context: { id } } = await start(first, lose).pay(payment).catch((error) => error);
    assert.deepEqual([(await start(second).pay(payment)).id, paid(alice)], [id, 5n]);
  });

  test(`the ${second} release restarts while the ${first} is sending`, withRelease, async (t) => {
    const { start, paid } = await setup(t);
    let restart;
    const sendLate = async (forward) => {
      restart ??= start(second).resume();
      await restart;
      return forward();
    };
    const { id } = await start(first, sendLate).pay(payment);
    assert.deepEqual([(await start(second).pay(payment)).id, paid(alice)], [id, 5n]);
  });

  test(`the next release sends nothing that the ${first} has seen refused`, withRelease, async (t) => {
    const { start, paid } = await setup(t);
    await assert.rejects(start(second, () => problem(502, 'lost')).pay(payment));
    await assert.rejects(start(first, () => json({ results: [{ code: 'no_entry' }] })).pay(payment), /no_entry/);

    await start('next').resume();
    await start(first === 'next' ? 'last' : 'next').resume();
    assert.equal(paid(alice), 0n);
  });
}

test('the next release sends no payment without a reference whose repeat the last has seen refused', withRelease, async (t) => {
  const { start, paid } = await setup(t);
  const tip = { ...payment, reference: undefined };
  await assert.rejects(start('last', () => problem(502, 'lost')).pay(tip));
  await assert.rejects(start('last', () => json({ results: [{ code: 'no_entry' }] })).pay(tip), /no_entry/);

  await start('next').resume();
  assert.equal(paid(alice), 0n);
});
