// A program of a user of the JavaScript client. It makes one payment and prints its id, or sends what its store has
// left. Its argument is a job of programs_test.go.
import { createRequire } from 'node:module';
import { createParadoxClient } from '@phantom-paradox/client';
import { createFileStore, readKeypairFile, readNetworkFile } from '@phantom-paradox/client/node';

const job = JSON.parse(process.argv[2]);
if (job.clock) {
  const { now } = Date;
  const shift = job.clock * 1000 - now();
  Date.now = () => now() + shift;
}

if (job.crash) process.on('exit', () => process.kill(process.pid, 'SIGKILL'));

async function openStore () {
  if (!job.store.startsWith('postgresql:')) return createFileStore(job.store);

  const { createPostgresStore } = await import('@phantom-paradox/client/postgres');
  const { Pool } = createRequire(`${process.cwd()}/`)('pg');
  return createPostgresStore(new Pool({ connectionString: job.store, allowExitOnIdle: true }));
}

const network = await readNetworkFile(job.network);
const client = createParadoxClient({ nodes: [job.node], network, store: await openStore() });

if (job.resume) {
  await client.resume();
} else {
  const named = job.reference ? { reference: job.reference, renew: true } : {};
  const signer = await readKeypairFile(job.key);
  const payment = { signer, to: job.to, mint: 'TUSD', amount: job.amount, ...named };
  const { id } = await client.pay(payment).catch((error) => {
    if (!job.continues) throw error;
    return client.pay({ ...payment, reference: error.context.reference });
  });
  console.log(id);
}
