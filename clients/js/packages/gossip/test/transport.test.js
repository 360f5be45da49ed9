// The transport against libp2p hosts with scripted answers. test/peers.test.js of the workspace has real nodes.
import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { createHash } from 'node:crypto';
import { once } from 'node:events';
import { connect, createServer } from 'node:net';
import { test } from 'node:test';
import { promisify } from 'node:util';

import { generateKeyPairFromSeed, publicKeyFromRaw } from '@libp2p/crypto/keys';
import { identify } from '@libp2p/identify';
import { noise } from '@libp2p/noise';
import { tcp } from '@libp2p/tcp';
import { yamux } from '@libp2p/yamux';
import { createParadoxClient } from '@phantom-paradox/client';
import * as core from '@phantom-paradox/core';
import { connectGossip } from '@phantom-paradox/gossip/node';
import { createLibp2p } from 'libp2p';

import { load } from '../../core/test/vectors.js';
import { settle } from '../dist/config.js';
import { createHost, stopHost } from '../dist/host.js';
import { exchange } from '../dist/http.js';
import { Link } from '../dist/link.js';
import { Members } from '../dist/members.js';
import { encodeMessage } from '../dist/message.js';

const { file, prefix } = load('docs/spec/vectors/network.json');
const network = core.networkOf(core.parseNetworkFile(JSON.stringify(file)));
const wallet = core.createKeypairSigner(new Uint8Array(32).fill(7));
const stranger = 9; // The seeds 1 to 4 are the members'.
const list = await Promise.all([1n, 2n].map((nonce) => core.signIntent(network, wallet, core.createPayIntent(network,
  { from: wallet.address, nonce, created: 1_800_000_000n, to: file.fee_owner, mint: 'USDC', amount: 1n }))));

/** Returns the peer ID of a member's key. */
const peerOf = (key) => publicKeyFromRaw(core.keyBytes(key)).toString();

function memoryStorage () {
  const kept = new Map();
  return { getItem: (name) => kept.get(name) ?? null, setItem: (name, text) => kept.set(name, text) };
}

const http = (body, status = 200) => `HTTP/1.0 ${status} X\r\n\r\n${JSON.stringify(body)}`;
const told = (bootstrap = []) => http({
  ...file, hash: network.hash, epochs: [], bootstrap, wallet: wallet.address, height: 1, entries: [], items: [], pending: [],
});

/** Starts a host that answers each request with what `answer` returns for its path. Without that, it serves no wallets. */
async function startNode (t, seed, answer) {
  const host = await createLibp2p({
    privateKey: await generateKeyPairFromSeed('Ed25519', new Uint8Array(32).fill(seed)),
    addresses: { listen: ['/ip4/127.0.0.1/tcp/0'] },
    transports: [tcp()], connectionEncrypters: [noise()], streamMuxers: [yamux()], services: { identify: identify() },
  });
  t.after(() => host.stop());

  const heard = [];
  await host.handle(`${prefix}/has/1`, (stream) => stream.close());
  await host.handle('/meshsub/1.1.0', async (stream) => {
    for await (const part of stream) heard.push(...part.subarray());
    await stream.close();
  });
  if (answer) {
    await host.handle(`${prefix}/api/1`, async (stream) => {
      const { value } = await stream[Symbol.asyncIterator]().next();
      stream.send(Buffer.from(await answer(Buffer.from(value.subarray()).toString().split(' ')[1])));
      await stream.close();
    });
  }
  return { host, heard, address: host.getMultiaddrs()[0].toString() };
}

async function connectTo (t, nodes, config) {
  const text = JSON.stringify({ ...file, bootstrap: ['/dnsaddr/seeds.invalid', ...nodes.map((node) => node.address)] });
  const gossip = await connectGossip({ network: text, ...config });
  t.after(gossip.close);
  const { transport } = gossip;
  const ask = async (path, init) => (await transport.fetch(transport.nodes[0] + path, init)).json();
  return { ...gossip, ask, client: createParadoxClient({ network: text, pollInterval: 1, ...transport }) };
}

for (const [name, answer, want] of [
  ['taken', http({ results: [{ state: 'pending' }, { state: 'pending' }] }), list],
  ['one refused', http({ results: [{ code: 'pool_full' }, { state: 'pending' }] }), list.slice(1)],
  ['refused', http({ results: [{ code: 'no_entry' }, { code: 'no_entry' }] }, 422)],
  ['limited', http({ code: 'rate_limited' }, 429)],
  ['answer lost', 'HTT', list],
]) {
  test(`only what may have been taken is gossiped: ${name}`, async (t) => {
    const listener = await startNode(t, 2);
    const { ask, close } = await connectTo(t, [await startNode(t, 1, () => answer), listener]);
    await ask('/api/intents', { method: 'POST', body: core.encodeIntentList(list) }).catch(() => undefined);
    await close();
    assert.deepEqual(listener.heard, want ? [...encodeMessage(`${prefix}/intents/1`, core.encodeIntentList(want))] : []);
  });
}

test('a node that serves no wallets is passed over, and alone it is named as the cause', async (t) => {
  const old = await startNode(t, 1);
  await assert.rejects((await connectTo(t, [old])).client.wallet(wallet.address), /needs p2p\.wallets/);
  const { client } = await connectTo(t, [old, await startNode(t, 2, () => told())]);
  assert.equal((await client.wallet(wallet.address)).height, 1);
});

test('wallets spread over the members, and named addresses keep their order', async (t) => {
  const nodes = await Promise.all([stranger, 1, 2, 3].map((seed) => startNode(t, seed)));
  const { transport } = await connectTo(t, nodes);
  const named = (await connectTo(t, [], { addresses: nodes.map((node) => node.address) })).transport;
  const [other, ...members] = nodes.map(({ host }) => core.keyFromBytes(host.peerId.publicKey.raw));

  for (let k = 0; k < 8; k++) {
    const bytes = new Uint8Array(32).fill(k);
    const digest = (key) => createHash('sha256').update(bytes).update(core.keyBytes(key)).digest();
    const orderOf = ({ nodesFor, keyOfNode }) => nodesFor(core.keyFromBytes(bytes)).map(keyOfNode);
    assert.deepEqual(orderOf(transport), [...members.toSorted((a, b) => digest(a).compare(digest(b))), other]);
    assert.deepEqual(orderOf(named), [other, ...members]);
  }
});

test('only different members agree', async (t) => {
  const nodes = await Promise.all([1, 1, stranger, stranger + 1, 2].map((seed) => startNode(t, seed, () => told())));
  const agreed = async (some) => (await connectTo(t, some)).client.wallet(wallet.address, { agreement: 2 });
  await assert.rejects(agreed(nodes.slice(0, -1)), { code: core.PARADOX_ERROR__CLIENT__NODES_DISAGREE });
  assert.equal((await agreed(nodes)).height, 1);
});

test('a wallet learns members, and no stranger', async (t) => {
  const [member, other] = await Promise.all([2, stranger].map((seed) => startNode(t, seed, () => told())));
  const first = await startNode(t, 1, () => told([other.address, member.address, 7, 'junk']));
  const storage = memoryStorage();

  await (await connectTo(t, [first], { storage })).ask('/api/network');
  assert.deepEqual((await connectTo(t, [], { storage })).nodes(), [{ peer: member.host.peerId.toString(), connected: true }]);
});

test('after a restart, a former member cannot bring its committee back', () => {
  const { network: founded, epochs, members } = load('docs/spec/vectors/committees.json');
  const storage = memoryStorage();
  // The vector's code hash and cluster are zero, which no file may have.
  const parsed = core.parseNetworkFile(JSON.stringify({ ...founded, code_hash: file.code_hash, cluster: file.cluster }));
  const start = () => new Members({ ...parsed, codeHash: founded.code_hash, cluster: founded.cluster }, storage);
  const [current, former] = [members[0], founded.members[0]].map(({ key }) => `/dns4/a.invalid/tcp/1/p2p/${peerOf(key)}`);

  start().learn(undefined, JSON.stringify({ epochs, bootstrap: [current] }));
  start().learn(undefined, JSON.stringify({ epochs: [], bootstrap: [former] }));
  assert.deepEqual(start().addresses, [current]);
});

test('a large committee displaces neither the other peers nor the addresses for pages', () => {
  const keys = Array.from({ length: 21 }, (_, k) => core.createKeypairSigner(new Uint8Array(32).fill(k + 1)).address);
  const members = keys.slice(0, 20).map((key, k) => ({ ...file.members[0], name: `m${k}`, key }));
  const bootstrap = keys.map((key, k) => `/dns4/a.invalid/tcp/1${k === 19 ? '/tls/ws' : ''}/p2p/${peerOf(key)}`);

  const { targets } = settle({ network: { ...core.parseNetworkFile(JSON.stringify(file)), members, bootstrap } });
  assert.deepEqual([targets.length, targets[0].key, targets.at(-1).key], [16, keys[19], keys[20]]);
});

test('silent addresses of a node do not hide the one that answers', async (t) => {
  const node = await startNode(t, 1, http);
  const former = await Promise.all([1, 2].map(async () => {
    const silent = createServer((socket) => socket.on('error', () => {}).resume()).listen(0, '127.0.0.1');
    t.after(() => silent.close());
    await once(silent, 'listening');
    return { address: node.address.replace(/tcp\/\d+/, `tcp/${silent.address().port}`) };
  }));

  assert.equal(await (await connectTo(t, [...former, node])).ask('/moved'), '/moved');
});

test('a skipped domain is named if no node is reached', async (t) => {
  const gone = await startNode(t, 1);
  await gone.host.stop();
  for (const nodes of [[], [gone]]) {
    await assert.rejects(connectTo(t, nodes), /seeds\.invalid.*does not look up/);
  }
});

test('a link names no peer as its page', async (t) => {
  const { client } = await connectTo(t, [await startNode(t, 1)]);
  const request = { to: wallet.address, mint: 'USDC', amount: 1n, reference: 'order 7' };
  assert.match(client.requestPayment(request).link, /^#pay:/);
  assert.match(client.requestPayment({ ...request, page: 'https://a.example/' }).link, /^https:..a.example.#pay:/);
});

test('of many requests at once, three wait and all are answered', async (t) => {
  const { ask } = await connectTo(t, [await startNode(t, 1, http)]);
  for (let round = 0; round < 2; round++) {
    const paths = await Promise.all(Array.from({ length: 40 }, () => ask('/?wait=confirmed')));
    assert.equal(paths.filter((path) => path.includes('wait')).length, 3);
  }
});

test('a connection that has died in silence is replaced', async (t) => {
  const node = await startNode(t, 1, http);
  const port = node.address.split('/')[4];
  const sockets = [];
  const way = createServer((near) => {
    const far = connect(port, '127.0.0.1');
    sockets.push(near.on('error', () => {}), far.on('error', () => {}));
    near.pipe(far).pipe(near);
  }).listen(0, '127.0.0.1');
  t.after(() => { way.close(); sockets.forEach((socket) => socket.destroy()); });
  await once(way, 'listening');

  const address = node.address.replace(`/${port}/`, `/${way.address().port}/`);
  const { ask, publish } = await connectTo(t, [{ address }], { dialTimeout: 5000, answerTimeout: 1 });
  sockets.forEach((socket) => socket.unpipe());
  assert.equal(await ask('/again'), '/again');
  sockets.forEach((socket) => socket.unpipe());
  assert.equal((await publish(list)).sent, 1);
});

test('an answer reads the same however it is cut, and a damaged one ends its stream', async () => {
  let seed = Number(process.env.SEED ?? 1);
  const draw = (below) => (seed = (seed * 48271) % 2147483647) % below;
  const request = { method: 'GET', url: new URL('http://a.invalid'), headers: new Headers(), body: new Uint8Array() };

  for (let k = 0; k < 400; k++) {
    const bytes = Buffer.from('HTTP/1.0 429 X\r\nRetry-After: 7\r\nX: é\r\n\r\nb\r\n\r\nody');
    const damaged = k % 2 === 1;
    if (damaged) bytes[draw(bytes.length)] = draw(256);

    let ended = false;
    async function * parts () {
      for (let at = 0; at < bytes.length;) yield bytes.subarray(at, at += 1 + draw(9));
    }
    const stream = { send: () => true, abort: () => { ended = true; }, [Symbol.asyncIterator]: parts };
    const got = await exchange(stream, request, 100)
      .then(async (answer) => [answer.status, answer.headers.get('retry-after'), await answer.text()], String);
    assert.ok(ended, `the stream of ${bytes.toString('hex')} is open`);
    if (!damaged) assert.deepEqual(got, [429, '7', 'b\r\n\r\nody']);
  }
});

test('a program outlasts a close during which libp2p has no socket left', async (t) => {
  const { address } = await startNode(t, 1);
  // This transport waits as libp2p does for a connection: with a timer that does not keep Node running.
  const program = `
    const { once } = await import('node:events');
    const { connectGossip } = await import('@phantom-paradox/gossip/node');
    const slow = () => ({
      [Symbol.toStringTag]: 'slow', dialFilter: () => [], start () {}, stop: () => once(AbortSignal.timeout(300), 'abort'),
    });
    await (await connectGossip({ network: process.argv[1], transports: [slow] })).close();
    console.log('closed');`;

  const args = ['--input-type=module', '--eval', program, JSON.stringify({ ...file, bootstrap: [address] })];
  const { stdout } = await promisify(execFile)(process.execPath, args, { cwd: new URL('.', import.meta.url) });
  assert.equal(stdout, 'closed\n');
});

// yamux announces a new stream in a microtask, where an error ends the process.
test('no stream is opened on a connection that is being given up', async (t) => {
  const { address } = await startNode(t, 1, http);
  const settings = settle({ network: JSON.stringify({ ...file, bootstrap: [address] }) });
  const host = await createHost([tcp()]);
  t.after(() => stopHost(host));

  for (let delay = 0; delay < 5; delay++) {
    const closing = new AbortController();
    const link = new Link(settings.targets[0], settings, host, closing.signal);
    const open = () => assert.rejects(link.open(`${prefix}/api/1`, closing.signal), { name: 'AbortError' });
    await link.connect();

    const first = open();
    closing.abort();
    for (let k = 0; k < delay; k++) await undefined;
    await Promise.all([first, open()]);
  }
});
