// Uses the JavaScript client beside a standing session, as upgrade_standing_test.go describes. Its argument is a job of
// programs_test.go.
import { once } from 'node:events';
import { createParadoxClient } from '@phantom-paradox/client';
import { createFileStore, readKeypairFile, readNetworkFile } from '@phantom-paradox/client/node';
import { createPayer, createSeller, openSellerStore } from '@phantom-paradox/x402';
import { paymentMiddleware, x402ResourceServer } from '@x402/express';
import { wrapFetchWithPayment, x402Client } from '@x402/fetch';
import express from 'express';

const job = JSON.parse(process.argv[2]);
const [node, informingNode] = job.node.split(' ');
const network = await readNetworkFile(job.network);
const signer = await readKeypairFile(job.key);
const client = createParadoxClient({ nodes: [node], network, store: createFileStore(`${job.store}/outbox`) });

if (!job.amount) {
  const session = { signer, key: job.to, mint: 'TUSD', maxVolume: '1', actions: ['pay'], lifetime: 3600 };
  console.log(await client.openSession(session).then(() => 'opens', (error) => error.context.code));
  process.exit();
}

const seller = await createSeller({ network, nodes: [node], payTo: job.to, store: await openSellerStore(`${job.store}/sales`) });
const server = new x402ResourceServer(seller.facilitator).register(seller.network, seller.scheme);
const accepts = { scheme: 'exact', network: seller.network, payTo: job.to, price: '0.5 TUSD' };

let stage;
const listener = express()
  .use((request, response, next) => {
    if (request.headers['payment-signature']) stage = 'unserved';
    next();
  })
  .use(seller.middleware, paymentMiddleware({ 'GET /weather': { accepts } }, server))
  .get('/weather', (request, response) => {
    stage = 'served';
    response.json('sunny');
  })
  .listen(0, '127.0.0.1');
await once(listener, 'listening');

/** Makes a call with a payer that asks a node, and returns how far it came. */
async function call(asked, name) {
  const store = createFileStore(`${job.store}/${name}`);
  const payer = createPayer({ network, nodes: [asked], signer, from: job.wallet, store, dollars: ['TUSD'] });
  const paying = wrapFetchWithPayment(payer.fetch, new x402Client().register(payer.network, payer.scheme));

  stage = 'unsigned';
  const failure = await paying(`http://127.0.0.1:${listener.address().port}/weather`).then(() => undefined, (error) => error);
  return stage === 'unsigned' ? `${stage}:${failure.code}` : stage;
}

await client.pay({ signer, from: job.wallet, to: job.to, mint: 'TUSD', amount: job.amount, reference: 'plain' });
console.log('pays', await call(node, 'calls'), await call(informingNode, 'informed'));
process.exit();
