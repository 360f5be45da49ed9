// The client on runtimes that have less than Node, or that change its fetch.
import assert from 'node:assert/strict';
import { getEventListeners } from 'node:events';
import { test } from 'node:test';

import { anySignal, systemClock } from '@phantom-paradox/client';

import { json, mint, named, signerOf } from './fake.js';
import { world } from './ledger.js';

const alice = signerOf('alice');
const payment = { signer: alice, to: signerOf('bob').address, mint: mint.mint, amount: 5n };

function remove (t, holder, ...names) {
  for (const name of names) {
    const member = Object.getOwnPropertyDescriptor(holder, name);
    Object.defineProperty(holder, name, { value: undefined });
    t.after(() => Object.defineProperty(holder, name, member));
  }
}

/** Returns a client whose node settles a payment after showing it as pending. `wrap` makes its fetch of the plain one. */
function setup (wrap) {
  const { ledger, device } = world(0);
  const status = ledger.status.bind(ledger);
  ledger.rests = () => true;
  ledger.status = (id) => {
    const answer = status(id);
    ledger.settle(id, 3);
    return answer;
  };

  const fetch = wrap((url, init) => ledger.handle(url.replace('http://n0', ''), init));
  const clock = { ...systemClock, now: ledger.clock.now };
  return { ledger, client: device(undefined, { fetch, clock, pollInterval: 1, answerTimeout: 500 }) };
}

test('without AbortSignal.any, a joined signal has the first reason and leaves no listener', (t) => {
  remove(t, AbortSignal, 'any');
  const lasting = new AbortController().signal;
  const stop = new AbortController();
  const joined = anySignal(lasting, undefined, stop.signal);
  assert.equal(joined.aborted, false);

  stop.abort('enough');
  assert.deepEqual([joined.reason, anySignal(lasting, stop.signal).reason], ['enough', 'enough']);
  assert.deepEqual(getEventListeners(lasting, 'abort'), []);
});

// A Response of whatwg-fetch has no `body`, and an AbortSignal of abort-controller has only `aborted`.
test('with the fetch and the signals of React Native, a payment settles by polling', async (t) => {
  remove(t, AbortSignal, 'any', 'timeout');
  remove(t, AbortSignal.prototype, 'throwIfAborted', 'reason');
  const { client, ledger } = setup((fetch) => async (url, init) => {
    const response = await fetch(url, init);
    return { status: response.status, headers: response.headers, text: () => response.text() };
  });

  const stop = new AbortController();
  assert.equal((await client.waitFor(await client.pay(named(payment), stop), 'settled', stop)).state, 'settled');
  for await (const { type } of client.events(stop)) {
    assert.equal(type, 'gap');
    stop.abort();
  }
  assert.deepEqual(ledger.requests.filter((path) => path.includes('events')), []);
  await assert.rejects(client.pay(named(payment), stop), { name: 'AbortError' });

  ledger.wallet = () => json('x'.repeat(16 << 20));
  await assert.rejects(client.wallet(alice.address), /is longer than/);
});

// Before the compatibility date 2024-11-11, workerd throws at `cache` (github.com/cloudflare/workerd/issues/698).
test('each request opts out of the cache of Next.js, in a way that workerd accepts', async () => {
  const options = new Set();
  const { client } = setup((fetch) => (url, init) => {
    options.add(JSON.stringify({ cache: init.cache, next: init.next }));
    return fetch(url, init);
  });
  await client.waitFor(await client.pay(named(payment)), 'settled');
  assert.deepEqual([...options], ['{"next":{"revalidate":0}}']);
});
