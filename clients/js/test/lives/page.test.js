// Drawn lives of a person at the wallet page, in headless Chromium and on a real network. The connection breaks during
// a payment, and the person later presses only what the page offers.
//   SEEDS=N FIRST=N   which lives, or SEED=N for one
import assert from 'node:assert/strict';
import { after, before, test } from 'node:test';

import { createMemoryStore, createParadoxClient, formatRequestLink } from '@phantom-paradox/client';
import { chromium } from 'playwright-core';

import { dice } from '../../packages/client/test/lives/dice.js';
import { replayOnFailure, seeds } from '../../packages/client/test/lives/seeds.js';
import { addWallet } from '../ghost.js';
import { deadline, startNetwork } from '../network.js';

const { CHROMIUM = '/usr/bin/chromium' } = process.env;
const bounded = { timeout: 4 * deadline };
const until = () => ({ signal: AbortSignal.timeout(deadline) });
// The page's payments live for so many seconds here, in place of half an hour.
const lifetime = 25;
const maxPresses = 4;
// The twelve lives from here on include orders that the phone and a friend pay.
const firstSeed = 14;

let net, phone, browser, shop;

before(async () => {
  net = await startNetwork(['--members', '1', '--observers', '0']);
  phone = createParadoxClient({ nodes: net.nodes, network: net.file, store: createMemoryStore() });
  shop = await counted('shop');
  const args = ['--disable-gpu', '--no-first-run', '--disable-background-networking', '--no-proxy-server'];
  browser = await chromium.launch({ executablePath: CHROMIUM, timeout: deadline, args });
}, bounded);

after(async () => {
  await browser?.close();
  await net?.stop();
}, bounded);

async function counted (name) {
  const wallet = await net.fundedWallet(name, 20);
  while ((await phone.wallet(wallet.signer.address, until())).entries.length === 0);
  return wallet;
}

/** Runs in the page, and catches its client as that is frozen. */
function shortenPayments (seconds) {
  const { freeze } = Object;
  const shortened = (client) => ({ ...client, pay: (wish, options) => client.pay({ ...wish, lifetime: seconds }, options) });
  Object.freeze = (value) => freeze(value?.pay && value.resume ? shortened(value) : value);
}

/** Presses Pay, and loses the submission or its answer, and all that follows. */
async function payInTunnel (page, order, { inCheckout, loses }) {
  const wallet = `${net.nodes[0]}/wallet`;
  await page.goto(inCheckout ? formatRequestLink(phone.network, wallet, { ...order, reference: order.memo }) : wallet);
  await page.getByRole('button', { name: 'Ghost' }).click();
  for (const name of inCheckout ? [] : ['to', 'amount', 'memo']) await page.locator(`#pay [name=${name}]`).fill(order[name]);

  let isCut = false;
  await page.route('**/api/**', async (route) => {
    const submits = !isCut && route.request().method() === 'POST';
    isCut ||= submits;
    if (submits && loses === 'answer') await route.fetch();
    await (isCut ? route.abort() : route.continue());
  });
  await page.getByRole('button', { name: 'Pay', exact: true }).click();
  await page.locator('#notice-text', { hasText: 'Press the button again' }).waitFor();
}

/** Presses what the page offers until it shows the payment as made. */
async function followPage (page, memo) {
  const made = page.locator('#intents li', { hasText: memo }).filter({ hasText: 'It is settled' }).or(page.locator('[data-checkout=done]'));
  for (let presses = 0; presses <= maxPresses; presses++) {
    // An open request shows Pay only once it is checked, and opening it again does nothing.
    const name = await page.evaluate(() => location.hash) ? /^(Send again|Pay)$/ : /^(Send again|Open the request)$/;
    const offered = page.locator('#unsent, #checkout').getByRole('button', { name, disabled: false });
    await made.or(offered).first().waitFor({ state: 'attached' });
    if (await made.count() > 0) return;
    await offered.evaluateAll(([first]) => first?.click()); // It can have gone meanwhile.
  }
  assert.fail(`the page still says: ${await page.innerText('main')}`);
}

for (const seed of seeds(firstSeed, 12)) {
  const pick = dice(seed);
  const inCheckout = pick(true, false);
  const loses = pick('request', 'request', 'answer');
  const orders = inCheckout && loses === 'request' ? ['the phone pays the order', 'a friend pays the order'] : [];
  const life = { inCheckout, loses, meanwhile: pick('nothing', 'the phone pays for lunch', ...orders), expires: pick(true, false) };

  test(`life ${seed} pays once: ${JSON.stringify(life)}`, bounded, async (t) => {
    replayOnFailure(t, seed, 'make page-lives');

    const anna = await counted(`anna ${seed}`);
    const order = { to: shop.signer.address, mint: 'TUSD', amount: '7.25', memo: `order ${seed}` };
    const { signer } = life.meanwhile.includes('friend') ? await counted(`friend ${seed}`) : anna;
    const page = await browser.newPage();
    t.after(() => page.close());
    page.setDefaultTimeout(deadline);
    await addWallet(page, anna.file);
    await page.addInitScript(shortenPayments, lifetime);

    await payInTunnel(page, order, life);
    const expiry = Date.now() + 1000 * lifetime;
    const isPaid = orders.includes(life.meanwhile);
    if (life.meanwhile !== 'nothing') {
      await phone.waitFor(await phone.pay({ ...order, signer, ...(!isPaid && { memo: 'lunch' }), reference: crypto.randomUUID() }), 'settled', until());
    }
    if (life.expires) await page.waitForFunction((time) => Date.now() > time, expiry, { polling: 1000 });

    const address = isPaid ? page.url() : `${net.nodes[0]}/wallet`;
    await page.goto('about:blank');
    await page.unroute('**/api/**');
    await page.goto(address);
    await followPage(page, order.memo);

    // A later payment of the wallet settles after all that the page has sent.
    await phone.waitFor(await phone.pay({ ...order, signer: anna.signer, amount: '1', memo: 'last', reference: crypto.randomUUID() }), 'settled', until());
    const payments = [];
    for await (const { id } of phone.payments(order)) payments.push(id);
    assert.equal(payments.length, 1, 'the payments of the order');
  });
}
