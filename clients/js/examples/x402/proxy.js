// Puts a price on any HTTP service. NETWORK is the network file, NODES lists nodes with commas, and STORE is a directory.
//
//   NETWORK=network.json NODES=http://127.0.0.1:8080 STORE=sales PAY_TO=… PRICE='0.001 TUSD' UPSTREAM=http://127.0.0.1:3000 PORT=4020 node proxy.js
import { createServer, maxHeaderSize } from 'node:http';

import { readNetworkFile } from '@phantom-paradox/client/node';
import { createSeller, maxHeaderBytes, openSellerStore } from '@phantom-paradox/x402';
import { paymentMiddleware, x402ResourceServer } from '@x402/express';
import express from 'express';

/** @param {string} name */
function setting(name) {
  const value = process.env[name];
  if (!value) throw new Error(`set ${name}; the first lines of this file list the settings`);
  return value;
}

const [payTo, price, upstream] = [setting('PAY_TO'), setting('PRICE'), setting('UPSTREAM').replace(/\/$/, '')];
const seller = await createSeller({
  network: await readNetworkFile(setting('NETWORK')),
  nodes: setting('NODES').split(','),
  store: await openSellerStore(setting('STORE')),
  payTo,
  onNotice: ({ node, error }) => console.error(node, error.message),
});
await seller.scheme.parsePrice(price, seller.network); // a wrong price fails now, not with the first request
const server = new x402ResourceServer(seller.facilitator).register(seller.network, seller.scheme);

// These headers belong to one connection or one encoding, or hold the payment.
const local = /^(host|connection|keep-alive|upgrade|expect|te|transfer-encoding|content-(length|encoding)|accept-encoding|payment-.*|settlement-overrides)$/;

const app = express();
app.use(express.raw({ type: () => true, limit: '1mb' }));
app.use(seller.middleware);
app.use(paymentMiddleware({ accepts: { scheme: 'exact', network: seller.network, payTo, price, maxTimeoutSeconds: 60 } }, server));
app.use(async (request, response) => {
  try {
    const { pathname, search } = new URL(request.originalUrl, 'http://localhost');
    const headers = Object.entries(request.headers).filter(([name]) => !local.test(name));
    const answer = await fetch(upstream + pathname + search, {
      method: request.method,
      headers: Object.fromEntries(headers.map(([name, value]) => [name, String(value)])),
      body: request.body?.length ? request.body : null,
      redirect: 'manual',
      signal: AbortSignal.timeout(55_000),
    });
    const body = Buffer.from(await answer.arrayBuffer());
    answer.headers.forEach((value, name) => local.test(name) || response.appendHeader(name, value));
    response.status(answer.status).end(body);
  } catch (error) {
    console.error(String(error));
    response.status(502).json({ error: 'the service did not answer' });
  }
});
// Node's limit is for all headers together, so the payment gets room of its own.
const listener = createServer({ maxHeaderSize: maxHeaderSize + maxHeaderBytes }, app);
listener.listen(Number(setting('PORT')), process.env.LISTEN ?? '127.0.0.1', () => {
  console.log(`selling ${upstream} for ${price} a request, on port ${Object(listener.address()).port}`);
});
listener.keepAliveTimeout = 65_000; // the default of 5 s closes connections that a busy payer is about to use
