// An amount or a status on the wallet page includes everything that the page knows, in headless Chromium.
import assert from 'node:assert/strict';
import { after, before, describe, test } from 'node:test';

import { formatRequestLink } from '@phantom-paradox/client';
import { createKeypairSigner } from '@phantom-paradox/core';

import { bounded, fill, fits, isIdle, isPlain, press, sees, startStage, until } from './phone.js';

let stage, client, ann, shop;

before(async () => {
  stage = await startStage();
  ({ client } = stage);
  [ann, shop] = await Promise.all([stage.counted('ann', 500), stage.counted('shop')]);
}, bounded);
after(() => stage?.stop(), bounded);

const keyOf = (seed) => createKeypairSigner(new Uint8Array(32).fill(seed));
const short = (key) => `${key.slice(0, 6)}…${key.slice(-4)}`;
const linkOf = (request) => formatRequestLink(client.network, stage.address, { to: shop.address, mint: 'TUSD', ...request });
const settles = async (sending) => client.waitFor(await sending, 'settled', until());
const fundsOf = async ({ address }) => (await client.vaultWallet(address)).mints.find(({ symbol }) => symbol === 'TUSD');

describe('a withdrawal', () => {
  /** Opens the vault's form while the node reports confirmed payments of so many base units. A real window would end in mid-test. */
  async function withConfirmed (t, wallet, first) {
    let change = first;
    const page = await stage.open(t, wallet, stage.address, (tab) => tab.route(({ pathname }) => pathname === `/api/wallets/${wallet.address}`, async (route) => {
      const json = await (await route.fetch()).json();
      for (const entry of json.entries) entry.confirmed = `${Math.max(0, Number(entry.spendable) + change)}`;
      await route.fulfill({ json });
    }));
    await page.click('#vault summary');
    return Object.assign(page, { confirm: (next) => { change = next; } });
  }

  test('of all says what stays because it has not settled', bounded, async (t) => {
    const page = await withConfirmed(t, await stage.counted('paid', 50), 31_000_000);
    await sees(page, '#balances', '81 TUSD can be spent');
    await press(page, 'Withdraw all');
    await sees(page, '#result', /requested: 50 TUSD.*31 TUSD of confirmed payments stays in your balance, because it has not settled/);

    await page.reload();
    await sees(page, '#left-behind', /31 TUSD is still in your balance.*You can withdraw it once it has/);
    await fits(page, 'left-behind');
    await press(page, 'Keep it here');
    await page.locator('#left-behind').waitFor({ state: 'hidden' });
  });

  test('does not call an entry with confirmed income empty, nor close it', bounded, async (t) => {
    const { signer, file } = await stage.net.fundedWallet('new');
    await client.openEntry({ signer, mint: 'TUSD' }, until());
    const page = await withConfirmed(t, { file, address: signer.address }, 30_000_000);
    await sees(page, '#balances', '30 TUSD can be spent');
    await page.locator('#vault').evaluate((vault) => { vault.open = true; });

    await press(page, 'Withdraw all');
    await sees(page, '#mistake', 'You can withdraw nothing now. 30 TUSD of confirmed payments');
    await press(page.locator('#entries'), 'Close');
    await sees(page, '#notice-text', '30 TUSD of confirmed payments');
    assert.equal(page.prompts, 0, 'signatures');

    // Each of these errors goes with its cause.
    page.confirm(20_000_000);
    await page.locator('#notice').waitFor({ state: 'hidden' });
    await press(page, 'Withdraw all');
    await sees(page, '#mistake', '20 TUSD of confirmed payments');
    page.confirm(0);
    await page.locator('#mistake').waitFor({ state: 'detached' });
  });

  test('of all leaves out confirmed spending, and a typed amount is not limited by the node', bounded, async (t) => {
    const wallet = await stage.counted('spender', 500);
    const page = await withConfirmed(t, wallet, -101_101_000);
    await press(page, 'Withdraw all');
    await sees(page, '#result', /requested: 398.899 TUSD.*101.101 TUSD stays in your balance for your confirmed payments/);
    assert.equal((await fundsOf(wallet)).withdrawal.amount, 398_899_000n);

    const other = await withConfirmed(t, await stage.counted('leaver', 500), -101_101_000);
    await fill(other, 'move', { amount: '500' });
    await press(other, 'Withdraw');
    await sees(other, '#result', /requested: 500 TUSD.*Only 398.899 TUSD will come out/);
  });

  test('is named as the cause of a shortfall', bounded, async (t) => {
    const wallet = await stage.counted('short', 50);
    await client.requestWithdrawal({ signer: wallet.signer, mint: 'TUSD', amount: '40' }, until());
    const page = await stage.open(t, wallet);
    await fill(page, 'pay', { to: shop.address, amount: '25' });
    await sees(page, '#pay-quote', /15.025 TUSD short.*requested the withdrawal of 40 TUSD/);
  });
});

describe('a refund', () => {
  test('shows in its request on both sides, names its order, and cannot be refunded', bounded, async (t) => {
    const payee = await stage.open(t, shop);
    await payee.click('#tab-request');
    await fill(payee, 'request', { amount: '20', memo: 'order 1' });
    await press(payee, 'Make a request');
    await sees(payee, '#request-state', 'Waiting');
    const link = await payee.innerText('#link');
    const { id } = await stage.pay(ann, shop, '20', { memo: 'order 1' });
    await sees(payee, '#requests', 'Paid: 20 TUSD');

    await settles(client.refund(id, { signer: shop.signer, amount: '5', reference: 'one cup' }));
    await sees(payee, '#requests', /Paid: 20 TUSD.*5 TUSD of it has been refunded/);
    const payer = await stage.open(t, ann); // A paid checkout hides the buttons that connect a wallet.
    await payer.goto(link);
    await sees(payer, '#checkout-state', 'You paid 20 TUSD. 5 TUSD of it has been refunded.');

    await settles(client.refund(id, { signer: shop.signer, amount: '15', reference: 'the rest' }));
    await Promise.all([payee.reload(), payer.reload()]);
    await sees(payer, '#checkout-title', /^Refunded$/);
    await sees(payer, '#checkout-details', 'Refunded20 TUSD');
    await fits(payer, 'refunded-checkout');
    await payee.click('#tab-request');
    await sees(payee, '#requests', 'Refunded: 20 TUSD');
    await sees(payee, '#intents li', /Refunded 15 TUSD.*Refund of “order 1”/);

    await payer.click('#checkout-leave');
    await payer.click('#tab-request');
    await sees(payer, '#received li', /15 TUSD.*Refund of “order 1”/);
    await sees(payer, '#intents li', /Received a refund of 5 TUSD.*Refund of “order 1”/);
    assert.equal(await payer.locator('#received button').count(), 0, 'buttons that refund');
    await fits(payer, 'refund-received');
  });

  test('of both payments of a request is not called the refund of an excess', bounded, async (t) => {
    for (const payer of [ann, ann]) {
      await settles(client.refund(await stage.pay(payer, shop, '2', { memo: 'order 2' }), { signer: shop.signer }));
    }
    const page = await stage.open(t, ann);
    await page.click('#tab-request');
    await sees(page, '#received li', /2 TUSD.*Refund of “order 2”/);

    await page.goto(linkOf({ amount: '2', reference: 'order 2' }));
    await sees(page, '#checkout-state', 'paid twice. Both payments have been refunded.');
  });

  test("is not believed of a memo that names another wallet's payment", bounded, async (t) => {
    const stranger = await stage.counted('stranger');
    const { id } = await stage.pay(ann, shop, '3', { memo: 'order 3' });
    const memo = `refund ${id.slice('bafkrei'.length)}`;
    await stage.pay(stranger, ann, '3', { memo });

    const page = await stage.open(t, ann);
    await page.click('#tab-request');
    await page.locator('#received li', { hasText: memo }).getByRole('button', { name: 'Refund' }).waitFor();
  });
});

test('a receive-only entry signs no new payment or purchase, and a repeated one reports its outcome', bounded, async (t) => {
  const wallet = await stage.counted('till');
  await settles(client.issue({ signer: shop.signer, item: 'vase' }));
  const ask = await client.ask({ signer: shop.signer, item: `${shop.address}/vase`, mint: 'TUSD', amount: '1', reference: 'vase' });
  const page = await stage.open(t, wallet);

  // The tab keeps a form as it was pressed, as after a reload that came before the node's answer.
  await fill(page, 'pay', { to: shop.address, amount: '1' });
  const form = await page.evaluate(() => ({ ...sessionStorage }));
  await press(page, 'Pay');
  await sees(page, '#intents li', 'It is settled');
  await client.receiveOnly({ signer: wallet.signer, mint: 'TUSD' }, until());
  await page.evaluate((saved) => Object.assign(sessionStorage, saved) && undefined, form);
  await page.reload();
  await sees(page, '#balances', 'receive-only');
  await press(page, 'Pay');
  await sees(page, '#notice-text', 'you have paid only once');

  const cause = 'Your TUSD account is receive-only, so it cannot pay.';
  await isIdle(page);
  await fill(page, 'pay', { amount: '25' });
  await sees(page, '#pay-quote', cause);
  await press(page, 'Pay');
  await sees(page, '#notice-text', cause);
  assert.equal(await page.locator('#entry').isVisible(), false, 'the offer to sign anyway');
  await fits(page, 'receive-only');

  await page.goto(`${stage.address}#buy:${ask.id}`);
  await press(page.locator('#deal'), 'Buy for 1 TUSD');
  await sees(page, '#notice-text', cause);

  await page.goto(linkOf({ amount: '25', reference: 'order 4' }));
  await sees(page, '#checkout-quote', cause);
  assert.equal(page.prompts, 1, 'signatures');
});

test('a checkout shows both amounts and its button at once, and says what a declined prompt has left', bounded, async (t) => {
  const link = linkOf({ amount: '10', reference: 'order 7', label: 'Daily News', message: 'One issue' });

  // The client recognises a declined transaction only if the wallet would also have sent it.
  const send = (signed) => fetch(`${stage.net.nodes[0]}/api/vault/transactions`, {
    method: 'POST', headers: { 'content-type': 'application/json' }, body: JSON.stringify({ transaction: signed.toBase64() }),
  });
  const page = await stage.open(t, { ...await stage.net.fundedWallet('careful'), send }, link);
  await sees(page, '#checkout-quote', 'Your balance here0 TUSDIn your wallet1,000 TUSD');
  await isPlain(page, '#checkout-claim', '#checkout-ends', '#checkout-pay');
  await fits(page, 'checkout-deposit');

  for (const [declines, says] of [
    [2, /^Your account was opened, but nothing was deposited/],
    [4, /^Your deposit of 10.01 TUSD went into your balance.*so nothing was paid/],
  ]) {
    page.declines = declines;
    await press(page, 'Deposit 10.01 TUSD and pay');
    await sees(page, '#notice-text', says);
  }
  await press(page, 'Pay');
  await sees(page, '#checkout-title', /^Paid$/);
  await isPlain(page);
});

describe('a purchase', () => {
  async function offer (item) {
    await settles(client.issue({ signer: shop.signer, item }));
    return client.ask({ signer: shop.signer, item, mint: 'TUSD', amount: '1', reference: item });
  }

  test('has one state while the page still takes its offer for open', bounded, async (t) => {
    const { id } = await offer('lamp');
    const page = await stage.open(t, ann, `${stage.address}#buy:${id}`);
    await sees(page, '#deal-asks', 'Buy for 1 TUSD');

    const json = await (await fetch(`${stage.net.nodes[0]}/api/intents/${id}`, until())).json();
    await page.route(`**/api/intents/${id}*`, (route) => route.fulfill({ json }));
    await page.route('**/api/asks?*', () => {});
    await settles(client.buy({ signer: ann.signer, ask: id, mint: 'TUSD', amount: '1' }));
    await sees(page, '#deal-text', /^It is yours.$/);
    assert.equal(await page.locator('#deal-asks li').count(), 0, 'the offers');
  });

  test('of a withdrawn offer is not asked about for ever', bounded, async (t) => {
    const { id, signed } = await offer('bowl');
    const page = await stage.open(t, ann, `${stage.address}#buy:${id}`);
    await page.route('**/api/intents', async (route) => {
      await settles(client.cancel({ signer: shop.signer, intent: signed }));
      await route.fulfill({ status: 422, json: { results: [{ id: null, code: 'unknown_ask', field: 'ask', detail: 'is gone' }] } });
    }, { times: 1 });
    await press(page.locator('#deal'), 'Buy for 1 TUSD');
    await sees(page, '#notice-text', 'is no longer open');

    // The page polls its account every 2 s, and the link every 3 s.
    const poll = () => page.waitForRequest((request) => request.url().includes(`/api/wallets/${ann.address}`));
    const asked = [];
    page.on('request', (request) => asked.push(request.url()));
    for (let tries = 0; tries < 4; tries++) {
      asked.length = 0;
      await poll().then(poll).then(poll);
      if (!asked.some((url) => url.includes(id))) break;
    }
    assert.deepEqual(asked.filter((url) => url.includes(id)), [], 'the questions about the offer');
  });
});

describe('a session', () => {
  test('that the page opens can cancel, and Activity names its key beside what it paid unseen', bounded, async (t) => {
    const [owner, key] = [await stage.counted('owner'), keyOf(1)];
    const page = await stage.open(t, owner);
    await page.click('#tab-sessions');
    await fill(page, 'open', { key: key.address, maxVolume: '9' });
    await press(page, 'Open the session');
    await sees(page, '#intents li', 'It is settled');
    const [{ actions }] = await client.sessions(owner.address);
    assert.deepEqual(actions.toSorted(), ['buy', 'cancel', 'pay']);

    await page.goto('about:blank');
    await stage.pay({ signer: key }, shop, '7', { from: owner.address });
    await page.goto(stage.address);
    await sees(page, '#intents li', new RegExp(`Paid 7 TUSD to ${short(shop.address)}.*The session key ${short(key.address)} signed it`));
    await fits(page, 'spent');

    const broken = await page.locator('#intents .ends').evaluateAll((names) => names.map((name) => name.getClientRects().length));
    assert.deepEqual(new Set(broken), new Set([1]), 'the lines of each short address');
  });

  test('in two mints says beforehand that Revoke ends both, and a refusal names no field', bounded, async (t) => {
    const [owner, key] = [await stage.counted('both'), keyOf(2).address];
    await stage.net.paradox('wallet', 'deposit', '5', 'GEM', '--key', owner.file, '--yes');
    const waiting = until();
    while ((await client.wallet(owner.address, waiting)).entries.length < 2);
    for (const mint of ['TUSD', 'GEM']) await settles(client.openSession({ signer: owner.signer, key, mint, maxVolume: '1', actions: ['pay'] }));

    const page = await stage.open(t, owner);
    await page.click('#tab-sessions');
    await sees(page, '#keys li', /sessions in (TUSD and GEM|GEM and TUSD) end together/);
    assert.deepEqual(await page.locator('#keys button').allInnerTexts(), ['Revoke both', 'Revoke both']);

    await fill(page, 'open', { key, maxVolume: '2' });
    await press(page, 'Open the session');
    await sees(page, '#notice-text', 'The network refused it.');
    assert.match(await page.innerText('#notice-text'), /^The network refused it\. Key \w+ has a session/);
  });
});

describe('the page', () => {
  test('takes back that the node did not answer', bounded, async (t) => {
    const page = await stage.open(t, ann);
    await fill(page, 'pay', { to: shop.address, amount: '1' });
    await page.route('**/api/**', (route) => route.abort());
    await page.locator('body.stale').waitFor();
    await press(page, 'Pay');
    await sees(page, '#notice-text', 'The node did not answer');

    await page.unrouteAll();
    await sees(page, '#notice-text', 'The node answers again');
  });

  test('shows news with an address as one paragraph', bounded, async (t) => {
    const page = await stage.open(t, ann);
    await fill(page, 'pay', { to: shop.address, amount: '1' });
    await press(page, 'Pay');
    await sees(page, '#result', 'Paid 1 TUSD');
    assert.equal(await page.locator('#result .ends').evaluate((name) => getComputedStyle(name).display), 'inline');
    await isPlain(page);
  });

  test('shows a label of 64 characters in a few lines', bounded, async (t) => {
    const label = 'Wolfgang Amadeus Mozart Memorial Chocolate and Marzipan Company';
    const page = await stage.open(t, undefined, linkOf({ amount: '1', reference: 'order 5', label: `${label}!` }));
    await sees(page, '#checkout-label', label);
    await fits(page, 'label');

    const lines = await page.locator('#checkout-label').evaluate((heading) => heading.offsetHeight / parseFloat(getComputedStyle(heading).lineHeight));
    assert.ok(lines < 3.5, `the label takes ${lines} lines, want at most 3`);
  });
});
