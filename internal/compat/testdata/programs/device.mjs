// A program that pays from the outbox of one device, and waits for the payment.
import { createFileStore } from '@phantom-paradox/client/node';

import { connect, play, wishesOf } from './user.mjs';

await play(async ({ device, lifetime, renews, isLost, ...call }) => {
  const client = connect({
    store: createFileStore(device),
    answerTimeout: 180_000,
    fetch: (url, init) => (isLost && init.method === 'POST' ? Promise.reject(new Error('offline')) : fetch(url, init)),
  });
  const [wish] = wishesOf(call);

  try {
    const { id } = await client.pay({ ...wish, ...(lifetime && { lifetime }), ...(renews && { renew: 'unpaid' }) });
    await client.waitFor(id, 'settled');
    return { id };
  } catch (error) {
    return { error: String(error) };
  }
});
