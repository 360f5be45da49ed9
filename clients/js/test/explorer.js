// One network and one browser for the tests of the explorer's pages.
import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { appendFileSync } from 'node:fs';
import { join } from 'node:path';

import { createMemoryStore, createParadoxClient } from '@phantom-paradox/client';
import { chromium } from 'playwright-core';

import { deadline, startNetwork } from './network.js';

/** How long a page may take to show a change, in milliseconds. It is a bound for a busy machine. */
const showTimeout = Number(process.env.SHOW_TIMEOUT ?? 60_000);

const phone = { width: 390, height: 664 };

/**
 * Opens a page on a phone of its own.
 * @param {import('playwright-core').Browser} browser
 * @param {string} address
 * @param {string[]} faults takes the errors of its scripts.
 */
async function openTab (browser, address, faults) {
  const page = await browser.newPage({ viewport: phone });
  page.setDefaultTimeout(showTimeout);
  page.setDefaultNavigationTimeout(deadline);
  page.on('pageerror', (error) => faults.push(`${address}: ${error}`));
  await page.goto(address);

  let loads = 0;
  page.on('load', () => { loads++; });
  return {
    page,
    reloads: () => loads,

    /** @param {string} selector @param {string | RegExp} hasText */
    sees: (selector, hasText) => page.locator(selector, { hasText }).first().waitFor().catch(async () =>
      assert.fail(`${page.url()}: want ${hasText} in ${selector}, got ${await page.innerText('body')}`)),

    /** Checks that the page fits the phone and has no backticks. @param {string} name is that of its picture. */
    async isReadable (name) {
      assert.equal(await page.evaluate('document.documentElement.scrollWidth'), phone.width, `the width of ${name}`);
      assert.doesNotMatch(await page.innerText('main'), /`/, name);
      if (process.env.SHOTS) await page.screenshot({ path: join(process.env.SHOTS, `${name}.png`), fullPage: true });
    },
  };
}

/**
 * Starts a network, by default of four members and an observer, and the browser.
 * @param {string[]} [flags] are those of `testnet up`.
 */
export async function startExplorer (flags) {
  const net = await startNetwork(flags);
  const args = ['--disable-gpu', '--no-first-run', '--disable-background-networking', '--no-proxy-server'];
  const executablePath = process.env.CHROMIUM ?? '/usr/bin/chromium';
  const browser = await chromium.launch({ executablePath, timeout: deadline, args }).catch(async (error) => {
    await net.stop();
    throw error;
  });

  /** @type {string[]} */
  const faults = [];

  /** Signals the process of one of this network's nodes. @param {string} name @param {NodeJS.Signals} signal */
  function signal (name, signal) {
    const lines = execFileSync('ps', ['-A', '-ww', '-o', 'pid=,args='], { encoding: 'utf8' }).split('\n');
    const own = lines.filter((line) => line.includes(join(net.home, 'nodes', name)));
    assert.equal(own.length, 1, `the processes of ${name}`);
    process.kill(parseInt(own[0]), signal);
  }

  return {
    net, faults, signal,
    client: createParadoxClient({ nodes: [net.nodes[0]], network: net.file, store: createMemoryStore() }),
    open: (/** @type {string} */ address) => openTab(browser, address, faults),
    closeTabs: () => Promise.all(browser.contexts().map((context) => context.close())),

    /** Ends a node. The testnet would start it again, so it gets settings that it refuses. @param {string} name */
    shutDown (name) {
      appendFileSync(join(net.home, 'nodes', name, 'config.toml'), '\n[this is not TOML\n');
      signal(name, 'SIGTERM');
    },

    async stop () {
      await browser.close();
      await net.stop();
    },
  };
}
