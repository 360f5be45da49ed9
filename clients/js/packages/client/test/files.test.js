import assert from 'node:assert/strict';
import { mkdtemp, rm, truncate, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { after, test } from 'node:test';

import { readKeypairFile, readNetworkFile } from '@phantom-paradox/client/node';
import { isParadoxError, networkHash, parseKey } from '@phantom-paradox/core';
import { verifyProof } from '@phantom-paradox/core/proof';

import { load } from '../../core/test/vectors.js';

const directory = await mkdtemp(join(tmpdir(), 'paradox-'));
after(() => rm(directory, { recursive: true }));

async function saved(content) {
  const path = join(directory, 'file');
  await writeFile(path, content);
  return path;
}

const network = load('docs/spec/vectors/network.json');
const text = JSON.stringify(network.file, null, 2);
const forms = (json) => ({
  BOM: `\ufeff${json}`,
  'UTF-16': Buffer.from(`\ufeff${json.replaceAll('\n', '\r\n')}`, 'utf16le'),
  'UTF-16 big-endian': Buffer.from(`\ufeff${json}`, 'utf16le').swap16(),
});
const refusedForms = (json) => ({
  'line 1, column 1: this line is a code fence': `\`\`\`json\n${json}\n\`\`\`\n`,
  'line 2, column 3: a typographic quote': json.replace(/"(\w+)"/, '“$1”'),
  'line 2, column 1: this is a no-break space': json.replaceAll('  ', '\u00a0\u00a0'),
  'line 2, column 4: this is not UTF-8': Buffer.from(json.replace('"', '"\xeb'), 'latin1'),
  'colour code': `\x1b[1m${json}\x1b[0m`,
  'byte order mark': Buffer.from(json, 'utf16le'),
});

test('key files are read as the command line reads them', async () => {
  const { address, files } = load('docs/spec/vectors/keyfiles.json');
  for (const { form, file, passphrase, error } of files) {
    const reading = readKeypairFile(await saved(Buffer.from(file, 'base64')), { passphrase });
    if (error === undefined) {
      assert.equal((await reading).address, address, form);
      continue;
    }
    const got = await reading.then(() => undefined, (e) => e);
    assert.ok(isParadoxError(got) && got.message.includes(error), `${form}: got ${got}, want ${error}`);
    assert.equal(got.message.includes('damaged'), form.startsWith('damaged'), form);
    assert.ok(!got.message.includes(Buffer.from(file, 'base64').toString().slice(0, 8)), `${form}: ${got} shows the file`);
  }
});

test('a list that is cut off is not taken for a seed', async () => {
  const { address, files: [{ file }] } = load('docs/spec/vectors/keyfiles.json');
  const seed = JSON.stringify(JSON.parse(Buffer.from(file, 'base64')).slice(0, 32));
  assert.equal((await readKeypairFile(await saved(seed))).address, address);
  await assert.rejects(readKeypairFile(await saved(seed.slice(0, -2))), /it has 32 bytes/);
});

test('a secret key in the place of an address is not shown', () => {
  assert.throws(() => parseKey('5Kd'.repeat(29)), (e) => !JSON.stringify([e.message, e.context]).includes('5Kd'));
});

test('a network file is read as people save it', async () => {
  for (const [form, content] of Object.entries(forms(text))) {
    assert.equal(networkHash(await readNetworkFile(await saved(content))), network.hash, form);
  }
  for (const [cause, content] of Object.entries(refusedForms(text))) {
    await assert.rejects(readNetworkFile(await saved(content)), new RegExp(cause));
  }
  await assert.rejects(readNetworkFile(await saved('{\n  "version": 2,\n}')), /line 3, column 1/);
});

test('a receipt is recognised as people save it, and is bounded', async () => {
  const file = await readNetworkFile(await saved(text));
  for (const content of Object.values(forms('{\n  "accepted": {}\n}'))) {
    assert.throws(() => verifyProof(file, Buffer.from(content)), /has no proof/);
  }
  for (const [cause, content] of Object.entries(refusedForms('{\n  "accepted": {}\n}'))) {
    assert.throws(() => verifyProof(file, Buffer.from(content)), new RegExp(cause));
  }
  assert.throws(() => verifyProof(file, Buffer.from(`{"epochs":[${'{},'.repeat(300_000)}{}]}`)), /too many values/);
  assert.throws(() => verifyProof(file, Buffer.from(`{${' '.repeat(16 << 20)}}`)), /16 MiB/);
});

test('a huge file is refused before it is read', async () => {
  const path = await saved('');
  await truncate(path, 8 * 2 ** 30); // A hole takes no disk.
  await assert.rejects(readNetworkFile(path), /too long/);
  await assert.rejects(readKeypairFile(path), /too large/);
});
