// Nodes over one state. What they say of missing heights follows node/backend/query/retention.go.
import { createMemoryStore, createParadoxClient } from '@phantom-paradox/client';
import { intentId, intentToJson } from '@phantom-paradox/core';

import { FakeNode, batchOf, file, json, network, receiptOf } from '../fake.js';
import { State } from './state.js';

const heightSeconds = 2;

const shown = (intent) => JSON.parse(intentToJson(network, intent));

class Node extends FakeNode {
  /** It lacks the heights before this one. */
  first = 1;
  /** The state at which it has stopped following the network. */
  stale = undefined;
  /** Whether it is of a release that knows when it is behind. */
  marks = false;
  /** How long each answer takes, in milliseconds. */
  delay = 0;
  /** What it loses: the `request` or the `answer` of a submission, or `all`. */
  loses = undefined;
  /** What it says of each submission, which it keeps to itself. */
  lie = undefined;
  kept = new Map();
  vaultEvents = [];

  constructor (world) {
    super(world.clock);
    this.world = world;
  }

  get view () { return this.stale ?? this.world.state; }

  /** Whether it marks its histories, as a node does that provably lacks a settled height. */
  get isBehind () { return this.marks && this.view.having('settled').length < this.world.state.having('settled').length; }

  get gap () { return this.first > 1 && { first: this.first, missing: [{ first: 1, last: this.first - 1 }] }; }

  holds (entry) { return entry !== undefined && (entry.state !== 'settled' || entry.height >= this.first); }

  lacksSince (time) { return this.first > 1 && this.world.state.times[this.first - 1] >= time; }

  async handle (path, init) {
    if (this.delay > 0) await this.clock.sleep(this.delay, init.signal);
    if (this.loses === 'all') throw new TypeError('connection refused');
    this.world.catchUp();
    this.height = this.view.height;
    if (path.startsWith('/api/vault/events')) return json({ events: this.vaultEvents });
    if (path === '/api/status' && this.stale) {
      const status = await (await super.handle(path, init)).json();
      return json({ ...status, chain: { time: Number(this.stale.times.at(-1)) } });
    }
    if (path.includes('/history')) return this.history(path, init);
    if (!path.startsWith('/api/asks')) return super.handle(path, init);

    const asks = this.view.having('pending').filter(({ intent }) => intent.kind === 'ask');
    return json({ asks: asks.map(({ id, intent }) => ({ id, intent: shown(intent) })) });
  }

  async network () {
    return json({ ...await super.network().json(), amendments: this.world.amendments });
  }

  submit (list) {
    this.world.signed.push(...list);
    const results = this.loses === 'request' ? [] : list.map((intent) => this.admit(intent));
    if (this.loses) throw new TypeError('connection reset');
    return json({ results });
  }

  admit (intent) {
    const id = intentId(network, intent);
    const now = this.clock.seconds;
    if (this.lie) {
      this.kept.set(id, intent);
      return this.lie;
    }

    const entry = this.view.entries.get(id);
    if (this.holds(entry)) return { id, state: entry.state };

    const refusal = this.view.admit(intent, now);
    if (this.stale && !refusal) this.world.gossip(intent);
    const mayBeUsed = refusal?.code === 'nonce_used' || (intent.signer && intent.expires <= now);
    if (mayBeUsed && intent.kind !== 'cancel' && this.lacksSince(intent.created)) {
      return { code: 'pruned', detail: 'it may be settled already. Look it up at an archive' };
    }
    return refusal ?? { id, state: 'pending' };
  }

  status (id) {
    if (this.lie?.state && this.kept.has(id)) return json({ id, ...this.lie });
    const entry = this.view.entries.get(id);
    if (!this.holds(entry) || (this.lie && this.kept.has(id))) return json({ code: 'not_found', ...this.gap }, 404);

    const { state, code, height, intent } = entry;
    if (state === 'pending' || state === 'dropped') return json({ id, state, intent: shown(intent), [state]: code && { code } });

    if (entry.proof?.height !== height) entry.proof = receiptOf(id, height, undefined, this.view.times[height]);
    const accepted = { height, batch: batchOf(height), proof: entry.proof };
    return json({ id, state, intent: shown(intent), accepted, settled: { slot: height, transactions: [] } });
  }

  nonce (query) {
    const wallet = query.get('wallet');
    const { floor, holders } = this.view.nonces(wallet, query.get('signer') ?? wallet);
    const taken = Array.from({ length: 1024 }, (_, k) => Number(holders.has(floor + BigInt(k + 1)))).join('');
    const free = taken.indexOf('0');
    return json({ wallet, floor: `${floor}`, next: `${floor + BigInt(free + 1)}`, taken: taken.slice(free) });
  }

  async history (path, init) {
    this.requests.push(path);
    const { pathname, searchParams } = new URL(path, 'http://node');
    const received = this.view.having('settled')
      .filter((entry) => entry.intent.to === pathname.split('/')[3] && this.holds(entry))
      .map(({ id, state, intent: { kind, memo } }) => ({ id, state, kind, memo, direction: 'in' }));
    const lists = { in: () => json({ history: received.reverse(), ...this.gap }), out: () => this.wallet(pathname.split('/')[3], 'pay') };
    const page = await ((searchParams.get('kind') === 'pay' && lists[searchParams.get('direction')]?.()) || super.handle(path, init));
    if (this.isBehind) page.headers.set('Paradox-Behind', 'true');
    return page;
  }

  /** Answers for a wallet and for its history, which has the newest first. `kind` selects intents. */
  async wallet (key, kind) {
    const rows = (...states) => this.view.having(...states)
      .filter((entry) => entry.intent.from === key && (kind ?? entry.intent.kind) === entry.intent.kind && this.holds(entry))
      .map(({ id, state, height, intent: { memo, signer, nonce } }) => ({ id, state, height, memo, signer, nonce: `${nonce}` }));
    const unsettled = rows('pending', 'accepted');
    const lists = { history: rows('settled').sort((a, b) => b.height - a.height), unsettled, pending: unsettled.map(({ id }) => id) };
    return json({ ...await super.wallet(key).json(), ...lists, ...this.gap });
  }
}

/** A World is a network with some nodes, at which one wallet owns every item. */
export class World {
  state = new State();
  /** All that has left a client. */
  signed = [];
  /** What the network has adopted since its clients got their file. */
  amendments = undefined;

  constructor (clock, owner, count = 1) {
    this.clock = clock;
    this.owner = owner;
    this.nodes = Array.from({ length: count }, () => new Node(this));
  }

  fetch = async (input, init = {}) => {
    init.signal?.throwIfAborted();
    const { hostname, pathname, search } = new URL(input);
    const answer = await (this.nodes[hostname.slice(1)] ?? new Node(this)).handle(pathname + search, init);
    return pathname.startsWith('/api/items/') ? json({ owner: this.owner }) : answer;
  };

  /** Returns a client of the nodes. Any other address is that of a sound archive. */
  client (store = createMemoryStore(), { create = createParadoxClient, ...more } = {}) {
    const { clock, fetch } = this;
    const nodes = this.nodes.map((_, k) => `http://n${k}`);
    return create({ nodes, network: file, fetch, clock, store, pollInterval: 1000 * heightSeconds, onNotice () {}, ...more });
  }

  catchUp () {
    if (this.clock.seconds >= this.state.times.at(-1) + heightSeconds) this.state.advance(this.clock.seconds);
  }

  gossip (intent) {
    if (!this.state.entries.has(intentId(network, intent))) this.state.admit(intent, this.clock.seconds);
  }

  /** Lets what is under way settle, and then some seconds pass. */
  async pass (seconds = 0) {
    for (const step of [heightSeconds, heightSeconds, seconds]) {
      await this.clock.sleep(1000 * step);
      this.catchUp();
    }
  }

  prune (nodes = this.nodes) {
    for (const node of nodes) node.first = Math.max(node.first, node.view.height);
  }

  /** Returns how many payments with a memo have settled. */
  paid (memo) {
    return this.state.having('settled').filter(({ intent }) => intent.kind === 'pay' && intent.memo === memo).length;
  }

  /** Returns how many asks with a memo are open. */
  offered (memo) {
    return this.state.having('pending').filter(({ intent }) => intent.kind === 'ask' && intent.memo === memo).length;
  }
}
