// Later versions of Solana's transactions can have ids that are not Ed25519 signatures.
import assert from 'node:assert/strict';
import { test } from 'node:test';

import { createMemoryStore, createParadoxClient } from '@phantom-paradox/client';

import { fakeClock, fakeNodes, file, json, mint, named, signerOf } from './fake.js';

const forms = { 'a hash in hexadecimal': '0f'.repeat(32), 'a long signature': 'z'.repeat(3305), 'other text': 'v2:a+b/0=' };

for (const [form, transaction] of Object.entries(forms)) {
  test(`a history and a status are read with ${form} as a transaction's id`, async () => {
    const clock = fakeClock();
    const nodes = fakeNodes(['a'], clock);
    const client = createParadoxClient({ nodes: nodes.addresses, network: file, store: createMemoryStore(), fetch: nodes.fetch, clock });
    const order = { to: signerOf('bob').address, mint: mint.symbol, amount: '1' };
    const memo = 'order 7';
    const { id } = await client.pay(named({ signer: signerOf('alice'), ...order, memo }));

    nodes.a.settle(id, 8);
    nodes.a.states.get(id).settled.transactions = [transaction];
    nodes.a.wallet = () => json({
      history: [{ event: 'deposit', direction: 'in', transaction }, { id, kind: 'pay', direction: 'in', memo, transaction }],
    });

    assert.equal((await client.findPayment({ ...order, reference: memo })).id, id);
    assert.deepEqual((await client.status(id)).settled.transactions, [transaction]);
  });
}
