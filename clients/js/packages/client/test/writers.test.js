// A second process on the directory of a file store, where no lock keeps the two apart.
import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, rmSync, utimesSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';

import { createFileStore } from '@phantom-paradox/client/node';

import { mint, signerOf } from './fake.js';
import { world } from './ledger.js';

const alice = signerOf('alice');
const prize = (reference) => ({ signer: alice, to: signerOf('bob').address, mint: mint.mint, amount: 5n, reference });
const busy = /uses the directory .* stop it before you start this one/;
const container = 'process 1.0 on another\nits own locks';

function newDirectory (t) {
  const directory = mkdtempSync(join(tmpdir(), 'paradox-outbox-'));
  t.after(() => rmSync(directory, { recursive: true, maxRetries: 5 }));
  return directory;
}

/** Starts a process without locks, which writes a record, prints the outcome, and stays. */
async function startOnMac (t, directory) {
  const program = `
    Object.defineProperty(process, 'platform', { value: 'darwin' });
    const store = (await import(process.argv[1])).createFileStore(process.argv[2]);
    await store.list();
    console.log(await store.set({ reference: 'rent' }).then(() => 'written', String));
    process.stdin.resume();`;
  const entry = import.meta.resolve('@phantom-paradox/client/node');
  const child = spawn(process.execPath, ['--input-type=module', '--eval', program, entry, directory]);
  const ended = once(child, 'exit');
  const kill = () => child.kill('SIGKILL') && ended;
  t.after(kill);

  const [line] = await once(child.stdout, 'data');
  return { kill, outcome: String(line).trim() };
}

test('a reload whose processes overlap fails, and one that stops the old process first does not', async (t) => {
  const directory = newDirectory(t);
  const old = await startOnMac(t, directory);
  assert.equal(old.outcome, 'written');
  assert.match((await startOnMac(t, directory)).outcome, busy);

  await old.kill();
  assert.equal((await startOnMac(t, directory)).outcome, 'written');
});

test('a second container signs nothing while the first lives, and takes over once that has gone', async (t) => {
  const path = join(newDirectory(t), 'claim');
  const { device, paid } = world(0);
  const client = device(createFileStore(join(path, '..')));
  writeFileSync(path, container);

  const heartbeat = setInterval(() => utimesSync(path, new Date(), new Date()), 20);
  await assert.rejects(client.pay(prize('rent')), busy).finally(() => clearInterval(heartbeat));
  assert.deepEqual([paid(alice), await client.outbox()], [0n, []]);

  utimesSync(path, 1, 1);
  await client.pay(prize('rent'));
  assert.equal(paid(alice), 5n);
});

test('a process that has lost its directory to another signs nothing more', async (t) => {
  const path = join(newDirectory(t), 'claim');
  const { device, paid } = world(0);
  const client = device(createFileStore(join(path, '..')));
  await client.pay(prize('rent'));

  writeFileSync(path, container);
  utimesSync(path, 1, 1);
  await assert.rejects(client.pay(prize('lunch')), busy);
  assert.equal(paid(alice), 5n);
});
