// A node that enforces standing sessions and a fee by a clock that the test moves.
import { createMemoryStore, createParadoxClient } from '@phantom-paradox/client';
import { intentId, parseNetworkFile, periodAt, totalOf } from '@phantom-paradox/core';

import { fakeClock, file, fileText, json, mint, network, receiptOf } from './fake.js';
import { Ledger } from './ledger.js';

/** @param {unknown} value Returns it as the API has it. */
const plain = (value) => JSON.parse(JSON.stringify(value, (_, v) => (typeof v === 'bigint' ? `${v}` : v)));

/** @param {number} bps Returns the test's network file after an amendment of the fee, whose notice has run out. */
export function fileAt(bps) {
  const notice = bps > file.feeBps ? { notice: 8000 } : {};
  return parseNetworkFile(JSON.stringify({ ...JSON.parse(fileText), amendments: [{ height: 1, time: file.time, fee_bps: bps, ...notice }] }));
}

const pageSize = 4;

/** @param {object} intent */
const priceOf = (intent) => (intent.kind === 'pay' ? totalOf(intent) : intent.amount ?? 0n);

class StandingLedger extends Ledger {
  /** The sessions of all wallets. */
  sessions = [];
  /** The balance of a wallet that has none in `balances`. */
  funds = 1_000_000_000n;
  balances = new Map();
  leastFee = 0n;
  /** While it is set, submissions get no answer. With `'after'`, the ledger has taken them. */
  outage = undefined;
  /** It has deleted the heights below this one. */
  first = 0;
  isBehind = false;
  /** The times of the heights. */
  times = new Map();

  get now() {
    return Math.floor(this.clock.now() / 1000);
  }

  /** Returns a session with the figures of its current period. */
  renewed(session) {
    if (session.period !== undefined && this.now >= session.renews) {
      Object.assign(session, { used: 0n, renews: periodAt(session.period, session.start, this.now).end });
    }
    return session;
  }

  sessionOf(wallet, key) {
    const session = this.sessions.find((s) => s.wallet === wallet && s.key === key && s.expires > this.now);
    return session && this.renewed(session);
  }

  refusalOf(intent) {
    const { kind, from, signer, to, shares = [], fee = 0n, replaces } = intent;
    const amount = priceOf(intent);
    const session = this.sessionOf(from, signer ?? to);
    if (intent.expires <= this.now) return 'expired';
    if (fee < (amount * this.leastFee) / 10_000n && kind !== 'ask') return 'fee_raised';
    if (kind === 'session' && session?.nonce !== replaces) return session ? 'session_exists' : 'session_expired';
    if (signer === undefined) return undefined;
    if (session === undefined) return 'unknown_session';
    const isListed = (payee) => session.payees?.includes(payee.to) ?? true;
    if (kind === 'pay' && ![intent, ...shares].every(isListed)) return 'action_not_allowed';
    return kind === 'pay' && session.used + amount + fee > session.max_volume ? 'over_budget' : undefined;
  }

  admit(intent) {
    const id = intentId(network, intent);
    const code = this.states.has(id) ? undefined : this.refusalOf(intent);
    return code ? { id, code } : super.admit(intent);
  }

  submit(list) {
    const answer = this.outage === 'before' ? undefined : super.submit(list);
    return this.outage ? Promise.reject(new Error('the answer is lost')) : answer;
  }

  settle(id) {
    const { kind, from, signer, to, fee = 0n, ...intent } = this.intents.get(id);
    const amount = priceOf(this.intents.get(id));
    if (kind === 'pay' && amount + fee > (this.balances.get(from) ?? this.funds)) {
      this.states.set(id, { state: 'pending', pending: { code: 'uncovered', detail: 'no funds' } });
      return;
    }

    const height = ++this.height;
    this.times.set(height, this.now);
    super.settle(id, height);
    this.states.get(id).accepted.proof = receiptOf(id, height, undefined, this.now);
    const old = this.sessionOf(from, signer ?? to);
    if (kind === 'pay' && signer !== undefined) old.used += amount + fee;
    if (kind === 'session' || kind === 'revoke') this.sessions = this.sessions.filter((s) => s.wallet !== from || s.key !== to);
    if (kind === 'session') {
      const { ends, period, payees, nonce, maxVolume, created, expires } = intent;
      const terms = ends && { nonce, period, payees, start: old?.start ?? Number(created), renews: old?.renews ?? (period && 0) };
      const actions = [...new Set([...intent.actions, ...(ends ? ['cancel'] : [])])].sort();
      this.sessions.push({ wallet: from, key: to, mint: intent.mint, max_volume: maxVolume, used: old?.used ?? 0n, expires: Number(ends ?? expires), actions, ...terms });
    }
  }

  handle(path, init) {
    const [, key, query] = /wallets\/(\w+)\/history\?(.*)/.exec(path) ?? [];
    if (key === undefined || query.includes('direction=in')) return super.handle(path, init);

    this.requests.push(path);
    const headers = this.isBehind ? { 'Paradox-Behind': 'true' } : {};
    return json(plain(this.history(key, new URLSearchParams(query))), 200, headers);
  }

  /** Returns a page of a history. It is short, so that readers must follow `next`. */
  history(key, query) {
    const [kind, since, after] = [query.get('kind'), Number(query.get('since')), Number(query.get('after'))];
    const rows = [...this.intents]
      .filter(([, i]) => (kind === 'session' ? i.to : i.from) === key && (kind ?? i.kind) === i.kind)
      .filter(([, { shares }]) => shares === undefined || query.has('v')) // A real node hides fewer lists without it.
      .flatMap(([id, { memo, signer, nonce, shares = [] }]) => {
        const { state, accepted } = this.states.get(id);
        const row = { id, memo, signer, nonce, state, height: accepted?.height };
        return [row, ...shares.map(() => ({ ...row, leg: 'share' }))];
      });
    const settled = rows
      .filter(({ state, height }) => state === 'settled' && height >= this.first && this.times.get(height) >= since)
      .sort((a, b) => b.height - a.height);

    return {
      history: settled.slice(after, after + pageSize),
      unsettled: after > 0 ? [] : rows.filter(({ state }) => state === 'pending' || state === 'accepted'),
      ...(settled.length > after + pageSize && { next: `${after + pageSize}` }),
      ...(this.times.get(this.first - 1) >= since && { first: this.first }),
    };
  }

  async wallet(key, hidden) {
    const funds = `${this.balances.get(key) ?? this.funds}`;
    const own = this.sessions.filter((s) => s.wallet === key).map((s) => this.renewed(s));
    const pending = [...this.intents].filter(([id, i]) => i.kind === 'session' && i.from === key && this.states.get(id).state === 'pending');
    return json(plain({
      ...await (await super.wallet(key, hidden)).json(),
      entries: [{ mint: mint.mint, balance: funds, spendable: funds, requested: '0' }],
      sessions: own.filter((s) => !s.nonce),
      standing_sessions: own.filter((s) => s.nonce),
      pending_standing_sessions: pending.map(([id, i]) => ({ id, key: i.to, mint: i.mint, max_volume: i.maxVolume, expires: Number(i.ends), nonce: i.nonce })),
    }));
  }

  /** Returns the settled intents of a kind, the oldest first. */
  settled(kind) {
    return [...this.intents].filter(([id, i]) => i.kind === kind && this.states.get(id).state === 'settled').map(([, i]) => i);
  }
}

/** Returns a ledger, its clock, and a function that makes clients of it. */
export function standingWorld(start = Date.parse('2027-01-01T00:00:00Z')) {
  const clock = fakeClock(start);
  const ledger = new StandingLedger(clock);

  /** @type {typeof globalThis.fetch} */
  const fetch = async (input, init = {}) => {
    const { pathname, search } = new URL(input);
    return ledger.handle(pathname + search, init);
  };
  const device = (store = createMemoryStore(), given = file) =>
    createParadoxClient({ nodes: ['http://node.test'], network: given, fetch, clock, store, onNotice() {} });
  return { clock, ledger, device, client: device() };
}
