// The form that the guide rules out. It must still never sell two runs for one payment.
import { paymentProxy, x402ResourceServer } from '@x402/next';

import { openShop } from '../shop.js';

let opening;

export const config = { matcher: '/proxied' };

export async function proxy (request) {
  const { seller, sell } = await (opening ??= openShop(x402ResourceServer).then((shop) => ({ ...shop, sell: paymentProxy(shop.routes, shop.server) })));
  const header = request.headers.get('payment-signature');
  const kept = header && await seller.repeat(header, { method: request.method, url: request.url });
  return kept ? new Response(kept.body, kept) : sell(request);
}
