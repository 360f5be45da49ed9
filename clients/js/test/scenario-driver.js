// Makes one step of clients/testdata/scenarios.json, and prints how each payment ended.
//
//   node scenario-driver.js NODE NETWORK KEY OUTBOX PAYEE PAYMENTS
//
// NODE is a URL, or a network file whose peers are asked.
import { createParadoxClient } from '@phantom-paradox/client';
import { readKeypairFile, readNetworkFile } from '@phantom-paradox/client/node';
import * as core from '@phantom-paradox/core';

import { openStore } from './driver-store.js';

const [node, network, key, outbox, to, payments] = process.argv.slice(2);
const bound = 120_000; // a busy machine is slow
const gossip = node.startsWith('http') ? undefined : await connectPeers();
const client = createParadoxClient({ nodes: [node], ...gossip?.transport, network: await readNetworkFile(network), store: await openStore(outbox), answerTimeout: bound });
const signer = await readKeypairFile(key);
const ends = {
  [core.PARADOX_ERROR__CLIENT__UNCERTAIN]: 'uncertain',
  [core.PARADOX_ERROR__CLIENT__REFUSED]: 'refused',
  [core.PARADOX_ERROR__CLIENT__NOT_REFUNDABLE]: 'not refundable',
  [core.PARADOX_ERROR__CLIENT__HISTORY_INCOMPLETE]: 'incomplete',
};

async function connectPeers () {
  const { connectGossip } = await import('@phantom-paradox/gossip/node');
  return connectGossip({ network: await readNetworkFile(node), dialTimeout: bound });
}

async function pay ({ amount, order, wallet, ...rest }) {
  try {
    const { id } = await (order
      ? client.refund(order, { signer, from: wallet, amount: amount ? `${amount}` : undefined, reference: rest.reference })
      : client.pay({ signer, to, mint: 'TUSD', amount: `${amount}`, ...rest }));
    await client.waitFor(id, 'settled', { signal: AbortSignal.timeout(bound) });
    return 'paid';
  } catch (error) {
    if (error.context?.field === 'reference') return 'no reference';
    return ends[error.code] ?? String(error);
  }
}

console.log(JSON.stringify(await Promise.all(JSON.parse(payments).map(pay))));
await gossip?.close();
