// The wallet page on a phone's screen in headless Chromium, and a network of one member for it.
//   SHOTS=DIR   keeps pictures of it
import assert from 'node:assert/strict';
import { join } from 'node:path';

import { createMemoryStore, createParadoxClient } from '@phantom-paradox/client';
import { chromium } from 'playwright-core';

import { addWallet } from './ghost.js';
import { deadline, startNetwork } from './network.js';

const { SHOTS, CHROMIUM = '/usr/bin/chromium' } = process.env;
const phone = { viewport: { width: 360, height: 740 }, isMobile: true, hasTouch: true };

export const bounded = { timeout: 2 * deadline };
export const until = () => ({ signal: AbortSignal.timeout(deadline) });
export const press = (place, name) => place.getByRole('button', { name, exact: true }).click();
export const sees = (page, selector, hasText) => page.locator(selector, { hasText }).first().waitFor();
export const isIdle = (page) => page.locator('body:not(:has([aria-disabled]))').waitFor();

export async function fill (page, form, values) {
  for (const [name, value] of Object.entries(values)) await page.fill(`#${form} [name=${name}]`, value);
}

/** Checks that the page fits the phone, and keeps a picture. */
export async function fits (page, name) {
  if (SHOTS) await page.screenshot({ path: join(SHOTS, `${name}.png`), fullPage: true });
  assert.equal(await page.evaluate(() => document.documentElement.scrollWidth), phone.viewport.width, `the width of ${name}`);
}

/** Checks that some elements are on the phone's first screen, and that the page shows no word of the protocol. */
export async function isPlain (page, ...selectors) {
  await page.evaluate(() => window.scrollTo(0, 0));
  for (const selector of selectors) {
    const { y, height } = await page.locator(selector).first().boundingBox();
    assert.ok(y + height <= phone.viewport.height, `${selector} ends at ${y + height}, want it on the first screen`);
  }
  assert.doesNotMatch(await page.innerText('body'), /\b(entry|entries|heights?|committee|vault|intents?|rent)\b/i);
}

/** Starts a network and a browser. */
export async function startStage (...flags) {
  const net = await startNetwork(['--members', '1', '--observers', '0', '--window', '1s', ...flags]);
  const args = ['--disable-gpu', '--no-first-run', '--disable-background-networking', '--no-proxy-server'];
  const browser = await chromium.launch({ executablePath: CHROMIUM, timeout: deadline, args }).catch(async (error) => {
    await net.stop();
    throw error;
  });
  const client = createParadoxClient({ nodes: net.nodes, network: net.file, store: createMemoryStore() });
  const address = `${net.nodes[0]}/wallet`;

  /** Makes a wallet, and waits until the network has counted its deposit of TUSD. */
  async function counted (name, amount = 100) {
    const wallet = await net.fundedWallet(name, amount);
    const waiting = until();
    while (!(await client.wallet(wallet.signer.address, waiting)).entries[0]?.balance);
    return { ...wallet, address: wallet.signer.address };
  }

  /**
   * Opens the page with a wallet. `page.prompts` counts the signatures, the wallet declines the one with the number
   * `page.declines`, and `prepare` runs before the page loads.
   */
  async function open (t, wallet, link = address, prepare = async () => {}) {
    const page = await browser.newPage(phone);
    const errors = [];
    page.setDefaultTimeout(deadline / 2);
    page.on('pageerror', (error) => errors.push(String(error)));
    t.after(async () => {
      if (!t.passed) t.diagnostic(await page.innerText('body'));
      await page.unrouteAll({ behavior: 'ignoreErrors' });
      await page.close();
      assert.deepEqual(errors, []);
    });

    page.prompts = 0;
    const prompt = () => {
      if (++page.prompts === page.declines) throw new Error('User rejected the request.');
    };
    if (wallet) await addWallet(page, wallet.file, { prompt, send: wallet.send });
    await prepare(page);
    await page.goto(link);
    if (wallet) await press(page, 'Ghost');
    return page;
  }

  /** Pays TUSD, and waits until that has settled. */
  async function pay ({ signer }, to, amount, more = {}) {
    const sent = await client.pay({ signer, to: to.address, mint: 'TUSD', amount, reference: crypto.randomUUID(), ...more });
    return client.waitFor(sent, 'settled', until());
  }

  const stop = async () => {
    await browser.close();
    await net.stop();
  };
  return { net, client, address, counted, open, pay, stop };
}
