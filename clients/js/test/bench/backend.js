// Pays at a steady rate, waits until each payment has settled, and prints a report for .ci/bench-backends.mjs.
//   node backend.js HOME NODE PAYEE OUTBOX RATE SECONDS KEY-FILE...
import { setMaxListeners } from 'node:events';
import { join } from 'node:path';
import { setTimeout } from 'node:timers/promises';

import { createParadoxClient } from '@phantom-paradox/client';
import { createFileStore, readKeypairFile, readNetworkFile } from '@phantom-paradox/client/node';

// How long the last payments have to settle, in seconds.
const grace = 90;

const [home = '', node = '', to = '', outbox = '', rate = '', seconds = '', ...keys] = process.argv.slice(2);
const signers = await Promise.all(keys.map((key) => readKeypairFile(key)));
const client = createParadoxClient({ nodes: [node], network: await readNetworkFile(join(home, 'network.json')), store: createFileStore(outbox) });

const signal = AbortSignal.timeout(1000 * (Number(seconds) + grace));
setMaxListeners(0, signal);
const report = { done: 0, failed: 0, error: '', seconds: Number(seconds) };
const [began, before] = [performance.now(), process.cpuUsage()];

async function pay (/** @type {number} */ k) {
  const sent = await client.pay({ signer: signers[k % signers.length], to, mint: 'TUSD', amount: '0.01', reference: `prize ${k}` }, { signal });
  report.seconds = Math.max(report.seconds, (performance.now() - began) / 1000);
  await client.waitFor(sent, 'settled', { signal });
  report.done++;
}

const jobs = [];
for (let k = 0; k < Number(rate) * Number(seconds); k++) {
  const early = began + 1000 * k / Number(rate) - performance.now();
  await (early > 0 && setTimeout(early));
  jobs.push(pay(k).catch((error) => {
    report.failed++;
    report.error ||= error.message;
  }));
}
await Promise.all(jobs);

const { user, system } = process.cpuUsage(before);
console.log(JSON.stringify({ ...report, processor_ms: (user + system) / 1000 }));
process.exit(); // Requests that nothing waits for can still be open.
