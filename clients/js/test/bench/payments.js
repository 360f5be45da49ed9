// Prints the processor time of a process's first payment, and the mean of the later ones, in milliseconds. Each is followed
// until it has settled. PACKAGES_FROM names another checkout, whose built client is measured instead.
//   node payments.js HOME NODE PAYEE KEY STORE COUNT [CONCURRENCY]
import { randomUUID } from 'node:crypto';
import { join, resolve } from 'node:path';
import { pathToFileURL } from 'node:url';

const warmUps = 5;

const { PACKAGES_FROM } = process.env;
const dist = PACKAGES_FROM ? pathToFileURL(resolve(PACKAGES_FROM, 'clients/js/packages/client/dist')) : new URL('../../packages/client/dist', import.meta.url);
const { createParadoxClient } = await import(`${dist}/index.js`);
const { createFileStore, readKeypairFile, readNetworkFile } = await import(`${dist}/node.js`);

const [home = '', node = '', to = '', key = '', store = '', count = '0', concurrency = '1'] = process.argv.slice(2);
const network = await readNetworkFile(join(home, 'network.json'));
const signer = await readKeypairFile(join(home, key));
const client = createParadoxClient({ nodes: [node], network, store: createFileStore(join(home, store)), answerTimeout: 60_000 });

/** Returns the mean time of some payments. That of a start includes its `resume`. */
async function pay (/** @type {number} */ times, isStart = false) {
  const before = process.cpuUsage();
  await (isStart && client.resume());
  let left = times;
  await Promise.all(Array.from({ length: Number(concurrency) }, async () => {
    while (left-- > 0) {
      const sent = await client.pay({ signer, to, mint: 'TUSD', amount: '0.01', reference: randomUUID() });
      await client.waitFor(sent, 'settled');
    }
  }));
  const { user, system } = process.cpuUsage(before);
  return (user + system) / 1000 / Math.max(1, times);
}

const first = await pay(1, true);
await pay(Math.min(warmUps, Number(count)));
console.log(JSON.stringify([first, await pay(Number(count))]));
