// Keeps the open payments of a wallet within its confirmed funds and its session's limit.
import { everything, listedSessions, outlastLag, readSession } from '@phantom-paradox/client/internal';
import type { Session } from '@phantom-paradox/client/internal';
import type { Action, IntentId, Key, Share } from '@phantom-paradox/core';

import { provenBy } from './link.js';
import type { Link } from './link.js';
import { PaymentError } from './wire.js';

/** What a payment takes from a wallet. */
export interface Charge {
  readonly from: Key;
  readonly signer: Key;
  readonly to: Key;
  readonly shares?: readonly Share[] | undefined;
  readonly mint: Key;
  /** Amount, shares and fee, in base units. */
  readonly cost: bigint;
  /** The nonce and the id, which a payer adds once it has them. */
  nonce?: bigint;
  id?: IntentId;
}

interface Hold {
  readonly charge: Charge;
  readonly released: Promise<void>;
  readonly release: () => void;
}

/** What a node reports of a wallet's mint, in base units. */
interface Reading {
  readonly funds: bigint | undefined;
  /** The wallet has an entry, and is not closing it. */
  readonly isPayable: boolean;
  readonly session: Session | undefined;
}

// How many charges may wait at once for a session that the node lacks. Each costs five requests, and a stranger can send any number.
const mostLagging = 8;

/** Returns the refusal of a payment that exceeds what its session has left. */
function exhausted({ standing, expires }: Session, cost: bigint, rest: bigint): PaymentError {
  const detail = `the payment takes ${cost} base units, and the session has ${rest} left`;
  const renews = standing?.renews ?? Infinity;
  const renewal = renews < expires ? `; it renews at ${new Date(renews * 1000).toISOString().replace('.000', '')}` : '';
  return new PaymentError(standing === undefined ? 'session_volume' : 'over_budget', detail + renewal);
}

/** Funds reserves payments. It believes one node, because a wrong answer costs only a refusal or a run of the handler. */
export class Funds {
  private readonly holds = new Set<Hold>();
  /** For each request to a node, the holds that were open at some time since it began. Its answer may lack their payments. */
  private readonly readers = new Set<Set<Hold>>();
  /** The reviews that are under way, by wallet. */
  private readonly reviews = new Map<Key, Promise<void>>();
  private lagging = 0;

  constructor(
    private readonly link: Link,
    /** What a session must allow. */
    private readonly actions: readonly Action[],
    /** Called at each poll while open payments keep a charge back. */
    private readonly makeRoom?: (charge: Charge) => Promise<void>,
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
        reading = await this.readFor(charge);
      } finally {
        this.readers.delete(seen);
      }

      const all = [...seen].filter((h) => h.charge.from === charge.from);
      const rival = all.filter((h) => this.holds.has(h)).map((h) => h.charge)
        .find((c) => c.id !== undefined && c.signer === charge.signer && c.nonce === charge.nonce);
      if (rival !== undefined) {
        throw new PaymentError(rival.id === charge.id ? 'duplicate_payment' : 'equivocation', `an open payment has the nonce ${charge.nonce}`);
      }

      const open = all.filter((h) => h.charge.mint === charge.mint);
      const shortage = this.shortage(charge, reading, open);
      if (shortage === undefined) {
        return this.hold(charge, lifetime);
      }
      if (clock.now() >= end || this.shortage(charge, reading, []) !== undefined) {
        throw shortage;
      }
      await this.awaitRelease(charge, open, end);
    }
  }

  /** Reads a wallet's entry of a mint, and the session of a key. */
  read(wallet: Key, mint: Key, signer: Key = wallet): Promise<Reading> {
    return this.link.nodes.ask({ path: `/api/wallets/${wallet}?limit=1` }, (a) => {
      const entry = a.objects('entries').find((e) => e.text('mint') === mint);
      const session = listedSessions(a).find((s) => s.text('key') === signer && s.text('mint') === mint);
      const funds = entry?.amount(entry.has('confirmed') ? 'confirmed' : 'spendable');

      // The fee owner's entries have the number 0, and are never closed.
      const isClosing = entry?.raw('requested') === `${everything}` && entry.raw('number') !== 0;
      return { funds, isPayable: entry !== undefined && !isClosing, session: session && readSession(session) };
    });
  }

  /** Reports whether a node says that a key has no session left. */
  async isRevoked(key: Omit<Charge, 'cost'>): Promise<boolean> {
    const charge = { ...key, cost: 0n };
    return key.signer !== key.from && this.shortage(charge, await this.readFor(charge), [])?.code === 'unknown_session';
  }

  /** Reads what a charge needs. Another node may have confirmed its session a moment ago, so one that is missing is waited for. */
  private async readFor({ from, mint, signer }: Charge): Promise<Reading> {
    const read = (): Promise<Reading> => this.read(from, mint, signer);
    const lacks = ({ funds, session }: Reading): boolean => signer !== from && funds !== undefined && session === undefined;
    const first = await read();
    if (!lacks(first) || this.lagging >= mostLagging) {
      return first;
    }

    this.lagging++;
    return outlastLag(this.link.settings, first, lacks, read).finally(() => this.lagging--);
  }

  /** Waits until one of the holds is released, or until `end`, in milliseconds. */
  private async awaitRelease(charge: Charge, open: readonly Hold[], end: number): Promise<void> {
    const { clock, pollInterval } = this.link.settings;
    const released = Promise.race(open.map((h) => h.released));
    const stuck = (): boolean => clock.now() < end && open.every((h) => this.holds.has(h));
    while (stuck()) {
      await Promise.race([released, clock.sleep(pollInterval)]);
      if (stuck()) {
        await Promise.race([released, this.review(charge.from)]);
      }
      if (stuck()) {
        await this.makeRoom?.(charge);
      }
    }
  }

  /** Releases the holds of a wallet that the network has decided. Their calls may be slow, or may never report their end. */
  private review(from: Key): Promise<void> {
    const holds = [...this.holds].filter((h) => h.charge.from === from);
    const ofKey = async (signer: Key): Promise<void> => {
      const { isTaken } = await this.link.nonces(from, signer);
      for (const { charge: { id, nonce }, release } of holds.filter((h) => h.charge.signer === signer)) {
        if (id !== undefined && nonce !== undefined && isTaken(nonce)) {
          const status = await this.link.status(id, AbortSignal.timeout(Math.ceil(this.link.proofWait * 1000)));
          if (status.state !== 'pending' || provenBy(status) !== undefined) {
            release();
          }
        }
      }
    };

    const review = this.reviews.get(from) ?? Promise.all([...new Set(holds.map((h) => h.charge.signer))].map(ofKey))
      .then(() => undefined, (error: unknown) => this.link.notice(error))
      .finally(() => this.reviews.delete(from));
    this.reviews.set(from, review);
    return review;
  }

  private shortage({ from, signer, to, shares = [], cost }: Charge, { funds, session }: Reading, open: readonly Hold[]): PaymentError | undefined {
    const sum = (holds: readonly Hold[]): bigint => holds.reduce((total, h) => total + h.charge.cost, 0n);
    if (funds === undefined) {
      return new PaymentError('no_entry', `${from} has no entry for this mint; deposit first`);
    }

    if (signer !== from) {
      const prompt = this.link.settings.file.params.prompt_sessions !== undefined;
      if (session === undefined) {
        return new PaymentError('unknown_session', `${signer} has no ${prompt ? 'confirmed' : 'settled'} session of ${from} for this mint`);
      }
      // The revoke of a confirmed session stays pending until the next height, and stops the key meanwhile.
      if (session.revoke === 'confirmed' || (prompt && session.revoke === 'pending')) {
        return new PaymentError('unknown_session', `${from} has revoked ${signer}`);
      }
      if (!this.actions.every((action) => session.actions.includes(action))) {
        return new PaymentError('action_not_allowed', `the session must allow ${this.actions.join(' and ')}`);
      }
      const allowed = session.standing?.payees ?? [];
      const missing = [to, ...shares.map((share) => share.to)].find((payee) => !allowed.includes(payee));
      if (allowed.length > 0 && missing !== undefined) {
        return new PaymentError('action_not_allowed', `${missing} is not among the payees of the key's budget`);
      }
      if (session.expires <= this.link.settings.clock.now() / 1000 + this.link.window) {
        return new PaymentError('session_expired', 'the session ends within the window; open another one');
      }
      const rest = session.maxVolume - session.used - sum(open.filter((h) => h.charge.signer === signer));
      if (cost > rest) {
        return exhausted(session, cost, rest > 0n ? rest : 0n);
      }
    }

    const free = funds - sum(open);
    return cost > free ? new PaymentError('insufficient_funds', `the payment takes ${cost} base units, and ${from} has ${free} free`) : undefined;
  }

  private hold(charge: Charge, lifetime: number): () => void {
    let wake!: () => void;
    const release = (): void => {
      clearTimeout(timer);
      this.holds.delete(hold);
      wake();
    };
    const hold: Hold = { charge, release, released: new Promise((resolve) => (wake = resolve)) };
    [this.holds, ...this.readers].forEach((holds) => holds.add(hold));

    const timer = setTimeout(release, lifetime * 1000).unref();
    return release;
  }
}
