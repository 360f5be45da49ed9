// The handlers of the routes that routes.json lists for Next, in both of upstream's forms.
import { withX402, withX402FromHTTPServer, x402HTTPResourceServer, x402ResourceServer } from '@x402/next';

import { answer, openShop, pricesOf, routesOf } from '../shop.js';

let selling;

async function open () {
  const { seller, accepts, server } = await openShop(x402ResourceServer);
  const prices = pricesOf(routesOf('next'), accepts);
  return {
    plain: seller.next(withX402)(() => answer('/json'), prices, server),
    fromServer: seller.next(withX402FromHTTPServer)(() => answer('/json'), new x402HTTPResourceServer(server, prices)),
  };
}

export const GET = async (request) => (await (selling ??= open())).plain(request);
export const fromServer = async (request) => (await (selling ??= open())).fromServer(request);
