// Routes that cannot share an app with those of test/x402/routes.json, because they match nearly every path.
import assert from 'node:assert/strict';
import { once } from 'node:events';
import { test } from 'node:test';

import { x402HTTPResourceServer, x402ResourceServer } from '@x402/core/server';
import { ExpressAdapter } from '@x402/express';
import express from 'express';

import { guardRoutes } from '../dist/routing.js';

guardRoutes(x402HTTPResourceServer);

for (const { mount, route, key, path, want } of [
  { mount: '/:shop', route: '/:item', key: '/:shop/:item', path: '/ann/axe', want: true },
  { mount: '/:shop', route: '/', key: '/:shop', path: '/ann', want: true },
  { mount: '/:shop', route: '/health', key: '/:country/:city', path: '/ann/health', want: false },
  { mount: '/', route: '/stock//', key: '/stock//', path: '/stock', want: true },
]) {
  test(`with Express mounted at ${mount}, the key ${key} ${want ? 'prices' : 'does not price'} ${path}`, async (t) => {
    const accepts = { scheme: 'exact', network: 'paradox:test' };
    const server = new x402HTTPResourceServer(new x402ResourceServer({}), { [`GET ${key}`]: { accepts } });
    const router = express.Router({ mergeParams: true }).use((request, response, next) => {
      response.locals.priced = server.requiresPayment({ adapter: new ExpressAdapter(request), method: request.method, path: request.path });
      next();
    });
    router.get(route, (request, response) => response.json(response.locals.priced));

    const listener = express().use(mount, router).listen(0, '127.0.0.1');
    t.after(() => listener.close());
    await once(listener, 'listening');
    const response = await fetch(`http://127.0.0.1:${listener.address().port}${path}`);
    assert.equal(await response.json(), want);
  });
}
