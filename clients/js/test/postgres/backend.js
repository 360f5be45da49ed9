// Workers as processes, and wallets for them on a real network.
import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { randomBytes } from 'node:crypto';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { setTimeout as pause } from 'node:timers/promises';
import { fileURLToPath } from 'node:url';

import { createMemoryStore, createParadoxClient } from '@phantom-paradox/client';
import { createKeypairSigner, keyBytes } from '@phantom-paradox/core';

import { deadline, startNetwork } from '../network.js';
import { openPool, pooler } from './pool.js';

export const path = (name) => fileURLToPath(new URL(name, import.meta.url));
export const times = (n, make) => Array.from({ length: n }, (_, k) => make(k));
export const bounded = { timeout: 2 * deadline };

const commands = {
  js: [process.execPath, path('worker.js')],
  python: [path('../../../python/.venv/bin/python'), '-B', path('../../../python/tests/postgres_worker.py')],
};
export const languages = Object.keys(commands);

/** Polls until a condition holds. */
export async function until (what, holds) {
  for (const end = Date.now() + deadline; !(await holds()); await pause(50)) {
    assert.ok(Date.now() < end, `waited in vain until ${what}`);
  }
}

/** A Worker starts its process with the first order, and again after a kill. */
class Worker {
  #child;
  #lines;

  constructor (language, config) {
    this.command = [...commands[language], JSON.stringify(config)];
  }

  async run (order) {
    if (this.#child === undefined) {
      const env = { ...process.env, PYTHONPATH: path('../../../python') };
      this.#child = spawn(this.command[0], this.command.slice(1), { env, stdio: ['pipe', 'pipe', 'inherit'] });
      this.#child.stdin.on('error', () => {});
      this.#lines = createInterface(this.#child.stdout)[Symbol.asyncIterator]();
    }

    this.#child.stdin.write(`${JSON.stringify(order)}\n`);
    const { value } = await this.#lines.next();
    if (value !== undefined) return JSON.parse(value);
    this.#child = undefined;
    return { error: 'the worker has ended', uncertain: true };
  }

  /** Runs an order that must succeed, and returns its intent's id. */
  async must (order) {
    const { id, error } = await this.run(order);
    assert.equal(error, undefined);
    return id;
  }

  /** Runs `meanwhile` while an order is paused, and returns both results. It returns nothing if that never pauses. */
  async around (order, meanwhile) {
    if (!(await this.run(order)).paused) return undefined;
    const other = await meanwhile().catch((error) => ({ error: String(error) }));
    return [await this.run({}), other];
  }

  signal (name) {
    this.#child?.kill(name);
  }
}

/** A Backend has a network of two nodes, and funded wallets that each test takes for itself. */
export class Backend {
  #workers = [];
  #pool = openPool();

  static async start (wallets, flags = []) {
    const net = await startNetwork(['--members', '1', '--observers', '1', ...flags]);
    const config = { nodes: net.nodes, network: net.file, pollInterval: 50, answerTimeout: 120_000 };
    const client = createParadoxClient({ ...config, store: createMemoryStore() });
    const backend = Object.assign(new Backend(), { net, config, client, bank: await net.fundedWallet('bank', 1000) });
    backend.wallets = times(wallets, () => backend.newKey());

    const sheet = join(net.directory, 'wallets.csv');
    const rows = backend.wallets.map(({ address }) => `${address},10,${address}\n`);
    writeFileSync(sheet, `address,amount,reference\n${rows.join('')}`);
    for (const node of net.nodes) {
      await until('the bank has funds', async () => (await get(`${node}/api/wallets/${backend.bank.signer.address}`)).entries?.length);
    }
    await net.paradox('payout', sheet, '--mint', 'TUSD', '--key', backend.bank.file, '--open-entries', '--yes');
    await backend.settled(backend.bank.signer.address);
    return backend;
  }

  newKey () {
    const seed = randomBytes(32);
    const signer = createKeypairSigner(seed);
    const file = join(this.net.directory, `${signer.address}.json`);
    writeFileSync(file, JSON.stringify([...seed, ...keyBytes(signer.address)]), { mode: 0o600 });
    return { signer, file, address: signer.address };
  }

  /** Returns a new wallet, with the order by which it pays the bank from an outbox of its own. */
  studio () {
    const wallet = this.wallets.pop();
    return { ...wallet, pay: { call: 'pay', key: wallet.file, outbox: wallet.address, to: this.bank.signer.address } };
  }

  /** Returns a worker. Successive ones ask different nodes. */
  worker (language, url = pooler) {
    const node = this.net.nodes[this.#workers.length % this.net.nodes.length];
    this.#workers.push(new Worker(language, { node, url, network: join(this.net.home, 'network.json') }));
    return this.#workers.at(-1);
  }

  async sql (text, ...values) {
    return (await this.#pool.query(text, values)).rows;
  }

  /** Waits until all nodes show an intent as settled. */
  async awaitSettled (id) {
    for (const node of this.net.nodes) {
      await until(`${id} has settled`, async () => (await get(`${node}/api/intents/${id}`)).state === 'settled');
    }
  }

  /** Waits until no node has an unsettled intent of a wallet, and returns the rows of the payments that it has made. */
  async settled (wallet) {
    const history = (node, after) =>
      get(`${node}/api/wallets/${wallet}/history?kind=pay&direction=out&limit=200${after ? `&after=${after}` : ''}`);
    await until('the nodes agree that all has settled', async () => {
      const pages = await Promise.all(this.net.nodes.map((node) => history(node)));
      return pages.every((page) => !page.unsettled?.length && page.history[0]?.id === pages[0].history[0]?.id);
    });

    const rows = [];
    let page;
    do {
      page = await history(this.net.nodes[0], page && encodeURIComponent(page.next));
      rows.push(...page.history);
    } while (page.next);
    return rows;
  }

  async stop () {
    this.#workers.forEach((worker) => worker.signal('SIGKILL'));
    await this.net.stop();
  }
}

const get = async (url) => (await fetch(url)).json();
