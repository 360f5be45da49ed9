// A user's program that spreads its own records into payments, and prints the id or the error of each.
// It runs in clients/js of each version: node --input-type=module --eval SOURCE NODE NETWORK KEY RECORDS
import { createParadoxClient } from '@phantom-paradox/client';
import { readKeypairFile, readNetworkFile } from '@phantom-paradox/client/node';

const [node, network, key, records] = process.argv.slice(1);
const client = createParadoxClient({ nodes: [node], network: await readNetworkFile(network) });
const signer = await readKeypairFile(key);
const results = [];

for (const record of JSON.parse(records)) {
  try {
    const { id } = await client.pay({ signer, mint: 'TUSD', ...record });
    results.push({ id });
  } catch (error) {
    results.push({ error: String(error) });
  }
}

console.log(JSON.stringify(results));
