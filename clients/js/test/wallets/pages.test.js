// The wallet page and the operator's page with imitated wallets and devices.
//   SHOTS=DIR   keeps pictures
import assert from 'node:assert/strict';
import { after, before, test } from 'node:test';

import { createKeypairSigner } from '@phantom-paradox/core';

import {
  addDevice, bounded, connect, move, newPage, pay, phone, picture, press, register, sees, startNode, startSmallNetwork, withdraw,
} from './stage.js';

const signerOf = (seed) => createKeypairSigner(new Uint8Array(32).fill(seed));

let net;
before(async () => { net = await startSmallNetwork(); }, bounded);
after(() => net?.stop(), bounded);

async function open (t, name, signer, device) {
  const page = await newPage(t, phone);
  const signed = await addDevice(page, name, signer, device);
  await connect(page, `${net.nodes[0]}/wallet`);
  return { page, signed };
}

async function getTestMoney (page) {
  await press(page, 'Get test money');
  await sees(page, '#balances .big', /^1,000$/);
}

test('a wallet that signs only transactions is warned first, and then deposits and withdraws', bounded, async (t) => {
  const { page } = await open(t, 'Ledger adapter', (await net.fundedWallet('adapter')).signer);
  await sees(page, '#limits', 'cannot pay');
  await sees(page, '#outside', 'In your wallet');
  await picture(page, 'warning');

  await move(page, 'Deposit', '5');
  await sees(page, '#balances .big', /^5$/);
  await pay(page, net.file.feeOwner, '1');
  await sees(page, '#notice-text', 'cannot sign messages');
  await withdraw(page, '5');
});

test("a device's reason is shown as text, and its owner's refusal is not", bounded, async (t) => {
  const { signer } = await net.fundedWallet('ledger', 5);
  for (const [device, want] of [
    [undefined, /0x6a81.*unable to pay.*still withdraw/],
    [{ text: '<b>Locked</b>' }, /<b>Locked<\/b>/],
    [{ text: 'User rejected the request.' }, /^Your wallet did not sign. Nothing was sent.$/],
  ]) {
    const { page } = await open(t, 'Ledger 1.9.0', signer, device);
    await sees(page, '#balances .big', /^5$/);
    await pay(page, net.file.feeOwner, '1');
    assert.match(await page.innerText('#notice-text >> visible=true'), want);
  }
});

test('a first payment with test money needs no transaction of the wallet', bounded, async (t) => {
  const { page, signed } = await open(t, 'Trezor', signerOf(1));
  await getTestMoney(page);
  await pay(page, net.file.feeOwner, '1');
  await sees(page, '#intents', 'It is settled');
  assert.deepEqual([signed, await page.innerText('#limits')], [['offchain'], '']);
});

test('test money whose answer was lost is deposited once', bounded, async (t) => {
  const { page, signed } = await open(t, 'Brave', signerOf(2));
  await sees(page, '.practice');
  await page.route('**/api/faucet', (route) => route.fetch().then(() => route.abort()), { times: 1 });
  await press(page, 'Get test money');
  await sees(page, '#notice-text', 'No test money');

  await press(page, 'Get test money');
  await sees(page, '#result', 'You got 1,000 TUSD');
  await sees(page, '#balances .big', /^1,000$/);
  assert.deepEqual(signed, []);
});

test('a joined node says why it has no practice wallet, and a hardware key signs in to it', bounded, async (t) => {
  const signer = signerOf(4);
  const command = `paradox run --init --home joined --network demo/network.json --admin-operators ${signer.address}`;
  const node = await startNode(t, net.directory, command);
  const page = await newPage(t, phone);
  await addDevice(page, 'Ledger, newest', signer);

  await page.goto(`${node}/wallet`);
  await sees(page, '#no-faucet', /no practice wallet.*api\.faucet/);
  await picture(page, 'no-faucet');
  await connect(page, `${node}/operator`);
  await sees(page, '#who', /^signed in$/);
});

test('a phone is offered wallet apps until it has a wallet for Solana', bounded, async (t) => {
  const origin = 'https://node.test';
  const page = await newPage(t, phone);
  await page.route(`${origin}/**`, async (route) =>
    route.fulfill({ response: await route.fetch({ url: route.request().url().replace(origin, net.nodes[0]) }) }));
  await register(page, JSON.stringify({ name: 'Brave', accounts: [], features: { 'bitcoin:connect': {} } }));

  for (const hasWallet of [false, true]) {
    if (hasWallet) await addDevice(page, 'Brave', signerOf(5));
    for (const path of ['/wallet', '/operator', `/wallet#item:${net.file.feeOwner}/sword`]) {
      await page.goto('about:blank');
      await page.goto(origin + path);
      await page.locator('#wallets:not([aria-busy])').waitFor({ state: 'attached' });
      await picture(page, `apps-${hasWallet}-${path.length}`);

      const links = await page.getByRole('link', { name: /^Open in/ }).evaluateAll((all) => all.map((a) => a.pathname));
      const opened = links.map((link) => decodeURIComponent(link.split('/').pop()));
      assert.deepEqual(opened, hasWallet ? [] : [origin + path, origin + path], path);
      assert.equal(await page.getByRole('button', { name: 'Brave' }).count(), Number(hasWallet), path);
    }
  }
});
