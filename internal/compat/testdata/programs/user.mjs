// What the programs of the stories share. Each gets its script as JSON, and prints one result per call of that script.
import { setTimeout as sleep } from 'node:timers/promises';

import { createParadoxClient } from '@phantom-paradox/client';
import { readKeypairFile, readNetworkFile } from '@phantom-paradox/client/node';

export const script = JSON.parse(process.argv[2]);
export const signer = await readKeypairFile(script.key);
const network = await readNetworkFile(script.network);

export const connect = (config) => createParadoxClient({ nodes: [script.node], network, ...config });

/** Returns the equal payments of a call. Each has a reference of its own if the call `isNamed`. */
export const wishesOf = ({ count, amount, memo, isNamed }) => Array.from({ length: count }, (_, k) =>
  ({ signer, to: script.to, mint: 'TUSD', amount: `${amount}`, memo, ...(isNamed && { reference: `${memo} ${k}` }) }));

/** Waits for a payment to settle without the client, so that the client's next read is its first sight of that. */
export async function untilSettled(id) {
  while ((await (await fetch(`${script.node}/api/intents/${id}`)).json()).state !== 'settled') await sleep(100);
}

/** Reads a payment with `status` or `waitFor`, and throws unless it is settled. */
export async function read(client, method, id, signal) {
  const { state } = await (method === 'status' ? client.status(id, { signal }) : client.waitFor(id, 'settled', { signal }));
  if (state !== 'settled') throw new Error(`${id} is ${state}`);
}

/** Plays the script, and ends the process, since a call that was given up can still be waiting. */
export async function play(perform) {
  const results = [];
  for (const call of script.calls) results.push(await perform(call));
  process.stdout.write(JSON.stringify(results), () => process.exit());
}
