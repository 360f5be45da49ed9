// Routes that cannot share an app with those of test/x402/routes.json, because they match nearly every path.
import assert from 'node:assert/strict';
import { once } from 'node:events';
import { createRequire } from 'node:module';
import { test } from 'node:test';

import { x402HTTPResourceServer, x402ResourceServer } from '@x402/core/server';
import { ExpressAdapter } from '@x402/express';
import express from 'express';

import { guardAllCopies } from '../dist/routing.js';

await guardAllCopies();

const accepts = { scheme: 'exact', network: 'paradox:test' };

test('HEAD has a price for a seller in CommonJS', () => {
  const common = createRequire(import.meta.url)('@x402/express');
  const server = new common.x402HTTPResourceServer(new common.x402ResourceServer({}), { 'GET /weather': { accepts } });
  assert.equal(server.requiresPayment({ adapter: new common.ExpressAdapter({ baseUrl: '' }), method: 'HEAD', path: '/weather' }), true);
});

for (const { mount, route, key, path, want, within = (router) => router } of [
  { mount: '/:land', within: (router) => express().use('/:shop', router), route: '/:item', key: '/:land/:shop/:item', path: '/uk/ann/axe', want: true },
  { mount: '/', within: (router) => express.Router().use('/:shop', router), route: '/:item', key: '/:shop/:item', path: '/ann/axe', want: true },
  { mount: '/', within: (router) => express().use('/:shop', router), route: '/', key: '/:shop', path: '/ann', want: true },
  { mount: '/api', route: '/health', key: '/:shop/:item', path: '/api/health', want: false },
  { mount: '/:shop', route: '/:item', key: '/:shop/:item', path: '/ann/axe', want: true },
  { mount: '/:shop', route: '/', key: '/:shop', path: '/ann', want: true },
  { mount: '/:shop', route: '/health', key: '/:country/:city', path: '/ann/health', want: false },
  { mount: '/', route: '/stock//', key: '/stock//', path: '/stock', want: true },
]) {
  test(`with Express mounted at ${mount}, the key ${key} ${want ? 'prices' : 'does not price'} ${path}`, async (t) => {
    const server = new x402HTTPResourceServer(new x402ResourceServer({}), { [`GET ${key}`]: { accepts } });
    const router = express.Router().use((request, response, next) => {
      response.locals.priced = server.requiresPayment({ adapter: new ExpressAdapter(request), method: request.method, path: request.path });
      next();
    });
    router.get(route, (request, response) => response.json(response.locals.priced));

    const listener = express().use(mount, within(router)).listen(0, '127.0.0.1');
    t.after(() => listener.close());
    await once(listener, 'listening');
    const response = await fetch(`http://127.0.0.1:${listener.address().port}${path}`);
    assert.equal(await response.json(), want);
  });
}
