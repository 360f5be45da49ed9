// A node that knows shares and royalties, and the scenarios of a split that run on every kind of store.
import assert from 'node:assert/strict';

import * as core from '@phantom-paradox/core';

import { file, fileText, json, mint, network, problem, signerOf } from './fake.js';
import { standingWorld } from './standing.js';

export const [shop, platform, referrer] = ['shop', 'platform', 'referrer'].map(signerOf);
export const order = { to: shop.address, mint: mint.symbol, amount: '10', shares: { [platform.address]: '10%' } };

const adoption = { height: 1, time: file.time, version: 5 };

/** @param {object[]} amendments Returns the test's network file after it has adopted version 5, and then these. */
export const fileWith = (...amendments) =>
  core.parseNetworkFile(JSON.stringify({ ...JSON.parse(fileText), amendments: [adoption, ...amendments] }));

/** Returns the rows that a settled intent has in a wallet's history. */
function rowsOf(ledger, intent, wallet) {
  const { kind, from, to, amount, memo, signer, nonce } = intent;
  const row = { id: core.intentId(network, intent), kind, state: 'settled', height: 3, mint: intent.mint, memo };
  const shares = (kind === 'buy' ? ledger.intents.get(intent.ask) : intent).shares ?? [];
  const legs = [{ to, amount }, ...shares.map((share) => ({ ...share, leg: 'share' }))];

  const paid = from === wallet ? legs.map((leg) => ({ ...leg, direction: 'out', signer, nonce: `${nonce}` })) : [];
  const received = legs.filter((leg) => leg.to === wallet).map((leg) => ({ ...leg, direction: 'in' }));
  return [...paid, ...received].map((leg) => ({ ...row, ...leg, amount: `${leg.amount}` }));
}

/**
 * Returns a ledger, and clients of it. `ledger.royalty` is that of every item, and `ledger.forge` changes histories.
 */
export function splitWorld() {
  const { ledger, device } = standingWorld();
  const handle = ledger.handle.bind(ledger);
  ledger.forge = (rows) => rows;
  ledger.handle = (path, init) => {
    const { pathname, searchParams: query } = new URL(path, 'http://node');
    const [, , route, key, list] = pathname.split('/');
    if (route === 'items') {
      const { royalty, owner } = ledger;
      return royalty === undefined ? problem(404, 'not_found') : json({ owner, royalty, history: [] });
    }
    if (list !== 'history') return handle(path, init);

    assert.equal(query.get('v'), '7', path);
    const moves = [...ledger.settled('pay'), ...ledger.settled('buy')];
    const selects = (row) =>
      ['kind', 'direction', 'memo'].every((name) => (query.get(name) ?? row[name]) === row[name]);
    return json({ history: ledger.forge(moves.flatMap((intent) => rowsOf(ledger, intent, key)).filter(selects)) });
  };
  return { ledger, device: (store, given = fileWith()) => device(store, given) };
}

const partsOf = ({ amount, shares, fee }) => [amount, shares?.map((share) => share.amount), fee];

/** The scenarios by their names. Each takes a store. */
export const splitScenarios = {};

for (const [outage, fee] of [['before', 30_000n], ['after', 10_000n]]) {
  splitScenarios[`a split that is cut off ${outage} it arrives is paid once across a raised fee`] = async (store) => {
    const { ledger, device } = splitWorld();
    const wish = { ...order, signer: signerOf(`split ${outage}`), reference: `split ${outage}` };
    ledger.outage = outage;
    await assert.rejects(device(store).pay(wish), { code: core.PARADOX_ERROR__CLIENT__UNCERTAIN });

    Object.assign(ledger, { outage: undefined, leastFee: 30n });
    const updated = device(store, fileWith({ height: 2, time: file.time, fee_bps: 30, notice: 8000 }));
    const sent = await updated.pay({ ...wish, shares: { [platform.address]: '1' } });
    assert.equal((await updated.pay(wish)).id, sent.id);
    assert.deepEqual(ledger.settled('pay').map(partsOf), [[9_000_000n, [1_000_000n], fee]]);
  };
}

splitScenarios['a restart sends the stored split, and its repeat signs nothing'] = async (store) => {
  const { ledger, device } = splitWorld();
  const wish = { ...order, signer: signerOf('restart'), reference: 'restart' };
  ledger.outage = 'before';
  const { context } = await device(store).pay(wish).catch((error) => error);

  Object.assign(ledger, { outage: undefined, rests: () => true });
  ledger.clock.time += 5000;
  assert.deepEqual((await device(store).resume()).map(({ id }) => id), [context.id]);
  assert.equal((await device(store).pay(wish)).id, context.id);
  assert.deepEqual([...ledger.intents.keys()], [context.id]);
};

splitScenarios['a reference with other shares is a conflict'] = async (store) => {
  const { ledger, device } = splitWorld();
  const client = device(store);
  const wish = { ...order, signer: signerOf('conflict'), reference: 'conflict' };
  await client.pay(wish);

  const changes = [
    { shares: undefined }, { shares: undefined, amount: '9' }, { shares: { [referrer.address]: '10%' } },
    { shares: { [platform.address]: '2' }, amount: '11' },
  ];
  for (const change of changes) {
    const { code, context } = await client.pay({ ...wish, ...change }).catch((error) => error);
    const shares = [{ to: platform.address, amount: 1_000_000n }];
    assert.deepEqual([code, context?.shares], [core.PARADOX_ERROR__CLIENT__REFERENCE_CONFLICT, shares]);
  }
  assert.equal(ledger.settled('pay').length, 1);
};

splitScenarios['each payee refunds only its own part, through one outbox'] = async (store) => {
  const { ledger, device } = splitWorld();
  const client = device(store);
  const payment = await device().pay({ ...order, signer: signerOf('refunded'), reference: 'refunded' });
  const own = { signer: platform, from: platform.address };
  const refused = { code: core.PARADOX_ERROR__CLIENT__NOT_REFUNDABLE };
  await assert.rejects(client.refund(payment, { ...own, amount: '1.000001', reference: 'a' }), refused);
  await assert.rejects(client.refund(payment, { signer: shop, amount: '9.000001', reference: 'a' }), refused);
  await assert.rejects(client.refund(payment, { signer: referrer, from: referrer.address }), refused);

  const part = await client.refund(payment, { ...own, amount: '0.6', reference: 'a' });
  const other = await client.refund(payment, { signer: shop, amount: '8.9', reference: 'a' });
  assert.deepEqual([part.reference, part.signed.memo], [`${other.reference} by ${platform.address}`, other.reference]);
  assert.deepEqual(other.others, [{ wallet: platform.address, part: 1_000_000n, holds: 400_000n }]);
  assert.equal((await device().refund(payment, { signer: platform, amount: '0.6', reference: 'a' })).id, part.id);

  // The outbox counts a payee's refunds even if the node hides them.
  ledger.forge = () => [];
  await assert.rejects(client.refund(payment, { ...own, amount: '0.5', reference: 'b' }), refused);
  await client.refund(payment, { ...own, amount: '0.4', reference: 'c' });
  const refunds = ledger.settled('pay').slice(1).map(({ from, amount }) => [from, amount]);
  assert.deepEqual(refunds, [[platform.address, 600_000n], [shop.address, 8_900_000n], [platform.address, 400_000n]]);
};
