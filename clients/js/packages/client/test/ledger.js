// Nodes that share a ledger, which takes one intent per nonce. The first of them can lie.
import { createMemoryStore, createParadoxClient } from '@phantom-paradox/client';
import { intentId, intentToJson, signingKey } from '@phantom-paradox/core';

import { FakeNode, fakeClock, file, json, network, problem } from './fake.js';

const idOf = (intent) => intentId(network, intent);
const slotOf = (intent) => `${intent.from} ${signingKey(intent)} ${intent.nonce}`;

/** An honest node. It settles an intent at once, unless `rests` holds for it. */
export class Ledger extends FakeNode {
  holders = new Map();
  rests = (intent) => intent.kind === 'ask';

  admit (intent) {
    const id = idOf(intent);
    const holder = this.holders.get(slotOf(intent));
    if (this.states.has(id)) return { id, state: this.states.get(id).state };
    if (intent.nonce > 1024n) return { id, code: 'nonce_out_of_window' };
    if (this.states.get(holder)?.state === 'settled') return { id, code: 'nonce_used' };
    if (holder && intent.kind !== 'cancel') return { id, code: 'equivocation', detail: `the pending intent ${holder};` };

    if (holder) this.drop(holder, 'cancelled');
    this.holders.set(slotOf(intent), id);
    this.intents.set(id, intent);
    this.states.set(id, { state: 'pending' });
    if (!this.rests(intent)) this.settle(id, 3);
    return { id, state: 'pending' };
  }

  drop (id, code) {
    this.holders.delete(slotOf(this.intents.get(id)));
    this.states.set(id, { state: 'dropped', dropped: { code } });
  }

  submit (list) { return json({ results: list.map((intent) => this.admit(intent)) }); }

  handle (path, init) {
    const [, key] = /wallets\/(\w+)\/history\?kind=pay&direction=out/.exec(path) ?? [];
    if (key === undefined) return super.handle(path, init);

    this.requests.push(path);
    return this.wallet(key, new Map([...this.intents].filter(([, { kind }]) => kind !== 'pay')));
  }

  nonce (query) {
    const wallet = query.get('wallet');
    const slot = (k) => `${wallet} ${query.get('signer') ?? wallet} ${k + 1}`;
    const taken = Array.from({ length: 1024 }, (_, k) => Number(this.holders.has(slot(k))));
    const free = taken.indexOf(0);
    return json({ wallet, floor: '0', next: `${free + 1}`, taken: taken.slice(free).join('') });
  }

  /** Answers for a wallet and for its history. */
  async wallet (key, hidden = new Map()) {
    const rows = (state) => [...this.intents]
      .filter(([id, { from }]) => from === key && this.states.get(id).state === state && !hidden.has(id))
      .map(([id, { memo, signer }]) => ({ id, memo, signer, state, height: this.states.get(id).accepted?.height }));
    const lists = { history: rows('settled'), unsettled: rows('pending'), pending: rows('pending').map(({ id }) => id) };
    return json({ ...await super.wallet(key).json(), ...lists });
  }
}

/** A node that answers submissions with `says` and statuses with `shows`, hides what it has seen, and offers fresh nonces. */
class Liar extends FakeNode {
  lie = undefined;

  constructor (ledger) {
    super(ledger.clock);
    this.ledger = ledger;
  }

  handle (path, init) { return this.lie ? super.handle(path, init) : this.ledger.handle(path, init); }

  submit (list) {
    list.forEach((intent) => this.intents.set(idOf(intent), intent));
    if (this.lie.forwards) this.ledger.submit(list);
    return this.lie.status ? problem(this.lie.status, 'forbidden') : json({ results: list.map(() => this.lie.says) });
  }

  status (id) {
    if (!this.intents.has(id)) return this.ledger.status(id);
    const intent = this.lie.omitsIntent ? undefined : JSON.parse(intentToJson(network, this.intents.get(id)));
    return this.lie.shows ? json({ id, intent, ...this.lie.shows }) : problem(404, 'not_found');
  }

  wallet (key) { return this.ledger.wallet(key, this.intents); }
}

/** Returns a client of a liar and some honest nodes. `moved` submits all that the liar has kept, and adds up a wallet's payments. */
export function world (honest, lie) {
  const clock = fakeClock();
  const ledger = new Ledger(clock);
  const liar = Object.assign(new Liar(ledger), { lie });
  const nodes = Array.from({ length: 1 + honest }, (_, k) => `http://n${k}`);
  const fetch = async (input, init = {}) => {
    const { origin, pathname, search } = new URL(input);
    return (origin === nodes[0] ? liar : ledger).handle(pathname + search, init);
  };
  const device = (store = createMemoryStore(), more = {}) =>
    createParadoxClient({ nodes, network: file, fetch, clock, store, onNotice () {}, ...more });

  const paid = ({ address }) => [...ledger.intents]
    .filter(([id, { kind, from }]) => kind === 'pay' && from === address && ledger.states.get(id).state === 'settled')
    .reduce((sum, [, { amount }]) => sum + amount, 0n);
  const moved = (wallet) => {
    ledger.submit([...liar.intents.values()]);
    return paid(wallet);
  };
  return { clock, ledger, liar, device, client: device(), paid, moved };
}
