// An x402 seller and its payer in one process. It prints the id of each payment that an earlier run was charged for,
// and then the answer. A run that crashes prints the id of its payment. With a reference, a run prints the answer and
// the purchase. Its argument is a job of programs_test.go.
import { once } from 'node:events';
import { createRequire } from 'node:module';
import { createFileStore, readKeypairFile, readNetworkFile } from '@phantom-paradox/client/node';
import { createPayer, createSeller, openPostgresPurchaseStore, openPurchaseStore, openSellerStore } from '@phantom-paradox/x402';
import { paymentMiddleware, setSettlementOverrides, x402ResourceServer } from '@x402/express';
import { wrapFetchWithPayment, x402Client } from '@x402/fetch';
import express from 'express';

const job = JSON.parse(process.argv[2]);
if (job.clock) {
  const { now } = Date;
  const shift = job.clock * 1000 - now();
  Date.now = () => now() + shift;
}

const config = { network: await readNetworkFile(job.network), nodes: [job.node] };
const seller = await createSeller({ ...config, payTo: job.to, store: await openSellerStore(`${job.store}/sales`) });
const server = new x402ResourceServer(seller.facilitator).register(seller.network, seller.scheme).register(seller.network, seller.upto);
const accepts = { scheme: job.metered ? 'upto' : 'exact', network: seller.network, payTo: job.to, price: '0.5 TUSD' };

const listener = express()
  .use((request, response, next) => {
    request.headers.host = job.host;
    next();
  })
  .use(seller.middleware, paymentMiddleware({ 'GET /weather': { accepts } }, server))
  .get('/weather', (request, response) => {
    if (job.metered) setSettlementOverrides(response, { amount: '50%' });
    response.json(job.clock ? 'fresh' : 'stored');
  })
  .listen(0, '127.0.0.1');
await once(listener, 'listening');

// A stored call is known by its URL, so that must not depend on the port.
const origin = 'http://seller.test';
const { fetch } = globalThis;
globalThis.fetch = async (input, init) => {
  const request = new Request(input, init);
  if (!request.url.startsWith(origin)) return fetch(request);

  const url = request.url.replace(origin, `http://127.0.0.1:${listener.address().port}`);
  const response = await fetch(url, { headers: request.headers });
  if (job.crash && response.ok) {
    console.log(JSON.parse(atob(response.headers.get('payment-response'))).transaction);
    process.exit();
  }
  return new Response(response.body, response);
};

function openPurchases() {
  if (!job.database) return openPurchaseStore(`${job.store}/purchases`);

  const { Pool } = createRequire(`${process.cwd()}/`)('pg');
  return openPostgresPurchaseStore(new Pool({ connectionString: job.database }));
}

const signer = await readKeypairFile(job.key);
const purchases = job.reference ? await openPurchases() : undefined;
const payer = createPayer({ ...config, signer, store: createFileStore(`${job.store}/calls`), purchases, dollars: ['TUSD'] });
const charged = await payer.resume();
if (!job.reference) charged.forEach((id) => console.log(id));
if (job.resume) process.exit();

const paying = wrapFetchWithPayment(payer.fetch, new x402Client().register(payer.network, payer.scheme).register(payer.network, payer.upto));
const headers = job.reference ? { 'Paradox-Reference': job.reference } : {};
console.log(await (await paying(`${origin}/weather`, { headers })).json());

if (job.reference) {
  const { state, amount, id } = await payer.purchase(job.reference);
  console.log(`${state} ${amount} ${id}`);
}
process.exit();
