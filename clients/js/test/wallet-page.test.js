// The wallet page of a node in headless Chromium, with a Wallet Standard wallet of the test's own that can misbehave.
//   SHOTS=DIR   keeps pictures of it
import assert from 'node:assert/strict';
import { once } from 'node:events';
import { readFile, readdir } from 'node:fs/promises';
import { createServer as createPageServer, get } from 'node:http';
import { createServer } from 'node:net';
import { join } from 'node:path';
import { after, before, test } from 'node:test';

import { createMemoryStore, createParadoxClient, describeMissingEntry, formatRequestLink, systemClock } from '@phantom-paradox/client';
import { createKeypairSigner, signatureFromBytes } from '@phantom-paradox/core';
import { chromium } from 'playwright-core';

import { binary, deadline, launch, startNetwork } from './network.js';
import { caddyfile, startProxy } from './proxy.js';

const bounded = { timeout: 4 * deadline };
const phone = { viewport: { width: 390, height: 664 }, isMobile: true, hasTouch: true }; // what Safari leaves of an iPhone 14
const until = () => AbortSignal.timeout(deadline);

let net, client, browser, payer, other, payee, saver;

before(async () => {
  net = await startNetwork();
  client = createParadoxClient({ nodes: net.nodes, network: net.file, store: createMemoryStore() });
  [payer, other, payee] = [await net.fundedWallet('payer', 5), await net.fundedWallet('other', 7), await net.fundedWallet('payee', 1)];
  for (const { signer } of [payer, other, payee]) {
    while ((await client.wallet(signer.address, { signal: until() })).entries.length === 0);
  }
  saver = await net.fundedWallet('saver'); // without a deposit
  browser = await chromium.launch({ executablePath: process.env.CHROMIUM ?? '/usr/bin/chromium', timeout: deadline, args: ['--disable-gpu', '--no-first-run', '--disable-background-networking', '--no-proxy-server', '--host-resolver-rules=MAP lan.test 127.0.0.1'] });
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
          if (window.ghost.late) await new Promise((resolve) => { window.answer = resolve; });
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

// Some texts leave the page after seconds, which a slow test would miss. The page notes each, and where it was.
const notePassing = () => {
  window.passing = [];
  new MutationObserver((changes) => {
    for (const { target } of changes) {
      if (target.id !== 'result' && !target.id?.startsWith('copy-')) continue;
      const { top, bottom, height } = target.getBoundingClientRect();
      window.passing.push({ text: target.textContent, onScreen: height > 0 && top >= -1 && bottom <= innerHeight + 1 });
    }
  }).observe(document, { childList: true, subtree: true });
};

/** Opens an empty page in a context of its own. If the test fails, it prints the page's errors and its notice. */
async function newPage (t, options) {
  const context = await browser.newContext({ viewport: { width: 1100, height: 900 }, ...options });
  context.setDefaultTimeout(deadline);
  await context.addInitScript(notePassing);
  const page = await context.newPage();
  const errors = [];
  // The client asks for the successor of each cancelled ask, and a browser logs that there is none.
  const isUnknownIntent = (m) => m.text().includes('status of 404') && /\/api\/intents\/\w+(\?|$)/.test(m.location().url);
  page.on('console', (m) => { if (['error', 'warning'].includes(m.type()) && !isUnknownIntent(m)) errors.push(m.text()); });
  page.on('pageerror', (error) => errors.push(String(error)));
  t.after(async () => {
    if (!t.passed) t.diagnostic(`${page.url()}: ${[...errors, ...await page.locator('#notice-text').allTextContents()].join('; ')}`);
    await context.close();
  }, bounded);
  return { context, page, errors };
}

async function open (t, { offchain = false, hash = '', wallet = payer, refusals = 0, itemName, ...options } = {}) {
  const { context, page, errors } = await newPage(t, options);
  const requests = [];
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
  await page.locator('#outside', { hasText: 'In your wallet' }).waitFor({ state: 'attached' }); // it is behind its summary
  t.after(() => {
    // Browsers log an answer that refuses something as an error of the page.
    const refused = errors.filter((e) => e.includes('status of 422'));
    assert.deepEqual([refused.length, errors.filter((e) => !refused.includes(e))], [refusals, []]);
    assert.deepEqual(requests.filter((r) => !r.startsWith(net.nodes[0])), [], 'a request left the node');
  });
  return page;
}

/** Opens a page of any node with the test's wallet. */
async function visit (t, address, { signsIn = false, account = payer.signer.address, ...options }) {
  const { page } = await newPage(t, options);
  await page.exposeFunction('ghostSign', async (_, message) => [...await payer.signer.sign({ message: Uint8Array.from(message), text: '' })]);
  await page.addInitScript(ghost, { addresses: [account], offchain: false, signsIn });
  await page.goto(address);
  return page;
}

/** Opens a page on a phone that has no wallet. */
async function onPhone (t, address, options = {}) {
  const { page } = await newPage(t, { ...phone, ...options });
  const errors = [];
  page.on('pageerror', (error) => errors.push(String(error)));
  t.after(() => assert.deepEqual(errors, []));
  await page.goto(address);
  return page;
}

/** Starts a further node of the network, and gives its host and ways to stop it and to start it again. */
async function startNode (t, name, ...flags) {
  const home = join(net.directory, name);
  await net.paradox('init', '--network', join(net.home, 'network.json'), '--home', home);
  const host = `127.0.0.1:${await freePort()}`;
  const args = ['run', '--home', home, '--api-listen', host, '--p2p-listen', '/ip4/127.0.0.1/tcp/0', '--no-p2p-public', '--clock-ntp=', ...flags];
  let running;
  const node = { host, start: async () => { running = await launch(binary, 'the HTTP API and the status page', {}, ...args); }, stop: () => running.stop() };
  await node.start();
  t.after(node.stop, bounded);
  return node;
}

/** A port of this machine that nothing listens at. */
const freePort = () => new Promise((resolve, reject) => {
  const server = createServer().once('error', reject);
  server.listen(0, '127.0.0.1', () => { const { port } = server.address(); server.close(() => resolve(port)); });
});

const picture = async (page, name) => { if (process.env.SHOTS) await page.screenshot({ path: join(process.env.SHOTS, `${name}.png`), fullPage: page.viewportSize().width > 400 }); };
const balance = async (wallet) => (await client.wallet(wallet.signer.address, { signal: until() })).entries.find((e) => e.symbol === 'TUSD').balance;
const pending = async (wallet) => (await client.wallet(wallet.signer.address, { signal: until() })).pending.length;
const pay = async (page, amount) => {
  await page.getByLabel('To', { exact: true }).fill(payee.signer.address);
  await page.locator('#pay [name=mint]').selectOption('TUSD');
  await page.locator('#pay [name=amount]').fill(amount);
  await page.getByRole('button', { name: 'Pay', exact: true }).click();
};
// Only what the page has followed has an id. The other rows come from the history, which has the payments of other tests.
const settled = (page) => page.locator('#intents li[data-id]', { hasText: 'It is settled' }).first().waitFor();
// The page can show the effect of a transaction while it still waits for it, and it signs nothing else until then.
const press = async (page, name, within = page) => {
  await page.locator('#signing').waitFor({ state: 'hidden' });

  // The page holds a button that has just moved under the pointer, and Playwright would scroll while it retries.
  await page.mouse.move(0, 0);
  await within.getByRole('button', { name, exact: true }).and(page.locator(':not([data-held])')).click();
};
const linkTo = (wallet, request) => formatRequestLink(client.network, `${net.nodes[0]}/wallet`, { to: wallet.signer.address, mint: 'TUSD', ...request });

/** Waits for a text, and checks that it is on the screen without scrolling in any direction. */
async function sees (page, selector, hasText) {
  const element = page.locator(selector, { hasText });
  await element.waitFor();
  const [{ y, height }, screen] = [await element.boundingBox(), page.viewportSize()];
  assert.ok(y >= -1 && y + height <= screen.height + 1, `${hasText} is at ${y} to ${y + height}, want it within 0 to ${screen.height}`);
  assert.equal(await page.evaluate(() => document.documentElement.scrollWidth), screen.width, 'the width of the page');
}

/** Waits until a passing text has been on the screen. */
async function saw (page, pattern) {
  const found = await page.waitForFunction((source) => window.passing.find(({ text }) => new RegExp(source).test(text)), pattern.source);
  const { text, onScreen } = await found.jsonValue();
  assert.ok(onScreen, `${text} was outside the screen`);
}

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
  await page.locator('#outside', { hasText: 'In your wallet' }).waitFor({ state: 'attached' });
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

test('after a reload, Activity shows a payment whose connection was lost, with a button that continues it', bounded, async (t) => {
  const page = await visit(t, `${net.nodes[0]}/wallet`, {});
  await page.getByRole('button', { name: 'Ghost' }).click();
  const before = await balance(payee);
  await page.route('**/api/intents', (route) => route.abort());
  await pay(page, '0.01');
  await page.locator('#notice-text', { hasText: 'Press the button again' }).waitFor();

  await Promise.all([page.waitForEvent('requestfailed', (request) => request.method() === 'POST'), page.reload()]);
  const row = page.locator('#unsent li', { hasText: 'Pay 0.01 TUSD' });
  await row.waitFor();
  await picture(page, 'wallet-unsent');
  await page.unroute('**/api/intents');
  await press(page, 'Send again', row);
  await settled(page);
  assert.equal(await balance(payee) - before, 10_000n);
});

test('a browser whose clock is wrong signs nothing', bounded, async (t) => {
  const page = await visit(t, `${net.nodes[0]}/wallet`, {});
  await page.getByRole('button', { name: 'Ghost' }).click();
  await page.locator('#outside', { hasText: 'In your wallet' }).waitFor({ state: 'attached' });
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

test('a request link opens a checkout, a hardware key pays it, and both sides see it paid', bounded, async (t) => {
  const asking = await open(t, { wallet: payee, ...phone, permissions: ['clipboard-read', 'clipboard-write'] });
  const before = await balance(payee);
  await asking.getByRole('tab', { name: 'Request' }).click();
  await asking.locator('#request [name=amount]').fill(',25');
  await asking.locator('#request [name=memo]').fill('order 7');
  await press(asking, 'Make a request');
  await sees(asking, '#code');
  await press(asking, 'Copy link');
  await saw(asking, /^Copied$/);
  const link = await asking.evaluate(() => navigator.clipboard.readText());
  await picture(asking, 'request');

  const onlooker = await onPhone(t, link);
  await sees(onlooker, '#checkout-amount', '0.25 TUSD');
  await sees(onlooker, '#checkout-to', payee.signer.address);
  await sees(onlooker, '#checkout-reference', 'order 7');
  await sees(onlooker, '#checkout-quote', /fee0.00025 TUSDTotal0.25025 TUSD/);
  await picture(onlooker, 'checkout-without-wallet');

  const page = await open(t, { offchain: true, hash: new URL(link).hash, ...phone, colorScheme: 'dark' });
  await sees(page, '#checkout-quote', 'Your balance');
  await picture(page, 'checkout');
  await page.evaluate(() => { window.ghost = { refuses: true }; });
  await press(page, 'Pay');
  await sees(page, '#notice-text', 'did not sign');
  await picture(page, 'checkout-refused');
  await page.evaluate(() => { window.ghost = {}; });
  await press(page, 'Pay');
  await sees(page, '#checkout-title', /^Paid$/);
  await picture(page, 'checkout-paid');

  await sees(onlooker, '#checkout-title', /^Paid$/);
  await saw(asking, /Received 0.25 TUSD .*order 7/);
  await asking.locator('#request-state', { hasText: 'Paid' }).waitFor();
  await asking.locator('#received li', { hasText: 'order 7' }).waitFor();
  await picture(asking, 'request-paid');
  for (const again of [page, onlooker]) {
    await again.reload();
    await sees(again, '#checkout-title', 'Already paid');
    assert.equal(await again.getByRole('button', { name: /^Pay/ }).count(), 0, 'buttons that pay');
  }
  await picture(page, 'checkout-already');
  assert.equal(await balance(payee) - before, 250_000n);
});

test('a checkout is not paid by too little, and signs nothing once another wallet has paid it', bounded, async (t) => {
  const send = async (amount) => {
    const { id } = await client.pay({ signer: other.signer, to: payee.signer.address, mint: 'TUSD', amount, memo: 'order 9', reference: crypto.randomUUID() });
    await client.waitFor(id, 'settled', { signal: until() });
  };
  await send('0.000001');
  const page = await open(t, { hash: new URL(linkTo(payee, { amount: '0.2', reference: 'order 9' })).hash, ...phone });
  await sees(page, '#checkout-pay');

  // A hidden tab does not poll, so only the check before signing can find the payment.
  await page.evaluate(() => Object.defineProperty(document, 'hidden', { value: true }));
  await send('0.2');
  const before = await balance(payer);
  await page.locator('#checkout-pay').dispatchEvent('click');
  await sees(page, '#checkout-title', /paid/i);
  assert.deepEqual([await balance(payer), await pending(payer)], [before, 0]);

  await page.evaluate(() => { location.hash = location.hash.replace('0.2', '-1'); });
  await sees(page, '#checkout-title', 'This link cannot be paid');
  await picture(page, 'checkout-invalid');
});

test('a checkout says who and what for as text, expires, leads back, and ends with a receipt', bounded, async (t) => {
  const request = {
    amount: '0.1', reference: 'order 10', label: 'Café <b>Rosa</b>', message: 'Two coffees & a cake\u202e',
    returnUrl: 'https://shop.example/orders?id=10', expires: new Date(Date.now() + 3_600_000),
  };
  const link = linkTo(payee, request);
  const visitor = await onPhone(t, link);
  await sees(visitor, '#checkout-claim', 'is not verified');
  assert.equal(await visitor.getByRole('heading', { level: 1 }).innerText(), 'Café <b>Rosa</b>');
  assert.doesNotMatch(await visitor.innerText('body'), /\w{32}/, 'a key or a hash in view');
  await sees(visitor, '#checkout-details', /Two coffees & a cake\ufffdPay by/);
  await picture(visitor, 'checkout-labelled');
  await sees(visitor, '#checkout-ends', payee.signer.address.slice(-4));
  await visitor.click('#checkout-summary');
  await sees(visitor, '#checkout-to', payee.signer.address);
  await sees(visitor, '#checkout-keys', client.network.hash);
  await picture(visitor, 'checkout-unfolded');
  await visitor.evaluate(() => { location.hash = ''; });
  await visitor.getByRole('heading', { name: client.network.name, exact: true }).waitFor();

  const late = await onPhone(t, linkTo(payee, { ...request, expires: new Date(Date.now() - 1000) }));
  await sees(late, '#checkout-title', 'This request has expired');
  assert.equal(await late.getByRole('button', { name: /^Pay/ }).count(), 0, 'buttons that pay');
  await picture(late, 'checkout-expired');

  const page = await open(t, { hash: new URL(link).hash, ...phone });
  await sees(page, '#checkout-pay');
  await picture(page, 'checkout-connected');
  await press(page, 'Pay');
  await page.locator('#checkout-title', { hasText: /^Paid$/ }).waitFor();
  assert.match(await page.locator('#checkout-details').textContent(), /Paid0.1 TUSDNetwork fee0.0001 TUSDDate/);
  assert.match(await page.locator('#checkout-keys').textContent(), new RegExp(`Paid by${payer.signer.address}Receiptbafkrei`));
  assert.equal(await page.getByRole('link', { name: 'Back to shop.example' }).getAttribute('href'), request.returnUrl);
  await picture(page, 'checkout-receipt');
});

test('a checkout sends nothing that is signed after another wallet has paid', bounded, async (t) => {
  const page = await open(t, { hash: new URL(linkTo(payee, { amount: '0.1', reference: 'order 11' })).hash, ...phone });
  const before = await balance(payer);
  await page.evaluate(() => { window.ghost = { late: true }; });
  await press(page, 'Pay');
  await page.waitForFunction(() => window.answer !== undefined);
  await client.pay({ signer: other.signer, to: payee.signer.address, mint: 'TUSD', amount: '0.1', memo: 'order 11', reference: crypto.randomUUID() });
  await page.locator('#notice', { hasText: 'This request closed' }).waitFor();
  await page.evaluate(() => window.answer());
  await page.locator('#checkout-title', { hasText: /^Paid$/ }).waitFor();
  assert.deepEqual([await balance(payer), await pending(payer)], [before, 0]);
});

test('a checkout does not sign again after another device of its wallet has paid', bounded, async (t) => {
  for (const [reference, says] of [['order 12', 'This request closed'], [undefined, 'signed something elsewhere']]) {
    const page = await visit(t, linkTo(payee, { amount: '0.01', reference }), {});
    await page.getByRole('button', { name: 'Ghost' }).click();
    await page.evaluate(() => { window.ghost = { late: true }; });
    await press(page, 'Pay');
    await page.waitForFunction(() => window.answer !== undefined);

    const order = { signer: payer.signer, to: payee.signer.address, mint: 'TUSD', amount: '0.01', memo: reference, lifetime: 900 };
    await client.waitFor(await client.pay({ ...order, reference: crypto.randomUUID() }), 'settled', { signal: until() });
    const before = await balance(payer);
    await page.evaluate(() => { window.ghost = {}; window.answer(); });
    await page.locator('#checkout-pay:not([aria-disabled])').waitFor({ state: 'attached' });
    assert.match(await page.locator('#notice-text').textContent(), new RegExp(says));
    assert.deepEqual([await balance(payer), await pending(payer)], [before, 0]);
  }
});

test('a link without amount and reference is paid once, unless the person asks to pay again', bounded, async (t) => {
  const page = await open(t, { hash: new URL(linkTo(payee, {})).hash, ...phone });
  await page.locator('#checkout [name=amount]').fill('0,1');
  await press(page, 'Pay');
  await sees(page, '#checkout-state', 'paid 0.1 TUSD');
  await page.reload();
  await sees(page, '#checkout-title', 'Already paid');
  await press(page, 'Pay again');
  await sees(page, '#checkout-pay');
});

test('a newcomer pays with the practice wallet and test money, and stays connected', bounded, async (t) => {
  const page = await onPhone(t, /practice wallet and test money: (\S+)/.exec(net.said)[1]);
  await sees(page, '#wallets button', 'Practice wallet');
  await picture(page, 'practice');
  await page.getByRole('button', { name: 'Practice wallet' }).click();
  await press(page, 'Get test money');
  await sees(page, '#balances .big', /^1,000$/);
  await picture(page, 'practice-funded');

  await press(page, 'Try a checkout');
  await press(page, 'Pay');
  await sees(page, '#checkout-title', /^Paid$/);
  await page.getByRole('link', { name: 'Go to my wallet' }).click();
  await page.reload();
  await sees(page, '#balances .big', /^994.995$/);
  await page.getByRole('link', { name: 'History' }).click();
  await page.locator('#history tr', { hasText: '−5 TUSD' }).waitFor();

  await page.goBack();
  await press(page, 'Disconnect');
  await page.reload();
  await page.locator('#wallets:not([aria-busy])').waitFor();
  assert.equal(await page.innerText('#who'), 'not connected');
});

test("a newcomer who follows the link of a shop's own node gets the test money in the checkout", bounded, async (t) => {
  const { host } = await startNode(t, 'shop', '--api-faucet', `${net.nodes[0]}/api/faucet`); // as in docs/build/shop.md
  while (!(await (await fetch(`http://${host}/api/status`, { signal: until() })).json()).synced);
  const page = await onPhone(t, linkTo(payee, { amount: '3', reference: 'order 10' }).replace(net.nodes[0], `http://${host}`));
  await page.getByRole('button', { name: 'Practice wallet' }).click();
  await sees(page, '#checkout .warning', '3.003 TUSD short');
  await picture(page, 'checkout-short');
  await press(page, 'Get test money');
  await page.locator('#checkout .warning', { hasText: 'short' }).waitFor({ state: 'hidden' });
  await press(page, 'Pay');
  await sees(page, '#checkout-title', /^Paid$/);
});

test('mistakes are explained at their field before anything is signed', bounded, async (t) => {
  const page = await open(t, phone);
  await page.evaluate(() => { window.ghost = { late: true }; });
  const stranger = createKeypairSigner(new Uint8Array(32).fill(9)).address; // paying it would first cost rent
  const fill = async (values) => {
    for (const [name, value] of Object.entries({ to: stranger, amount: '1', memo: '', ...values })) await page.locator(`#pay [name=${name}]`).fill(value);
  };
  for (const [values, says] of [
    [{ to: 'bob' }, 'not a valid Solana address'],
    [{ to: payer.signer.address }, 'your own address'],
    [{ amount: '' }, 'Enter an amount'],
    [{ amount: '0,0' }, 'above zero'],
    [{ amount: '1,250' }, 'Write 1250 or 1.25'],
    [{ amount: '1.250,50' }, 'separators between thousands'],
    [{ amount: '-1' }, 'without signs'],
    [{ amount: '1e3' }, 'in digits'],
    [{ amount: '0.0000001' }, 'at most 6 decimal places'],
    [{ amount: '9'.repeat(20) }, 'too large'],
    [{ memo: 'x'.repeat(65) }, 'this one has 65'],
    [{ memo: 'thanks 🙂' }, 'cannot contain “🙂”'],
    [{ memo: 'Bob’s' }, /curly apostrophe.*Use “Bob's”/],
    [{ memo: 'Café' }, /cannot contain “é”.*Use “Cafe”/],
  ]) {
    await fill(values);
    await press(page, 'Pay');
    await sees(page, '.mistake', says);
    assert.equal(await page.locator('[aria-invalid]:focus').getAttribute('name'), Object.keys(values)[0]);
  }
  await picture(page, 'mistake');
  await press(page, 'Use “Cafe”');
  assert.equal(await page.locator('#pay [name=memo]').inputValue(), 'Cafe');
  assert.deepEqual([await page.evaluate(() => window.answer), await page.locator('#entry').isHidden()], [undefined, true]);

  for (const [amount, total] of [['12,50', '12.5125'], ['.5', '0.5005'], [' 2. ', '2.002'], ['0,125', '0.125125']]) {
    await fill({ amount });
    assert.equal(await page.innerText('#pay dd.total'), `${total} TUSD`, amount);
  }
});

test('a wallet deposits, is paid by reference, and takes money out again', bounded, async (t) => {
  const page = await open(t, { wallet: saver, refusals: 1 });
  const move = async (amount, name) => {
    await page.locator('#move [name=mint]').selectOption('TUSD');
    await page.locator('#move [name=amount]').fill(amount);
    await press(page, name);
  };
  await move('9999999', 'Deposit');
  await page.locator('#notice-text', { hasText: 'outside the vault, and the deposit needs' }).waitFor();
  await page.evaluate(() => { window.ghost = { refuses: true }; });
  await move('3', 'Deposit');
  await page.locator('#notice-text', { hasText: 'the user said no' }).waitFor();
  assert.match(await page.textContent('#signing-fee'), /costs at most 0\.00\d+ SOL/);
  await page.evaluate(() => { window.ghost = {}; });
  await page.route('**/api/vault/transactions{,/*}', (route) => route.fulfill({ json: { signature: 'late', state: 'failed', expired: true } }));
  await move('3', 'Deposit');
  await page.locator('#notice-text', { hasText: 'expired' }).waitFor();
  await page.unrouteAll();
  await press(page, 'Sign again');
  await page.locator('#balances .tile', { hasText: 'TUSD' }).locator('.big', { hasText: /^3$/ }).waitFor();

  const sent = await client.pay({ signer: payer.signer, to: saver.signer.address, mint: 'TUSD', amount: '0.5', memo: 'order 8', reference: crypto.randomUUID() });
  await client.waitFor(sent.id, 'settled', { signal: until() });
  await page.getByRole('tab', { name: 'Request' }).click();
  await page.getByLabel('Find by reference').fill('order 8');
  await picture(page, 'received');
  const row = page.locator('#received li', { hasText: 'order 8' });
  for (const [left, part] of [['0.5', '0.2'], ['0.3', '0.25'], ['0.05', '0.05']]) {
    await row.getByRole('button', { name: 'Refund' }).click();
    assert.equal(await page.locator('#pay [name=to]').inputValue(), payer.signer.address);
    assert.equal(await page.locator('#pay [name=amount]').inputValue(), left);
    assert.doesNotMatch(await page.innerText('#pay'), /Note/, 'the form of a refund');
    if (part === '0.25') {
      await page.locator('#pay [name=amount]').fill('0.4');
      await press(page, 'Refund');
      await page.locator('#notice-text', { hasText: 'more than the 0.3 TUSD that its other refunds leave' }).waitFor();
    }
    await page.locator('#pay [name=amount]').fill(part);
    await press(page, 'Refund');
    await page.waitForFunction(() => document.querySelector('#pay [name=amount]').value === '');

    await page.getByRole('tab', { name: 'Request' }).click();
    await row.getByRole('link', { name: `Refunded ${part} TUSD` }).waitFor();
  }
  assert.equal(await page.locator('#received button').count(), 0, 'buttons that refund');
  await picture(page, 'refunded');

  await move('2', 'Withdraw');
  await page.getByRole('button', { name: 'Take it' }).waitFor();
  await picture(page, 'withdraw');
  await press(page, 'Take it');
  await page.locator('#withdrawals:empty').waitFor({ state: 'attached' });
  assert.ok(await balance(saver) < 1_000_000n, 'what was taken, refunded and paid as fee has left the vault');
});

test('a wallet that can only sign and send deposits', bounded, async (t) => {
  const sender = await net.fundedWallet('sender');
  const page = await open(t);
  await page.exposeFunction('ghostSend', async (transaction) => {
    const signed = Buffer.from(await sender.signer.signTransaction(Uint8Array.from(transaction)));
    const body = JSON.stringify({ jsonrpc: '2.0', id: 1, method: 'sendTransaction', params: [signed.toString('base64'), { encoding: 'base64', skipPreflight: true }] });
    await fetch(net.file.rpc[0], { method: 'POST', headers: { 'content-type': 'application/json' }, body });
    return [...signed.subarray(1, 65)];
  });
  await page.evaluate((address) => {
    const signAndSendTransaction = async ({ transaction }) => [{ signature: Uint8Array.from(await window.ghostSend([...transaction])) }];
    delete window.wallet.features['solana:signTransaction'];
    window.wallet.features['solana:signAndSendTransaction'] = { signAndSendTransaction };
    window.switchTo(address);
  }, sender.signer.address);

  await page.locator('#funds-more', { hasText: 'Deposit to start paying' }).waitFor();
  await page.evaluate(() => { document.querySelector('#vault').open = true; });
  await page.locator('#move [name=mint]').selectOption('TUSD');
  await page.locator('#move [name=amount]').fill('2');
  await press(page, 'Deposit');
  await page.locator('#balances .tile', { hasText: 'TUSD' }).locator('.big', { hasText: /^2$/ }).waitFor();
});

test('a person who takes 40 s at the prompt of a deposit signs a new transaction, and deposits once', bounded, async (t) => {
  const slow = await net.fundedWallet('slow', 1);
  while ((await client.wallet(slow.signer.address, { signal: until() })).entries.length === 0);
  const page = await open(t, { wallet: slow });
  const sent = new Set();
  page.on('request', (r) => r.url().endsWith('/api/vault/transactions') && sent.add(r.postData()));
  const height = async () => {
    const body = JSON.stringify({ jsonrpc: '2.0', id: 1, method: 'getBlockHeight' });
    return (await (await fetch(net.file.rpc[0], { method: 'POST', headers: { 'content-type': 'application/json' }, body })).json()).result;
  };

  await page.evaluate(() => { window.ghost = { late: true }; document.querySelector('#vault').open = true; });
  await page.locator('#move [name=mint]').selectOption('TUSD');
  await page.locator('#move [name=amount]').fill('2');
  await press(page, 'Deposit');
  await page.waitForFunction(() => window.answer);
  for (const end = await height() + 200; await height() < end; await systemClock.sleep(100)); // 40 s of Solana's slots
  await page.evaluate(() => {
    const { now } = Date;
    Date.now = () => now() + 40_000;
    window.answer();
    window.answer = undefined;
  });

  await page.locator('#signing-fee', { hasText: 'expired while you signed, and was not sent' }).waitFor();
  await page.waitForFunction(() => window.answer);
  assert.equal(sent.size, 0, 'transactions sent before the second prompt');
  await page.evaluate(() => window.answer());
  await page.locator('#balances .tile', { hasText: 'TUSD' }).locator('.big', { hasText: /^3$/ }).waitFor();
  assert.equal(sent.size, 1, 'transactions sent');
});

test('an item is offered, sold and shown; a session is opened and ended', bounded, async (t) => {
  const issued = await client.issue({ signer: payee.signer, item: 'sword' });
  await client.waitFor(issued.id, 'settled', { signal: until() });
  await client.ask({ signer: payee.signer, item: 'sword', mint: 'TUSD', amount: '0.5', reference: crypto.randomUUID() });
  const page = await open(t);
  await page.getByRole('tab', { name: 'Market' }).click();
  await page.getByRole('button', { name: 'Buy for 0.5 TUSD' }).click();
  await settled(page);
  await page.getByText('Nothing is for sale.').waitFor();
  await picture(page, 'market');
  assert.deepEqual((await client.wallet(payer.signer.address)).items, [`${payee.signer.address}/sword`]);

  await page.getByRole('tab', { name: 'Budgets' }).click();
  await page.locator('#open [name=key]').fill(other.signer.address);
  await page.locator('#open [name=maxVolume]').fill('100');
  await page.getByRole('button', { name: 'Open the session' }).click();
  await page.locator('#intents li', { hasText: 'a budget of 1' }).getByText('It is settled').waitFor();

  // The session key's payment holds back the wallet's own, until the session ends.
  await client.pay({ signer: other.signer, from: payer.signer.address, to: payee.signer.address, mint: 'TUSD', amount: '50', reference: crypto.randomUUID() });
  await page.locator('#intents li', { hasText: 'Pay 50' }).getByRole('button', { name: 'Cancel' }).click();
  await page.getByRole('button', { name: 'End them' }).click();
  await page.locator('#intents li', { hasText: 'Ended the budget' }).getByText('It is settled').waitFor();
  await page.locator('#intents li:not(:has(button:not(.copy)))', { hasText: 'Pay 50' }).waitFor();
  await page.getByRole('tab', { name: 'Pay' }).click();
  await pay(page, '0.01');
  await saw(page, /Paid 0.01/);
});

test('an item goes into the vault, is sold, and its buyer takes it out; each sees where it is', bounded, async (t) => {
  const { item } = JSON.parse(await net.paradox('testnet', 'fund', payee.signer.address, '--home', net.home, '--item', '--json'));
  const seller = await open(t, { wallet: payee });
  const row = (page) => page.locator('#own li').filter({ has: page.locator(`[title$="/${item}"]`) });
  const pressItem = (page, name) => press(page, name, row(page));
  await row(seller).getByText('in your wallet, outside the vault').waitFor();
  await seller.evaluate(() => { window.ghost = { refuses: true }; });
  await pressItem(seller, 'Deposit');
  await seller.locator('#notice-text', { hasText: 'the user said no' }).waitFor();
  await seller.evaluate(() => { window.ghost = {}; });
  await seller.route(/\/api\/asks\?.*item=.*show=all/, (route) => route.fulfill({ json: { asks: 0 } }), { times: 1 });
  await pressItem(seller, 'Deposit');
  await seller.locator('#notice-text', { hasText: 'that offer may still sell it' }).waitFor();

  await pressItem(seller, 'Sell');
  await seller.locator('#sell [name=amount]').fill('0.4');
  await seller.locator('#sell [name=mint]').selectOption('TUSD');
  await press(seller, 'Offer');
  await row(seller).getByText('for sale for 0.4 TUSD, in the vault').waitFor();
  await picture(seller, 'items');

  const buyer = await open(t, { wallet: other, itemName: 'Sword #7' });
  await buyer.getByRole('tab', { name: 'Market' }).click();
  await buyer.locator('#asks li', { hasText: 'Sword #7' }).getByText(item.slice(0, 4)).waitFor();
  await buyer.locator('#asks li', { hasText: 'its token is in the vault' }).getByRole('button', { name: 'Buy for 0.4 TUSD' }).click();
  await settled(buyer);
  await row(seller).waitFor({ state: 'detached' });
  await pressItem(buyer, 'Withdraw');
  await pressItem(buyer, 'Take it');
  await row(buyer).getByText('in your wallet, outside the vault').waitFor();
  await picture(buyer, 'item-taken');
  await buyer.unrouteAll({ behavior: 'ignoreErrors' });
  const has = await client.vaultItems(other.signer.address);
  assert.deepEqual(has.map((i) => [i.mint, i.inVault]), [[item, false]]);
});

/** Serves the page as files, the way that docs/wallet-page.md tells, with the given text as network file. */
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
  await page.locator('#outside', { hasText: 'In your wallet' }).waitFor({ state: 'attached' });
  await pay(page, '0.1');
  await settled(page);
  assert.match(await page.locator('#intents a').first().getAttribute('href'), new RegExp(`^${net.nodes[0]}/intent/`));

  network = JSON.stringify({ ...JSON.parse(network), name: 'another' });
  await page.reload();
  await page.locator('#notice-text', { hasText: /This address served the network .* before.*Do not sign anything/ }).waitFor();
  assert.equal(await page.getByRole('button', { name: 'Ghost' }).count(), 0, 'no wallet is offered');
});

test('a payment beyond the balance is warned of, waits, and can be cancelled like an offer from elsewhere', bounded, async (t) => {
  const page = await open(t, { wallet: other, ...phone });
  const before = await balance(payee);
  await pay(page, '1250');
  await sees(page, '#entry-text', 'Check the amount');
  await sees(page, '#pay-quote', /Network fee1.25 TUSDTotal1,251.25 TUSDYour balance here\d.* TUSD short/);
  await picture(page, 'short');
  assert.equal(await pending(other), 0);

  await press(page, 'Sign anyway');
  await sees(page, '#notice-text', 'is waiting for funds');
  const row = page.locator('#intents li', { hasText: 'Pay 1,250' });
  await row.getByText(/it needs 1,251.25 TUSD, and the wallet can spend \d/).waitFor();
  await row.getByText(/pending at \d of 4 nodes/).waitFor();
  await page.locator('#pay [name=amount]').fill('0.1');
  await page.locator('#pay .warning', { hasText: 'Earlier payments that are still waiting need 1,251.25 TUSD' }).waitFor();
  assert.match(await page.textContent('#waiting'), /Payments of 1,251.25 TUSD are waiting/, 'the warning in the deposit form');
  await row.scrollIntoViewIfNeeded();
  await picture(page, 'waits');
  await row.getByRole('button', { name: 'Cancel' }).click();
  await saw(page, /Cancelled: Pay 1,250/);
  await press(page, 'Pay');
  await saw(page, /Paid 0.1 TUSD/);
  await picture(page, 'paid');
  assert.equal(await balance(payee) - before, 100_000n);

  await client.waitFor((await client.issue({ signer: other.signer, item: 'lamp' })).id, 'settled', { signal: until() });
  await client.ask({ signer: other.signer, item: 'lamp', mint: 'TUSD', amount: '9', reference: crypto.randomUUID() });
  await page.locator('#own li', { hasText: 'for sale for 9 TUSD' }).getByRole('button', { name: 'Cancel' }).waitFor();
  await page.locator('#intents li', { hasText: 'Offer lamp' }).getByRole('button', { name: 'Cancel' }).click();
  await saw(page, /Cancelled: Offer lamp/);
  assert.deepEqual(await client.asks({ from: other.signer.address }), []);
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
  await page.locator('.mistake', { hasText: 'not a valid Solana address' }).waitFor();
  await payTo(net.file.mints[0].mint); // a mistake that would lose the money
  await page.locator('#notice-text', { hasText: 'this address is not a wallet' }).waitFor();

  const stranger = { signer: await createKeypairSigner(crypto.getRandomValues(new Uint8Array(32))) };
  await payTo(stranger.signer.address);
  await page.locator('#entry-text', { hasText: /costs you at most 0\.00\d+ SOL/ }).waitFor();
  assert.match(await page.textContent('#entry-text'), /stays in this network, so an exchange does not get it/);
  await picture(page, 'entry');
  await page.evaluate(() => { window.ghost = { refuses: true }; });
  await page.getByRole('button', { name: 'Open it and pay' }).click();
  await page.locator('#notice-text', { hasText: 'the user said no' }).waitFor();
  assert.equal((await client.wallet(stranger.signer.address)).entries.length, 0);
  await page.evaluate(() => { window.ghost = {}; });
  await page.getByRole('button', { name: 'Open it and pay' }).click();
  await settled(page);
  assert.equal(await balance(stranger), 700_000n);

  const paid = await open(t, { wallet: stranger, ...phone });
  await paid.locator('#vault summary').click();
  await paid.locator('#no-sol', { hasText: 'no SOL' }).waitFor();
  await paid.locator('#move [name=amount]').fill('0.7');
  await press(paid, 'Withdraw');
  await sees(paid, '#notice-text', /no SOL.*withdraw, first send about 0.005 SOL to your address/);
  await picture(paid, 'no-sol');
});

test('an address that has neither a key nor an account gets no entry, and the page asks before it pays one that has', bounded, async (t) => {
  const page = await open(t);
  const offCurve = '8opHzTAnfzRpPEx21XtnrVTX28YQuCpAjcn1PczScKh'; // y = 2 is not on the curve
  await page.getByLabel('To', { exact: true }).fill(offCurve);
  await page.locator('#pay [name=mint]').selectOption('TUSD');
  await page.locator('#pay [name=amount]').fill('0.1');
  await press(page, 'Pay');
  await sees(page, '#notice-text', /No key can sign for.*first send it some SOL/);
  assert.equal(await client.hasEntry(offCurve, 'TUSD'), false);

  await net.paradox('wallet', 'open', offCurve, 'TUSD', '--allow-off-curve', '--key', payer.file, '--yes');
  while (!(await client.hasEntry(offCurve, 'TUSD', { signal: until() })));
  await press(page, 'Pay');
  await page.locator('#entry-text', { hasText: 'No key can sign for' }).waitFor();
  await press(page, 'It belongs to a program');
  await settled(page);
  assert.equal(await balance({ signer: { address: offCurve } }), 100_000n);
});

test("the page does not pay the vault's own address", bounded, async (t) => {
  const page = await open(t);
  const [, vault] = (await net.paradox('vault', 'status')).split(/\s+/);
  await page.route(`**/api/wallets/${vault}?*`, async (route) => { // Anyone can open an entry for it.
    await route.fulfill({ response: await route.fetch({ url: `${net.nodes[0]}/api/wallets/${payee.signer.address}` }) });
  });
  await page.getByLabel('To', { exact: true }).fill(vault);
  await page.locator('#pay [name=amount]').fill('0.1');
  await press(page, 'Pay');
  await sees(page, '#notice-text', 'belongs to the vault itself');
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
  const pressEntry = (name) => press(page, name, row);
  const refused = async (why) => { await pressEntry('Close'); await page.locator('#notice-text', { hasText: why }).waitFor(); };
  const payerEnds = payer.signer.address.slice(-4);
  await row.getByText(new RegExp(`0.00075168 SOL for opening it would go back to .*${payerEnds}`)).waitFor();
  await refused('You have an item, and this is your last account');

  const { id } = await client.ask({ signer: owner.signer, item: 'shield', mint: 'TUSD', amount: '0.5', reference: crypto.randomUUID() });
  await settle(await client.buy({ signer: payer.signer, ask: id, mint: 'TUSD', amount: '0.5' }));
  await refused('The account holds 0.5 TUSD');
  await page.locator('#move [name=mint]').selectOption('TUSD');
  await page.locator('#move [name=amount]').fill('0.5');
  await page.getByRole('button', { name: 'Withdraw', exact: true }).click();
  await page.getByRole('button', { name: 'Take it' }).waitFor();
  await refused('A withdrawal is requested');
  await press(page, 'Take it');
  await page.locator('#withdrawals:empty').waitFor({ state: 'attached' });

  await pressEntry('Close');
  await row.getByText(/is being closed|can be closed now/).waitFor(); // the network may be quicker than the page
  await picture(page, 'closing');
  const signal = until();
  while (await client.hasEntry(address, 'TUSD', { signal }));
  await assert.rejects(client.pay({ signer: payer.signer, to: address, mint: 'TUSD', amount: '0.1', reference: crypto.randomUUID() }), (error) => /closing its entry.*Ask the payee to keep/.test(describeMissingEntry(error)));
  const { lamports } = await client.vaultWallet(payer.signer.address);
  await pressEntry('Close it now');
  await row.waitFor({ state: 'detached' });
  assert.equal((await client.vaultWallet(payer.signer.address)).lamports - lamports, 751_680n);
});

test('a shop makes its entry receive-only, is paid, withdraws, and lets it pay again', bounded, async (t) => {
  const { signer } = await net.fundedWallet('shop', 1);
  const funds = async () => (await client.vaultWallet(signer.address)).mints.find((m) => m.symbol === 'TUSD');
  const signal = until();
  while (!(await client.hasEntry(signer.address, 'TUSD', { signal })));
  const { tokens } = await funds();

  const page = await open(t, { wallet: { signer } });
  await page.locator('#vault').evaluate((vault) => { vault.open = true; });
  const row = page.locator('#entries li', { hasText: 'TUSD' });
  const request = (amount) => client.requestWithdrawal({ signer, mint: 'TUSD', amount }, { signal });

  // A second request takes what the first protects, and the same one again changes nothing.
  await request('0.25');
  await page.getByText('can be taken now').waitFor();
  assert.equal(await request('0.25'), '');
  await request('0.75');
  const replaced = await funds();
  assert.deepEqual([replaced.tokens - tokens, replaced.withdrawal.amount], [250_000n, 500_000n]);

  await row.getByRole('button', { name: 'Make receive-only' }).click();
  await row.getByText('receive-only; only you can take money out').waitFor();
  await page.locator('#balances', { hasText: 'receive-only' }).waitFor();
  await assert.rejects(request('0.1'), /receive-only/);

  const { id } = await client.pay({ signer: other.signer, to: signer.address, mint: 'TUSD', amount: '0.01', reference: crypto.randomUUID() });
  await client.waitFor(id, 'settled', { signal });
  await press(page, 'Take it');
  await page.locator('#withdrawals:empty').waitFor({ state: 'attached' });
  const paid = await funds();
  assert.deepEqual([paid.tokens - tokens, paid.entry.receiveOnly], [1_010_000n, true]);

  await press(page, 'Let it pay again', row);
  await row.getByRole('button', { name: 'Make receive-only' }).waitFor();
});

test('other networks have no practice wallet and no test money', bounded, async (t) => {
  const node = `http://${(await startNode(t, 'without-faucet')).host}`;
  const gift = await fetch(`${node}/api/faucet`, { method: 'POST', body: JSON.stringify({ wallet: payer.signer.address }), signal: until() });
  assert.equal(gift.status, 404);

  // On mainnet the page does not even believe a node that claims a faucet for it.
  const file = JSON.parse(await readFile(join(net.home, 'network.json'), 'utf8'));
  const mainnet = JSON.stringify({ ...file, cluster: '5eykt4UsFv8P8NJdTREpY1vzqKqZKvdpKuc147dw2N9d' });
  for (const [address, network] of [[`${node}/wallet`], [await serveFiles(t, () => mainnet), mainnet]]) {
    const page = await onPhone(t, 'about:blank');
    const { hash } = network ? createParadoxClient({ nodes: net.nodes, network }).network : client.network;
    if (network) await page.route('**/api/faucet', (route) => route.fulfill({ json: { network_hash: hash } }));
    await page.addInitScript((name) => localStorage.setItem(name, 'Practice wallet'), `paradox:wallet:${hash}`);
    await page.goto(address);
    await page.locator('#wallets:not([aria-busy])').waitFor({ state: 'attached' });
    if (!network) await page.locator('#no-faucet', { hasText: 'There is no practice wallet' }).evaluate((why) => why.remove());
    assert.doesNotMatch(await page.content(), /practice|test money/i, address);
    assert.equal(await page.innerText('#who'), 'not connected');
  }
});

test('many tabs leave the browser its connections to the node', bounded, async (t) => {
  const { id, signed } = await client.pay({ signer: payer.signer, to: payee.signer.address, mint: 'TUSD', amount: '999', reference: crypto.randomUUID() });
  t.after(async () => { await client.waitFor((await client.cancel({ signer: payer.signer, intent: signed })).id, 'settled', { signal: until() }); }, bounded);
  const first = await visit(t, `${net.nodes[0]}/wallet`, {});
  await press(first, 'Ghost');
  await first.locator('#funds').waitFor();

  // A browser has six connections to a host. Each wallet follows the pending payment.
  let tab;
  for (let k = 0; k < 6; k++) {
    const wallet = await first.context().newPage();
    await wallet.addInitScript(ghost, { addresses: [payer.signer.address] });
    await wallet.goto(`${net.nodes[0]}/wallet`);
    await wallet.locator(`#intents li:has(a[href$="${id}"]) button:not(.copy)`).waitFor();
    tab = await first.context().newPage();
    await tab.goto(net.nodes[0]);
    await tab.locator('#live.on').waitFor();
  }
  const height = Number(await tab.innerText('#height'));
  await client.pay({ signer: other.signer, to: payee.signer.address, mint: 'TUSD', amount: '0.01', reference: crypto.randomUUID() });
  await tab.waitForFunction((h) => Number(document.getElementById('height').textContent) > h, height);
  assert.equal(await tab.evaluate(async () => (await fetch('livez')).status), 200);
});

test('behind the Caddyfile of the docs', bounded, async (t) => {
  const node = await startNode(t, 'proxied', '--proxy-trusted', '127.0.0.1');
  const port = await freePort();
  const proxy = await startProxy(net.directory, port, node.host);
  t.after(() => proxy.stop(), bounded);
  const base = `http://127.0.0.1:${port}/paradox`;
  const proxied = createParadoxClient({ nodes: [base], network: net.file });
  const ready = async () => { for (const signal = until(); !(await fetch(`${base}/readyz`, { signal })).ok;); };
  await ready();

  await t.test('the docs show this file', async () => {
    const docs = new URL('../../../docs/', import.meta.url);
    const pages = await Promise.all((await readdir(docs)).filter((name) => name.endsWith('.md')).map((name) => readFile(new URL(name, docs), 'utf8')));
    const text = await readFile(caddyfile, 'utf8');
    assert.ok(pages.some((page) => page.includes(text)), `no page has\n${text}`);
  });

  await t.test('each client has its own limit, and cannot forge its address', async (t) => {
    const stream = (localAddress, forged) => new Promise((resolve, reject) => {
      const headers = { 'x-forwarded-for': forged, 'x-real-ip': forged, forwarded: `for=${forged}` };
      const request = get(`${base}/api/events`, { localAddress, headers, agent: false }, (answer) => resolve(answer.on('error', () => {}).statusCode)).on('error', reject);
      t.after(() => request.destroy());
    });
    for (let k = 0; k < 16; k++) assert.equal(await stream('127.0.0.2', `192.0.2.${k}`), 200);
    for (const forged of ['192.0.2.99', '127.0.0.1', '10.0.0.1']) assert.equal(await stream('127.0.0.2', forged), 503, forged);
    assert.equal(await stream('127.0.0.3', '127.0.0.2'), 200);
  });

  await t.test('the pages work under the prefix, by plain HTTP, and across a restart', async (t) => {
    const status = await onPhone(t, base);
    const wallet = await visit(t, `http://lan.test:${port}/paradox/wallet`, phone);
    const outside = [];
    for (const page of [status, wallet]) page.on('request', (r) => { if (!new URL(r.url()).pathname.startsWith('/paradox/')) outside.push(r.url()); });
    await press(wallet, 'Ghost');
    await press(wallet, 'Copy address');
    await saw(wallet, /^Copied$/);
    await status.locator('#live.on').waitFor();

    // The proxy's 502 makes a browser give up an event stream.
    const refused = status.waitForResponse((r) => r.url().endsWith('/api/events') && r.status() === 502);
    await node.stop();
    await Promise.all([refused, status.locator('#live.off').waitFor(), sees(wallet, '#offline')]);
    await picture(wallet, 'offline');
    const reopened = status.waitForResponse((r) => r.url().endsWith('/api/events') && r.ok());
    await node.start();
    await Promise.all([reopened, ready(), status.locator('#live.on').waitFor(), wallet.locator('#offline').waitFor({ state: 'hidden' })]);
    assert.equal(await wallet.locator('.stale-notice:visible').count(), 0, 'notices that the page is not live');
    await pay(wallet, '0.1');
    await settled(wallet);

    await wallet.locator('#intents a').first().click();
    await wallet.locator('dl a[href*="/round/"]').click();
    await wallet.locator('.drawing a >> visible=true').first().click();
    await Promise.all([wallet.waitForEvent('download'), wallet.getByRole('link', { name: /CSV/ }).click()]);
    await status.getByRole('link', { name: 'all heights' }).click();
    await status.locator('#rounds a').first().click();
    await status.fill('.find input', payer.signer.address);
    await status.click('.find button');
    await status.getByRole('link', { name: 'receipts prove it' }).click();
    await status.locator('#file:enabled').waitFor();
    assert.deepEqual(outside, []);
    assert.ok((await proxied.wallet(payer.signer.address)).entries.length > 0);
  });
});

test('an operator sees what the node has earned and spent', bounded, async (t) => {
  const node = `http://${(await startNode(t, 'earning', '--admin-operators', payer.signer.address)).host}`;
  const page = await visit(t, `${node}/operator`, { signsIn: true });

  // This node is an observer, so it gets a member's figures, with a mint that has earned nothing lately.
  const { settling } = await (await fetch(`${net.nodes[0]}/api/status`, { signal: until() })).json();
  const reward = (symbol, amount) => ({ mint: symbol, symbol, decimals: 6, amount });
  Object.assign(settling, { spent: '1500000000', earned: [reward('TUSD', '1234500000'), reward('GEM', '7')] });
  Object.assign(settling.recent, { spent: '20000000', earned: [reward('TUSD', '500000')] });
  await page.route('**/api/status', async (route) => {
    await route.fulfill({ json: { ...(await (await route.fetch()).json()), settling } });
  });

  await page.getByRole('button', { name: 'Ghost' }).click();
  await page.locator('#earnings').waitFor();
  assert.deepEqual(await page.locator('#earnings-rows td').allTextContents(), [
    'Rewards in TUSD', '0.5 TUSD', '1,234.5 TUSD',
    'Rewards in GEM', '0 GEM', '0.000007 GEM',
    'Spent on settling', '0.02 SOL', '1.5 SOL',
  ]);
  await picture(page, 'operator-earnings');

  await page.getByRole('button', { name: 'Sign out' }).click();
  await page.locator('#earnings').waitFor({ state: 'hidden' });
});

test('an operator signs in by solana:signIn or by a text, and what another site has signed opens nothing', bounded, async (t) => {
  const node = `http://${(await startNode(t, 'operated', '--admin-operators', payer.signer.address)).host}`;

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
