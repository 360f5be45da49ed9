// What callers without types pass.
import assert from 'node:assert/strict';
import { test } from 'node:test';

import { createMemoryStore, createParadoxClient } from '@phantom-paradox/client';

import { fakeClock, fakeNodes, file, json, mint, named, problem, signerOf } from './fake.js';

const [ann, ben] = [signerOf('alice'), signerOf('bob')];
const price = { signer: ann, mint: mint.symbol, amount: '5' };

function setup () {
  const clock = fakeClock();
  const nodes = fakeNodes(['a'], clock);
  const notices = [];
  const client = createParadoxClient({ nodes: nodes.addresses, network: file, store: createMemoryStore(), fetch: nodes.fetch, clock, onNotice: (n) => notices.push(n.error.message) });
  return { client, node: nodes.a, notices };
}

test('calls take the results of the client', async () => {
  const { client } = setup();
  const ask = await client.ask(named({ ...price, item: await client.issue({ signer: ann, item: 'axe' }) }));
  const forms = [ask, ask.signed, await client.status(ask), ...(await client.asks())];

  for (const intent of [...forms, ask.id]) {
    assert.equal((await client.cancel({ signer: ann, intent })).signed.nonce, ask.signed.nonce);
  }
  for (const form of forms) {
    const { signed } = await client.buy({ signer: ben, ask: form });
    assert.deepEqual([signed.ask, signed.amount], [ask.id, ask.signed.amount]);
  }

  const session = await client.openSession({ signer: ann, key: ben, mint: mint.symbol, maxVolume: '1', actions: ['pay'] });
  assert.equal((await client.revokeSession({ signer: ann, key: session })).signed.to, ben.address);
  assert.equal((await client.send(ask)).id, ask.id);
});

test('an argument that would silently change what is signed is an error', async () => {
  const { client, node } = setup();
  const ask = await client.ask(named({ ...price, item: 'axe' }));
  const payment = { ...price, to: ben.address };

  for (const [call, message] of [
    [() => client.cancel({ signer: ann, intent: {} }), /id/],
    [() => client.cancel({ signer: ann, intent: Promise.resolve(ask) }), /Promise/],
    [() => client.cancel({ signer: ben, intent: ask }), /can withdraw it/],
    [() => client.pay({ ...payment, reference: { order: 7 } }), /must be a text/],
    [() => client.pay({ ...payment, refrence: 'order 7' }), /use reference/],
    [() => client.pay({ ...payment, Reference: 'order 7' }), /use reference/],
    [() => client.pay(payment, { reference: 'order 7' }), /first argument/],
    [() => client.buy({ signer: ben, ask: ask.id }), /needs the mint and the amount/],
    [() => client.changePrice({ signer: ann, ask, amount: '0' }), /zero/],
    [() => client.refund(ask, { signer: ann, ammount: '1' }), /use amount/],
    [() => client.refund(ask, { signer: ann, Amount: '1' }), /use amount/],
    [() => client.refund(ask, { signer: ann, amount: '1', Reference: 'cold coffee' }), /use reference/],
    [() => client.requestWithdrawal({ signer: ann, mint: mint.symbol }), /missing/],
  ]) {
    await assert.rejects(call, message);
  }
  assert.equal(node.intents.size, 1);

  await client.pay(named({ ...payment, label: 'a request', expires: new Date(), link: '', memo: undefined }));
});

test('a wish may have members of the program that do not change the intent', async () => {
  const { client } = setup();
  const payment = { ...price, to: ben.address };
  for (const own of [{ demo: 'yes' }, { preference: 'fast' }, { ref: 'main' }, { wallet: payment.to }, { wallet: { name: 'Phantom' } }, { wallet: ann }, { item: { sku: 7 } }, { ttl: null }]) {
    const { signed } = await client.pay(named({ ...own, ...payment }));
    assert.deepEqual([signed.from, signed.to, signed.memo], [ann.address, payment.to, undefined]);
  }
});

test('a member that resembles an optional one is ignored with a notice', async () => {
  const { client, notices } = setup();
  const wishes = { pay: { ...price, to: ben.address }, ask: { ...price, item: 'axe' }, issue: { signer: ann, item: 'axe' } };
  const terms = ({ signed }) => [signed.from, signed.to, signed.memo, signed.expires - signed.created];

  for (const [kind, own, meant] of [
    ['pay', { expiresAt: new Date() }, 'lifetime'],
    ['pay', { ttl: 5 }, 'lifetime'],
    ['pay', { memos: ['a'] }, 'memo'],
    ['ask', { expires: 1_800_000_060 }, 'lifetime'],
    ['issue', { life: 50 }, 'lifetime'],
  ]) {
    const want = terms(await client[kind](named(wishes[kind])));
    assert.deepEqual(terms(await client[kind](named({ ...own, ...wishes[kind] }))), want);
    assert.match(notices.splice(0).join(), new RegExp(`use ${meant}`));
  }
});

test('a member that resembles to or from is an error', async () => {
  const { client, node } = setup();
  const carol = signerOf('carol').address;
  const axe = { ...price, item: 'axe' };

  for (const [call, meant] of [
    [() => client.ask(named({ ...axe, buyer: carol })), 'use to'],
    [() => client.ask(named({ ...axe, To: carol })), 'use to'],
    [() => client.ask(named(axe), { to: carol }), 'first argument'],
    [() => client.issue({ signer: ann, item: 'axe', owner: carol }), 'use to'],
    [() => client.pay(named({ ...price, to: ben.address, wallet: carol })), 'use from'],
    [() => client.charge(named({ ...price, to: ben.address, form: carol })), 'use from'],
  ]) {
    await assert.rejects(call, new RegExp(meant));
  }
  assert.equal(node.intents.size, 0);
});

test('warnings go to the console if there is no onNotice', async (t) => {
  const { mock } = t.mock.method(console, 'warn', () => {});
  const clock = fakeClock();
  const nodes = fakeNodes(['a'], clock);
  const client = createParadoxClient({ nodes: nodes.addresses, network: file, store: createMemoryStore(), fetch: nodes.fetch, clock });

  await client.ask(named({ ...price, item: 'axe', amount: '1', to: ben.address, ttl: 5 }));
  await client.ask(named({ ...price, item: 'axe' }));
  assert.match(mock.calls.map((call) => call.arguments[0]).join(), /use lifetime.*a cheaper ask/s);
});

test('an ask stops if its buyer could take a cheaper one that stays open', async () => {
  const carol = signerOf('carol').address;
  for (const [oldBuyer, newBuyer, stops] of [
    [undefined, undefined, true], [undefined, carol, true], [carol, carol, true], [carol, undefined, false], [carol, ben.address, false],
  ]) {
    const { client, node, notices } = setup();
    await client.ask(named({ ...price, item: 'axe', amount: '9' }));
    const cheap = await client.ask(named({ ...price, item: 'axe', amount: '1', to: oldBuyer }));
    const asking = client.ask(named({ ...price, item: 'axe', to: newBuyer }));

    if (stops) {
      await assert.rejects(asking, new RegExp(`${cheap.id} .* changePrice`));
      assert.equal(node.intents.size, 2);
    } else {
      assert.deepEqual([(await asking).cheaper.map((o) => o.id), notices.length], [[cheap.id], 1]);
    }
  }
});

test('the repeat of a stored ask goes on beside a cheaper one', async () => {
  const { client } = setup();
  const wish = named({ ...price, item: 'axe' });
  const { id } = await client.ask(wish);
  await client.ask(named({ ...price, item: 'axe', amount: '1' }));
  assert.equal((await client.ask(wish)).id, id);
});

test('an ask that is being cancelled stops no other, and a list that cannot be read does', async () => {
  const { client, node } = setup();
  const cancel = await client.cancel({ signer: ann, intent: await client.ask(named({ ...price, item: 'axe', amount: '1' })) });
  node.wallet = (wallet) => json({ wallet, pending: [cancel.id] });
  assert.equal((await client.ask(named({ ...price, item: 'axe' }))).cheaper, undefined);

  const handle = node.handle.bind(node);
  node.handle = (path, init) => (path.startsWith('/api/asks') ? problem(500, 'internal') : handle(path, init));
  await assert.rejects(client.ask(named({ ...price, item: 'axe', amount: '9' })), /500/);
});

test('an ask whose cancel settles during the check stops no other', async () => {
  const { client, node } = setup();
  await client.ask(named({ ...price, item: 'axe', amount: '1' }));

  const handle = node.handle.bind(node);
  node.wallet = (wallet) => {
    node.handle = (path, init) => (path.startsWith('/api/asks') ? json({ asks: [] }) : handle(path, init));
    return json({ wallet, pending: [] });
  };
  assert.equal((await client.ask(named({ ...price, item: 'axe' }))).cheaper, undefined);
});

test('a new price that another ask undercuts does not cost the old ask', async () => {
  const { client, node } = setup();
  const ask = await client.ask(named({ ...price, item: 'axe' }));
  const cheap = await client.ask(named({ ...price, item: 'axe', amount: '1' }));
  await assert.rejects(client.changePrice({ signer: ann, ask, amount: '9' }), new RegExp(cheap.id));
  assert.equal(node.intents.size, 2);
});
