// A new price whose cancel goes to a node that takes it for a used nonce.
import assert from 'node:assert/strict';
import { test } from 'node:test';

import { file, mint, named, signerOf } from './fake.js';
import { world } from './ledger.js';

const signer = signerOf('alice');
const tokens = { signer, item: file.mints[1].mint, quantity: 5n, mint: mint.mint, amount: 9n };
const pending = { state: 'pending' };
const stalled = { state: 'pending', pending: { code: 'uncovered', detail: 'so the node says', stalled: true } };

for (const [name, shows] of Object.entries({ pending, stalled })) {
  test(`a repeat outlasts the first cancel, although its own is called ${name}`, async () => {
    const { client, liar, ledger, clock } = world(3);
    const ask = await client.ask(named(tokens));
    const first = await client.changePrice({ signer, ask, amount: 2n });
    const [cancel] = [...ledger.intents].find(([, intent]) => intent.kind === 'cancel');
    ledger.accept(cancel, 3);

    // The first cancel settles when the honest nodes refuse the second one for the tenth time.
    let refusals = 0;
    const admit = ledger.admit.bind(ledger);
    ledger.admit = (intent) => {
      if (intent.kind === 'cancel' && ++refusals === 10) {
        ledger.settle(cancel, 3);
      }
      return intent.kind === 'cancel' ? { code: 'nonce_used' } : admit(intent);
    };

    const swallow = liar.submit.bind(liar);
    liar.submit = (list) => (list[0].kind === 'cancel' ? swallow(list) : ledger.submit(list));
    liar.nonce = (query) => ledger.nonce(query);
    liar.lie = { says: pending, shows };
    clock.time += 5000;

    const again = await client.changePrice({ signer, ask, amount: 2n }, { signal: AbortSignal.timeout(20_000) });
    assert.equal(again.id, first.id);
  });
}

test('an abort during the second opinion is not reported as a refusal', async () => {
  const { client, liar, ledger } = world(3);
  const ask = await client.ask(named(tokens));
  const caller = new AbortController();
  const reason = new Error('the user has left');

  const hanging = (signal) => new Promise((resolve, reject) => signal.addEventListener('abort', () => reject(signal.reason)));
  const handle = ledger.handle.bind(ledger);
  let posts = 0;
  ledger.handle = (path, init) => (init.method === 'POST' && ++posts === 1 ? hanging(init.signal) : handle(path, init));
  ledger.admit = () => ({ code: 'nonce_used' });

  // The user leaves once the client has read that the cancel is stalled.
  const answer = liar.handle.bind(liar);
  liar.lie = { says: pending, shows: stalled };
  liar.handle = (path, init) => {
    if (path.startsWith('/api/intents/') && !path.includes(ask.id)) {
      setTimeout(() => caller.abort(reason), 300);
    }
    return answer(path, init);
  };

  await assert.rejects(client.changePrice({ signer, ask, amount: 2n }, { signal: caller.signal }), reason);
});
