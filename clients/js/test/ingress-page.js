// Connects a page in headless Chromium to the peers of a network file, for cli/akash_image_test.go:
//   node ingress-page.js NETWORK-FILE
import { once } from 'node:events';
import { readFile } from 'node:fs/promises';
import { createServer } from 'node:http';
import { build } from 'esbuild';
import { chromium } from 'playwright-core';

const network = await readFile(process.argv[2], 'utf8');
const stdin = { contents: "export * from '@phantom-paradox/gossip';", resolveDir: import.meta.dirname };
const { outputFiles } = await build({ stdin, bundle: true, globalName: 'paradox', write: false, logLevel: 'error' });

const server = createServer((_, response) => response.end('<!doctype html>')).listen(0, '127.0.0.1');
await once(server, 'listening');

const args = ['--no-sandbox', '--disable-gpu', '--no-first-run', '--disable-background-networking'];
const browser = await chromium.launch({ executablePath: process.env.CHROMIUM ?? '/usr/bin/chromium', args });
try {
  const page = await browser.newPage();
  const sockets = new Set();
  page.on('websocket', (socket) => sockets.add(socket.url()));

  await page.goto(`http://127.0.0.1:${server.address().port}/`);
  await page.addScriptTag({ content: outputFiles[0].text });
  await page.evaluate(async (file) => {
    const gossip = await globalThis.paradox.connectGossip({ network: file }, { signal: AbortSignal.timeout(60_000) });
    await gossip.close();
  }, network);
  console.log('the page has connected by', ...sockets);
} finally {
  await browser.close();
  server.close();
}
