// The game's fee is paid once per change of owner, and only in the amount that the player has seen.
import assert from 'node:assert/strict';
import { mkdirSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';

import { createParadoxClient } from '@phantom-paradox/client';
import { readKeypairFile } from '@phantom-paradox/client/node';

import { deadline } from '../network.js';
import { beat, botOf, openGame, playMatch, stake } from './bots.js';
import { until } from './stage.js';

const bounded = { timeout: 5 * deadline };
const mint = 'TUSD';

/** One cup that two players sell to each other. */
class Trade {
  #counted = new Set();

  constructor(game, owner, other) {
    Object.assign(this, { game, owner, other, item: `${game.config.studio}/cup-1` });
  }

  async sell(amount) {
    const { owner, other, item } = this;
    const ask = await owner.client.ask({ signer: owner.signer, item, mint, amount, reference: crypto.randomUUID() });
    await other.client.waitFor(await other.client.buy({ signer: other.signer, ask }), 'settled');
    Object.assign(this, { owner: other, other: owner });
  }

  /** Sells the cup, and returns the fee that its new owner sees. */
  async resell(amount) {
    await this.sell(amount);
    await until(async () => (await this.quote()).state !== 'notOwned');

    const due = await this.quote();
    assert.equal(due.state, 'due');
    return due;
  }

  quote() {
    return this.owner.quote(this.item);
  }

  press(due) {
    return this.owner.post('useCup', { item: this.item, ...due });
  }

  /** Asserts the fees that have settled since the last call, and the state of the cup. */
  async expect(amounts, state) {
    const { game } = this;
    await until(() => game.state().fees.every((fee) => fee.doubtful));
    await game.balances(this.owner.address, this.other.address);

    const got = [];
    for await (const { id, intent } of game.client.payments({ to: game.config.studio })) {
      if (intent.memo === 'fee for cup-1' && !this.#counted.has(id)) got.push(intent.amount);
      this.#counted.add(id);
    }
    assert.deepEqual({ amounts: got, state: (await this.quote()).state }, { amounts, state });
  }

  /** Plays a match, and returns the cups that the owner and the other player have brought. */
  async cupsAtTable() {
    await stake(this.owner, this.other);
    await until(async () => (await this.owner.view()).match.cups[0] !== null);

    const { cups } = (await this.owner.view()).match;
    await beat(this.owner, this.other);
    return cups;
  }

  /**
   * Stores a fee as the server does after a press, and takes some steps before its next start. They get the wish of that fee, and the config for a client of the
   * server's outbox.
   */
  async afterKill({ amount, since }, steps) {
    const { game, item, owner } = this;
    const fee = { id: `fee ${since}`, wallet: owner.address, item, height: since, since, amount };
    const signer = await readKeypairFile(join(game.data, 'session.json'));
    const parties = { signer, from: owner.address, to: game.config.studio };
    const wish = { ...parties, mint, amount: BigInt(amount), memo: 'fee for cup-1', reference: fee.id };

    await game.withoutServer(async () => {
      writeFileSync(join(game.data, 'game.json'), JSON.stringify({ ...game.state(), fees: [fee] }));
      await steps(wish, { nodes: game.config.nodes, network: game.config.network, store: game.outbox });
    });
  }
}

test("the game's fee", bounded, async (t) => {
  const game = await openGame(t, { WINDOW: '1s', LIMIT: '50', NODE_OPTIONS: `--import=${new URL('forgetful.js', import.meta.url)}` });
  const trade = new Trade(game, await botOf(game, 1), await botOf(game, 2));
  const { item } = trade;
  const alterOwners = (change) => writeFileSync(join(game.data, 'owners.json'), JSON.stringify(change));
  const pruned = { id: null, from: null, mint: null, price: null };
  const dropPermits = () => {
    rmSync(join(game.data, 'permits'), { recursive: true });
    mkdirSync(join(game.data, 'permits'));
  };
  await playMatch(trade.owner, trade.other);
  await game.balances();

  await t.test('the first owner pays nothing, whether only the server or only the node remembers the issue', async () => {
    alterOwners(pruned);
    await trade.expect([], 'usable');

    alterOwners({});
    dropPermits();
    await trade.press({ amount: '100000' });
    await trade.expect([], 'inUse');
  });

  await t.test("nobody pays for another's cup, or for a copy", async () => {
    await assert.rejects(trade.other.post('useCup', { item }), /not yours/);
    for (const wrong of [`${trade.other.address}/cup-1`, `${item}/../cup-2`, 7, undefined]) {
      await assert.rejects(trade.other.post('useCup', { item: wrong }), /not one of this game's cups/);
    }
  });

  await t.test('a buyer pays the share that the button has named, once for many clicks', async () => {
    const due = await trade.resell('4');
    for (const seen of [{}, { ...due, amount: '100000' }, { ...due, amount: '300000' }, { ...due, since: due.since - 1 }]) {
      await assert.rejects(trade.press(seen), /fee has changed/);
    }

    await Promise.all(Array.from({ length: 8 }, () => trade.press(due)));
    await trade.expect([200_000n], 'inUse');
    await game.crash();
    await trade.press(due);
    await trade.expect([], 'inUse');
    assert.deepEqual(await trade.cupsAtTable(), [item, '']);
  });

  await t.test('a cup that is bought back costs the fee again, and at least the least one', async () => {
    const due = await trade.resell('1');
    assert.deepEqual(await trade.cupsAtTable(), ['', '']);
    await trade.press(due);
    await game.crash();
    await trade.expect([100_000n], 'inUse');
  });

  await t.test('an unknown price costs the least fee, and no more once it is known', async () => {
    await trade.resell('3');
    dropPermits();
    for (const change of [pruned, { mint: game.config.studio }]) {
      alterOwners(change);
      assert.equal((await trade.quote()).amount, '100000', JSON.stringify(change));
    }
    await trade.press(await trade.quote());
    await trade.expect([100_000n], 'inUse');

    alterOwners({});
    await trade.expect([], 'inUse');
  });

  await t.test('a purchase that a node invents costs no second fee', async (step) => {
    step.after(() => alterOwners({}));
    const { owner } = trade;
    const issued = await game.client.issue({ signer: trade.other.signer, item: 'cup-1' });
    await game.client.waitFor(issued, 'settled');
    const ask = await game.client.ask({ signer: trade.other.signer, item: issued, mint, amount: 1n, reference: crypto.randomUUID() });
    const { id, accepted } = await owner.client.waitFor(await owner.client.buy({ signer: owner.signer, ask }), 'settled');

    for (const lie of [{}, pruned, { id }, { id: issued.id }]) {
      alterOwners({ ...lie, height: Number(accepted.height) });
      assert.deepEqual(await trade.quote(), { state: 'inUse' }, JSON.stringify(lie));
    }
  });

  await t.test('a fee that was paid and not recorded is not paid again, also if the node had named too low a height', async () => {
    await trade.afterKill({ ...(await trade.resell('3')), since: 0 }, async (wish, config) => {
      assert.equal((await createParadoxClient(config).charge(wish)).paid, true);
    });
    await trade.expect([150_000n], 'inUse');
  });

  async function expireUnsent(wish, config) {
    const stop = new AbortController();
    const cut = (url, init) => (init?.method === 'POST' ? Promise.reject(stop.abort()) : fetch(url, init));
    await assert.rejects(createParadoxClient({ ...config, fetch: cut }).charge({ ...wish, lifetime: 5 }, stop));

    // The server's own wish has the default lifetime, which is too long to wait for.
    const record = await game.outbox.get(`${wish.from}: ${wish.reference}`);
    assert.ok(record.sig, 'want a signed fee, got none');
    await game.outbox.set({ ...record, wish: record.wish.replace('["lifetime",5],', '') });

    const expiry = Date.now() + 6000;
    await until(() => Date.now() > expiry);
  }

  await t.test('a fee that has expired unsent is paid once', async () => {
    await trade.afterKill(await trade.resell('1'), expireUnsent);
    await trade.expect([100_000n], 'inUse');
  });

  await t.test('a signed fee counts as paid once the nodes have deleted the heights that would show it', async () => {
    const due = await trade.resell('1');
    writeFileSync(join(game.data, 'pruned'), '');
    await trade.afterKill(due, expireUnsent);
    await trade.expect([], 'inUse').finally(() => rmSync(join(game.data, 'pruned')));
  });

  await t.test('no fee is signed for a cup that was sold while the server was down', async () => {
    await trade.afterKill(await trade.resell('1'), () => trade.sell('1'));
    await trade.expect([], 'due');
  });

  await t.test('a fee without a session keeps its reference for the next try, however many others wait', async () => {
    const { client, signer, address } = trade.owner;
    await client.revokeSession({ signer, key: game.config.key });
    await until(async () => (await client.sessions(address)).length === 0);
    dropPermits();
    alterOwners(pruned);
    await trade.press(await trade.quote());
    await trade.expect([], 'due');
    alterOwners({});
    assert.equal(game.state().fees.length, 1, 'the doubtful fees');

    const [fee] = game.state().fees;
    const others = Array.from({ length: 200 }, (_, k) => ({ ...fee, id: `other ${k}`, item: `${item}-${k}` }));
    const fees = [{ ...fee, height: 0, doubtful: false }, ...others]; // The node has also understated the height.
    await game.withoutServer(async () => writeFileSync(join(game.data, 'game.json'), JSON.stringify({ ...game.state(), fees })));
    await until(() => game.state().fees.length === others.length);
    await game.crash();

    const due = await trade.quote();
    assert.equal(due.key, fee.key);
    assert.ok(await game.outbox.get(`${address}: ${fee.id}`), 'want the signed fee in the outbox, got none');
    await trade.owner.payFee(item, due);
    await trade.expect([100_000n], 'inUse');
    await until(async () => !(await game.outbox.get(`${address}: ${fee.id}`)));
    assert.deepEqual(game.state().fees, others);
  });

  await t.test('a fee that the player cannot afford waits for another press', async () => {
    const due = await trade.resell((await trade.other.balance()).funds - 50_000n);
    await trade.press(due);
    await trade.expect([], 'due');
    assert.match((await trade.owner.view()).news, /No fee was taken.*cannot afford/);
  });
});

test('the shelf offers each cup once, with a picture and the terms, and its buyer pays no fee', bounded, async (t) => {
  const game = await openGame(t, { WINDOW: '1s', SHELF: '2', GAME_FEE_BPS: '250', LEAST_GAME_FEE: '0.3' });
  const ann = await botOf(game, 1);
  const offered = () => game.client.asks({ from: game.config.studio });
  await game.crash();
  await until(async () => (await offered()).length === 14);
  await game.crash();

  const offers = await ann.offers();
  const query = offers.map(({ ask }) => `item=${ask.item}`).join('&');
  const readCards = async () => (await (await fetch(`${game.config.nodes[0]}/api/cards?${query}`)).json()).cards.map(({ card }) => card);
  await until(async () => (await readCards())[0]);

  const cards = await readCards();
  assert.equal(new Set(cards.map(({ picture }) => picture)).size, 7);
  for (const { terms } of cards) assert.match(terms, /game's fee.*2\.5% of the price, and at least 0\.3 TUSD/);

  const { item } = offers.at(-1).ask;
  await ann.buy(offers.at(-1));
  await until(async () => (await ann.quote(item)).state !== 'notOwned');
  assert.deepEqual(await ann.quote(item), { state: 'usable' });
  assert.equal((await offered()).length, 13);
});
