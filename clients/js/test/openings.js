// The client adds `cancel` to each opening. A session that another program has opened can lack it.
import { createSessionIntent, signIntent } from '@phantom-paradox/core';

// The wallets of the tests never get so far.
const nonce = 900n;

/** Opens a session that can only pay, and waits until it has settled. */
export async function openWithoutCancel(client, signer, terms) {
  const frame = { from: signer.address, nonce, created: BigInt(Math.floor(Date.now() / 1000)) };
  const opening = createSessionIntent(client.network, { ...terms, ...frame, actions: ['pay'] });
  await client.waitFor(await client.send(await signIntent(client.network, signer, opening)), 'settled');
}
