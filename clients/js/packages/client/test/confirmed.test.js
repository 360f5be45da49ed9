import assert from 'node:assert/strict';
import { test } from 'node:test';

import { createPayIntent, isParadoxError, networkHash, networkOf, parseConfirmation, parseNetworkFile, verifyConfirmation } from '@phantom-paradox/core';
import { createParadoxClient, describeStatus } from '@phantom-paradox/client';

import { load } from '../../core/test/vectors.js';
import { fakeClock, json, problem } from './fake.js';

const v = load('docs/spec/vectors/confirmation.json');
const { id } = v.confirmation;
// The vector's code hash and cluster are zero, which no file may have: they are put back after reading.
const one = '4uQeVj5tqViQh7yWWGStvkEG1Zmhx6uasJtWCJziofM';
const read = (/** @type {object} */ changes = {}) => parseNetworkFile(JSON.stringify({ ...v.network, code_hash: one, cluster: one, ...changes }));
const file = { ...read(), codeHash: v.network.code_hash, cluster: v.network.cluster };

/**
 * Returns a client whose node gives these answers in turn, and then repeats the last.
 * @param {number} now is the client's time in unix seconds.
 * @param {object[]} answers
 */
function clientOf (now, ...answers) {
  /** @type {typeof globalThis.fetch} */
  const fetch = async (input) => {
    const { pathname } = new URL(String(input));
    if (pathname === '/api/network') return json({ name: file.name, hash: v.network_hash, fee_bps: file.feeBps, mints: file.mints, max_age: file.maxAge });
    if (pathname.endsWith('/events')) return problem(404, 'not_found');
    return json({ id, state: 'pending', ...(answers.length > 1 ? answers.shift() : answers[0]) });
  };
  return createParadoxClient({ nodes: ['http://a.test'], network: file, fetch, clock: fakeClock(now * 1000) });
}

test('confirmation.json: one confirmation holds, and each of the others is refused', () => {
  assert.equal(networkHash(file), v.network_hash);
  const slice = verifyConfirmation(file, parseConfirmation(v.confirmation));
  assert.deepEqual([slice.digest, slice.until, slice.number], [v.digest, BigInt(v.until), v.confirmation.slice]);

  for (const [name, refused] of Object.entries(v.refused)) {
    assert.throws(() => verifyConfirmation(file, parseConfirmation(refused)), (e) => isParadoxError(e), name);
  }
  assert.throws(() => read({ drop_time: 24 }), /max_wait_ms/);
  assert.throws(() => read({ params: { ...v.network.params, slice_ms: 99 } }), /slice_ms/);
});

test('a status is confirmed only with a proof that holds, and only within its time', async () => {
  const status = await clientOf(v.until - 5, {}, { confirmed: v.confirmation }).waitFor(id, 'confirmed');
  assert.equal(status.confirmed?.until, BigInt(v.until));
  assert.match(describeStatus(status), /confirmed/);

  assert.equal((await clientOf(v.until, { confirmed: v.confirmation }).status(id)).confirmed, undefined);
  await assert.rejects(clientOf(v.until - 5, { confirmed: v.refused['no quorum'] }).waitFor(id, 'confirmed'), /not a quorum/);
});

test('a follower hears that a confirmation is void, but not from a node that is behind', async () => {
  const answers = [{ confirmed: v.confirmation }, {}, { pending: { code: 'undone' } }, { state: 'dropped', dropped: { code: 'expired' } }];
  const heard = [];
  for await (const status of clientOf(v.until - 9, ...answers).follow(id)) {
    heard.push(status.voided ? 'void' : status.confirmed ? 'confirmed' : status.state);
  }
  assert.deepEqual(heard, ['confirmed', 'pending', 'void', 'dropped']);
});

test('with a window, a payment outlasts a drop by default', () => {
  const lifetime = (/** @type {object} */ changes) => {
    const network = networkOf(read({ max_age: { default: 3600, ask: 3600, session: 3600 }, ...changes }));
    return createPayIntent(network, { from: one, to: file.feeOwner, mint: file.mints[0].symbol, amount: 1n, nonce: 1n, created: 1n }).expires - 1n;
  };
  assert.equal(lifetime({ withdraw_delay: 3600, drop_time: 1800 }), 3600n);
  assert.equal(lifetime({ withdraw_delay: 120, drop_time: 60 }), 1920n);
  assert.equal(lifetime({ params: { ...v.network.params, slice_ms: undefined } }), 1800n);
});

test('a void that the node reports is in each status, and a follower hears of it once', async () => {
  const voided = { height: v.confirmation.height, generation: 0, cause: 'generation' };
  const answers = [{ voided, pending: { code: 'undone' } }, { voided, state: 'dropped', dropped: { code: 'expired' } }];
  const status = await clientOf(v.until, answers[1]).status(id);
  assert.deepEqual([status.voided, status.void], [true, voided]);
  assert.match(describeStatus(status), /void/);

  const heard = [];
  for await (const status of clientOf(v.until, ...answers).follow(id)) {
    heard.push(status.voided ? 'void' : status.state);
  }
  assert.deepEqual(heard, ['void', 'dropped']);
});
