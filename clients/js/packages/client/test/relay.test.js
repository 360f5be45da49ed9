// Deposits through nodes that lose, refuse and outlive transactions, signed by wallets as they are.
import assert from 'node:assert/strict';
import { test } from 'node:test';

import { createMemoryStore, createParadoxClient, createWalletSigner } from '@phantom-paradox/client';
import * as core from '@phantom-paradox/core';

import { load, unhex } from '../../core/test/vectors.js';
import { fakeClock, fakeNodes, file as committeeFile, json, mint, problem, signerOf } from './fake.js';
import { inVirtualTime } from './lives/time.js';

const file = core.parseNetworkFile(JSON.stringify(load('docs/spec/vectors/network.json').file));
const [checked] = load('docs/spec/vectors/moves-extended.json');
const keypair = core.createKeypairSigner(Uint8Array.from({ length: 32 }, (_, k) => (k === 0 ? 7 : 0)));
const unseen = () => json({ state: 'unseen' });
const expired = () => json({ state: 'failed', expired: true });

/** Makes a client of nodes that answer sends and questions for the state as told. `seen` has what they and the wallet were asked. */
function setup ({ nodes = ['one'], draft = checked, frozen = [], clock = fakeClock(), send = () => json({ signature: 'sent' }), state = () => json({ state: 'confirmed' }) }) {
  const seen = { queries: [], sends: [], signed: 0, began: clock.time };
  const fetch = async (input, init) => {
    const url = new URL(String(input));
    if (frozen.includes(url.hostname)) await clock.sleep(3_600_000, init.signal);
    if (url.pathname === '/api/network') {
      return json({ name: file.name, hash: core.networkHash(file), fee_bps: file.feeBps, mints: file.mints, max_age: file.maxAge });
    }
    if (url.pathname === '/api/vault/drafts') {
      seen.queries.push(url.search);
      return json({ move: 'deposit', entry: draft.entry, cost: '1', last_valid_height: 150, transaction: Buffer.from(unhex(draft.transaction)).toString('base64') });
    }
    if (url.pathname === '/api/vault/transactions') {
      seen.sends.push(JSON.parse(Buffer.from(init.body)).transaction);
      return send(seen, url.hostname);
    }
    if (url.pathname.startsWith('/api/vault/transactions/')) {
      return state(seen, url.hostname, init.signal);
    }
    return json({ entries: [{ mint: draft.mint, number: draft.entry }] });
  };
  const client = createParadoxClient({ nodes: nodes.map((n) => `http://${n}`), network: file, fetch, clock });
  const signer = { ...keypair, signTransaction: (bytes) => { seen.signed++; return keypair.signTransaction(bytes); } };
  return { clock, seen, deposit: (more) => client.deposit({ signer, mint: draft.mint, amount: BigInt(draft.amount), ...more }) };
}

test('a lost transaction is sent again as it is', async () => {
  const { seen, deposit } = setup({ state: ({ sends }) => (sends.length < 3 ? unseen() : json({ state: 'confirmed' })) });
  await deposit();
  assert.deepEqual([seen.signed, seen.sends.length, new Set(seen.sends).size], [1, 3, 1]);
});

test('a transaction that one node accepts and drops goes to the others', async () => {
  const reached = new Set();
  const send = (_, node) => { reached.add(node); return json({ signature: 'sent' }); };
  const { seen, deposit } = setup({ nodes: ['one', 'two'], send, state: () => (reached.has('two') ? json({ state: 'confirmed' }) : unseen()) });
  await deposit();
  assert.deepEqual([seen.signed, seen.sends.length, new Set(seen.sends).size], [1, 3, 1]);
});

test('a slow signer reads at once that the draft expired', async () => {
  const { clock, seen, deposit } = setup({ send: () => problem(422, 'refused'), state: expired });
  await assert.rejects(deposit(), { code: core.PARADOX_ERROR__CLIENT__TRANSACTION_EXPIRED });
  assert.deepEqual([seen.signed, clock.time], [1, seen.began]);
});

test('after a transaction expired on its way, the next draft is asked to pay more', async () => {
  const { seen, deposit } = setup({ state: expired });
  await assert.rejects(deposit(), { code: core.PARADOX_ERROR__CLIENT__TRANSACTION_EXPIRED });
  await assert.rejects(deposit({ maxPriorityFee: 5n }));
  assert.deepEqual(seen.queries, ['?extended=true&max_priority_fee=100000', '?extended=true&max_priority_fee=5&expired=1']);
});

test('an expiry that only the builder reports still makes the next draft pay more', async () => {
  const { seen, deposit } = setup({ nodes: ['one', 'two'], state: (_, n) => (n === 'one' ? expired() : unseen()) });
  await assert.rejects(deposit(), { code: core.PARADOX_ERROR__CLIENT__TRANSACTION_UNCERTAIN });
  await assert.rejects(deposit());
  assert.match(seen.queries[1], /&expired=1$/);
});

test('a transaction that any node shows has neither expired nor failed', async () => {
  for (const denial of [expired, () => json({ state: 'failed' })]) {
    const state = (_, node) => (node === 'one' ? denial() : json({ state: 'confirmed' }));
    const { seen, deposit } = setup({ nodes: ['one', 'two'], state });
    // The node names another signature, which must not be followed.
    assert.equal(await deposit(), core.signatureFromBytes(Buffer.from(seen.sends[0], 'base64').subarray(1, 65)));
  }
});

test('a builder that never sees a transaction does not hide it', async () => {
  await setup({ nodes: ['one', 'two', 'three'], state: (_, node) => (node === 'one' ? unseen() : json({ state: 'confirmed' })) }).deposit();
});

test('a slow node does not second a success, and one that is down does not prevent it', async () => {
  const uncertain = core.PARADOX_ERROR__CLIENT__TRANSACTION_UNCERTAIN;
  for (const [delay, isDown, want] of [[6000, false, uncertain], [12_000, false, uncertain], [0, true, 'made']]) {
    const got = await inVirtualTime((clock) => {
      const reach = (node) => { if (node === 'two' && isDown) throw new TypeError('fetch failed'); };
      const state = async (_, node, signal) => {
        await clock.sleep(node === 'two' ? delay : 0, signal);
        return reach(node) ?? json({ state: node === 'one' ? 'confirmed' : 'unseen' });
      };
      const send = (_, node) => reach(node) ?? json({ signature: 'sent' });
      return setup({ nodes: ['one', 'two'], clock, state, send }).deposit().then(() => 'made', ({ code }) => code);
    });
    assert.equal(got, want, `after ${delay} ms, down: ${isDown}`);
  }
});

test('one node outweighs the builder only if the third is down', async () => {
  const uncertain = core.PARADOX_ERROR__CLIENT__TRANSACTION_UNCERTAIN;
  const answers = { one: expired, two: () => json({ state: 'confirmed' }), three: () => problem(504, 'internal') };
  const nodes = { nodes: Object.keys(answers), state: (_, node) => answers[node]() };
  for (const [frozen, want] of [[[], uncertain], [['three'], 'made']]) {
    const got = await inVirtualTime((clock) => setup({ ...nodes, frozen, clock }).deposit().then(() => 'made', ({ code }) => code));
    assert.equal(got, want, `frozen: ${frozen}`);
  }
});

test('frozen nodes do not prevent a success', async () => {
  for (const frozen of [['two'], ['two', 'three', 'four']]) {
    await inVirtualTime((clock) => setup({ nodes: ['one', ...frozen], frozen, clock }).deposit());
  }
});

test('a node that stands in for the builder does not second itself', async () => {
  const answers = { one: () => problem(500, 'internal'), two: () => json({ state: 'confirmed' }), three: unseen };
  const { deposit } = setup({ nodes: Object.keys(answers), state: (_, node) => answers[node]() });
  await assert.rejects(deposit(), { code: core.PARADOX_ERROR__CLIENT__TRANSACTION_UNCERTAIN });
});

test('a node that fails once is not down', async () => {
  let failures = 2; // One poll asks it twice.
  const second = () => (failures-- > 0 ? problem(500, 'internal') : unseen());
  const { deposit } = setup({ nodes: ['one', 'two'], state: (_, node) => (node === 'one' ? json({ state: 'confirmed' }) : second()) });
  await assert.rejects(deposit(), { code: core.PARADOX_ERROR__CLIENT__TRANSACTION_UNCERTAIN });
});

test('the outcome says whether the transaction can still land', async (t) => {
  const { PARADOX_ERROR__CLIENT__NODE_PROBLEM: notSent, PARADOX_ERROR__CLIENT__TRANSACTION_UNCERTAIN: uncertain } = core;
  const cut = () => { throw new TypeError('fetch failed'); };
  const [two, failed, refuse] = [['one', 'two'], () => json({ state: 'failed' }), () => problem(422, 'refused')];
  const cases = {
    'never passed on': [notSent, { send: () => problem(503, 'not_ready') }],
    'refused by the cluster': [notSent, { send: () => problem(422, 'refused') }],
    'the answer is lost': [uncertain, { send: cut }],
    'the node goes away after it': [uncertain, { state: cut }],
    'the node fails while it sends': [uncertain, { send: () => problem(500, 'internal') }],
    'one node is silent on its expiry': [uncertain, { nodes: ['one', 'two'], state: (_, n) => (n === 'one' ? expired() : cut()) }],
    'only the builder says that it expired': [uncertain, { nodes: two, state: (_, n) => (n === 'one' ? expired() : unseen()) }],
    'only the builder says that it failed': [uncertain, { nodes: two, state: (_, n) => (n === 'one' ? failed() : unseen()) }],
    'one node is silent on its failure': [uncertain, { nodes: two, state: (_, n) => (n === 'one' ? failed() : cut()) }],
    'only the builder says that it landed': [uncertain, { nodes: two, state: (_, n) => (n === 'one' ? json({ state: 'confirmed' }) : unseen()) }],
    'two nodes say that it failed': [core.PARADOX_ERROR__CLIENT__TRANSACTION_FAILED, { nodes: two, state: failed }],
    'only the builder refuses it': [uncertain, { nodes: two, send: (_, n) => (n === 'one' ? refuse() : json({ signature: 'sent' })) }],
    'one node is silent on its refusal': [uncertain, { nodes: two, send: (_, n) => (n === 'one' ? refuse() : cut()) }],
    'two nodes refuse it': [notSent, { nodes: two, send: refuse }],
    'refused after it went out': [uncertain, { send: ({ sends }) => (sends.length === 1 ? cut() : problem(422, 'refused')) }],
    'refused by the second node': [uncertain, { nodes: ['one', 'two'], send: (_, node) => (node === 'one' ? cut() : problem(422, 'refused')) }],
  };
  for (const [name, [code, nodes]] of Object.entries(cases)) {
    await t.test(name, async () => {
      const { seen, deposit } = setup({ state: unseen, ...nodes });
      await assert.rejects(deposit(), { code });
      assert.equal(seen.signed, 1);
    });
  }
});

test('the fee is shown before the wallet is asked, and one above the cap is never signed', async () => {
  const [draft] = load('docs/spec/vectors/moves-priced.json');
  const shown = [];
  // The vectors' network has no wrapped SOL, so the draft is of another mint. Its fee is checked first.
  const { seen, deposit } = setup({ draft: { ...draft, mint: checked.mint } });
  await assert.rejects(deposit({ maxPriorityFee: 999n }), /priority fee is above 999 lamports/);
  await assert.rejects(deposit({ maxPriorityFee: 999 }), { code: core.PARADOX_ERROR__CLIENT__INVALID_CONFIG });
  assert.equal(seen.signed, 0);

  const honest = setup({});
  await honest.deposit({ onDraft: (cost) => { shown.push([cost, honest.seen.signed]); } });
  assert.deepEqual(shown, [[{ move: 'deposit', cost: 1n, priorityFee: 0n, maxPriorityFee: 100_000n }, 0]]);
});

test('a wallet is told the chain of a transaction, if it can know it', async () => {
  const chainOf = async (chains, sign) => {
    let told;
    const signTransaction = async ({ transaction, chain }) => { told = chain; return [{ signedTransaction: await keypair.signTransaction(transaction) }]; };
    const features = { 'solana:signMessage': {}, 'solana:signTransaction': { signTransaction } };
    await sign(createWalletSigner({ name: 'Ghost', accounts: [], features }, { address: keypair.address, features: Object.keys(features), chains }));
    return told;
  };
  const deposit = (signer) => setup({}).deposit({ signer });
  assert.equal(await chainOf(['solana:localnet'], deposit), 'solana:localnet');
  assert.equal(await chainOf(['solana:mainnet'], deposit), undefined);
  assert.equal(await chainOf(['solana:mainnet'], (s) => s.signTransaction(new Uint8Array(99), { chain: 'solana:devnet' })), 'solana:devnet');
});

/** Makes a payer whose account claims both forms, and whose wallet refuses the text with an error. `asked` lists the forms. */
function ledger (error) {
  const alice = signerOf('alice');
  const asked = [];
  const signOffchainMessage = async ({ message }) => {
    asked.push('offchain');
    const signedOffchainMessage = core.messageToSign(alice.address, new TextEncoder().encode(message), 'offchain');
    return [{ signedOffchainMessage, signature: await alice.sign({ message: signedOffchainMessage, text: '' }) }];
  };
  const features = {
    'solana:signMessage': { signMessage: () => { asked.push('text'); return Promise.reject(error); } },
    'solana:signOffchainMessage': { supportedMessageVersions: [1], signOffchainMessage },
  };
  const signer = createWalletSigner({ name: 'Hardware', accounts: [], features }, { address: alice.address, features: Object.keys(features) });
  const clock = fakeClock();
  const nodes = fakeNodes(['one'], clock);
  const client = createParadoxClient({ nodes: nodes.addresses, network: committeeFile, store: createMemoryStore(), fetch: nodes.fetch, clock });
  return { asked, node: nodes.one, pay: (amount) => client.pay({ signer, to: signerOf('bob').address, mint: mint.symbol, amount, reference: amount }) };
}

test('a Ledger that cannot sign the text signs the off-chain message, and is not asked for a text again', async () => {
  const { asked, node, pay } = ledger(new Error('Ledger does not support signing messages (0x6a81)'));
  assert.equal((await pay('1')).signed.form, 'offchain');
  await pay('2');
  assert.deepEqual([asked, node.intents.size], [['text', 'offchain', 'offchain'], 2]);
});

test('a person who declines is not asked again for that payment', async () => {
  for (const error of [Object.assign(new Error('no'), { code: 4001 }), new Error('User rejected the request.')]) {
    const { asked, node, pay } = ledger(error);
    await assert.rejects(pay('1'), { code: core.PARADOX_ERROR__SIGNER__REFUSED });
    assert.deepEqual([asked, node.intents.size], [['text'], 0]);
    assert.equal((await pay('2')).signed.form, 'offchain');
  }
});
