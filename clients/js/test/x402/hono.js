import { serve } from '@hono/node-server';
import { openPostgresSellerStore } from '@phantom-paradox/x402';
import { paymentMiddleware, x402ResourceServer } from '@x402/hono';
import { Hono } from 'hono';

import { answer, openShop, pricesOf, routesOf } from './shop.js';

const pool = process.env.STORE.startsWith('postgresql:') ? (await import('../postgres/pool.js')).openPool() : undefined;
const { seller, accepts, routes, server } = await openShop(x402ResourceServer, pool && await openPostgresSellerStore(pool));
const app = new Hono().use(seller.hono(paymentMiddleware(routes, server))).all('*', (c) => answer(c.req.path, () => c.req.arrayBuffer()));

const routed = new Hono();
for (const row of routesOf('hono')) {
  const paying = seller.hono(paymentMiddleware(pricesOf([row], accepts), server));
  routed.route(row.mount ?? '/', new Hono().use(paying).get(row.route, () => answer('/json')));
}

// The standard Response is stricter than the one that this server brings, and is what Hono has on other platforms.
const overrideGlobalObjects = process.argv[2] !== 'standard';
serve({ fetch: (process.env.ROUTED ? routed : app).fetch, hostname: '127.0.0.1', port: 0, overrideGlobalObjects }, ({ port }) => console.log(`http://127.0.0.1:${port} Ready`));
