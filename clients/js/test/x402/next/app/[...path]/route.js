import { withX402, x402ResourceServer } from '@x402/next';

import { answer, openShop } from '../../../shop.js';

let selling;

// Next loads a route when it builds, where no node is at hand.
async function open () {
  const { seller, routes, server } = await openShop(x402ResourceServer);
  return seller.next(withX402)((request) => answer(request.nextUrl.pathname, () => request.arrayBuffer()), routes, server);
}

export const GET = async (request) => (await (selling ??= open()))(request);
export const POST = GET;
