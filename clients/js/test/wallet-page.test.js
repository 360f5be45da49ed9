// The wallet page of a node in headless Chromium, with a Wallet Standard wallet of the test's own that can misbehave.
//   SHOTS=DIR   keeps pictures of it
import assert from 'node:assert/strict';
import { once } from 'node:events';
import { readFile } from 'node:fs/promises';
import { createServer as createPageServer } from 'node:http';
import { createServer } from 'node:net';
import { join } from 'node:path';
import { after, before, test } from 'node:test';

import { createParadoxClient, describeMissingEntry } from '@phantom-paradox/client';
import { createKeypairSigner, signatureFromBytes } from '@phantom-paradox/core';
import { chromium } from 'playwright-core';

import { binary, deadline, launch, startNetwork } from './network.js';

const bounded = { timeout: 4 * deadline };
const until = () => AbortSignal.timeout(deadline);

let net, client, browser, payer, other, payee, saver;

before(async () => {
  net = await startNetwork();
  client = createParadoxClient({ nodes: net.nodes, network: net.file });
  [payer, other, payee] = [await net.fundedWallet('payer', 5), await net.fundedWallet('other', 7), await net.fundedWallet('payee', 1)];
  for (const { signer } of [payer, other, payee]) {
    while ((await client.wallet(signer.address, { signal: until() })).entries.length === 0);
  }
  saver = await net.fundedWallet('saver'); // without a deposit
  browser = await chromium.launch({ executablePath: process.env.CHROMIUM ?? '/usr/bin/chromium', timeout: deadline, args: ['--disable-gpu', '--no-first-run', '--disable-background-networking'] });
}, bounded);
after(async () => { await browser?.close(); await net?.stop(); }, bounded);

// window.ghost says how the wallet behaves: refuses, alters, or late (it answers when window.answer is called).
const ghost = ({ addresses, offchain, signsIn }) => {
  window.ghost = {};
  const feature = offchain ? 'solana:signOffchainMessage' : 'solana:signMessage';
  const account = (address) => ({ address, publicKey: new Uint8Array(32), chains: [], features: [feature] });
  const listeners = [];
  window.switchTo = (address) => listeners.forEach((hear) => hear({ accounts: [account(address)] }));
  const sign = async ({ address }, message) => {
    if (window.ghost.refuses) throw new Error('the user said no');
    if (window.ghost.late) await new Promise((resolve) => { window.answer = resolve; });
    const signed = window.ghost.alters ? new Uint8Array([...message, 33]) : message;
    return [signed, Uint8Array.from(await window.ghostSign(address, [...signed]))];
  };
  const wallet = {
    name: 'Ghost', version: '1.0.0', icon: 'data:image/svg+xml,', chains: ['solana:devnet'], accounts: [],
    features: {
      'standard:connect': { connect: async () => ({ accounts: [account(addresses[0])] }) },
      'solana:signTransaction': {
        signTransaction: async ({ account: { address }, transaction }) => {
          if (window.ghost.refuses) throw new Error('the user said no');
          return [{ signedTransaction: Uint8Array.from(await window.ghostSignTransaction(address, [...transaction])) }];
        },
      },
      'standard:events': { on: (_, hear) => { listeners.push(hear); return () => {}; } },
      [feature]: offchain
        ? {
          supportedMessageVersions: [1],
          signOffchainMessage: async (input) => {
            const head = [255, ...new TextEncoder().encode('solana offchain'), 1, 1, ...input.requiredSigners[0]];
            const [signedOffchainMessage, signature] = await sign(input.account, new Uint8Array([...head, ...new TextEncoder().encode(input.message)]));
            return [{ signedOffchainMessage, signature }];
          },
        }
        : { signMessage: async (input) => { const [signedMessage, signature] = await sign(input.account, input.message); return [{ signedMessage, signature }]; } },
    },
  };
  if (signsIn) {
    // As the Wallet Standard has it: the wallet makes the text, and signs none of a domain that is not the page's.
    const labels = { uri: 'URI', version: 'Version', chainId: 'Chain ID', nonce: 'Nonce', issuedAt: 'Issued At', expirationTime: 'Expiration Time' };
    wallet.features['solana:signIn'] = {
      signIn: async (input) => {
        if (input.domain !== location.host) throw new Error(`${location.host} asks in the name of ${input.domain}`);
        const fields = Object.entries(labels).filter(([name]) => input[name] !== undefined).map(([name, label]) => `${label}: ${input[name]}`);
        const text = `${input.domain} wants you to sign in with your Solana account:\n${input.address}\n\n${input.statement}\n\n${fields.join('\n')}`;
        const [signedMessage, signature] = await sign(account(input.address), new TextEncoder().encode(text));
        return [{ account: account(input.address), signedMessage, signature }];
      },
    };
  }
  window.wallet = wallet;
  const register = ({ register: add }) => add(wallet);
  window.addEventListener('wallet-standard:app-ready', (event) => register(event.detail));
  window.dispatchEvent(new CustomEvent('wallet-standard:register-wallet', { detail: register }));
};

async function open (t, { offchain = false, hash = '', wallet = payer, refusals = 0, itemName, ...options } = {}) {
  const context = await browser.newContext({ viewport: { width: 1100, height: 900 }, ...options });
  t.after(() => context.close(), bounded);
  context.setDefaultTimeout(deadline);
  const page = await context.newPage();
  const [errors, requests] = [[], []];
  page.on('console', (m) => { if (['error', 'warning'].includes(m.type())) errors.push(m.text()); });
  page.on('pageerror', (error) => errors.push(String(error)));
  context.on('request', (r) => requests.push(r.url()));
  const signers = new Map([payer, other, payee, saver, wallet].map(({ signer }) => [signer.address, signer]));
  await page.exposeFunction('ghostSign', async (address, message) => [...await signers.get(address).sign({ message: Uint8Array.from(message), text: '' })]);
  await page.exposeFunction('ghostSignTransaction', async (address, transaction) => [...await signers.get(address).signTransaction(Uint8Array.from(transaction))]);
  await page.addInitScript(ghost, { addresses: [wallet.signer.address], offchain });
  if (itemName !== undefined) { // a testnet's items have no metadata
    await page.route('**/api/vault/wallets/*/items', async (route) => {
      const response = await route.fetch();
      const json = await response.json();
      json.items?.forEach((i) => { i.name = itemName; });
      await route.fulfill({ response, json });
    });
  }
  const answer = await page.goto(`${net.nodes[0]}/wallet${hash}`);
  assert.match(answer.headers()['content-security-policy'], /default-src 'none'.*connect-src 'self'/);
  await page.getByRole('button', { name: 'Ghost' }).click();
  await page.locator('#outside', { hasText: 'Outside the vault' }).waitFor({ state: 'attached' }); // it is behind its summary
  t.after(() => {
    // Browsers log an answer that refuses something as an error of the page.
    const refused = errors.filter((e) => e.includes('status of 422'));
    assert.deepEqual([refused.length, errors.filter((e) => !refused.includes(e))], [refusals, []]);
    assert.deepEqual(requests.filter((r) => !r.startsWith(net.nodes[0])), [], 'a request left the node');
  });
  return page;
}

/** Opens a page of any node with the test's wallet. */
async function visit (t, address, { signsIn = false, account = payer.signer.address }) {
  const context = await browser.newContext({ viewport: { width: 1100, height: 900 } });
  t.after(() => context.close(), bounded);
  context.setDefaultTimeout(deadline);
  const page = await context.newPage();
  await page.exposeFunction('ghostSign', async (_, message) => [...await payer.signer.sign({ message: Uint8Array.from(message), text: '' })]);
  await page.addInitScript(ghost, { addresses: [account], offchain: false, signsIn });
  await page.goto(address);
  return page;
}

/** A port of this machine that nothing listens at. */
const freePort = () => new Promise((resolve, reject) => {
  const server = createServer().once('error', reject);
  server.listen(0, '127.0.0.1', () => { const { port } = server.address(); server.close(() => resolve(port)); });
});

const picture = async (page, name) => { if (process.env.SHOTS) await page.screenshot({ path: join(process.env.SHOTS, `${name}.png`), fullPage: true }); };
const balance = async (wallet) => (await client.wallet(wallet.signer.address, { signal: until() })).entries.find((e) => e.symbol === 'TUSD').balance;
const pending = async (wallet) => (await client.wallet(wallet.signer.address, { signal: until() })).pending.length;
const pay = async (page, amount) => {
  await page.getByLabel('To', { exact: true }).fill(payee.signer.address);
  await page.locator('#pay [name=mint]').selectOption('TUSD');
  await page.locator('#pay [name=amount]').fill(amount);
  await page.getByRole('button', { name: 'Pay', exact: true }).click();
};
const settled = (page) => page.locator('#intents li', { hasText: 'It is settled' }).first().waitFor();

test('a payment is signed, followed to final, and its receipt checked; a wallet that misbehaves sends nothing', bounded, async (t) => {
  const page = await open(t);
  const before = await balance(payee);
  for (const [behaves, says] of [['refuses', /refus|declin|did not sign|said no/i], ['alters', /signed other bytes/]]) {
    await page.evaluate((b) => { window.ghost = { [b]: true }; }, behaves);
    await pay(page, '1');
    await page.locator('#notice-text', { hasText: says }).waitFor();
  }

  await page.evaluate(() => { window.ghost = { late: true }; });
  await pay(page, '1');
  await page.waitForFunction(() => window.answer !== undefined);
  await page.getByRole('button', { name: 'Stop waiting' }).click();
  await page.locator('#notice-text', { hasText: 'Nothing was sent' }).waitFor();
  await page.evaluate(() => { window.ghost = {}; window.answer(); });

  await pay(page, '1.5');
  await settled(page);
  await page.getByText('The receipt was checked in this browser.').first().waitFor();
  await picture(page, 'wallet');
  assert.equal(await balance(payee) - before, 1_500_000n, 'paid once, and nothing that was refused, altered or late');
  assert.equal(await pending(payer), 0);
});

test('a payment whose connection is lost after signing is sent again, and not signed anew', bounded, async (t) => {
  const page = await visit(t, `${net.nodes[0]}/wallet`, {});
  await page.getByRole('button', { name: 'Ghost' }).click();
  await page.locator('#outside', { hasText: 'Outside the vault' }).waitFor({ state: 'attached' });
  const before = await balance(payee);
  await page.route('**/api/intents', (route) => route.abort());
  await pay(page, '0.3');
  await page.locator('#notice-text', { hasText: 'Press the button again' }).waitFor();

  await page.unroute('**/api/intents');
  await page.evaluate(() => { window.ghost = { refuses: true }; });
  await page.getByRole('button', { name: 'Pay', exact: true }).click();
  await settled(page);
  assert.equal(await balance(payee) - before, 300_000n);
});

test('a browser whose clock is wrong signs nothing', bounded, async (t) => {
  const page = await visit(t, `${net.nodes[0]}/wallet`, {});
  await page.getByRole('button', { name: 'Ghost' }).click();
  await page.locator('#outside', { hasText: 'Outside the vault' }).waitFor({ state: 'attached' });
  await page.evaluate(() => {
    const now = Date.now;
    Date.now = () => now() + 3_600_000;
    window.ghost = { late: true }; // it would wait for ever
  });
  await pay(page, '0.3');
  await page.locator('#notice-text', { hasText: 'set the clock of this machine' }).waitFor();
});

test('the network file that a node serves names only endpoints that cannot hold a key', bounded, async () => {
  const file = await (await fetch(`${net.nodes[0]}/network.json`, { signal: until() })).json();
  assert.equal(file.name, net.file.name);
  for (const endpoint of file.rpc) assert.match(endpoint, /^http:\/\/127\.0\.0\.1:\d+$/);
});

test('a wallet that switches accounts pays from the new one', bounded, async (t) => {
  const page = await open(t);
  const before = await balance(other);
  await page.evaluate((address) => window.switchTo(address), other.signer.address);
  await page.locator(`#who[title="${other.signer.address}"]`).waitFor();
  await pay(page, '2');
  await settled(page);
  assert.ok(before - await balance(other) >= 2_000_000n);
});

test('a multisig is told how it can take part, since it cannot sign', bounded, async (t) => {
  const account = 'YMN9Qj5jPNp7j14VPcML1B6xGgcPWVZUGLFU3Mnyfaf'; // no point of the curve, as all addresses of programs
  const told = (page) => page.locator('#notice-text', { hasText: /belongs to a program.*paradox wallet delegate/ }).waitFor();
  const page = await visit(t, `${net.nodes[0]}/wallet`, { account });
  await page.getByRole('button', { name: 'Ghost' }).click();
  await told(page);

  const switched = await open(t);
  await switched.evaluate((address) => window.switchTo(address), account);
  await told(switched);
  assert.equal(await switched.locator('#funds').isHidden(), true, 'the account before is not connected any more');
});

test('a phone with a hardware key pays what a link asks for', bounded, async (t) => {
  const asking = await open(t);
  await asking.getByRole('tab', { name: 'Request' }).click();
  await asking.locator('#request [name=mint]').selectOption('TUSD');
  await asking.locator('#request [name=amount]').fill('0.25');
  await asking.locator('#request [name=memo]').fill('order 7');
  await asking.getByRole('button', { name: 'Make a request' }).click();
  const link = await asking.locator('#link').getAttribute('href');
  await picture(asking, 'request');

  const hash = new URL(link).hash.replace(payer.signer.address, payee.signer.address);
  const page = await open(t, { offchain: true, hash, viewport: { width: 390, height: 844 }, colorScheme: 'dark' });
  assert.equal(await page.locator('#pay [name=memo]').inputValue(), 'order 7');
  await page.getByRole('button', { name: 'Pay', exact: true }).click();
  await settled(page);
  await picture(page, 'phone');
  const wide = await page.evaluate(() => document.documentElement.scrollWidth);
  assert.ok(wide <= 390, `the page is ${wide} px wide on a phone of 390`);
});

test('a wallet deposits, is paid by reference, and takes money out again', bounded, async (t) => {
  const page = await open(t, { wallet: saver, refusals: 1 });
  const move = async (amount, name) => {
    await page.locator('#move [name=mint]').selectOption('TUSD');
    await page.locator('#move [name=amount]').fill(amount);
    await page.getByRole('button', { name, exact: true }).click();
  };
  await move('9999999', 'Deposit');
  await page.locator('#notice-text', { hasText: 'outside the vault, and the deposit needs' }).waitFor();
  await page.evaluate(() => { window.ghost = { refuses: true }; });
  await move('3', 'Deposit');
  await page.locator('#notice-text', { hasText: 'the user said no' }).waitFor();
  await page.evaluate(() => { window.ghost = {}; });
  await move('3', 'Deposit');
  await page.locator('#balances .tile', { hasText: 'TUSD' }).locator('.big', { hasText: /^3$/ }).waitFor();

  const sent = await client.pay({ signer: payer.signer, to: saver.signer.address, mint: 'TUSD', amount: '0.5', memo: 'order 8' });
  await client.waitFor(sent.id, 'settled', { signal: until() });
  await page.getByRole('tab', { name: 'Request' }).click();
  await page.getByLabel('Find by reference').fill('order 8');
  await picture(page, 'received');
  await page.locator('#received li', { hasText: 'order 8' }).getByRole('button', { name: 'Refund' }).click();
  assert.equal(await page.locator('#pay [name=to]').inputValue(), payer.signer.address);
  await page.getByRole('button', { name: 'Pay', exact: true }).click();
  await settled(page);

  await move('2', 'Withdraw');
  await page.getByRole('button', { name: 'Take it' }).waitFor();
  await picture(page, 'withdraw');
  await page.getByRole('button', { name: 'Take it' }).click();
  await page.locator('#withdrawals:empty').waitFor({ state: 'attached' });
  assert.ok(await balance(saver) < 1_000_000n, 'what was taken, refunded and paid as fee has left the vault');
});

test('an item is offered, sold and shown; a session is opened and ended', bounded, async (t) => {
  const issued = await client.issue({ signer: payee.signer, item: 'sword' });
  await client.waitFor(issued.id, 'settled', { signal: until() });
  await client.ask({ signer: payee.signer, item: 'sword', mint: 'TUSD', amount: '0.5' });
  const page = await open(t);
  await page.getByRole('tab', { name: 'Market' }).click();
  await page.getByRole('button', { name: 'Buy for 0.5 TUSD' }).click();
  await settled(page);
  await page.getByText('Nothing is for sale.').waitFor();
  await picture(page, 'market');
  assert.deepEqual((await client.wallet(payer.signer.address)).items, [`${payee.signer.address}/sword`]);

  await page.getByRole('tab', { name: 'Sessions' }).click();
  await page.locator('#open [name=key]').fill(other.signer.address);
  await page.locator('#open [name=maxVolume]').fill('1');
  await page.getByRole('button', { name: 'Open the session' }).click();
  await page.locator('#intents li', { hasText: 'Session of 1' }).getByText('It is settled').waitFor();
  await page.locator('#revoke [name=key]').fill(other.signer.address);
  await page.getByRole('button', { name: 'End them' }).click();
  await page.locator('#intents li', { hasText: 'End the sessions' }).getByText('It is settled').waitFor();
});

test('an item goes into the vault, is sold, and its buyer takes it out; each sees where it is', bounded, async (t) => {
  const { item } = JSON.parse(await net.paradox('testnet', 'fund', payee.signer.address, '--home', net.home, '--item', '--json'));
  const seller = await open(t, { wallet: payee });
  const row = (page) => page.locator('#own li').filter({ has: page.locator(`[title$="/${item}"]`) });
  const press = (page, name) => row(page).getByRole('button', { name, exact: true }).click();
  await row(seller).getByText('in your wallet, outside the vault').waitFor();
  await seller.evaluate(() => { window.ghost = { refuses: true }; });
  await press(seller, 'Deposit');
  await seller.locator('#notice-text', { hasText: 'the user said no' }).waitFor();
  await seller.evaluate(() => { window.ghost = {}; });
  await press(seller, 'Deposit');

  await press(seller, 'Sell');
  await seller.locator('#sell [name=amount]').fill('0.4');
  await seller.locator('#sell [name=mint]').selectOption('TUSD');
  await seller.getByRole('button', { name: 'Offer', exact: true }).click();
  await row(seller).getByText('for sale for 0.4 TUSD, in the vault').waitFor();
  await picture(seller, 'items');

  const buyer = await open(t, { wallet: other, itemName: 'Sword #7' });
  await buyer.getByRole('tab', { name: 'Market' }).click();
  await buyer.locator('#asks li', { hasText: 'Sword #7' }).getByText(item.slice(0, 4)).waitFor();
  await buyer.locator('#asks li', { hasText: 'its token is in the vault' }).getByRole('button', { name: 'Buy for 0.4 TUSD' }).click();
  await settled(buyer);
  await row(seller).waitFor({ state: 'detached' });
  await press(buyer, 'Withdraw');
  await press(buyer, 'Take it');
  await row(buyer).getByText('in your wallet, outside the vault').waitFor();
  await picture(buyer, 'item-taken');
  await buyer.unrouteAll({ behavior: 'ignoreErrors' });
  const has = await client.vaultItems(other.signer.address);
  assert.deepEqual(has.map((i) => [i.mint, i.inVault]), [[item, false]]);
});

/** Serves the page as files, the way that docs/wallet.md tells, with the given text as network file. */
async function serveFiles (t, network) {
  const web = new URL('../../../node/api/web/', import.meta.url);
  const html = await readFile(new URL('wallet.html', web), 'utf8');
  const types = { css: 'text/css', js: 'text/javascript', svg: 'image/svg+xml' };
  const server = createPageServer(async ({ url }, response) => {
    if (url === '/') return response.setHeader('content-type', 'text/html').end(html.replace('name="nodes" content=""', `name="nodes" content="${net.nodes.join(' ')}"`));
    if (url === '/network.json') return response.end(network());
    const [, name, type] = /^\/assets\/(\w+\.(\w+))$/.exec(url);
    return response.setHeader('content-type', types[type]).end(await readFile(new URL(name, web)));
  }).listen(0, '127.0.0.1');
  await once(server, 'listening');
  t.after(() => { server.closeAllConnections(); server.close(); });
  return `http://127.0.0.1:${server.address().port}/`;
}

test('the page also works as files on another server, and an address that becomes another network is refused', bounded, async (t) => {
  let network = await readFile(join(net.home, 'network.json'), 'utf8');
  const page = await visit(t, await serveFiles(t, () => network), {});
  await page.getByRole('button', { name: 'Ghost' }).click();
  await page.locator('#outside', { hasText: 'Outside the vault' }).waitFor({ state: 'attached' });
  await pay(page, '0.1');
  await settled(page);
  assert.match(await page.locator('#intents a').first().getAttribute('href'), new RegExp(`^${net.nodes[0]}/intent/`));

  network = JSON.stringify({ ...JSON.parse(network), name: 'another' });
  await page.reload();
  await page.locator('#notice-text', { hasText: /This address served the network .* before.*Do not sign anything/ }).waitFor();
  assert.equal(await page.getByRole('button', { name: 'Ghost' }).count(), 0, 'no wallet is offered');
});

test('a payment that waits tells who has it and what is missing', bounded, async (t) => {
  const page = await open(t, { wallet: other, viewport: { width: 390, height: 844 } });
  await pay(page, '1000');
  const row = page.locator('#intents li', { hasText: 'Pay 1000' });
  await row.getByText('held by 4 of 4 members').waitFor();
  await row.getByText(/it needs 1001 TUSD, and the wallet can spend \d/).waitFor();
  await picture(page, 'waits');
  await pay(page, '0.1'); // of a payee that has an entry
  await page.getByLabel('To', { exact: true }).fill(net.file.members[0].key);
  await page.getByRole('button', { name: 'Pay', exact: true }).click();
  await page.locator('#entry-text', { hasText: 'cannot be paid in TUSD yet' }).waitFor();
});

test('a payee without an entry gets one from the payer, who sees the price first, and is then paid', bounded, async (t) => {
  const page = await open(t, { refusals: 1 });
  const payTo = async (to) => {
    await page.getByLabel('To', { exact: true }).fill(to);
    await page.locator('#pay [name=mint]').selectOption('TUSD');
    await page.locator('#pay [name=amount]').fill('0.7');
    await page.getByRole('button', { name: 'Pay', exact: true }).click();
  };
  await payTo('bob');
  await page.locator('#notice-text', { hasText: '"bob" is not a key' }).waitFor();
  await payTo(net.file.mints[0].mint); // a mistake that would lose the money
  await page.locator('#notice-text', { hasText: 'this address is not a wallet' }).waitFor();

  const stranger = { signer: await createKeypairSigner(crypto.getRandomValues(new Uint8Array(32))) };
  await payTo(stranger.signer.address);
  await page.locator('#entry-text', { hasText: /costs you at most 0\.00\d+ SOL/ }).waitFor();
  await picture(page, 'entry');
  await page.evaluate(() => { window.ghost = { refuses: true }; });
  await page.getByRole('button', { name: 'Open it and pay' }).click();
  await page.locator('#notice-text', { hasText: 'the user said no' }).waitFor();
  assert.equal((await client.wallet(stranger.signer.address)).entries.length, 0);
  await page.evaluate(() => { window.ghost = {}; });
  await page.getByRole('button', { name: 'Open it and pay' }).click();
  await settled(page);
  assert.equal(await balance(stranger), 700_000n);
});

test('an owner closes an entry that has become empty, and its rent goes back to who paid it', bounded, async (t) => {
  const owner = await net.fundedWallet('leaver');
  const { address } = owner.signer;
  const settle = async ({ id }) => client.waitFor(id, 'settled', { signal: until() });
  await client.openEntry({ signer: payer.signer, mint: 'TUSD', owner: address }, { signal: until() });
  await settle(await client.issue({ signer: owner.signer, item: 'shield' }));

  const page = await open(t, { wallet: owner });
  await page.locator('#vault').evaluate((vault) => { vault.open = true; });
  const row = page.locator('#entries li', { hasText: 'TUSD' });
  const press = (name) => row.getByRole('button', { name, exact: true }).click();
  const refused = async (why) => { await press('Close'); await page.locator('#notice-text', { hasText: why }).waitFor(); };
  const payerEnds = payer.signer.address.slice(-4);
  await row.getByText(new RegExp(`0.00075168 SOL of rent would go back to .*${payerEnds}`)).waitFor();
  await refused('You have an item, and this is your last entry');

  const { id } = await client.ask({ signer: owner.signer, item: 'shield', mint: 'TUSD', amount: '0.5' });
  await settle(await client.buy({ signer: payer.signer, ask: id, mint: 'TUSD', amount: '0.5' }));
  await refused('The entry holds 0.5 TUSD');
  await page.locator('#move [name=mint]').selectOption('TUSD');
  await page.locator('#move [name=amount]').fill('0.5');
  await page.getByRole('button', { name: 'Withdraw', exact: true }).click();
  await page.getByRole('button', { name: 'Take it' }).waitFor();
  await refused('A withdrawal is requested');
  await page.getByRole('button', { name: 'Take it' }).click();
  await page.locator('#withdrawals:empty').waitFor({ state: 'attached' });

  await press('Close');
  await row.getByText('is being closed').waitFor();
  await picture(page, 'closing');
  const signal = until();
  while (await client.hasEntry(address, 'TUSD', { signal }));
  await assert.rejects(client.pay({ signer: payer.signer, to: address, mint: 'TUSD', amount: '0.1' }), (error) => /closing its entry.*Ask the payee to keep/.test(describeMissingEntry(error)));
  const { lamports } = await client.vaultWallet(payer.signer.address);
  await press('Close it now');
  await row.waitFor({ state: 'detached' });
  assert.equal((await client.vaultWallet(payer.signer.address)).lamports - lamports, 751_680n);
});

test('an operator signs in by solana:signIn or by a text, and what another site has signed opens nothing', bounded, async (t) => {
  const home = join(net.directory, 'operated');
  await net.paradox('init', '--network', join(net.home, 'network.json'), '--home', home);
  const port = await freePort();
  const node = `http://127.0.0.1:${port}`;
  const running = await launch(binary, 'the HTTP API and the status page', {}, 'run', '--home', home, '--api-listen', `127.0.0.1:${port}`, '--p2p-listen', '/ip4/127.0.0.1/tcp/0', '--admin-operators', payer.signer.address);
  t.after(() => running.stop(), bounded);

  for (const signsIn of [true, false]) {
    const page = await visit(t, `${node}/operator`, { signsIn });
    await page.getByRole('button', { name: 'Ghost' }).click();
    await page.getByRole('button', { name: 'Set the log level' }).click();
    await page.locator('#done', { hasText: 'Done.' }).waitFor();
    await picture(page, signsIn ? 'operator' : 'operator-text');
    await page.getByRole('button', { name: 'Sign out' }).click();
    await page.locator('#who', { hasText: 'not signed in' }).waitFor();
  }

  // Another site, whose server asks the node as anyone can.
  const evil = await visit(t, `${net.nodes[0]}/wallet`, { signsIn: true });
  const { input } = await (await fetch(`${node}/api/sign-in?key=${payer.signer.address}`, { signal: until() })).json();
  const shown = (asked) => evil.evaluate(async (i) => {
    const [{ signedMessage, signature }] = await window.wallet.features['solana:signIn'].signIn(i);
    return { text: new TextDecoder().decode(signedMessage), signature: [...signature] };
  }, asked);
  await assert.rejects(shown(input), /asks in the name of/);
  const { text, signature } = await shown({ ...input, domain: new URL(net.nodes[0]).host });
  const body = JSON.stringify({ key: payer.signer.address, text, sig: signatureFromBytes(Uint8Array.from(signature)) });
  const answer = await fetch(`${node}/api/sign-in`, { method: 'POST', headers: { 'content-type': 'application/json' }, body, signal: until() });
  assert.equal(answer.status, 401);
  assert.match((await answer.json()).detail, /line 1 of it differs/);
});
