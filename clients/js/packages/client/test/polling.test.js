import assert from 'node:assert/strict';
import { test } from 'node:test';

import { createParadoxClient } from '@phantom-paradox/client';

import { fakeClock, fakeNodes, file } from './fake.js';

const streams = {
  'is refused': async () => Response.json({ code: 'busy' }, { status: 503 }),
  'is held back whole': (signal) => new Promise((resolve, reject) => {
    signal.addEventListener('abort', () => reject(signal.reason));
  }),
  'brings only its headers': async () => new Response(new ReadableStream({})),
};

for (const [fault, open] of Object.entries(streams)) {
  test(`each change is a gap while the stream ${fault}`, { timeout: 30_000 }, async () => {
    const nodes = fakeNodes(['one'], fakeClock());
    const statuses = [{ height: 1 }, { height: 1 }, { height: 2 }, { height: 2 }, { height: 2, chain: { events: '1' } }];
    const opened = [];
    let polls = 0;

    const fetch = async (url, init) => {
      if (url.endsWith('/api/status')) return Response.json(statuses[polls++]);
      if (!url.endsWith('/api/events')) return nodes.fetch(url, init);
      opened.push(init.signal);
      return open(init.signal);
    };
    const client = createParadoxClient({ nodes: nodes.addresses, network: file, fetch, pollInterval: 1 });

    const gapsAt = new Set();
    for await (const event of client.events()) {
      assert.deepEqual(event, { node: 'http://one.test', type: 'gap' });
      gapsAt.add(polls);
      if (polls >= statuses.length) break;
    }

    assert.deepEqual([...gapsAt], [1, 3, 5]);
    assert.ok(opened.every((signal) => signal.aborted), 'got a request that is still open, want none');
  });
}
