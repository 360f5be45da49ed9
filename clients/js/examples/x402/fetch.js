// Pays for URLs, and prints each successful body as a line. NETWORK is the network file, NODES lists nodes with commas, and STORE is a
// directory. KEY is a key file. If it holds a session key, FROM is the wallet.
//
//   NETWORK=network.json NODES=http://127.0.0.1:8080 STORE=outbox KEY=key.json node fetch.js http://127.0.0.1:4020/a …
import { createFileStore, readKeypairFile, readNetworkFile } from '@phantom-paradox/client/node';
import { createPayer } from '@phantom-paradox/x402';
import { wrapFetchWithPayment, x402Client } from '@x402/fetch';

/** @param {string} name */
function setting(name) {
  const value = process.env[name];
  if (!value) throw new Error(`set ${name}; the first lines of this file list the settings`);
  return value;
}

const network = await readNetworkFile(setting('NETWORK'));
const payer = createPayer({
  network,
  nodes: setting('NODES').split(','),
  store: createFileStore(setting('STORE')),
  signer: await readKeypairFile(setting('KEY')),
  from: process.env.FROM || undefined,
  dollars: network.mints.map((mint) => mint.symbol).filter((symbol) => ['USDC', 'TUSD'].includes(symbol)), // upstream pays up to $1 a request
});
for (const id of await payer.resume()) console.error(`an earlier run paid ${id}, and may have lost its answer`);
const paying = wrapFetchWithPayment(payer.fetch, new x402Client().register(payer.network, payer.scheme));

/** @param {Response} response */
function reasonOf(response) {
  const header = response.headers.get('payment-response') ?? response.headers.get('payment-required');
  const { errorReason, error } = header ? JSON.parse(atob(header)) : { errorReason: undefined, error: response.statusText };
  return `${response.status} ${JSON.stringify(errorReason ?? error ?? response.headers.get('location'))}`;
}

const urls = process.argv.slice(2);
async function work() {
  for (let url = urls.shift(); url !== undefined; url = urls.shift()) {
    try {
      const response = await paying(url);
      if (!response.ok) throw new Error(reasonOf(response));
      console.log((await response.text()).trimEnd().replace(/\r?\n/g, ' '));
    } catch (error) {
      console.error(`${url}: ${error instanceof Error ? error.message : error}`);
      process.exitCode = 1;
    }
  }
}
await Promise.all(Array.from({ length: 16 }, work));
