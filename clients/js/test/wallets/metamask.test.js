// MetaMask's own code at the pages, with its security alerts on.
import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { join } from 'node:path';
import { after, before, test } from 'node:test';
import { promisify } from 'node:util';

import { createParadoxClient, formatRequestLink } from '@phantom-paradox/client';
import { readNetworkFile } from '@phantom-paradox/client/node';
import { createKeypairSigner } from '@phantom-paradox/core';

import { binary, deadline, launch } from '../network.js';
import { addMetaMask } from './metamask.js';
import {
  bounded, connect, freeHost, isolated, move, newPage, pay, press, sees, startEndpoint, startNode, startSmallNetwork, withdraw,
} from './stage.js';

const seed = new Uint8Array(32).fill(1);
const { address } = createKeypairSigner(seed);
const devnetGenesis = 'EtWTRABZaYq6iMfeYKouRu166VU2xqa1wcaWoxPkrZBG';

let net;
before(async () => { net = await startSmallNetwork(); }, bounded);
after(() => net?.stop(), bounded);

test('MetaMask signs in as an operator', bounded, async (t) => {
  const node = await startNode(t, net.directory, `paradox run --init --home own --network demo/network.json --admin-operators ${address}`);
  const page = await newPage(t);
  const calls = await addMetaMask(page, seed);
  await connect(page, `${node}/operator`);
  await sees(page, '#who', /^signed in$/);
  assert.deepEqual(calls, ['signIn']);
});

test("on a network's own chain MetaMask pays with test money, and refuses transactions as the page says", bounded, async (t) => {
  const page = await newPage(t);
  const calls = await addMetaMask(page, seed);
  await connect(page, `${net.nodes[0]}/wallet`);
  await sees(page, '#limits', /refuse to deposit or withdraw.*practice wallet/);

  await press(page, 'Get test money');
  await sees(page, '#balances .big', /^1,000$/);
  await pay(page, net.file.feeOwner, '1');
  await sees(page, '#intents', 'It is settled');
  assert.deepEqual(calls, ['signMessage']);

  await move(page, 'Withdraw', '1');
  await sees(page, '#notice-text', 'rejected');
});

/** Founds a network on a chain of this machine that has devnet's genesis hash, and funds the wallet there. */
async function startOnDevnet (t) {
  const options = { cwd: net.directory, env: { ...isolated, HOME: net.directory } };
  const paradox = async (line) => (await promisify(execFile)(binary, line.split(' '), { ...options, timeout: deadline })).stdout;
  const host = await freeHost();
  const chain = await launch(binary, host, options, 'testnet', 'chain', '--home', 'chain', '--listen', host);
  t.after(chain.stop, bounded);

  const rpc = await startEndpoint(t, `http://${host}`, { getGenesisHash: { result: devnetGenesis } });
  const said = await paradox(
    `network found --from chain/template.json --home founder --as founder --address ${await freeHost()} --founders 1 --yes ` +
    `--name on-devnet --cluster ${devnetGenesis} --rpc ${rpc} --test-mint TUSD`,
  );
  await paradox(`testnet faucet ${/fee payer\W+(\w{32,44})/.exec(said)[1]} ${address} --home founder`);

  const node = await startNode(t, net.directory, 'paradox run --home founder');
  return { node, rpc, file: await readNetworkFile(join(net.directory, 'founder/network.json')) };
}

test('on devnet MetaMask deposits, pays and withdraws, and sends its transactions itself', bounded, async (t) => {
  const { node, rpc, file } = await startOnDevnet(t);
  const { network } = createParadoxClient({ nodes: [node], network: file });
  const page = await newPage(t);
  const calls = await addMetaMask(page, seed, { cluster: 'devnet', rpc });

  await connect(page, formatRequestLink(network, `${node}/wallet`, { to: file.feeOwner, mint: 'TUSD', amount: '1' }));
  await page.getByRole('button', { name: /^Deposit .* and pay$/ }).click();
  await sees(page, '#checkout-title', /^Paid$/);

  await page.getByRole('link', { name: 'Go to my wallet' }).click();
  await move(page, 'Deposit', '5');
  await sees(page, '#balances .big', /^5$/);
  await withdraw(page, '5');
  assert.deepEqual([...new Set(calls)], ['signAndSendTransaction', 'signMessage']);
});
