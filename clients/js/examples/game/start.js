// Starts a testnet, a sponsor and the game's server, with their keys and data in one directory. Run
// it again to continue. Its arguments go to `paradox testnet up`.
import { execFileSync, spawn } from 'node:child_process';
import { randomUUID } from 'node:crypto';
import { existsSync, mkdirSync, readFileSync } from 'node:fs';
import { resolve as absolute } from 'node:path';
import { createInterface } from 'node:readline';
import { fileURLToPath } from 'node:url';

import { createParadoxClient } from '@phantom-paradox/client';
import { readKeypairFile, readNetworkFile } from '@phantom-paradox/client/node';

const { DATA = 'game-data', WINDOW = '90s', GIFTS = '20' } = process.env;
const networkFile = 'testnet/network.json';
const pictures = process.env.PICTURES && absolute(process.env.PICTURES);
if (pictures && !existsSync(pictures)) throw new Error(`PICTURES: there is no folder ${pictures}`);
const stock = process.env.STOCK && absolute(process.env.STOCK);

// Each cup is an item, and a network keeps its limit of items for ever. This is the highest.
const maxItems = 1_048_576;

/** @type {import('node:child_process').ChildProcess[]} */
const children = [];

/** @param {number | null} code */
function stop(code) {
  process.exitCode ??= code ?? 0;
  for (const child of children) child.kill();
}

/**
 * Runs a program until this one ends, and again if it is killed.
 * @param {string} command
 * @param {string[]} args
 * @param {RegExp} ready the line of output that the program prints when it is ready
 * @param {object} [env]
 * @returns {Promise<string[]>} the match of that line
 */
function run(command, args, ready, env) {
  const child = spawn(command, args, { env: { ...process.env, ...env } });
  children.push(child);
  child.stderr.pipe(process.stderr);

  return new Promise((resolve) => {
    child.once('exit', (code, signal) => {
      if (signal === 'SIGKILL') {
        resolve(run(command, args, ready, env));
      } else {
        stop(code);
      }
    });

    for (const output of [child.stdout, child.stderr]) {
      createInterface(output).on('line', (line) => {
        const match = ready.exec(line);
        if (match) resolve(match);
      });
    }
  });
}

/**
 * @param {string} path relative to this file
 * @param {RegExp} ready
 * @param {object} env
 */
function runScript(path, ready, env) {
  return run(process.execPath, [fileURLToPath(new URL(path, import.meta.url))], ready, env);
}

/** Founds or continues the testnet, and returns the URL of a node. */
async function startTestnet() {
  const flags = ['--home=testnet', '--intents=0', `--api-catalogues=${absolute('site')}`];
  const hasWindow = !/^0s?$/.test(WINDOW);
  if (hasWindow) flags.push(`--window=${WINDOW}`, '--prompt-sessions');
  if (!existsSync(networkFile)) flags.push(`--max-items=${maxItems}`);
  await run('paradox', ['testnet', 'up', ...flags, ...process.argv.slice(2)], /nodes are ready/);

  const config = readFileSync('testnet/you/config.toml', 'utf8');
  return `http://${/listen = "(.*)"/.exec(config)?.[1]}`;
}

/** Signs the cards that the server has written. The nodes read the folder, and ask no domain. */
function buildCatalogue() {
  const flags = ['--domain=game.example', '--out=site', '--key=studio.json', '--home=testnet/you'];
  try {
    execFileSync('paradox', ['catalogue', 'build', 'cards', ...flags]);
  } catch {
    process.exit(1); // The command has named the file.
  }
}

/** @param {string} file */
function readOrCreateKey(file) {
  if (!existsSync(file)) {
    execFileSync('paradox', ['wallet', 'new', '--key', file, '--home=testnet/you']);
  }
  return readKeypairFile(file);
}

for (const event of ['SIGINT', 'SIGTERM', 'exit']) {
  process.once(event, () => stop(0));
}
mkdirSync(DATA, { recursive: true, mode: 0o700 });
process.chdir(DATA);

const node = await startTestnet();
const studio = await readOrCreateKey('studio.json');
const sponsor = await readOrCreateKey('sponsor.json');
await readOrCreateKey('session.json');

// The sponsor needs SOL, and the studio a balance for the gifts.
for (const { address } of [studio, sponsor]) {
  execFileSync('paradox', ['testnet', 'fund', address, '--home=testnet']);
}
const client = createParadoxClient({ nodes: [node], network: await readNetworkFile(networkFile) });
await client.ensureCanPay({ signer: studio, mint: 'TUSD', amount: '250', topUp: '500' });

// A royalty is paid only in the mints in which the studio has an entry.
for (const { mint } of client.network.mints) {
  if (!(await client.hasEntry(studio.address, mint)))
    await client.openEntry({ signer: studio, mint });
}

const shared = { NETWORK: networkFile, GRANT_SECRET: randomUUID() };
const [, sponsorPort] = await runScript('../sponsor/sponsor.js', /port: (\d+)/, {
  ...shared,
  KEY: 'sponsor.json',
  PORT: '0',
});
const [origin] = await runScript('server.js', /^http\S+/, {
  ...shared,
  GIFTS,
  NODES: node,
  PICTURES: pictures,
  SPONSOR: sponsor.address,
  SPONSOR_URL: `http://127.0.0.1:${sponsorPort}`,
  STOCK: stock,
  TOP_UP: `To top up, run: paradox wallet fund ${node} --to {wallet}`,
});
buildCatalogue();
console.log(`\nThe market is at ${node}/market\nPlay at ${origin} and stop with Ctrl-C.\n`);
