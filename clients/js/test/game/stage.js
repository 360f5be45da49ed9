// The example game as its one command starts it, and the means to crash its server.
import { execFileSync } from 'node:child_process';
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { createServer } from 'node:net';
import { delimiter, dirname, join } from 'node:path';
import { setTimeout } from 'node:timers/promises';

import { createMemoryStore, createParadoxClient } from '@phantom-paradox/client';

import { binary, deadline, launch } from '../network.js';

/** Polls until a function returns something, and returns that. */
export async function until (look) {
  for (const end = Date.now() + deadline; Date.now() < end; await setTimeout(100)) {
    const found = await look();
    if (found) return found;
  }
  throw new Error(`still false after ${deadline} ms: ${look}`);
}

async function freePort () {
  const server = createServer().listen(0, '127.0.0.1');
  await once(server, 'listening');
  const { port } = server.address();
  await once(server.close(), 'close');
  return port;
}

function childrenOf (parent) {
  const table = execFileSync('ps', ['-A', '-ww', '-o', 'ppid=,pid=,args='], { encoding: 'utf8' });
  return [...table.matchAll(new RegExp(`^ *${parent} +(\\d+) (.*)`, 'gm'))].map(([, pid, args]) => ({ pid: Number(pid), args }));
}

/** Runs a shell command that starts the game in a directory. */
export async function startGame (command, cwd, settings) {
  const env = { ...process.env, PATH: dirname(binary) + delimiter + process.env.PATH, PORT: await freePort(), ...settings };
  const start = () => launch(`echo "pid $$"; exec ${command}`, 'Play at', { shell: true, cwd, env });
  let running = await start();

  const url = `http://127.0.0.1:${env.PORT}`;
  const config = await (await fetch(`${url}/config`)).json();
  const client = createParadoxClient({ nodes: config.nodes, network: config.network, pollInterval: 100, store: createMemoryStore() });
  const data = join(cwd, 'game-data');
  const state = () => JSON.parse(readFileSync(join(data, 'game.json'), 'utf8'));
  const pidOf = (program) => childrenOf(/pid (\d+)/.exec(running.said)[1]).find(({ args }) => args.includes(program)).pid;

  return {
    url, env, config, client, data, state,
    stop: () => running.stop(),
    output: () => running.output(),

    async restart () {
      await running.stop();
      running = await start();
    },

    /** Kills the server, and waits for the next one. */
    async crash () {
      process.kill(pidOf('server.js'), 'SIGKILL');
      await until(() => fetch(`${url}/config`).catch(() => false));
    },

    /** Takes some steps while the server is frozen, and then kills it. */
    async withoutServer (steps) {
      process.kill(pidOf('server.js'), 'SIGSTOP');
      await steps().finally(() => this.crash());
    },

    /** Takes some steps while the nodes are frozen, so that no payment is made in between. */
    async withoutNodes (steps) {
      const nodes = childrenOf(pidOf('testnet up'));
      for (const { pid } of nodes) process.kill(pid, 'SIGSTOP');
      await steps().finally(() => nodes.forEach(({ pid }) => process.kill(pid, 'SIGCONT')));
    },

    /** Takes some steps while the sponsor is frozen. */
    async withoutSponsor (steps) {
      const pid = pidOf('sponsor.js');
      process.kill(pid, 'SIGSTOP');
      await steps().finally(() => process.kill(pid, 'SIGCONT'));
    },

    /** Returns the balances of wallets once the server owes nothing and their payments have settled. */
    async balances (...wallets) {
      const read = () => Promise.all([config.studio, ...wallets].map((wallet) => client.wallet(wallet)));
      await until(async () => state().debts.length === 0 && (await read()).every(({ pending }) => pending.length === 0));
      return (await read()).slice(1).map(({ entries }) => entries[0].balance);
    },
  };
}
