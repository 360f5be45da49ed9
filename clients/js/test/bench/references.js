// Prints the processor time of a start and a settled payment beside 100 and 100,000 references, in milliseconds. A tenth
// of them are refused, and the others paid.
//   node references.js HOME NODE PAYEE
// HOME has network.json and the funded keys js-100.json and js-100000.json. The stores are files there. Under
// .ci/postgres they are in that database, and the time of its statements is added.
import { createHash } from 'node:crypto';
import { join } from 'node:path';

import { createParadoxClient } from '@phantom-paradox/client';
import { createFileStore, readKeypairFile, readNetworkFile } from '@phantom-paradox/client/node';
import { createPostgresStore } from '@phantom-paradox/client/postgres';

import { RecordDatabase } from '../../packages/client/dist/sqlite.js';

const warmUps = 5;
const turns = 20;

const [home = '', node = '', to = ''] = process.argv.slice(2);
const network = await readNetworkFile(join(home, 'network.json'));
const pool = process.env.PARADOX_TEST_POOLER && (await import('../postgres/pool.js')).openPool();

/** Yields copies of a paid record, of which each tenth is refused. */
function* copiesOf (paid, count) {
  const refused = { ...paid, known: false, failed: true, refused: true, stalled: true, receipt: undefined };
  for (let k = 2; k <= count; k++) {
    const reference = `job ${k}`;
    const hash = createHash('sha256').update(reference).digest('hex');
    yield { name: `${hash}.json`, hash, json: JSON.stringify({ ...(k % 10 === 0 ? refused : paid), reference, id: hash }) };
  }
}

function inFiles (name) {
  const fill = async (paid, count) => {
    const database = await RecordDatabase.open(join(home, name));
    database.adopt(copiesOf(paid, count), false); // One transaction takes far less time than a write for each.
    database.close();
  };
  return { store: createFileStore(join(home, name)), fill, waited: () => 0 };
}

function inPostgres (name) {
  const copied = 'outbox, network, named, wallet, signer, claimed, expires, format, record';
  const fill = async (_, count) => {
    await pool.query(`INSERT INTO paradox.wishes (reference, nonce, state, ${copied})
      SELECT 'job ' || k, -k, CASE WHEN k % 10 = 0 THEN 'refused' ELSE state END, ${copied}
      FROM paradox.wishes, generate_series(2, $2) k WHERE outbox = $1`, [name, count]);
    await pool.query('ANALYZE paradox.wishes');
  };

  let waited = 0;
  const query = (text, values) => {
    const began = performance.now();
    return pool.query(text, values).finally(() => { waited += performance.now() - began; });
  };
  return { store: createPostgresStore(query, { name }), fill, waited: () => waited };
}

/** Fills a store with copies of one paid record, and returns a function that starts a client, pays and reports its cost. */
async function payerBeside (count) {
  const { store, fill, waited } = (pool ? inPostgres : inFiles)(`js-outbox-${count}`);
  const signer = await readKeypairFile(join(home, `js-${count}.json`));
  const start = () => createParadoxClient({ nodes: [node], network, store, answerTimeout: 60_000 });
  const spent = () => {
    const { user, system } = process.cpuUsage();
    return (user + system) / 1000 + waited();
  };

  const pay = async (reference) => {
    const before = spent();
    const client = start();
    await client.resume();
    await client.waitFor(await client.pay({ signer, to, mint: 'TUSD', amount: '0.01', reference }), 'settled');
    return spent() - before;
  };
  await pay('first');
  await fill((await start().outbox())[0], count);
  return pay;
}

const payers = [await payerBeside(100), await payerBeside(100_000)];
const milliseconds = [0, 0];
for (let turn = -warmUps; turn < turns; turn++) {
  for (const [k, pay] of payers.entries()) {
    const cost = await pay(`prize ${turn}`);
    if (turn >= 0) milliseconds[k] += cost / turns;
  }
}
console.log(JSON.stringify(milliseconds));
