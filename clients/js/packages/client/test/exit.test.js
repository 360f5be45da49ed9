// Moves through nodes whose state lacks the wallet's entry, as after the committee has gone.
import assert from 'node:assert/strict';
import { test } from 'node:test';

import { createParadoxClient } from '@phantom-paradox/client';
import * as core from '@phantom-paradox/core';

import { load, unhex } from '../../core/test/vectors.js';
import { fakeClock, json } from './fake.js';

const file = core.parseNetworkFile(JSON.stringify(load('docs/spec/vectors/network.json').file));
const [deposit] = load('docs/spec/vectors/moves-extended.json');
const vectorOf = (move) => load('docs/spec/vectors/moves.json').find((v) => v.move === move && !v.item);
const signer = core.createKeypairSigner(Uint8Array.from({ length: 32 }, (_, k) => (k === 0 ? 7 : 0)));
const calls = { deposit: 'deposit', request: 'requestWithdrawal', cancel: 'cancelWithdrawal', withdraw: 'withdraw' };
const notReady = (reason) => Response.json({ code: 'not_ready', reason, detail: 'any words' }, { status: 503 });

/** Makes the move of a vector through some nodes, and returns the message that was sent. */
async function make (draft, ...nodes) {
  const { move, mint } = draft;
  let sent;
  const fetch = async (input, init) => {
    const { hostname, pathname } = new URL(String(input));
    const node = nodes[hostname.slice(1)];
    if (pathname === '/api/network') {
      return json({ name: file.name, hash: core.networkHash(file), fee_bps: file.feeBps, mints: file.mints, max_age: file.maxAge });
    }
    if (pathname === '/api/status') return json({ synced: !node.isBehind });
    if (pathname.startsWith('/api/wallets/')) {
      return node.isStateless ? notReady() : json({ entries: node.entries ?? [] });
    }
    if (pathname === '/api/vault/drafts') {
      if (node.searches-- > 0) return notReady('searching');
      const transaction = Buffer.from(unhex(draft.transaction)).toString('base64');
      return json({ move, entry: draft.entry, cost: '1', last_valid_height: 150, requested: '0', transaction });
    }
    if (pathname === '/api/vault/transactions') {
      sent = Buffer.from(JSON.parse(Buffer.from(init.body)).transaction, 'base64');
    }
    const entry = { number: draft.entry, holds: '1', payer: signer.address, rent: '1', receive_only: node.isReceiveOnly };
    return json({ signature: 'sent', state: 'confirmed', mints: [{ mint, entry }] });
  };

  const client = createParadoxClient({ nodes: nodes.map((_, k) => `http://n${k}`), network: file, fetch, clock: fakeClock() });
  await client[calls[move]]({ signer, mint, ...(['deposit', 'request'].includes(move) && { amount: BigInt(draft.amount) }) });
  return Uint8Array.from(sent.subarray(65));
}

test('each step of a withdrawal goes through a node that knows no entry, has no state, or still searches', async () => {
  for (const draft of ['request', 'cancel', 'withdraw'].map(vectorOf)) {
    for (const node of [{}, { isStateless: true }, { searches: 3 }]) {
      assert.deepEqual(await make(draft, node), Uint8Array.from(unhex(draft.transaction).subarray(65)), draft.move);
    }
  }
});

test('a search that never ends is given up', () =>
  assert.rejects(make(vectorOf('withdraw'), { searches: Infinity }), ({ context }) => context.reason === 'searching'));

test('a deposit needs a node that knows its entry', async () => {
  await assert.rejects(make(deposit, {}), { code: core.PARADOX_ERROR__CLIENT__NODES_DISAGREE });
  await assert.rejects(make(deposit, { isStateless: true }), { code: core.PARADOX_ERROR__CLIENT__NODE_PROBLEM });
});

test('a node that names another entry does not abstain', async () => {
  const draft = vectorOf('withdraw');
  const other = { entries: [{ mint: draft.mint, number: draft.entry + 1 }] };
  await assert.rejects(make(draft, {}, other), { code: core.PARADOX_ERROR__CLIENT__NODES_DISAGREE });
});

test('a node that is not synced and remembers a closed entry abstains, except from a deposit', async () => {
  const behind = ({ mint, entry }) => ({ isBehind: true, entries: [{ mint, number: entry + 1 }] });
  for (const draft of ['request', 'cancel', 'withdraw'].map(vectorOf)) {
    assert.deepEqual(await make(draft, behind(draft)), Uint8Array.from(unhex(draft.transaction).subarray(65)), draft.move);
  }
  await assert.rejects(make(deposit, behind(deposit)), { code: core.PARADOX_ERROR__CLIENT__NODES_DISAGREE });
});

test('a node that abstains still keeps an entry receive-only whose builder hides that', async () => {
  const draft = vectorOf('withdraw');
  const renewed = core.addRenewal(unhex(draft.transaction), 2n ** 63n - 1n).subarray(65);
  assert.deepEqual(await make(draft, {}, { isReceiveOnly: true }), renewed);
});
