// Kubo reads gateways only over HTTPS with HTTP/2, and only those that a router names. This test provides both on the
// loopback. Kubo has no peers, listeners for peers or default services, so it reaches nothing else.
import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { createServer, request } from 'node:http';
import { createSecureServer } from 'node:http2';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';
import { promisify } from 'node:util';

import { deadline, launch } from '../../../../clients/js/test/network.js';
import { cidsOf, startHistory } from './history.js';

const run = promisify(execFile);
const binary = process.env.KUBO ?? 'ipfs';

async function listen (t, server) {
  await once(server.listen(0, '127.0.0.1'), 'listening');
  t.after(() => { server.close(); });
  return server.address().port;
}

/** Creates a repository, and returns its environment and a function that runs commands on it. */
async function newKubo (directory) {
  const env = { HOME: directory, IPFS_PATH: directory, IPFS_TELEMETRY: 'off' };
  const ipfs = async (...args) => (await run(binary, args, { env, timeout: deadline, encoding: 'buffer' })).stdout;

  await ipfs('init', '--profile=test,autoconf-off');
  return { env, ipfs };
}

async function startProxy (t, directory, gateway) {
  const key = join(directory, 'key.pem');
  const cert = join(directory, 'cert.pem');
  await run('openssl', ['req', '-x509', '-newkey', 'rsa:2048', '-nodes', '-subj', '/CN=test', '-keyout', key, '-out', cert]);

  return listen(t, createSecureServer({ key: readFileSync(key), cert: readFileSync(cert) }, (asked, answer) => {
    request(gateway + asked.url, { method: asked.method, headers: { accept: asked.headers.accept ?? '' } }, (got) => {
      delete got.headers.connection;
      got.pipe(answer.writeHead(got.statusCode, got.headers));
    }).on('error', () => answer.destroy()).end();
  }));
}

/** Names one provider for every block, as in https://specs.ipfs.tech/routing/http-routing-v1/. */
function startRouter (t, id, port) {
  const provider = {
    Schema: 'peer', ID: id, Addrs: [`/ip4/127.0.0.1/tcp/${port}/tls/http`], Protocols: ['transport-ipfs-gateway-http'],
  };

  return listen(t, createServer((_, answer) => {
    answer.writeHead(200, { 'content-type': 'application/json' }).end(JSON.stringify({ Providers: [provider] }));
  }));
}

const settings = (routerPort) => ({
  Bootstrap: [],
  'Addresses.Swarm': [],
  'Addresses.Gateway': [],
  'AutoConf.Enabled': false,
  'AutoTLS.Enabled': false,
  'Discovery.MDNS.Enabled': false,
  'DNS.Resolvers': {},
  HTTPRetrieval: { Enabled: true, TLSInsecureSkipVerify: true, Allowlist: ['127.0.0.1'] },
  'Ipns.DelegatedPublishers': [],
  'Plugins.Plugins': { telemetry: { Disabled: true } },
  'Provide.Enabled': false,
  Routing: { Type: 'delegated', DelegatedRouters: [`http://127.0.0.1:${routerPort}`] },
  'Swarm.DisableNatPortMap': true,
});

test("Kubo imports an export, and pins a whole history from a node's gateway", { timeout: 3 * deadline }, async (t) => {
  const { gateway, folder, roots, blocks } = await startHistory(t);
  const directory = mkdtempSync(join(tmpdir(), 'paradox-kubo-'));
  t.after(() => rmSync(directory, { recursive: true, force: true }));

  const offline = await newKubo(join(directory, 'offline'));
  await assert.rejects(offline.ipfs('--offline', 'dag', 'import', join(folder, '2.car')), /pinning root/);
  await offline.ipfs('--offline', 'dag', 'import', '--pin-roots=false', join(folder, '2.car'));

  const anyPeer = String(await offline.ipfs('config', 'Identity.PeerID')).trim();
  const routerPort = await startRouter(t, anyPeer, await startProxy(t, directory, gateway));

  const { env, ipfs } = await newKubo(join(directory, 'reader'));
  for (const [name, value] of Object.entries(settings(routerPort))) {
    await ipfs('config', '--json', name, JSON.stringify(value));
  }

  const daemon = await launch(binary, 'Daemon is ready', { env }, 'daemon');
  try {
    await ipfs('pin', 'add', roots.at(-1));
    assert.deepEqual((await cidsOf(await ipfs('--offline', 'dag', 'export', roots.at(-1)))).sort(), blocks);
  } finally {
    await daemon.stop();
  }
});
