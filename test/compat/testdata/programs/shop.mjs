// A shop that uses the JavaScript client. It prints what it finds of its payments, as amended_clients_test.go
// describes. Its argument is a job of programs_test.go.
import { createMemoryStore, createParadoxClient } from '@phantom-paradox/client';
import { readNetworkFile } from '@phantom-paradox/client/node';

const job = JSON.parse(process.argv[2]);
const network = await readNetworkFile(job.network);
const client = createParadoxClient({ nodes: [job.node], network, store: createMemoryStore() });

const outcome = (result) => result.catch((error) => (/paradox network update/.test(error.message) ? 'update' : 'error'));

async function balances () {
  const { entries } = await client.wallet(job.to);
  return entries.some(({ symbol }) => symbol === 'TUSD') ? 'ok' : 'none';
}

async function find (reference) {
  const hasAdded = client.network.mints.some(({ symbol }) => symbol === 'EURC');
  const mint = reference === 'added' && hasAdded ? 'EURC' : 'TUSD';
  return (await client.findPayment({ to: job.to, mint, amount: 1n, reference })) ? 'paid' : 'unpaid';
}

const listed = [];
async function payments () {
  for await (const { id } of client.payments({ to: job.to })) listed.push(id);
  return 'ok';
}

const seen = [await outcome(balances())];
for (const reference of ['usual', 'crafted', 'added']) seen.push(await outcome(find(reference)));
seen.push(await outcome(payments()), listed.length);
console.log([...seen, ...(client.nodes()[0].banned ? ['banned'] : [])].join(' '));
