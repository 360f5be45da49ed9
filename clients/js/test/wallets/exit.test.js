// Follows "Without a key file" of docs/wallet.md: every node has gone, and the owner's key is in a Ledger.
import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { readFileSync, readdirSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { after, before, test } from 'node:test';
import { promisify } from 'node:util';

import { connectWallet, createMemoryStore, createParadoxClient } from '@phantom-paradox/client';
import { readKeypairFile } from '@phantom-paradox/client/node';
import { PARADOX_ERROR__NETWORK__UNKNOWN_MINT, isParadoxError } from '@phantom-paradox/core';

import { walletOf } from '../../packages/client/test/devices.js';
import { binary, deadline, launch } from '../network.js';
import {
  addDevice, bounded, connect, isolated, move, newPage, phone, picture, press, sees, startEndpoint, startNode, startSmallNetwork,
  take, until, withdraw,
} from './stage.js';

const guide = readFileSync(new URL('../../../../docs/wallet.md', import.meta.url), 'utf8');
const [, section] = /^### Without a key file$([^]*?)^## /m.exec(guide);
const [runNode, rollBack] = section.match(/(?<=^ {4})paradox .*/gm);
const runOldNode = runNode.replace('--home own', '--home old');

const run = promisify(execFile);
const pageEntries = 1024;

let net, chain, memberKey, early, late, last, returning, debtor, other, buyer, bought, saver, added;

/** Runs a step of testdata/vault.go. */
function changeVault (step, number) {
  const args = ['run', 'testdata/vault.go', join(net.home, 'network.json'), memberKey, step, `${number}`];
  return run('go', args, { cwd: import.meta.dirname, ...bounded });
}

async function depositItem ({ signer, file }) {
  const { item } = JSON.parse(await net.paradox('testnet', 'fund', signer.address, '--home', net.home, '--item', '--json'));
  await net.paradox('deposit', '--item', item, '--key', file, '--yes');
  return item;
}

/** Runs a node until it knows that an intent has settled. It misses all later heights. */
async function leaveNodeBehind (id) {
  let stop;
  const node = await startNode({ after: (end) => { stop = end; } }, net.directory, runOldNode);
  await createParadoxClient({ nodes: [node], network: net.file }).waitFor(id, 'settled', until()).finally(stop);
}

before(async () => {
  net = await startSmallNetwork();
  const settle = (from, to) => net.paradox('pay', '10', 'TUSD', to.signer.address, '--key', from.file, '-y', '--json', '--wait=settled');
  const shop = await net.fundedWallet('funded', 100);
  early = await net.fundedWallet('early', 100);
  returning = await net.fundedWallet('returning', 1);
  await leaveNodeBehind(JSON.parse(await settle(shop, early)).id);

  late = await net.fundedWallet('late', 100);
  other = await net.fundedWallet('other', 100);
  buyer = await net.fundedWallet('buyer', 100);
  await depositItem(late);
  bought = await depositItem(shop);
  await settle(shop, late);

  const client = createParadoxClient({ nodes: net.nodes, network: net.file, store: createMemoryStore() });
  const price = { mint: 'TUSD', amount: '1' };
  const { id } = await client.ask({ signer: shop.signer, item: `${'1'.repeat(32)}/${bought}`, ...price, reference: crypto.randomUUID() });
  await client.waitFor(await client.buy({ signer: buyer.signer, ask: id, ...price }), 'settled', until());

  await net.paradox('testnet', 'amend', '--home', net.home, '--test-mint', 'EURC');
  added = JSON.parse(readFileSync(join(net.home, 'network.json'), 'utf8')).amendments[0].mint.mint;
  saver = await net.fundedWallet('saver');
  await net.paradox('deposit', '50', 'EURC', '--key', saver.file, '--yes');

  debtor = await net.fundedWallet('debtor', 30);
  last = await net.fundedWallet('last');
  memberKey = join(net.home, 'nodes', readdirSync(join(net.home, 'nodes'))[0], 'keys', 'member.json');
  const { address } = await readKeypairFile(memberKey);
  for (let gifts = 0; gifts < 2; gifts++) await net.paradox('testnet', 'fund', address, '--home', net.home); // for rent

  await net.halt();
  chain = await launch(binary, 'no node runs', {}, 'testnet', 'chain', '--home', net.home);
}, bounded);

after(async () => {
  await chain?.stop();
  await net?.stop();
}, bounded);

/** Starts a new node as the guide does, and connects a Ledger to its page. `prepare` gets the page before it loads. */
async function openOwnNode (t, { signer }, flags = '', prepare) {
  rmSync(join(net.directory, 'own'), { recursive: true, force: true });
  const node = await startNode(t, net.directory, `${runNode} ${flags}`);
  const page = await newPage(t, phone);
  await addDevice(page, 'Ledger 1.9.0', signer);
  await prepare?.(page);
  await connect(page, `${node}/wallet`);

  const client = createParadoxClient({ nodes: [node], network: net.file });
  return { page, client, outside: async () => (await client.vaultWallet(signer.address, until())).mints[0].tokens };
}

for (const [name, owner] of Object.entries({ before: () => early, after: () => late })) {
  test(`an owner who deposited ${name} the first height sees the balance, and withdraws all of it`, bounded, async (t) => {
    const { page, outside } = await openOwnNode(t, owner());
    await sees(page, '#funds-more', /a balance of 110 TUSD.*not synced/);
    await sees(page, '#balances .big', /^110$/);
    await picture(page, `exit-${name}`);
    await move(page, 'Withdraw', '111');
    await sees(page, '#mistake', 'only 110 TUSD');

    const had = await outside();
    await withdraw(page, '110');
    assert.equal(await outside() - had, 110_000_000n);
  });
}

test("an owner withdraws an added mint, which the node's rules lack", bounded, async (t) => {
  const { page, client } = await openOwnNode(t, saver);
  await sees(page, '#balances .tile', `50${added}`);
  await picture(page, 'exit-added');
  assert.equal(await page.evaluate(() => document.documentElement.scrollWidth), phone.viewport.width, 'the width');
  assert.equal(await page.innerText('#balances h3'), added);

  const held = async () => (await client.vaultWallet(saver.signer.address, until())).unlisted[0];
  const had = (await held()).tokens;
  await page.click('#vault summary');
  await page.selectOption('#move [name=mint]', added);
  await move(page, 'Deposit', '1');
  await sees(page, '#notice-text', 'you can only withdraw it');
  await withdraw(page, '20');

  const wish = { signer: saver.signer, mint: added }; // The client has the founders' file.
  await assert.rejects(client.deposit({ ...wish, amount: '1' }, until()), (error) => isParadoxError(error, PARADOX_ERROR__NETWORK__UNKNOWN_MINT));
  await client.requestWithdrawal({ ...wish, amount: '2.5' }, until());
  await page.reload();
  await sees(page, '#withdrawals', 'can be taken now');
  await client.withdraw(wish, until());
  assert.equal((await held()).tokens - had, 22_500_000n);
});

test('an owner enters the address of an added mint if the endpoint lists no purses', bounded, async (t) => {
  const endpoint = await startEndpoint(t, net.file.rpc[0], { getProgramAccounts: { error: { code: -32601, message: 'Method not found' } } });
  const { page } = await openOwnNode(t, saver, `--chain-rpc ${endpoint}`);
  await page.click('#other-mint summary');
  await page.fill('#other-mint input', late.signer.address);
  await press(page, 'Find it');
  await sees(page, '#mistake', 'no account for this token');

  await page.fill('#other-mint input', added);
  await press(page, 'Find it');
  await sees(page, '#balances .tile', added);
  await withdraw(page, '1');
});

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

test('an owner withdraws through a node that remembers an entry which was closed since', bounded, async (t) => {
  await net.paradox('wallet', 'close', 'TUSD', '--key', returning.file, '--wait', '--yes');
  await net.paradox('deposit', '7', 'TUSD', '--key', returning.file, '--yes');

  const page = await newPage(t, phone);
  await addDevice(page, 'Ledger 1.9.0', returning.signer);
  await connect(page, `${await startNode(t, net.directory, runOldNode)}/wallet`);
  await sees(page, '#balances .big', /^7$/);
  await withdraw(page, '7');
});

test("an owner whose balance is in a pending height gets it back by the guide's command", bounded, async (t) => {
  const { page, client, outside } = await openOwnNode(t, debtor);
  const [{ entry, tokens }] = (await client.vaultWallet(debtor.signer.address, until())).mints;
  await sees(page, '#balances .big', /^30$/);
  await changeVault('abandon', entry.number);

  const [command] = rollBack.split(' --');
  await move(page, 'Withdraw', '30');
  await sees(page, '#mistake', command);
  await sees(page, '#funds-more', new RegExp(`Anyone can.*${command}`));
  await picture(page, 'exit-pending');

  await run('sh', ['-c', rollBack], { cwd: net.directory, env: { ...isolated, HOME: net.directory }, timeout: deadline });
  await sees(page, '#balances .big', /^30$/);
  await withdraw(page, '30');
  assert.equal(await outside() - tokens, 30_000_000n);
});

test('an owner withdraws from a vault that takes several requests to search', bounded, async (t) => {
  await changeVault('open', 8 * pageEntries);
  await net.paradox('deposit', '20', 'TUSD', '--key', last.file, '--yes');
  await changeVault('open', pageEntries);

  // The node reads nine pages at once, and a request searches for five seconds.
  const latencyOf = ({ method, params }) => (method === 'getMultipleAccounts' && params[0].length === 9 ? 5000 : 0);
  const endpoint = await startEndpoint(t, net.file.rpc[0], {}, latencyOf);

  // Chromium does not always keep a body for Playwright, so the answers are read on their way to the page.
  const reasons = [];
  const record = (page) => page.route('**/api/vault/wallets/**', async (route) => {
    const response = await route.fetch({ timeout: deadline });
    if (response.status() === 503) reasons.push((await response.json()).reason);
    await route.fulfill({ response });
  });
  const { page, outside } = await openOwnNode(t, last, `--chain-rpc ${endpoint}`, record);
  await sees(page, '#balances .big', /^20$/);
  await page.unrouteAll({ behavior: 'wait' });
  assert.ok(reasons.includes('searching'), `want an answer with the reason searching, got ${reasons}`);

  const had = await outside();
  await withdraw(page, '20');
  assert.equal(await outside() - had, 20_000_000n);
});
