import assert from 'node:assert/strict';
import { test } from 'node:test';

import { createParadoxClient } from '@phantom-paradox/client';

import { file, signerOf } from './fake.js';

test('a redirect is no answer, in the one mode that workerd has for that', async () => {
  const inBrowser = { type: 'opaqueredirect', status: 0, body: null };
  for (const response of [Response.redirect('http://elsewhere.test', 307), inBrowser]) {
    const modes = new Set();
    const fetch = async (_, { redirect }) => modes.add(redirect) && response;
    const client = createParadoxClient({ nodes: ['http://node.test'], network: file, fetch });

    await assert.rejects(client.wallet(signerOf('alice').address), /no node answered.*it redirects/);
    assert.deepEqual([...modes], ['manual']);
  }
});
