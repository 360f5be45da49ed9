// Times the first use of a file store that has the record files of 0.11.0: node test/bench/import.js [10000 100000]
import { createHash } from 'node:crypto';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';

import { createMemoryStore } from '@phantom-paradox/client';
import { createFileStore } from '@phantom-paradox/client/node';

import { writeRecordFiles } from '../../packages/client/test/directory.js';
import { mint, signerOf } from '../../packages/client/test/fake.js';
import { world } from '../../packages/client/test/ledger.js';

const counts = process.argv.length > 2 ? process.argv.slice(2).map(Number) : [10_000, 100_000];

const memory = createMemoryStore();
await world(0).device(memory).pay({ signer: signerOf('alice'), to: signerOf('bob').address, mint: mint.mint, amount: 5n, reference: 'job' });
const [paid] = await memory.list();

/**
 * Returns a copy of the paid record with its own reference, id and nonce.
 * @param {number} k
 */
function copy (k) {
  const id = createHash('sha256').update(`id ${k}`).digest('hex');
  return { ...paid, reference: `job ${k}`, id, text: paid.text.replace(/^nonce: \d+$/m, `nonce: ${k + 1}`) };
}

for (const count of counts) {
  const directory = mkdtempSync(join(tmpdir(), 'paradox-import-'));
  try {
    writeRecordFiles(directory, Array.from({ length: count }, (_, k) => copy(k)));

    const [began, cpu] = [performance.now(), process.cpuUsage()];
    const found = await createFileStore(directory).get(`job ${count - 1}`);
    const { user, system } = process.cpuUsage(cpu);
    if (found === undefined) throw new Error('the last record was not imported');

    const seconds = [(performance.now() - began) / 1e3, (user + system) / 1e6].map((time) => time.toFixed(2));
    console.log(`${count} records: ${seconds[0]} s, and ${seconds[1]} s of processor time`);
  } finally {
    rmSync(directory, { recursive: true, force: true });
  }
}
