// From no SOL and no tokens to tokens of one's own, in Chromium and on the Solana VM.
import assert from 'node:assert/strict';
import { join } from 'node:path';
import { test } from 'node:test';
import { fileURLToPath } from 'node:url';

import { associatedTokenAccount } from '@phantom-paradox/core';
import { chromium } from 'playwright-core';

import { deadline } from '../network.js';
import { botOf, openGame, stake } from './bots.js';

const vm = fileURLToPath(new URL('../../../../program/svm', import.meta.url));

async function solana(game, method, address) {
  const body = JSON.stringify({ jsonrpc: '2.0', id: 1, method, params: [address, { commitment: 'confirmed' }] });
  const headers = { 'content-type': 'application/json' };
  const response = await fetch(game.client.file.rpc[0], { method: 'POST', headers, body });
  return (await response.json()).result?.value;
}

test('a player who never had SOL wins, cashes out, and plays again', { timeout: 3 * deadline }, async (t) => {
  const game = await openGame(t, { WINDOW: '10s' }, `--chain=svm --svm-dir="${vm}"`);
  const opponent = await botOf(game, 1);
  const browser = await chromium.launch({
    executablePath: process.env.CHROMIUM ?? '/usr/bin/chromium',
    args: ['--no-sandbox', '--disable-gpu', '--no-first-run', '--disable-background-networking'],
  });
  t.after(() => browser.close());

  const page = await browser.newPage();
  const errors = [];
  page.setDefaultTimeout(deadline / 2);
  page.on('pageerror', (error) => errors.push(error.message));
  const press = (name) => page.getByRole('button', { name }).click();
  const sees = (text) =>
    page
      .getByText(text)
      .first()
      .waitFor()
      .catch(async () => assert.fail(`want ${text}, got:\n${await page.innerText('body')}`));

  await page.goto(game.url);
  await press('Join with a practice wallet');
  await press('Play for');
  await stake(opponent);
  for (const score of ['You 0 : 0', 'You 1 : 0']) {
    await sees(score);
    await opponent.post('move', { turn: (await opponent.view()).match.turn, hand: 'rock' });
    await press('paper');
  }
  await sees('10.997 TUSD');

  const wallet = await page.innerText('#address');
  const account = associatedTokenAccount(wallet, opponent.token.mint);
  assert.equal(await solana(game, 'getBalance', wallet), 0);
  assert.equal(await solana(game, 'getBalance', account), 0, 'the token account does not exist yet');

  // A node limits the reads of Solana for all pages together, so a new height must not cause one.
  await game.balances(wallet);
  await page.clock.setFixedTime(Date.now());
  const nextPoll = () => page.waitForRequest((request) => request.url().includes(`/api/wallets/${wallet}`));
  await nextPoll().then(nextPoll);
  const reads = [];
  page.on('request', (request) => request.url().includes('/api/vault/') && reads.push(request.url()));
  await game.client.waitFor(await game.client.issue({ signer: game.studio, item: 'sword' }), 'settled');
  await nextPoll().then(nextPoll).then(nextPoll);
  assert.deepEqual(reads, []);
  await page.clock.setSystemTime(Date.now());

  // A reload between the request and the withdrawal loses nothing.
  await press('Cash out');
  await sees('Your money is released');
  await sees('Being cashed out 10.997 TUSD');
  await page.reload();
  await press('Finish cashing out');
  await sees('In your own account 10.997 TUSD');

  assert.equal((await solana(game, 'getTokenAccountBalance', account)).amount, '10997000');
  assert.equal(await solana(game, 'getBalance', wallet), 0);
  if (process.env.SCREENSHOTS) {
    await page.screenshot({ path: join(process.env.SCREENSHOTS, 'cash-out.png'), fullPage: true });
  }

  // The next stake deposits 10 of those tokens, and a second withdrawal needs no grant.
  await press('Deposit 10 TUSD and play for 1 TUSD');
  await sees('8.999 TUSD');
  await press('Cash out');
  await sees('In your own account 9.996 TUSD');
  assert.deepEqual(errors, []);
});
