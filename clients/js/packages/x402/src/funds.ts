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

interface Hold extends Charge {
  readonly released: Promise<void>;
}

/** What a node reports of a wallet's mint, in base units. */
interface Reading {
  readonly funds: bigint | undefined;
  readonly session: { readonly rest: bigint; readonly expires: number; readonly actions: readonly string[] } | undefined;
}

/** Funds reserves payments. It believes one node, because a wrong answer costs only a refusal or a run of the handler. */
export class Funds {
  private readonly holds = new Set<Hold>();
  /** For each request to a node, the holds that were open at some time since it began. Its answer may lack their payments. */
  private readonly readers = new Set<Set<Hold>>();

  constructor(
    private readonly link: Link,
    /** What a session must allow. */
    private readonly actions: readonly Action[],
  ) {}

  /**
   * Reserves a charge until the returned function is called, and for at most `lifetime` seconds, or throws a PaymentError. The node may have
   * subtracted an open payment already, so a charge that only the open ones keep back waits for them, for up to `patience` seconds.
   */
  async reserve(charge: Charge, lifetime: number, patience: number): Promise<() => void> {
    const { clock } = this.link.settings;
    const end = clock.now() + patience * 1000;
    for (;;) {
      const seen = new Set(this.holds);
      this.readers.add(seen);
      let reading: Reading;
      try {
        reading = await this.read(charge.from, charge.mint, charge.signer);
      } finally {
        this.readers.delete(seen);
      }

      const all = [...seen].filter((h) => h.from === charge.from);
      const rival = all.find((h) => h.id !== undefined && h.signer === charge.signer && h.nonce === charge.nonce && this.holds.has(h));
      if (rival !== undefined) {
        throw new PaymentError(rival.id === charge.id ? 'duplicate_payment' : 'equivocation', `an open payment has the nonce ${charge.nonce}`);
      }

      const open = all.filter((h) => h.mint === charge.mint);
      const shortage = this.shortage(charge, reading, open);
      if (shortage === undefined) {
        return this.hold(charge, lifetime);
      }
      if (clock.now() >= end || this.shortage(charge, reading, []) !== undefined) {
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
        funds: entry?.amount(entry.has('confirmed') ? 'confirmed' : 'spendable'),
        session: session && {
          rest: session.amount('max_volume') - session.amount(session.has('confirmed_used') ? 'confirmed_used' : 'used'),
          expires: session.number('expires'),
          actions: session.texts('actions'),
        },
      };
    });
  }

  private shortage({ from, signer, cost }: Charge, { funds, session }: Reading, open: readonly Hold[]): PaymentError | undefined {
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
      const rest = session.rest - sum(open.filter((h) => h.signer === signer));
      if (cost > rest) {
        return new PaymentError('session_volume', `the payment takes ${cost} base units, and the session has ${rest} left`);
      }
    }

    const free = funds - sum(open);
    return cost > free ? new PaymentError('insufficient_funds', `the payment takes ${cost} base units, and ${from} has ${free} free`) : undefined;
  }

  private hold(charge: Charge, lifetime: number): () => void {
    let wake!: () => void;
    const hold: Hold = { ...charge, released: new Promise((resolve) => (wake = resolve)) };
    [this.holds, ...this.readers].forEach((holds) => holds.add(hold));

    const release = (): void => {
      clearTimeout(timer);
      this.holds.delete(hold);
      wake();
    };
    const timer = setTimeout(release, lifetime * 1000).unref();
    return release;
  }
}
