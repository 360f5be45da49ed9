// Makes one call of a story of test/sim/liars, and prints its outcome. clients_test.go there defines both.
//
//   node liar-driver.js CALL
import { join } from 'node:path';
import { createParadoxClient } from '@phantom-paradox/client';
import { readKeypairFile, readNetworkFile } from '@phantom-paradox/client/node';
import { PARADOX_ERROR__CLIENT__DROPPED, PARADOX_ERROR__CLIENT__REFUSED } from '@phantom-paradox/core';

import { openStore } from './driver-store.js';

const { wish, home, nodes, to, amount, shares, reference, id, lot, bids, renew, seconds, crowd = [] } = JSON.parse(process.argv[2]);
const network = await readNetworkFile(join(home, 'network.json'));
const signer = await readKeypairFile(join(home, 'wallet.json'));
const gossip = nodes ? undefined : await connectPeers();
const store = await openStore(join(home, 'outbox'));
const client = createParadoxClient({ nodes, ...gossip?.transport, network, store, answerTimeout: 10_000 });

const limit = new AbortController();
const timer = setTimeout(() => limit.abort(), seconds * 1000);
const { signal } = limit;
const payment = { signer, to, mint: 'TUSD', amount, shares, reference, ...(renew && { renew }) };

// These waits make the client ask for statuses in lists.
const ended = new AbortController();
crowd.forEach((other) => client.waitFor(other, 'settled', { signal: ended.signal }).catch(() => {}));

async function connectPeers () {
  const { connectGossip } = await import('@phantom-paradox/gossip/node');
  return connectGossip({ network, dialTimeout: 120_000 });
}

/** @param {{ id: string }} sent */
async function wait (sent) {
  try {
    await client.waitFor(sent.id, 'settled', { signal });
    return { end: 'paid' };
  } catch (error) {
    if ([PARADOX_ERROR__CLIENT__DROPPED, PARADOX_ERROR__CLIENT__REFUSED].includes(error.code)) throw error;
    return { end: 'waiting', id: sent.id, text: String(error) };
  }
}

async function charge () {
  const { paid, final, why } = await client.charge(payment, { signal });
  if (paid) return { end: 'paid' };
  return { end: final === false ? 'failed' : 'unpaid', text: why.code };
}

async function call () {
  switch (wish) {
    case 'wait':
      return wait({ id });
    case 'charge':
      return charge();
    case 'refund':
      return wait(await client.refund(id, { signer, signal }));
    case 'lot': {
      const { sale, skipped } = await client.closeLot({ signer, lot, bids }, { signal });
      return sale ? { end: 'paid' } : { end: 'failed', text: skipped.map(({ reason }) => reason).join() };
    }
    case 'open-session':
      return wait(await client.openSession({ signer, key: to, mint: 'TUSD', maxVolume: amount, actions: ['pay'] }, { signal }));
    case 'buy':
      return wait(await client.buy({ signer, ask: id, mint: 'TUSD', amount }, { signal }));
    case 'issue':
      return wait(await client.issue({ signer, item: 'cup' }, { signal }));
    case 'reprice':
      await client.changePrice({ signer, ask: id, amount: '2' }, { signal });
      return { end: 'offered' };
    default:
      return wait(await client.pay(payment, { signal }));
  }
}

console.log(JSON.stringify(await call().catch((error) => ({ end: 'failed', text: String(error) }))));
clearTimeout(timer);
ended.abort();
await gossip?.close();
