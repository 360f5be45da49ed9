// What the table's sellers in JavaScript share. Each run of a handler first fetches its goods from BACKEND, which counts the runs.
import { readNetworkFile } from '@phantom-paradox/client/node';
import { createSeller, openSellerStore } from '@phantom-paradox/x402';

import routed from './routes.json' with { type: 'json' };

const { NETWORK, NODE, STORE, PAY_TO, BACKEND, BOOKS } = process.env;

export const maxTimeoutSeconds = Number(process.env.TIMEOUT ?? 300);

/** The shares of the route and the tool `split`. SHARES has those of the whole seller. */
export const ownShares = JSON.parse(process.env.OWN_SHARES ?? '{}');

async function book (sale) {
  const body = JSON.stringify(sale, (_, value) => (typeof value === 'bigint' ? `${value}` : value));
  const { status } = await fetch(BOOKS, { method: 'POST', body });
  if (status !== 200) throw new Error(`the books answer ${status}`);
}

export async function openSeller (store) {
  const config = { network: await readNetworkFile(NETWORK), nodes: [NODE], pollInterval: 50, answerTimeout: Number(process.env.ANSWER_TIMEOUT) };
  const shares = JSON.parse(process.env.SHARES ?? '{}');
  return createSeller({ ...config, payTo: PAY_TO, shares, dollar: 'TUSD', onSale: BOOKS && book, store: store ?? await openSellerStore(STORE) });
}

/** Returns the seller, and upstream's server and routes for it. */
export async function openShop (ResourceServer, store) {
  const seller = await openSeller(store);
  const accepts = { scheme: 'exact', network: seller.network, payTo: PAY_TO, price: '0.001 TUSD' };
  const routes = {
    'GET /dear': { accepts: { ...accepts, price: '0.9 TUSD' } },
    '/upfront': { accepts: { ...accepts, extra: { paymentFlow: 'upfront' } } },
    '/upto': { accepts: { ...accepts, scheme: 'upto', price: '0.01 TUSD', maxTimeoutSeconds } },
    '/split': { accepts: { ...accepts, scheme: 'upto', price: '0.01 TUSD', maxTimeoutSeconds, extra: { shares: ownShares } } },
    '/*': { accepts },
  };
  return { seller, accepts, routes, server: new ResourceServer(seller.facilitator).register(seller.network, seller.scheme).register(seller.network, seller.upto) };
}

export const routesOf = (framework) => routed[framework];

export const pricesOf = (routes, accepts) => Object.fromEntries(routes.map(({ route, key = route }) => [`GET ${key}`, { accepts }]));

// The cookies are Secure, so that no payer sends them back and changes its requests.
export const repeatedHeaders = [['set-cookie', 'a=1; Secure'], ['set-cookie', 'b=2; Secure'], ['link', '</a>'], ['link', '</b>']];

/** Does the work of one run. It gives the goods, and the price if the backend names one. */
export async function work (path) {
  const response = await fetch(BACKEND + path);
  return { goods: await response.text(), price: response.headers.get('x-price') ?? undefined };
}

export const goodsOf = async (path) => (await work(path)).goods;

export async function * parts (goods, path) {
  yield Buffer.from(goods);
  if (path === '/broken') throw new Error('the stream breaks off, as the test wants');
  yield Buffer.of(255, 0);
}

/** The handler for Hono and Next. `body` reads the upload in the framework's way. */
export async function answer (path, body) {
  const { goods, price } = await work(path);
  const headers = [['x-goods', goods], ...repeatedHeaders];
  if (price !== undefined) headers.push(['settlement-overrides', JSON.stringify({ amount: price })]); // as upstream's setSettlementOverrides does
  switch (path) {
    case '/echo': return new Response(Buffer.concat([Buffer.from(goods), Buffer.from(await body())]), { status: 201, headers });
    case '/stream': case '/broken': return new Response(ReadableStream.from(parts(goods, path)), { headers });
    case '/moved': return Response.redirect(`${BACKEND}/${goods}`, 303);
    case '/empty': return new Response(null, { status: 204, headers });
    case '/fail': return new Response('', { status: 500 });
    case '/throw': throw new Error('the handler fails, as the test wants');
    default: return Response.json(goods, { headers });
  }
}
