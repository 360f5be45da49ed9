// Starts a testnet, a sponsor and the game's server, with their keys and data in one directory. Run it again to continue.
import { execFileSync, spawn } from 'node:child_process';
import { existsSync, mkdirSync, readFileSync } from 'node:fs';
import { createInterface } from 'node:readline';
import { fileURLToPath } from 'node:url';

import { createParadoxClient } from '@phantom-paradox/client';
import { readKeypairFile, readNetworkFile } from '@phantom-paradox/client/node';

const { DATA = 'game-data', WINDOW = '90s', GIFTS = '20' } = process.env;
const script = (/** @type {string} */ path) => [fileURLToPath(new URL(path, import.meta.url))];
const children = /** @type {import('node:child_process').ChildProcess[]} */ ([]);

function stop (/** @type {number | null} */ code) {
  process.exitCode ??= code ?? 0;
  for (const child of children) child.kill();
}

/**
 * Runs a program until this one ends, and again if it is killed. It resolves with the first line of output that matches.
 * @type {(command: string, args: string[], ready: RegExp, env?: object) => Promise<string[]>}
 */
const run = (command, args, ready, env) => new Promise((resolve) => {
  const child = spawn(command, args, { env: { ...process.env, ...env } });
  children.push(child);
  child.once('exit', (code, signal) => (signal === 'SIGKILL' ? resolve(run(command, args, ready, env)) : stop(code)));
  child.stderr.pipe(process.stderr);
  for (const output of [child.stdout, child.stderr]) {
    createInterface(output).on('line', (line) => ready.test(line) && resolve(ready.exec(line) ?? []));
  }
});

for (const event of ['SIGINT', 'SIGTERM', 'exit']) process.once(event, () => stop(0));
mkdirSync(DATA, { recursive: true, mode: 0o700 });
process.chdir(DATA);

await run('paradox', ['testnet', 'up', '--home=testnet', '--intents=0', `--window=${WINDOW}`, '--prompt-sessions'], /nodes are ready/);
const NETWORK = 'testnet/network.json';
const NODES = `http://${/listen = "(.*)"/.exec(readFileSync('testnet/you/config.toml', 'utf8'))?.[1]}`;

for (const file of ['studio.json', 'sponsor.json', 'session.json']) {
  if (!existsSync(file)) execFileSync('paradox', ['wallet', 'new', '--key', file, '--home=testnet/you']);
}
const [studio, sponsor] = [await readKeypairFile('studio.json'), await readKeypairFile('sponsor.json')];
for (const { address } of [studio, sponsor]) execFileSync('paradox', ['testnet', 'fund', address, '--home=testnet']);
const client = createParadoxClient({ nodes: [NODES], network: await readNetworkFile(NETWORK) });
await client.ensureCanPay({ signer: studio, mint: 'TUSD', amount: '250', topUp: '500' });

const [, port] = await run(process.execPath, script('../sponsor/sponsor.js'), /port: (\d+)/, { NETWORK, KEY: 'sponsor.json', PORT: '0' });
const env = { NETWORK, NODES, GIFTS, SPONSOR: sponsor.address, SPONSOR_URL: `http://127.0.0.1:${port}` };
const [origin] = await run(process.execPath, script('server.js'), /^http\S+/, env);
console.log(`\nPlay at ${origin} and stop with Ctrl-C.\n`);
