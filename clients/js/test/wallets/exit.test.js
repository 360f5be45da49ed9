// Follows "Without a key file" of docs/wallet.md: every node has gone, and the owner's key is in a Ledger.
import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { readFileSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { after, before, test } from 'node:test';

import { connectWallet, createParadoxClient } from '@phantom-paradox/client';

import { walletOf } from '../../packages/client/test/devices.js';
import { binary, deadline, launch } from '../network.js';
import {
  addDevice, bounded, connect, isolated, move, newPage, phone, picture, press, sees, startEndpoint, startNode, startSmallNetwork,
  take, until, withdraw,
} from './stage.js';

const guide = readFileSync(new URL('../../../../docs/wallet.md', import.meta.url), 'utf8');
const [, section] = /^### Without a key file$([^]*?)^## /m.exec(guide);
const [runNode, rollBack] = section.match(/(?<=^ {4})paradox .*/gm);

let net, chain, early, late, other, buyer, bought;

async function depositItem ({ signer, file }) {
  const { item } = JSON.parse(await net.paradox('testnet', 'fund', signer.address, '--home', net.home, '--item', '--json'));
  await net.paradox('deposit', '--item', item, '--key', file, '--yes');
  return item;
}

before(async () => {
  net = await startSmallNetwork();
  const settle = (from, to) => net.paradox('pay', '10', 'TUSD', to.signer.address, '--key', from.file, '--yes', '--wait=settled');
  const shop = await net.fundedWallet('funded', 100);
  early = await net.fundedWallet('early', 100);
  await settle(shop, early);

  late = await net.fundedWallet('late', 100);
  other = await net.fundedWallet('other', 100);
  buyer = await net.fundedWallet('buyer', 100);
  await depositItem(late);
  bought = await depositItem(shop);
  await settle(shop, late);

  const client = createParadoxClient({ nodes: net.nodes, network: net.file });
  const price = { mint: 'TUSD', amount: '1' };
  const { id } = await client.ask({ signer: shop.signer, item: `${'1'.repeat(32)}/${bought}`, ...price });
  await client.waitFor(await client.buy({ signer: buyer.signer, ask: id, ...price }), 'settled', until());

  await net.halt();
  chain = await launch(binary, 'no node runs', {}, 'testnet', 'chain', '--home', net.home);
}, bounded);

after(async () => {
  await chain?.stop();
  await net?.stop();
}, bounded);

/** Starts a new node as the guide does, and connects a Ledger to its page. */
async function openOwnNode (t, { signer }, flags = '') {
  rmSync(join(net.directory, 'own'), { recursive: true, force: true });
  const node = await startNode(t, net.directory, `${runNode} ${flags}`);
  const page = await newPage(t, phone);
  await addDevice(page, 'Ledger 1.9.0', signer);
  await connect(page, `${node}/wallet`);

  const client = createParadoxClient({ nodes: [node], network: net.file });
  return { page, client, outside: async () => (await client.vaultWallet(signer.address, until())).mints[0].tokens };
}

for (const [name, owner] of Object.entries({ before: () => early, after: () => late })) {
  test(`an owner who deposited ${name} the first height sees the balance, and withdraws all of it`, bounded, async (t) => {
    const { page, outside } = await openOwnNode(t, owner());
    await sees(page, '#funds-more', /holds 110 TUSD.*not synced/);
    await sees(page, '#balances .big', /^110$/);
    await picture(page, `exit-${name}`);
    await move(page, 'Withdraw', '111');
    await sees(page, '#mistake', 'only 110 TUSD');

    const had = await outside();
    await withdraw(page, '110');
    assert.equal(await outside() - had, 110_000_000n);
  });
}

test('an owner withdraws an item', bounded, async (t) => {
  const { page } = await openOwnNode(t, late);
  await press(page.locator('#own'), 'Withdraw');
  await take(page, '#own');
  await sees(page, '#own', 'outside the vault');
});

test('an owner withdraws a bought item by its mint', bounded, async (t) => {
  const { page } = await openOwnNode(t, buyer);
  await page.click('#unlisted summary');
  await page.fill('#unlisted input', bought);
  await press(page, 'Request it');
  await sees(page, '#result', 'Withdrawal requested');
  await picture(page, 'exit-item');

  await withdraw(page, '1'); // It was requested later, so the item's delay has passed too.
  await take(page, '#unlisted');
  await sees(page, '#own', 'outside the vault');
});

test("the page and the client withdraw through an endpoint that lacks the vault's history", bounded, async (t) => {
  const endpoint = await startEndpoint(t, net.file.rpc[0], { getSignaturesForAddress: { result: [] }, getTransaction: { result: null } });
  const { page, client, outside } = await openOwnNode(t, other, `--chain-rpc ${endpoint}`);
  await sees(page, '#balances .big', /^100$/);
  await picture(page, 'exit-no-history');
  const had = await outside();
  await withdraw(page, '40');

  const wish = { signer: await connectWallet(walletOf('Ledger adapter', other.signer)), mint: 'TUSD' };
  await client.requestWithdrawal({ ...wish, amount: '60' }, until());
  await page.reload();
  await sees(page, '#withdrawals', 'can be taken now');
  await client.withdraw(wish, until());
  assert.equal(await outside() - had, 100_000_000n);
});

test('the page withdraws through a node that has no state at all', bounded, async (t) => {
  const { page } = await openOwnNode(t, buyer);
  await sees(page, '#balances .big');
  await page.route('**/api/wallets/**', (route) => route.fulfill({ status: 503, json: { code: 'not_ready' } }));
  await page.reload();
  await sees(page, '#offline', 'not synced');
  await sees(page, '#funds-more', 'you can withdraw');
  await withdraw(page, '1');
});

test("the page names the guide's command when a pending height is in the way", bounded, async (t) => {
  const { page } = await openOwnNode(t, early);
  await sees(page, '#balances .big');
  await page.route('**/api/vault/wallets/*', async (route) => {
    const json = await (await route.fetch()).json();
    json.mints[0].withdrawal = { amount: '1', ready: false, time: 100, now: 100 };
    await route.fulfill({ json });
  });
  await page.reload();
  await sees(page, '#withdrawals', rollBack.split(' --')[0]);

  const options = { cwd: net.directory, env: { ...isolated, HOME: net.directory }, timeout: deadline, encoding: 'utf8' };
  assert.match(execFileSync('sh', ['-c', rollBack], options), /nothing is left to roll back/);
});
