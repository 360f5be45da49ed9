// Keeps the open payments of a wallet within its confirmed funds and its session's limit.
import type { Action, IntentId, Key } from '@phantom-paradox/core';

import type { Link } from './link.js';
import { PaymentError } from './wire.js';

/** What a payment takes from a wallet. */
export interface Charge {
  readonly from: Key;
  readonly signer: Key;
  readonly mint: Key;
  /** Amount and fee, in base units. */
  readonly cost: bigint;
  /** The nonce and the id, if the intent is signed already. */
  readonly nonce?: bigint;
  readonly id?: IntentId;
}

/** Ends a reservation: with the height that has the payment, Infinity if the outcome is unknown, and nothing if it is not paid. */
export type Release = (height?: number) => void;

interface Hold extends Charge {
  readonly released: Promise<void>;
  /** Set once the payment is made. `turn` orders that among the readings of the wallet. */
  paid?: { readonly height: number; readonly turn: number };
}

/** What a node reports of a wallet's mint, in base units. */
interface Reading {
  readonly height: number;
  readonly funds: bigint | undefined;
  readonly session: { readonly rest: bigint; readonly expires: number; readonly actions: readonly string[] } | undefined;
}

/** Funds reserves payments. It believes one node, because a wrong answer costs only a refusal or a run of the handler. */
export class Funds {
  private readonly holds = new Map<Key, Set<Hold>>();
  private turn = 0;

  constructor(
    private readonly link: Link,
    /** What a session must allow. */
    private readonly actions: readonly Action[],
  ) {}

  /**
   * Reserves a charge for at most `lifetime` seconds, or throws a PaymentError. The node may have subtracted an open payment already, so
   * a charge that only the open ones keep back waits for them, for up to `patience` seconds.
   */
  async reserve(charge: Charge, lifetime: number, patience: number): Promise<Release> {
    const { clock } = this.link.settings;
    const end = clock.now() + patience * 1000;
    for (;;) {
      const turn = ++this.turn;
      const reading = await this.read(charge.from, charge.mint, charge.signer);
      const all = [...(this.holds.get(charge.from) ?? [])];
      const rival = all.find((h) => h.signer === charge.signer && h.nonce === charge.nonce && h.id !== undefined && h.paid === undefined);
      if (rival !== undefined) {
        throw new PaymentError(rival.id === charge.id ? 'duplicate_payment' : 'equivocation', `an open payment has the nonce ${charge.nonce}`);
      }

      // A session's use counts only settled heights, whereas the funds count confirmed payments.
      const holds = all.filter((h) => h.mint === charge.mint);
      const open = holds.filter((h) => h.paid === undefined || h.paid.turn > turn);
      const unsettled = holds.filter((h) => h.signer === charge.signer && h.paid !== undefined && h.paid.turn < turn && h.paid.height > reading.height);
      const shortage = this.shortage(charge, reading, open, unsettled);
      if (shortage === undefined) {
        return this.hold(charge, lifetime);
      }
      if (clock.now() >= end || this.shortage(charge, reading, [], unsettled) !== undefined) {
        throw shortage;
      }

      const woken = new AbortController();
      await Promise.race([...open.map((h) => h.released), clock.sleep(end - clock.now(), woken.signal)]).finally(() => woken.abort());
    }
  }

  /** Reads a wallet's entry of a mint, and the session of a key. */
  read(wallet: Key, mint: Key, signer: Key = wallet): Promise<Reading> {
    return this.link.nodes.ask({ path: `/api/wallets/${wallet}?limit=1` }, (a) => {
      const entry = a.objects('entries').find((e) => e.text('mint') === mint);
      const session = a.objects('sessions').find((s) => s.text('key') === signer && s.text('mint') === mint);
      return {
        height: a.number('height'),
        funds: entry?.amount(entry.has('confirmed') ? 'confirmed' : 'spendable'),
        session: session && { rest: session.amount('max_volume') - session.amount('used'), expires: session.number('expires'), actions: session.texts('actions') },
      };
    });
  }

  private shortage({ from, signer, cost }: Charge, { funds, session }: Reading, open: readonly Hold[], unsettled: readonly Hold[]): PaymentError | undefined {
    const sum = (holds: readonly Hold[]): bigint => holds.reduce((total, h) => total + h.cost, 0n);
    if (funds === undefined) {
      return new PaymentError('no_entry', `${from} has no entry for this mint; deposit first`);
    }

    if (signer !== from) {
      if (session === undefined) {
        return new PaymentError('unknown_session', `${signer} has no settled session of ${from} for this mint`);
      }
      if (!this.actions.every((action) => session.actions.includes(action))) {
        return new PaymentError('action_not_allowed', `the session must allow ${this.actions.join(' and ')}`);
      }
      if (session.expires <= this.link.settings.clock.now() / 1000 + this.link.window) {
        return new PaymentError('session_expired', 'the session ends within the window; open another one');
      }
      const rest = session.rest - sum(unsettled) - sum(open.filter((h) => h.signer === signer));
      if (cost > rest) {
        return new PaymentError('session_volume', `the payment takes ${cost} base units, and the session has ${rest} left`);
      }
    }

    const free = funds - sum(open);
    return cost > free ? new PaymentError('insufficient_funds', `the payment takes ${cost} base units, and ${from} has ${free} free`) : undefined;
  }

  private hold(charge: Charge, lifetime: number): Release {
    let wake!: () => void;
    const hold: Hold = { ...charge, released: new Promise((resolve) => (wake = resolve)) };
    const holds = this.holds.get(charge.from) ?? new Set();
    this.holds.set(charge.from, holds.add(hold));

    const forget = (): void => {
      if (holds.delete(hold) && holds.size === 0) {
        this.holds.delete(charge.from);
      }
      wake();
    };
    const timer = setTimeout(forget, lifetime * 1000).unref();
    return (height) => {
      clearTimeout(timer);
      if (height === undefined) {
        return forget();
      }
      hold.paid = { height, turn: ++this.turn };
      setTimeout(forget, (2 * this.link.window + 60) * 1000).unref(); // by then its height is settled
      wake();
    };
  }
}
