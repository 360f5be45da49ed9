// Times a job that charges many subscriptions on a network of one member: node test/bench/subscriptions.js [10000]
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';

import { createParadoxClient, parseSubscriptionLink, subscriptionTerm } from '@phantom-paradox/client';
import { createFileStore } from '@phantom-paradox/client/node';
import { createSubscriptions } from '@phantom-paradox/client/subscriptions';
import { createBudgetIntent, createKeypairSigner, signIntent } from '@phantom-paradox/core';

import { startNetwork } from '../network.js';

const count = Number(process.argv[2] ?? 10_000);
const sessionsPerWallet = 16;
const plan = { id: 'news', mint: 'TUSD', amount: '0.01', per: 'month' };
const references = Array.from({ length: count }, (_, k) => `customer ${k}`);
const wallets = Array.from({ length: Math.ceil(count / sessionsPerWallet) }, () => createKeypairSigner(crypto.getRandomValues(new Uint8Array(32))));

const net = await startNetwork(['--members', '1', '--observers', '0', '--window', '5s']);
try {
  const shop = await net.fundedWallet('shop', 1000);
  const client = createParadoxClient({ network: net.file, nodes: net.nodes, store: createFileStore(join(net.directory, 'outbox')) });
  const subscriptions = createSubscriptions(client, { secret: 'x'.repeat(32), to: shop.signer.address });

  const sheet = join(net.directory, 'wallets.csv');
  writeFileSync(sheet, `address,amount,reference\n${wallets.map(({ address }) => `${address},1,${address}\n`).join('')}`);
  await net.paradox('payout', sheet, '--mint', 'TUSD', '--key', shop.file, '--open-entries', '--yes');

  const now = Math.floor(Date.now() / 1000);
  const approvals = await Promise.all(references.map((reference, k) => {
    const { key, to, mint, maxVolume } = parseSubscriptionLink(client.network, subscriptions.create(reference, plan));
    const wallet = wallets[k % wallets.length];
    const frame = { from: wallet.address, nonce: BigInt(Math.floor(k / wallets.length) + 1), created: BigInt(now) };
    const terms = { key, mint, maxVolume, payees: [to], period: plan.per, actions: ['pay'], ends: BigInt(subscriptionTerm(plan.per, now).ends) };
    return signIntent(client.network, wallet, createBudgetIntent(client.network, { ...frame, ...terms }));
  }));
  await client.waitFor((await client.sendAll(approvals)).at(-1).id, 'settled');

  for (const run of ['all are due', 'all are paid', 'all receipts are kept']) {
    const [began, cpu] = [performance.now(), process.cpuUsage()];
    const answers = await Promise.allSettled(references.map((reference) => subscriptions.charge(reference, plan)));
    const { user, system } = process.cpuUsage(cpu);
    const counts = Object.entries(Object.groupBy(answers, ({ value, reason }) => value?.state ?? reason.message.slice(0, 80))).map(([state, list]) => `${list.length} ${state}`);
    console.log(`${run}: ${((performance.now() - began) / 1000).toFixed(1)} s, ${((user + system) / 1e6).toFixed(1)} s of processor time; ${counts.join(', ')}`);
    await client.waitFor(answers.findLast(({ value }) => value?.id).value.id, 'settled');
  }
} finally {
  await net.stop();
}
