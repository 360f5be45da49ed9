// Scenarios in which a reference is repeated with a newer network file. They run on every kind of store.
import assert from 'node:assert/strict';

import { PARADOX_ERROR__CLIENT__UNCERTAIN } from '@phantom-paradox/core';

import { file, json, mint, network, signerOf } from './fake.js';
import { fileAt, standingWorld } from './standing.js';

const shop = signerOf('shop').address;

/** How the call with the old file ends, and the fee that is paid in the end. The old rate is 10 basis points, and the new one 30. */
const stages = {
  'has settled': [(pay) => pay(), 1000n],
  'is pending': [(pay, ledger) => Object.assign(ledger, { rests: () => true }) && pay(), 1000n],
  'has settled without an answer': [(pay, ledger) => lose('after', pay, ledger), 1000n],
  'has reached no node': [(pay, ledger) => lose('before', pay, ledger), 3000n],
  'was refused for its fee': [(pay, ledger) => Object.assign(ledger, { leastFee: 30n }) && assert.rejects(pay(), /fee_raised/), 3000n],
  'has expired unsent': [async (pay, ledger) => (await lose('before', pay, ledger), (ledger.clock.time += 7_200_000)), 3000n],
};

async function lose(outage, pay, ledger) {
  ledger.outage = outage;
  await assert.rejects(pay(), { code: PARADOX_ERROR__CLIENT__UNCERTAIN });
}

/** Returns two clients of one store, with the old file and the new one, and a wish of a wallet that only this scenario has. */
function setup(name, store) {
  const { ledger, device } = standingWorld();
  const wish = { signer: signerOf(name), to: shop, mint: mint.symbol, amount: '1', reference: name };
  const paid = () => ledger.settled('pay').map(({ nonce, fee }) => ({ nonce, fee }));
  return { ledger, wish, paid, old: device(store), updated: device(store, fileAt(30)) };
}

/** The scenarios by their names. Each takes a store. */
export const feeScenarios = {};

for (const [stage, [begin, fee]] of Object.entries(stages)) {
  feeScenarios[`a payment that ${stage} is paid once across a new file`] = async (store) => {
    const { ledger, wish, paid, old, updated } = setup(stage, store);
    await begin(() => old.pay(wish), ledger);
    Object.assign(ledger, { outage: undefined, leastFee: 30n, rests: () => false });

    // The amount is spelled otherwise, so the intents are compared, and not only the arguments.
    const sent = await updated.pay({ ...wish, amount: 1_000_000n, renew: stage.includes('expired') });
    if (stage === 'is pending') ledger.settle(sent.id, 3);
    assert.deepEqual([(await old.pay(wish)).id, (await updated.pay(wish)).id], [sent.id, sent.id]);
    assert.deepEqual([paid(), sent.signed.fee], [[{ nonce: 1n, fee }], fee]);
  };
}

feeScenarios['a node that lies about the fee cannot get both signatures settled'] = async (store) => {
  const { ledger, wish, paid, old, updated } = setup('lie', store);
  const { admit } = ledger;
  const kept = [];
  ledger.admit = (intent) => kept.push(intent) && { code: 'fee_raised' };
  await assert.rejects(old.pay(wish), /fee_raised/);
  await assert.rejects(updated.pay(wish), /fee_raised/);
  assert.deepEqual(kept.map(({ nonce, fee }) => [nonce, fee]), [[1n, 1000n], [1n, 1000n], [1n, 3000n]]);

  ledger.admit = admit;
  ledger.submit(kept);
  assert.deepEqual([(await updated.pay(wish)).signed.fee, paid()], [1000n, [{ nonce: 1n, fee: 1000n }]]);
};

/** Makes a node report a rate in basis points, whichever it takes. */
export function reportRate(node, bps, onRequest = () => {}) {
  node.network = () => (onRequest(), json({ name: file.name, hash: network.hash, fee_bps: bps, mints: file.mints, max_age: file.maxAge }));
}

/** Returns a world whose node reports 3 basis points and takes only 10, with the nonces and fees that it has been sent. */
function atFalseRate(name, store) {
  const { ledger, device } = standingWorld();
  const seen = [];
  const admit = ledger.admit.bind(ledger);
  Object.assign(ledger, { leastFee: 10n, admit: (intent) => seen.push(intent) && admit(intent) });
  reportRate(ledger, 3);

  const pay = (client = device(store), more = {}) => client.pay({ signer: signerOf(name), to: shop, mint: mint.symbol, amount: '1', reference: name, ...more });
  const listed = (intents) => intents.map(({ nonce, fee }) => `${nonce}:${fee}`);
  return { ledger, seen, pay, client: device(store), sent: () => [...new Set(listed(seen))], paid: () => listed(ledger.settled('pay')) };
}

feeScenarios['a false rate costs one more signature under the same nonce'] = async (store) => {
  const { pay, client, sent, paid } = atFalseRate('false rate', store);
  assert.equal((await pay(client)).resumed, false);
  await pay(client, { reference: 'after a false rate' });
  assert.deepEqual([sent(), paid()], [['1:300', '1:1000', '2:1000'], ['1:1000', '2:1000']]);
};

for (const [stage, wait] of [['has got no answer', 0], ['has expired', 7_200_000]]) {
  feeScenarios[`a payment at a false rate that ${stage} is paid by one call of a new client`] = async (store) => {
    const { ledger, pay, sent, paid } = atFalseRate(`false rate that ${stage}`, store);
    await lose('before', pay, ledger);
    ledger.outage = undefined;
    ledger.clock.time += wait;

    await pay(undefined, { renew: true });
    assert.deepEqual([sent(), paid()], [['1:300', '1:1000'], ['1:1000']]);
  };
}

feeScenarios['a lower fee that a node has refused and kept pays the wish'] = async (store) => {
  const { ledger, seen, pay, sent, paid } = atFalseRate('kept rate', store);
  ledger.leastFee = 30n;
  await assert.rejects(pay(), /fee_raised/);

  ledger.leastFee = 3n;
  ledger.submit([...seen]);
  assert.deepEqual([(await pay()).signed.fee, sent(), paid()], [300n, ['1:300', '1:1000'], ['1:300']]);
};
