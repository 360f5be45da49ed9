// A server with a time limit for each call, and a spare node that answers like its own until it freezes.
import { createFileStore } from '@phantom-paradox/client/node';

import { fetchAtOnce, within } from './stopwatch.mjs';
import { connect, play, read, script, signer, wishesOf } from './user.mjs';

const spare = `${script.node}/spare`;
let isFrozen = false;
let client;
let store;

function fetch(url, init) {
  if (!isFrozen || !url.startsWith(spare)) return fetchAtOnce(url.replace(spare, script.node), init);

  return new Promise((_, reject) => {
    init.signal.throwIfAborted();
    init.signal.addEventListener('abort', () => reject(init.signal.reason));
  });
}

const pay = (payer, call) => within(call.limit, wishesOf(call).map((wish) => (signal) => payer.pay(wish, { signal })));

const actions = {
  pay: (call) => pay(client, call),
  read: ({ limit, method, id }) => within(limit, [(signal) => read(client, method, id, signal)]),
  refund: ({ limit, id }) => within(limit, [(signal) => client.refund(id, { signer, signal })]),

  // The store has a client for each node, and that of the frozen one is already waiting.
  async overtake(call) {
    const stuck = new AbortController();
    const ofSpare = connect({ nodes: [spare], store, fetch });
    const waiting = Promise.allSettled(
      wishesOf({ ...call, memo: 'stuck', isNamed: true }).map((wish) => ofSpare.pay(wish, { signal: stuck.signal })),
    );
    await new Promise((resolve) => setTimeout(resolve, 500));

    const result = await pay(connect({ store, fetch }), call);
    stuck.abort();
    await waiting;
    return result;
  },
};

await play((call) => {
  isFrozen = call.isFrozen;
  if (call.restarts) {
    store = createFileStore('outbox');
    client = connect({ nodes: [script.node, spare], store, fetch });
  }
  return actions[call.action](call);
});
