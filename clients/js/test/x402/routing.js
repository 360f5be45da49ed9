// The rows about routes. With ROUTED set, a seller has those of routes.json, each with a price for GET. The framework decides what reaches
// a handler, and the table counts the runs.
import assert from 'node:assert/strict';

import { routesOf } from './shop.js';

const escaped = (text) => text.replace(/./g, (c) => `%${c.charCodeAt(0).toString(16)}`);
const oddSegments = ['', '%2F', 'a%2Fb', '%252F', '%3F', '%23', '%0A', '%5C', '%20', '%2E', '%E0'];

/** Returns a path in other letter case, with other slashes, with escapes, and with each segment replaced. */
function spellingsOf (path) {
  const segments = path.split('/');
  const changed = segments.slice(1).flatMap((text, k) => [`/${text}`, escaped(text), ...oddSegments].map((odd) => segments.with(k + 1, odd).join('/')));
  return [path.toUpperCase(), `/${path.slice(1).replaceAll('/', '%2F')}`, ...['/', '//', '%0A', '%2F', '?a=/', ';a'].map((end) => path + end), ...changed];
}

/** Plays a row against a seller that has the routes. */
const routed = (play) => async (stage) => {
  await stage.start('seller', { ROUTED: '1' });
  try {
    await play(stage, routesOf(stage.pair.seller.split(' ')[0]));
  } finally {
    await stage.start('seller');
  }
};

export const routing = [
  {
    name: 'a priced handler runs only for a payment, whatever the method and the spelling', runs: 1, charges: 1,
    play: routed(async (stage, routes) => {
      const faults = [];
      const ask = async (method, path, want) => {
        const { status } = await stage.ask(method, path);
        if (stage.runs.splice(0).length > 0) faults.push(`${method} ${path} ran unpaid`);
        else if (status !== (want ?? status)) faults.push(`${method} ${path}: got ${status}, want ${want}`);
      };

      for (const path of routes.flatMap(({ priced }) => priced)) {
        for (const method of ['GET', 'HEAD']) await ask(method, path, 402);
        for (const method of ['POST', 'OPTIONS']) await ask(method, path);
        for (const spelling of spellingsOf(path)) await ask('GET', spelling);
      }
      for (const path of routes.flatMap(({ free = [] }) => free)) await ask('GET', path, 404);
      assert.deepEqual(faults, []);
      assert.equal((await stage.call('/files/a/b')).status, 200);
    }),
  },
  {
    name: 'a cheaper wildcard does not replace the price of a route', runs: 0, charges: 0,
    play: async (stage) => {
      for (const [method, path] of [['HEAD', '/dear'], ['GET', '/%64ear'], ['GET', '/DEAR']]) {
        const { headers } = await stage.ask(method, path);
        assert.equal(JSON.parse(atob(headers['payment-required'])).accepts[0].amount, '900000', `${method} ${path}`);
      }
    },
  },
];
