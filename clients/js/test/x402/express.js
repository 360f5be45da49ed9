import { pipeline } from 'node:stream/promises';

import { paymentMiddleware, setSettlementOverrides, x402ResourceServer } from '@x402/express';
import express from 'express';

import { goodsOf, openShop, parts, pricesOf, repeatedHeaders, routesOf, work } from './shop.js';

const { seller, accepts, routes, server } = await openShop(x402ResourceServer);
const app = express().use(express.raw({ type: () => true, limit: '8mb' }), seller.middleware, paymentMiddleware(routes, server));
app.use(async ({ path, body }, response) => {
  const { goods, price } = await work(path);
  if (price !== undefined) setSettlementOverrides(response, { amount: price });
  response.set('x-goods', goods);
  repeatedHeaders.forEach(([name, value]) => response.append(name, value));
  switch (path) {
    case '/echo': return response.status(201).end(Buffer.concat([Buffer.from(goods), body]).toString('hex'), 'hex');
    case '/stream': case '/broken': return pipeline(parts(goods, path), response);
    case '/moved': return response.redirect(303, `${process.env.BACKEND}/${goods}`);
    case '/empty': return response.status(204).end();
    case '/fail': return response.writeHead(500).end();
    case '/throw': throw new Error('the handler fails, as the test wants');
    default: return response.json(goods);
  }
});

const routed = express();
for (const row of routesOf('express')) {
  const router = express.Router().use(seller.middleware, paymentMiddleware(pricesOf([row], accepts), server));
  routed.use(row.mount ?? '/', router.get(row.route, async (request, response) => response.json(await goodsOf('/json'))));
}

const listener = (process.env.ROUTED ? routed : app).listen(0, '127.0.0.1', () => console.log(`http://127.0.0.1:${listener.address().port} Ready`));
