// Standing budgets and subscriptions on the wallet page, on a phone's screen in headless Chromium.
import assert from 'node:assert/strict';
import { after, before, describe, test } from 'node:test';

import {
  createMemoryStore, createParadoxClient, parseSubscriptionLink, subscriptionBudget,
} from '@phantom-paradox/client';
import { createSubscriptions } from '@phantom-paradox/client/subscriptions';
import { createKeypairSigner } from '@phantom-paradox/core';

import { bounded, fill, fits, isIdle, isPlain, press, sees, startStage, until } from './phone.js';

const secret = 'the secret of the shop, which has 32 bytes';
let stage, client, shop, merchant;

before(async () => {
  stage = await startStage();
  ({ client } = stage);
  shop = await stage.counted('shop');
  merchant = createSubscriptions(client, { secret, to: shop.address, page: stage.address });
}, bounded);
after(() => stage?.stop(), bounded);

const plan = { id: 'news', mint: 'TUSD', amount: '10', per: 'month' };
const keyOf = (seed) => createKeypairSigner(new Uint8Array(32).fill(seed));
const keyIn = (link) => /key=(\w+)/.exec(link)[1];
const settles = async (sending) => client.waitFor(await sending, 'settled', until());

/** Waits until a wallet's sessions have settled and pass a test, and returns them. */
async function sessionsOnce ({ address }, passes) {
  const waiting = until();
  for (;;) {
    const listed = await client.sessions(address, waiting);
    if (listed.every(({ confirmed }) => !confirmed) && passes(listed)) return listed;
  }
}

describe('the last entry', () => {
  test('stays open until its budget is revoked', bounded, async (t) => {
    const [owner, key] = [await stage.counted('leaving', 1), keyOf(77).address];
    const wish = { signer: owner.signer, mint: 'TUSD' };
    await stage.pay(owner, shop, '0.999001'); // With its fee, that empties the entry.
    await settles(client.setBudget({ ...wish, key, maxVolume: '5', period: 'day', payees: [shop.address] }));
    for (const call of [client.requestClosing, client.close]) await assert.rejects(call(wish, until()), new RegExp(`revoke ${key}`));

    const page = await stage.open(t, owner);
    await page.click('#vault summary');
    await press(page.locator('#entries'), 'Close');
    await sees(page, '#notice-text', 'First cancel each subscription');
    assert.equal(page.prompts, 0, 'the signatures');

    await settles(client.revokeSession({ signer: owner.signer, key }));
    await press(page.locator('#entries'), 'Close');
    await sees(page, '#result', 'Closing requested');
  });
});

describe('the session form', () => {
  test('opens a budget with a period and payees, and Change replaces only what was changed', bounded, async (t) => {
    const [owner, key] = [await stage.counted('owner'), keyOf(1)];
    const page = await stage.open(t, owner);
    await page.click('#tab-sessions');
    await fill(page, 'open', { key: key.address, maxVolume: '5', payees: `${shop.address}\nnobody` });
    await page.selectOption('#open [name=period]', 'day');
    await press(page, 'Open the session');
    await sees(page, '#mistake', 'Address 2 is not a valid Solana address');

    await fill(page, 'open', { payees: shop.address });
    await sees(page, '#open-summary', /pay only \w{6}…\w{4}, up to 5 TUSD each day.*at most 1,830 TUSD in all/);
    await fits(page, 'budget-form');
    await press(page, 'Open the session');
    const [first] = await sessionsOnce(owner, (listed) => listed.length === 1);
    assert.deepEqual([first.maxVolume, first.standing.period, first.standing.payees], [5_000_000n, 'day', [shop.address]]);
    assert.equal(first.expires - first.standing.start, 366 * 86_400, 'the life');

    await stage.pay({ signer: key }, shop, '2', { from: owner.address });
    await sees(page, '#keys li', /^\S+2.998 TUSD left today. It has spent 2.002 TUSD of 5 TUSD.*renews on/);
    await press(page, 'Change');
    await sees(page, '#open-text', 'up to 5 TUSD each day');
    await fill(page, 'open', { maxVolume: '8' });
    await fits(page, 'budget-change');
    await press(page, 'Change the terms');
    const [second] = await sessionsOnce(owner, ([{ maxVolume }]) => maxVolume === 8_000_000n);
    assert.deepEqual([second.used, second.expires, second.standing.payees, second.actions], [2_002_000n, first.expires, [shop.address], first.actions]);

    await settles(client.setBudget({ signer: owner.signer, key: key.address, mint: 'TUSD', maxVolume: '2', period: 'day', payees: [shop.address] }));
    await sees(page, '#keys li', 'Nothing left today. It has spent 2.002 TUSD, and its limit is now 2 TUSD.');
  });

  test('extends a budget with a change if the longest life is chosen', bounded, async (t) => {
    const [owner, key] = [await stage.counted('extending'), keyOf(4).address];
    const terms = { key, mint: 'TUSD', maxVolume: '5', period: 'day', payees: [shop.address], lifetime: 86_400 };
    await settles(client.setBudget({ signer: owner.signer, ...terms }));

    const page = await stage.open(t, owner);
    await page.click('#tab-sessions');
    await press(page, 'Change');
    await fill(page, 'open', { maxVolume: '8' });
    await page.selectOption('#open [name=lifetime]', 'longest');
    await press(page, 'Change the terms');
    const [changed] = await sessionsOnce(owner, ([{ maxVolume }]) => maxVolume === 8_000_000n);
    assert.equal(changed.expires - changed.standing.start, 366 * 86_400, 'the life');
  });

  test('replaces no terms that it has not shown', bounded, async (t) => {
    const [owner, key] = [await stage.counted('careful'), keyOf(2).address];
    const budget = (maxVolume) => settles(client.setBudget({ signer: owner.signer, key, mint: 'TUSD', maxVolume, period: 'day', payees: [shop.address] }));
    await budget('5');
    const page = await stage.open(t, owner);
    await page.click('#tab-sessions');
    await fill(page, 'open', { key, maxVolume: '50' });
    await page.selectOption('#open [name=period]', 'day');
    await press(page, 'Open the session');
    await sees(page, '#notice-text', 'has a session in TUSD already, so nothing was signed. Press Change');

    await press(page, 'Change');
    await budget('1'); // Another device lowers it.
    await press(page, 'Change the terms');
    await sees(page, '#notice-text', 'has changed meanwhile, so nothing was signed');
    assert.equal(page.prompts, 0, 'signatures');
  });
});

describe('a subscription', () => {
  test('begins with a deposit, is charged, listed, given a new price, and ended', bounded, async (t) => {
    const { file, signer: { address } } = await stage.net.fundedWallet('reader');
    const label = '<b>Daily</b> News';
    const link = merchant.create('reader', { ...plan, label, message: '<img src=x> All articles', returnUrl: 'https://news.example/thanks' });
    const page = await stage.open(t, { file, address }, link);
    await sees(page, '#subscribe-funds', 'You confirm three times');
    assert.equal(await page.innerText('#checkout-label'), label);
    assert.match(await page.innerText('#subscribe'), /10 TUSD a month\s+First payment now. Next payment on \d[^]*<img src=x> All/);
    assert.match(await page.textContent('#subscribe-terms'), /Your balance here0 TUSDIn your wallet1,000 TUSD/);
    assert.match(await page.innerText('#subscribe-consent'), /up to 10.1 TUSD a month .* until \d/);
    assert.match(await page.textContent('#subscribe-limits'), /at most 121.2 TUSD, in 12 payments/);
    assert.equal(await page.innerText('#subscribe-approve'), 'Deposit 30.03 TUSD and subscribe');
    await isPlain(page, '#subscribe-consent', '#subscribe-approve');
    await fits(page, 'subscribe');
    assert.equal(page.prompts, 0, 'signatures before the press');

    // The person signs the deposit, and declines the approval.
    await page.selectOption('#subscribe-periods', { label: '1 month' });
    page.declines = 3;
    await press(page, 'Deposit 10.01 TUSD and subscribe');
    await sees(page, '#notice-text', /^Your deposit of 10.01 TUSD went into your balance.*so nothing was paid/);
    await press(page, 'Subscribe');
    await sees(page, '#subscribe-title', 'Subscribed');
    await sees(page, '#subscribe-state', 'Your balance covers this payment only.');
    await sessionsOnce({ address }, (listed) => listed.length === 1);
    const charge = await merchant.charge('reader', plan, until());
    assert.deepEqual([charge.state, charge.wallet], ['paid', address]);
    await sees(page, '#subscribe-state', 'Next payment on');
    await sees(page, '#subscribe-short', /will not cover the next payment.*Add 30.03 TUSD for 3 months/);
    assert.equal(await page.getAttribute('body', 'data-checkout'), 'open', 'the stage, which has no green tick');
    await isPlain(page, '#subscribe-short button');
    await fits(page, 'subscribed');

    await page.getByRole('link', { name: 'Go to my wallet' }).click();
    await sees(page, '#subscribed li', /<b>Daily<\/b> News.*10 TUSD a month to .*Next payment on.*needs 10.01 TUSD.*at most 10.1 TUSD each month with fees/);
    await sees(page, '#intents li', /10 TUSD.*Subscription from/);
    await isPlain(page, '#subscribed .shortfall button');
    await fits(page, 'subscriptions');

    // A month later, the merchant's charge finds no money.
    const later = await stage.open(t, { file, address }, stage.address, (tab) => tab.clock.setSystemTime(Date.now() + 32 * 86_400_000));
    await sees(later, '#subscribed li', /payment is due now.*does not cover the payment that is due.*Add 30.03 TUSD/);

    await press(page, 'Add 30.03 TUSD for 3 months');
    await sees(page, '#subscribed li', 'Your balance covers the next 3 payments.');
    await isIdle(page);

    await page.goto(merchant.create('reader', { ...plan, amount: '12' }));
    await sees(page, '#subscribe-terms', /You now have10 TUSD a month.*You would have12 TUSD a month/);
    await fits(page, 'new-price');
    await press(page, 'Approve the new terms');
    await sessionsOnce({ address }, ([{ maxVolume }]) => maxVolume === 12_120_000n);

    await isIdle(page);
    await press(page, 'Cancel the subscription');
    await sessionsOnce({ address }, (listed) => listed.length === 0);
    assert.equal(page.prompts, 7, 'prompts: the entry, two deposits, three approvals and the end');
  });

  test('that is cancelled says until when it is paid, also in another browser', bounded, async (t) => {
    const [customer, link] = [await stage.counted('leaver'), merchant.create('leaver', plan)];
    await settles(client.setBudget({ signer: customer.signer, ...subscriptionBudget(parseSubscriptionLink(client.network, link)) }));
    await merchant.charge('leaver', plan, until());
    const page = await stage.open(t, customer, link);
    await press(page, 'Cancel the subscription');
    await sees(page, '#subscribe .bill', /Cancelled[^]*Paid until/);

    const other = await stage.open(t, customer, link);
    await sees(other, '#subscribe .bill', /Cancelled[^]*Paid until \d+ \w+ \d+\. You will not be charged again/);
    assert.deepEqual(await other.locator('#subscribe button:visible').allInnerTexts(), ['Subscribe again']);
    await fits(other, 'subscription-cancelled');
    await other.getByRole('link', { name: 'Go to my wallet' }).click();
    await sees(other, '#subscribed li', /Cancelled. Paid until \d/);
    assert.equal(await page.innerText('#subscribe-title'), 'Cancelled');
  });

  test('notices that the wallet was funded, and deposits once for three periods across a reload', bounded, async (t) => {
    const wallet = await stage.net.fundedWallet('late reader');
    const { address } = wallet.signer;
    const isEmpty = (tab) => tab.route(`**/api/vault/wallets/${address}`, async (route) => {
      const json = await (await route.fetch()).json();
      await route.fulfill({ json: { ...json, mints: json.mints.map((held) => ({ ...held, tokens: '0' })) } });
    });
    await client.openEntry({ signer: wallet.signer, mint: 'TUSD' }, until());
    const page = await stage.open(t, wallet, merchant.create('late reader', plan), isEmpty);
    await sees(page, '#subscribe-terms', 'In your wallet0 TUSD');
    await page.unrouteAll({ behavior: 'wait' });

    await page.route('**/api/vault/transactions', () => {});
    const [request] = await Promise.all([page.waitForRequest('**/api/vault/transactions'), press(page, 'Deposit 30.03 TUSD and subscribe')]);
    await page.reload();
    await press(page, 'Continue and subscribe');
    await sees(page, '#signing-text', 'Solana does not show your deposit');
    await fetch(request.url(), { method: 'POST', headers: request.headers(), body: request.postData(), ...until() });
    await sees(page, '#subscribe-state', 'The first payment is due now. Your balance covers the next 3 payments.');
    assert.equal(page.prompts, 2, 'signatures: the deposit and the approval');
  });

  test('is approved with one button, and ended in the list of another browser', bounded, async (t) => {
    const customer = await stage.counted('customer');
    const page = await stage.open(t, customer, merchant.create('customer', { ...plan, per: 'week' }));
    await page.getByRole('button', { name: 'Subscribe', exact: true }).dblclick();
    await sees(page, '#subscribe-title', 'Subscribed');
    assert.equal(page.prompts, 1, 'signatures');

    const other = await stage.open(t, customer);
    await sees(other, '#subscribed li', /10 TUSD a week.*first payment is due now/);
    await press(other, 'Cancel');
    await sessionsOnce(customer, (listed) => listed.length === 0);
    await other.locator('#subscriptions').waitFor({ state: 'hidden' });
  });

  test('with a new share shows who gets what, needs a new approval, and pays both', bounded, async (t) => {
    const [customer, platform] = await Promise.all([stage.counted('member'), stage.counted('platform')]);
    const shared = { ...plan, label: 'Letters', shares: { [platform.address]: '10%' } };
    const [plain, link] = [plan, shared].map((terms) => merchant.create('member', terms));
    const first = subscriptionBudget(parseSubscriptionLink(client.network, plain));
    await settles(client.setBudget({ signer: customer.signer, ...first }));
    await sees(await stage.open(t, platform, link), '#subscribe-state', 'You receive a share');

    const page = await stage.open(t, customer, link);
    await sees(page, '#subscribe-state', 'You have this subscription on other terms');
    await sees(page, '#subscribe-parts', /gets9 TUSD.*gets1 TUSD/);
    await sees(page, '#subscribe-consent', 'can change who gets what');
    assert.match(await page.textContent('#subscribe-limits'), new RegExp(`To${shop.address}Also to${platform.address}`));
    await fits(page, 'subscribe-shares');
    await press(page, 'Approve the new terms');
    await sessionsOnce(customer, ([{ standing }]) => standing.payees.length === 2);
    await sees(page, '#subscribe-title', 'Subscribed');

    const want = await merchant.charge('member', shared, until());
    assert.deepEqual([want.amount, want.shares], [9_000_000n, [{ to: platform.address, amount: 1_000_000n }]]);
    await settles(want);
    const nodes = [new URL(link).origin];
    const lost = createParadoxClient({ nodes, network: client.file, store: createMemoryStore() });
    const recovered = createSubscriptions(lost, { secret, to: shop.address });
    assert.deepEqual(await recovered.charge('member', shared, until()), want, 'the answer after a lost outbox');

    await page.getByRole('link', { name: 'Go to my wallet' }).click();
    await sees(page, '#subscribed li', /LettersThe name is not verified.10 TUSD a month to \S+ and \S+/);
  });

  test('stays with its first wallet, and says so if its link was damaged', bounded, async (t) => {
    const [first, friend] = await Promise.all([stage.counted('first'), stage.counted('friend')]);
    const link = merchant.create('forwarded', { ...plan, label: 'News' });
    const isTaken = async (page) => {
      await sees(page, '#subscribe-state', 'Ask the merchant for a link of your own');
      assert.deepEqual([await page.locator('#subscribe button:visible').count(), page.prompts], [0, 0]);
    };

    const early = await stage.open(t, friend, link);
    await early.locator('#subscribe-approve').waitFor();
    await settles(client.setBudget({ signer: first.signer, ...subscriptionBudget(parseSubscriptionLink(client.network, link)) }));
    await press(early, 'Subscribe');
    await isTaken(early);

    await settles(client.revokeSession({ signer: first.signer, key: keyIn(link) }));
    const late = await stage.open(t, friend, link);
    await isTaken(late);
    await fits(late, 'subscribe-taken');

    await late.goto(`${link}.`);
    await sees(late, '#subscribe-state', 'cut short or changed on its way');
  });

  test("shows what its key has already, and ends or replaces that only on the person's press", bounded, async (t) => {
    const owner = await stage.counted('agent owner');
    const link = merchant.create('taken', plan);
    const terms = { signer: owner.signer, key: keyIn(link), mint: 'TUSD', maxVolume: '3', payees: [keyOf(3).address] };
    await settles(client.setBudget({ ...terms, period: 'month' }));

    const page = await stage.open(t, owner, link);
    await sees(page, '#subscribe-state', 'replaces a permission that you gave for something else');
    await sees(page, '#subscribe-terms', /You now havea session that can pay only .*, up to 3 TUSD each month/);

    await page.goto(merchant.create('taken', { ...plan, per: 'day' }));
    await sees(page, '#subscribe-state', 'End those first');
    assert.deepEqual([await page.locator('#subscribe-approve').isVisible(), page.prompts], [false, 0]);
    await press(page, 'End the earlier session');
    await press(page, 'Subscribe');
    await sessionsOnce(owner, ([session]) => session?.standing.period === 'day');
  });

  test('is not approved by a receive-only entry, or from a damaged link', bounded, async (t) => {
    const till = await stage.counted('till');
    await client.receiveOnly({ signer: till.signer, mint: 'TUSD' }, until());
    const link = merchant.create('till', plan);
    const page = await stage.open(t, till, link);
    await sees(page, '#subscribe-funds', 'receive-only, so it cannot pay');
    assert.equal(await page.locator('#subscribe button:visible').count(), 0, 'buttons');

    await page.goto(merchant.create('other', { ...plan, mint: 'GEM' }).replace('per=month', 'per=year'));
    await sees(page, '#subscribe-title', 'This link cannot be used');
    assert.equal(await page.locator('#subscribe button:visible').count(), 0, 'buttons');
  });
});
