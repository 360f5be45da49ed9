// A network of real processes on this machine, and wallets with real deposits. Nothing of it outlives the test.
import { execFile, spawn } from 'node:child_process';
import { mkdtempSync, readFileSync, readdirSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { delimiter, dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';

import { readKeypairFile, readNetworkFile } from '@phantom-paradox/client/node';

const run = promisify(execFile);

// Bounds, not expectations: a busy machine is slow, and what never comes must still end the test.
export const deadline = 180_000;
const stopping = 20_000;

export const binary = process.env.PARADOX ?? fileURLToPath(new URL('../../../bin/paradox', import.meta.url));

/**
 * Starts a command and waits for a text in its output. `stop` ends the command and its children, and `kill` does so as a crash.
 * `output` returns the last that it has printed.
 */
export async function launch (command, says, options, ...args) {
  // A group of its own: the nodes end with their launcher, however it ends.
  const child = spawn(command, args, { ...options, detached: true, stdio: ['ignore', 'pipe', 'pipe'] });
  const ended = new Promise((resolve) => { child.once('exit', resolve); child.once('error', resolve); });
  const signal = (name) => { try { process.kill(-child.pid, name); } catch { /* it is gone */ } };
  const last = () => signal('SIGKILL');
  process.once('exit', last);
  const end = async (name) => {
    const timer = setTimeout(last, stopping);
    signal(name);
    await ended;
    clearTimeout(timer);
    process.off('exit', last);
    last();
  };
  const stop = () => end('SIGINT');
  let killed;
  try {
    const output = await ready(child, ended, says);
    return { stop, kill: () => (killed ??= end('SIGKILL')), said: output(), output };
  } catch (error) {
    await stop();
    throw error;
  }
}

/** Founds a network with four members and an observer, without traffic of its own. */
export async function startNetwork (flags = ['--withdraw-delay', '5s']) { // no traffic ends the wait of a withdrawal
  const directory = mkdtempSync(join(tmpdir(), 'paradox-js-'));
  const home = join(directory, 'demo');
  const remove = () => rmSync(directory, { recursive: true, force: true, maxRetries: 5 });
  let network;
  try {
    network = await launch(binary, 'a node of yours joins', {}, 'testnet', 'up', '--home', home, '--intents', '0', ...flags);
    const nodes = readdirSync(join(home, 'nodes')).sort().map((name) => addressOf(join(home, 'nodes', name, 'config.toml')));
    const stop = async () => { await network.stop(); remove(); };
    return { directory, home, nodes, said: network.said, file: await readNetworkFile(join(home, 'network.json')), stop, halt: network.stop, paradox: cli(home), fundedWallet: funded(directory, home) };
  } catch (error) {
    await network?.stop();
    remove();
    throw error;
  }
}

async function ready (child, ended, says) {
  let said = '';
  const up = new Promise((resolve) => {
    for (const stream of [child.stdout, child.stderr]) {
      stream.setEncoding('utf8');
      stream.on('data', (text) => { said = (said + text).slice(-20_000); if (said.includes(says)) resolve(); });
    }
  });
  let timer;
  const late = new Promise((resolve, reject) => { timer = setTimeout(() => reject(new Error(`it does not say "${says}" within ${deadline} ms:\n${said}`)), deadline); });
  const gone = ended.then((end) => { throw new Error(`it ended (${end}) before it said "${says}":\n${said}`); });
  gone.catch(() => {});
  try {
    await Promise.race([up, late, gone]);
    return () => said;
  } finally {
    clearTimeout(timer);
  }
}

function addressOf (config) {
  const text = readFileSync(config, 'utf8');
  const [, listen] = /\[api\][^[]*?listen = "(.*)"/.exec(text) ?? [];
  if (listen === undefined) throw new Error(`${config} has no api.listen`);
  return `http://${listen}`;
}

const environment = (home) => ({ ...process.env, PARADOX_HOME: join(home, 'you'), PATH: `${dirname(binary)}${delimiter}${process.env.PATH}` });

const cli = (home) => async (...args) => (await run(binary, args, { env: environment(home), timeout: deadline })).stdout;

/** Makes a wallet of a name and funds it; with an amount, it also deposits so much of TUSD. Gives its keypair file and its signer. */
const funded = (directory, home) => async (name, amount) => {
  const paradox = cli(home);
  const file = join(directory, `${name}.json`);
  await paradox('wallet', 'new', '--key', file);
  const signer = await readKeypairFile(file);
  await paradox('testnet', 'fund', signer.address, '--home', home);
  if (amount !== undefined) await paradox('wallet', 'deposit', `${amount}`, 'TUSD', '--key', file, '--yes');
  return { file, signer };
};
