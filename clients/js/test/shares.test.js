// Commissions and royalties on a real network that adopts version 5.
import assert from 'node:assert/strict';
import { join } from 'node:path';
import { after, before, test } from 'node:test';

import { createMemoryStore, createParadoxClient, parseRequestLink, systemClock } from '@phantom-paradox/client';
import { readNetworkFile } from '@phantom-paradox/client/node';
import { verifyProof } from '@phantom-paradox/core/proof';

import { deadline, startNetwork } from './network.js';

const bounded = { timeout: deadline };
const mint = 'TUSD';

let net, client, ann, bob, platform, studio;

const clientOf = (network) => createParadoxClient({
  network, nodes: net.nodes, store: createMemoryStore(), pollInterval: 50, answerTimeout: deadline,
});
const settled = async (sent) => client.waitFor(await sent, 'settled');
const balanceOf = async ({ address }) => (await client.wallet(address)).entries.find((e) => e.symbol === mint)?.balance;

async function until(holds) {
  while (!(await holds())) await systemClock.sleep(100);
}

/** Returns by how much a step changes the balances of Ann, Bob, the platform and the studio. The fee is 0.1%. */
async function changesBy(step) {
  const balances = () => Promise.all([ann, bob, platform, studio].map(balanceOf));
  const old = await balances();
  await step();
  return (await balances()).map((balance, k) => balance - old[k]);
}

before(async () => {
  net = await startNetwork(['--members', '1', '--observers', '0', '--network-version', '4']);
  client = clientOf(net.file);
  const wallets = await Promise.all(['ann', 'bob', 'platform', 'studio'].map((name) => net.fundedWallet(name, 50)));
  [ann, bob, platform, studio] = wallets.map(({ signer }) => signer);
  for (const { signer } of wallets) await until(() => balanceOf(signer));
}, bounded);

after(() => net?.stop(), bounded);

test('shares need the amendment, which an old network file need not have', bounded, async () => {
  const shares = { [platform.address]: '1%' };
  const wish = { signer: ann, to: bob.address, mint, amount: '1', shares, reference: 'first' };
  await assert.rejects(client.pay(wish), /--network-version 5/);

  await net.paradox('testnet', 'amend', '--network-version', '5', '--home', net.home);
  assert.deepEqual(await changesBy(() => settled(client.pay(wish))), [-1_001_000n, 990_000n, 10_000n, 0n]);
  client = clientOf(await readNetworkFile(join(net.home, 'network.json')));
});

test('a platform takes 10% of an order, and both payees refund it', bounded, async () => {
  const shares = { [platform.address]: '10%' };
  const order = client.requestPayment({ to: bob.address, mint, amount: '10', shares, reference: 'order 7' });
  const wish = { ...parseRequestLink(client.network, order.link), signer: ann, memo: 'order 7' };
  await settled(client.pay({ ...wish, shares: { [platform.address]: '9%' }, reference: 'short' }));
  assert.equal(await client.findPayment(order), undefined);

  assert.deepEqual(await changesBy(() => settled(client.pay(wish))), [-10_010_000n, 9_000_000n, 1_000_000n, 0n]);
  const payment = await order.paid();
  const [listed] = await Array.fromAsync(client.payments({ to: bob.address }));
  const [share] = await Array.fromAsync(client.shares(platform.address));
  assert.deepEqual([listed.id, share.id, share.amount], [payment.id, payment.id, 1_000_000n]);

  const answer = await fetch(`${net.nodes[0]}/api/intents/${payment.id}`);
  const { payees } = verifyProof(client.file, await answer.bytes());
  const parts = payees.map(({ to, amount }) => [to, amount]);
  assert.deepEqual(parts, [[bob.address, 9_000_000n], [platform.address, 1_000_000n]]);

  const refund = async () => {
    await settled(client.refund(share, { signer: platform, from: platform.address }));
    const last = await client.refund(payment, { signer: bob });
    assert.deepEqual(last.others, [{ wallet: platform.address, part: 1_000_000n, holds: 0n }]);
    await settled(last);
  };
  assert.deepEqual(await changesBy(refund), [10_000_000n, -9_009_000n, -1_001_000n, 0n]);
});

test('a studio earns from a resale at a new price, and from an auction', bounded, async () => {
  for (const { symbol } of client.network.mints.filter((m) => m.symbol !== mint)) {
    await client.openEntry({ signer: studio, mint: symbol });
  }
  await until(async () => (await client.wallet(studio.address)).entries.length === client.network.mints.length);
  const issue = { signer: studio, item: 'sword', to: ann.address, royalty: '5%' };
  const { item } = (await settled(client.issue(issue))).intent;

  const shares = { [platform.address]: '2%' };
  const first = await client.ask({ signer: ann, item, mint, amount: '10', shares, reference: 'sword' });
  const ask = await client.changePrice({ signer: ann, ask: first, amount: '20' });
  assert.equal(ask.cheaper, undefined, 'the replaced ask, which the node lists until its cancel has settled');
  const buy = () => settled(client.buy({ signer: bob, ask }));
  assert.deepEqual(await changesBy(buy), [18_600_000n, -20_020_000n, 400_000n, 1_000_000n]);

  const lot = await client.openLot({ signer: bob, item, mint, least: '1', duration: 8 });
  const bids = [await client.bid({ signer: ann, lot, amount: '4' })];
  const close = async () => settled((await client.closeLot({ signer: bob, lot, bids })).sale);
  assert.deepEqual(await changesBy(close), [-4_004_000n, 3_800_000n, 0n, 200_000n]);

  const royalties = await Array.fromAsync(client.shares(studio.address), (share) => [share.ask.item, share.amount]);
  assert.deepEqual(royalties, [[item, 200_000n], [item, 1_000_000n]]);
});
