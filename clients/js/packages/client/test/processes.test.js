// Several processes on the directory of one file store.
import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { EventEmitter, once } from 'node:events';
import { copyFileSync, mkdtempSync, rmSync } from 'node:fs';
import { createServer } from 'node:http';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { buffer } from 'node:stream/consumers';
import { test } from 'node:test';
import { fileURLToPath } from 'node:url';

import { createFileStore } from '@phantom-paradox/client/node';

import { newDirectory } from './directory.js';
import { json, mint, signerOf } from './fake.js';
import { world } from './ledger.js';

const alice = signerOf('alice');
const prize = (reference) => ({ signer: alice, to: signerOf('bob').address, mint: mint.mint, amount: 5n, reference });
const onLinux = { skip: process.platform !== 'linux' && 'only Linux has the locks' };

/** Returns a ledger behind a socket, a client of it in this process, and a function that starts a worker. */
async function setup (t) {
  const directory = mkdtempSync(join(tmpdir(), 'paradox-outbox-'));
  const { ledger, clock, device, paid } = world(0);
  clock.now = Date.now;
  const trouble = new EventEmitter();
  const server = createServer(async (request, response) => {
    if (request.method === 'POST' && trouble.emit('swallowed')) return;
    const answer = await ledger.handle(request.url, { method: request.method, body: await buffer(request) });
    if (request.method === 'POST' && trouble.emit('unanswered')) return;
    response.writeHead(answer.status).end(await answer.text());
  });
  server.keepAliveTimeout = 0;
  await once(server.listen(0, '127.0.0.1'), 'listening');

  const children = [];
  t.mock.method(process, 'emitWarning', () => {});
  t.after(() => {
    children.forEach((child) => child.kill('SIGKILL'));
    server.close();
    rmSync(directory, { recursive: true, maxRetries: 5 });
  });

  const start = async (files = 'hard') => {
    const command = [process.execPath, '--no-warnings', fileURLToPath(new URL('worker.js', import.meta.url)), directory, `http://127.0.0.1:${server.address().port}`];
    const child = spawn('bash', ['-c', `ulimit -n ${files} && exec "$@"`, '-', ...command], { stdio: ['ignore', 'inherit', 'inherit', 'ipc'] });
    children.push(child);
    await once(child, 'message');
    return Object.assign(child, { order: async (order) => child.send(order) && (await once(child, 'message'))[0] });
  };
  return { directory, ledger, device, start, paid, trouble, client: device(createFileStore(directory)) };
}

for (const files of ['hard', 160]) {
  test(`two processes pay each of many equal prizes once, with the limit ${files} on open files`, onLinux, async (t) => {
    const { start, paid } = await setup(t);
    const [first, second] = await Promise.all([start(files), start(files)]);
    const references = Array.from({ length: 30 }, (_, k) => `prize ${k}`);

    const [ids, others] = await Promise.all([first.order({ references }), second.order({ references: references.toReversed() })]);
    assert.deepEqual(others.toReversed(), ids);
    assert.equal(paid(alice), 150n);
  });
}

/** Lets a new process pay a reference and end by itself, which closes its database. */
async function runJob (start, reference) {
  const job = await start();
  const ids = await job.order({ references: [reference] });
  job.disconnect();
  await once(job, 'exit');
  return ids;
}

test('a job does not pay again what a server has paid after its own backup', onLinux, async (t) => {
  const { start, paid } = await setup(t);
  const server = await start();
  await server.order({ references: ['first'] });
  await server.order({ references: [], backup: newDirectory(t) });
  await runJob(start, 'first');

  const ids = await server.order({ references: ['second'] });
  assert.deepEqual([await runJob(start, 'second'), paid(alice)], [ids, 10n]);
});

test('after its own backup and a SIGTERM, outbox.db alone has all that a server has paid', onLinux, async (t) => {
  const { directory, device, start, paid } = await setup(t);
  const server = await start();
  await server.order({ references: ['first'] });
  await server.order({ references: [], backup: newDirectory(t) });
  await runJob(start, 'first');
  const [id] = await server.order({ references: ['second'] });
  server.kill('SIGTERM');
  await once(server, 'exit');

  const copy = newDirectory(t);
  copyFileSync(join(directory, 'outbox.db'), join(copy, 'outbox.db'));
  for (const place of [directory, copy]) {
    assert.deepEqual([(await device(createFileStore(place)).pay(prize('second'))).id, paid(alice)], [id, 10n]);
  }
});

test('a process that hangs delays only its own reference, and a kill frees that', onLinux, async (t) => {
  const { start, paid, client } = await setup(t);
  const worker = await start();
  assert.equal(await worker.order({ references: ['rent'], hangs: true }), 'hanging');
  worker.kill('SIGSTOP');

  const stop = new AbortController();
  const [given, waiting] = [client.pay(prize('rent'), stop), client.pay(prize('rent'))];
  await client.pay(prize('lunch'));
  stop.abort();
  await assert.rejects(given, { name: 'AbortError' });
  assert.equal(paid(alice), 5n);

  worker.kill('SIGKILL');
  await waiting;
  assert.equal(paid(alice), 10n);
});

test('a restart sends the signature of a process that hangs', onLinux, async (t) => {
  const { start, paid, trouble, client } = await setup(t);
  const worker = await start();
  worker.send({ references: ['rent'] });
  await once(trouble, 'swallowed');

  assert.deepEqual((await client.resume()).map(({ reference }) => reference), ['rent']);
  assert.equal(paid(alice), 5n);
});

for (const [event, moment] of [['swallowed', 'before'], ['unanswered', 'after']]) {
  test(`a process that is killed ${moment} its split arrives pays it once`, onLinux, async (t) => {
    const { ledger, start, trouble } = await setup(t);
    const described = await ledger.network().json();
    ledger.network = () => json({ ...described, amendments: [{ height: 1, version: 5 }] });

    const platform = signerOf('platform').address;
    const job = { references: ['order'], shares: { [platform]: '20%' } };
    const killed = await start();
    killed.send(job);
    await once(trouble, event);
    killed.kill('SIGKILL');
    await once(killed, 'exit');

    const ids = await (await start()).order(job);
    const got = [...ledger.intents]
      .map(([id, { amount, shares }]) => [id, ledger.states.get(id).state, amount, shares]);
    assert.deepEqual(got, [[ids[0], 'settled', 4n, [{ to: platform, amount: 1n }]]]);
  });
}
