// Pays through the peers of a network file, and waits for a verified receipt. It needs no node's URL.
//
//   node pay.js network.json key.json 1.5 TUSD PAYEE "order 7"
//
// The last argument is a reference: however often the command is repeated, it pays once.
import { readFileSync, writeFileSync } from 'node:fs';

import { createParadoxClient } from '@phantom-paradox/client';
import { createFileStore, readKeypairFile, readNetworkFile } from '@phantom-paradox/client/node';
import { parseKey } from '@phantom-paradox/core';
import { connectGossip } from '@phantom-paradox/gossip/node'; // In a page: '@phantom-paradox/gossip'.

const [networkFile, keyFile, amount, mint, payee, reference] = process.argv.slice(2);
if (reference === undefined) {
  console.error('usage: node pay.js NETWORK-FILE KEY-FILE AMOUNT MINT PAYEE REFERENCE');
  process.exit(2);
}

/**
 * Keeps the members' addresses for a day when the file's own peers are gone. A page uses localStorage by itself.
 * @type {import('@phantom-paradox/gossip/node').AddressStorage}
 */
const storage = { getItem: (name) => readFileSync(name, 'utf8'), setItem: writeFileSync };

const network = await readNetworkFile(networkFile);
const signer = await readKeypairFile(keyFile);
const signal = AbortSignal.timeout(180_000);
const gossip = await connectGossip({ network, storage }, { signal });

try {
  const client = createParadoxClient({ network, store: createFileStore('outbox'), ...gossip.transport });
  const { id } = await client.pay({ signer, to: parseKey(payee), mint, amount, reference, renew: true }, { signal });
  const { accepted } = await client.waitFor(id, 'settled', { signal });
  console.log(`${id} is settled in height ${accepted?.height}`);
} finally {
  await gossip.close();
}
