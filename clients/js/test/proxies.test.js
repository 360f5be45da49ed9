// A testnet that only a reverse proxy leads to, used by a class behind one address and by an office behind a proxy.
import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { once } from 'node:events';
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import { connect } from 'node:net';
import { join } from 'node:path';
import { pipeline } from 'node:stream';
import { after, before, describe, test } from 'node:test';
import { promisify } from 'node:util';

import { binary, deadline, startNetwork } from './network.js';
import { eventually, freePorts, startBrowser } from './peers-fixture.js';
import { startCaddy, startNginx, unlistedName } from './sites.js';

const bounded = { timeout: 3 * deadline };
// A node does not limit the loopback, so the proxies name this address as every request's client.
const classroom = '198.51.100.7';
const classSize = 40;
const commandUsers = 16;

let net, front, gateway, file, started, shop;
const pupils = [];

const paradox = async (home, env, ...args) =>
  (await promisify(execFile)(binary, args, { cwd: home, env: { HOME: home, PARADOX_HOME: home, ...env }, ...bounded })).stdout;

async function balanceOf ({ address }) {
  const { entries } = await (await fetch(`${net.nodes[0]}/api/wallets/${address}`)).json();
  return Number(entries[0].balance);
}

function newHome (name, network) {
  const home = join(net.directory, name);
  mkdirSync(home, { mode: 0o700 });
  writeFileSync(join(home, 'network.json'), network);
  return home;
}

async function newWallet (name) {
  const { file: key, signer: { address } } = await net.fundedWallet(name, 10);
  await eventually(() => balanceOf({ address }));
  return { key, address, home: newHome(name, file) };
}

before(async () => {
  const [peers, closed, ...ports] = await freePorts(4);
  [front, gateway] = ports;
  net = await startNetwork(['--public', `https://localhost:${front}`, '--api-listen', `127.0.0.1:${gateway}`,
    '--members', '1', '--pace', 'quick', '--proxy-trusted', '127.0.0.1',
    ...(process.env.WINDOW ? ['--window', process.env.WINDOW] : []),
    '--p2p-listen', `/ip4/127.0.0.1/tcp/${peers}`, '--p2p-announce', `/ip4/127.0.0.1/tcp/${closed}`]);
  file = await (await fetch(`http://127.0.0.1:${gateway}/network.json`)).text();
  started = await startBrowser();

  shop = await newWallet('shop');
  while (pupils.length < classSize) {
    pupils.push(...await Promise.all(Array.from({ length: 10 }, (_, k) => newWallet(`pupil${pupils.length + k}`))));
  }
}, bounded);

after(async () => {
  await started?.browser.close();
  await net?.stop();
}, bounded);

/** Pays by the command line, and returns the balance that it shows afterwards. */
async function payByCommand ({ home, key }, { to, mint, amount, reference }) {
  const run = (...args) => paradox(home, {}, ...args, '--key', key, '--node', 'peers');
  assert.match(await run('pay', amount, mint, to, '--reference', reference, '--wait', 'settled', '--yes'), /is settled/);
  return Math.round(1e6 * /^TUSD +([\d.]+) TUSD/m.exec(await run('wallet', 'balance'))[1]);
}

/** Runs in a page. It pays on a connection of its own, and returns the balance to which only the events lead it. */
async function payInPage ([network, key, wish, patience]) {
  const { pdx } = globalThis;
  // All wallets share the page's one thread, so libp2p's own timers can expire on a busy machine. Only that is repeated.
  const patiently = (call) => call().catch((error) => (/signal timed out/.test(error.message) ? patiently(call) : Promise.reject(error)));

  const gossip = await patiently(() => pdx.connectGossip({ network, dialTimeout: patience }));
  const client = pdx.createParadoxClient({ network, store: pdx.createMemoryStore(), answerTimeout: patience, ...gossip.transport });
  const signer = pdx.createKeypairSigner(Uint8Array.from(key).slice(0, 32));
  const balance = async () => Number((await patiently(() => client.wallet(signer.address))).entries[0].balance);
  const first = await balance();

  const watch = async () => {
    for await (const { type } of client.events()) {
      const shown = type === 'settled' || type === 'gap' ? await balance() : first;
      if (shown !== first) return shown;
    }
  };
  const pay = async () => client.waitFor((await client.pay({ ...wish, signer })).id, 'settled');
  const [shown] = await Promise.all([watch(), patiently(pay)]);
  return shown;
}

/** Starts a forward proxy, which alone knows where the unlisted name leads, and returns the variables that name it. */
async function startOffice (t) {
  const server = createServer().on('connect', (request, socket) => {
    if (request.url !== `${unlistedName}:${front}`) return socket.end('HTTP/1.1 403 Forbidden\r\n\r\n');
    socket.write('HTTP/1.1 200 OK\r\n\r\n');
    pipeline(socket, connect(front, '127.0.0.1'), socket, () => {});
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  t.after(() => server.close());
  return { HTTPS_PROXY: `http://127.0.0.1:${server.address().port}`, SSL_CERT_FILE: join(net.directory, 'fullchain.pem') };
}

for (const [name, start] of Object.entries({ nginx: startNginx, Caddy: startCaddy })) {
  describe(`behind ${name}`, () => {
    let proxy;
    before(async () => { proxy = await start(net.directory, front, gateway, classroom); }, bounded);
    after(() => proxy?.stop(), bounded);

    async function openPage (t) {
      const page = await started.browser.newPage({ ignoreHTTPSErrors: true }); // The certificate is the test's own.
      t.after(() => page.close());
      await page.goto(`https://localhost:${front}/network.json`, bounded);
      await page.addScriptTag(started.script);
      return page;
    }

    test('a dial without the name fails with its address and the usual causes', bounded, async (t) => {
      const page = await openPage(t);
      const dial = page.evaluate((network) => globalThis.pdx.connectGossip({ network }), file.replace('/dns/localhost', '/ip4/127.0.0.1'));
      await assert.rejects(dial, new RegExp(`/ip4/127.0.0.1/tcp/${front}/tls/ws.*proxy.*certificate`));
    });

    test('a class pays at the same moment; each wallet settles once and sees its new balance', bounded, async (t) => {
      const page = await openPage(t);
      const wish = { to: shop.address, mint: 'TUSD', amount: '1', reference: name };
      const [till, ...had] = await Promise.all([shop, ...pupils].map(balanceOf));

      const shown = await Promise.all(pupils.map((pupil, k) => (k < commandUsers
        ? payByCommand(pupil, wish)
        : page.evaluate(payInPage, [file, JSON.parse(readFileSync(pupil.key, 'utf8')), wish, deadline]))));

      const priceWithFee = 1_001_000;
      assert.deepEqual(shown, had.map((balance) => balance - priceWithFee));
      assert.equal(await balanceOf(shop), till + classSize * 1e6);
    });

    test('the commands of a clearing round work through a forward proxy', bounded, async (t) => {
      const home = newHome(`office-${name}`, file.replaceAll('localhost', unlistedName));
      const env = { ...await startOffice(t), PARADOX_REMOTE_NODE: `https://${unlistedName}:${front}` };
      const run = (...args) => paradox(home, env, ...args);
      const [Anna, Ben] = await Promise.all([newWallet(`anna-${name}`), newWallet(`ben-${name}`)]);
      const parties = Object.entries({ Anna, Ben });

      for (const [party, { address }] of parties) await run('contacts', 'add', party, address);
      writeFileSync(join(home, 'debts.csv'), `debtor,creditor,amount,invoice no\nAnna,Ben,100,${name}-1\nBen,Anna,80,${name}-2\n`);
      const had = await balanceOf(Ben);

      await run('clearing', 'plan', 'debts.csv', '--mint', 'TUSD', '--round', name, '--out', 'round');
      await run('deposit', '20.1', 'TUSD', '--key', Anna.key, '--yes');
      await Promise.all(parties.map(([party, { key }]) =>
        run('payout', `round/${party}.csv`, '--wait-for-funds', '--deadline', '10m', '--open-entries', '--key', key, '--yes')));
      await run('clearing', 'status', 'debts.csv', '--mint', 'TUSD', '--round', name, '--receipts', 'receipts', '--out', 'round');
      await run('receipt', 'verify', 'receipts/line-2.json');

      assert.equal(await balanceOf(Ben), had + 19_920_000);
    });
  });
}
