// A revoke during a paid call. With prompt sessions, a node keeps the key's next intent as stalled.
import assert from 'node:assert/strict';
import { after, before, describe, test } from 'node:test';

import { createMemoryStore, createParadoxClient, systemClock } from '@phantom-paradox/client';
import { createKeypairSigner } from '@phantom-paradox/core';
import { createMemoryPurchaseStore, createMemorySellerStore, createPayer, createSeller } from '@phantom-paradox/x402';
import { wrapFetchWithPayment, x402Client } from '@x402/fetch';

import { deadline, startNetwork } from './network.js';

// A call that hangs takes minutes: the payer waits until its payment has expired, and the seller for 1.5 times `answerTimeout`.
const bounded = { timeout: 60_000 };

let net, config, client, seller;

before(async () => {
  net = await startNetwork(['--members', '1', '--observers', '0', '--window', '3s', '--prompt-sessions']);
  const clock = { ...systemClock, sleep: (ms, signal) => systemClock.sleep(Math.min(ms, 50), signal) }; // It shortens the waits for a lagging node.
  config = { network: net.file, nodes: net.nodes, pollInterval: 20, answerTimeout: deadline, clock };
  client = createParadoxClient(config);
  seller = await createSeller({ ...config, payTo: (await fundedWallet('till')).address, store: createMemorySellerStore() });
}, { timeout: deadline });

after(async () => {
  await seller?.close();
  await net?.stop();
}, { timeout: deadline });

async function fundedWallet (name) {
  const { signer } = await net.fundedWallet(name, 1);
  while (!((await client.wallet(signer.address)).entries[0]?.spendable > 0n)) await client.clocks();
  return signer;
}

/** Returns a function that calls a tool with a new session key, and checks the call's end. The tool revokes that key, and gives `result`. */
async function revoking (seed, result) {
  const [owner, signer] = [await fundedWallet(`owner${seed}`), createKeypairSigner(new Uint8Array(32).fill(seed))];
  const session = { signer: owner, key: signer.address, mint: 'TUSD' };
  await client.waitFor((await client.openSession({ ...session, maxVolume: 9000n, actions: ['cancel', 'pay'] })).id, 'settled');

  let runs = 0;
  const tool = seller.tool({ name: 'ask', price: '0.001 TUSD' }, async () => {
    runs++;
    await client.waitFor((await client.revokeSession(session)).id, 'confirmed');
    return result;
  });

  const payer = createPayer({ ...config, signer, from: owner.address, store: createMemoryStore(), purchases: createMemoryPurchaseStore(), dollars: ['TUSD'] });
  const paying = wrapFetchWithPayment(payer.fetch, new x402Client().register(payer.network, payer.scheme));
  const callTool = payer.tools('shop', { request: ({ params: { _meta } }) => tool({ _meta }) }, paying);
  return async () => {
    await assert.rejects(callTool({ name: 'ask' }, { reference: 'job' }), { code: 'settlement_pending' });
    assert.equal(runs, 1, 'the runs of the tool');
  };
}

describe('a revoked key', { concurrency: true }, () => {
  test('does not keep the seller waiting for a stalled payment', bounded, async () => {
    const call = await revoking(1, { content: [] });
    await call();
  });

  test('waits neither for a stalled cancel, nor in a repeat for a run that nobody can pay', bounded, async () => {
    const call = await revoking(2, { content: [], isError: true });
    await call();
    await call();
  });
});
