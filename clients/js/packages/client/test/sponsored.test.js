// Deposits with a sponsor that cannot be trusted, and with a person who is slow at the wallet's prompt.
import assert from 'node:assert/strict';
import { test } from 'node:test';

import { createParadoxClient, createWalletSigner } from '@phantom-paradox/client';
import * as core from '@phantom-paradox/core';

import { load, unhex } from '../../core/test/vectors.js';
import { fakeClock, json, problem } from './fake.js';

const file = core.parseNetworkFile(JSON.stringify(load('docs/spec/vectors/network.json').file));
const [plain] = load('docs/spec/vectors/moves-extended.json');
const vector = (name) => load('docs/spec/vectors/sponsored.json').cases.find((c) => c.name === name);
const signerOf = (n) => core.createKeypairSigner(Uint8Array.from({ length: 32 }, (_, k) => (k === 0 ? n : 0)));
const [player, sponsor] = [signerOf(7), signerOf(11)];
const { PARADOX_ERROR__SIGNER__NOT_SPONSORED: notSponsored, PARADOX_ERROR__CLIENT__TRANSACTION_EXPIRED: expired } = core;
const signatureAt = (bytes, index) => core.signatureFromBytes(bytes.subarray(1 + 64 * index, 65 + 64 * index));
const refuses = { address: sponsor.address, signTransaction: () => Promise.reject(new Error('no budget')) };

/**
 * Makes a client of nodes on a chain with a block every 200 ms. The wallet takes as many seconds at each prompt as
 * `prompts` says. `drafts` chooses the move that is drafted, and `withdrawal` is a request that stands. `seen` has what
 * the wallet signed and what the nodes were sent.
 */
function setup ({
  nodes = ['one'], prompts = [], ignoresFeePayer = false, drafts = (move) => move, withdrawal,
  send = () => json({ signature: 'sent' }), state = () => ({ state: 'confirmed' }),
} = {}) {
  const clock = fakeClock();
  const seen = { signed: [], sends: [], seconds: () => (clock.time - began) / 1000 };
  const began = clock.time;
  const fetch = async (input, init) => {
    const { pathname, searchParams } = new URL(String(input));
    if (pathname === '/api/network') {
      return json({ name: file.name, hash: core.networkHash(file), fee_bps: file.feeBps, mints: file.mints, max_age: file.maxAge });
    }
    if (pathname === '/api/vault/drafts') {
      const move = drafts(JSON.parse(Buffer.from(init.body)).move, seen);
      const bytes = Buffer.from(unhex((searchParams.has('fee_payer') && !ignoresFeePayer ? vector(move) : plain).transaction));
      const height = Math.floor(5 * seen.seconds());
      bytes.fill(0, 1, 1 + 64 * bytes[0]).writeUInt32LE(height, bytes.indexOf(Uint8Array.of(4, ...new Uint8Array(31)), 129) + 4);
      return json({ move, entry: plain.entry, cost: '1', requested: withdrawal?.amount ?? '0', last_valid_height: height + 150, transaction: bytes.toString('base64') });
    }
    if (pathname.startsWith('/api/vault/wallets/')) {
      return json({ lamports: '0', mints: [{ mint: plain.mint, symbol: 'GEM', tokens: '0', withdrawal }] });
    }
    if (pathname === '/api/vault/transactions') {
      seen.sends.push(new Uint8Array(Buffer.from(JSON.parse(Buffer.from(init.body)).transaction, 'base64')));
      return send();
    }
    return json(pathname.startsWith('/api/vault/transactions/') ? state(seen) : { entries: [{ mint: plain.mint, number: plain.entry }] });
  };
  const client = createParadoxClient({ nodes: nodes.map((n) => `http://${n}`), network: file, fetch, clock, answerTimeout: 50 });
  const signTransaction = async (bytes) => {
    clock.time += 1000 * (prompts[seen.signed.length] ?? 0);
    seen.signed.push(await player.signTransaction(bytes));
    return seen.signed.at(-1);
  };
  const wish = { signer: { ...player, signTransaction }, mint: plain.mint };
  const deposit = (feePayer, more) => client.deposit({ ...wish, amount: feePayer && !ignoresFeePayer ? 5n : BigInt(plain.amount), feePayer, ...more });
  return { client, seen, wish, deposit };
}

const expires = ({ seconds }) => (seconds() > 30 ? { state: 'failed', expired: true } : { state: 'unseen' });

test('a sponsored deposit goes out with both signatures', async () => {
  const { seen, deposit } = setup();
  const signature = await deposit(sponsor);
  assert.deepEqual(seen.sends, [await sponsor.signTransaction(seen.signed[0])]);
  assert.equal(signature, signatureAt(seen.sends[0], 0));
});

test('a deposit that its sponsor does not sign as it is counts as refused only once it has expired', async (t) => {
  const sponsors = {
    refuses: refuses.signTransaction,
    'signs another transaction': () => sponsor.signTransaction(unhex(vector('withdraw').transaction)),
    'changes the amount': (bytes) => sponsor.signTransaction(bytes.fill(9, -40, -39)),
    'answers with nothing': async () => undefined,
    'never answers': () => new Promise(() => {}),
  };
  for (const [name, signTransaction] of Object.entries(sponsors)) {
    await t.test(name, async () => {
      const { seen, deposit } = setup({ state: expires });
      await assert.rejects(deposit({ address: sponsor.address, signTransaction }), { code: notSponsored });
      assert.ok(seen.seconds() > 30, `it took ${seen.seconds()} s, want more than 30`);
      assert.deepEqual([seen.signed.length, seen.sends], [1, seen.sends.map(() => seen.signed[0])]);
    });
  }
});

test('a deposit that its sponsor refuses and sends later succeeds', async () => {
  const { seen, deposit } = setup({ state: ({ seconds }) => ({ state: seconds() > 30 ? 'finalized' : 'unseen' }) });
  assert.equal(await deposit(refuses), signatureAt(seen.signed[0], 1));
});

test('a deposit that the chain refuses is still followed, since its sponsor can send it again', async () => {
  const { deposit } = setup({ send: () => problem(422, 'refused'), state: ({ seconds }) => ({ state: seconds() > 20 ? 'confirmed' : 'unseen' }) });
  assert.match(await deposit(sponsor), /^\w{80,}$/);
});

test('a refused deposit whose end no node knows is uncertain', async () => {
  const { deposit } = setup({ state: () => ({ state: 'unseen' }) });
  await assert.rejects(deposit(refuses), { code: core.PARADOX_ERROR__CLIENT__TRANSACTION_UNCERTAIN });
});

test('a refused withdrawal that requests more is followed, since a second one would withdraw that too', async () => {
  const { client, seen, wish } = setup({
    withdrawal: { amount: '2', ready: true, acknowledged: true, now: 1 },
    state: ({ seconds }) => ({ state: seconds() > 30 ? 'finalized' : 'unseen' }),
  });
  assert.equal(await client.requestWithdrawal({ ...wish, amount: 5n, feePayer: refuses }), signatureAt(seen.signed[0], 1));
});

test('the refusal of another move is reported at once', async () => {
  const { client, seen, wish } = setup();
  await assert.rejects(client.cancelWithdrawal({ ...wish, feePayer: refuses }), /does not pay for the transaction: no budget/);
  assert.deepEqual([seen.seconds(), seen.sends], [0, []]);
});

test('a node cannot have a deposit open one entry after another', async () => {
  const { seen, deposit } = setup({ drafts: (move, { signed }) => (signed.length < 5 ? 'open' : move) });
  const outcome = await deposit(sponsor).catch((error) => error.code);
  assert.deepEqual([seen.signed.length, outcome], [1, core.PARADOX_ERROR__CLIENT__MALFORMED_ANSWER]);
});

test('a node that ignores the fee payer gets no signature, and is banned', async () => {
  const { client, seen, deposit } = setup({ ignoresFeePayer: true });
  await assert.rejects(deposit(sponsor), /its signers are not the fee payer and the wallet/);
  assert.deepEqual([seen.signed, client.nodes()[0].banned], [[], true]);
});

for (const [name, feePayer] of Object.entries({ 'without a sponsor': undefined, 'with a sponsor': sponsor })) {
  test(`${name}, a person who takes 40 s signs a new transaction, and only that one leaves the client`, async () => {
    const [shown, sponsored] = [[], []];
    const watched = feePayer && { address: feePayer.address, signTransaction: (b) => { sponsored.push(b); return feePayer.signTransaction(b); } };
    const { seen, deposit } = setup({ nodes: ['one', 'two'], prompts: [40, 5] });
    await deposit(watched, { onDraft: ({ again }) => { shown.push(again); } });

    assert.deepEqual(shown, [undefined, true]);
    assert.notDeepEqual(seen.signed[0], seen.signed[1]);
    const tail = (bytes) => core.encodeHex(bytes.subarray(65));
    assert.deepEqual([new Set(seen.sends.map(tail)), sponsored], [new Set([tail(seen.signed[1])]), feePayer ? [seen.signed[1]] : []]);
  });

  test(`${name}, a person who takes 25 s is asked once`, async () => {
    const { seen, deposit } = setup({ prompts: [25] });
    await deposit(feePayer);
    assert.equal(seen.signed.length, 1);
  });

  test(`${name}, a person who takes 40 s twice reads that the transaction expired`, async () => {
    const { seen, deposit } = setup({ prompts: [40, 40], send: () => problem(422, 'refused'), state: expires });
    await assert.rejects(deposit(feePayer), { code: expired });
    assert.deepEqual([seen.signed.length, seen.sends.length], [2, feePayer ? 0 : 1]);
  });
}

test('a wallet that sends by itself is asked once, and only its refusal means that nothing was sent', async (t) => {
  const uncertain = core.PARADOX_ERROR__CLIENT__TRANSACTION_UNCERTAIN;
  const signature = new Uint8Array(64).fill(1);
  const fails = (message, code) => () => Promise.reject(new Error(message, { cause: { code } }));
  const cases = {
    'it lands': { want: core.signatureFromBytes(signature) },
    'it fails': { state: 'failed', want: core.PARADOX_ERROR__CLIENT__TRANSACTION_FAILED },
    'it is never seen': { state: 'unseen', want: uncertain },
    'the person declines': { answer: fails('not signed', -3), want: core.PARADOX_ERROR__SIGNER__REFUSED },
    'the connection to the wallet ends': { answer: fails('the request was cancelled'), want: uncertain },
    'the signature is short': { answer: () => [{ signature: signature.slice(1) }], want: uncertain },
    'it has a sponsor': { feePayer: sponsor, prompts: 0, want: core.PARADOX_ERROR__SIGNER__FEATURE_MISSING },
  };
  for (const [name, { answer = () => [{ signature }], state = 'confirmed', feePayer, prompts = 1, want }] of Object.entries(cases)) {
    await t.test(name, async () => {
      const { seen, deposit } = setup({ state: () => ({ state }) });
      const signAndSendTransaction = t.mock.fn(answer);
      const features = { 'solana:signMessage': {}, 'solana:signAndSendTransaction': { signAndSendTransaction } };
      const signer = createWalletSigner({ name: 'Phone', features }, { address: player.address, features: [] });
      const got = await deposit(feePayer, { signer }).catch((error) => error.code);
      assert.deepEqual([got, signAndSendTransaction.mock.callCount(), seen.sends], [want, prompts, []]);
    });
  }
});
