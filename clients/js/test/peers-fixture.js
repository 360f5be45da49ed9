// What the tests of wallets behind proxies share.
import { once } from 'node:events';
import { createServer } from 'node:net';
import { setTimeout } from 'node:timers/promises';
import { fileURLToPath } from 'node:url';

import { build } from 'esbuild';
import { chromium } from 'playwright-core';

import { deadline } from './network.js';

export async function freePorts (count) {
  const servers = Array.from({ length: count }, () => createServer().listen(0, '127.0.0.1'));
  await Promise.all(servers.map((server) => once(server, 'listening')));
  const ports = servers.map((server) => server.address().port);
  await Promise.all(servers.map((server) => once(server.close(), 'close')));
  return ports;
}

/** Polls until a question has a truthy answer. A node that is down gives none. */
export async function eventually (ask) {
  for (const signal = AbortSignal.timeout(deadline); ; await setTimeout(100, undefined, { signal })) {
    const answer = await ask().catch(() => undefined);
    if (answer) return answer;
  }
}

/** Starts a browser that reaches only this machine. `script` gives a page the packages as `pdx`. */
export async function startBrowser () {
  const contents = `export { createParadoxClient, createMemoryStore } from '@phantom-paradox/client';
    export { createKeypairSigner } from '@phantom-paradox/core'; export * from '@phantom-paradox/gossip';`;
  const stdin = { contents, resolveDir: fileURLToPath(new URL('.', import.meta.url)) };
  const { outputFiles } = await build({ stdin, bundle: true, globalName: 'pdx', write: false });
  const hosts = '--host-resolver-rules=MAP localhost 127.0.0.1, MAP * ~NOTFOUND, EXCLUDE 127.0.0.1';
  const args = ['--no-sandbox', '--disable-gpu', '--no-proxy-server', hosts];
  const browser = await chromium.launch({ executablePath: process.env.CHROMIUM ?? '/usr/bin/chromium', timeout: deadline, args });
  return { browser, script: { content: outputFiles[0].text } };
}
