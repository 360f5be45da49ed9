import assert from 'node:assert/strict';
import { test } from 'node:test';

import { createMemoryStore, createParadoxClient, formatRequestLink, parseCheckoutLink, parseRequestLink, parseSubscriptionLink } from '@phantom-paradox/client';
import * as core from '@phantom-paradox/core';

import { load } from '../../core/test/vectors.js';
import { fakeClock, fakeNodes, file, json, mint, named, problem, signerOf } from './fake.js';

test('links are read and written as the vectors have them', () => {
  const network = core.networkOf(core.parseNetworkFile(JSON.stringify(load('docs/spec/vectors/network.json').file)));
  const { page, to, mint, valid, invalid, checkout } = load('docs/spec/vectors/request.json');
  for (const { why, link, written, amount, reference, since, label, message, expires, return: returnUrl } of [...valid, ...checkout]) {
    const want = { to, mint, ...(amount && { amount: BigInt(amount) }), ...(reference && { reference }), ...(since && { since: new Date(since * 1000) }) };
    Object.assign(want, label && { label, message, returnUrl, expires: new Date(expires * 1000) });
    const parse = checkout.some((c) => c.link === link) ? parseCheckoutLink : parseRequestLink;
    assert.deepEqual(parse(network, link), want, why);
    assert.equal(formatRequestLink(network, page, want) === link, written === true, why);
  }
  assert.equal(parseRequestLink(network, page), undefined);
  for (const { why, link } of invalid.filter((v) => v.link !== page)) {
    assert.throws(() => parseRequestLink(network, link), core.isParadoxError, why);
  }
});

test('a link that was damaged on its way says so, wherever it is cut', () => {
  const network = core.networkOf(core.parseNetworkFile(JSON.stringify(load('docs/spec/vectors/network.json').file)));
  const { damaged, checkout } = load('docs/spec/vectors/request.json');
  const whole = checkout[0].link;
  const cuts = Array.from(whole, (_, end) => whole.slice(0, end)).filter((link) => link.includes('#pay:'));

  for (const link of [...damaged.map((v) => v.link), ...cuts]) {
    assert.throws(() => parseCheckoutLink(network, link), /cut short or changed on its way/, link);
    assert.throws(() => parseSubscriptionLink(network, link.replace('#pay:', '#subscribe:')), /on its way/, link);
  }
});

test('a request is paid by its amount, mint and reference, whatever the node lists', async () => {
  const clock = fakeClock();
  const { one, addresses, fetch } = fakeNodes(['one'], clock);
  const client = createParadoxClient({ nodes: addresses, network: file, store: createMemoryStore(), fetch, clock });
  const to = signerOf('shop').address;
  const history = [];
  const pay = async (wish) => {
    const { id } = await client.pay(named({ signer: signerOf('alice'), to, mint: mint.symbol, amount: '20', memo: 'order 7', ...wish }));
    one.settle(id, 3);
    history.push({ id, kind: 'pay', direction: 'in', memo: 'order 7' });
    return id;
  };
  one.wallet = () => json({ history });

  const request = client.requestPayment({ to, mint: mint.symbol, amount: '20', reference: 'order 7' });
  assert.ok(request.link.startsWith(`http://one.test/wallet#pay:${to}?amount=20&memo=order+7&`), request.link);
  for (const wrong of [{ amount: '0.000001' }, { amount: '19.999999' }, { mint: file.mints[1].symbol }, { memo: 'order 70' }, { to: signerOf('bob').address }]) {
    await pay(wrong);
    assert.equal(await client.findPayment(request), undefined, JSON.stringify(wrong));
  }

  const id = await pay({});
  const answers = [problem(503, 'not_ready'), json({ history: [], first: 2 }), json({ history })];
  one.wallet = () => answers.shift();
  assert.equal((await request.paid()).id, id);
  await assert.rejects(client.waitForPayment({ to, mint: mint.symbol }), { code: core.PARADOX_ERROR__CLIENT__INVALID_REQUEST });
});

test('an order that was stored as JSON is found once its amount is restored', async () => {
  const clock = fakeClock();
  const { one, addresses, fetch } = fakeNodes(['one'], clock);
  const notices = [];
  const client = createParadoxClient({ nodes: addresses, network: file, store: createMemoryStore(), fetch, clock, onNotice: ({ error }) => notices.push(error.message) });
  const terms = { signer: signerOf('alice'), to: signerOf('shop').address, mint: mint.symbol, amount: '2' };
  const order = client.requestPayment({ ...terms, reference: 'order 7', since: new Date(clock.time), expires: new Date(clock.time) });

  const { id } = await client.pay(named({ ...terms, memo: 'order 7' }));
  one.settle(id, 3);
  one.wallet = () => json({ history: [{ id, kind: 'pay', direction: 'in', memo: 'order 7' }] });
  for (const convert of [String, Number]) {
    const stored = JSON.parse(JSON.stringify(order, (_, value) => (typeof value === 'bigint' ? convert(value) : value)));
    const timeless = { ...stored, since: undefined, expires: undefined };
    for (const form of [stored, timeless, { ...stored, link: undefined }]) {
      for (const call of [client.findPayment, client.waitForPayment]) {
        await assert.rejects(call(form), /pass BigInt/);
        assert.equal((await call({ ...form, amount: BigInt(form.amount) })).id, id);
      }
    }
    assert.throws(() => client.requestPayment(stored), /pass BigInt/);
    for (const call of [client.pay, client.charge]) await assert.rejects(call({ ...terms, ...stored }), /pass BigInt/);

    assert.equal(await client.findPayment({ ...timeless, amount: '3' }), undefined, 'with a new price');
    assert.deepEqual(notices, []);
    assert.equal(await client.findPayment({ ...timeless, link: 'https://shop.test/7' }), undefined, 'without its link and times');
    assert.match(notices.pop(), /means whole tokens/);
  }
});

test("a customer's link in an order does not lower its price", async () => {
  const clock = fakeClock();
  const { one, addresses, fetch } = fakeNodes(['one'], clock);
  const client = createParadoxClient({ nodes: addresses, network: file, store: createMemoryStore(), fetch, clock });
  const terms = { to: signerOf('shop').address, mint: mint.symbol, reference: 'advert 7' };
  const order = { ...terms, amount: '50', link: client.requestPayment({ ...terms, amount: 50n }).link };

  const { id } = await client.pay(named({ ...terms, signer: signerOf('alice'), amount: 50n, memo: 'advert 7' }));
  one.settle(id, 3);
  one.wallet = () => json({ history: [{ id, kind: 'pay', direction: 'in', memo: 'advert 7' }] });
  assert.equal((await client.findPayment(order))?.intent.amount, undefined);
  await assert.rejects(client.findPayment({ ...order, mint: mint.mint }), /"50.0" for whole tokens/);
});
