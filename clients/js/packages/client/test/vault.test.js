import assert from 'node:assert/strict';
import { test } from 'node:test';

import { createParadoxClient } from '@phantom-paradox/client';
import { createKeypairSigner, networkHash, parseNetworkFile } from '@phantom-paradox/core';

import { load, unhex } from '../../core/test/vectors.js';
import { fakeClock, json, problem } from './fake.js';

const file = parseNetworkFile(JSON.stringify(load('docs/spec/vectors/network.json').file));
const [checked, , unchecked] = load('docs/spec/vectors/moves-extended.json');
const signer = createKeypairSigner(Uint8Array.from({ length: 32 }, (_, k) => (k === 0 ? 7 : 0)));
const deposit = { signer, mint: checked.mint, amount: BigInt(checked.amount) };

/**
 * Makes a client of nodes. The one named "liar" ignores the parameter `extended`, and relays no extended transaction.
 * @param {string[]} names
 */
function setup (names) {
  const clock = fakeClock();
  /** @type {string[]} */
  const relayed = [];
  /** @type {typeof globalThis.fetch} */
  const fetch = async (input) => {
    const url = new URL(String(input));
    const lies = url.hostname === 'liar.test';
    if (url.pathname === '/api/network') {
      const { name, feeBps, mints, maxAge } = file;
      return json({ name, hash: networkHash(file), fee_bps: feeBps, mints, max_age: maxAge });
    }
    if (url.pathname === '/api/vault/drafts') {
      const { transaction } = !lies && url.searchParams.get('extended') === 'true' ? checked : unchecked;
      const bytes = Buffer.from(unhex(transaction));
      return json({ move: 'deposit', entry: checked.entry, cost: '1', last_valid_height: 150, transaction: bytes.toString('base64') });
    }
    if (url.pathname === '/api/vault/transactions') {
      relayed.push(url.hostname);
      return lies ? problem(422, 'refused') : json({ signature: 'sent' });
    }
    return json({ state: 'confirmed', entries: [{ mint: checked.mint, number: checked.entry }] });
  };
  const nodes = names.map((n) => `http://${n}.test`);
  return { clock, relayed, client: createParadoxClient({ nodes, network: file, fetch, clock }) };
}

test('a deposit whose owner the chain does not check is never signed', async () => {
  const { client, relayed } = setup(['liar']);
  const signTransaction = () => assert.fail('want no signature, got a request for one');
  await assert.rejects(client.deposit({ ...deposit, signer: { ...signer, signTransaction } }), /check the entry's owner/);
  assert.deepEqual(relayed, []);
  assert.equal(client.nodes()[0].banned, true);
});

test('a deposit goes through the node that can build it, however long the wallet takes', async () => {
  const { client, clock, relayed } = setup(['liar', 'honest']);
  /** @param {Uint8Array} bytes */
  const signTransaction = (bytes) => {
    clock.time += 60_000;
    return signer.signTransaction(bytes);
  };
  await client.deposit({ ...deposit, signer: { ...signer, signTransaction } });
  assert.deepEqual(relayed, ['honest.test']);
});
