// The pages of a network with a window, in headless Chromium.
import assert from 'node:assert/strict';
import { test } from 'node:test';

import { createParadoxClient } from '@phantom-paradox/client';
import { chromium } from 'playwright-core';

import { deadline, startNetwork } from './network.js';

test('the pages show a payment as confirmed long before it settles', { timeout: 4 * deadline }, async (t) => {
  const net = await startNetwork(['--window', '10m', '--observers', '0']);
  t.after(net.stop);
  const args = ['--disable-gpu', '--no-first-run', '--disable-background-networking', '--no-proxy-server'];
  const browser = await chromium.launch({ executablePath: process.env.CHROMIUM ?? '/usr/bin/chromium', timeout: deadline, args });
  t.after(() => browser.close());

  const page = await browser.newPage();
  const errors = [];
  page.setDefaultTimeout(deadline);
  page.on('pageerror', (error) => errors.push(String(error)));
  const sees = (selector, hasText) => page.locator(selector, { hasText }).first().waitFor();
  const press = (name) => page.getByRole('button', { name, exact: true }).click();

  await page.goto(`${net.nodes[0]}/wallet`);
  await page.getByRole('button', { name: 'Practice wallet' }).click();
  await press('Get test money');
  await sees('#balances .big', /^1,000$/);
  await press('Try a checkout');
  await press('Pay');
  await sees('#checkout-title', /^Confirmed$/);
  await sees('#checkout-state', 'The confirmation was checked in this browser');

  await page.getByRole('link', { name: 'Go to my wallet' }).click();
  await sees('#balances .more', '994.995 TUSD can be spent now');
  await sees('#intents .steps .done', /^confirmed$/);
  assert.equal(await page.locator('#intents button:not(.copy)').count(), 0, 'a confirmed payment offers no cancel');

  const link = await page.locator('#intents a').first().getAttribute('href');
  const client = createParadoxClient({ nodes: net.nodes.slice(1), network: net.file });
  const status = await client.waitFor(link.split('/').pop(), 'confirmed', { signal: AbortSignal.timeout(deadline) });
  assert.deepEqual([status.state, status.confirmed.height], ['pending', 1n]);

  // Another device has the same link open, with the order's time by a clock that is ahead.
  const { to, mint, amount, memo: reference } = status.intent;
  const request = client.requestPayment({ to, mint, amount, reference, since: new Date(Date.now() + 15_000) });
  const payment = await request.paid({ state: 'confirmed', signal: AbortSignal.timeout(deadline) });
  assert.deepEqual([payment.id, payment.state, await client.findPayment(request)], [status.id, 'confirmed', undefined]);
  const phone = await browser.newPage({ viewport: { width: 390, height: 664 } });
  await phone.goto(request.link);
  await phone.locator('#checkout-state', { hasText: 'is confirmed' }).waitFor({ timeout: deadline });
  assert.equal(await phone.locator('#checkout-form').isVisible(), false, 'the form that pays');
  if (process.env.SHOTS) await phone.screenshot({ path: `${process.env.SHOTS}/checkout-confirmed.png` });

  await page.goto(`${net.nodes[0]}/intent/${status.id}`);
  await sees('#verdict', 'confirmed');
  await page.goto(`${net.nodes[0]}/health`);
  await sees('#window', /^1$/);
  await sees('#window-more', 'height 1 closes in');
  assert.deepEqual(errors, []);
});
