// Charges the subscriptions that approvals.js has made, and prints a report for .ci/bench-backends.mjs.
//   node subscriptions.js HOME NODE PAYEE OUTBOX COUNT PRICE
import { join } from 'node:path';

import { createParadoxClient } from '@phantom-paradox/client';
import { createFileStore, readNetworkFile } from '@phantom-paradox/client/node';
import { createSubscriptions } from '@phantom-paradox/client/subscriptions';

import { plan, referencesOf, secret } from './plan.js';

const [home = '', node = '', to = '', outbox = '', count = '', amount = ''] = process.argv.slice(2);
const client = createParadoxClient({ nodes: [node], network: await readNetworkFile(join(home, 'network.json')), store: createFileStore(outbox) });
const subscriptions = createSubscriptions(client, { secret, to });

const [began, before] = [performance.now(), process.cpuUsage()];
const answers = await Promise.all(referencesOf(count).map((reference) =>
  subscriptions.charge(reference, { ...plan, amount }).then(({ state }) => state, (error) => error.message)));

const { user, system } = process.cpuUsage(before);
const unpaid = answers.filter((answer) => answer !== 'paid');
const seconds = (performance.now() - began) / 1000;
console.log(JSON.stringify({ done: answers.length - unpaid.length, failed: unpaid.length, error: unpaid[0], seconds, processor_ms: (user + system) / 1000 }));
