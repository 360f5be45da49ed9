// Drawn lives of a person who presses "Deposit and pay", in headless Chromium, on a network with a window and on one
// without. Something goes wrong at one step, and the person later presses only what the page offers.
//   SEEDS=N FIRST=N   which lives, or SEED=N for one
//   SHOTS=DIR         keeps pictures of the button
import assert from 'node:assert/strict';
import { join } from 'node:path';
import { after, before, describe, test } from 'node:test';

import { createMemoryStore, createParadoxClient, formatRequestLink } from '@phantom-paradox/client';
import { chromium } from 'playwright-core';

import { dice } from '../../packages/client/test/lives/dice.js';
import { replayOnFailure, seeds } from '../../packages/client/test/lives/seeds.js';
import { addWallet } from '../ghost.js';
import { deadline, startNetwork } from '../network.js';

const { SHOTS, CHROMIUM = '/usr/bin/chromium' } = process.env;
const bounded = { timeout: 4 * deadline };
const until = () => ({ signal: AbortSignal.timeout(deadline) });
const maxPresses = 4;
const [price, total] = [10_000_000n, 10_010_000n];
const payButton = /^((Deposit .*|Continue) and (pay|buy)|Pay|Buy for .*)$/;

/** The mishaps by name. Each begins with the first press. Seeds take them in turn, and draw the rest. */
const mishaps = {
  async 'a reload while the deposit is on its way' (life) {
    const held = life.catchDeposit();
    await life.press();
    const transaction = await held;
    await life.reload();
    await life.press();
    await life.sees('Solana does not show your deposit');
    await life.send(transaction);
  },

  async 'the answer to the deposit is lost, and all that follow until a reload' (life) {
    const held = life.catchDeposit();
    await life.press();
    const transaction = await held;
    await life.page.route('**/api/**', (route) => route.abort());
    await life.send(transaction);
    await life.reload();
  },

  async 'a reload between deposit and payment' (life) {
    const asked = life.catchPrompt('intent');
    await life.press();
    await asked;
    await life.reload();
  },

  async 'the answer to the payment is lost, and the page is reloaded' (life) {
    await new Promise((resolve, reject) => {
      life.page.route('**/api/intents', async (route) => {
        await route.fetch();
        await route.abort();
        resolve();
      }).then(() => life.press()).catch(reject);
    });
    await life.reload();
  },

  async 'a second tab is pressed too' (life) {
    const second = await life.openTab();
    const asked = life.catchPrompt('transaction');
    await life.press();
    const answer = await asked;
    await life.press(second);
    await life.sees('A deposit is under way', second);
    answer();
  },

  async 'the offer ends while the deposit is on its way' (life) {
    const held = life.catchDeposit();
    await life.press();
    const transaction = await held;
    await life.end();
    await life.send(transaction);
    await life.page.locator('#notice-text', { hasText: /no longer open.*deposit of 10.01 TUSD went into your balance/ }).waitFor();
    await life.reload();
    await life.sees('deposit of 10.01 TUSD went into your balance');
    return { deposited: total, paid: 0n };
  },

  async 'the offer ends while the wallet asks for the deposit' (life) {
    const asked = life.catchPrompt('transaction');
    await life.press();
    const answer = await asked;
    await life.end();
    answer();
    await life.sees('Nothing was deposited');
    return { deposited: 0n, paid: 0n };
  },
};

let browser;

before(async () => {
  const args = ['--disable-gpu', '--no-first-run', '--disable-background-networking', '--no-proxy-server'];
  browser = await chromium.launch({ executablePath: CHROMIUM, timeout: deadline, args });
}, bounded);

after(() => browser?.close(), bounded);

/** One person with one order, and the means to interfere with them. */
class Life {
  #prompts = new Map();

  constructor (world, context, wallet, order) {
    Object.assign(this, { world, context, wallet, order, end: order.end });
  }

  async openTab (send) {
    const page = await this.context.newPage();
    await addWallet(page, this.wallet.file, { prompt: (kind) => this.#prompts.get(kind)?.(), send });
    await page.goto(this.order.link);
    if (this.page === undefined) await page.getByRole('button', { name: 'Ghost' }).click();
    this.page ??= page;
    await page.locator('#outside', { hasText: 'In your wallet' }).waitFor({ state: 'attached' });
    return page;
  }

  offered (page = this.page) {
    return page.locator('#checkout, #deal').getByRole('button', { name: payButton, disabled: false });
  }

  press (page) {
    return this.offered(page).click();
  }

  sees (text, page = this.page) {
    return page.getByText(text).first().waitFor();
  }

  async reload () {
    await this.page.goto('about:blank');
    await this.page.unrouteAll({ behavior: 'ignoreErrors' });
    await this.page.goto(this.order.link);
  }

  /** Resolves once the wallet asks for a signature, with the function that gives it. */
  catchPrompt (kind) {
    return new Promise((asked) => {
      this.#prompts.set(kind, () => {
        this.#prompts.delete(kind);
        return new Promise(asked);
      });
    });
  }

  /** Resolves with the request that would send the deposit. The page is told that the node has passed it on. */
  catchDeposit () {
    let move;
    this.page.route('**/api/vault/drafts?*', async (route) => {
      const response = await route.fetch();
      ({ move } = await response.json());
      await route.fulfill({ response });
    });
    return new Promise((caught) => {
      this.page.route('**/api/vault/transactions', (route) => {
        if (move !== 'deposit') return route.continue();
        caught(route.request().postData());
        return route.fulfill({ json: { signature: 'held', state: 'unseen' } });
      });
    });
  }

  async send (body) {
    const init = { method: 'POST', headers: { 'content-type': 'application/json' }, body, ...until() };
    const answer = await fetch(`${this.world.net.nodes[0]}/api/vault/transactions`, init);
    assert.ok(answer.ok, await answer.text());
  }

  /** Presses what the page offers until it shows the order as paid. */
  async follow () {
    const made = this.page.locator('[data-checkout=done]').or(this.page.locator('#deal', { hasText: 'It is yours' }));
    const isIdle = this.page.locator('body:has(#signing[hidden])');
    for (let presses = 0; presses <= maxPresses; presses++) {
      await made.or(this.offered(isIdle)).first().waitFor({ state: 'attached' });
      if (await made.count() > 0) return;
      await this.offered(isIdle).evaluateAll(([first]) => first?.click()); // It can have gone meanwhile.
    }
    assert.fail(`the page still says: ${await this.page.innerText('body')}`);
  }
}

/** Returns an order of 10 TUSD: its link, and the function that ends it. */
async function newOrder ({ net, client, shop, friend }, name, inCheckout) {
  const wallet = `${net.nodes[0]}/wallet`;
  const settled = async (sent) => client.waitFor(await sent, 'settled', until());
  if (inCheckout) {
    const request = { to: shop.address, mint: 'TUSD', amount: price, reference: name };
    const end = () => settled(client.pay({ signer: friend, to: shop.address, mint: 'TUSD', amount: price, memo: name, reference: crypto.randomUUID() }));
    return { link: formatRequestLink(client.network, wallet, request), end };
  }

  await settled(client.issue({ signer: shop, item: name }));
  const { id } = await client.ask({ signer: shop, item: name, mint: 'TUSD', amount: price, reference: crypto.randomUUID() });
  return { link: `${wallet}#buy:${id}`, end: () => settled(client.buy({ signer: friend, ask: id, mint: 'TUSD', amount: price })) };
}

async function newLife (t, world, name, { inCheckout, hasEntry, viewport }) {
  const wallet = await world.net.fundedWallet(name);
  if (hasEntry) await world.client.openEntry({ signer: wallet.signer, mint: 'TUSD' }, until());

  const context = await browser.newContext({ viewport });
  context.setDefaultTimeout(deadline);
  const life = new Life(world, context, wallet, await newOrder(world, name, inCheckout));
  t.after(async () => {
    if (!t.passed) t.diagnostic(await life.page?.innerText('body'));
    await context.close();
  });
  return life;
}

/** Returns what a wallet has outside the vault and inside it, once all that it has sent is settled and counted. */
async function books ({ client }, { address }) {
  for (const options = until(); ;) {
    const { tokens, entry } = (await client.vaultWallet(address, options)).mints[0];
    const { pending, entries } = await client.wallet(address, options);
    if (pending.length === 0 && entry?.holds === entries[0]?.balance) return { tokens, balance: entry?.holds ?? 0n };
    await new Promise((resume) => setTimeout(resume, 500)); // A node limits the reads of the chain.
  }
}

for (const flags of [[], ['--window', '2s']]) {
  describe(`a network ${flags.length > 0 ? 'with' : 'without'} a window`, () => {
    const world = {};

    before(async () => {
      world.net = await startNetwork(['--members', '1', '--observers', '0', ...flags]);
      world.client = createParadoxClient({ nodes: world.net.nodes, network: world.net.file, store: createMemoryStore() });
      for (const name of ['shop', 'friend']) {
        world[name] = (await world.net.fundedWallet(name, 500)).signer;
        await books(world, world[name]);
      }
    }, bounded);

    after(() => world.net?.stop(), bounded);

    const names = Object.keys(mishaps);
    for (const seed of seeds(1, names.length)) {
      const pick = dice(seed);
      const mishap = names[seed % names.length];
      const drawn = { inCheckout: pick(true, false) === (flags.length > 0), hasEntry: pick(true, false) };

      test(`life ${seed} deposits and pays at most once: ${mishap}, ${JSON.stringify(drawn)}`, bounded, async (t) => {
        replayOnFailure(t, seed, 'make page-lives');

        const life = await newLife(t, world, `life-${seed}`, drawn);
        const { tokens } = await books(world, life.wallet.signer);
        await life.openTab();

        const want = await mishaps[mishap](life) ?? { deposited: total, paid: total };
        if (want.paid > 0n) await life.follow();

        const now = await books(world, life.wallet.signer);
        assert.deepEqual({ deposited: tokens - now.tokens, paid: tokens - now.tokens - now.balance }, want);
      });
    }

    if (flags.length > 0) return;

    for (const inCheckout of [true, false]) {
      test(`one press of ${inCheckout ? 'the checkout' : 'Buy'} is enough for a new player`, bounded, async (t) => {
        const life = await newLife(t, world, inCheckout ? 'order-1' : 'sword-1', { inCheckout });
        const page = await life.openTab();
        const picture = async (name) => {
          for (const width of SHOTS ? [390, 1100] : []) {
            await page.setViewportSize({ width, height: 760 });
            await page.screenshot({ path: join(SHOTS, `${inCheckout ? 'checkout' : 'buy'}-${name}-${width}.png`) });
          }
        };

        await life.sees('Deposit 10.01 TUSD and');
        assert.equal(await page.locator('dd.total:visible').innerText(), '10.01 TUSD');
        await picture('open');

        const asked = life.catchPrompt('transaction');
        await life.press();
        const answer = await asked;
        await picture('signing');
        answer();

        await life.sees(inCheckout ? 'The payment is settled' : 'It is yours');
        if (!inCheckout) await page.getByRole('link', { name: 'Back to the market' }).waitFor();
        await picture('done');
      });
    }

    test('a wallet that sends by itself deposits once, although the page is reloaded meanwhile', bounded, async (t) => {
      const life = await newLife(t, world, 'sender', { inCheckout: true, hasEntry: true });
      const { tokens } = await books(world, life.wallet.signer);
      let hold;
      const held = new Promise((resolve) => { hold = resolve; });
      await life.openTab((signed) => hold(JSON.stringify({ transaction: Buffer.from(signed).toString('base64') })));

      await life.press();
      const transaction = await held;
      await life.reload();
      await life.press();
      await life.sees('Solana does not show your deposit');
      await life.send(transaction);
      await life.follow();

      assert.deepEqual(await books(world, life.wallet.signer), { tokens: tokens - total, balance: 0n });
    });

    test('a deposit that has bought tokens is not said to be in the balance', bounded, async (t) => {
      const { net, client } = world;
      const gem = net.file.mints[1].mint;
      const { signer: seller, file } = await net.fundedWallet('jeweller', 1);
      await net.paradox('wallet', 'deposit', '3', 'GEM', '--key', file, '--yes');
      while ((await client.wallet(seller.address, until())).entries.filter(({ balance }) => balance > 0n).length < 2);
      const { id } = await client.ask({ signer: seller, item: gem, quantity: '3', mint: 'TUSD', amount: price, reference: crypto.randomUUID() });

      const life = await newLife(t, world, 'gems', { inCheckout: true });
      await client.openEntry({ signer: life.wallet.signer, mint: gem }, until());
      life.order.link = `${net.nodes[0]}/wallet#buy:${id}`;
      const page = await life.openTab();
      await life.sees('Deposit 10.01 TUSD and buy');
      await new Promise((resolve, reject) => { // The node has the purchase, and the page never gets its answer.
        page.route('**/api/intents', (route) => route.fetch().then(resolve)).then(() => life.press()).catch(reject);
      });

      await life.reload();
      await page.locator('#balances', { hasText: 'GEM' }).waitFor({ state: 'attached' });
      await life.sees('It has been sold');
      assert.equal(await page.innerText('#deal-text'), 'It has been sold.');
    });

    test('Buy leads back to the site that has linked to it', bounded, async (t) => {
      const life = await newLife(t, world, 'sword-2', { inCheckout: false });
      const page = await life.openTab();
      await life.end();

      const referer = 'http://127.0.0.1:1/shop?%3Cb%3E'; // It is only named, and never asked.
      await page.goto('about:blank');
      await page.goto(life.order.link, { referer });
      assert.equal(await page.getByRole('link', { name: 'Back to 127.0.0.1:1' }).getAttribute('href'), referer);
    });

    test('an account that cannot sign intents gets no button that deposits', bounded, async (t) => {
      const life = await newLife(t, world, 'hardware', { inCheckout: true });
      await life.context.addInitScript(() => { window.ghostFeatures = ['solana:signTransaction']; });
      await life.openTab();
      await life.sees('10.01 TUSD short');
      assert.equal(await life.offered().count(), 0);
    });
  });
}
