// A merchant's job, which charges one subscription. Its argument is a job of programs_test.go.
//
// It prints the state, and after "paid" the payment's id, and the start and the end of the paid time in Unix seconds.
// If the job has no store, the program is the customer instead, and approves the subscription with the job's key.
import { createRequire } from 'node:module';
import { createMemoryStore, createParadoxClient, parseSubscriptionLink, subscriptionBudget } from '@phantom-paradox/client';
import { createFileStore, readKeypairFile, readNetworkFile } from '@phantom-paradox/client/node';
import { createSubscriptions } from '@phantom-paradox/client/subscriptions';

const job = JSON.parse(process.argv[2]);
if (job.clock) {
  const { now } = Date;
  const shift = job.clock * 1000 - now();
  Date.now = () => now() + shift;
}

async function openStore() {
  if (!job.store) return createMemoryStore();
  if (!job.store.startsWith('postgresql:')) return createFileStore(job.store);

  const { createPostgresStore } = await import('@phantom-paradox/client/postgres');
  const { Pool } = createRequire(`${process.cwd()}/`)('pg');
  return createPostgresStore(new Pool({ connectionString: job.store, allowExitOnIdle: true }));
}

const client = createParadoxClient({ nodes: [job.node], network: await readNetworkFile(job.network), store: await openStore() });
const subscriptions = createSubscriptions(client, { secret: job.secret, to: job.to });
const plan = { mint: 'TUSD', amount: job.amount, per: 'hour', label: 'Daily News' };

if (job.store) {
  const charge = await subscriptions.charge(job.reference, plan);
  console.log(charge.state === 'paid' ? `paid ${charge.id} ${charge.from / 1000} ${charge.until / 1000}` : charge.state);
} else {
  const link = parseSubscriptionLink(client.network, subscriptions.create(job.reference, plan));
  const sent = await client.setBudget({ signer: await readKeypairFile(job.key), ...subscriptionBudget(link) });
  await client.waitFor(sent, 'settled');
}
