import assert from 'node:assert/strict';
import { test } from 'node:test';

import { createEpochVerifier, parseConfirmation, parseEpochs, parseNetworkFile, parseReceipt, verifySignature, verifyConfirmation, verifyReceipt } from '@phantom-paradox/core';
import { createParadoxClient } from '@phantom-paradox/client';

import { load } from '../../core/test/vectors.js';
import { fakeClock, json } from './fake.js';

const v = load('docs/spec/vectors/committees.json');
// The vector's code hash and cluster are zero, which no file may have: they are put back after reading.
const one = '4uQeVj5tqViQh7yWWGStvkEG1Zmhx6uasJtWCJziofM';
const file = { ...parseNetworkFile(JSON.stringify({ ...v.network, code_hash: one, cluster: one })), codeHash: v.network.code_hash, cluster: v.network.cluster };
const newest = { epoch: v.epoch, members: v.members };

/**
 * Returns a client of nodes that tell these things of the committee, and a function that has them show the proof of a case.
 * @param {object[]} told
 * @param {object} config
 */
function clientOf (told, config = {}) {
  let status = {};
  const listed = { id: v.id, kind: 'pay', direction: 'in' };
  /** @type {typeof globalThis.fetch} */
  const fetch = async (input) => {
    const { pathname, port } = new URL(String(input));
    if (pathname === '/api/network') return json({ name: file.name, hash: v.network_hash, fee_bps: file.feeBps, mints: file.mints, max_age: file.maxAge, ...told[Number(port) - 1] });
    return json(pathname.endsWith('/history') ? { history: [listed, listed] } : { id: v.id, intent: v.intent, ...status });
  };
  const clock = fakeClock(v.now * 1000);
  const client = createParadoxClient({ nodes: told.map((_, k) => `http://node.test:${k + 1}`), network: file, fetch, clock, ...config });

  const verdict = async (/** @type {string} */ name) => {
    const { confirmation, receipt } = v.cases.find((/** @type {{ name: string }} */ c) => c.name === name);
    status = receipt
      ? { state: 'settled', accepted: { height: receipt.height, batch: v.batch, proof: receipt }, settled: { slot: 1 } }
      : { state: 'pending', confirmed: confirmation };
    try {
      const s = await client.status(v.id);
      return s.state === 'settled' || s.confirmed ? 'holds' : 'left out';
    } catch (error) {
      return /disagree/.test(String(error)) ? 'disagree' : /past committee|verified before/.test(String(error)) ? 'refused' : error;
    }
  };
  return { client, clock, verdict };
}

test('committees.json: a verifier believes no committee before the least, and returns the epoch', () => {
  for (const c of v.cases) {
    const verify = (/** @type {object} */ options) =>
      c.receipt ? verifyReceipt(file, parseReceipt(c.receipt), options) : verifyConfirmation(file, parseConfirmation(c.confirmation), options);
    assert.equal(verify({}).epoch, (c.receipt ?? c.confirmation).epochs?.length ?? 0, c.name);

    const strictly = () => verify({ least: newest, now: BigInt(v.now) });
    if (c.reaches && c.client === 'holds') strictly();
    else assert.throws(strictly, c.reaches ? /ahead/ : /past committee/, c.name);
  }
});

test('no past committee proves what came after it', async () => {
  for (const c of v.cases) {
    const want = ['lapsed', 'ahead'].includes(c.client) ? 'left out' : c.client;
    assert.equal(await clientOf([{ epochs: [] }, { epochs: v.epochs }]).verdict(c.name), want, `with the epoch from a node: ${c.name}`);

    const taught = clientOf([{ epochs: [] }]);
    await taught.verdict('a current receipt');
    assert.equal((await taught.client.committee()).epoch, v.epoch);
    assert.equal(await taught.verdict(c.name), want, `with the epoch from a proof: ${c.name}`);

    const pinned = await clientOf([{ epochs: v.fork }], { least: newest }).verdict(c.name);
    assert.equal(pinned, c.reaches ? want : 'refused', `with a least committee: ${c.name}`);
  }
});

test('a proof from before the least committee bans its node only if the change is hidden', async () => {
  const early = v.cases.filter((/** @type {any} */ c) => !(c.receipt ?? c.confirmation).epochs?.length);
  assert.notEqual(early.length, 0);

  for (const { name } of early) {
    for (const [epochs, banned] of [[v.epochs, false], [[], true]]) {
      const { client, verdict } = clientOf([{ epochs }], { least: newest });
      assert.deepEqual([await verdict(name), client.nodes()[0]?.banned], ['refused', banned], name);
    }
  }
});

test('what nodes tell of the committee', async () => {
  const unsigned = v.fork.map((/** @type {object} */ e) => ({ ...e, certificate: { view: 0, signatures: [] } }));
  assert.equal(await clientOf([{ epochs: v.fork }, { epochs: v.epochs }]).verdict('a confirmation on a fork'), 'disagree');
  assert.equal(await clientOf([{ epochs: unsigned }, { epochs: v.epochs }]).verdict('a current confirmation'), 'holds');
  assert.equal(await clientOf([newest]).verdict('a current confirmation'), 'holds');
});

test('nodes are asked for the committee again after a minute', async () => {
  const told = [{ epochs: [] }];
  const { client, clock } = clientOf(told);
  assert.equal((await client.committee()).epoch, 0);
  told[0] = { epochs: v.epochs };
  assert.equal((await client.committee()).epoch, 0);
  clock.time += 60_000;
  assert.equal((await client.committee()).epoch, v.epoch);
});

test('a payment is yielded once, and not by a past committee from before its order', async () => {
  const { client, verdict } = clientOf([{ epochs: v.epochs }]);
  await verdict('an old receipt');
  const count = async (/** @type {object} */ filter) => {
    const found = [];
    for await (const p of client.payments({ to: v.intent.to, ...filter })) found.push(p.id);
    return found.length;
  };
  assert.equal(await count({}), 1);
  assert.equal(await count({ since: new Date((v.now + 3600) * 1000) }), 0);
});

test('a verifier checks a change once, and takes no other for it', () => {
  let checks = 0;
  const verifier = createEpochVerifier(file, (...signed) => ++checks > 0 && verifySignature(...signed));
  assert.deepEqual(verifier(parseEpochs(v.epochs)), newest);
  checks = 0;
  assert.deepEqual([verifier(parseEpochs(v.epochs)), checks], [newest, 0]);

  for (const fault of [{ signatures: [] }, { signatures: [] }, { view: 9 }, { body: parseEpochs(v.fork)[0].body }]) {
    assert.throws(() => verifier(parseEpochs(v.epochs).map((c) => ({ ...c, ...fault }))), /quorum|is wrong/);
  }
});

test('a node leaves out the known changes, and the proofs stay whole', async () => {
  const named = (/** @type {string} */ name) => v.cases.find((/** @type {{ name: string }} */ c) => c.name === name);
  const { receipt } = named('a current receipt');
  const { confirmation } = named('a current confirmation');
  let isSettled = false;
  let excess = 0;
  /** @type {typeof globalThis.fetch} */
  const fetch = async (input) => {
    const { pathname, searchParams } = new URL(String(input));
    if (pathname === '/api/network') return json({ name: file.name, hash: v.network_hash, fee_bps: file.feeBps, mints: file.mints, max_age: file.maxAge, epochs: v.epochs });
    const short = { epochs: undefined, epochs_omitted: Number(searchParams.get('known_epochs')) + excess };
    const accepted = { height: receipt.height, batch: v.batch, proof: { ...receipt, ...short } };
    const status = isSettled ? { state: 'settled', accepted, settled: { slot: 1 } } : { state: 'pending', confirmed: { ...confirmation, ...short } };
    return json({ id: v.id, intent: v.intent, ...status });
  };
  const { client } = clientOf([{}], { fetch });

  const { confirmed } = await client.status(v.id);
  assert.deepEqual(confirmed?.confirmation, parseConfirmation(confirmation));
  confirmed?.confirmation.epochs[0].body.fill(0);

  isSettled = true;
  const settled = await client.status(v.id);
  assert.deepEqual(settled.state === 'settled' && settled.accepted.receipt, parseReceipt(receipt));
  excess = 1;
  await assert.rejects(client.status(v.id), /epochs_omitted/);
});
