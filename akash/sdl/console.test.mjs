// Records what the program in PARADOX and its practice server say to each other, and holds that against Akash's
// chain-sdk: tokens against its validator, answers against its types, and the screened order against its own.
import assert from 'node:assert/strict';
import { execFile, spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { createServer } from 'node:http';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { test } from 'node:test';
import { promisify } from 'node:util';
import { generateManifest, JwtTokenManager, yaml } from '@akashnetwork/chain-sdk';
import { AccountState, Deployment, Lease } from '@akashnetwork/chain-sdk/private-types/akash.v1';
import { Bid } from '@akashnetwork/chain-sdk/private-types/akash.v1beta5';

const key = 'practice-key';

/** Starts the practice server behind a proxy that records each exchange. */
async function recordedPractice (t) {
  const home = await mkdtemp(join(tmpdir(), 'paradox-sdl-'));
  const env = { HOME: home, TMPDIR: home, PARADOX_AKASH_KEY: key };
  const practice = spawn(process.env.PARADOX, ['--json', 'akash', 'practice', '--listen=127.0.0.1:0'], { env });
  const ended = once(practice, 'exit');
  t.after(async () => {
    practice.kill();
    await ended;
    await rm(home, { recursive: true });
  });
  const { api } = JSON.parse((await once(practice.stdout, 'data'))[0]);

  const exchanges = [];
  const proxy = createServer(async (request, response) => {
    const body = await text(request) || undefined;
    const answer = await fetch(api + request.url, { method: request.method, body, headers: { 'x-api-key': key } });
    const got = await answer.json();
    exchanges.push({ path: request.url, sent: body && JSON.parse(body), got });
    response.writeHead(answer.status).end(JSON.stringify(got));
  }).listen(0, '127.0.0.1');
  await once(proxy, 'listening');
  t.after(() => proxy.close());
  env.PARADOX_AKASH_API = `http://127.0.0.1:${proxy.address().port}`;

  return {
    home,
    akash: (...args) => promisify(execFile)(process.env.PARADOX, ['akash', ...args], { env, cwd: home }),
    at: (prefix) => exchanges.filter(({ path }) => path.startsWith(prefix)),
  };
}

/** Asserts that a type of the chain has kept each field of an answer. It leaves out empty values itself. */
function assertKept (kept, answer, path) {
  if (typeof answer === 'object') {
    for (const [name, value] of Object.entries(answer)) assertKept(kept?.[name], value, `${path}.${name}`);
  } else if (answer !== '' && Number(kept) !== Number(answer)) {
    assert.equal(kept, answer, path);
  }
}

/** Returns what bid screening reads of an order. */
function screened ({ requirements, resources: [{ resource, count }] }) {
  const number = ({ val }) => BigInt(val);
  const pairs = (list) => list.map((a) => `${a.key}=${a.value}`).sort();
  return {
    count,
    required: pairs(requirements.attributes),
    cpu: number(resource.cpu.units),
    memory: number(resource.memory.quantity),
    storage: resource.storage.map((s) => [s.name, number(s.quantity), pairs(s.attributes)]).sort(),
    addresses: new Set(resource.endpoints.map((e) => e.sequenceNumber).filter(Boolean)).size,
  };
}

test('a deployment on the practice server', { timeout: 300_000 }, async (t) => {
  const { home, akash, at } = await recordedPractice(t);
  const { stdout: file } = await akash('sdl', '--await-keys', '--tee=cpu', '--cpu=0.7', '--min-window=2h');
  await writeFile(join(home, 'deploy.sdl.yaml'), file);
  await akash('deploy', '--dry-run');
  await akash('deploy', '--yes', '--window=1ns');
  await akash('logs');
  await assert.rejects(akash('ask', 'bob')); // It opens a shell, and finds no keys.
  await akash('close', '--yes');

  await t.test('the screened order is that of the file', () => {
    const { groupSpecs, reclamation } = generateManifest(yaml([file]), 'mainnet').value;
    const [{ sent }] = at('/v1/bid-screening');
    assert.deepEqual(screened(sent), screened(groupSpecs[0]));
    assert.equal(BigInt(sent.reclamationWindow), reclamation.minWindow.seconds);
  });

  await t.test('the tokens for logs and the shell are valid', () => {
    const address = `akash1${'q'.repeat(38)}`; // The practice server's addresses are longer than real ones.
    const now = Math.floor(Date.now() / 1000);
    const errors = (claims) => {
      const { ttl, leases } = JSON.parse(claims.replace(/akash1\w+/g, address));
      const payload = { version: 'v1', iss: address, iat: now, nbf: now, exp: now + ttl, leases };
      return new JwtTokenManager({ signArbitrary: assert.fail }).validatePayload(payload).errors ?? [];
    };

    const requests = at('/v1/create-jwt-token').map(({ sent }) => JSON.stringify(sent.data));
    for (const scope of ['logs', 'shell']) {
      const claims = requests.find((request) => request.includes(scope));
      assert.deepEqual(errors(claims), []);
      assert.notDeepEqual(errors(claims.replace(scope, 'everything')), []);
    }
  });

  await t.test('the answers have the fields and states of the chain', () => {
    const check = (type, answer) => assertKept(type.toJSON(type.fromJSON(answer)), answer, type.$type);
    check(Bid, at('/v1/bids')[0].got.data[0].bid);

    const answers = at('/v1/deployments/1001').map(({ got }) => got.data);
    for (const answer of [answers[0], answers.at(-1)]) {
      check(Deployment, answer.deployment);
      check(AccountState, answer.escrow_account.state);
      check(Lease, { ...answer.leases[0], status: '' }); // The Console adds the provider's status.
    }
    assert.throws(() => check(Deployment, { state: 'ended' }));
  });
});
