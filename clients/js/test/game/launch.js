// A studio's launch day by docs/build/studio.md: a crowd buys while new stock is issued and the server is killed.
// SEED chooses what the players want, and when the server dies. It cannot replay the timing of the processes.
import assert from 'node:assert/strict';
import { createHash } from 'node:crypto';
import { test } from 'node:test';
import { setTimeout } from 'node:timers/promises';

import { feeOf } from '@phantom-paradox/core';

import { sentenceFor } from '../../examples/game/page/errors.js';
import { listOffers, readNodes } from '../../examples/game/page/nodes.js';
import { botOf, openGame } from './bots.js';
import { refillsOf } from './refills.js';
import { folderOf, picture, writeStock } from './shelves.js';
import { until } from './stage.js';

const setting = (name, fallback) => Number(process.env[name] || fallback);
const seed = setting('SEED', 1);
const items = setting('ITEMS', 5000);
const crowd = setting('PLAYERS', 50);
const purchases = setting('PURCHASES', 500);
const kinds = Array.from({ length: setting('KINDS', 20) }, (_, k) => `relic${k + 1}-`);

// At full size, the new stock alone takes all of the studio's nonces once.
const restocked = Math.round(items * 1.3);
const kills = 3;
const gift = 10_000_000n;

// A kind that sells out during one refill is offered by the next, and seen at the start of the one after.
// One more allows for a refill that a kill has cut short.
const maxRefillsWithout = 3;

// A sentence for players has no id, code or number of an error.
const plain = /^[A-Z][A-Za-z ,.']+\.$/;

/** Returns a number below a bound, which depends only on the seed and a label. */
const draw = (label, bound) => createHash('sha256').update(`${seed} ${label}`).digest().readUInt32BE() % bound;
const priceOf = (kind) => (kinds.indexOf(kind) + 1) / 100;
const sum = (amounts) => amounts.reduce((total, amount) => total + amount, 0n);

/** Repeats a request of the test itself, which can time out while the crowd keeps this process busy. */
const patiently = (request) => until(() => request().catch(() => false));

async function stock(game, total) {
  const count = Math.ceil(total / kinds.length);
  writeStock(game, ...kinds.map((kind) => `${kind},${count},${priceOf(kind)}`));

  const wallet = () => patiently(() => readNodes(game.config.nodes, `wallets/${game.config.studio}?limit=1`));
  const countIssued = async () => (await wallet()).issued ?? 0;
  for (let issued = await countIssued(); issued !== count * kinds.length; issued = await countIssued()) {
    await until(async () => (await countIssued()) > issued);
  }
}

/** Returns the longest absence of a kind from the shop, in the server's refills and in seconds, once a signal ends it. */
async function watchShop(game, signal) {
  const longest = { refills: 0, seconds: 0 };
  const absent = new Map();

  while (!signal.aborted) {
    const earliest = refillsOf(game);
    const { offers } = await patiently(() => listOffers(game.config.nodes, { issuer: game.config.studio, show: 'all' }));

    for (const kind of kinds) {
      const own = offers.filter(({ name }) => name.startsWith(kind));
      const newest = Math.max(0, ...own.map(({ intent }) => Number(intent.nonce)));
      const since = absent.get(kind);

      if (own.some(({ unbuyable }) => !unbuyable)) {
        absent.delete(kind);
      } else if (!since || newest > since.newest) { // A refill can sell out between two polls.
        absent.set(kind, { newest, refills: refillsOf(game), time: Date.now() });
      } else {
        longest.refills = Math.max(longest.refills, earliest - since.refills);
        longest.seconds = Math.max(longest.seconds, (Date.now() - since.time) / 1000);
      }
    }
    await setTimeout(200);
  }
  return longest;
}

/** Notes the sentence that the page shows for an error, and returns the outcome of a purchase. */
function read(error, day) {
  const sentence = sentenceFor(error);
  assert.match(sentence, plain, error.stack);
  day.sentences[sentence] = (day.sentences[sentence] ?? 0) + 1;
  return error.outcome;
}

/** Presses Buy until a player has an item of a kind, and returns its offer. */
async function buyOne(player, kind, day) {
  const failed = (error) => read(error, day);
  for (;;) {
    const offer = await until(async () => {
      const offers = await player.offers().catch(failed);
      return offers?.find((other) => other.kind === kind) ?? setTimeout(1000);
    });

    let outcome = await player.buy(offer).then(() => 'bought', failed);
    while (outcome === 'open') outcome = await player.purchases.finish().catch(failed);

    if (outcome === 'bought') {
      day.sold += 1;
      return offer.ask;
    }
  }
}

/** All players want the same kind first. */
async function shop(player, number, day) {
  const bought = [];
  for (let turn = number; turn < purchases; turn += crowd) {
    bought.push(await buyOne(player, kinds[draw(turn < crowd ? 'rush' : turn, kinds.length)], day));
  }
  return bought;
}

async function killServer(game, day) {
  const share = Math.floor(purchases / (kills + 1));
  for (let kill = 0; kill < kills; kill++) {
    while (day.sold <= kill * share + draw(`kill ${kill}`, share)) {
      const { sold } = day;
      await until(() => day.sold > sold);
    }
    await game.crash();
  }
}

/** Checks that a player owns exactly what it was told, and has paid for that once. */
async function checkWallet({ client, address }, bought) {
  await until(async () => (await client.wallet(address)).pending.length === 0);
  const { items: owned, entries } = await client.wallet(address);

  assert.deepEqual(owned.toSorted(), bought.map(({ item }) => item).sort());
  assert.equal(entries[0].balance, gift - sum(bought.map(({ amount }) => amount + feeOf(client.network, amount))));
}

test(`a launch day with SEED=${seed}`, { timeout: 3_600_000 }, async (t) => {
  const game = await openGame(t, {
    PICTURES: folderOf(t, Object.fromEntries(kinds.map((kind) => [`${kind}.png`, picture]))),
    WINDOW: process.env.WINDOW || '5s',
    GIFTS: `${crowd}`,
    NODE_OPTIONS: `--import=${new URL('refills.js', import.meta.url)}`,
  });
  const { client, studio } = game;
  const balance = async () => (await client.wallet(studio.address, { allItems: false })).entries[0].balance;

  // The gifts come from the studio's own money.
  const opening = (await balance()) + 100_000_000n;
  await client.deposit({ signer: studio, mint: 'TUSD', amount: '100' });

  const started = Date.now();
  await stock(game, items);
  const players = await Promise.all(Array.from({ length: crowd }, (_, k) => botOf(game, k + 1)));
  for (const player of players) await until(async () => (await player.offers()).length === kinds.length);

  const opened = Date.now();
  const closing = new AbortController();
  const day = { sold: 0, sentences: {} };
  const business = Promise.all([
    Promise.all(players.map((player, number) => shop(player, number, day))),
    until(() => day.sold > 0).then(() => stock(game, restocked)),
    killServer(game, day),
  ]).finally(() => {
    closing.abort();
    t.diagnostic(game.output().replace(/^(Stock: | *[\d.]+s ).*\n/gm, ''));
  });
  const [[baskets], longest] = await Promise.all([business, watchShop(game, closing.signal)]);
  t.diagnostic(JSON.stringify({ ...day, longest, stockingMs: opened - started, sellingMs: Date.now() - opened }));

  for (const [number, player] of players.entries()) await checkWallet(player, baskets[number]);
  const gifts = BigInt(crowd) * (gift + feeOf(client.network, gift));
  assert.equal(await balance(), opening - gifts + sum(baskets.flat().map(({ amount }) => amount)));
  assert.equal(new Set(baskets.flat().map(({ item }) => item)).size, purchases);

  assert.ok(longest.refills <= maxRefillsWithout, `want a kind back within ${maxRefillsWithout} refills, got ${longest.refills}`);
  await until(async () => (await players[0].offers()).length === kinds.length);
});
