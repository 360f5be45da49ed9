// Commissions and royalties on the wallet page, on a phone's screen in headless Chromium.
//   QUICK=1   leaves out the resales, which take most of the time
import assert from 'node:assert/strict';
import { after, before, test } from 'node:test';

import { formatRequestLink } from '@phantom-paradox/client';
import { shareOf } from '@phantom-paradox/core';

import { bounded, fill, fits, isIdle, press, sees, startStage, until } from './phone.js';

const mint = 'TUSD';
const slow = { ...bounded, skip: Boolean(process.env.QUICK) };

let stage, client, ann, ben, platform, studio;

before(async () => {
  stage = await startStage();
  ({ client } = stage);
  [ann, ben, platform, studio] = await Promise.all(['ann', 'ben', 'platform', 'studio'].map((n) => stage.counted(n)));

  const { mints } = client.network;
  for (const { symbol } of mints.filter((other) => other.symbol !== mint)) {
    await client.openEntry({ signer: studio.signer, mint: symbol });
  }
  for (const waiting = until(); (await client.wallet(studio.address, waiting)).entries.length < mints.length;);
}, bounded);
after(() => stage?.stop(), bounded);

const balanceOf = async ({ address }) => (await client.wallet(address)).entries.find((e) => e.symbol === mint).balance;
const settled = async (sent) => client.waitFor(await sent, 'settled', until());

/** Returns by how much some steps change the balances of Ann, Ben, the platform and the studio. The fee is 0.1%. */
async function changesBy(steps) {
  const balances = () => Promise.all([ann, ben, platform, studio].map(balanceOf));
  const old = await balances();
  await steps();
  return (await balances()).map((balance, k) => balance - old[k]);
}

/** Returns the link of an order of 10 TUSD from Ben. By default the platform takes 10%. */
const linkOf = (reference, shares = { [platform.address]: '10%' }) =>
  formatRequestLink(client.network, stage.address, { to: ben.address, mint, amount: '10', shares, reference });

/** Gives Ann a new item of the studio with a royalty of 5%. */
const issue = async (name) =>
  (await settled(client.issue({ signer: studio.signer, item: name, to: ann.address, royalty: '5%' }))).intent.item;

/** Opens a wallet's list of received payments, and returns the row that has a text. */
async function receivedRow(t, wallet, hasText) {
  const page = await stage.open(t, wallet);
  await page.click('#tab-request');
  const row = page.locator('#received li', { hasText });
  await row.waitFor();
  return { page, row };
}

test('a checkout shows and pays each part, and each payee refunds its own', bounded, async (t) => {
  const buyer = await stage.open(t, ann, linkOf('order 1'));
  await sees(buyer, '#checkout-parts', /gets9 TUSD.*gets1 TUSD/);
  await sees(buyer, '#checkout-quote', 'Total10.01 TUSD');
  await fits(buyer, 'split-checkout');

  const pay = async () => {
    await press(buyer, 'Pay');
    await sees(buyer, '#checkout-state', 'You paid 10 TUSD.');
  };
  assert.deepEqual(await changesBy(pay), [-10_010_000n, 9_000_000n, 1_000_000n, 0n]);

  for (const [wallet, received, then] of [
    [ben, /^9 TUSDorder 1.*still holds 1 TUSD/, /9 TUSD of it has been refunded.*still holds 1 TUSD/],
    [platform, /^1 TUSDyour share of a payment/, 'All of it has been refunded.'],
  ]) {
    const { page, row } = await receivedRow(t, wallet, received);
    await fits(page, `split-received-${wallet === ben ? 'seller' : 'platform'}`);
    await press(row, 'Refund');
    await press(page.locator('#pay'), 'Refund');
    await sees(page, '#intents li', /Refund of “order 1”.*It is settled/);
    await sees(buyer, '#checkout-state', then);
    await fits(buyer, `split-refunded-${wallet === ben ? 'partly' : 'fully'}`);
  }
  assert.equal(await balanceOf(ann), 99_990_000n);
});

test("a stranger's split pays no request that it shorts, and shows no more than a wallet got", bounded, async (t) => {
  const split = (to, amount, memo, shares) => stage.pay(ann, to, amount, { memo, shares });
  await Promise.all([
    split(ben, '10', 'order 2', { [platform.address]: '0.5' }),
    split(ben, '10', 'order 2', { [studio.address]: '1' }),
    split(platform, '11', 'order 2', { [ben.address]: '10' }),
    split(ben, '30', 'order 3', { [studio.address]: '20' }),
  ]);

  const page = await stage.open(t, ben, linkOf('order 2', {}));
  await sees(page, '#checkout-state', 'This is your own request.');
  await page.goto(linkOf('order 3', {}));
  await sees(page, '#checkout-state', 'paid 10 TUSD.');
  await page.goto(linkOf('order 2'));
  await sees(page, '#checkout-state', 'This is your own request.');

  // Only the payment that gives both payees their parts is listed, although three others have its reference.
  await split(ben, '10', 'order 2', { [platform.address]: '1' });
  await sees(page, '#checkout-state', 'paid 10 TUSD.');
  assert.doesNotMatch(await page.innerText('#checkout-state'), /twice|times/);

  await page.click('#checkout-leave');
  await sees(page, '#intents li', /Received 10 TUSD from.*order 3/);
  await sees(page, '#intents li', 'Received 10 TUSD as a share of a payment');
  assert.doesNotMatch(await page.innerText('#intents'), /30 TUSD|11 TUSD/);

  const payer = await stage.open(t, ann);
  await sees(payer, '#intents li', /Paid 30 TUSD to .* and 1 other.*gets 10 TUSD and .* gets 20 TUSD/);
  assert.equal(await payer.locator('#intents li', { hasText: 'order 3' }).count(), 1, 'the rows of one payment');
  await fits(payer, 'split-activity');
});

test("a stranger's many refunds of its own share do not hold up the list of a payee", bounded, async (t) => {
  const { id } = await stage.pay(ann, studio, '2', { memo: 'flood', shares: { [platform.address]: '1' } });
  const memo = `refund ${id.slice('bafkrei'.length)}`.slice(0, 47);
  const refunds = await Promise.all(
    Array.from({ length: 40 }, (_, k) => stage.pay(platform, ann, 1n, { memo: `${memo} ${k}` })),
  );

  const read = new Set();
  const count = (page) => page.on('request', (r) => read.add(refunds.find((one) => r.url().includes(one.id))?.id));
  const page = await stage.open(t, studio, stage.address, count);
  await page.click('#tab-request');
  const row = page.locator('#received li', { hasText: 'flood' });
  await row.getByRole('button', { name: 'Refund' }).waitFor();
  assert.ok(read.size < refunds.length, `the page has asked for ${read.size} of ${refunds.length} refunds, want fewer`);
  assert.doesNotMatch(await row.innerText(), /still holds/);
});

test('a player resells at a new price, which keeps the royalty and a commission', slow, async (t) => {
  const item = await issue('sword');
  const seller = await stage.open(t, ann);
  await press(seller.locator('#own li', { hasText: 'sword' }), 'Sell');
  await fill(seller, 'sell', { amount: '10' });
  await sees(seller, '#sell .proceeds', 'You receive9.5 TUSDThe issuer gets0.5 TUSD (5% royalty)');
  await fits(seller, 'royalty-sell');

  // A marketplace has made the offer, with its commission.
  const shares = { [platform.address]: '2%' };
  await client.ask({ signer: ann.signer, item, mint, amount: '10', shares, reference: 'sword' });
  await press(seller.locator('#own li', { hasText: 'sword' }), 'Change price');
  await fill(seller, 'reprice', { amount: '20' });
  await sees(seller, '#reprice .proceeds', 'You receive18.6 TUSD');
  await press(seller, 'Change it');
  await sees(seller, '#intents li', /Offer sword for 20 TUSD.*you receive 18.6 TUSD/);
  await isIdle(seller);
  assert.equal(await seller.isVisible('#notice'), false, await seller.textContent('#notice-text'));

  const [{ id }] = await client.asks({ item, show: 'buyable' });
  const buyer = await stage.open(t, ben, `${stage.address}#buy:${id}`);
  await sees(buyer, '#deal-asks', /The seller gets18.6 TUSD.*The issuer gets1 TUSD \(royalty\)/);
  await fits(buyer, 'royalty-buy');

  const buy = async () => {
    await press(buyer.locator('#deal'), 'Buy for 20 TUSD');
    await sees(buyer, '#intents li', /Bought sword.*It is settled/);
  };
  assert.deepEqual(await changesBy(buy), [18_600_000n, -20_020_000n, 400_000n, 1_000_000n]);

  const { page } = await receivedRow(t, studio, '1 TUSDas your royalty on a sale of sword');
  await sees(page, '#intents li', 'Received 1 TUSD as a royalty on a sale of sword');
  await fits(page, 'royalty-studio');
});

test('a player resells by auction, and the studio gets its royalty', slow, async (t) => {
  const item = await issue('shield');
  const [seller, bidder] = await Promise.all([stage.open(t, ann), stage.open(t, ben, `${stage.address}#item:${item}`)]);
  await fill(bidder, 'bid', { amount: '1' });
  await sees(bidder, '#bid .proceeds', 'The seller gets0.95 TUSD');

  await seller.click('#tab-bids');
  await seller.selectOption('#lot [name=item]', item);
  await fill(seller, 'lot', { least: '2' });
  await sees(seller, '#lot .proceeds', 'You receive1.9 TUSD');
  await seller.selectOption('#lot [name=duration]', '60');
  await press(seller, 'Open the auction');
  await sees(seller, '#lots li', 'Auction of');

  const linkIn = (page, kind) =>
    page.evaluate((pattern) => Object.values(localStorage).join().match(pattern)[0], `#${kind}:[^"]+`);
  await bidder.goto(stage.address + (await linkIn(seller, 'lot')));
  await sees(bidder, '#deal-title', 'Auction of shield');
  await fill(bidder, 'bid', { amount: '4' });
  await sees(bidder, '#bid .proceeds', 'The seller gets3.8 TUSDThe issuer gets0.2 TUSD (5% royalty)');
  await fits(bidder, 'royalty-bid');
  await press(bidder, 'Sign the bid');
  await sees(bidder, '#made-bids li', 'the issuer gets 0.2 TUSD');

  await fill(seller, 'take', { links: await linkIn(bidder, 'bid') });
  await press(seller, 'Add');
  await sees(seller, '#lots li', 'The best bid is 4 TUSD. Of the price, you receive 3.8 TUSD');
  await fits(seller, 'royalty-close');

  const close = async () => {
    await press(seller, 'Close and sell');
    for (const waiting = until(); !(await client.wallet(ben.address, waiting)).items.includes(item););
  };
  assert.deepEqual(await changesBy(close), [3_800_000n, -4_004_000n, 0n, 200_000n]);
});

test('an item that the page issues has a royalty, which an offer keeps through upkeep', slow, async (t) => {
  const issuer = await stage.open(t, studio);
  await issuer.click('#tab-market');
  await fill(issuer, 'issue', { name: 'helmet', royalty: '0.05' });
  await press(issuer, 'Issue');
  await sees(issuer, '#issue', 'Enter a percentage up to 25%');
  await fill(issuer, 'issue', { royalty: '2,5 %' });
  await press(issuer, 'Issue');
  await sees(issuer, '#intents li', /Issued helmet with a royalty of 2.5%.*It is settled/);

  const [cat, item] = [await stage.counted('cat'), `${studio.address}/helmet`];
  const first = await client.ask({ signer: studio.signer, item, mint, amount: '1', reference: 'helmet' });
  await settled(client.buy({ signer: cat.signer, ask: first }));

  const page = await stage.open(t, cat);
  await press(page.locator('#own li', { hasText: 'helmet' }), 'Sell');
  await fill(page, 'sell', { amount: '8' });
  await press(page, 'Offer');
  await sees(page, '#intents li', /Offer helmet for 8 TUSD.*you receive 7.8 TUSD/);
  const [old] = await client.asks({ item, from: cat.address });

  // These use up the nonces behind the offer, so the page must move it for its next payment.
  const tip = (k) => client.pay({ signer: cat.signer, to: ben.address, mint, amount: 1n, reference: `tip ${k}` });
  for (let k = 0; k < 1023; k += 93) {
    const sent = await Promise.all(Array.from({ length: 93 }, (_, n) => tip(k + n)));
    await settled(sent.at(-1));
  }
  await page.click('#tab-pay');
  await fill(page, 'pay', { to: ben.address, amount: '1', memo: 'last' });
  await press(page, 'Pay');
  await sees(page, '#intents li', /last.*It is settled/);

  let moved;
  for (const waiting = until(); !moved || moved.id === old.id;) [moved] = await client.asks({ item }, waiting);
  assert.deepEqual([moved.ask.amount, shareOf(moved.ask, studio.address)], [8_000_000n, 200_000n]);
});
