// Prints the wallet's processor time for a paid call and for `wallet_purchases`, beside 100 and 10,000 purchases. `make agent-bench` runs it, on Linux.
import { randomBytes } from 'node:crypto';
import { readFileSync, readdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';

import { readConfig } from '../../packages/x402/dist/wallet/config.js';
import { Database } from '../../packages/x402/dist/wallet/database.js';
import { Stage, goodsOf } from './stage.js';

const warmUps = 20;
const turns = 40;

/** Returns the processor time of all threads of a process, in milliseconds. */
const timeOf = (pid) => readdirSync(`/proc/${pid}/task`).reduce((sum, task) => sum + parseInt(readFileSync(`/proc/${pid}/task/${task}/schedstat`, 'utf8')), 0) / 1e6;

/** Copies the records and the rows of a journal's only purchase, which takes far less time than real ones. */
async function fill (journal, count) {
  const records = readdirSync(join(journal, 'purchases')).map((name) => [name, readFileSync(join(journal, 'purchases', name))]);
  const database = await Database.open(join(journal, 'tickets', readdirSync(join(journal, 'tickets')).find((name) => name.endsWith('.sqlite'))));
  const rows = ['calls', 'contents', 'payments'].map((table) => [table, Object.values(database.get(`SELECT * FROM ${table}`)).slice(1)]);

  database.transaction(() => {
    for (let k = 1; k < count; k++) {
      const hash = randomBytes(32).toString('hex');
      records.forEach(([name, bytes]) => writeFileSync(join(journal, 'purchases', name.replace(/[0-9a-f]{64}/, hash)), bytes));
      rows.forEach(([table, values]) => database.run(`INSERT INTO ${table} VALUES (?${', ?'.repeat(values.length)})`, hash.slice(0, 16), ...values));
    }
  });
}

async function measure ({ pid }, step) {
  for (let k = 0; k < warmUps; k++) await step();

  const before = timeOf(pid);
  for (let k = 0; k < turns; k++) await step();
  return ((timeOf(pid) - before) / turns).toFixed(1);
}

const buy = async (wallet) => goodsOf(await wallet.call('current__fixed', { question: 'equal' }));
const stage = new Stage();
try {
  await stage.open();
  for (const count of [100, 10_000]) {
    const changes = { journal: join(stage.net.directory, `journal${count}`) };
    const first = await stage.start(changes);
    await buy(first);
    await first.host.close();
    await fill((await readConfig(stage.flags(changes))).journal, count);

    const wallet = await stage.start(changes);
    const start = timeOf(wallet.pid).toFixed(0);
    console.log(`${count} purchases: start ${start} ms, call ${await measure(wallet, () => buy(wallet))} ms, wallet_purchases ${await measure(wallet, wallet.books)} ms`);
    await wallet.host.close();
  }
} finally {
  await stage.close();
}
