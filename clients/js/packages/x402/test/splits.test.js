// The shares of offers and of final payments, and what both sides refuse before a payment.
import assert from 'node:assert/strict';
import { createHash } from 'node:crypto';
import { test } from 'node:test';

import { createMemoryStore } from '@phantom-paradox/client';
import { createPayIntent, intentId, networkOf, signIntent, totalOf } from '@phantom-paradox/core';
import { createMemorySellerStore, createPayer, createSeller } from '@phantom-paradox/x402';
import { wrapFetchWithPayment, x402Client } from '@x402/fetch';

import { file, mint, signerOf } from '../../client/test/fake.js';
import { finalsOf, readFinal } from '../dist/bills.js';
import { Calls } from '../dist/calls.js';
import { Link } from '../dist/link.js';
import { Sales } from '../dist/sales.js';
import { sharesIn, withSplits } from '../dist/splits.js';
import { encodeHeader } from '../dist/wire.js';

const { SEED = '1' } = process.env;
const [payer, shop, platform, referrer] = ['payer', 'shop', 'platform', 'referrer'].map(signerOf);
const network = networkOf(file);
const commission = { [platform.address]: '10%' };
const splits = [{ payTo: platform.address, amount: '100' }];

/** @type {(extra: object) => any} */
const offerWith = (extra) => ({
  scheme: 'exact', network: `paradox:${network.hash.slice(0, 32)}`, asset: mint.mint, payTo: shop.address,
  amount: '1000', maxTimeoutSeconds: 60, extra,
});

/** @type {(name: string, bound: number) => number} */
const draw = (name, bound) => createHash('sha256').update(`${SEED} ${name}`).digest().readUInt32BE() % bound;

/** @type {(amount: bigint, shares: any, created?: number) => Promise<any>} */
async function paymentOf (amount, shares, created = file.time) {
  const terms = { from: payer.address, to: shop.address, mint: mint.mint, amount, shares, nonce: 1n, lifetime: 60 };
  const intent = await signIntent(network, payer, createPayIntent(network, { ...terms, created: BigInt(created) }));
  return { id: intentId(network, intent), intent };
}

/**
 * Returns the configuration for a node on which the shop has an entry, and the platform has `entries`.
 * @type {(version: number, entries: object[]) => any}
 */
function configOf (version, entries) {
  const given = { ...file, version, params: { ...file.params, slice_ms: 100, max_wait_ms: 2000 } };

  /** @type {(url: unknown) => Promise<Response>} */
  const fetch = async (url) => Response.json({
    name: network.name, hash: networkOf(given).hash, max_age: file.maxAge, amendments: [],
    time: Math.floor(Date.now() / 1000), sessions: [],
    entries: `${url}`.includes(platform.address) ? entries : [entryOf('0')],
  });
  return { nodes: ['http://127.0.0.1:1'], network: given, fetch };
}

/** @type {(requested: string) => object} */
const entryOf = (requested) => ({ mint: mint.mint, number: 7, spendable: '5000', requested });

test("a route's shares or splits take the place of the seller's", () => {
  const ofSeller = { [referrer.address]: 7n };
  const extras = [{}, { shares: commission }, { splits }, { shares: {} }, { shares: { [platform.address]: '0.01%' } }];
  const want = [{ splits: [{ payTo: referrer.address, amount: '7' }] }, { splits }, { splits }, {}, {}];
  assert.deepEqual(extras.map((extra) => withSplits(network, offerWith(extra), ofSeller).extra), want);
  assert.throws(() => withSplits(network, offerWith({ shares: commission, splits })), /both shares and splits/);
});

test(`any splits are refused, or leave the payee a part of the amount (SEED=${SEED})`, () => {
  const wallets = [platform.address, referrer.address, shop.address, platform.address, 'nobody', null];
  const amounts = ['0', '1', '400', '600', '999', '1000', '01', '5%', 5, '9'.repeat(20)];
  let accepted = 0;
  for (let k = 0; k < 500; k++) {
    const listed = Array.from({ length: draw(`length ${k}`, 5) }, (_, n) => ({
      payTo: wallets[draw(`to ${k} ${n}`, wallets.length)], amount: amounts[draw(`amount ${k} ${n}`, amounts.length)],
    }));
    let shares;
    try {
      shares = sharesIn(network, offerWith({ splits: listed }));
    } catch (error) {
      assert.equal(Object(error).code, 'invalid_offer');
      continue;
    }
    accepted += shares.length;
    assert.ok(shares.reduce((sum, { amount }) => sum + amount, 0n) < 1000n, `got ${JSON.stringify(listed)} accepted`);
  }
  assert.ok(accepted > 0, 'want some accepted shares');
});

test(`a final payment has the bill as its total, and the ceiling's proportions (SEED=${SEED})`, async () => {
  for (let k = 0; k < 20; k++) {
    const most = BigInt(100 + draw(`ceiling ${k}`, 100_000));
    const due = 1n + BigInt(draw(`due ${k}`, k % 2 ? 40 : Number(most) - 1));
    const ceiling = await paymentOf(most, { ...commission, [referrer.address]: '2.5%' });
    const { sig: final } = await signIntent(network, payer, finalsOf(network, ceiling, `${due}`)[0]);

    const { intent } = readFinal(network, { ...ceiling, final }, `${due}`);
    /** @type {{ to: string, amount: bigint }[]} */
    const shares = ceiling.intent.shares;
    const want = shares.map(({ to, amount }) => ({ to, amount: amount * due / most })).filter((s) => s.amount > 0n);
    assert.deepEqual([totalOf(intent), intent.shares ?? []], [due, want]);
  }
});

test('a seller does not start with shares that cannot be paid', async () => {
  for (const [version, entries, shares, message] of [
    [4, [entryOf('0')], commission, /no shares or royalties yet/],
    [5, [], commission, new RegExp(`${platform.address} has no entry`)],
    [5, [entryOf(`${2n ** 64n - 1n}`)], commission, new RegExp(`${platform.address} has no entry`)],
    [5, [entryOf('0')], { [platform.address]: '100%' }, /leave nothing of the price/],
  ]) {
    const config = { ...configOf(version, entries), payTo: shop.address, shares, store: createMemorySellerStore() };
    await assert.rejects(createSeller(config), { message });
  }
});

test('a network without shares gets no signature and no run for them', async () => {
  const link = new Link({ ...configOf(4, [entryOf('0')]), store: createMemoryStore() });
  const offer = offerWith({ splits, realm: 'A'.repeat(22) });
  await assert.rejects(new Calls(link, payer, payer.address).open(offer, 'secret'), { code: 'invalid_offer' });

  const sale = { ...await paymentOf(1000n, commission, Number(await link.time.now())), request: '' };
  await assert.rejects(new Sales(link, createMemorySellerStore()).begin(sale, offer), /no shares or royalties yet/);
});

test('a policy that checks only payTo lets no share through', async () => {
  // This network has no shares, so an offer that the policy lets through fails next, with another error.
  const config = configOf(4, []);
  const url = 'http://shop.test/';

  /** @type {(input: unknown) => Promise<Response>} */
  const fetch = async (input) => (Object(input).url === url ? new Response('', offering) : config.fetch(input));
  const { network: name, scheme, fetch: ofPayer } = createPayer({
    ...config, fetch, signer: payer, store: createMemoryStore(),
  });

  const extra = { splits: [{ payTo: platform.address, amount: '999' }], realm: 'A'.repeat(22) };
  const offer = { ...offerWith(extra), network: name };
  const required = encodeHeader({ x402Version: 2, resource: { url }, accepts: [offer] });
  const offering = { status: 402, headers: { 'payment-required': required } };

  /** @type {(allows: (payTo: string) => boolean) => Promise<Response>} */
  const buy = (allows) => wrapFetchWithPayment(ofPayer, new x402Client().register(name, scheme).setSpendControls(false)
    .registerPolicy((_, offers) => offers.filter(({ payTo }) => allows(payTo))))(url);

  await assert.rejects(buy((payTo) => payTo === shop.address), /filtered out by policies/);
  await assert.rejects(buy((payTo) => payTo === `${shop.address}+${platform.address}`), /rules have none/);
  await assert.rejects(scheme.createPaymentPayload(2, offer), /have not seen in payTo/);
});
