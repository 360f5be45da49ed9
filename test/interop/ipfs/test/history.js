// A node on this machine with a short history, and the blocks of that history as `batch export --all` saves them.
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';

import { CarReader } from '@ipld/car';

import { startNetwork } from '../../../../clients/js/test/network.js';

const payments = 5;

/** Returns the CIDs of a CAR file in their order. */
export async function cidsOf (car) {
  const cids = [];
  for await (const cid of (await CarReader.fromBytes(car)).cids()) cids.push(cid.toString());
  return cids;
}

/** Starts the node until the test ends. `roots` has the batches, oldest first, and `blocks` is sorted. */
export async function startHistory (t) {
  const net = await startNetwork(['--members', '1', '--observers', '0']);
  t.after(net.stop);

  const payer = await net.fundedWallet('payer', 100);
  const payee = await net.fundedWallet('payee', 1);
  for (let amount = 1; amount <= payments; amount++) {
    await net.paradox('pay', `${amount}`, 'TUSD', payee.signer.address, '--key', payer.file, '--yes', '--wait=settled');
  }

  const folder = join(net.directory, 'exports');
  const { height } = JSON.parse(await net.paradox('batch', 'export', '--all', '--out', folder, '--json'));
  assert.ok(height >= payments, `got ${height} heights, want at least ${payments}`);

  const roots = [];
  const blocks = new Set();
  for (let at = 1; at <= height; at++) {
    const cids = await cidsOf(readFileSync(join(folder, `${at}.car`)));
    roots.push(cids[0]);
    for (const cid of cids.slice(0, -1)) blocks.add(cid); // The last one is the certificate.
  }

  return { gateway: net.nodes[0], folder, roots, blocks: [...blocks].sort() };
}
