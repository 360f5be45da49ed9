// The wallet's proven payments and their totals. The payer's records decide, and the books copy each payment once, so that no report reads them all.
import type { Key } from '@phantom-paradox/core';

import type { Payer } from '../payer.js';
import type { Purchase } from '../purchases.js';
import type { Database } from './database.js';
import type { Entry } from './journal.js';

/** A purchase that is paid or open. `time` is that of its call. */
export type Line = Omit<Entry, 'digest'> & Pick<Purchase, 'state' | 'mint' | 'amount' | 'fee'> & { readonly id?: string };

/** Books are never deleted. */
export class Books {
  constructor(
    private readonly database: Database,
    private readonly payer: Pick<Payer, 'purchase'>,
  ) {}

  /** Books the calls that are decided, also those of killed copies, and returns the purchases that are still open. */
  async update(): Promise<Line[]> {
    const open: Line[] = [];
    for (const { ticket } of this.database.all<Entry>('SELECT ticket FROM calls WHERE NOT is_booked ORDER BY time')) {
      const line = await this.book(ticket);
      if (line !== undefined) {
        open.push(line);
      }
    }
    return open;
  }

  /** Books a call that is paid, or that has ended unpaid. It returns the line of one that is open. */
  async book(ticket: string): Promise<Line | undefined> {
    const { database } = this;

    // The call is read first. Until it has ended, a purchase that is unpaid can be continued, and paid.
    const call = database.get<Entry & { has_ended: number }>('SELECT ticket, tool, time, has_ended FROM calls WHERE ticket = ?', ticket);
    const purchase = await this.payer.purchase(ticket);
    if (call === undefined || purchase?.state === 'open') {
      return call && { ...purchase!, ...call };
    }

    // If a power failure undoes it, `update` repeats it.
    if (purchase?.state === 'paid' || call.has_ended) {
      database.unflushed(() => database.transaction(() => {
        if (purchase?.state === 'paid') {
          this.addPayment(call, purchase);
        }
        database.run('UPDATE calls SET is_booked = 1 WHERE ticket = ?', ticket);
      }));
    }
    return undefined;
  }

  /** Adds a proven payment within a transaction, unless the books have it. */
  addPayment({ ticket, tool, time }: Omit<Entry, 'digest'>, { id, mint, amount, fee }: Purchase): void {
    if (this.database.run('INSERT INTO payments VALUES (?, ?, ?, ?, ?, ?, ?) ON CONFLICT DO NOTHING', ticket, tool, time, id!, mint, `${amount}`, `${fee}`)) {
      const { count, sum } = this.total(mint);
      this.database.run('REPLACE INTO totals VALUES (?, ?, ?)', mint, count + 1, `${sum + amount + fee}`);
    }
  }

  /** Returns the number of payments in a mint, and their sum with fees, in base units. */
  total(mint: Key): { readonly count: number; readonly sum: bigint } {
    const { count = 0, sum = '0' } = this.database.get<{ count: number; sum: string }>('SELECT count, sum FROM totals WHERE mint = ?', mint) ?? {};
    return { count, sum: BigInt(sum) };
  }

  /** Returns the latest payments, the oldest first. */
  latest(limit: number): Line[] {
    const rows = this.database.all<Omit<Line, 'amount' | 'fee'> & Record<'amount' | 'fee', string>>('SELECT * FROM payments ORDER BY time DESC LIMIT ?', limit);
    return rows.reverse().map((row) => ({ ...row, state: 'paid', amount: BigInt(row.amount), fee: BigInt(row.fee) }));
  }
}
