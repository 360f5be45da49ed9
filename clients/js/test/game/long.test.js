// Plays MATCHES matches through the real server, and compares the network's books with a model.
// SEED draws the winners, the parties of auctions, and the moments at which the server is killed.
import assert from 'node:assert/strict';
import { createHash } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';

import { createParadoxClient } from '@phantom-paradox/client';

import { beat, botOf, openGame, stake } from './bots.js';
import { until } from './stage.js';

const matches = Number(process.env.MATCHES ?? 2000);
const seed = process.env.SEED ?? '1';

// The matches are played in twenty stretches, or fewer in a short run, and ten at a time.
const tables = 10;
const stretch = tables * Math.ceil(matches / 20 / tables);

// In base units, with a fee of 0.1% and a studio's share of 2.5%.
const mint = 'TUSD';
const stakeAmount = 1_000_000n;
const prize = 1_948_050n;
const feeOf = (amount) => amount / 1000n;

let draws = 0;

function draw(count) {
  return createHash('sha256').update(`${seed} ${draws++}`).digest().readUInt32BE() % count;
}

/** What each wallet should have. */
class Books {
  constructor(wallets, balances) {
    this.accounts = Object.fromEntries(
      wallets.map((wallet, k) => [wallet, { balance: balances[k], cups: 0, pots: 0 }]),
    );
  }

  pay(from, to, amount) {
    this.accounts[from].balance -= amount + feeOf(amount);
    this.accounts[to].balance += amount;
  }

  match(studio, winner, loser) {
    this.pay(winner, studio, stakeAmount);
    this.pay(loser, studio, stakeAmount);
    this.pay(studio, winner, prize);
    this.accounts[winner].pots += 1;
    this.accounts[winner].cups += 1;
  }

  sale(studio, seller, buyer, price) {
    this.pay(buyer, seller, price);
    this.accounts[seller].balance -= price / 20n; // The royalty is 5%.
    this.accounts[studio].balance += price / 20n;
    this.accounts[seller].cups -= 1;
    this.accounts[buyer].cups += 1;
  }
}

/** Returns the same as `Books.accounts`, from the network. */
async function readAccounts(game, players) {
  const { studio } = game.config;
  const [balance] = await game.balances(studio);
  const accounts = { [studio]: { balance, cups: 0, pots: 0 } };

  for (const player of players) {
    const [balance] = await game.balances(player.address);
    let pots = 0;
    for await (const { from, intent } of game.client.payments({ to: player.address })) {
      if (from === studio && intent.amount === prize) pots += 1;
    }
    accounts[player.address] = { balance, pots, cups: (await player.cups()).length };
  }
  return accounts;
}

/** Gives the players money, and has the studio offer an item that nobody buys. */
async function setUp(game, players) {
  const { client, studio: signer } = game;

  // The studio pays and offers from the server's outbox, which would otherwise refuse a key that has paid elsewhere.
  const shop = createParadoxClient({ nodes: game.config.nodes, network: game.config.network, store: game.outbox });
  await client.ensureCanPay({ signer, mint, amount: '990' });
  await Promise.all(
    players.map(async ({ address }) => {
      await client.openEntry({ signer, mint, owner: address });
      await shop.waitFor(await shop.pay({ signer, mint, to: address, amount: '49', reference: address }), 'settled');
      await shop.forget(address);
    }),
  );

  const item = await client.issue({ signer, item: 'throne' });
  await client.waitFor(item, 'settled');
  const wallets = [signer, ...players].map(({ address }) => address);
  const books = new Books(wallets, await game.balances(...wallets));

  await shop.ask({ signer, item, mint, amount: '1000', lifetime: 86_400, reference: 'throne' });
  return books;
}

/** Plays one match at each table. `killAt` names the moment at which the server is killed, if any. */
async function playRound(game, players, books, killAt) {
  const staking = stake(...players);
  if (killAt === 'stakes') {
    await until(() => game.state().matches.length > 0);
    await game.crash();
  }

  const pairs = {};
  for (const [k, { turn }] of (await staking).entries()) {
    (pairs[turn] ??= []).push(players[k]);
  }

  const playing = Object.values(pairs).map((pair) => {
    const poor = pair.find(({ address }) => books.accounts[address].balance < 10n * stakeAmount);
    const winner = poor ?? pair[draw(2)];
    const loser = pair.find((player) => player !== winner);
    books.match(game.config.studio, winner.address, loser.address);
    return beat(winner, loser);
  });
  if (killAt === 'moves') {
    await Promise.race(playing);
    await game.crash();
  }
  await Promise.all(playing);

  if (killAt === 'pots' || killAt === 'cups') {
    const prefix = killAt === 'pots' ? 'pot' : 'cup';
    const isSigned = ({ reference, sig }) => reference.startsWith(prefix) && sig;
    await until(async () => game.state().debts.length === 0 || (await game.outbox.list()).some(isSigned));
    await game.crash();
  }
}

/** Auctions a cup to the better of two bidders, and returns a function that closes the sale. */
async function openAuction(players, books) {
  const owners = players.filter(({ address }) => books.accounts[address].cups > 0);
  const seller = owners[draw(owners.length)];
  const others = players.filter((player) => player !== seller);
  const [outbid, buyer] = others.slice(draw(others.length - 1));
  const auction = async () => (await seller.view()).auctions[0];

  await seller.auction(await until(async () => (await seller.cups())[0]));
  await outbid.bid(await auction());
  await buyer.bid(await auction());

  return async () => {
    const { ends } = await auction();
    await until(() => Date.now() > ends);
    await seller.sell(await auction());
    await until(async () => !(await auction()));
    books.sale(seller.config.studio, seller.address, buyer.address, 1_000_000n);
  };
}

/** Plays some matches with an auction and a kill, and returns the server's requests and bytes. */
async function playStretch(game, players, books, isCompared) {
  const readMeter = () => JSON.parse(readFileSync(join(game.data, 'meter.json'), 'utf8'));
  const before = readMeter();
  const rounds = stretch / tables;
  const killRound = draw(rounds);
  const moment = ['stakes', 'moves', 'pots', 'cups'][draw(4)];

  let closeAuction;
  for (let round = 0; round < rounds; round++) {
    await playRound(game, players, books, round === killRound ? moment : undefined);
    closeAuction ??= await openAuction(players, books);

    // Each save writes the unsettled pots, whose number would depend on the machine's speed.
    if (isCompared) await until(() => game.state().debts.length === 0);
  }
  await closeAuction();
  await until(() => game.state().debts.length === 0);

  const after = readMeter();
  return { requests: after.requests - before.requests, bytes: after.bytes - before.bytes };
}

test(`${matches} matches pay each pot once, and the last cost no more than twice the first`, async (t) => {
  const settings = {
    WINDOW: '3s',
    AUCTION: '40',
    TURN: '600',
    STUDIO_SHARE_BPS: '250',
    NODE_OPTIONS: `--import=${new URL('meter.js', import.meta.url)}`,
  };
  const game = await openGame(t, settings);
  const players = await Promise.all(Array.from({ length: 2 * tables }, (_, k) => botOf(game, k + 1)));
  const books = await setUp(game, players);

  const costs = [];
  while (costs.length * stretch < matches) {
    const isFirstOrLast = costs.length === 0 || (costs.length + 1) * stretch >= matches;
    costs.push(await playStretch(game, players, books, isFirstOrLast));
    console.log(`seed ${seed}, ${costs.length * stretch} matches:`, costs.at(-1));
  }

  const offers = await game.client.asks({ from: game.config.studio });
  assert.equal(offers.length, 1, 'the unsold offer');
  await game.client.cancel({ signer: game.studio, intent: offers[0].id });

  assert.deepEqual(await readAccounts(game, players), books.accounts);
  assert.deepEqual(new Set(players.flatMap(({ steps }) => steps)), new Set(['openSession']), 'no renewal waits');
  const isDoubtful = (reference) => game.state().doubtful.some(({ id }) => reference.endsWith(id));
  const mayStay = ({ wish, reference }) => ['bid', 'hold', 'upkeep'].includes(wish) || reference === 'throne' || isDoubtful(reference);
  await until(async () => (await game.outbox.list()).every(mayStay));

  for (const measure of ['requests', 'bytes']) {
    const first = costs[0][measure];
    const last = costs.at(-1)[measure];
    assert.ok(last > 0 && last <= 2 * first, `want at most ${2 * first} ${measure}, got ${last}`);
  }
});
