import { serve } from '@hono/node-server';
import { paymentMiddleware, x402ResourceServer } from '@x402/hono';
import { Hono } from 'hono';

import { answer, openShop } from './shop.js';

const { seller, routes, server } = await openShop(x402ResourceServer);
const app = new Hono().use(seller.hono(paymentMiddleware(routes, server))).all('*', (c) => answer(c.req.path, () => c.req.arrayBuffer()));

// The standard Response is stricter than the one that this server brings, and is what Hono has on other platforms.
const overrideGlobalObjects = process.argv[2] !== 'standard';
serve({ fetch: app.fetch, hostname: '127.0.0.1', port: 0, overrideGlobalObjects }, ({ port }) => console.log(`http://127.0.0.1:${port} Ready`));
