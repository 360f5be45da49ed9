// A program of a user of the JavaScript client. It pays 1 TUSD under one reference, and prints the intent's id.
// It runs in clients/js of each release and of the checkout:
//   node --input-type=module --eval SOURCE NODE NETWORK KEY PAYEE OUTBOX
import { createParadoxClient } from '@phantom-paradox/client';
import { createFileStore, readKeypairFile, readNetworkFile } from '@phantom-paradox/client/node';

const [node, network, key, to, outbox] = process.argv.slice(1);
const client = createParadoxClient({ nodes: [node], network: await readNetworkFile(network), store: createFileStore(outbox) });
const { id } = await client.pay({ signer: await readKeypairFile(key), to, mint: 'TUSD', amount: '1', reference: 'order 7' });
console.log(id);
