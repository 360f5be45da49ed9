// Directories for file stores.
import { createHash } from 'node:crypto';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';

/**
 * Returns an empty directory that ends with a test.
 * @param {import('node:test').TestContext} t
 */
export function newDirectory (t) {
  const directory = mkdtempSync(join(tmpdir(), 'paradox-outbox-'));
  t.after(() => rmSync(directory, { recursive: true, force: true, maxRetries: 5 }));
  return directory;
}

/**
 * Returns the name of a reference's file in 0.11.0 and earlier releases.
 * @param {string} reference
 * @param {string} [copy] what a user's copy adds to it
 */
export const fileName = (reference, copy = '') => `${createHash('sha256').update(reference).digest('hex')}${copy}.json`;

/**
 * Writes records as those releases did.
 * @param {string} directory
 * @param {readonly { reference: string }[]} records
 */
export function writeRecordFiles (directory, records) {
  for (const record of records) writeFileSync(join(directory, fileName(record.reference)), JSON.stringify(record));
}
