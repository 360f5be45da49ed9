// What needs no node: bundles, configs, and addresses at which no node answers. test/gossip.test.js of the workspace has the rest.
import assert from 'node:assert/strict';
import { once } from 'node:events';
import { createServer } from 'node:net';
import { test } from 'node:test';

import * as core from '@phantom-paradox/core';
import { connectGossip } from '@phantom-paradox/gossip/node';

import { load } from '../../core/test/vectors.js';
import { createBundle } from '../dist/bundle.js';
import { settle } from '../dist/config.js';

const vector = load('docs/spec/vectors/network.json');
const file = core.parseNetworkFile(JSON.stringify(vector.file));
const network = core.networkOf(file);
const wallet = core.createKeypairSigner(new Uint8Array(32).fill(1));
const other = core.createKeypairSigner(new Uint8Array(32).fill(2));
const peer = '12D3KooWFyZbzQBNqEH7EV2yN2vK7dPeQvrWHNbo61MGUnHTuzcf';

const fails = (code, check) => (error) => {
  assert.ok(core.isParadoxError(error, code), `want error ${code}, got ${error?.stack}`);
  check?.(error.context);
  return true;
};

function signed (nonce, net = network) {
  const frame = { from: wallet.address, nonce, created: 1_800_000_000n };
  return core.signIntent(net, wallet, core.createPayIntent(net, { ...frame, to: other.address, mint: net.mints[0].symbol, amount: 1n }));
}

/** Listens for connections and says nothing. */
async function silentNode (t) {
  const sockets = [];
  const server = createServer((socket) => { sockets.push(socket.on('error', () => {})); }).listen(0, '127.0.0.1');
  t.after(() => { server.close(); sockets.forEach((s) => s.destroy()); });
  await once(server, 'listening');
  return { server, address: `/ip4/127.0.0.1/tcp/${server.address().port}/p2p/${peer}` };
}

test('names begin as those of nodes do', () => {
  assert.equal(settle({ network: file, addresses: [`/ip4/127.0.0.1/tcp/1/p2p/${peer}`] }).prefix, vector.prefix);
});

test('a bundle is the canonical list', async () => {
  const list = [await signed(1n), await signed(2n)];
  const { bytes, ids } = createBundle(network, list);
  assert.deepEqual(core.decodeIntentList(bytes), list);
  assert.deepEqual(ids, list.map((i) => core.intentId(network, i)));
});

test('what nodes would reject is no bundle', async () => {
  const good = await signed(1n);
  const foreign = await signed(1n, { ...network, hash: other.address });
  const cases = [
    [[], 'bad_encoding', /empty/],
    [Array(257).fill(good), 'too_large', /257 intents/],
    [[good, { ...good, nonce: 2n }], 'bad_signature', /^intent 1 of the bundle/],
    [[foreign], 'wrong_network', /^intent 0 of the bundle/],
  ];
  for (const [list, code, detail] of cases) {
    assert.throws(() => createBundle(network, list), fails(core.PARADOX_ERROR__INTENT__INVALID, (context) => {
      assert.equal(context.code, code);
      assert.match(context.detail, detail);
    }));
  }
});

test('a config names its wrong field', async () => {
  const cases = [
    [{ addresses: ['127.0.0.1:4001'] }, 'addresses[0]'],
    [{ addresses: [`/ip4/127.0.0.1/tcp/1/p2p/${peer}`, '/ip4/127.0.0.1/tcp/1'] }, 'addresses[1]'],
    [{ addresses: [] }, 'addresses'],
    [{ addresses: [`/ip4/127.0.0.1/tcp/1/p2p/${peer}`], dialTimeout: 0 }, 'dialTimeout'],
    [{ addresses: [`/ip4/127.0.0.1/tcp/1/p2p/${peer}`], transports: ['webrtc'] }, 'transports'],
  ];
  for (const [config, field] of cases) {
    await assert.rejects(connectGossip({ network: file, ...config }), fails(core.PARADOX_ERROR__GOSSIP__INVALID_CONFIG, (context) => assert.equal(context.field, field)));
  }
});

test('an error names each address at which no node answers', async (t) => {
  const silent = await silentNode(t);
  const config = { network: file, addresses: [silent.address], dialTimeout: 50 };
  await assert.rejects(connectGossip(config), fails(core.PARADOX_ERROR__GOSSIP__NO_NODE, ({ attempts }) => {
    assert.deepEqual(attempts, [{ node: peer, reason: 'it did not take gossip within 50 ms' }]);
  }));
});

test('a signal ends connecting with its reason', async (t) => {
  const { server, address } = await silentNode(t);
  const controller = new AbortController();
  server.once('connection', () => controller.abort(new Error('enough')));
  await assert.rejects(connectGossip({ network: file, addresses: [address] }, { signal: controller.signal }), /^Error: enough$/);
  await assert.rejects(connectGossip({ network: file, addresses: [address] }, { signal: controller.signal }), /^Error: enough$/);
});

test('a handshake that the node cuts is repeated, and the error names the address', async (t) => {
  let dials = 0;
  const server = createServer((socket) => socket.once('data', () => {
    if (++dials === 1) return socket.end();
    server.close();
    socket.resetAndDestroy();
  })).listen(0, '127.0.0.1');
  t.after(() => server.close());
  await once(server, 'listening');

  const place = `/ip4/127.0.0.1/tcp/${server.address().port}`;
  await assert.rejects(connectGossip({ network: file, addresses: [`${place}/p2p/${peer}`] }), new RegExp(`${place}: .*ECONNREFUSED`));
});
