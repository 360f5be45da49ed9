// Takes the README's picture from the status page of a running testnet: make screenshot
//   PHONE=FILE   also keeps the page's first screen on a phone
import { fileURLToPath } from 'node:url';
import { chromium } from 'playwright-core';
import { deadline, start } from './network.mjs';

const path = fileURLToPath(new URL('../../docs/img/status.png', import.meta.url));

const network = await start('--window', '5s');
const browser = await chromium.launch({
  executablePath: process.env.CHROMIUM ?? '/usr/bin/chromium',
  args: ['--disable-gpu', '--disable-lcd-text'],
});

try {
  const page = await browser.newPage({ viewport: { width: 900, height: 1400 }, reducedMotion: 'reduce' });
  page.setDefaultTimeout(deadline);
  await page.goto(network.address);

  // The first heights have few payments, so wait until the page offers four.
  await page.locator('#netting-heights button').nth(4).waitFor();
  await page.locator('#netting').screenshot({ path });

  if (process.env.PHONE) {
    await page.setViewportSize({ width: 390, height: 844 });
    await page.evaluate('scrollTo(0, 0)');
    await page.locator('#netting img[src$="narrow=true"]').waitFor();
    await page.screenshot({ path: process.env.PHONE });
  }
} finally {
  await browser.close();
  await network.stop();
}
