// The actions with a real client: however its calls end, a reference is paid once.
import assert from 'node:assert/strict';
import { EventEmitter, once } from 'node:events';
import { after, test } from 'node:test';
import { setImmediate as turn } from 'node:timers/promises';

import { createMemoryStore, createParadoxClient } from '@phantom-paradox/client';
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
  const wish = { signer: { address: alice.address, sign }, to: bob.address, mint: mint.symbol, amount: '5', reference: 'order 1' };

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
    test(`${useHook.name}: further clicks during the ${step}, and after the success, pay once`, async () => {
      const page = await open(useHook);
      const got = await page.during(step, () => [page.click(), page.click({ amount: '5.0', clickedAt: 2 })]);
      assert.deepEqual([got.at(-1)], page.paid());
      assert.deepEqual([page.action.status, page.action.data.id], ['success', ...page.paid()]);

      assert.deepEqual([await act(() => page.click())], page.paid());
      await act(() => page.click({ reference: 'order 2' }));
      assert.equal(page.paid().length, 2, 'want another payment for another reference');
    });
  }

  test(`${useHook.name}: a double click after an uncertain call pays once`, async () => {
    const page = await open(useHook);
    await page.during('answer', () => { page.isOffline = true; });
    page.isOffline = false;
    assert.deepEqual([(await page.during('read', page.click)).at(-1)], page.paid());
  });
}

test('a double click on usePay asks the wallet once, and both clicks get the payment', async () => {
  const page = await open(usePay);
  assert.deepEqual(await page.during('prompt', page.click), [...page.paid(), ...page.paid()]);
  assert.equal(page.prompts, 1);
});

test('a click without a reference shows an error, and asks no wallet', async () => {
  const page = await open(usePay);
  await act(() => page.click({ reference: undefined }));
  assert.deepEqual([page.action.error?.context.field, page.prompts, page.paid()], ['reference', 0, []]);
});

const interruptions = {
  'another reference': (page) => page.click({ reference: 'order 2' }),
  'a reset': (page) => page.action.reset(),
  'the end of the component': (page) => page.unmount(),
};

for (const [name, interrupt] of Object.entries(interruptions)) {
  test(`${name} stops a payment that is not signed`, async () => {
    const page = await open(usePay);
    assert.deepEqual(await page.during('prompt', () => interrupt(page)), ['aborted', ...page.paid()]);
  });

  test(`after ${name} has aborted a payment that has left, its reference finds it`, async () => {
    const page = await open(usePay);
    const [outcome] = await page.during('answer', () => interrupt(page));
    const paid = page.paid();
    assert.deepEqual([outcome, await act(() => page.click()), page.paid()], ['aborted', paid[0], paid]);
  });
}
