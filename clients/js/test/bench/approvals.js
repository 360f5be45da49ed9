// Funds customers from HOME/payee.json, and lets them approve subscriptions, for .ci/bench-backends.mjs. With `due`, each
// has also paid a first period, which is over when the program ends.
//   node approvals.js HOME NODE PAYEE COUNT PARADOX first|due
import { execFileSync } from 'node:child_process';
import { createHmac } from 'node:crypto';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout } from 'node:timers/promises';

import { createParadoxClient, parseSubscriptionLink, subscriptionTerm } from '@phantom-paradox/client';
import { readNetworkFile } from '@phantom-paradox/client/node';
import { createSubscriptions } from '@phantom-paradox/client/subscriptions';
import { createBudgetIntent, createKeypairSigner, createPayIntent, signIntent } from '@phantom-paradox/core';

import { plan, referencesOf, secret } from './plan.js';

const sessionsPerWallet = 16;

const [home = '', node = '', payee = '', count = '', paradox = '', kind = ''] = process.argv.slice(2);
const isDue = kind === 'due';
const client = createParadoxClient({ nodes: [node], network: await readNetworkFile(join(home, 'network.json')), answerTimeout: 60_000 });
const subscriptions = createSubscriptions(client, { secret, to: payee });
const wallets = Array.from({ length: Math.ceil(Number(count) / sessionsPerWallet) }, () => createKeypairSigner(crypto.getRandomValues(new Uint8Array(32))));

const sheet = join(home, 'wallets.csv');
writeFileSync(sheet, `address,amount,reference\n${wallets.map(({ address }) => `${address},1,${address}\n`).join('')}`);
execFileSync(paradox, ['payout', sheet, '--mint', 'TUSD', '--key', join(home, 'payee.json'), '--open-entries', '--yes'], { stdio: 'pipe' });

const customers = referencesOf(count).map((reference, k) => ({
  link: parseSubscriptionLink(client.network, subscriptions.create(reference, plan)),
  key: createKeypairSigner(createHmac('sha256', secret).update(`Paradox subscription key v1\n${reference}`).digest()),
  wallet: wallets[k % wallets.length],
}));

// The first period ends when the approvals and its payments have had time to settle.
const now = Math.floor(Date.now() / 1000);
const end = now + 30 + Math.ceil(3 * client.file.params.max_wait_ms / 1000 + Number(count) / 50);
const start = isDue ? end - 3600 : now;

/** Signs an intent for each subscription, and waits until all have settled. Those of a wallet do so in their order. */
async function settleEach (/** @type {Function} */ sign) {
  const sent = await client.sendAll(await Promise.all(customers.map((customer, k) => sign(customer, k))));
  const { refused } = sent.find((one) => one.refused) ?? {};
  if (refused) throw new Error(`the node has refused an intent, perhaps because the machine is too busy: ${refused.detail}`);
  await Promise.all(sent.slice(-wallets.length).map(({ id }) => client.waitFor(id, 'settled')));
}

await settleEach(({ link: { key, to, mint, maxVolume }, wallet }, k) => {
  const frame = { from: wallet.address, nonce: BigInt(Math.floor(k / wallets.length) + 1), created: BigInt(start), lifetime: 3600 };
  const terms = { key, mint, maxVolume, payees: [to], period: plan.per, actions: ['pay'], ends: BigInt(subscriptionTerm(plan.per, start).ends) };
  return signIntent(client.network, wallet, createBudgetIntent(client.network, { ...frame, ...terms }));
});

if (isDue) {
  const memo = `subscription ${[start, end].map((time) => new Date(1000 * time).toISOString().replace('.000', '')).join('/')}`;
  await settleEach(({ link: { to, mint, amount }, key, wallet }) => {
    const payment = { from: wallet.address, signer: key.address, nonce: 1n, created: BigInt(now), to, mint, amount, memo };
    return signIntent(client.network, key, createPayIntent(client.network, payment));
  });
  await setTimeout(Math.max(0, 1000 * end - Date.now()));
}
