// One application in production builds of Next.js 14 with React 18, and of Next.js 16 with React 19.
import assert from 'node:assert/strict';
import { after, before, describe, test } from 'node:test';

import { chromium } from 'playwright-core';

import { deadline } from '../network.js';
import { assertPrivate } from '../x402/handlers.js';
import { Site, bounded, jobsOf } from './site.js';

const next = 'node_modules/next/dist/bin/next';

async function start (site, version) {
  await site.open();
  site.copy('next');
  if (version === 16) {
    site.copy('next-seller');
    ['package.json', 'package-lock.json'].forEach((name) => site.copy(`../x402/next/${name}`, name));
  }

  await site.install();
  await site.run(process.execPath, next, 'build');
  return (await site.serve('Ready', process.execPath, next, 'start', '--hostname', '127.0.0.1', '--port', '0')).url;
}

for (const version of [14, 16]) {
  describe(`Next.js ${version}`, () => {
    const site = new Site();
    let url;

    before(async () => { url = await start(site, version); }, bounded);
    after(() => site.close(), bounded);

    test('finds an order that is paid after its first check', bounded, async () => {
      const check = async () => /The order is (?<state>\w+) at height (?<height>\d+)/.exec(await (await fetch(`${url}/order/seven`)).text()).groups;
      const first = await check();
      const order = { to: site.env.PAY_TO, mint: 'TUSD', amount: '1' };
      await site.client.pay({ ...order, signer: site.visitor, memo: 'seven', reference: crypto.randomUUID() });
      await site.client.waitForPayment({ ...order, reference: 'seven' });

      const second = await check();
      assert.deepEqual([first.state, second.state], ['open', 'paid']);
      assert.equal(first.height === second.height, version === 14, 'want a cache of fetch in Next.js 14 only');
    });

    test('pays once for a double click', bounded, async (t) => {
      const args = ['--disable-gpu', '--no-first-run', '--disable-background-networking', '--no-proxy-server'];
      const browser = await chromium.launch({ executablePath: process.env.CHROMIUM ?? '/usr/bin/chromium', timeout: deadline, args });
      t.after(() => browser.close());
      const page = await browser.newPage();
      page.setDefaultTimeout(deadline);

      // The second click comes while the node's answer is on its way.
      let submissions = 0;
      await page.route('**/api/intents', async (route) => {
        const response = await route.fetch();
        if (++submissions === 1) await page.getByRole('button', { name: 'running' }).click();
        await route.fulfill({ response });
      });

      await page.goto(`${url}/tip`);
      await site.assertSettles(1, async () => {
        await page.getByRole('button', { name: 'idle' }).click();
        await page.getByRole('button', { name: 'settled' }).waitFor();
      });
      assert.ok(submissions > 0, 'want a second click');
    });

    if (version === 16) {
      test("gives a paid route its parameters, and keeps the answer out of a CDN's cache", bounded, async () => {
        const response = await site.assertSettles(1, () => site.payingFetch()(`${url}/city/oslo`));
        assert.equal(await response.text(), 'oslo');
        assertPrivate(response);
      });
    }

    test('pays each prize once from both routers', bounded, () => site.assertPaidOnce(jobsOf('next', 20), [`${url}/prize`, `${url}/api/prize`]));
  });
}
