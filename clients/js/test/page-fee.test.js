// The wallet page across a change of the fee, in headless Chromium. The page first gets a file with half of the network's
// rate, so the node refuses what it signs, as it does once the notice of a raise has ended.
import assert from 'node:assert/strict';
import { after, before, test } from 'node:test';

import { formatRequestLink } from '@phantom-paradox/client';

import { bounded, fill, isIdle, press, sees, startStage, until } from './phone.js';

let stage, client, ann, shop;

before(async () => {
  stage = await startStage();
  ({ client } = stage);
  [ann, shop] = await Promise.all([stage.counted('ann'), stage.counted('shop')]);
}, bounded);
after(() => stage?.stop(), bounded);

const linkOf = (reference) => formatRequestLink(client.network, stage.address, { to: shop.address, mint: 'TUSD', amount: '10', reference });

/** Answers a page's next request for the network file with the lower rate. Later ones get the network's own. */
const halveFee = (page) => page.route('**/network.json', async (route) => {
  const file = await (await route.fetch()).json();
  await route.fulfill({ json: { ...file, amendments: [{ height: 1, time: file.time, fee_bps: file.fee_bps / 2 }] } });
}, { times: 1 });

const openOutdated = (t, wallet, link) => stage.open(t, wallet, link, halveFee);

/** Presses a button before and after a reload, and returns the nonce of the signature that was refused. */
async function payAcrossReload (page, name = 'Pay') {
  await press(page, name);
  await sees(page, '#notice-text', 'The network has changed its fee. Reload the page');
  const refused = await page.evaluate(() => Object.values(localStorage).join().match(/kind: pay.*?nonce: (\d+)/)[1]);

  await page.reload();
  await press(page, name);
  return BigInt(refused);
}

/** Returns the fee and the nonce of each payment from one wallet to another, once a later one has settled behind them. */
async function paymentsOf (from, to, memo) {
  await stage.pay(from, to, '0.01');
  const found = [];
  for await (const { intent } of client.payments({ to: to.address, memo })) found.push([intent.fee, intent.nonce]);
  return found;
}

test('a form that was refused for its fee pays once after a reload, under the same nonce', bounded, async (t) => {
  const page = await openOutdated(t, ann);
  await fill(page, 'pay', { to: shop.address, amount: '10', memo: 'rent' });
  await sees(page, '#pay-quote', '10.005 TUSD');
  const nonce = await payAcrossReload(page);
  await sees(page, '#intents li', /rent.*It is settled/);
  assert.deepEqual(await paymentsOf(ann, shop, 'rent'), [[10_000n, nonce]]);
});

test('so does a checkout, and a page with another rate counts its payment', bounded, async (t) => {
  const onlooker = await openOutdated(t, shop, linkOf('order 1'));
  const page = await openOutdated(t, ann, linkOf('order 1'));
  const nonce = await payAcrossReload(page);
  await sees(page, '#checkout-details', 'Network fee0.01 TUSD');
  await sees(onlooker, '#checkout-state', 'paid 10 TUSD');
  assert.deepEqual(await paymentsOf(ann, shop, 'order 1'), [[10_000n, nonce]]);
});

test('so does a refund', bounded, async (t) => {
  const { id } = await stage.pay(ann, shop, '4', { memo: 'order 2' });
  const page = await openOutdated(t, shop);
  await page.click('#tab-request');
  await press(page.locator('#received li', { hasText: 'order 2' }), 'Refund');
  const nonce = await payAcrossReload(page, 'Refund');
  await sees(page, '#intents li', /Refund of “order 2”.*It is settled/);
  assert.deepEqual(await paymentsOf(shop, ann, `refund ${id.slice('bafkrei'.length)}`), [[4000n, nonce]]);
});

test('a form whose payment has settled pays nothing at another rate', bounded, async (t) => {
  const page = await stage.open(t, ann);
  await fill(page, 'pay', { to: shop.address, amount: '10', memo: 'tip' });
  const form = await page.evaluate(() => ({ ...sessionStorage }));
  await press(page, 'Pay');
  await sees(page, '#intents li', /tip.*It is settled/);

  // The tab keeps the form as it was pressed, as after a reload that came before the node's answer.
  await page.evaluate((saved) => Object.assign(sessionStorage, saved) && undefined, form);
  await halveFee(page);
  await page.reload();
  await sees(page, '#pay-quote', '10.005 TUSD');
  await press(page, 'Pay');
  await sees(page, '#notice-text', 'you have paid only once');
  assert.equal(page.prompts, 1, 'signatures');
});

test('a page that stays open signs no bid at its old rate', bounded, async (t) => {
  await client.waitFor(await client.issue({ signer: shop.signer, item: 'vase' }), 'settled', until());
  const page = await openOutdated(t, ann, `${stage.address}#item:${shop.address}/vase`);
  await fill(page, 'bid', { amount: '3' });
  await press(page, 'Sign the bid');
  await sees(page, '#notice-text', 'changed its fee from 0.05 % to 0.1 %. Nothing was signed');
  await isIdle(page);
  assert.equal(page.prompts, 0, 'signatures');

  await Promise.all([page.waitForEvent('load'), press(page, 'Reload the page')]);
  await fill(page, 'bid', { amount: '3' });
  await sees(page, '#bid-quote', '3.003 TUSD');
});
