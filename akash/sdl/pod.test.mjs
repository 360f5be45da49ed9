// Runs the image as an Akash provider does: under runc, with the manifest of `paradox akash sdl --no-ip`, behind nginx.
// `make akash-pod` starts it as root, in a new network namespace that the testnet, nginx and the container share.
// Sources are in github.com/akash-network/provider at afc4dd7.
import assert from 'node:assert/strict';
import { execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdirSync, mkdtempSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';
import { setTimeout as pause } from 'node:timers/promises';
import { fileURLToPath } from 'node:url';
import { generateManifest, yaml } from '@akashnetwork/chain-sdk';

const top = fileURLToPath(new URL('../..', import.meta.url));
const paradox = join(top, 'bin', 'paradox');
const { ARCH, NGINX, RUNC } = process.env;

const podAddress = '10.0.0.2'; // It is in the ranges from which the file trusts an ingress.
const ingress = 'http://127.0.0.1:80';
const patience = 180_000;
const grace = 30_000; // Kubernetes' default, which the provider keeps.

// The provider neither adds nor drops any of containerd's default capabilities (cluster/kube/builder/workload.go).
const capabilities = [
  'AUDIT_WRITE', 'CHOWN', 'DAC_OVERRIDE', 'FOWNER', 'FSETID', 'KILL', 'MKNOD', 'NET_BIND_SERVICE', 'NET_RAW', 'SETFCAP',
  'SETGID', 'SETPCAP', 'SETUID', 'SYS_CHROOT',
].map((name) => `CAP_${name}`);

// These come from addEnvVarsForDeployment in cluster/kube/builder/workload.go.
const providerVariables = [
  'AKASH_GROUP_SEQUENCE=1', 'AKASH_DEPLOYMENT_SEQUENCE=1001', 'AKASH_ORDER_SEQUENCE=1', 'AKASH_OWNER=akash1owner',
  'AKASH_PROVIDER=akash1provider', 'AKASH_CLUSTER_PUBLIC_HOSTNAME=provider.example.com',
];

const work = mkdtempSync(join(tmpdir(), 'paradox-pod-'));
const env = {
  PATH: '/usr/sbin:/usr/bin:/sbin:/bin', HOME: work, TMPDIR: work, PARADOX_CLOCK_NTP: ',', PARADOX_P2P_PUBLIC: 'false',
};
const pod = `paradox-${process.pid}`;
const runc = ['--root', join(work, 'runc')];
const started = [];

const run = (command, ...args) => execFileSync(command, args, { env, cwd: work, encoding: 'utf8', timeout: patience });

/** Starts a process whose input stays open, and collects its outputs. */
function start (command, ...args) {
  const child = spawn(command, args, { env, cwd: work });
  const state = { child, out: '', said: '', ended: once(child, 'close') };
  child.stdout.on('data', (b) => { state.out += b; });
  child.stderr.on('data', (b) => { state.said += b; });
  started.push(state);
  return state;
}

/** Returns a process's exit code, or 'late' if it runs for longer than limit. */
const exitCode = ({ ended }, limit) => Promise.race([ended.then(([code]) => code), pause(limit, 'late', { ref: false })]);

/** Returns the first truthy result of probe, and fails if a process ends before. */
async function until (what, running, probe) {
  for (const end = Date.now() + patience; Date.now() < end && running.child.exitCode === null; await pause(250)) {
    const result = await probe();
    if (result) return result;
  }
  assert.fail(`waited in vain until ${what}:\n${running.said.slice(-5000)}`);
}

const getJSON = (url) => fetch(url).then((answer) => answer.json()).catch(() => ({}));

/** Writes the bundle of a manifest's service, and returns the directory of its volume. */
function writeBundle (service) {
  run(join(top, 'bin', 'release'), 'unpack', '--arch', ARCH, join(top, 'dist', 'image'), join(work, 'rootfs'));
  const image = JSON.parse(readFileSync(join(work, 'rootfs.json'), 'utf8'));
  const [uid, gid] = image.User.split(':').map(Number);
  const variables = new Map([...image.Env, ...service.env, ...providerVariables].map((e) => [e.split('=')[0], e]));
  const number = ({ val }) => Number(typeof val === 'object' ? Buffer.from(val).toString() : val);

  const volume = join(work, 'volume');
  mkdirSync(volume, { mode: 0o755 }); // The pod has no fsGroup, so a new volume is root's.

  run(RUNC, 'spec');
  const config = JSON.parse(readFileSync(join(work, 'config.json'), 'utf8'));
  config.root.readonly = false;
  config.process = {
    user: { uid, gid }, cwd: image.WorkingDir, args: [...service.command, ...service.args], env: [...variables.values()],
    capabilities: { bounding: capabilities, effective: capabilities, permitted: capabilities }, noNewPrivileges: true,
  };
  config.mounts.push({ destination: service.params.storage[0].mount, type: 'bind', source: volume, options: ['rbind'] });
  config.linux.namespaces = config.linux.namespaces.filter(({ type }) => type !== 'network');
  config.linux.resources.memory = { limit: number(service.resources.memory.quantity) };
  config.linux.resources.cpu = { period: 100_000, quota: 100 * number(service.resources.cpu.units) };
  writeFileSync(join(work, 'config.json'), JSON.stringify(config));

  return volume;
}

/** Starts nginx with what the provider asks of its ingress (kubeNginxIngressAnnotations in cluster/kube). */
function startIngress ({ port, httpOptions: options }) {
  const temporary = ['client_body', 'proxy', 'fastcgi', 'uwsgi', 'scgi'].map((name) => `${name}_temp_path ${work}/${name};`);
  writeFileSync(join(work, 'nginx.conf'), `
    daemon off; master_process off; pid ${work}/nginx.pid; error_log stderr;
    events {}
    http {
      access_log off; ${temporary.join(' ')}
      server {
        listen ${new URL(ingress).hostname}:80;
        client_max_body_size ${options.maxBodySize};
        location / {
          proxy_pass http://${podAddress}:${port};
          proxy_http_version 1.1;
          proxy_set_header Host $host;
          proxy_set_header X-Forwarded-For $remote_addr;
          proxy_read_timeout ${options.readTimeout}ms;
          proxy_send_timeout ${options.sendTimeout}ms;
          proxy_next_upstream ${options.nextCases.join(' ')};
          proxy_next_upstream_tries ${options.nextTries};
        }
      }
    }`);
  start(NGINX, '-e', 'stderr', '-c', join(work, 'nginx.conf'));
}

test('the image in the pod of a provider', { timeout: 900_000 }, async (t) => {
  t.after(async () => {
    await start(RUNC, ...runc, 'delete', '--force', pod).ended;
    for (const { child, ended } of started) {
      child.kill();
      await ended;
    }
    rmSync(work, { recursive: true });
  });

  assert.equal(run('ip', '-oneline', 'address'), '', 'want a new network namespace; run make akash-pod');
  run('ip', 'link', 'set', 'lo', 'up');
  run('ip', 'address', 'add', `${podAddress}/32`, 'dev', 'lo');

  const testnet = start(paradox, 'testnet', 'up', '--home=net', '--members=1', '--observers=0', '--intents=20', '--rate=0');
  const [, url, hash] = await until('the testnet is up', testnet,
    () => testnet.said.includes('stays up for you') && /--network (\S+) --hash (\w+)/.exec(testnet.said));
  const { height } = await getJSON(`${url}/api/status`);
  assert.ok(height > 0, `got the height ${height}, want a testnet with payments`);

  const file = run(paradox, 'akash', 'sdl', '--no-ip', '--image=example.com/paradox:1', '--network', url, '--hash', hash);
  const [service] = generateManifest(yaml([file]), 'mainnet').value.groups[0].services;
  const volume = writeBundle(service);
  const node = start(RUNC, ...runc, 'run', pod);
  startIngress(service.expose.find((e) => e.externalPort === 80));

  await t.test('joins the testnet, and answers through the ingress', async () => {
    await until('the node is in step', node, async () => {
      const status = await getJSON(`${ingress}/api/status`);
      return status.synced && status.peers > 0 && status.height >= height;
    });
    assert.notEqual(statSync(join(volume, 'paradox', 'keys')).uid, 0, 'the node has not dropped root');
  });

  await t.test('writes a backup through an input that never ends', async () => {
    const passphrase = 'some words that only you know\n';
    const backup = start(RUNC, ...runc, 'exec', pod, '/paradox', 'keys', 'backup', '--seal', '/dev/stdin');
    backup.child.stdin.write(passphrase);
    assert.equal(await exitCode(backup, patience), 0, backup.said);

    writeFileSync(join(work, 'backup.txt'), backup.out);
    writeFileSync(join(work, 'backup.pass'), passphrase, { mode: 0o600 });
    const restored = run(paradox, 'keys', 'restore', 'backup.txt', '--home=check', '--passphrase-file=backup.pass', '--json');
    assert.equal(restored, run(RUNC, ...runc, 'exec', pod, '/paradox', 'keys', 'show', '--json'));
    assert.doesNotMatch(node.said, /the node has failed/);
  });

  await t.test('stops on SIGTERM with exit code 0', async () => {
    run(RUNC, ...runc, 'kill', pod, 'TERM');
    assert.equal(await exitCode(node, grace), 0, node.said.slice(-5000));
  });
});
