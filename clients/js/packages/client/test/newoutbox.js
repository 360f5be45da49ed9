// The rows of docs/spec/vectors/new-outbox.json against a client, for any kind of store.
import assert from 'node:assert/strict';

import { createParadoxClient } from '@phantom-paradox/client';
import { createPayIntent, intentId, signIntent } from '@phantom-paradox/core';

import { load } from '../../core/test/vectors.js';
import { FakeNode, fakeClock, file, json, mint, network, signerOf } from './fake.js';

export const vectors = load('docs/spec/vectors/new-outbox.json');

const [alice, bob, other] = ['alice', 'bob', 'other key'].map(signerOf);
const payment = { signer: alice, to: bob.address, mint: mint.mint, amount: 5n };
const pageSize = 200;

/** Returns a text of the vectors for the tests' network. */
const local = (text) => text?.replace(vectors.network, network.hash.slice(0, 8));

/** A node with the history of a row. */
class HistoryNode extends FakeNode {
  height = vectors.height;
  rows = [];
  given = {};
  onSearch = async () => {};

  async handle (path, init) {
    if (!path.includes('/history')) return super.handle(path, init);
    this.requests.push(path);
    await this.onSearch();

    const start = Number(new URL(path, 'http://node').searchParams.get('after'));
    const settled = this.rows.filter(({ state }) => state === 'settled');
    const page = {
      history: settled.slice(start, start + pageSize),
      unsettled: start === 0 ? this.rows.filter(({ state }) => state !== 'settled') : [],
      ...(start + pageSize < settled.length && { next: `${start + pageSize}` }),
      first: this.given.first,
    };
    return json(page, 200, this.given.behind ? { 'Paradox-Behind': 'true' } : {});
  }
}

/** Returns what a call's error stands for in the vectors. */
function resultOf ({ code, context, message }) {
  if (code === 2017) return context.reason;
  if (code === 2000 && context.field === 'after') return 'bad_after';
  return code === 2004 ? 'node_error' : message;
}

/**
 * Runs a row. `open(options)` returns a store of the row's outbox, and `exempt()` makes that one of an earlier release.
 * @param {{ given: object, want: object }} row
 * @param {{ open: Function, exempt: Function, place: string }} outbox
 */
export async function runRow ({ given, want }, { open, exempt, place }) {
  const clock = fakeClock();
  const node = new HistoryNode(clock);
  const clientOf = (at, options) => createParadoxClient({
    nodes: ['http://n0'], network: file, clock, store: open(options), fetch: (url, init) => at.handle(url.slice('http://n0'.length), init),
  });

  // A node that shows the key as unused gets it marked.
  const mark = () => clientOf(new HistoryNode(clock)).pay({ ...payment, reference: 'first' });
  await (given.mark === 'key' && mark());
  await (given.mark === 'exempt' && exempt());
  if (given.mark === 'meanwhile') node.onSearch = mark;
  node.floor = given.unused ? 0n : 100n;

  const ids = {};
  for (const [k, { id: name, state, height, stored, other_key: isOther, times = 1 }] of given.history.entries()) {
    const signer = isOther ? other : alice;
    const terms = { ...payment, from: alice.address, signer: signer.address, nonce: BigInt(50 + k), created: 1_800_000_000n };
    const signed = stored ? await storeWithoutMark(clientOf, node) : await signIntent(network, signer, createPayIntent(network, terms));
    if (!given.unused) node.submit([signed]);
    ids[name] = intentId(network, signed);

    const row = { id: ids[name], height, ...(state === 'confirmed' ? { state: 'pending', confirmed: true } : { state }) };
    node.rows.push(...Array(times).fill(isOther ? { ...row, signer: other.address } : row));
  }

  node.given = given;
  node.requests = [];
  const searches = () => node.requests.filter((path) => path.includes('/history')).length;
  const pay = async (reference, options) => clientOf(node, options).pay({ ...payment, reference });
  const intents = node.intents.size;
  const error = await pay('job', { after: local(given.after) }).then(() => undefined, (thrown) => thrown);
  if (want.searches === false) assert.equal(searches(), 0, 'the number of searches');

  if (want.result === 'marked' || want.result === 'known') {
    assert.ifError(error);
    const before = searches();
    await pay('next job');
    return assert.equal(searches(), before, 'the number of searches after a further payment');
  }

  const got = { result: resultOf(error ?? { message: 'paid' }), id: error?.context?.id, after: error?.context?.after };
  assert.deepEqual(got, { result: want.result, id: ids[want.id], after: local(want.after) });
  for (const part of error.code === 2017 ? [place, got.id ?? '', got.after ?? ''] : []) {
    assert.ok(error.message.includes(part), `want ${part} in the error, got ${error.message}`);
  }

  const stored = await clientOf(node).outbox();
  assert.deepEqual([node.intents.size, stored.filter(({ reference }) => reference === 'job')], [intents, []]);
  await assert.rejects(pay('job'), 'want an unmarked key, got a payment');
}

/** Stores a payment of the key as a refund, which marks no key that has used a nonce. */
async function storeWithoutMark (clientOf, node) {
  const terms = { ...payment, signer: undefined, from: bob.address, to: alice.address, nonce: 1n, created: 1_800_000_000n };
  const order = await signIntent(network, bob, createPayIntent(network, terms));
  node.submit([order]);
  node.settle(intentId(network, order), 3);
  return (await clientOf(node).refund(intentId(network, order), { signer: alice })).signed;
}
