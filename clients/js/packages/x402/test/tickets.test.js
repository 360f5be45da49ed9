// An agent can ask for all parts of a result at once, and each request loads the whole result.
import assert from 'node:assert/strict';
import { test } from 'node:test';

import { Tickets } from '../dist/wallet/tickets.js';

test('one stored result at a time is in memory, also after a read has failed', async () => {
  const events = [];
  const journal = {
    hasEnding: () => true,
    find (ticket) {
      assert.notEqual(ticket, 'damaged');
      events.push('load');
      return { ticket, time: 0, ending: { content: [] } };
    },
    deliver: () => events.push('deliver'),
  };
  const tickets = new Tickets({ partSize: 1000 }, [], { journal }, { describeCharge: async () => 'It is paid.' });

  const { signal } = new AbortController();
  await Promise.allSettled(['a', 'damaged', 'a'].map((ticket) => tickets.result(ticket, 1, signal)));
  assert.deepEqual(events, ['load', 'deliver', 'load', 'deliver']);
});
