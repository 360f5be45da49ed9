// The wallet page and the checkout say only what they know, in headless Chromium.
//   SHOTS=DIR   keeps pictures of them
import assert from 'node:assert/strict';
import { join } from 'node:path';
import { after, before, describe, test } from 'node:test';

import { createMemoryStore, createParadoxClient, formatRequestLink } from '@phantom-paradox/client';
import { createKeypairSigner } from '@phantom-paradox/core';
import { chromium } from 'playwright-core';

import { keyBytes, utf8Bytes } from '../packages/core/dist/bytes.js';
import { programAddress } from '../packages/core/dist/transaction.js';
import { addWallet } from './ghost.js';
import { deadline, startNetwork } from './network.js';

const { SHOTS, CHROMIUM = '/usr/bin/chromium' } = process.env;
const bounded = { timeout: 2 * deadline };
const until = () => ({ signal: AbortSignal.timeout(deadline) });
const phone = { width: 360, height: 740 };

let net, client, browser, ann, bob, shop;

before(async () => {
  net = await startNetwork(['--members', '1', '--observers', '0', '--window', '1s']);
  client = createParadoxClient({ nodes: net.nodes, network: net.file, store: createMemoryStore() });
  [ann, bob, shop] = [await counted('ann'), await counted('bob'), await counted('shop')];
  const args = ['--disable-gpu', '--no-first-run', '--disable-background-networking', '--no-proxy-server'];
  browser = await chromium.launch({ executablePath: CHROMIUM, timeout: deadline, args });
}, bounded);

after(async () => {
  await browser?.close();
  await net?.stop();
}, bounded);

async function counted (name, amount = 100) {
  const wallet = await net.fundedWallet(name, amount);
  while (!(await client.wallet(wallet.signer.address, until())).entries[0]?.balance);
  return { ...wallet, address: wallet.signer.address };
}

/** Opens the page on a phone's screen. `page.prompt` is awaited before each signature. */
async function open (t, wallet, address = `${net.nodes[0]}/wallet`, { connects = true } = {}) {
  const page = await browser.newPage({ viewport: phone });
  const errors = [];
  page.setDefaultTimeout(deadline / 2);
  page.on('pageerror', (error) => errors.push(String(error)));
  t.after(async () => {
    if (!t.passed) t.diagnostic(await page.innerText('body'));
    await page.unrouteAll({ behavior: 'ignoreErrors' });
    await page.close();
    assert.deepEqual(errors, []);
  });

  await addWallet(page, wallet.file, { prompt: () => page.prompt?.() });
  await page.goto(address);
  if (connects) await press(page, 'Ghost');
  return page;
}

const press = (place, name) => place.getByRole('button', { name, exact: true }).click();
const sees = (page, selector, hasText) => page.locator(selector, { hasText }).first().waitFor();
const isIdle = (page) => page.locator('body:not(:has([aria-disabled]))').waitFor();
const linkOf = (request) => formatRequestLink(client.network, `${net.nodes[0]}/wallet`, { to: shop.address, mint: 'TUSD', ...request });

async function fill (page, form, values) {
  for (const [name, value] of Object.entries(values)) await page.fill(`#${form} [name=${name}]`, value);
}

async function pay ({ signer }, to, amount, memo) {
  const sent = await client.pay({ signer, to: to.address, mint: 'TUSD', amount, memo, reference: crypto.randomUUID() });
  return client.waitFor(sent, 'settled', until());
}

async function paymentsOf (memo) {
  const payments = [];
  for await (const payment of client.payments({ to: shop.address, memo })) payments.push(payment);
  return payments;
}

/** Checks that the page fits the phone, and keeps a picture. */
async function fits (page, name) {
  assert.equal(await page.evaluate(() => document.documentElement.scrollWidth), phone.width, `the width of ${name}`);
  if (SHOTS) await page.screenshot({ path: join(SHOTS, `${name}.png`), fullPage: true });
}

async function request (page, amount, memo) {
  await page.click('#tab-request');
  await fill(page, 'request', { amount, memo });
  await press(page, 'Make a request');
}

describe('a request', () => {
  test('is refused if its reference is in use, and is kept through a reload', bounded, async (t) => {
    const page = await open(t, shop);
    await request(page, '5', 'order 1');
    await sees(page, '#request-state', 'Waiting for 5 TUSD');
    await pay(ann, shop, '5', 'order 1');
    await sees(page, '#request-state', 'Paid: 5 TUSD');

    await press(page, 'Make a request');
    await sees(page, '#mistake', '“order 1” is already used by a payment');
    assert.equal(await page.locator('#request-state').isVisible(), false, 'the verdict of the earlier request');

    await pay(ann, shop, '0.1', 'order 2'); // This browser has made no request for it.
    await request(page, '5', 'order 2');
    await sees(page, '#mistake', '“order 2” is already used by a payment');

    await request(page, '2', 'order 3');
    await sees(page, '#request-state', 'Waiting for 2 TUSD');
    await press(page, 'Make a request');
    await sees(page, '#mistake', 'already used by an earlier request');

    await request(page, '3', '');
    await sees(page, '#request-state', 'Waiting for 3 TUSD');
    const link = await page.innerText('#link');
    await page.reload();
    await page.locator('#funds').waitFor();
    await page.click('#tab-request');
    await sees(page, '#requests li', 'Waiting for 2 TUSD with the reference “order 3”');
    assert.equal(await page.innerText('#link'), link, 'the link after a reload');
    await fits(page, 'requests');
  });

  test('that two wallets pay at once shows each its own payment, and the payee refunds one', bounded, async (t) => {
    const payee = await open(t, shop);
    await request(payee, '4', 'order 4');
    await sees(payee, '#request-state', 'Waiting');
    const link = await payee.innerText('#link');
    await payee.click('#tab-pay');

    const pages = [await open(t, ann, link), await open(t, bob, link)];
    const signed = await Promise.all(pages.map((page) => new Promise((resolve, reject) => {
      page.route('**/api/intents', resolve, { times: 1 }).then(() => press(page, 'Pay')).catch(reject);
    })));

    // The second payment arrives when its page has already seen the first.
    await signed[0].continue();
    await sees(pages[1], '#checkout-title', /^Paid$/);
    const late = signed[1].request();
    await fetch(late.url(), { method: 'POST', headers: late.headers(), body: late.postDataBuffer(), ...until() });

    for (const [index, { address }] of [ann, bob].entries()) {
      const page = pages[index];
      await sees(page, '#checkout-state', /You paid 4 TUSD.*paid twice. Ask the payee to refund/);
      const { id } = (await paymentsOf('order 4')).find(({ from }) => from === address);
      assert.match(await page.getAttribute('#checkout-receipt', 'href'), new RegExp(`/intent/${id}$`));
      assert.equal(await page.locator('#notice').isVisible(), false, 'the notice that its fate is unknown');
    }
    await fits(pages[1], 'paid-twice');

    await sees(payee, '#notice-text', '“order 4” was paid more than once');
    await payee.click('#tab-request');
    await sees(payee, '#request-state', 'paid twice');
    const second = payee.locator('#requests li', { hasText: 'payment 2 of 2, settled' });
    await second.waitFor();
    await fits(payee, 'request-paid-twice');
    await press(second, 'Refund');
    assert.equal(await payee.inputValue('#pay [name=to]'), bob.address);
    await press(payee.locator('#pay'), 'Refund');
    await sees(pages[1], '#checkout-payments li', /yours.*Refunded/);
    await sees(pages[0], '#checkout-state', 'has been refunded');
  });

  test("gives a wallet that has not paid no other wallet's receipt", bounded, async (t) => {
    await pay(ann, shop, '1', 'order 5');
    const page = await open(t, bob, linkOf({ amount: '1', reference: 'order 6' }));
    await page.evaluate(() => { location.hash = location.hash.replace('order+6', 'order+5'); });
    await sees(page, '#checkout-state', 'Another wallet');
    assert.equal(await page.locator('#checkout-receipt').isVisible(), false, 'the receipt');
  });

  test('tells a payee that it has no entry, and opens one', bounded, async (t) => {
    const page = await open(t, await net.fundedWallet('newcomer'));
    await page.click('#tab-request');
    await sees(page, '#request', 'You have no account for TUSD');
    await press(page, 'Open my account');
    await page.locator('#request-entry').waitFor({ state: 'hidden' });
  });

  test('and its checkout say so in place while the node does not answer', bounded, async (t) => {
    const payee = await open(t, shop);
    await request(payee, '1', 'order 7');
    await sees(payee, '#request-state', 'Waiting');
    const payer = await open(t, ann, await payee.innerText('#link'));
    await sees(payer, '#checkout-quote', 'Your balance');

    for (const page of [payee, payer]) await page.route('**/api/**', (route) => route.abort());
    await sees(payee, '#request-state', 'The node does not answer');
    await sees(payee, '#funds .stale-notice', 'not live');
    await sees(payer, '.bill .stale-notice', 'not live');
    await fits(payee, 'not-live');

    await payee.unroute('**/api/**');
    await sees(payee, '#request-state', 'Waiting');
    await payee.locator('#funds .stale-notice').waitFor({ state: 'hidden' });
  });
});

describe('a payment', () => {
  test('whose answer was lost is not announced again by its unchanged form, and a new form pays', bounded, async (t) => {
    const page = await open(t, ann);
    const values = { to: shop.address, amount: '1', memo: 'lost' };
    let isCut = false;
    await page.route('**/api/**', async (route) => {
      const submits = !isCut && route.request().method() === 'POST';
      isCut ||= submits;
      if (submits) await route.fetch();
      await (isCut ? route.abort() : route.continue());
    });
    await fill(page, 'pay', values);
    await press(page, 'Pay');
    await sees(page, '#notice-text', 'Press the button again');

    await page.unroute('**/api/**');
    await sees(page, '#result', 'Paid 1 TUSD');
    assert.equal(await page.locator('#notice').isVisible(), false, 'the notice that its fate is unknown');

    await press(page, 'Pay');
    await sees(page, '#notice-text', 'you have paid only once');
    await sees(page, '#intents li', /lost.*It is settled/);
    assert.deepEqual([await page.textContent('#result'), (await paymentsOf('lost')).length], ['', 1], 'the result and the payments');

    await fill(page, 'pay', values);
    await press(page, 'Pay');
    await sees(page, '#result', 'Paid 1 TUSD');
    assert.equal((await paymentsOf('lost')).length, 2, 'the payments');
  });

  test('is made by keyboard alone, and leaves what is typed while the wallet signs', bounded, async (t) => {
    const page = await open(t, bob, undefined, { connects: false });
    const tabTo = async (selector) => {
      await page.locator(selector).waitFor();
      for (let presses = 0; await page.locator(`${selector}:focus`).count() === 0; presses++) {
        assert.ok(presses < 30, `Tab does not reach ${selector}`);
        await page.keyboard.press('Tab');
      }
    };
    await tabTo('#wallets .installed');
    await page.keyboard.press('Enter');
    for (const [name, value] of Object.entries({ to: shop.address, amount: '0.5', memo: 'keys' })) {
      await tabTo(`#pay [name=${name}]`);
      await page.keyboard.type(value);
    }

    page.prompt = () => page.keyboard.type(' again');
    await page.keyboard.press('Enter');
    await sees(page, '#result', 'Paid 0.5 TUSD');
    assert.deepEqual([await page.inputValue('#pay [name=memo]'), (await paymentsOf('keys')).length], ['keys again', 1]);
  });

  test('is in the Activity of its payee, also after a reload', bounded, async (t) => {
    const page = await open(t, bob);
    await sees(page, '#balances .big');
    await pay(ann, bob, '0.25', 'lunch');
    await sees(page, '#activity li', /Received 0.25 TUSD.*lunch/);
    await page.reload();
    await sees(page, '#activity li', /Received 0.25 TUSD.*lunch/);
  });

  test("to a Squads multisig's settings is refused with or without an entry, and the vault is named", bounded, async (t) => {
    const squads = 'SQDS4ep65T869zMMBKyuUq6aD6EgTu8psMjkvj52pCf';
    const settings = programAddress(squads, utf8Bytes('multisig'));
    const vault = programAddress(squads, utf8Bytes('multisig'), keyBytes(settings), utf8Bytes('vault'), Uint8Array.of(0));
    const refusal = new RegExp(`settings of a Squads multisig.*${vault}`);

    // The test's chain has no Squads, so the node's answer gets what it says of such an account.
    const page = await open(t, ann);
    const json = { lamports: '2000000', mints: [], of_multisig: true, multisig_vault: vault };
    await page.route(`**/api/vault/wallets/${settings}`, (route) => route.fulfill({ json }));
    await fill(page, 'pay', { to: settings, amount: '1' });
    await press(page, 'Pay');
    await sees(page, '#notice-text', refusal);

    await net.paradox('wallet', 'open', settings, 'TUSD', '--allow-off-curve', '--key', ann.file, '--yes');
    while (!(await client.hasEntry(settings, 'TUSD', until())));
    await page.goto(linkOf({ to: settings, amount: '1' }));
    await press(page, 'Pay');
    await sees(page, '#notice-text', refusal);
    await fits(page, 'squads');
  });

  test('to the sample shop leads to its own height', bounded, async (t) => {
    const page = await open(t, ann, `${net.nodes[0]}/wallet?try`, { connects: false });
    await sees(page, '#checkout-amount', '5 TUSD');
    await press(page, 'Ghost');
    await press(page, 'Pay');

    const href = await page.getByRole('link', { name: 'See what was netted' }).getAttribute('href');
    const { id, accepted } = await client.status((await page.getAttribute('#checkout-receipt', 'href')).split('/').at(-1));
    assert.equal(href, `${net.nodes[0]}/round/${accepted.height}?intent=${id}`);
  });
});

describe('the vault', () => {
  async function openVault (t, name) {
    const wallet = await counted(name, 500);
    const page = await open(t, wallet);
    await sees(page, '#balances .big', /^500$/);
    await page.click('#vault summary');
    return { page, wallet };
  }

  async function withdraw (page, amount, button = 'Withdraw') {
    await isIdle(page);
    await fill(page, 'move', { amount });
    await press(page.locator('#move'), button);
  }

  test('says what a second withdrawal will do and what it did, and Enter chooses no move', bounded, async (t) => {
    const { page } = await openVault(t, 'twice');
    await withdraw(page, '100');
    await sees(page, '#withdrawals', /100 TUSD.*can be taken now/);
    await withdraw(page, '100');
    await sees(page, '#notice-text', '100 TUSD is requested already, so nothing was signed');
    await sees(page, '#move', 'the 100 TUSD is paid out');
    await fits(page, 'withdraw');

    let step;
    page.prompt = async () => { step = await page.innerText('#signing-text'); };
    await withdraw(page, '250');
    await sees(page, '#result', /Withdrawn: 100 TUSD.*250 TUSD in all, another 150 TUSD is requested/);
    assert.match(step, /Withdrawing the 100 TUSD.*another 150 TUSD/);

    await sees(page, '#withdrawals', /150 TUSD.*can be taken now/);
    await press(page, 'Take it');
    await sees(page, '#result', 'Withdrawn: 150 TUSD');

    await fill(page, 'move', { amount: '1' });
    await page.keyboard.press('Enter');
    await sees(page, '#mistake', 'Press “Deposit” or “Withdraw”');
    await withdraw(page, '', 'Withdraw all');
    await sees(page, '#result', 'Withdrawal requested: 250 TUSD');
  });

  test('shows withdrawn money once while the node has not counted the withdrawal', bounded, async (t) => {
    const { page, wallet } = await openVault(t, 'final');
    await withdraw(page, '100');
    await sees(page, '#withdrawals', 'can be taken now');
    await sees(page, '#balances .more', '400 TUSD can be spent');
    const outside = await page.innerText('#outside');

    // The node's state stays as it is for as long as Solana takes to finalise.
    const json = await (await fetch(`${net.nodes[0]}/api/wallets/${wallet.address}`, until())).json();
    await page.route(({ pathname }) => pathname === `/api/wallets/${wallet.address}`, (route) => route.fulfill({ json }));
    await press(page, 'Take it');
    await page.locator('#outside', { hasNotText: outside.split(',')[0] }).waitFor();
    assert.equal(await page.innerText('#balances .big'), '400');
  });

  test('does not claim to wait for the network after a deposit that never went out', bounded, async (t) => {
    const page = await open(t, await counted('tunnel', 1), linkOf({ amount: '10', reference: 'order 8' }));
    const button = 'Deposit 9.01 TUSD and pay';
    await page.route('**/api/vault/transactions', (route) => route.abort());
    await Promise.all([page.waitForRequest('**/api/vault/transactions'), press(page, button)]);

    await page.reload();
    await press(page, 'Continue and pay');
    await sees(page, '#signing-text', /Solana does not show your deposit of 9.01 TUSD, which may never have been sent.*until \d/);
  });

  test("shows a node's refusal in sentences, until the form changes", bounded, async (t) => {
    const page = await open(t, ann);
    const json = { code: 'refused', detail: 'it is not acceptable: the vault is held up: a height is pending; run `paradox vault rollback`' };
    await page.route('**/api/vault/drafts?*', (route) => route.fulfill({ status: 422, json }));
    await page.click('#vault summary');
    await fill(page, 'move', { amount: '1' });
    await press(page, 'Deposit');
    await sees(page, '#notice-text', /./);
    assert.equal(await page.innerText('#notice-text'), 'The vault is held up. A height is pending. Run “paradox vault rollback”.');

    await fill(page, 'move', { amount: '2' });
    assert.equal(await page.locator('#notice').isVisible(), false, 'the refusal of another amount');
  });
});

describe('a session', () => {
  const keyOf = (seed) => createKeypairSigner(new Uint8Array(32).fill(seed)).address;

  test('lasts as long as was chosen, and shows its end', bounded, async (t) => {
    const page = await open(t, ann);
    await page.click('#tab-sessions');
    await fill(page, 'open', { key: keyOf(1), maxVolume: '2' });
    await page.selectOption('#open [name=lifetime]', { label: '1 h' });
    await press(page, 'Open the session');
    await sees(page, '#keys li', /has spent.*ends on/);

    const { intent } = await client.status(await page.locator('#intents li', { hasText: 'a budget of 2' }).getAttribute('data-id'));
    assert.equal(intent.expires - intent.created, 3600n);
  });

  test('is not revoked by a second click that was meant for the row before it', bounded, async (t) => {
    for (const seed of [2, 3]) {
      const session = { signer: bob.signer, key: keyOf(seed), mint: 'TUSD', maxVolume: '1', actions: ['pay'] };
      await client.waitFor(await client.openSession(session), 'settled', until());
    }
    const page = await open(t, bob);
    await page.click('#tab-sessions');
    const first = page.locator('#keys button').first();
    await first.hover();

    // The page looks for itself, at the moment at which the second row has taken the place of the first.
    const hit = first.evaluate((button) => new Promise((resolve) => {
      const list = button.closest('ul');
      new MutationObserver(() => {
        if (list.children.length > 1) return;
        const { x, y, width, height } = list.querySelector('button').getBoundingClientRect();
        resolve(document.elementFromPoint(x + width / 2, y + height / 2).tagName);
      }).observe(list, { childList: true });
    }));
    await first.click();
    assert.equal(await hit, 'LI', 'the element that a click would reach');
    await page.locator('#keys button').click({ trial: true });
  });
});
