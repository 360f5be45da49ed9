// The hooks in React's own renderer, with a client of the test's own.
import assert from 'node:assert/strict';
import { after, test } from 'node:test';

import { Window } from 'happy-dom';

const window = new Window({ url: 'http://page.test' });
Object.assign(globalThis, { window, document: window.document, IS_REACT_ACT_ENVIRONMENT: true });
Object.defineProperty(globalThis, 'navigator', { value: window.navigator, configurable: true }); // Node's is read-only.
after(() => window.happyDOM.close());

const { createElement, act } = await import('react');
const { createRoot } = await import('react-dom/client');
const { ParadoxProvider, useAction, useIntent, useParadoxClient, usePay, useWallet } = await import('@phantom-paradox/react');
const { PARADOX_ERROR__REACT__NO_PROVIDER, isParadoxError } = await import('@phantom-paradox/core');

/** A stream that the test feeds; it ends with its signal. */
function feed () {
  const waiting = [];
  const items = [];
  return {
    push: (item) => { const next = waiting.shift(); if (next) next({ value: item, done: false }); else items.push(item); },
    open: ({ signal }) => ({
      [Symbol.asyncIterator]: () => ({
        next: () => new Promise((resolve) => {
          if (signal.aborted) return resolve({ done: true });
          if (items.length > 0) return resolve({ value: items.shift(), done: false });
          waiting.push(resolve);
          signal.addEventListener('abort', () => resolve({ done: true }));
        }),
      }),
    }),
  };
}

/** Renders a component that shows what a hook gives; `seen` is the newest. */
async function render (client, hook, props = {}) {
  const shown = { seen: undefined };
  const Show = (p) => { shown.seen = hook(p); return null; };
  const root = createRoot(document.createElement('div'));
  const tree = (p) => (client === undefined ? createElement(Show, p) : createElement(ParadoxProvider, { client }, createElement(Show, p)));
  await act(() => root.render(tree(props)));
  return { shown, update: (p) => act(() => root.render(tree(p))), unmount: () => act(() => root.unmount()) };
}

test('a hook without a provider says which', async () => {
  const error = console.error;
  console.error = () => {}; // React tells of the error that the test wants
  try {
    await assert.rejects(render(undefined, () => useWallet('w')), (e) => isParadoxError(e, PARADOX_ERROR__REACT__NO_PROVIDER) && e.context.hook === 'useWallet');
  } finally {
    console.error = error;
  }
});

test('useIntent shows each state, and nothing of another id', async () => {
  const a = feed();
  const b = feed();
  const client = { follow: (id, o) => (id === 'a' ? a : b).open(o) };
  const { shown, update, unmount } = await render(client, ({ id }) => useIntent(id), { id: undefined });
  assert.deepEqual(shown.seen, { data: undefined, error: undefined });
  await update({ id: 'a' });
  await act(async () => a.push({ state: 'pending' }));
  assert.equal(shown.seen.data.state, 'pending');
  await act(async () => a.push({ state: 'settled' }));
  assert.equal(shown.seen.data.state, 'settled');
  await update({ id: 'b' });
  assert.equal(shown.seen.data, undefined);
  await act(async () => a.push({ state: 'dropped' }));
  assert.equal(shown.seen.data, undefined, 'the old id is followed no more');
  await act(async () => b.push({ state: 'accepted' }));
  assert.equal(shown.seen.data.state, 'accepted');
  await unmount();
});

test('useWallet looks again when a height is settled, and keeps what it had on an error', async () => {
  const events = feed();
  let height = 0;
  const client = { wallet: async () => { if (++height === 3) throw new Error('away'); return { height }; }, events: (o) => events.open(o) };
  const { shown, unmount } = await render(client, () => useWallet('w'));
  assert.equal(shown.seen.data.height, 1);
  await act(async () => events.push({ type: 'pool' }));
  assert.equal(shown.seen.data.height, 1);
  await act(async () => events.push({ type: 'settled' }));
  assert.equal(shown.seen.data.height, 2);
  await act(async () => events.push({ type: 'settled' }));
  assert.equal(shown.seen.data.height, 2);
  assert.match(shown.seen.error.message, /away/);
  await act(async () => events.push({ type: 'gap' }));
  assert.equal(shown.seen.data.height, 4, 'it looks on after an error');
  assert.equal(shown.seen.error, undefined);
  await unmount();
});

test('usePay runs, succeeds and fails', async () => {
  const answers = [Promise.withResolvers(), Promise.withResolvers()];
  let calls = 0;
  const client = { pay: () => answers[calls++].promise };
  const { shown, unmount } = await render(client, () => usePay());
  assert.equal(shown.seen.status, 'idle');
  let paid;
  await act(async () => { paid = shown.seen.dispatch({}); });
  assert.equal(shown.seen.status, 'running');
  await act(async () => answers[0].resolve({ id: 'x' }));
  assert.equal(shown.seen.status, 'success');
  assert.equal((await paid).id, 'x');
  await act(async () => { paid = shown.seen.dispatch({}).catch((e) => e.message); });
  await act(async () => answers[1].reject(new Error('refused')));
  assert.equal(shown.seen.status, 'error');
  assert.equal(shown.seen.data.id, 'x', 'the last result stays');
  assert.equal(await paid, 'refused');
  await act(async () => shown.seen.reset());
  assert.deepEqual([shown.seen.status, shown.seen.data], ['idle', undefined]);
  await unmount();
});

test('a second dispatch ends the first, and so does the end of the component', async () => {
  const signals = [];
  const { shown, unmount } = await render({}, () => useAction((signal) => { signals.push(signal); return new Promise((resolve, reject) => signal.addEventListener('abort', () => reject(signal.reason))); }));
  const first = shown.seen.dispatch().catch((e) => e.name);
  let second;
  await act(async () => { second = shown.seen.dispatch().catch((e) => e.name); });
  assert.equal(await first, 'AbortError');
  assert.equal(shown.seen.status, 'running');
  await unmount();
  assert.equal(await second, 'AbortError');
  assert.deepEqual(signals.map((s) => s.aborted), [true, true]);
});

test('useParadoxClient gives the client of the provider', async () => {
  const client = {};
  const { shown, unmount } = await render(client, () => useParadoxClient());
  assert.equal(shown.seen, client);
  await unmount();
});
