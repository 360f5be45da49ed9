// The references of the wallet page's forms, and the addresses in its links, in headless Chromium.
import assert from 'node:assert/strict';
import { readFile } from 'node:fs/promises';
import { after, before, test } from 'node:test';

import { createMemoryStore, createParadoxClient } from '@phantom-paradox/client';
import { chromium } from 'playwright-core';

import { addWallet } from './ghost.js';
import { deadline, startNetwork } from './network.js';

const { CHROMIUM = '/usr/bin/chromium' } = process.env;
const bounded = { timeout: 2 * deadline };
const until = () => ({ signal: AbortSignal.timeout(deadline) });
const accessKey = 'k3y-of-the-shop';

let net, client, browser, payer, shop;

before(async () => {
  net = await startNetwork(['--members', '1', '--observers', '0']);
  client = createParadoxClient({ nodes: net.nodes, network: net.file, store: createMemoryStore() });
  payer = await counted('payer');
  const { signer } = await counted('shop');
  shop = signer.address;
  await client.waitFor(await client.issue({ signer, item: 'vase' }), 'settled', until());
  const args = ['--disable-gpu', '--no-first-run', '--disable-background-networking', '--no-proxy-server'];
  browser = await chromium.launch({ executablePath: CHROMIUM, timeout: deadline, args });
}, bounded);

after(async () => {
  await browser?.close();
  await net?.stop();
}, bounded);

async function counted (name, amount = 100) {
  const wallet = await net.fundedWallet(name, amount);
  while ((await client.wallet(wallet.signer.address, until())).entries.length === 0);
  return wallet;
}

/** Opens the page in a browser of its own. `prepare` runs before it loads, and `prompts` counts the signatures. */
async function open (t, { address = `${net.nodes[0]}/wallet`, wallet = payer, prepare } = {}) {
  const page = await browser.newPage();
  const errors = [];
  page.setDefaultTimeout(deadline / 2);
  page.on('pageerror', (error) => errors.push(String(error)));
  t.after(async () => {
    if (!t.passed) t.diagnostic(await page.innerText('body'));
    await page.unrouteAll({ behavior: 'ignoreErrors' });
    await page.close();
    assert.deepEqual(errors, []);
  });

  page.prompts = 0;
  await addWallet(page, wallet.file, { prompt: () => { page.prompts++; } });
  await prepare?.(page);
  await page.goto(address);
  await press(page, 'Ghost');
  return page;
}

const press = (place, name) => place.getByRole('button', { name, exact: true }).click();
const sees = (page, selector, hasText) => page.locator(selector, { hasText }).first().waitFor();
const isEmptied = (page, form) => page.waitForFunction((id) => document.forms[id].amount.value === '', form);

async function fill (page, memo, amount = '1') {
  for (const [name, value] of Object.entries({ to: shop, amount, memo })) await page.fill(`#pay [name=${name}]`, value);
}

/** Presses a button, and loses the 'request' or the 'answer', and all that follows until the page has given up. */
async function pressInTunnel (page, name, loses) {
  let isCut = false;
  const cut = async (route) => {
    const submits = !isCut && route.request().method() === 'POST';
    isCut ||= submits;
    if (submits && loses === 'answer') await route.fetch();
    await (isCut ? route.abort() : route.continue());
  };

  await page.route('**/api/**', cut);
  await press(page, name);
  await sees(page, '#notice-text', 'Press the button again');
  await page.unroute('**/api/**', cut);
}

/** Checks how often a memo was paid, once a later payment has settled behind all that the page has sent. */
async function assertPaid (memo, want, { signer } = payer) {
  const last = { signer, to: shop, mint: 'TUSD', amount: 1n, reference: crypto.randomUUID() };
  await client.waitFor(await client.pay(last), 'settled', until());

  const got = [];
  for await (const { id } of client.payments({ to: shop, memo })) got.push(id);
  assert.equal(got.length, want, `the payments of "${memo}"`);
}

test('a double click pays once, and a form that is filled in anew pays again', bounded, async (t) => {
  const page = await open(t);
  for (const want of [1, 2]) {
    await fill(page, 'coffee');
    await page.dblclick('#pay > button');
    await isEmptied(page, 'pay');
    await assertPaid('coffee', want);
  }
  assert.equal(page.prompts, 2, 'signatures');
});

for (const reloads of [false, true]) {
  test(`an unchanged form pays nothing after its payment has settled unseen (reload: ${reloads})`, bounded, async (t) => {
    const memo = `rent ${reloads}`;
    const wallet = await counted(memo, 10); // The payment leaves too little for another.
    const page = await open(t, { wallet });
    await fill(page, memo, '6');
    await pressInTunnel(page, 'Pay', 'answer');
    if (reloads) await page.reload();
    await sees(page, '#intents li', 'It is settled');

    await press(page, 'Pay');
    await sees(page, '#notice-text', 'you have paid only once');
    await isEmptied(page, 'pay');
    await assertPaid(memo, 1, wallet);
    assert.equal(page.prompts, 1, 'signatures');
  });
}

test('a payment in doubt is announced if the history shows it before the outbox asks again', bounded, async (t) => {
  const page = await open(t);
  await fill(page, 'late');
  const posted = page.waitForRequest((request) => request.method() === 'POST');
  await pressInTunnel(page, 'Pay', 'request');

  // The outbox hears that no node has the payment, and pauses. The page is then cut off until it has settled.
  await page.waitForResponse('**/api/intents/*');
  await page.route('**/api/**', (route) => route.abort());
  const { results } = await (await page.request.fetch(await posted, { failOnStatusCode: true })).json();
  await client.waitFor(results[0].id, 'settled', until());
  await page.unroute('**/api/**');

  await sees(page, '#intents li', /late.*settled/);
  assert.equal(await page.locator('#notice').isVisible(), false, 'the notice that its fate is unknown');
  await sees(page, '#result', 'Paid 1 TUSD');
  await sees(page, '#intents li', /late.*It is settled/);
});

test('a form that is filled in anew after a lost answer is a second payment', bounded, async (t) => {
  const page = await open(t);
  await fill(page, 'tip');
  await pressInTunnel(page, 'Pay', 'answer');

  await fill(page, 'tip', '');
  assert.doesNotMatch(await page.innerText('.dock'), /Press the button again/);
  await fill(page, 'tip');
  await press(page, 'Pay');
  await isEmptied(page, 'pay');
  await assertPaid('tip', 2);
});

test('an unchanged form pays nothing from another account, or once the storage has deleted its record', bounded, async (t) => {
  const page = await open(t);
  await fill(page, 'lease');
  await pressInTunnel(page, 'Pay', 'answer');
  await sees(page, '#intents li', /lease.*It is settled/);

  await press(page, 'Disconnect');
  await page.getByRole('button', { name: 'Practice wallet' }).click();
  await press(page, 'Get test money');
  await sees(page, '#balances .big', /^1,000$/);
  await press(page, 'Pay');
  await sees(page, '#notice-text', 'Another account has signed this already');

  const known = await page.evaluate(() => Object.keys(localStorage).filter((name) => name.includes(':outbox:')).map((name) => {
    const record = JSON.parse(localStorage.getItem(name));
    localStorage.removeItem(name);
    return record.known;
  }));
  assert.deepEqual(known, [true], 'a settled payment must not stay open, or the storage could never delete it');
  await press(page, 'Pay');
  await sees(page, '#notice-text', 'has deleted its record');
  await assertPaid('lease', 1);
});

test('a refused payment is not shown as open, and no reload sends it', bounded, async (t) => {
  const page = await open(t);
  const results = [{ id: null, code: 'no_entry', field: '', detail: 'not now' }];
  await page.route('**/api/intents', (route) => route.fulfill({ status: 422, json: { results } }));
  await fill(page, 'refused');
  await press(page, 'Pay');
  await sees(page, '#notice-text', 'has no account');

  await page.unrouteAll();
  await page.reload();
  await sees(page, '#balances .big');
  await assertPaid('refused', 0);
  assert.equal(await page.locator('#unsent li').count(), 0, 'open records');

  await press(page, 'Pay');
  await isEmptied(page, 'pay');
  await assertPaid('refused', 1);
});

test('an unchanged form makes one offer through a lost answer and a reload', bounded, async (t) => {
  const { signer } = payer;
  const item = `${signer.address}/lamp`;
  await client.waitFor(await client.issue({ signer, item }), 'settled', until());
  const page = await open(t);
  await page.click('#tab-market');
  await page.selectOption('#sell [name=item]', item);
  await page.fill('#sell [name=amount]', '3');
  await pressInTunnel(page, 'Offer', 'answer');

  await page.reload();
  await page.click('#tab-market');
  await page.waitForFunction((want) => document.forms.sell.elements.namedItem('item').value === want, item);
  await press(page, 'Offer');
  await isEmptied(page, 'sell');
  assert.deepEqual([(await client.asks({ item })).length, page.prompts], [1, 1], 'offers and signatures');
});

/**
 * Opens the page with an uncertain payment as release 0.10.0 has stored it, and has an equal one refused. That page
 * stored a payment as `named` once the person had pressed its button again.
 */
async function openAfterUpgrade (t, memo, loses, named) {
  const page = await open(t);
  await fill(page, memo);
  await page.evaluate(() => Object.defineProperty(document, 'hidden', { value: true })); // A hidden tab does not poll.
  await pressInTunnel(page, 'Pay', loses);
  await page.evaluate((marks) => {
    const name = Object.keys(localStorage).find((key) => key.includes(':outbox:'));
    const { wish, id, text, sig } = JSON.parse(localStorage.getItem(name));
    const reference = 'c0ffee00'.repeat(4);
    localStorage.removeItem(name);
    localStorage.setItem(`paradox:outbox:${reference}`, JSON.stringify({ reference, wish, id, text, sig, ...marks }));
    sessionStorage.clear();
  }, { named, known: false, cited: true });

  await page.reload();
  await (loses === 'answer' ? sees(page, '#intents li', new RegExp(`${memo}.*It is settled`)) : sees(page, '#unsent li', memo));
  await fill(page, memo);
  await press(page, 'Pay');
  await sees(page, '#entry-text', 'You have signed an equal payment before');
  assert.equal(page.prompts, 1, 'signatures');
  return page;
}

for (const [loses, named, buttons, want] of [
  ['request', false, ['Continue it'], 1],
  ['request', true, ['Send again', 'Pay'], 1],
  ['answer', true, ['Continue it'], 1],
  ['answer', false, ['Forget it', 'Pay'], 2],
]) {
  test(`a payment of 0.10.0 whose ${loses} was lost refuses an equal one; then ${buttons.join(' and ')}`, bounded, async (t) => {
    const memo = `${loses} ${buttons[0]}`;
    const page = await openAfterUpgrade(t, memo, loses, named);
    for (const name of buttons) {
      await press(page, name);
      if (name !== buttons.at(-1)) await sees(page, '#result', /Paid|forgotten/);
    }
    await isEmptied(page, 'pay');
    await assertPaid(memo, want);
  });
}

/** Serves the node at a URL that has the key in its path. `join` is what its operator has set. */
const behindKey = (join) => (page) => page.route(`**/${accessKey}/**`, async (route) => {
  const url = route.request().url().replace(`/${accessKey}`, '');
  const response = await route.fetch({ url });
  await route.fulfill({ response, ...(url.endsWith('/api/status') && { json: { ...await response.json(), join } }) });
});

async function assertNoKey (page) {
  const shown = await page.locator('body').evaluate((body) => body.innerHTML);
  assert.ok(!shown.includes(accessKey), `got ${new RegExp(`.{0,80}${accessKey}.{0,40}`).exec(shown)}, want no key`);
}

for (const wallet of [undefined, 'https://pay.example/wallet']) {
  test(`a page under a path puts that path into no link (join.wallet: ${wallet})`, bounded, async (t) => {
    const page = await open(t, { address: `${net.nodes[0]}/${accessKey}/wallet`, prepare: behindKey({ wallet }) });
    await page.click('#tab-request');
    await page.fill('#request [name=amount]', '2');
    await press(page, 'Make a request');
    await (wallet ? sees(page, '#link', `${wallet}#pay:`) : sees(page, '#notice-text', 'join.wallet'));
    await assertNoKey(page);

    await page.evaluate((item) => { location.hash = `#item:${item}`; }, `${shop}/vase`);
    await page.fill('#bid [name=amount]', '2');
    await press(page, 'Sign the bid');
    if (wallet === undefined) {
      await sees(page, '#notice-text', 'join.wallet');
      assert.equal(page.prompts, 0, 'signatures');
      return;
    }

    const [download] = await Promise.all([page.waitForEvent('download'), press(page, 'Save file')]);
    assert.match(await readFile(await download.path(), 'utf8'), /^https:\/\/pay\.example\/wallet#bid:/);
  });
}

test("a copy of the page has its node's key in no link and no error", bounded, async (t) => {
  const node = `${net.nodes[0]}/${accessKey}`;
  const prepare = async (page) => {
    await behindKey()(page);
    await page.route(`${net.nodes[0]}/wallet`, async (route) => {
      const html = await (await route.fetch()).text();
      await route.fulfill({ contentType: 'text/html', body: html.replace('"nodes" content=""', `"nodes" content="${node}"`) });
    });
  };
  const page = await open(t, { prepare });
  await fill(page, 'copy');
  await press(page, 'Pay');
  await sees(page, '#intents li', /copy.*It is settled/);
  await assertNoKey(page);

  await page.route('**/api/user/nonce*', (route) => route.fulfill({ json: { next: 'nonsense' } }));
  await fill(page, 'copy');
  await press(page, 'Pay');
  await sees(page, '#notice-text', /./);
  await assertNoKey(page);
});
