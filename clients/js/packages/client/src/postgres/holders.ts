// Which nonce a worker takes, and which rows it sends for others. Time never decides whether something is paid.
import { margin, nonceWindow } from '../nonces.js';

/** What other workers may do with a wish (docs/spec/postgres.md). */
export type State = 'signed' | 'open' | 'taken' | 'refused' | 'lent';

/** A row that holds a nonce which the nodes offer. */
export interface Holder {
  readonly nonce: string;
  readonly state: State;
  readonly expires: number;
  /** The seconds since it claimed the nonce, and since it was written, by the database's clock. */
  readonly age: number;
  readonly idle: number;
}

// The seconds for which a wish is left to its own call, and the same once its key is running out of nonces.
const grace = 10;
const shortGrace = 1;
// How far a key gets ahead of a row before the short grace applies, and before the row yields its nonce.
const hurryLead = nonceWindow / 2n;
const maxLead = (3n * nonceWindow) / 4n;
// How far above the lowest free nonce a worker draws its own. An older gap is filled first.
const maxSkip = 128n;

/** Holders has the rows that hold the free nonces of a key. */
export class Holders<H extends Holder> {
  readonly byNonce: ReadonlyMap<bigint, H>;

  constructor(rows: readonly H[], private readonly now: bigint) {
    this.byNonce = new Map(rows.map((row) => [BigInt(row.nonce), row]));
  }

  /** Returns the lowest nonce without a holder after `skip` others, unless an unused one is about to stop the key. */
  choose(free: readonly bigint[], skip: number): bigint | undefined {
    const unheld = free.filter((nonce) => !this.byNonce.has(nonce));
    const gap = free.find((nonce) => this.byNonce.has(nonce) && this.canYield(this.byNonce.get(nonce)!));
    if (gap !== undefined && leads(unheld[0], gap, maxLead)) {
      return gap;
    }
    return leads(unheld[skip], unheld[0] ?? 0n, maxSkip) ? unheld[0] : unheld[skip];
  }

  /** Returns the rows whose calls seem to have died before a node had them. */
  abandoned(free: readonly bigint[]): H[] {
    const next = free.find((nonce) => !this.byNonce.has(nonce));
    return [...this.byNonce.values()].filter(({ nonce, state, expires, idle }) => {
      const wait = leads(next, BigInt(nonce), hurryLead) ? shortGrace : grace;
      return state === 'open' && expires > this.now && idle >= wait;
    });
  }

  private canYield({ state, expires, age }: Holder): boolean {
    if (state === 'lent') {
      return expires < this.now - margin; // Its payer's cancel would end the wish that has got its nonce.
    }
    return state === 'refused' || age >= grace;
  }
}

/** Reports whether a key's next nonce is more than `lead` above another, or there is none. */
const leads = (next: bigint | undefined, nonce: bigint, lead: bigint): boolean =>
  next === undefined || next > nonce + lead;
