// A studio with the sample game's cups, its web site, and a node that lists the site's domain.
import { execFileSync } from 'node:child_process';
import { once } from 'node:events';
import { cpSync, readFileSync, writeFileSync } from 'node:fs';
import { readFile } from 'node:fs/promises';
import { createServer } from 'node:http';
import { createServer as createTlsServer } from 'node:https';
import { join } from 'node:path';

import { createMemoryStore, createParadoxClient } from '@phantom-paradox/client';
import { chromium } from 'playwright-core';

import { binary, deadline, launch, startNetwork } from './network.js';

export const domain = 'studio.example';
export const until = () => ({ signal: AbortSignal.timeout(deadline) });

async function listen (server) {
  await once(server.listen(0, '127.0.0.1'), 'listening');
  return server.address().port;
}

export async function freePort () {
  const server = createServer();
  const port = await listen(server);
  await once(server.close(), 'close');
  return port;
}

/** Serves the site behind a proxy that ends every tunnel there. Returns the variables that lead a node to it. */
async function serveSite (at, defer) {
  execFileSync('openssl', ['req', '-x509', '-newkey', 'ec', '-pkeyopt', 'ec_paramgen_curve:P-256', '-nodes', '-subj', '/CN=test',
    '-addext', `subjectAltName=DNS:${domain}`, '-keyout', at('key.pem'), '-out', at('cert.pem')], { stdio: 'ignore' });

  const site = createTlsServer({ key: readFileSync(at('key.pem')), cert: readFileSync(at('cert.pem')) }, (request, answer) => {
    readFile(join(at('site'), request.url)).then((file) => answer.end(file), () => answer.writeHead(404).end());
  });
  const proxy = createServer().on('connect', (_, socket) => {
    socket.write('HTTP/1.1 200 OK\r\n\r\n');
    site.emit('connection', socket);
  });
  defer(() => proxy.close());
  return { HTTPS_PROXY: `http://127.0.0.1:${await listen(proxy)}`, SSL_CERT_FILE: at('cert.pem') };
}

/** Returns the address of a node that lists the domain, and a function that starts it again, so that it reads the site. */
async function prepareNode (net, at, defer) {
  const env = { HOME: net.directory, ...await serveSite(at, defer) };
  const host = `127.0.0.1:${await freePort()}`;
  await net.paradox('init', '--network', join(net.home, 'network.json'), '--home', at('shop'));

  let running;
  defer(() => running?.stop());
  const restart = async () => {
    await running?.stop();
    running = await launch(binary, 'the HTTP API and the status page', { env }, 'run', '--home', at('shop'), '--api-listen', host,
      '--p2p-listen', '/ip4/127.0.0.1/tcp/0', '--no-p2p-public', '--clock-ntp=', '--proxy-trusted', '127.0.0.1', '--api-catalogues', domain);
    for (const options = until(); !(await fetch(`http://${host}/readyz`, options)).ok;);
    for (const options = until(); !(await (await fetch(`http://${host}/api/catalogues`, options)).text()).includes(domain););
  };
  return { host, restart };
}

function shopOf ({ net, at, studio, node }) {
  const client = createParadoxClient({ nodes: [`http://${node.host}`], network: net.file, store: createMemoryStore() });
  return {
    net, studio, client, host: node.host,

    /** Changes fields of the cards with some keys, and publishes the catalogue. */
    async publish (changes = {}) {
      for (const [key, fields] of Object.entries(changes)) {
        const file = at(`cups/${key}.json`);
        writeFileSync(file, JSON.stringify({ ...JSON.parse(readFileSync(file, 'utf8')), ...fields }));
      }
      await net.paradox('catalogue', 'build', at('cups'), '--domain', domain, '--out', at('site'), '--key', studio.file);
      await node.restart();
    },

    /** Issues items, and offers those whose terms have an amount. */
    async stock ({ signer }, terms) {
      for (const options = until(); !((await client.wallet(signer.address, options)).entries[0]?.balance > 0n););
      const issued = await Promise.all(terms.map(({ item }) => client.issue({ signer, item })));
      for (const [n, item] of issued.entries()) {
        await client.waitFor(item, 'settled', until());
        if (terms[n].amount) await client.ask({ signer, mint: 'TUSD', ...terms[n], item, reference: crypto.randomUUID() });
      }
    },
  };
}

/** Runs a network and a browser during `use`. The shop's node starts with the first `publish`. */
export async function withShop (use) {
  const deferred = [];
  const defer = (stop) => deferred.unshift(stop);
  try {
    const net = await startNetwork(['--members', '1', '--observers', '0']);
    defer(net.stop);
    const at = (name) => join(net.directory, name);
    cpSync(new URL('../examples/game/cups', import.meta.url), at('cups'), { recursive: true });
    const shop = shopOf({ net, at, studio: await net.fundedWallet('studio', 100), node: await prepareNode(net, at, defer) });

    const args = ['--disable-gpu', '--disable-lcd-text', '--no-first-run', '--disable-background-networking', '--no-proxy-server'];
    const browser = await chromium.launch({ executablePath: process.env.CHROMIUM ?? '/usr/bin/chromium', timeout: deadline, args });
    defer(() => browser.close());
    await use({ ...shop, browser, defer });
  } finally {
    for (const stop of deferred) await stop();
  }
}

/** Returns the terms of some numbered items of a kind, at rising prices. */
export const series = (key, count, lowest) =>
  Array.from({ length: count }, (_, n) => ({ item: `${key}${n + 1}`, amount: (lowest * (1 + n / 10)).toFixed(2) }));
