// Shares and royalties at nodes that a test controls. clients/js/test/shares.test.js has them on a real network.
import assert from 'node:assert/strict';
import { createHmac } from 'node:crypto';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';

import { createMemoryStore, formatRequestLink, parseRequestLink } from '@phantom-paradox/client';
import { createFileStore } from '@phantom-paradox/client/node';
import * as core from '@phantom-paradox/core';

import { load } from '../../core/test/vectors.js';
import { file, json, mint, named, network, signerOf } from './fake.js';
import { order, platform, referrer, shop, splitScenarios, splitWorld } from './splits.js';
import { createTableStore } from './table.js';

const vectors = load('docs/spec/vectors/splitting.json');
const [ann, studio] = ['ann', 'studio'].map(signerOf);
const sword = { signer: ann, item: `${studio.address}/sword`, mint: mint.symbol, amount: '10' };
const conflict = { code: core.PARADOX_ERROR__CLIENT__REFERENCE_CONFLICT };

const partsIn = (list) => list.map(({ to, amount }) => [to, BigInt(amount)]);
const sharesIn = ({ signed }) => Object.fromEntries(partsIn(signed.shares ?? []));
const refusedFor = (field) => ({ code, context }) =>
  code === core.PARADOX_ERROR__INTENT__INVALID && context.field === field;

function temporaryDirectory(t) {
  const directory = mkdtempSync(join(tmpdir(), 'paradox-shares-'));
  t.after(() => rmSync(directory, { recursive: true }));
  return directory;
}

for (const [name, scenario] of Object.entries(splitScenarios)) {
  test(name, async (t) => {
    const stores = [createMemoryStore(), createTableStore(), createFileStore(temporaryDirectory(t))];
    for (const store of stores) await scenario(store);
  });
}

test("a stranger's share for the shop's session key does not change whose part that key refunds", async () => {
  const client = splitWorld().device();
  const key = signerOf('till');
  await client.openSession({ signer: shop, key, mint: mint.symbol, maxVolume: '20', actions: ['pay'] });
  const payment = await client.pay(named({ ...order, signer: ann, shares: { [key.address]: '1' } }));

  const { signed } = await client.refund(payment, { signer: key });
  assert.deepEqual([signed.from, signed.amount], [shop.address, 9_000_000n]);
});

test('a split whose fee is right is not signed again because a node refuses that fee', async () => {
  const { ledger, device } = splitWorld();
  const client = device();
  const wish = named({ ...order, signer: ann });
  const signatures = new Set();
  ledger.admit = ({ sig }) => signatures.add(sig) && { code: 'fee_raised' };

  await assert.rejects(client.pay(wish), /fee_raised/);
  await assert.rejects(client.pay(wish), /fee_raised/);
  assert.equal(signatures.size, 1);
});

test("another device's payment with the same nonce is a twin only if it has the same shares", async () => {
  for (const [wallet, isTwin] of [[platform, true], [referrer, false]]) {
    const { ledger, device } = splitWorld();
    const client = device();
    const wish = named({ ...order, signer: ann });
    ledger.outage = 'before';
    await assert.rejects(client.pay(wish));

    ledger.outage = undefined;
    ledger.clock.time += 5000;
    await device().pay({ ...wish, shares: { [wallet.address]: '10%' } });
    await assert.rejects(client.pay(wish), ({ message }) => message.includes('equal payment') === isTwin);
  }
});

test('a pending split holds up its wallet if the balance covers only its main payee', async () => {
  const { ledger, device } = splitWorld();
  const client = device();
  Object.assign(ledger, { rests: () => true, funds: 9_500_000n });
  const { id } = await client.pay(named({ ...order, signer: ann }));
  ledger.states.set(id, { state: 'pending', pending: { code: 'uncovered', detail: 'no funds' } });

  const asking = client.ensureCanPay({ signer: ann, mint: mint.symbol, amount: '1' });
  await assert.rejects(asking, { code: core.PARADOX_ERROR__CLIENT__CANNOT_PAY });
});

test('a lost outbox does not pay a split again', async (t) => {
  const { ledger, device } = splitWorld();
  const pay = () => device(createFileStore(temporaryDirectory(t))).pay({ ...order, signer: ann, reference: 'order' });
  await pay();
  await assert.rejects(pay(), { code: core.PARADOX_ERROR__CLIENT__EARLIER_PAYMENTS });
  assert.equal(ledger.settled('pay').length, 1);
});

test('a payment whose shares 0.12.0 has ignored does not count as the split', async () => {
  const { device } = splitWorld();
  const store = createMemoryStore();
  const wish = { ...order, signer: ann, reference: 'order' };
  await device(store).pay({ ...wish, shares: undefined });

  const members = Object.entries({ ...order, from: ann.address, signer: ann.address }).sort();
  await store.set({ ...await store.get('order'), wish: `pay ${JSON.stringify(members)}` });
  await assert.rejects(device(store).pay(wish), conflict);
});

test('nothing with shares is signed before the network has adopted them', async () => {
  const { ledger, device } = splitWorld();
  const client = device(createMemoryStore(), file);
  const calls = [
    () => client.pay(named({ ...order, signer: ann })),
    () => client.ask(named({ ...sword, shares: order.shares })),
    () => client.issue({ signer: ann, item: 'axe', royalty: '5%' }),
    async () => client.requestPayment({ ...order, reference: 'order' }),
  ];
  for (const call of calls) await assert.rejects(call, /paradox network amend --network-version 5/);
  assert.deepEqual(await client.outbox(), []);

  const described = await ledger.network().json();
  ledger.network = () => json({ ...described, amendments: [{ height: 1, version: 5 }] });
  assert.deepEqual(sharesIn(await calls[0]()), { [platform.address]: 1_000_000n });
});

test('links with shares are read and written as the vectors have them', () => {
  const known = core.networkOf(core.parseNetworkFile(JSON.stringify(load('docs/spec/vectors/network.json').file)));
  for (const { why, link, written, amount, shares, reference, since } of vectors.valid) {
    const request = parseRequestLink(known, link);
    const { price, shares: got } = core.dividePrice(known, request);
    assert.deepEqual([request.to, price, partsIn(got)], [vectors.to, BigInt(amount), partsIn(shares)], why);
    assert.deepEqual([request.reference, request.since], [reference, since && new Date(since * 1000)], why);
    assert.equal(formatRequestLink(known, vectors.page, request) === link, written === true, why);
  }
  for (const { why, link } of vectors.invalid) {
    assert.throws(() => parseRequestLink(known, link), core.isParadoxError, why);
  }
});

test('a request is paid as the vectors have it, whatever the node lists', async () => {
  for (const { why, request, payment, pays } of vectors.paid) {
    const { ledger, device } = splitWorld();
    const client = device();
    const shares = partsIn(payment.shares);
    const amount = shares.reduce((sum, [, part]) => sum + part, BigInt(payment.amount));
    const { id } = await client.pay(named({ ...payment, signer: ann, mint: mint.symbol, amount, shares }));

    const asked = { ...request, mint: mint.symbol, amount: BigInt(request.amount), shares: partsIn(request.shares) };
    for (const forge of [ledger.forge, () => [{ id, kind: 'pay', direction: 'in', memo: request.reference }]]) {
      ledger.forge = forge;
      assert.equal((await client.findPayment(asked))?.id, pays ? id : undefined, why);
    }
  }
});

test('a request that was stored as JSON keeps its shares', async () => {
  const client = splitWorld().device();
  const request = client.requestPayment({ ...order, reference: 'order 7' });
  const stored = JSON.parse(JSON.stringify(request, (_, value) => (typeof value === 'bigint' ? `${value}` : value)));
  const restored = { ...stored, amount: BigInt(stored.amount) };

  const sent = await client.pay({ ...restored, signer: ann, memo: 'order 7' });
  assert.deepEqual(sharesIn(sent), { [platform.address]: 1_000_000n });
  assert.equal((await client.findPayment(restored)).id, sent.id);
});

test('a wallet is shown only the shares that the signed intents give it, each once', async () => {
  const { ledger, device } = splitWorld();
  const client = device();
  const split = await client.pay(named({ ...order, signer: ann }));
  const plain = await client.pay(named({ ...order, signer: ann, to: platform.address, shares: undefined }));
  const ask = await client.ask(named({ ...sword, shares: { [platform.address]: '2%' } }));
  const buy = await client.buy({ signer: shop, ask });
  ledger.rests = () => true;
  const unpaid = await client.pay(named({ ...order, signer: referrer }));

  const claims = [split, plain, ask, buy, unpaid].flatMap(({ id }) =>
    [undefined, 'share', 'share'].map((leg) => ({ id, kind: 'pay', direction: 'in', amount: '99000000', leg })));
  for (const forge of [ledger.forge, () => claims]) {
    ledger.forge = forge;
    const shares = await Array.fromAsync(client.shares(platform.address), ({ id, kind, amount }) => [id, kind, amount]);
    assert.deepEqual(shares, [[split.id, 'pay', 1_000_000n], [buy.id, 'buy', 200_000n]]);
    assert.deepEqual(await Array.fromAsync(client.payments({ to: platform.address }), ({ id }) => id), [plain.id]);
  }
  assert.deepEqual(await Array.fromAsync(client.shares({ to: platform.address, mint: file.mints[1].symbol })), []);
});

test("a webhook lists shares apart from payments, and cannot show that a split request is paid", async () => {
  const { ledger, device } = splitWorld();
  const id = core.textId(new Uint8Array());
  const row = {
    id, kind: 'pay', direction: 'in', counterparty: ann.address, mint: mint.mint, amount: '10000000', memo: 'order 7',
  };
  const share = { ...row, leg: 'share' };
  const intents = [share, { ...share, kind: 'buy' }, { ...share, direction: 'out' }, row];
  const body = JSON.stringify({ type: 'wallet.settled', data: { wallet: shop.address, height: 3, intents } });
  const signature = createHmac('sha256', 'key').update(`call.${ledger.now}.${body}`).digest('base64');
  const headers = {
    'webhook-id': 'call', 'webhook-timestamp': `${ledger.now}`, 'webhook-signature': `v1,${signature}`,
  };

  const { payments, shares } = await device().readWebhook({ secret: `whsec_${btoa('key')}`, headers, body });
  assert.deepEqual([payments.length, shares.map(({ kind }) => kind)], [1, ['pay', 'buy']]);
  const request = { ...order, reference: 'order 7' };
  assert.equal(payments[0].pays({ ...request, shares: undefined }), true);
  assert.throws(() => payments[0].pays(request), { code: core.PARADOX_ERROR__CLIENT__INVALID_REQUEST });
});

test('an ask adds the royalty that is due, and its repeat continues it after that has changed', async () => {
  const { ledger, device } = splitWorld();
  const client = device();
  ledger.royalty = 500;
  const wish = { ...sword, shares: { [platform.address]: '2%' }, reference: 'sword' };
  const ask = await client.ask(wish);
  assert.deepEqual(sharesIn(ask), { [platform.address]: 200_000n, [studio.address]: 500_000n });
  assert.deepEqual(sharesIn(await client.ask(named({ ...sword, signer: studio }))), {});
  await assert.rejects(client.ask(named({ ...sword, shares: { [studio.address]: '1%' } })), refusedFor('shares'));

  const closing = { mint: mint.mint, number: 4, requested: `${2n ** 64n - 1n}` };
  for (const [entries, due] of [[[], 0n], [[closing], 0n], [[{ ...closing, number: 0 }], 500n]]) {
    ledger.wallet = () => json({ entries });
    assert.equal(await client.royaltyDue({ ...sword, seller: ann.address }), due);
    assert.equal((await client.ask({ ...wish, amount: 10_000_000n })).id, ask.id);
  }
  await assert.rejects(client.ask({ ...wish, shares: undefined }), conflict);
});

test('a stored draft of an ask is signed with the royalty that is due by then', async () => {
  const { ledger, device } = splitWorld();
  const store = createTableStore();
  const closed = { address: ann.address, sign: () => Promise.reject(new Error('the wallet was closed')) };
  await assert.rejects(device(store).ask({ ...sword, signer: closed, reference: 'sword' }));
  assert.deepEqual((await store.list()).map(({ reference, sig }) => [reference, sig]), [['sword', undefined]]);

  ledger.royalty = 500;
  assert.deepEqual(sharesIn(await device(store).ask({ ...sword, reference: 'sword' })), { [studio.address]: 500_000n });
});

test('a new price at which the shares and the royalty do not fit leaves the old ask open', async () => {
  const { ledger, device } = splitWorld();
  const client = device();
  const ask = await client.ask(named({ ...sword, shares: { [platform.address]: '80%' } }));
  ledger.royalty = 2500;
  await assert.rejects(client.changePrice({ signer: ann, ask, amount: '20' }), refusedFor('shares'));
  assert.deepEqual([...ledger.intents.keys()], [ask.id]);
});

test('a royalty is not issued while the issuer lacks an entry', async () => {
  const { ledger, device } = splitWorld();
  const command = `paradox wallet open ${studio.address} ${network.mints[1].symbol}`;
  await assert.rejects(device().issue({ signer: studio, item: 'axe', royalty: '5%' }), new RegExp(command));
  assert.equal(ledger.intents.size, 0);
});

test('a lot is over once another royalty is due', async () => {
  const { ledger, device } = splitWorld();
  const client = device();
  Object.assign(ledger, { royalty: 500, owner: ann.address });
  const lot = await client.openLot({ signer: ann, item: sword.item, mint: mint.symbol, least: '1', duration: 60 });
  const bid = await client.bid({ signer: shop, lot, amount: '2' });
  assert.deepEqual([bid.terms.royalty, (await client.bidStatus(bid)).state], [500n, 'open']);

  ledger.royalty = 0;
  assert.equal((await client.bidStatus(bid)).state, 'over');
  await assert.rejects(client.bid({ signer: shop, lot, amount: '3' }), { code: core.PARADOX_ERROR__CLIENT__BID });
});
