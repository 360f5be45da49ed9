// The actions with a real client: each payment that reaches a node is reported by exactly one call.
import assert from 'node:assert/strict';
import { EventEmitter, once } from 'node:events';
import { after, test } from 'node:test';
import { setImmediate as turn } from 'node:timers/promises';

import { createMemoryStore, createParadoxClient } from '@phantom-paradox/client';
import { PARADOX_ERROR__CLIENT__UNCERTAIN, isParadoxError } from '@phantom-paradox/core';
import { Window } from 'happy-dom';

import { fakeClock, fakeNodes, file, mint, signerOf } from '../../client/test/fake.js';

const window = new Window({ url: 'http://page.test' });
Object.assign(globalThis, { window, document: window.document, IS_REACT_ACT_ENVIRONMENT: true });
Object.defineProperty(globalThis, 'navigator', { value: window.navigator, configurable: true });
after(() => window.happyDOM.close());

const { StrictMode, act, createElement } = await import('react');
const { createRoot } = await import('react-dom/client');
const { ParadoxProvider, useAction, usePay } = await import('@phantom-paradox/react');

const [alice, bob] = ['alice', 'bob'].map(signerOf);

/** Renders a hook. The store, the wallet, the node and the hook's own steps pass `at`, where a test can stop them. */
async function open (useHook) {
  const clock = fakeClock();
  const nodes = fakeNodes(['a'], clock);
  const gate = new EventEmitter();
  const page = { prompts: 0, isOffline: false, paid: () => [...nodes.a.intents.keys()] };
  const at = async (step, signal) => {
    await (gate.emit(step) ? once(gate, 'go', { signal }) : turn());
    signal?.throwIfAborted();
  };

  const fetch = async (url, init) => {
    const answer = await nodes.fetch(url, init);
    await at(init.method === 'POST' ? 'answer' : 'lookup', init.signal);
    return page.isOffline ? Promise.reject(new Error('offline')) : answer;
  };
  const sign = async (request) => {
    page.prompts++;
    await at('prompt');
    return alice.sign(request);
  };
  const memory = createMemoryStore();
  const store = { ...memory, get: (reference) => at('read').then(() => memory.get(reference)) };
  const client = createParadoxClient({ network: file, nodes: nodes.addresses, store, clock, fetch });
  const wish = { signer: { address: alice.address, sign }, to: bob.address, mint: mint.symbol, amount: '5' };

  const Page = () => void (page.action = useHook(client, at));
  const root = createRoot(window.document.createElement('div'));
  await act(() => root.render(createElement(StrictMode, {}, createElement(ParadoxProvider, { client }, createElement(Page)))));

  page.unmount = () => root.unmount();
  page.click = (changes) => page.action.dispatch({ ...wish, ...changes }).then(({ id }) => id, (e) => (e.name === 'AbortError' ? 'aborted' : e));
  /** Clicks, runs `interrupt` at a step of that call, and returns the outcomes of both. */
  page.during = (step, interrupt) => act(async () => {
    const reached = once(gate, step);
    const first = page.click();
    await reached;
    const others = [interrupt() ?? []].flat();
    await turn();
    gate.emit('go');
    return Promise.all([first, ...others]);
  });
  return page;
}

const useOwnPay = (client) => useAction((signal, wish) => client.pay(wish, { signal }));

const useCheckout = (client, at) => useAction(async (signal, wish) => {
  await at('price', signal);
  const sent = await client.pay(wish, { signal });
  await at('wait', signal);
  return sent;
});

const steps = ['lookup', 'prompt', 'answer'];
for (const [useHook, moments] of [[usePay, steps], [useOwnPay, steps], [useCheckout, ['price', ...steps, 'wait']]]) {
  for (const step of moments) {
    test(`${useHook.name}: further clicks during the ${step} pay once`, async () => {
      const page = await open(useHook);
      const got = await page.during(step, () => [page.click(), page.click({ amount: '5.0', clickedAt: 2 })]);
      assert.deepEqual(got, ['aborted', 'aborted', ...page.paid()]);
      assert.deepEqual([page.action.status, page.action.data.id], ['success', ...page.paid()]);

      await act(() => page.click());
      assert.equal(page.paid().length, 2, 'want another payment for a click after the success');
    });
  }

  test(`${useHook.name}: a double click after an uncertain call pays once`, async () => {
    const page = await open(useHook);
    await page.during('answer', () => { page.isOffline = true; });
    page.isOffline = false;
    assert.deepEqual(await page.during('read', page.click), ['aborted', ...page.paid()]);
  });
}

test('a double click on usePay asks the wallet once', async () => {
  const page = await open(usePay);
  assert.deepEqual(await page.during('prompt', page.click), ['aborted', ...page.paid()]);
  assert.equal(page.prompts, 1);
});

const interruptions = {
  'another amount': (page) => page.click({ amount: '7' }),
  'another reference': (page) => page.click({ reference: 'order 2' }),
  'a reset': (page) => page.action.reset(),
  'the end of the component': (page) => page.unmount(),
};

for (const [name, interrupt] of Object.entries(interruptions)) {
  test(`${name} stops a payment that is not signed`, async () => {
    const page = await open(usePay);
    assert.deepEqual(await page.during('prompt', () => interrupt(page)), ['aborted', ...page.paid()]);
  });

  test(`${name} does not hide a payment that is signed`, async () => {
    const page = await open(usePay);
    assert.deepEqual(await page.during('answer', () => interrupt(page)), page.paid());
  });

  test(`${name} ends a wait with an error that has the payment`, async () => {
    const page = await open(useCheckout);
    const [error, ...others] = await page.during('wait', () => interrupt(page));
    assert.deepEqual([error.name, error.sent?.[0].id, ...others], ['InterruptedError', ...page.paid()]);
  });
}

test('a payment that a reset has come too late for is shown, also if it is uncertain', async () => {
  const page = await open(usePay);
  await page.during('answer', page.action.reset);
  assert.deepEqual([page.action.status, page.action.data?.id], ['success', ...page.paid()]);

  const [error] = await page.during('answer', () => {
    page.isOffline = true;
    page.action.reset();
  });
  assert.ok(isParadoxError(error, PARADOX_ERROR__CLIENT__UNCERTAIN), `want an uncertain call, got ${error}`);
  assert.equal(page.action.error, error);
});

test('an equal click after a reset continues the payment', async () => {
  const page = await open(usePay);
  const got = await page.during('answer', () => {
    page.action.reset();
    return page.click();
  });
  assert.deepEqual(got, ['aborted', ...page.paid()]);
});

test('two equal payments of one run stay two, and a reset stops the second', async () => {
  const useTwo = (client) => useAction((signal, wish) => client.pay(wish, { signal }).then(() => client.pay(wish, { signal })));
  const page = await open(useTwo);
  await page.during('answer', page.click);
  assert.equal(page.paid().length, 2);

  await page.during('answer', page.action.reset);
  assert.equal(page.paid().length, 3);
});

/** A shop that hands an item over once it is paid, and then waits for the settlement until the next click. */
const useShop = (sold) => (client) => useAction(async (signal, { signer, to, mint, amount }) => {
  sold.emit('paid', await client.pay({ signer, to, mint, amount }, { signal }));
  await once(sold, 'settled', { signal });
});

const clickEvent = () => new window.MouseEvent('click', { clientX: Math.random() });
const purchases = {
  'three items': [3000, ['sword', 'shield', 'bow'], 3],
  'three items as plain objects': [3000, ['sword', 'shield', 'bow'].map((name) => ({ item: { name }, tags: [1n] })), 3],
  'one item, in objects of any order': [3000, [{ a: 1, b: 2 }, { b: 2, a: 1 }], 1],
  'later clicks with events': [3000, [clickEvent(), clickEvent()], 1],
  'a double click with a counter': [200, [1, 2], 1],
  'quick clicks with a counter, for longer than a second': [700, [1, 2, 3], 2],
};

for (const [name, [pause, items, want]] of Object.entries(purchases)) {
  test(`${name}: want ${want} paid, and each other call resumed`, async (t) => {
    t.mock.timers.enable({ apis: ['Date'] });
    const sold = new EventEmitter();
    const page = await open(useShop(sold));
    const fresh = [];
    for (const item of items) {
      const [sent] = await act(() => {
        page.click({ item });
        return once(sold, 'paid');
      });
      fresh.push(...(sent.resumed ? [] : [sent.id]));
      t.mock.timers.tick(pause);
    }
    assert.deepEqual([fresh.length, fresh], [want, page.paid()]);
  });
}
