// A page that sells items of one price with useAction. Each action is still showing its item when the next is bought.
import { once } from 'node:events';
import { setTimeout as sleep } from 'node:timers/promises';

import { Window } from 'happy-dom';

import { connect, play, wishesOf } from './user.mjs';

// A loaded machine only lengthens this time between two purchases, in milliseconds.
const pause = 3000;

const window = new Window();
Object.assign(globalThis, { window, document: window.document });
Object.defineProperty(globalThis, 'navigator', { value: window.navigator });

const { useAction } = await import('@phantom-paradox/react');
const { createElement } = await import('react');
const { createRoot } = await import('react-dom/client');

const mount = (action) => new Promise((resolve) => {
  createRoot(document.createElement('div')).render(createElement(() => resolve(useAction(action).dispatch)));
});

await play(async (call) => {
  const client = connect({ answerTimeout: 180_000 });
  const wishes = wishesOf(call);
  let onPaid;

  const buy = await mount(async (signal) => {
    await client.pay(wishes[0], { signal });
    onPaid();
    await once(signal, 'abort');
  });

  for (const number of wishes.keys()) {
    await new Promise((resolve, reject) => {
      onPaid = resolve;
      buy(call.isWrapped ? { item: number } : `item ${number}`).catch(reject);
    });
    await sleep(pause);
  }
  return {};
});
