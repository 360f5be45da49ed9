// The SQLite database that all copies of a wallet share (docs/spec/agent-wallet.md). Every query has an index that leaves out finished calls.
import { SqliteConnection } from '@phantom-paradox/client/internal';

const version = 1;

// Times are in milliseconds. Amounts are base units as text, because they can exceed SQLite's integers.
const schema = `
  CREATE TABLE calls (
    ticket TEXT PRIMARY KEY,
    digest TEXT NOT NULL,                 -- Equal calls have the same digest.
    tool TEXT NOT NULL,
    time INTEGER NOT NULL,
    expires INTEGER NOT NULL,             -- The call's contents are deleted then.
    runner TEXT,                          -- The copy that is making the purchase.
    waiter TEXT,                          -- The copy whose host is still waiting for the call.
    is_claimed INTEGER NOT NULL DEFAULT 0, -- The agent has the result, or has used the ticket.
    has_ended INTEGER NOT NULL DEFAULT 0, -- No copy runs the purchase again.
    is_booked INTEGER NOT NULL DEFAULT 0  -- Its payment is in payments, or it will never have one.
  ) STRICT;
  CREATE INDEX unclaimed ON calls (digest, time) WHERE NOT is_claimed;
  CREATE INDEX unclaimed_by_time ON calls (time) WHERE NOT is_claimed;
  CREATE INDEX unbooked ON calls (time) WHERE NOT is_booked;
  CREATE INDEX runners ON calls (runner) WHERE runner IS NOT NULL;
  CREATE INDEX waiters ON calls (waiter) WHERE waiter IS NOT NULL;
  CREATE INDEX expiries ON calls (expires);

  CREATE TABLE contents (ticket TEXT PRIMARY KEY, arguments TEXT, ending TEXT) STRICT;

  CREATE TABLE payments (
    ticket TEXT PRIMARY KEY, tool TEXT NOT NULL, time INTEGER NOT NULL, id TEXT NOT NULL, mint TEXT NOT NULL, amount TEXT NOT NULL, fee TEXT NOT NULL
  ) STRICT;
  CREATE INDEX payments_by_time ON payments (time);
  CREATE TABLE totals (mint TEXT PRIMARY KEY, count INTEGER NOT NULL, sum TEXT NOT NULL) STRICT;

  CREATE TABLE imports (stamp TEXT PRIMARY KEY) STRICT;
  PRAGMA user_version = ${version};
`;

/**
 * A Database runs each statement synchronously, so the host's next message finds its effect. Unlike a file store, it
 * can have a write-ahead log, because no other code runs in a wallet's process and could drop the log's lock.
 */
export class Database extends SqliteConnection {
  static open(path: string): Promise<Database> {
    return Database.connect(path, (database) => {
      database.exec('PRAGMA journal_mode = WAL; PRAGMA secure_delete = ON');

      database.transaction(() => {
        const found = database.readVersion();
        if (found === 0) {
          database.exec(schema);
        } else if (found !== version) {
          throw new Error(`${path} has the format ${found}, which this wallet does not know; upgrade the wallet`);
        }
      });
    });
  }

  /** Runs `work` without waiting for the disk. A power failure can undo it, but a kill cannot. */
  unflushed(work: () => void): void {
    this.exec('PRAGMA synchronous = NORMAL');
    try {
      work();
    } finally {
      this.exec('PRAGMA synchronous = FULL');
    }
  }

  /** Empties the log, which still has the bytes of deleted rows. */
  emptyLog(): void {
    this.exec('PRAGMA wal_checkpoint(TRUNCATE)');
  }
}
