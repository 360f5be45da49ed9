// What a sponsor signs, and what a wallet signs for one, by the vectors that Go has too.
import assert from 'node:assert/strict';
import { createHash } from 'node:crypto';
import { test } from 'node:test';

import * as core from '@phantom-paradox/core';

import { load, unhex } from './vectors.js';

const file = core.parseNetworkFile(JSON.stringify(load('docs/spec/vectors/network.json').file));
const { sponsor, wallet, cases } = load('docs/spec/vectors/sponsored.json');
const signerOf = (n) => core.createKeypairSigner(Uint8Array.from({ length: 32 }, (_, k) => (k === 0 ? n : 0)));
const [player, stranger] = [signerOf(7), signerOf(8)];
const notSponsored = core.PARADOX_ERROR__SIGNER__NOT_SPONSORED;
const moveOf = ({ move, mint, item, entry, amount, wrap }) =>
  ({ move, wallet, mint, item, entry, amount: amount && BigInt(amount), wrap, extended: true, maxPriorityFee: 100_000n, feePayer: sponsor });
const drafts = cases.filter((c) => c.draft);

test('a sponsor accepts and refuses the vectors', async (t) => {
  for (const { name, max_gift: maxGift, cost, gift = 0, refused, transaction } of cases) {
    await t.test(name, () => {
      const check = () => core.checkSponsored(file, unhex(transaction), { sponsor, wallet, maxGift: BigInt(maxGift) });
      if (refused) {
        assert.throws(check, (error) => error.code === notSponsored && error.context.detail.includes(refused));
        return;
      }
      const got = check();
      assert.deepEqual([got.wallet, got.cost, got.gift], [wallet, BigInt(cost), BigInt(gift)]);
    });
  }
});

test('a sponsor gives nothing away by default', () => {
  const gifts = cases.filter((c) => c.gift);
  assert.ok(gifts.length >= 3, `got ${gifts.length} gifts`);
  for (const { transaction } of gifts) {
    assert.throws(() => core.checkSponsored(file, unhex(transaction), { sponsor }), /gives away/);
  }
});

test('a wallet signs a sponsored draft only for the sponsor that it has chosen', () => {
  assert.ok(drafts.length >= 12, `got ${drafts.length} drafts`);
  for (const { name, draft, transaction } of drafts) {
    assert.equal(core.vaultTransactionFault(file, unhex(transaction), moveOf(draft)), undefined, name);
    for (const other of [{ feePayer: undefined }, { feePayer: stranger.address }, { feePayer: wallet, wallet: sponsor }]) {
      assert.match(core.vaultTransactionFault(file, unhex(transaction), { ...moveOf(draft), ...other }), /signer/, name);
    }
  }
});

test('a wallet does not sign a draft with room for other signatures than it needs', () => {
  const { draft, transaction } = drafts[0];
  assert.match(core.vaultTransactionFault(file, unhex(`03${'00'.repeat(64)}${transaction.slice(2)}`), moveOf(draft)), /signer/);
});

test('a wallet does not sign an opening whose rent it would pay itself', () => {
  const { draft, transaction } = drafts.find((c) => c.name === 'open');
  const bytes = Buffer.from(unhex(transaction));
  const [accounts, data] = [5, 2 + bytes.lastIndexOf(Uint8Array.of(33, 2))];
  bytes[data - 2 - accounts] = 1;
  assert.match(core.vaultTransactionFault(file, bytes, moveOf(draft)), /changed places/);
});

test('a keypair signs in its own place, and nothing of which it is not a signer', async () => {
  const signed = unhex(drafts[0].transaction);
  assert.deepEqual(await player.signTransaction(Uint8Array.from(signed).fill(0, 1, 129)), Uint8Array.from(signed));
  await assert.rejects(stranger.signTransaction(signed), { code: core.PARADOX_ERROR__SIGNER__REFUSED });
});

test('whatever a wallet changes and signs, it is refused or its cost is bounded', async () => {
  const seed = process.env.SEED ?? '1';
  let accepted = 0;
  for (let round = 0; round < 150; round++) {
    const dice = createHash('sha256').update(`${seed} ${round}`).digest();
    const bytes = unhex(drafts[dice[0] % drafts.length].transaction);
    bytes[bytes.length - 1 - (dice.readUInt16LE(1) % (round % 2 ? 60 : bytes.length))] = dice[3] >> (dice[4] % 8);
    const signed = await player.signTransaction(bytes).catch(() => bytes);
    let cost;
    try {
      ({ cost } = core.checkSponsored(file, signed, { sponsor }));
    } catch (error) {
      assert.equal(error.code, notSponsored, `round ${round}`);
      continue;
    }
    accepted++;
    assert.ok([10_000n, 1_986_640n].includes(cost), `round ${round}: got a cost of ${cost}, want the fee and at most an entry`);
  }
  assert.ok(accepted > 0 && accepted < 150, `got ${accepted} accepted, want some`);
});
