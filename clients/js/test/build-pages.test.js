// Types the commands of the pages in docs/build from the first line to the last, as their reader would. The later pages go on in the
// directory and on the network of the first.
import assert from 'node:assert/strict';
import { mkdirSync, readFileSync, readdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';

import { blocksOf, bounded, directory, follow, pages, running } from './pages.js';

const followed = {
  'first-payment.md': (said) => {
    assert.match(said, /It is settled: height 1/, said);
    assert.match(said, /51\.5 TUSD/, said);
    const ids = new Set(said.match(/bafkrei[a-z2-7]{52}/g));
    assert.equal(ids.size, 1, `one payment, however often it is run:\n${said}`);
  },
  'payments.md': (said) => {
    assert.match(said, /wallet#pay:\w+\?amount=2&memo=order\+7/, said);
    assert.match(said, /order 7 is paid by \w+/, said);
  },
  'sessions.md': (said) => {
    assert.match(said, /the game may spend 2 TUSD/, said);
    assert.equal(said.match(/match 1 is paid/g)?.length, 2, said);
    assert.match(said, /match 2 is not paid: session_volume/, said);
    assert.match(said, /match 3 is not paid: unknown_session/, said);
    assert.match(said, /the game may spend 5 TUSD a day[^]*match 4 is paid[^]*match 5 is not paid: over_budget[^]*match 5 is paid/, said);
  },
  'selling.md': (said) => {
    assert.match(said, /ticket-7 costs 3 TUSD/, said);
    assert.match(said, /the wallet owns ticket-7/, said);
    const [, owner] = /"owner":"(\w+)"/.exec(said) ?? [];
    assert.ok(said.split(owner).length > 2, `the owner is alice:\n${said}`);
  },
  'proofs.md': (said) => {
    assert.match(said, /was accepted in height 1\n/, said);
    assert.match(said, /not proven: error 1300/, said);
    assert.match(said, /not proven: error 1301/, said);
  },
  'testnet.md': (said) => {
    assert.match(said, /pass 2/, said);
    assert.match(said, /fail 0/, said);
  },
  'shop.md': async (said) => {
    for (const order of ['order 21', 'order 22']) {
      assert.match(said, new RegExp(`${order} is served to \\w+`), said);
      assert.match(said, new RegExp(`${order}: wallet.settled`), said);
    }
    assert.match(said, /order 21 is refunded/, said);
    assert.match(said, /the refund of order 22 is settled/, said);
    const [link] = /http\S+wallet#pay:/.exec(said);
    assert.equal((await fetch(new URL('api/faucet', link))).status, 200, 'the faucet from which the checkout has its practice wallet');
  },
};

test('each page of docs/build is followed', () => {
  assert.deepEqual(readdirSync(pages).sort(), [...Object.keys(followed), 'agents.md', 'game.md', 'marketplace.md', 'servers.md', 'studio.md', 'subscriptions.md', 'x402.md'].sort());
});

test('a page names each file that the reader has to save', () => {
  for (const page of readdirSync(pages)) {
    // A rendered page shows no comments.
    const shown = readFileSync(join(pages, page), 'utf8').replace(/<!--.*-->/g, '');
    for (const { mark, text } of blocksOf(page).filter((block) => block.mark.startsWith('file: '))) {
      const name = mark.replace('file: ', '');
      const paragraph = shown.slice(0, shown.indexOf(text)).split('\n\n').findLast((part) => !part.trim().startsWith('```'));
      assert.ok(paragraph.includes(`\`${name}\``), `${page}: got "${paragraph}" before the file, want its name, ${name}`);
    }
  }
});

for (const [page, check] of Object.entries(followed)) {
  test(`docs/build/${page}`, bounded, async () => { await check(await follow(page)); });
}

/** @param {string} name Stops what runs, and follows a page in an empty folder. */
async function followAlone (name) {
  for (const { stop } of running.splice(0)) await stop();
  const cwd = join(directory, name);
  mkdirSync(cwd);
  writeFileSync(join(cwd, 'package.json'), '{}'); // or npm installs into the directory above
  return follow(`${name}.md`, cwd);
}

test('docs/build/marketplace.md, from an empty folder', bounded, async () => {
  const said = await followAlone('marketplace');
  assert.match(said, /wallet#split:\w+\?amount=10&memo=order\+1&network=\w+&share=\w+:1&/, said);
  assert.match(said, /order 1 is paid by bafkrei[^]*\b109 TUSD[^]*\b101 TUSD[^]*order 2 is unpaid/, said);
  assert.match(said, /the seller has refunded 9 TUSD\n\w+ still holds 1 TUSD\n/, said);
  assert.match(said, /the platform has refunded 1 TUSD\n\w+ still holds 0 TUSD\n/, said);
  assert.match(said, /kind: buy[^]*\nTUSD +1 TUSD /, `want the studio's royalty:\n${said}`);

  // The platform has 100, with 5 of the wrong payment, 2 of the resale and 1 by the budget, less its refund's fee.
  assert.match(said, /\b107\.999 TUSD/, said);
});

test('docs/build/subscriptions.md, from an empty folder', bounded, async () => {
  const said = await followAlone('subscriptions');

  const periods = new Set(said.match(/^paid, serve until .*/gm)).size;
  assert.match(said, /wallet#subscribe:.*\nwaiting\n[^]*\nended\n/, said);
  assert.ok(periods >= 2, `got ${periods} paid periods, want a renewal:\n${said}`);
  assert.match(said, new RegExp(`\\b${100 + 10 * periods} TUSD`), said);
});

test('docs/build/shop.md and x402.md on a network with a window', bounded, async () => {
  for (const { stop } of running.splice(0)) await stop(); // the shop's node has fixed ports
  const cwd = join(directory, 'window');
  mkdirSync(cwd);
  writeFileSync(join(cwd, 'package.json'), '{}'); // or npm installs into the directory above
  await follow('first-payment.md', cwd, '--window 5s');
  await followed['shop.md'](await follow('shop.md', cwd));
  const said = await follow('x402.md', cwd);
  assert.match(said, /402 Payment Required[^]*200 \{"forecast":"sunny"\}/, said);
  assert.match(said, /4020 200 \{"forecast":"sunny"\}\n4021 200 \{"forecast":"windy"\}/, said);
});
