// Types the commands of the pages in docs/build from the first line to the last, as their reader would. The later pages go on in the
// directory and on the network of the first.
import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { mkdirSync, mkdtempSync, readFileSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { delimiter, dirname, join } from 'node:path';
import { after, test } from 'node:test';
import { fileURLToPath } from 'node:url';

import { binary, deadline, launch } from './network.js';

const bounded = { timeout: 3 * deadline };
const source = fileURLToPath(new URL('../../../', import.meta.url));
const pages = join(source, 'docs/build');
const directory = mkdtempSync(join(tmpdir(), 'paradox-pages-'));
// The reader's shell is not inside a test, where node --test would run nothing.
const { NODE_TEST_CONTEXT: _, ...outside } = process.env;
const env = { ...outside, PARADOX_SOURCE: source, PATH: [dirname(binary), join(source, 'clients/python/.venv/bin'), outside.PATH].join(delimiter) };
const running = [];
after(async () => {
  for (const { stop } of running) await stop();
  rmSync(directory, { recursive: true, force: true, maxRetries: 5 });
}, bounded);

/** The fenced blocks of a page, each with the comment right before it. */
const blocksOf = (page) =>
  [...readFileSync(join(pages, page), 'utf8').matchAll(/(?:<!-- (.*) -->\n)?```(\w+)\n([^]*?)```/g)].map(([, mark = '', language, text]) => ({ mark, language, text }));

/** Follows a page: writes its files, starts what runs until it is stopped, and gives what the other commands print. */
async function follow (page, cwd = directory, flags = '') {
  let typed = 'set -eu\n';
  for (const { mark, language, text } of blocksOf(page)) {
    if (mark.startsWith('file: ')) {
      writeFileSync(join(cwd, mark.replace('file: ', '')), text);
    } else if (mark.startsWith('runs until stopped; says: ')) {
      running.push(await launch(text.replace('testnet up', `$& ${flags}`), mark.split('says: ')[1], { shell: true, cwd, env }));
    } else if (language === 'sh') {
      typed += text;
    }
  }
  const said = await new Promise((resolve) => {
    const shell = spawn('sh', ['-c', typed], { cwd, env });
    let out = '';
    const hear = (text) => { out += text; };
    shell.stdout.setEncoding('utf8').on('data', hear);
    shell.stderr.setEncoding('utf8').on('data', hear);
    shell.once('close', (code) => resolve(`${out}(ended with ${code})`));
  });
  assert.match(said, /\(ended with 0\)$/, said);
  return said;
}

const followed = {
  'first-payment.md': (said) => {
    assert.match(said, /It is settled: height 1/, said);
    assert.match(said, /accepted in height 1, at 20/, said);
    assert.match(said, /51\.5 TUSD/, said);
    const ids = new Set(said.match(/bafkrei[a-z2-7]{52}/g));
    assert.equal(ids.size, 1, `one payment, however often it is run:\n${said}`);
  },
  'payments.md': (said) => {
    assert.match(said, /wallet#pay:\w+\?amount=2&memo=order\+7/, said);
    assert.match(said, /order 7 is paid by \w+/, said);
    assert.equal(said.match(/,march-\d,paid,/g)?.length, 2, said);
  },
  'sessions.md': (said) => {
    assert.match(said, /the game may spend 2 TUSD/, said);
    assert.equal(said.match(/match 1 is paid/g)?.length, 2, said);
    assert.match(said, /match 2 is not paid: session_volume/, said);
    assert.match(said, /match 3 is not paid: unknown_session/, said);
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
  assert.deepEqual(readdirSync(pages).sort(), [...Object.keys(followed), 'x402.md'].sort());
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
