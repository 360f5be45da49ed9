// The game at the limits that ordinary use reaches. Each refusal names its cause, and play goes on.
import assert from 'node:assert/strict';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';

import { createKeypairSigner, createPayIntent, intentId, intentText } from '@phantom-paradox/core';

import { deadline } from '../network.js';
import { afterSeat, beat, botOf, openGame, playMatch, stake } from './bots.js';
import { until } from './stage.js';

const bounded = { timeout: 3 * deadline };
const mint = 'TUSD';

/** Starts a game with two players. */
async function gameFor(t, settings, flags) {
  const game = await openGame(t, { WINDOW: '1s', ...settings }, flags);
  return { game, client: game.client, ann: await botOf(game, 1), ben: await botOf(game, 2) };
}

/** Returns the address of a wallet that takes no part. */
function stranger(number) {
  return createKeypairSigner(new Uint8Array(32).fill(number, 1)).address;
}

/** Returns an outbox record of a payment that was never signed. */
function draftOf({ network }, frame) {
  const intent = createPayIntent(network, { ...frame, to: stranger(99), mint, amount: 1n });
  return { wish: '', named: true, known: true, id: intentId(network, intent), text: intentText(network, intent) };
}

/** Changes the stored state, and has the server read it. The game must be idle. */
async function restartWith(game, change) {
  writeFileSync(join(game.data, 'game.json'), JSON.stringify({ ...game.state(), ...change }));
  await game.crash();
}

/** Asserts that a player's stake is not taken, for a reason. */
async function refusesStake(player, reason) {
  const before = await player.balance();
  await player.play();
  await until(async () => {
    const { seat } = await player.view();
    assert.equal(seat?.paidAt, undefined, 'the stake was taken');
    return !seat;
  });
  assert.match((await player.view()).news, reason);
  assert.equal((await player.balance()).funds, before.funds);
}

/** Asserts that none of the studio's nonces is left open below a used one. */
async function hasNoNonceGap({ config }) {
  const response = await fetch(`${config.nodes[0]}/api/user/nonce?wallet=${config.studio}`);
  const { floor, next, taken = '' } = await response.json();
  assert.equal(BigInt(next), BigInt(floor) + 1n);
  assert.doesNotMatch(taken, /1/);
}

test('pots are paid when the items have run out', bounded, async (t) => {
  const { game, client, ann, ben } = await gameFor(t, {}, '--max-items=2');
  await client.waitFor(await client.issue({ signer: game.studio, item: 'sword' }), 'settled');

  for (const news of [/won the match/, /no cup.*2 items.*max_items/, /won the match/]) {
    await playMatch(ann, ben);
    await game.balances();
    assert.match((await ann.view()).news, news);
  }

  assert.deepEqual(await game.balances(ann.address, ben.address), [12_991_000n, 6_997_000n]);
  assert.equal((await ann.cups()).length, 1);
  assert.equal((await ann.view()).hasCupsLeft, false);
  await hasNoNonceGap(game);
});

test('no stake is taken whose pot the studio cannot pay', bounded, async (t) => {
  const { game, client, ann, ben } = await gameFor(t);
  const [cat, dan] = [await botOf(game, 3), await botOf(game, 4)];
  const till = { signer: game.studio, mint };
  const entry = async () => (await client.wallet(game.config.studio)).entries[0];
  await playMatch(ann, cat);
  await game.balances();

  await t.test('a receive-only entry', async () => {
    await client.receiveOnly(till);
    await until(async () => (await entry()).requested > 0n);
    await refusesStake(cat, /withdrawal request.*must be cancelled/);
    await client.cancelWithdrawal(till);
    await until(async () => (await entry()).requested === 0n);
  });

  await t.test('a payment that waits for funds', async () => {
    const intent = await client.pay({ ...till, to: ann.address, amount: '900', reference: crypto.randomUUID() });
    await until(async () => (await client.status(intent)).why?.code === 'uncovered');
    await refusesStake(cat, new RegExp(`cover or cancel its payment ${intent.id}`));
    await client.waitFor(await client.cancel({ ...till, intent }), 'settled');
  });

  await t.test('a purchase that waits for funds', async () => {
    const ask = await client.ask({ signer: ann.signer, item: (await ann.cups())[0], mint, amount: '900', reference: crypto.randomUUID() });
    const intent = await client.buy({ signer: game.studio, ask });
    await until(async () => (await client.status(intent)).why?.code === 'uncovered');
    await refusesStake(cat, new RegExp(`cover or cancel its payment ${intent.id}`));
    await client.waitFor(await client.cancel({ ...till, intent }), 'settled');
    await client.waitFor(await client.cancel({ signer: ann.signer, intent: ask }), 'settled');
  });

  await t.test("a balance that lacks other players' stakes", async () => {
    await stake(ann, ben);
    const [balance, anns] = await game.balances(game.config.studio, ann.address, ben.address);
    async function leaveSpendable(amount) {
      await client.requestWithdrawal({ ...till, amount: balance - amount });
      await until(async () => (await entry()).spendable === amount);
    }

    await leaveSpendable(11_000_000n);
    await assert.rejects(dan.post('gift'), new RegExp(`cannot afford this. To top up.*${dan.address}`));
    await client.cancelWithdrawal(till);
    await until(async () => (await entry()).requested === 0n);

    await leaveSpendable(500_000n);
    await refusesStake(cat, /must first deposit 1.5 TUSD/);
    await beat(ann, ben);
    await until(async () => {
      const [pot] = (await client.wallet(game.config.studio)).pending;
      return pot && (await client.status(pot)).why;
    });
    await refusesStake(cat, /must first (deposit|cover)/);

    // That deposit is enough: a studio needs no money of its own.
    await client.deposit({ ...till, amount: '1.5' });
    assert.deepEqual(await game.balances(ann.address), [anns + 1_998_000n]);
    await playMatch(cat, ben);
    await playMatch(cat, ben);
    assert.deepEqual(await game.balances(cat.address), [10_993_000n]);
  });
});

test("the studio's open offers do not hide its payment that waits for funds", bounded, async (t) => {
  const { game, client, ann, ben } = await gameFor(t);
  const till = { signer: game.studio, mint };
  const item = await client.issue({ signer: game.studio, item: 'sword' });
  await client.waitFor(item, 'settled');
  await Promise.all(Array.from({ length: 40 }, () => client.ask({ ...till, item, amount: '1000', reference: crypto.randomUUID() })));
  await playMatch(ann, ben);
  await until(() => game.state().debts.length === 0);

  // A node lists pending intents by id, and the payment is to be in the second half.
  const intent = await until(async () => {
    const sent = await client.pay({ ...till, to: ann.address, amount: '900', reference: crypto.randomUUID() });
    if ((await client.wallet(game.config.studio)).pending.indexOf(sent.id) >= 20) return sent;
    await client.waitFor(await client.cancel({ ...till, intent: sent }), 'settled');
  });
  await until(async () => (await client.status(intent)).why?.code === 'uncovered');
  await refusesStake(ben, new RegExp(`cover or cancel its payment ${intent.id}`));
});

test('without a window, a gift does not come out of the stakes', bounded, async (t) => {
  const { game, client, ann, ben } = await gameFor(t, { WINDOW: '0s', TURN: '600' });
  const [cat, dan] = [await botOf(game, 3), await botOf(game, 4)];
  const till = { signer: game.studio, mint };
  await client.openEntry({ ...till, owner: cat.address });
  await stake(ann, ben);

  // This covers two gifts, but only with the stakes.
  const left = 21_000_000n;
  const [balance] = await game.balances(game.config.studio, ann.address, ben.address);
  await client.requestWithdrawal({ ...till, amount: balance - left });
  await until(async () => (await client.wallet(game.config.studio)).entries[0].spendable === left);

  await cat.post('gift');
  await until(async () => {
    await assert.rejects(dan.post('gift'), /cannot afford/);
    return game.state().debts.length === 0;
  });
  await beat(ann, ben);
  assert.deepEqual(await game.balances(ann.address), [10_997_000n]);
});

test('a new stake leaves the pots and refunds of earlier stakes as they were', bounded, async (t) => {
  const { game, ann, ben } = await gameFor(t, { TURN: '600' });
  const [cat, dan, eve] = await Promise.all([3, 4, 5].map((seed) => botOf(game, seed)));
  await stake(ann, ben);
  await stake(cat, dan);
  await eve.play();
  await until(() => game.state().seats[0].paidAt);

  const file = join(game.data, '../game/settings.js');
  writeFileSync(file, readFileSync(file, 'utf8').replace("stakeAmount = '1'", "stakeAmount = '5'"));
  await game.crash();

  await beat(ann, ben);
  assert.deepEqual(await game.balances(ann.address), [10_997_000n]);
  await assert.rejects(ann.play(), /stake has changed. Reload/, 'a page that shows the old stake');

  for (let round = 0; round < 9; round++) {
    const { turn } = (await cat.view()).match;
    await Promise.all([cat, dan].map((player) => player.post('move', { turn, hand: 'rock' })));
  }
  assert.match((await afterSeat(eve)).news, /stake has changed/);
  assert.deepEqual(await game.balances(cat.address, dan.address, eve.address), [9_998_000n, 9_998_000n, 9_998_000n]);
});

test('no stake is taken while a pot finds no nonce', bounded, async (t) => {
  const { game, client, ann, ben } = await gameFor(t);
  await stake(ann, ben);
  await game.balances();

  const created = BigInt(Math.floor(Date.now() / 1000));
  const drafts = Array.from({ length: 1100 }, (_, k) => ({
    ...draftOf(client, { from: game.config.studio, nonce: BigInt(k + 1), created }),
    reference: `draft ${k}`,
  }));
  for (const draft of drafts) await game.outbox.set(draft);
  await beat(ann, ben);
  await until(async () => (await ann.view()).delay);
  await refusesStake(ben, /cannot pay a pot.*the oldest has the nonce 3/);

  for (const { reference } of drafts) await game.outbox.delete(reference);
  assert.deepEqual(await game.balances(ann.address), [10_997_000n]);
  await playMatch(ann, ben);
});

test('a pot for a closed account holds no nonce, and is paid once when that opens', bounded, async (t) => {
  const { game, client, ann, ben } = await gameFor(t);
  const cat = await botOf(game, 3);
  const account = { signer: ann.signer, mint, feePayer: game.sponsor };
  const till = { signer: game.studio, mint };
  await stake(ann, ben);

  // The pot is signed, and waits for funds while the winner begins to close the account.
  await client.receiveOnly(till);
  await until(async () => (await client.wallet(game.config.studio)).entries[0].requested > 0n);
  await beat(ann, ben);
  const [{ id }] = game.state().debts.filter(({ item }) => item);
  await until(async () => (await game.outbox.get(id))?.known);
  await client.requestClosing(account);
  await until(async () => !(await client.hasEntry(ann.address, mint)));
  await client.cancelWithdrawal(till);
  await until(async () => !(await game.outbox.get(id)));

  await playMatch(ben, cat);
  await until(() => game.state().debts.length === 1);
  await hasNoNonceGap(game);

  await client.cancelWithdrawal(account);
  assert.deepEqual(await game.balances(ann.address), [10_997_000n]);
});

test('cashing out waits for money that is confirmed and not settled', bounded, async (t) => {
  const { game, client, ann, ben } = await gameFor(t, { WINDOW: '8s' });
  await playMatch(ann, ben);
  await game.balances();

  await client.waitFor(await client.pay({ signer: game.studio, to: ann.address, mint, amount: '1', reference: crypto.randomUUID() }), 'confirmed');
  await ann.cashOut();
  await until(async () => (await ann.onChain()).tokens === 11_997_000n);
});

test('a renewal waits for no settlement', bounded, async (t) => {
  const { game, client, ann, ben } = await gameFor(t, { WINDOW: '300s', LIMIT: '0.1' });
  await stake(ann, ben);
  await beat(ann, ben);
  const { height } = await client.wallet(game.config.studio);

  await stake(ann, ben);
  assert.deepEqual(ann.steps, ['openEntry', 'fund', 'openSession', 'openSession']);
  assert.equal((await client.wallet(game.config.studio)).height, height);
});

test('renewals go round the keys and keep a bid, and only bids that can win are shown', bounded, async (t) => {
  const { game, client, ann, ben } = await gameFor(t, { LIMIT: '0.6', AUCTION: '500' });
  const auction = async () => (await ann.view()).auctions[0];
  await playMatch(ann, ben);
  await ann.auction(await until(async () => (await ann.cups())[0]));
  await ben.bid(await auction());
  const [bid] = (await auction()).bids;

  for (let k = 0; k < 5; k++) {
    await playMatch(ann, ben);
    await playMatch(ben, ann);
  }
  assert.equal(ben.steps.filter((step) => step === 'openSession').length, 11);
  assert.equal(ben.steps.includes('revokeSession'), false);
  assert.equal((await client.bidStatus(bid.link)).state, 'open');

  await game.balances(ben.address);
  await ben.cashOut();
  await until(async () => (await auction()).bids.length === 0);
  assert.equal((await auction()).next, '500000');
  assert.match((await ben.view()).news, /bid on Victor's Cup cannot win now: the balance/);

  await client.deposit({ signer: ben.signer, mint, amount: '1', feePayer: game.sponsor });
  await until(async () => (await auction()).bids.length === 1);
  assert.equal((await auction()).next, '1000000');
  await assert.rejects(ben.bid({ ...(await auction()), next: '900000000' }), /cannot afford this. To top up/);

  await client.revokeSession({ signer: ben.signer, key: bid.key });
  await until(async () => (await auction()).bids.length === 0);
});

test('a wallet at its limit of sessions or of keys plays on', bounded, async (t) => {
  const { game, client, ann, ben } = await gameFor(t, { LIMIT: '0.1' });
  const open = ({ signer }, key) => client.openSession({ signer, key, mint, maxVolume: '1', actions: ['pay'] });
  const settle = (calls) => Promise.all(calls.map(async (call) => client.waitFor(await call, 'settled')));
  const keys = Array.from({ length: 63 }, (_, k) => stranger(k));
  await playMatch(ann, ben);

  await settle(keys.slice(0, 15).map((key) => open(ann, key)));
  while (keys.length > 0) {
    const some = keys.splice(0, 15);
    await settle(some.map((key) => open(ben, key)));
    await settle(some.map((key) => client.revokeSession({ signer: ben.signer, key })));
  }
  await assert.rejects(open(ann, stranger(99)), /16 live sessions; revoke one/);
  await assert.rejects(open(ben, stranger(99)), /64 session keys.*use one of those keys/);

  await playMatch(ann, ben);
  assert.deepEqual(await game.balances(ann.address, ben.address), [11_994_000n, 7_998_000n]);
});

test("at the end of the sponsor's budget no money is set aside, and play goes on", bounded, async (t) => {
  const { game, client, ann, ben } = await gameFor(t, { TOTAL: '4500000' });
  const cat = await botOf(game, 3);
  const refusal = /TOTAL is 4500000 lamports.*try again tomorrow.*send 0.005 SOL/;
  await playMatch(ann, ben);

  await assert.rejects(cat.play(), refusal);
  await assert.rejects(cat.cashOut(), /only players get a token account/);
  await assert.rejects(ann.cashOut(), refusal);
  assert.equal((await ann.onChain()).withdrawal, undefined);
  await playMatch(ann, ben);
  await game.balances();

  for (const player of [ann, cat]) {
    const body = JSON.stringify({
      jsonrpc: '2.0',
      id: 1,
      method: 'requestAirdrop',
      params: [player.address, 5_000_000],
    });
    await fetch(client.file.rpc[0], { method: 'POST', headers: { 'content-type': 'application/json' }, body });
    await until(async () => (await player.onChain()).lamports > 0n);
  }
  await ann.cashOut();
  await until(async () => (await ann.onChain()).tokens === 11_994_000n);
  await playMatch(cat, ben);
});

test('the store and the outbox are bounded', bounded, async (t) => {
  const { game, client, ann, ben } = await gameFor(t, { AUCTION: '500' });
  await playMatch(ann, ben);
  await game.balances();

  await t.test('signed bids', async () => {
    async function storeBids(from, count, age) {
      const created = BigInt(Math.floor(Date.now() / 1000) - age);
      const record = { ...draftOf(client, { from, nonce: 900n, created }), wish: 'bid', link: '' };
      for (let k = 0; k < count; k++) await game.outbox.set({ ...record, reference: `filler ${k}` });
    }
    await ann.auction((await ann.cups())[0]);
    const [auction] = (await ann.view()).auctions;

    await storeBids(ben.address, 100, 0);
    await assert.rejects(ben.bid(auction), /limit of 100 signed bids. Bid again/);
    await storeBids(stranger(1), 1000, 0);
    await assert.rejects(ben.bid(auction), /limit of 1000 signed bids. Bid again/);
    await playMatch(ann, ben);

    await storeBids(stranger(1), 1000, 7200);
    await until(async () => (await game.outbox.list()).every(({ wish }) => wish === 'hold'));
    await ben.bid(auction);
  });

  await t.test('matches, and debts to closed accounts', async () => {
    const many = (length, fields) => Array.from({ length }, (_, k) => ({ id: `${k}`, ...fields }));
    const match = { players: [stranger(1), stranger(2)], rounds: [], moves: ['', ''], since: Date.now() };
    const debt = { to: stranger(1), amount: '1', parked: true };

    await restartWith(game, { matches: many(200, match) });
    await assert.rejects(ann.play(), /200 matches and payouts at once. Try again/);
    await restartWith(game, { matches: [], debts: many(5000, debt) });
    await assert.rejects(ann.play(), /5000 payouts to closed accounts. The studio must/);
    await restartWith(game, { debts: many(300, debt) });
    await playMatch(ann, ben);
    await until(() => game.state().debts.length === 300);
  });

  await t.test('history, with a torn last line', async () => {
    const file = join(game.data, 'news.jsonl');
    const old = Array.from({ length: 900 }, (_, k) => `["${k}","old"]\n`).join('');
    writeFileSync(file, `${old}${readFileSync(file, 'utf8')}["torn`);
    await game.crash();

    assert.match((await afterSeat(ann)).news, /You won the match!/);
    assert.equal(readFileSync(file, 'utf8').trim().split('\n').length, 500);
  });
});

test('a slow sponsor is no reason to send SOL', bounded, async (t) => {
  const { game, ann, ben } = await gameFor(t);
  const advice = /not available right now.*Try again in a moment\.$/;

  await game.withoutSponsor(() => Promise.all([ann.play(), ben.cashOut()].map((call) => assert.rejects(call, advice))));
  await stake(ann, ben);
});

test('no bid can be taken once its cup is called unsold', bounded, async (t) => {
  const { game, client, ann, ben } = await gameFor(t, { AUCTION: '30' });
  const move = { signer: ben.signer, mint, feePayer: game.sponsor };
  await playMatch(ann, ben);
  const [amount] = await game.balances(ben.address);
  await ann.auction(await until(async () => (await ann.cups())[0]));
  await ben.bid((await ann.view()).auctions[0]);
  const [auction] = (await ann.view()).auctions;

  await client.requestWithdrawal({ ...move, amount });
  await until(async () => (await ann.view()).news === "Your Victor's Cup was not sold.");
  assert.equal((await ben.view()).news, "Victor's Cup was not sold. You pay nothing for your bid.");
  await client.cancelWithdrawal(move);
  await until(async () => (await ben.balance()).funds === amount);

  await assert.rejects(ann.sell(auction), /withdrawn/);
});

test('an auction closes only for a sale, and its buyer does not read that it was free', bounded, async (t) => {
  const NODE_OPTIONS = `--import=${new URL('behind.js', import.meta.url)}`;
  const { game, ann, ben } = await gameFor(t, { AUCTION: '15', NODE_OPTIONS });
  await playMatch(ann, ben);
  await game.balances(ann.address);
  const cup = await until(async () => (await ann.cups())[0]);

  await ann.auction(cup);
  await until(() => game.output().includes('behind:'));
  assert.equal((await ann.view()).auctions.length, 1, 'the auctions after a stale answer');

  // The seller takes the bid of an auction that it has ended, while the next one runs.
  await ben.bid((await ann.view()).auctions[0]);
  const [ended] = (await ann.view()).auctions;
  await ann.post('endAuction', { id: ended.id });
  await until(() => Date.now() > ended.ends + 1000);
  await ann.auction(cup);
  await ben.bid((await ann.view()).auctions[0]);
  await ann.sell(ended);

  await until(() => game.state().auctions.length === 0);
  assert.equal((await ben.view()).news, "You bought Victor's Cup for 0.5 TUSD.");
  assert.doesNotMatch((await ann.view()).news, /not sold/);
});
