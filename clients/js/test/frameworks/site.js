// An application outside of the checkout, with the packed packages, a network and wallets of its own.
import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { cpSync, mkdirSync, readdirSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { setTimeout as pause } from 'node:timers/promises';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';

import { createMemoryStore, createParadoxClient } from '@phantom-paradox/client';
import { createPayer } from '@phantom-paradox/x402';
import { wrapFetchWithPayment, x402Client } from '@x402/fetch';

import { deadline, launch, startNetwork } from '../network.js';

const here = fileURLToPath(new URL('.', import.meta.url));

/** The checkout whose packages are installed. PACKAGES_FROM can name another, such as a release. */
export const source = resolve(process.env.PACKAGES_FROM ?? join(here, '../../../..'));

export const bounded = { timeout: 5 * deadline };

/** Every prize, order and answer costs 1 TUSD, which has so many base units. */
const price = 1_000_000;

export const jobsOf = (name, count) => Array.from({ length: count }, (_, k) => `${name}-${k}`);

/** Delivers a job, and returns the id of the payment that the server calls settled. */
export async function deliver (url, job) {
  const response = await fetch(`${url}?job=${job}`, { method: 'POST', headers: { connection: 'close' }, signal: AbortSignal.timeout(deadline) });
  const text = await response.text();
  return response.ok ? text : `failed with ${response.status}`;
}

export class Site {
  #stops = [];

  async open () {
    const net = await startNetwork(['--members', '1', '--observers', '0', '--window', '2s']);
    this.#stops.push(net.stop);
    this.config = { network: net.file, nodes: net.nodes };
    this.client = createParadoxClient({ ...this.config, store: createMemoryStore() });
    this.directory = join(net.directory, 'site');
    mkdirSync(this.directory);

    this.wallets = await Promise.all(['payee', 'studio', 'visitor'].map((name) => net.fundedWallet(name, 200)));
    const [payee, studio, visitor] = this.wallets;
    this.visitor = visitor.signer;
    this.env = {
      ...process.env, NEXT_TELEMETRY_DISABLED: '1', PYTHONPATH: '', NETWORK: join(net.home, 'network.json'), NODE_URL: net.nodes[0],
      KEY: studio.file, VISITOR: visitor.file, PAY_TO: payee.signer.address,
    };
    await this.#settledBalance();
  }

  async close () {
    for (const stop of this.#stops.reverse()) await stop();
  }

  copy (from, to = '.') {
    cpSync(resolve(here, from), join(this.directory, to), { recursive: true });
  }

  run (command, ...args) {
    return promisify(execFile)(command, args, { cwd: this.directory, env: this.env, ...bounded });
  }

  /** Installs the versions of the lock file, and the packed packages. */
  install () {
    const packed = join(source, 'dist/js');
    const files = readdirSync(packed).filter((name) => !name.includes('gossip')).map((name) => join(packed, name));
    return this.run('npm', 'install', '--prefer-offline', '--ignore-scripts', ...files);
  }

  /** Starts a server, which prints its address and then `says`. */
  async serve (says, command, ...args) {
    const { said, kill, output } = await launch(command, says, { cwd: this.directory, env: this.env }, ...args);
    this.#stops.push(kill);
    return { url: /http:\/\/127\.0\.0\.1:\d+/.exec(said)[0], output };
  }

  /** Returns a fetch with which the visitor pays for answers. */
  payingFetch () {
    const payer = createPayer({ ...this.config, store: createMemoryStore(), signer: this.visitor, dollars: ['TUSD'] });
    return wrapFetchWithPayment(payer.fetch, new x402Client().register(payer.network, payer.scheme));
  }

  /** Asserts that a task adds so many payments to the payee's settled balance, and returns its result. */
  async assertSettles (want, task) {
    const before = await this.#settledBalance();
    const result = await task();
    const got = Number(await this.#settledBalance() - before) / price;
    assert.equal(got, want, `want ${want} payments in the settled balance, got ${got}`);
    return result;
  }

  /** Delivers all jobs to two addresses or functions at once. Both must name the same payment, and no two jobs may share one. */
  async assertPaidOnce (jobs, targets) {
    const deliverTwice = (job) => Promise.all(targets.map((target) => (typeof target === 'string' ? deliver(target, job) : target(job))));
    const answers = await this.assertSettles(jobs.length, () => Promise.all(jobs.map(deliverTwice)));
    const [first, second] = [0, 1].map((k) => answers.map((pair) => pair[k]));
    assert.deepEqual(first, second);
    assert.equal(new Set(first.filter((id) => !id.startsWith('failed'))).size, jobs.length);
  }

  /** Returns the payee's balance once no wallet has anything on its way. */
  async #settledBalance () {
    const signal = AbortSignal.timeout(deadline);
    const isQuiet = ({ pending, entries: [entry] }) => pending.length === 0 && entry?.balance > 0n && (entry.confirmed ?? entry.spendable) === entry.balance;
    for (;; await pause(100, undefined, { signal })) {
      const states = await Promise.all(this.wallets.map(({ signer }) => this.client.wallet(signer.address, { signal })));
      if (states.every((state) => isQuiet(state) && state.height === states[0].height)) return states[0].entries[0].balance;
    }
  }
}
