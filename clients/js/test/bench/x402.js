// The row x402 of `make bench`: one handler behind Paradox, behind @x402/svm, and behind a scheme that checks nothing.
// The side `metered` is Paradox under upto, with a bill for each request, and `fixed` is `paradox` beside it.
//   node x402.js HOME [SIDE]    HOME is that of a running testnet with a window of 30 s. The figures are printed as JSON.
// Each side has a process of its own, with payer, seller and facilitator, so that none warms up code for another.
// Sides that are compared run at the same time, because the machine's speed varies by more than they differ.
import { execFileSync, fork } from 'node:child_process';
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { json } from 'node:stream/consumers';
import { setTimeout } from 'node:timers/promises';

import { createParadoxClient } from '@phantom-paradox/client';
import { createFileStore, readKeypairFile, readNetworkFile } from '@phantom-paradox/client/node';
import { createPayer, createSeller, openSellerStore } from '@phantom-paradox/x402';
import { createKeyPairSignerFromBytes, createSolanaRpc } from '@solana/kit';
import { x402Facilitator } from '@x402/core/facilitator';
import { paymentMiddleware, setSettlementOverrides, x402ResourceServer } from '@x402/express';
import { decodePaymentResponseHeader, wrapFetchWithPayment, x402Client } from '@x402/fetch';
import { SOLANA_DEVNET_CAIP2, toFacilitatorSvmSigner } from '@x402/svm';
import { ExactSvmScheme as SvmPayer } from '@x402/svm/exact/client';
import { ExactSvmScheme as SvmFacilitator } from '@x402/svm/exact/facilitator';
import { ExactSvmScheme as SvmSeller } from '@x402/svm/exact/server';
import express from 'express';

import { binary } from '../network.js';

const warmUp = { requests: 1024, inFlight: 16 }; // V8 compiles a function only after many calls
const inSequence = 41;
const paced = 295; // ten a second for one window, less the time to confirm the last

const [script, home, chosen] = process.argv.slice(1);
const testnet = JSON.parse(readFileSync(join(home, 'testnet.json'), 'utf8'));
const rpcUrl = `http://${testnet.rpc}`;
const config = { network: await readNetworkFile(join(home, 'network.json')), nodes: testnet.nodes.map((node) => `http://${node.api}`) };
const client = createParadoxClient(config);
const price = { asset: config.network.mints.find((m) => m.symbol === 'TUSD').mint, amount: '1000' };

/** Makes a wallet with tokens both on chain and in the vault. */
async function wallet (name) {
  const file = join(home, `${chosen}-${name}.json`);
  const paradox = (...args) => execFileSync(binary, args, { env: { ...process.env, PARADOX_HOME: join(home, 'you') }, stdio: 'pipe' });
  paradox('wallet', 'new', '--key', file);
  const signer = await readKeypairFile(file);
  paradox('testnet', 'fund', signer.address, '--home', home);
  paradox('wallet', 'deposit', '5', 'TUSD', '--key', file, '--yes');
  while ((await client.wallet(signer.address)).entries.length === 0) await setTimeout(100);
  return { signer, kit: await createKeyPairSignerFromBytes(Uint8Array.from(JSON.parse(readFileSync(file, 'utf8')))) };
}

async function paradox (alice, payTo, plugIn = 'scheme') {
  const seller = await createSeller({ ...config, payTo, store: await openSellerStore(join(home, `${chosen}-sales`)) });
  const payer = createPayer({ ...config, signer: alice.signer, store: createFileStore(join(home, `${chosen}-outbox`)) });
  const statuses = await Promise.all(config.nodes.map(async (node) => (await fetch(`${node}/api/status`)).json()));
  return {
    network: seller.network, facilitator: seller.facilitator, seller: seller[plugIn], before: [seller.middleware], payer: payer[plugIn], fetch: payer.fetch,
    feePayers: statuses.map((status) => status.settling.payer),
    settled: (id) => client.waitFor(id, 'settled'),

    // Each intent uses one nonce, and the floor counts them once they have settled.
    intents: async () => Number((await (await fetch(`${config.nodes[0]}/api/user/nonce?wallet=${alice.signer.address}`)).json()).floor),
  };
}

const metered = async (alice, payTo) => ({ ...await paradox(alice, payTo, 'upto'), scheme: 'upto' });

// Upstream knows only public clusters by name. Each of its three parts gets the testnet's address in place of the cluster's.
async function svm (alice) {
  const sponsor = await wallet('sponsor');
  const network = SOLANA_DEVNET_CAIP2;
  const local = new x402Facilitator().register(network, new SvmFacilitator(toFacilitatorSvmSigner(sponsor.kit, { defaultRpcUrl: rpcUrl })));
  return {
    network, seller: new SvmSeller({ rpcUrl }), before: [], payer: new SvmPayer(alice.kit, { rpcUrl }), fetch,
    facilitator: { verify: (...args) => local.verify(...args), settle: (...args) => local.settle(...args), getSupported: async () => local.getSupported() },
    feePayers: [sponsor.kit.address],
    settled: () => {},
  };
}

// What every scheme pays for: upstream's two requests, through fetch and Express.
function none () {
  const [scheme, network] = ['exact', 'none:0'];
  const seller = {
    scheme, defaultAssetTransferMethod: 'default', paymentFlows: { default: { supported: ['authorization'], default: 'authorization' } },
    parsePrice: async (amount) => amount, enhancePaymentRequirements: async (offer) => offer,
  };
  const facilitator = {
    getSupported: async () => ({ kinds: [{ x402Version: 2, scheme, network }], extensions: [], signers: {} }),
    verify: async () => ({ isValid: true }),
    settle: async () => ({ success: true, network, transaction: '' }),
  };
  const payer = { scheme, createPaymentPayload: async (x402Version) => ({ x402Version, payload: {} }) };
  return { network, seller, facilitator, before: [], payer, fetch, feePayers: [], settled: () => {} };
}

async function measure (open) {
  const payTo = (await wallet('till')).signer.address;
  const side = await open(await wallet('payer'), payTo);
  const server = new x402ResourceServer(side.facilitator).register(side.network, side.seller);
  const priced = paymentMiddleware({ accepts: { scheme: side.scheme ?? 'exact', network: side.network, payTo, price } }, server);
  const answer = (request, response) => {
    if (side.scheme === 'upto') setSettlementOverrides(response, { amount: '400' });
    response.json({ forecast: 'sunny' });
  };
  const listener = express().use(...side.before, priced, answer).listen(0, '127.0.0.1');
  listener.keepAliveTimeout = 0; // on a busy machine, it would close a connection that the payer is about to use
  await once(listener, 'listening');
  const paying = wrapFetchWithPayment(side.fetch, x402Client.fromConfig({ schemes: [{ network: side.network, client: side.payer }], spendControls: false }));

  const buy = async () => {
    const start = performance.now();
    const response = await paying(`http://127.0.0.1:${listener.address().port}/`);
    await response.text();
    const told = response.headers.get('payment-response');
    if (!response.ok) throw new Error(`${side.network} answered ${response.status}: ${atob(told ?? response.headers.get('payment-required') ?? '')}`);
    return { ms: performance.now() - start, id: decodePaymentResponseHeader(told).transaction };
  };

  // The fees are read a few slots after the last payment has settled, when they are final.
  const lamports = async (sales) => {
    await side.settled(sales.at(-1).id);
    await setTimeout(2000);
    const balances = await Promise.all(side.feePayers.map((key) => createSolanaRpc(rpcUrl).getBalance(key).send()));
    return balances.reduce((sum, { value }) => sum + value, 0n);
  };

  await Promise.all(Array.from({ length: warmUp.inFlight }, async () => {
    for (let k = 0; k < warmUp.requests / warmUp.inFlight; k++) await buy().catch((error) => console.error(`warming up: ${error.message}`));
  }));

  await othersAreReady();

  const sequence = [];
  while (sequence.length < inSequence) sequence.push(await buy());
  const before = await lamports(sequence);
  const intentsBefore = await side.intents?.();
  await othersAreReady();

  const start = process.cpuUsage();
  const sales = [];
  await Promise.all(Array.from({ length: paced }, async (_, k) => sales.push(await setTimeout(100 * k).then(buy))));
  const { user, system } = process.cpuUsage(start);
  listener.close();
  return {
    median_ms: sequence.map((sale) => sale.ms).sort((a, b) => a - b)[inSequence >> 1],
    processor_ms: (user + system) / 1000 / paced,
    lamports: Number(before - await lamports(sales)) / paced,
    ...(side.intents && { intents: (await side.intents() - intentsBefore) / paced }),
  };
}

/** Waits until every side that runs beside this one has come as far. */
async function othersAreReady () {
  if (!process.send) return;

  process.send('ready');
  await once(process, 'message');
}

/** Runs some sides at once, and returns their figures by name. */
async function together (...names) {
  const children = names.map((name) => fork(script, [home, name], { stdio: ['ignore', 'pipe', 'inherit', 'ipc'] }));

  let ready = 0;
  for (const child of children) {
    child.on('message', () => ++ready % children.length === 0 && children.forEach((waiting) => waiting.send('go')));
  }

  try {
    return Object.fromEntries(await Promise.all(children.map(async (child, k) => [names[k], await json(child.stdout)])));
  } finally {
    children.forEach((child) => child.kill());
  }
}

// The members' fees would be those of two sides if `paradox` ran beside `metered`.
const sides = { paradox, svm, none, metered, fixed: paradox };
const all = async () => ({ ...await together('paradox', 'svm', 'none'), ...await together('metered', 'fixed') });
console.log(JSON.stringify(chosen ? await measure(sides[chosen]) : await all()));
