// What the tests of wallets share: a browser whose pages have a wallet, nodes of one's own, and a proxy for the chain.
import assert from 'node:assert/strict';
import { once } from 'node:events';
import { createServer } from 'node:http';
import { dirname, join } from 'node:path';
import { json } from 'node:stream/consumers';
import { after } from 'node:test';
import { setTimeout } from 'node:timers/promises';

import { chromium } from 'playwright-core';

import { devices, imitate, keyOf } from '../../packages/client/test/devices.js';
import { binary, deadline, launch, startNetwork } from '../network.js';

const { CHROMIUM = '/usr/bin/chromium', SHOTS, PATH } = process.env;

export const bounded = { timeout: 4 * deadline };
export const until = () => ({ signal: AbortSignal.timeout(deadline) });
export const phone = { viewport: { width: 390, height: 664 }, isMobile: true, hasTouch: true };

const args = ['--disable-gpu', '--no-first-run', '--disable-background-networking', '--no-proxy-server'];
const browser = await chromium.launch({ executablePath: CHROMIUM, timeout: deadline, args });
after(() => browser.close(), bounded);

/** Founds a network of one member, with short delays. */
export const startSmallNetwork = () =>
  startNetwork(['--members', '1', '--observers', '0', '--withdraw-delay', '4s', '--drop-time', '2s']);

/** Opens an empty page. Its script errors fail the test, and a failed test prints its text. */
export async function newPage (t, options) {
  const page = await browser.newPage(options);
  const errors = [];
  page.setDefaultTimeout(deadline);
  page.on('pageerror', (error) => errors.push(String(error)));

  t.after(async () => {
    if (!t.passed) t.diagnostic(await page.innerText('body'));
    await page.unrouteAll({ behavior: 'ignoreErrors' });
    await page.close();
    assert.deepEqual(errors, []);
  });
  return page;
}

/** Registers the wallet that an expression makes in a page. */
export const register = (page, source) =>
  page.addInitScript(`addEventListener('wallet-standard:app-ready', (event) => event.detail.register(${source}))`);

/** Gives a page the wallet of a device. It returns the list of the kinds that the device signs, which grows. */
export async function addDevice (page, name, signer, device = devices[name]) {
  const signed = [];
  await page.exposeFunction('deviceSign', (kind, bytes) => {
    signed.push(kind);
    return keyOf(signer)(kind, bytes);
  });
  await register(page, `(${imitate})(${JSON.stringify({ name, device, address: signer.address })}, deviceSign)`);
  return signed;
}

export const sees = (page, selector, hasText) => page.locator(selector, { hasText }).first().waitFor();
export const press = (place, name) => place.getByRole('button', { name, exact: true }).click();
export const picture = (page, name) => SHOTS && page.screenshot({ path: join(SHOTS, `${name}.png`) });

/** Opens an address, and chooses the installed wallet. */
export async function connect (page, address) {
  await page.goto(address);
  await page.click('#wallets .installed');
}

/** Presses Deposit or Withdraw for an amount of the first mint. */
export async function move (page, button, amount) {
  await page.locator('#signing').waitFor({ state: 'hidden' });
  await page.locator('#vault').evaluate((details) => { details.open = true; });
  await page.fill('#move [name=amount]', amount);
  await press(page.locator('#move'), button);
}

export async function withdraw (page, amount) {
  await move(page, 'Withdraw', amount);
  await take(page, '#withdrawals');
}

/** Takes a requested withdrawal, once it is ready. */
export async function take (page, list) {
  await page.click(`body:has(#signing[hidden]) ${list} button:enabled:text-is("Take it")`);
  await sees(page, '#result', 'Withdrawn');
}

export async function pay (page, to, amount) {
  await page.locator('#signing').waitFor({ state: 'hidden' });
  await page.fill('#pay [name=to]', to);
  await page.fill('#pay [name=amount]', amount);
  await page.click('#pay > button');
}

async function listen (server) {
  await once(server.listen(0, '127.0.0.1'), 'listening');
  return `127.0.0.1:${server.address().port}`;
}

export async function freeHost () {
  const server = createServer();
  const host = await listen(server);
  await once(server.close(), 'close');
  return host;
}

/** The environment of a command that reaches nothing outside this machine. */
export const isolated = {
  PATH: `${dirname(binary)}:${PATH}`,
  PARADOX_CLOCK_NTP: ',',
  PARADOX_P2P_PUBLIC: 'false',
  PARADOX_P2P_LISTEN: '/ip4/127.0.0.1/tcp/0',
};

/** Runs a shell command that starts a node, until the test ends. It returns the node's address. */
export async function startNode (t, cwd, command) {
  const host = await freeHost();
  const env = { ...isolated, HOME: cwd, PARADOX_API_LISTEN: host };
  const node = await launch(`exec ${command}`, 'the HTTP API and the status page', { shell: true, cwd, env });
  t.after(node.stop, bounded);
  return `http://${host}`;
}

/** Serves an RPC endpoint that passes calls on to another, except for the methods that have a fixed answer. */
export async function startEndpoint (t, target, answers, latencyOf = () => 0) {
  const answer = async (call) => {
    await setTimeout(latencyOf(call));
    if (call.method in answers) return { jsonrpc: '2.0', id: call.id, ...answers[call.method] };
    const init = { method: 'POST', headers: { 'content-type': 'application/json' }, body: JSON.stringify(call) };
    return (await fetch(target, init)).text(); // Parsing would round its 64-bit numbers.
  };
  const textOf = (call) => answer(call).then((got) => (typeof got === 'string' ? got : JSON.stringify(got)));

  const server = createServer(async (request, response) => {
    try {
      const calls = await json(request);
      const text = Array.isArray(calls) ? `[${await Promise.all(calls.map(textOf))}]` : await textOf(calls);
      response.writeHead(200, { 'content-type': 'application/json' }).end(text);
    } catch {
      response.writeHead(502).end();
    }
  });
  t.after(() => server.close().closeAllConnections());
  return `http://${await listen(server)}`;
}
