// Plays the example game in two browser contexts: Ann has a wallet app whose prompts are counted, and Ben the practice wallet.
import assert from 'node:assert/strict';
import { join } from 'node:path';

import { createKeypairSigner } from '@phantom-paradox/core';
import { chromium } from 'playwright-core';

import { deadline } from '../network.js';

/** The game's settings for this play. A session covers two stakes. */
export const settings = { LIMIT: '1.2', AUCTION: '25', WINDOW: '15s' };

/** Runs in the page, and registers a wallet by the Wallet Standard's `app-ready` event. */
function installWallet (address) {
  const ask = async (kind, bytes) => Uint8Array.from(await window.approve(kind, [...bytes]));
  const features = {
    'standard:connect': { connect: async () => ({ accounts: [{ address, features: Object.keys(features) }] }) },
    'solana:signMessage': { signMessage: async ({ message }) => [{ signedMessage: message, signature: await ask('text', message) }] },
    'solana:signTransaction': { signTransaction: async ({ transaction }) => [{ signedTransaction: await ask('transaction', transaction) }] },
  };
  window.addEventListener('wallet-standard:app-ready', ({ detail }) => detail.register({ name: 'Ghost', accounts: [], features }));
}

export const press = (page, name) => page.getByRole('button', { name }).click();
export const sees = (page, text) => page.getByText(text).first().waitFor().catch(async () => assert.fail(`want ${text}, got:\n${await page.innerText('body')}`));
export const shoot = (page, name) => process.env.SCREENSHOTS && page.screenshot({ path: join(process.env.SCREENSHOTS, `${name}.png`), fullPage: true });

export async function openBrowser (t) {
  const args = ['--no-sandbox', '--disable-gpu', '--no-first-run', '--disable-background-networking'];
  const browser = await chromium.launch({ executablePath: process.env.CHROMIUM ?? '/usr/bin/chromium', timeout: deadline, args });
  t.after(() => browser.close());
  return browser;
}

export async function playInBrowsers (t, game) {
  const browser = await openBrowser(t);

  const signer = createKeypairSigner(new Uint8Array(32).fill(1));
  const [prompts, errors] = [[], []];
  const contexts = await Promise.all([960, 390].map((width) => browser.newContext({ viewport: { width, height: 700 } })));
  await contexts[0].addInitScript(installWallet, signer.address);
  await contexts[0].exposeFunction('approve', async (kind, list) => {
    const bytes = Uint8Array.from(list);
    prompts.push(kind);
    return [...await (kind === 'text' ? signer.sign({ message: bytes }) : signer.signTransaction(bytes))];
  });

  const visit = () => Promise.all(contexts.map(async (context) => {
    const page = await context.newPage();
    page.setDefaultTimeout(deadline / 2);
    page.on('pageerror', (error) => errors.push(error.message));
    await page.goto(game.url);
    return page;
  }));
  let [ann, ben] = await visit();

  const stake = () => Promise.all([ann, ben].map((page) => press(page, 'Play for').then(() => sees(page, 'You 0 : 0'))));
  const round = (winner, loser) => Promise.all([press(winner, 'paper'), press(loser, 'rock')]);
  async function win (winner, loser, cup) {
    await round(winner, loser);
    await Promise.all([sees(winner, 'You 1 : 0'), sees(loser, 'You 0 : 1')]);
    await round(winner, loser);
    await sees(winner, cup);
  }

  // The first match, with a reload and a crash of the server between two moves.
  await sees(ann, 'Join with Ghost');
  await shoot(ann, 'join');
  await Promise.all([press(ann, 'Join with Ghost'), press(ben, 'Join with a practice wallet')]);
  await stake();
  assert.deepEqual(prompts.splice(0), ['text', 'transaction', 'text'], 'the pass, the entry and the session');
  const wallets = [signer.address, game.state().gifted.find((wallet) => wallet !== signer.address)];

  await press(ann, 'scissors');
  await ann.getByRole('button', { name: 'scissors', pressed: true }).waitFor();
  await game.crash();
  await ann.reload();
  await ann.getByRole('button', { name: 'scissors', pressed: true }).waitFor();
  await press(ben, 'scissors');
  await Promise.all([ann, ben].map((page) => sees(page, 'Your scissors met scissors.')));
  await Promise.all([shoot(ann, 'match'), shoot(ben, 'match-phone')]);
  await win(ann, ben, 'cup-1');
  assert.deepEqual(await game.balances(...wallets), [10_997_000n, 8_999_000n]);

  // A second visit, after everything was stopped.
  await Promise.all([ann.close(), ben.close()]);
  await game.restart();
  [ann, ben] = await visit();
  await stake();
  await win(ben, ann, 'cup-2');
  assert.deepEqual(prompts, [], 'the reload, the second visit and its stake');

  // The sessions have run out.
  await stake();
  await win(ann, ben, 'cup-3');
  assert.deepEqual(prompts.splice(0), ['text', 'text'], 'the new session and the revoke');

  // Ben auctions his cup, and the bid outlasts a crash.
  await press(ben, 'Auction');
  await sees(ben, 'Then press Sell here.');
  await press(ann, 'Bid 0.5');
  await sees(ann, 'Your bid: 0.5');
  await Promise.all([shoot(ann, 'auction'), shoot(ben, 'auction-phone')]);
  await game.crash();
  await press(ben, 'Sell');
  await Promise.all([sees(ben, 'You sold Victor\'s Cup for 0.5 TUSD.'), sees(ann, 'You bought Victor\'s Cup for 0.5 TUSD.')]);
  assert.deepEqual(prompts, [], 'the bid');

  assert.deepEqual(await game.balances(...wallets), [10_492_500n, 9_470_000n]);
  assert.deepEqual((await game.client.wallet(wallets[0])).items.map((item) => item.split('/')[1]), ['cup-1', 'cup-2', 'cup-3']);
  for (const wallet of wallets) assert.equal((await game.client.vaultWallet(wallet)).lamports, 0n);
  await sees(ann, 'Stakes and pots 11.994 TUSD');
  assert.equal(Math.round(1e6 * parseFloat(await ann.innerText('#net'))), await netOf(game, wallets));
  await shoot(ann, 'end');
  assert.deepEqual(errors, []);
}

/** Returns the net of the stakes and pots in base units, from the node's proofs of settled payments. */
async function netOf ({ client, config }, wallets) {
  const changes = {};
  for (const to of [config.studio, ...wallets]) {
    for await (const { intent: { from, amount }, accepted: { height } } of client.payments({ to })) {
      const moved = amount === 10_000_000n ? 0 : Number(amount); // not the gifts
      changes[to + height] = (changes[to + height] ?? 0) + moved;
      changes[from + height] = (changes[from + height] ?? 0) - moved;
    }
  }
  return Object.values(changes).reduce((sum, change) => sum + Math.abs(change), 0) / 2;
}
