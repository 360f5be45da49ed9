import assert from 'node:assert/strict';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';

import { createMemoryStore, createParadoxClient, createWebStore, describeMissingEntry, describeStatus, progressLine } from '@phantom-paradox/client';
import { createFileStore } from '@phantom-paradox/client/node';
import * as core from '@phantom-paradox/core';

import { FakeNode, fakeClock, fakeNodes, file, fileText, json, mint, named, network, problem, receiptOf, signerOf } from './fake.js';

const alice = signerOf('alice');
const bob = signerOf('bob');
const payment = { signer: alice, to: bob.address, mint: mint.symbol, amount: '1.5' };

const fails = (code, check) => (error) => {
  assert.ok(core.isParadoxError(error, code), `want error ${code}, got ${error?.stack}`);
  check?.(error.context, error);
  return true;
};

function setup (names = ['one', 'two'], config = {}) {
  const clock = fakeClock();
  const nodes = fakeNodes(names, clock);
  const notices = [];
  const make = (more = {}) => createParadoxClient({ nodes: nodes.addresses, network: file, store: createMemoryStore(), fetch: nodes.fetch, clock, onNotice: (n) => notices.push(n), ...config, ...more });
  return { clock, nodes, notices, make, client: make() };
}

const ids = (...nodes) => new Set(nodes.flatMap((n) => [...n.intents.keys()]));

/** A signer that counts, and does otherwise where told. */
const counting = (signer, instead) => {
  const counted = { address: signer.address, texts: [], sign: async (request) => { counted.texts.push(request.text); return (counted.instead ?? signer.sign)(request); }, instead };
  return counted;
};

test('a payment is signed once and sent as dag-cbor to the first node', async () => {
  const { client, nodes } = setup();
  const sent = await client.pay(named(payment));
  assert.equal(sent.state, 'pending');
  assert.equal(sent.node, 'http://one.test');
  assert.equal(sent.resumed, false);
  assert.deepEqual([...nodes.one.intents.values()], [sent.signed]);
  assert.equal(nodes.two.intents.size, 0);
  assert.equal(core.verifyIntent(network, sent.signed), sent.id);
  assert.deepEqual((await client.outbox()).map(({ reference, known }) => [reference, known]), [[sent.reference, true]]);
});

test('a wallet turns to the node that its transport names for it', async () => {
  const { client } = setup(['one', 'two'], { nodesFor: () => ['http://two.test', 'http://one.test'] });
  assert.equal((await client.pay(named(payment))).node, 'http://two.test');
});

test('the network file is taken as text too', () => {
  assert.equal(createParadoxClient({ nodes: ['http://one.test'], network: fileText }).network.hash, network.hash);
});

test('every kind of wish', async () => {
  const { client, nodes } = setup(['one']);
  const { id, signed } = await client.ask(named({ signer: alice, item: 'sword', mint: mint.symbol, amount: 9n, memo: 'sharp' }));
  await client.buy({ signer: bob, ask: id, mint: signed.mint, amount: signed.amount });
  await client.cancel({ signer: alice, intent: signed });
  await client.issue({ signer: alice, item: 'shield' });
  await client.openSession({ signer: alice, key: bob.address, mint: mint.symbol, maxVolume: '10', actions: ['pay', 'buy'] });
  await client.pay(named({ signer: bob, from: alice.address, to: signerOf('carol').address, mint: mint.symbol, amount: 1n }));
  await client.revokeSession({ signer: alice, key: bob.address });
  const all = [...nodes.one.intents.values()];
  assert.deepEqual(all.map((i) => i.kind), ['ask', 'buy', 'cancel', 'issue', 'session', 'pay', 'revoke']);
  assert.equal(all[2].nonce, all[0].nonce, 'a cancel has the nonce of what it withdraws');
  assert.equal(all[5].signer, bob.address);
  assert.deepEqual((await client.asks()).map((a) => a.id), [id]);
});

test('an ask that does not match the filter is left out, whatever a node lists', async () => {
  const { client } = setup(['one']); // its node ignores filters
  const { id, signed } = await client.ask(named({ signer: alice, item: 'sword', mint: mint.symbol, amount: 9n }));
  const all = { item: signed.item, issuer: alice.address, mint: signed.mint, from: alice.address, name: 'WORD', goods: 'items' };
  assert.deepEqual((await client.asks(all)).map((a) => a.id), [id]);
  for (const name of Object.keys(all)) {
    assert.deepEqual(await client.asks({ ...all, [name]: bob.address }), [], name);
    assert.deepEqual((await client.askPage({ ...all, [name]: bob.address })).asks, [], name);
  }
});

test('a node that does not answer is passed over, and asked last for a while', async () => {
  const { client, nodes, notices, clock } = setup();
  nodes.one.handle = () => Promise.reject(new TypeError('connection refused'));
  const sent = await client.pay(named(payment));
  assert.equal(sent.node, 'http://two.test');
  assert.ok(notices.some((n) => n.node === 'http://one.test' && /refused/.test(n.error.message)));
  const [one] = client.nodes();
  assert.ok(one.restsUntil > clock.now() && !one.banned);
});

test('a node that asks for a rest gets it', async () => {
  const { client, nodes, clock } = setup();
  await client.status(core.textId(new Uint8Array()));
  nodes.one.handle = async () => problem(429, 'rate_limited', { 'retry-after': '7' });
  await client.wallet(alice.address);
  assert.equal(client.nodes()[0].restsUntil, clock.now() + 7000);
});

test('a connection lost between signing and sending: the same call sends the same intent', async () => {
  const order = { ...payment, reference: 'order 7' };
  const { client, nodes } = setup(['one']);
  const signer = counting(alice);
  const submit = nodes.one.submit;
  nodes.one.submit = function (list) { submit.call(this, list); throw new TypeError('connection reset'); }; // it arrived; the answer did not
  let lost;
  await assert.rejects(client.pay({ ...order, signer }), fails(core.PARADOX_ERROR__CLIENT__UNCERTAIN, (c) => { lost = c; }));
  assert.equal((await client.outbox()).length, 1);

  nodes.one.submit = submit;
  const sent = await client.pay({ ...order, signer });
  assert.equal(sent.id, lost.id);
  assert.equal(sent.resumed, true);
  assert.equal(signer.texts.length, 1, 'signed once');
  assert.equal(ids(nodes.one).size, 1);

  const next = await client.pay(named({ ...payment, signer }));
  assert.notEqual(next.id, lost.id, 'another reference is another payment');
});

test('a connection lost to one node: the next one gets the same bytes', async () => {
  const { client, nodes } = setup();
  const submit = nodes.one.submit;
  nodes.one.submit = function (list) { submit.call(this, list); throw new TypeError('connection reset'); };
  const sent = await client.pay(named(payment));
  assert.equal(sent.node, 'http://two.test');
  assert.deepEqual([...ids(nodes.one, nodes.two)], [sent.id]);
});

test('a reference stands for one intent, also in another process', async (t) => {
  const directory = mkdtempSync(join(tmpdir(), 'paradox-outbox-'));
  t.after(() => rmSync(directory, { recursive: true }));
  const { make, nodes } = setup(['one']);
  const signer = counting(alice);
  const wish = { ...payment, signer, reference: 'order 7' };
  const first = await make({ store: createFileStore(directory) }).pay(wish);
  const again = await make({ store: createFileStore(directory) }).pay(wish);
  assert.equal(again.id, first.id);
  assert.equal(again.resumed, true);
  assert.equal(signer.texts.length, 1);
  assert.equal(ids(nodes.one).size, 1);
  await assert.rejects(make({ store: createFileStore(directory) }).pay({ ...wish, amount: '2' }), fails(core.PARADOX_ERROR__CLIENT__REFERENCE_CONFLICT, (c) => assert.equal(c.id, first.id)));

  const client = make({ store: createFileStore(directory) });
  await client.forget('order 7');
  assert.notEqual((await client.pay(wish)).id, first.id);
});

test('a process that ends between signing and sending: the next one sends without a signer', async (t) => {
  const directory = mkdtempSync(join(tmpdir(), 'paradox-outbox-'));
  t.after(() => rmSync(directory, { recursive: true }));
  const { make, nodes } = setup(['one']);
  nodes.one.submit = () => { throw new TypeError('the machine lost its power'); };
  await assert.rejects(make({ store: createFileStore(directory) }).pay(named(payment)), fails(core.PARADOX_ERROR__CLIENT__UNCERTAIN));
  delete nodes.one.submit;
  const client = make({ store: createFileStore(directory) });
  const [kept] = await client.outbox();
  const sent = await client.resume();
  assert.deepEqual(sent.map((s) => s.id), [kept.id]);
  assert.deepEqual([...ids(nodes.one)], [kept.id]);
  assert.deepEqual(await client.resume(), [], 'once');
});

test('a process that ends before signing: the same reference asks for the same text', async () => {
  const { make, nodes, clock } = setup(['one']);
  const store = createMemoryStore();
  const signer = counting(alice, () => Promise.reject(new Error('the window was closed')));
  const wish = { ...payment, signer, reference: 'order 8' };
  await assert.rejects(make({ store }).pay(wish), fails(core.PARADOX_ERROR__SIGNER__REFUSED));
  assert.equal(ids(nodes.one).size, 0);
  signer.instead = undefined;
  clock.time += 60_000;
  await make({ store }).pay(wish);
  assert.equal(signer.texts[0], signer.texts[1], 'one text, one nonce, one id');
});

test('an unsigned revoke without a reference leaves nothing behind', async () => {
  const { client, nodes } = setup(['one']);
  await assert.rejects(client.revokeSession({ key: bob, signer: counting(alice, () => Promise.reject(new Error('no'))) }), fails(core.PARADOX_ERROR__SIGNER__REFUSED));
  assert.deepEqual(await client.outbox(), []);
  assert.equal((await client.pay(named(payment))).signed.nonce, 1n);
  assert.equal(ids(nodes.one).size, 1);
});

test('a reference whose intent is over is an error, unless a node proves that it was taken', async () => {
  const { client, nodes, clock } = setup(['one']);
  nodes.one.submit = () => { throw new TypeError('connection reset'); };
  const wish = { ...payment, reference: 'order 9' };
  let id;
  await assert.rejects(client.pay(wish), fails(core.PARADOX_ERROR__CLIENT__UNCERTAIN, (c) => { id = c.id; }));
  delete nodes.one.submit;
  clock.time += 3_600_000;
  await assert.rejects(client.pay(wish), fails(core.PARADOX_ERROR__CLIENT__REFERENCE_EXPIRED, (c) => assert.equal(c.id, id)));
  assert.equal(ids(nodes.one).size, 0);

  const [{ text, sig }] = await client.outbox();
  nodes.one.intents.set(id, { ...core.parseIntentText(network, text), sig });
  nodes.one.settle(id, 4);
  const sent = await client.pay(wish);
  assert.equal(sent.id, id);
  assert.equal(sent.state, 'settled');
});

test('an intent that is over and still pending is not signed anew', async () => {
  for (const wish of [{ ...payment, reference: 'order 9' }, { ...payment, reference: 'order 9', renew: true }]) {
    const { client, nodes, clock } = setup(['one']);
    nodes.one.submit = () => { throw new TypeError('connection reset'); };
    await assert.rejects(client.pay(wish), fails(core.PARADOX_ERROR__CLIENT__UNCERTAIN));
    delete nodes.one.submit;
    const [{ id, text, sig }] = await client.outbox();
    nodes.one.intents.set(id, { ...core.parseIntentText(network, text), sig });
    nodes.one.states.set(id, { state: 'pending' });

    clock.time += 3_600_000;
    const sent = await client.pay(wish);
    assert.deepEqual([sent.id, sent.state, sent.resumed], [id, 'pending', true]);
    assert.equal(ids(nodes.one).size, 1);
  }
});

test('a draft that a crash left unsigned holds its nonce until it is over, and its reference no longer', async () => {
  const store = createMemoryStore();
  const { make, nodes, clock } = setup(['one'], { store });
  // The process ends while the wallet's window is open: the signer never answers.
  const crash = async (wish) => {
    const stop = new AbortController();
    const signer = counting(alice, () => { stop.abort(); return new Promise(() => {}); });
    const left = [];
    const dying = { ...store, delete: async () => {}, set: async (r) => { left.push(r); await store.set(r); } };
    void make({ store: dying }).pay({ ...wish, signer }, { signal: stop.signal }).catch(() => undefined);
    while (!stop.signal.aborted) await new Promise((resolve) => setImmediate(resolve));
    return left[0];
  };
  const other = await crash({ ...payment, reference: 'order 11' });
  const draft = await crash({ ...payment, reference: 'order 10' });
  assert.deepEqual([other.sig, draft.sig], [undefined, undefined]);
  assert.equal((await make().pay(named({ ...payment, amount: '2' }))).signed.nonce, 3n, 'both drafts hold their nonces');

  clock.time += 3_600_000;
  const sent = await make().pay({ ...payment, reference: 'order 10' });
  assert.equal(sent.signed.nonce, 1n, 'no header can hold the drafts any more');
  assert.notEqual(sent.id, draft.id);
  assert.equal(ids(nodes.one).size, 2);
});

test('signers are not believed', async () => {
  const { client, nodes } = setup(['one']);
  const cases = [
    [() => Promise.resolve(new Uint8Array(64)), core.PARADOX_ERROR__SIGNER__WRONG_SIGNATURE],
    [() => Promise.resolve(undefined), core.PARADOX_ERROR__SIGNER__WRONG_SIGNATURE],
    [(r) => bob.sign(r), core.PARADOX_ERROR__SIGNER__WRONG_SIGNATURE],
    [(r) => alice.sign({ ...r, message: r.message.fill(0) }), core.PARADOX_ERROR__SIGNER__WRONG_SIGNATURE],
  ];
  for (const [instead, code] of cases) {
    await assert.rejects(client.pay(named({ ...payment, signer: counting(alice, instead) })), fails(code));
  }
  assert.equal(ids(nodes.one).size, 0);
});

test('a refusal is asked about at the other nodes', async () => {
  const { client, nodes } = setup();
  nodes.one.submit = (list) => json({ results: [{ id: core.intentId(network, list[0]), code: 'no_entry', detail: 'deposit first' }] }, 422);
  assert.equal((await client.pay(named(payment))).node, 'http://two.test');
  assert.equal(client.nodes()[0].banned, false);
});

test('what all nodes refuse is refused, and keeps its nonce', async () => {
  const { client, nodes } = setup();
  const refuse = (list) => json({ results: [{ id: core.intentId(network, list[0]), code: 'no_entry', field: 'from', detail: 'deposit first' }] }, 422);
  nodes.one.submit = nodes.two.submit = refuse;
  await assert.rejects(client.pay(named(payment)), fails(core.PARADOX_ERROR__CLIENT__REFUSED, (c) => {
    assert.deepEqual([c.code, c.field, c.unanimous], ['no_entry', 'from', true]);
  }));
  delete nodes.one.submit;
  assert.equal((await client.pay(named({ ...payment, amount: '2' }))).signed.nonce, 2n);
});

test('what one node refuses while another is away is kept: it may have arrived', async () => {
  const order = { ...payment, reference: 'order 7' };
  const { client, nodes, clock } = setup();
  nodes.one.submit = (list) => json({ results: [{ id: core.intentId(network, list[0]), code: 'no_entry', detail: 'deposit first' }] }, 422);
  nodes.two.submit = () => { throw new TypeError('connection reset'); };
  let id;
  await assert.rejects(client.pay(order), fails(core.PARADOX_ERROR__CLIENT__REFUSED, (c) => { assert.equal(c.unanimous, false); id = c.id; }));
  delete nodes.one.submit;
  assert.equal((await client.pay(order)).id, id, 'the same call sends the same intent');

  nodes.one.submit = (list) => json({ results: [{ id: core.intentId(network, list[0]), code: 'no_entry', detail: 'deposit first' }] }, 422);
  await assert.rejects(client.pay(named({ ...payment, amount: '3' })), fails(core.PARADOX_ERROR__CLIENT__REFUSED));
  clock.time += 3_600_000;
  delete nodes.one.submit;
  assert.equal((await client.pay(named({ ...payment, amount: '4' }))).signed.nonce, 2n, 'over for long, it holds no nonce');
});

test('a node that finds a fault which is not there lies', async () => {
  const { client, nodes } = setup();
  nodes.one.submit = (list) => json({ results: [{ id: core.intentId(network, list[0]), code: 'bad_signature', detail: 'no' }] }, 400);
  assert.equal((await client.pay(named(payment))).node, 'http://two.test');
  assert.equal(client.nodes()[0].banned, true);
});

test('a node of another network is named and not used', async () => {
  const { make, client, nodes, notices } = setup();
  nodes.one.network = () => json({ name: network.name, hash: network.hash, mints: file.mints, max_age: { ...file.maxAge, ask: 1 } });
  await client.pay(named(payment));
  assert.equal(nodes.one.intents.size, 0);
  assert.ok(notices.some((n) => core.isParadoxError(n.error, core.PARADOX_ERROR__CLIENT__WRONG_NETWORK) && n.error.context.field === 'max_age'));
  await assert.rejects(make({ nodes: ['http://one.test'] }).pay(named(payment)), fails(core.PARADOX_ERROR__CLIENT__WRONG_NETWORK, (c) => assert.equal(c.node, 'http://one.test')));
});

test('an intent that waits behind another names it', async () => {
  const { client, nodes } = setup();
  const { id: first } = await client.pay(named(payment));
  const { id } = await client.pay(named(payment));
  nodes.one.states.set(id, { state: 'pending', pending: { code: 'uncovered', detail: 'no funds', blocked_by: first } });
  const status = await client.status(id);
  assert.equal(status.why.blockedBy, first);
  assert.ok(describeStatus(status).includes(first));
});

test('an intent is followed to settled, and each decision is proven', async () => {
  const { client, nodes } = setup();
  const { id } = await client.pay(named(payment));
  nodes.one.states.set(id, { state: 'pending', pending: { code: 'uncovered', detail: 'no funds' } });
  const seen = [];
  for await (const s of client.follow(id)) {
    seen.push(s.state);
    if (s.state === 'pending') {
      assert.equal(s.why.code, 'uncovered');
      assert.match(describeStatus(s), /funds/);
      nodes.one.accept(id, 3);
    } else if (s.state === 'accepted') {
      assert.equal(s.accepted.header.height, 3n);
      nodes.one.settle(id, 3);
    } else {
      assert.deepEqual(s.settled, { slot: 99, transactions: ['tx'] });
      assert.match(describeStatus(s), /settled/);
    }
  }
  assert.deepEqual(seen, ['pending', 'accepted', 'settled']);
  assert.equal((await client.waitFor(id, 'settled')).accepted.height, 3);
});

test('a long list goes out in parts, and a refused intent keeps no other back', async () => {
  const { client, nodes } = setup();
  const now = 1_800_000_000n;
  const list = [];
  for (let k = 1n; k <= 257n; k++) {
    const intent = core.createPayIntent(network, { from: alice.address, to: bob.address, mint: mint.symbol, amount: k, nonce: k, created: now });
    list.push(await core.signIntent(network, alice, intent));
  }
  const submit = nodes.one.submit.bind(nodes.one);
  const sizes = [];
  nodes.one.submit = async (part) => {
    sizes.push(part.length);
    const { results } = await submit(part).json();
    if (part.length === 1) results[0] = { id: results[0].id, code: 'no_entry', field: 'to', detail: 'no entry' };
    return json({ results }, part.length === 1 ? 422 : 202);
  };
  const results = await client.sendAll(list);
  assert.deepEqual(sizes, [256, 1]);
  assert.deepEqual(results.map((r) => r.id), list.map((i) => core.intentId(network, i)));
  assert.equal(results[0].state, 'pending');
  assert.equal(results[256].refused.code, 'no_entry');
  await assert.rejects(client.sendAll([{ ...list[0], amount: 2n }]), fails(core.PARADOX_ERROR__INTENT__INVALID));
});

test('the progress line tells the step, the members that hold it, and what is missing', async () => {
  const { client, nodes } = setup();
  const { id } = await client.pay(named(payment));
  const at = async (value) => {
    nodes.one.states.set(id, { ...nodes.one.states.get(id), ...value });
    const status = await client.status(id, { members: true });
    return [progressLine(status).map((s) => `${s.text}: ${s.state}`).join(', '), describeStatus(status, client.network)];
  };
  const funds = { mint: mint.mint, needs: '5005000', has: '0' };
  assert.deepEqual(await at({ progress: { step: 'held', next: 'funds', height: 8, funds, members: { held: 2, answered: 3, members: 4 } } }), [
    'signed: done, held by 2 of 3 members: done, in height 8: now, decided: open, on chain: open, final: open',
    `The funds are not there yet: it needs 5.005 ${mint.symbol}, and the wallet can spend 0. It waits for a payment or a deposit until it expires.`,
  ]);
  assert.ok(nodes.one.requests.at(-1).endsWith('?members=true'), 'the members are asked only where it is wanted');
  assert.match((await at({ progress: { step: 'proposed', next: 'decision', height: 8 } }))[1], /votes on it in height 8/);
  nodes.one.accept(id, 8);
  assert.match((await at({ progress: { step: 'decided', next: 'settlement', height: 8, chunks: 3, applied: 1 } }))[0], /decided: done, on chain, 1 of 3: now, final: open$/);
  nodes.one.states.delete(id);
  const gone = await client.status(id);
  assert.deepEqual(progressLine(gone).map((s) => s.state), ['done', 'lost', 'open', 'open', 'open', 'open']);
});

test('each reason to wait or to be dropped has a sentence that tells what to do', () => {
  const waits = ['uncovered', 'deferred', 'undone', 'no_entry', 'not_yet_valid', 'unknown_ask', 'unknown_item', 'not_the_owner', 'session_volume', 'session_exists', 'too_many_sessions'];
  const ends = ['expired', 'cancelled', 'nonce_used', 'ask_taken', 'unknown_session', 'session_expired', 'item_exists'];
  for (const [state, codes] of [['pending', waits], ['dropped', ends]]) {
    for (const code of codes) assert.doesNotMatch(describeStatus({ state, why: { code, detail: '' } }), new RegExp(`${code}|undefined`), `${state} with ${code}`);
  }
});

test('a pending intent is never said to be over', () => {
  for (const code of ['expired', 'unknown_session', 'session_expired']) {
    assert.match(describeStatus({ state: 'pending', why: { code, detail: '' } }), /wait until it is dropped/, code);
  }
});

test('a proof that the status leaves out is asked for', async () => {
  const { client, nodes } = setup();
  const { id } = await client.pay(named(payment));
  nodes.one.accept(id, 3);
  delete nodes.one.states.get(id).accepted.proof;
  assert.equal((await client.status(id)).accepted.height, 3);
});

test('a node that lies about a decision is named and not used again', async (t) => {
  const lies = {
    'a minority signed': (a, id) => { a.proof = receiptOf(id, 3, [0, 1, 2]); a.proof.certificate.signatures.splice(2); },
    'a signature is changed': (a) => { a.proof.certificate.signatures[0].sig = a.proof.certificate.signatures[1].sig; },
    'another id': (a) => { a.proof = receiptOf(core.textId(new Uint8Array(1)), 3); },
    'another height': (a, id) => { a.proof = receiptOf(id, 4); },
    'no proof at all': (a) => { a.proof = {}; },
    'another leaf': (a) => { a.proof.leaf = a.proof.leaf.replace(/.$/, (c) => (c === '0' ? '1' : '0')); },
  };
  for (const [name, spoil] of Object.entries(lies)) {
    await t.test(name, async () => {
      const { client, make, nodes, notices } = setup();
      const { id, signed } = await client.pay(named(payment));
      nodes.two.submit([signed]);
      for (const node of [nodes.one, nodes.two]) node.accept(id, 3);
      spoil(nodes.one.states.get(id).accepted, id);
      const status = await client.status(id);
      assert.equal(status.node, 'http://two.test');
      assert.equal(client.nodes()[0].banned, true);
      assert.ok(notices.some((n) => n.node === 'http://one.test' && core.isParadoxError(n.error, core.PARADOX_ERROR__CLIENT__NODE_LIED)));
      await assert.rejects(make({ nodes: ['http://one.test'] }).status(id), fails(core.PARADOX_ERROR__CLIENT__NODE_LIED, (c) => assert.equal(c.node, 'http://one.test')));
    });
  }
});

test('a node that shows another intent under an id lies', async () => {
  const { client, nodes } = setup();
  const { id } = await client.pay(named(payment));
  const other = await client.pay(named({ ...payment, amount: '2' }));
  nodes.one.intents.set(id, other.signed);
  assert.equal((await client.status(id)).state, 'unknown', 'the other node has not seen it');
  assert.equal(client.nodes()[0].banned, true);
});

test('an unknown intent comes with the archives that the node names', async () => {
  const { make, nodes } = setup(['one']);
  const notKept = () => Response.json({ code: 'not_found', archives: ['https://archive.test', 'javascript:0'] }, { status: 404 });
  const client = make({ fetch: async (url, init) => (String(url).includes('/api/intents/') ? notKept() : nodes.fetch(url, init)) });
  assert.deepEqual((await client.status(core.textId(new Uint8Array()))).archives, ['https://archive.test']);
});

test('an intent that one node does not know is asked for at the others', async () => {
  const { client, nodes } = setup();
  const { id } = await client.pay(named(payment));
  nodes.two.states = nodes.one.states;
  nodes.two.intents = nodes.one.intents;
  nodes.one.states = new Map();
  assert.equal((await client.status(id)).node, 'http://two.test');
  assert.equal((await client.status(core.textId(new Uint8Array()))).state, 'unknown');
});

test('that an intent was dropped is not believed while another node holds it', async () => {
  const { client, nodes } = setup();
  const { id, signed } = await client.pay(named(payment));
  nodes.two.submit([signed]);
  nodes.one.states.set(id, { state: 'dropped', dropped: { code: 'expired' } });
  assert.equal((await client.status(id)).state, 'pending');
  nodes.two.settle(id, 3);
  assert.equal((await client.waitFor(id, 'settled')).node, 'http://two.test');
});

test('a node that keeps a decision to itself does not hold up the others', async () => {
  const { client, nodes } = setup();
  const { id, signed } = await client.pay(named(payment));
  nodes.two.submit([signed]);
  nodes.two.settle(id, 3);
  assert.equal((await client.status(id)).state, 'pending', 'the first node tells that it waits');
  assert.equal((await client.waitFor(id, 'settled')).node, 'http://two.test');
});

test('a dropped intent ends the waiting with its code', async () => {
  const { client, nodes } = setup();
  const { id } = await client.pay(named(payment));
  nodes.one.states.set(id, { state: 'dropped', dropped: { code: 'expired' } });
  await assert.rejects(client.waitFor(id, 'settled'), fails(core.PARADOX_ERROR__CLIENT__DROPPED, (c) => assert.equal(c.code, 'expired')));
});

test('a refusal for want of an entry tells who must open it, and the rent', async () => {
  const { client, nodes } = setup(['one']);
  for (const [field, says, closing] of [
    ['to', /Ask the payee to deposit.*0\.00075168 SOL/], ['from', /Deposit first.*at most 0\.00197664 SOL/],
    ['to', /wallet open.*stays in the vault, so an exchange does not get it/],
    ['to', /is closing its entry.*Ask the payee to keep the entry, or to open another/, true], ['from', /is closing its entry.*Keep the entry, or deposit again/, true],
  ]) {
    nodes.one.submit = ([i]) => json({ results: [{ id: core.intentId(network, i), code: 'no_entry', field, detail: 'no entry', closing }] }, 422);
    await assert.rejects(client.pay(named(payment)), (error) => says.test(describeMissingEntry(error)));
  }
  assert.equal(describeMissingEntry(new Error('no_entry')), undefined);
});

test('a wrong clock is noticed before anything is signed', async () => {
  const { client, nodes, make } = setup();
  const signer = counting(alice);
  nodes.one.offset = 300;
  await client.pay(named({ ...payment, signer })); // the other node's clock agrees with ours
  nodes.two.offset = 290;
  await assert.rejects(make().pay(named({ ...payment, signer })), fails(core.PARADOX_ERROR__CLIENT__CLOCK_SKEW, (c) => assert.ok(c.seconds > 289 && c.seconds < 292, `${c.seconds}`)));
  assert.equal(signer.texts.length, 1);
  const { signed } = await make({ correctClock: true }).pay(named({ ...payment, signer }));
  assert.ok(signed.created >= 1_800_000_290n, `${signed.created}`);
});

test('wishes at the same time get nonces of their own', async () => {
  const { client, nodes } = setup(['one']);
  const sent = await Promise.all(['1', '2', '3', '4', '5', '5'].map((amount) => client.pay(named({ ...payment, amount }))));
  assert.deepEqual(sent.map((s) => s.signed.nonce).sort(), [1n, 2n, 3n, 4n, 5n, 6n]);
  assert.equal(ids(nodes.one).size, 6);
});

test('a node that is behind hands out no nonce twice', async () => {
  const { client, nodes } = setup();
  await client.pay(named(payment));
  nodes.one.handle = () => Promise.reject(new TypeError('connection refused'));
  assert.equal((await client.pay(named({ ...payment, amount: '2' }))).signed.nonce, 2n); // two.test has seen no intent yet
});

test('a full window of nonces is an error, an impossible nonce the node\'s fault', async () => {
  const { client, nodes } = setup();
  nodes.one.nonce = () => json({ wallet: alice.address, signer: alice.address, floor: '3', next: '9999' });
  assert.equal((await client.pay(named(payment))).signed.nonce, 1n);
  nodes.one.nonce = nodes.two.nonce = () => json({ wallet: alice.address, signer: alice.address, floor: '3', next: '0' });
  await assert.rejects(client.pay(named(payment)), fails(core.PARADOX_ERROR__CLIENT__NONCE_WINDOW_FULL));
});

test('balances that nodes tell differently are an error that names them', async () => {
  const { client, nodes } = setup(['one', 'two', 'three']);
  assert.equal((await client.wallet(alice.address, { agreement: 3 })).entries[0].balance, 500n);
  nodes.two.wallet = (key) => json({ wallet: key, height: 7, entries: [{ mint: mint.mint, symbol: mint.symbol, balance: '9999', spendable: '9999', requested: '0' }], items: [], pending: [] });
  await assert.rejects(client.wallet(alice.address, { agreement: 2 }), fails(core.PARADOX_ERROR__CLIENT__NODES_DISAGREE, (c) => {
    assert.equal(c.answers.length, 3);
    assert.match(c.answers[1].answer, /9999/);
  }));
});

test('one node of two makes no agreement', async () => {
  const { client, nodes } = setup();
  const agreed = () => client.wallet(alice.address, { agreement: 2 });
  const holding = (items) => (key) => json({ wallet: key, height: 7, entries: [], items, pending: [] });
  nodes.one.wallet = holding([`${alice.address}/axe`]);

  nodes.two.wallet = holding([]);
  await assert.rejects(agreed(), fails(core.PARADOX_ERROR__CLIENT__NODES_DISAGREE));
  nodes.two.wallet = () => json({});
  await assert.rejects(agreed(), fails(core.PARADOX_ERROR__CLIENT__NODES_DISAGREE));
});

test('an agreement has only the confirmed amounts and items that enough nodes tell', async () => {
  const { client, nodes } = setup(['one', 'two', 'three']);
  const telling = (spendable, confirmed, items) => (key) =>
    json({ wallet: key, height: 7, entries: [{ mint: mint.mint, balance: '500', requested: '0', spendable, confirmed }], items: [], confirmed_items: items, pending: [] });
  const agreed = async (agreement) => {
    const { entries: [entry], confirmedItems } = await client.wallet(alice.address, { agreement });
    return [entry.spendable, entry.confirmed, confirmedItems];
  };

  nodes.one.wallet = telling('9999', '9999', ['axe', 'crown', 'crown']);
  nodes.two.wallet = telling('500', '400', ['axe', 'bow']);
  assert.deepEqual(await agreed(2), [500n, 400n, ['axe']]);
  assert.deepEqual(await agreed(3), [500n, undefined, undefined]);

  nodes.three.wallet = telling('500', '0', ['bow']);
  assert.deepEqual(await agreed(2), [500n, 400n, ['axe', 'bow']]);
  assert.deepEqual(await agreed(3), [500n, 0n, []]);
});

test('a node that sees a deposit before the others is no liar', async () => {
  const { client, nodes } = setup();
  const wallet = nodes.two.wallet;
  let asked = 0;
  nodes.two.wallet = function (key) {
    asked++;
    const early = { mint: mint.mint, symbol: mint.symbol, balance: '600', spendable: '600', requested: '0' };
    return asked > 1 ? wallet.call(this, key) : json({ wallet: key, height: 7, entries: [early], items: [], pending: [] });
  };
  assert.equal((await client.wallet(alice.address, { agreement: 2 })).entries[0].balance, 500n);
  assert.equal(asked, 2);
});

test('nodes at different heights are asked again', async () => {
  const { client, nodes } = setup();
  nodes.two.height = 6;
  const wallet = nodes.two.wallet;
  nodes.two.wallet = function (key) { this.height++; return wallet.call(this, key); };
  nodes.two.height = 5;
  assert.equal((await client.wallet(alice.address, { agreement: 2 })).height, 7);
});

const stream = (text) => new Response(new ReadableStream({ start (c) { for (const t of text) c.enqueue(new TextEncoder().encode(t)); c.close(); } }), { status: 200 });

test('events come over streams that break, with a gap between them', async () => {
  const { client, nodes } = setup(['one']);
  const round = (height) => `event: round\ndata: {"height":${height},"generation":0,"state":"decided"}\n\n`;
  const streams = [[': hello\n\n', round(1).slice(0, 20), round(1).slice(20).replaceAll('\n', '\r\n'), 'event: of-tomorrow\ndata: {}\n\n'], [round(2)]];
  nodes.one.events = () => stream(streams.shift() ?? []);
  const stop = new AbortController();
  const seen = [];
  for await (const e of client.events({ signal: stop.signal })) {
    seen.push(e.type === 'round' ? e.height : e.type);
    if (e.height === 2) stop.abort();
  }
  assert.deepEqual(seen, [1, 'gap', 2]);
});

test('a stream that is silent for too long is broken, and another node is asked', async () => {
  const { nodes, make } = setup(['one', 'two'], { streamTimeout: 20 });
  const client = make();
  nodes.one.events = () => new Response(new ReadableStream({}), { status: 200 });
  nodes.two.events = () => stream(['event: pool\ndata: {"intents":1,"free":1}\n\n']);
  const stop = new AbortController();
  for await (const e of client.events({ signal: stop.signal })) {
    if (e.type === 'pool') { assert.equal(e.node, 'http://two.test'); stop.abort(); }
  }
  assert.equal(stop.signal.aborted, true);
});

test('a signal ends every call', async () => {
  const { client, nodes } = setup();
  const reason = new Error('enough');
  const { id } = await client.pay(named(payment));
  const calls = {
    pay: (o) => client.pay(named(payment), o), send: async (o) => client.send((await client.status(id)).intent, o), status: (o) => client.status(id, o),
    waitFor: (o) => client.waitFor(id, 'settled', o), wallet: (o) => client.wallet(alice.address, o), agreed: (o) => client.wallet(alice.address, { ...o, agreement: 2 }),
    asks: (o) => client.asks({}, o), clocks: (o) => client.clocks(o),
  };
  for (const [name, call] of Object.entries(calls)) {
    await assert.rejects(call({ signal: AbortSignal.abort(reason) }), (e) => e === reason, name);
    const late = new AbortController();
    const pending = call({ signal: late.signal });
    if (name === 'waitFor') { late.abort(reason); await assert.rejects(pending, (e) => e === reason, name); } else await pending.catch(() => undefined);
  }
  for await (const s of client.follow(id, { signal: AbortSignal.abort(reason) })) assert.fail(`${s.state} after the end`);
  assert.ok(nodes.one.requests.length > 0);
});

test('a node that never answers is given up', async () => {
  const { make, nodes } = setup(['one', 'two'], { answerTimeout: 20 });
  const socket = setInterval(() => {}, 1000); // a real connection keeps the process alive; the client's own bound does not
  nodes.one.handle = (path, init) => new Promise((resolve, reject) => { init.signal.addEventListener('abort', () => reject(init.signal.reason)); });
  try {
    assert.equal((await make().pay(named(payment))).node, 'http://two.test');
  } finally {
    clearInterval(socket);
  }
});

test('an endless answer is cut off', async () => {
  const { client, nodes } = setup(['one']);
  nodes.one.wallet = () => new Response(new ReadableStream({ pull (c) { c.enqueue(new Uint8Array(1 << 20).fill(32)); } }), { status: 200 });
  await assert.rejects(client.wallet(alice.address), fails(core.PARADOX_ERROR__CLIENT__MALFORMED_ANSWER));
});

test('no answer at all names every node', async () => {
  const { client, nodes } = setup();
  nodes.one.handle = nodes.two.handle = () => Promise.reject(new TypeError('connection refused'));
  await assert.rejects(client.wallet(alice.address), fails(core.PARADOX_ERROR__CLIENT__NO_NODE_ANSWERED, (c) => {
    assert.deepEqual(c.attempts.map((a) => a.node), ['http://one.test', 'http://two.test']);
  }));
});

test('a config that cannot be as it is', () => {
  for (const [field, config] of [['nodes', { nodes: [] }], ['nodes[0]', { nodes: ['node'] }], ['nodes[0]', { nodes: ['ftp://node'] }], ['answerTimeout', { answerTimeout: 0 }]]) {
    assert.throws(() => createParadoxClient({ nodes: ['http://one.test'], network: file, ...config }), fails(core.PARADOX_ERROR__CLIENT__INVALID_CONFIG, (c) => assert.equal(c.field, field)));
  }
});

test('stores keep, list and forget', async (t) => {
  const directory = mkdtempSync(join(tmpdir(), 'paradox-outbox-'));
  t.after(() => rmSync(directory, { recursive: true }));
  const map = new Map([['of another', 'x']]);
  const storage = { getItem: (k) => map.get(k) ?? null, setItem: (k, v) => void map.set(k, v), removeItem: (k) => void map.delete(k), key: (n) => [...map.keys()][n] ?? null, get length () { return map.size; } };
  for (const store of [createMemoryStore(), createFileStore(join(directory, 'new')), createWebStore(storage)]) {
    assert.deepEqual(await store.list(), []);
    const record = { reference: '../a/ü', wish: 'w', named: true, id: 'id', text: 't', known: false };
    await store.set(record);
    await store.set({ ...record, known: true });
    assert.deepEqual(await store.get(record.reference), { ...record, known: true });
    assert.equal((await store.list()).length, 1);
    await store.delete(record.reference);
    await store.delete(record.reference);
    assert.equal(await store.get(record.reference), undefined);
    assert.deepEqual(await store.list(), []);
  }
  assert.equal(map.size, 1);
});

test('a fake node is a good node', async () => { // what the other tests stand on
  const node = new FakeNode(fakeClock());
  assert.equal((await node.handle('/api/none', {})).status, 404);
});
