// The SQLite database that all copies of a wallet share (docs/spec/agent-wallet.md). Every query has an index that leaves out finished calls.
import { DatabaseSync } from 'node:sqlite';
import type { SQLInputValue, StatementSync } from 'node:sqlite';
import { setTimeout as sleep } from 'node:timers/promises';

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

// How long a statement waits for another copy's transaction, and the pause between tries to open, in milliseconds.
const busyTimeout = 10_000;
const openInterval = 50;

/** Reports whether another connection's lock has caused an error. The low byte of SQLite's code is SQLITE_BUSY then. */
export const isBusy = (error: unknown): boolean => (Object(error).errcode & 0xff) === 5;

/** A Database runs each statement synchronously, so the host's next message finds its effect. */
export class Database {
  private readonly statements = new Map<string, StatementSync>();

  private constructor(private readonly sqlite: DatabaseSync) {}

  static async open(path: string): Promise<Database> {
    const sqlite = new DatabaseSync(path, { timeout: busyTimeout });

    // SQLite does not wait if two copies give a new file its log at the same moment.
    for (let waited = 0; ; waited += openInterval) {
      try {
        sqlite.exec('PRAGMA journal_mode = WAL; PRAGMA synchronous = FULL; PRAGMA secure_delete = ON');
        break;
      } catch (error) {
        if (!isBusy(error) || waited >= busyTimeout) {
          throw new Error(`opening ${path}: ${(error as Error).message}`, { cause: error });
        }
      }
      await sleep(openInterval);
    }

    const database = new Database(sqlite);
    database.transaction(() => {
      const found = database.get<{ user_version: number }>('PRAGMA user_version')!.user_version;
      if (found === 0) {
        sqlite.exec(schema);
      } else if (found !== version) {
        throw new Error(`${path} has the format ${found}, which this wallet does not know; upgrade the wallet`);
      }
    });
    return database;
  }

  get<Row>(sql: string, ...values: SQLInputValue[]): Row | undefined {
    return this.prepare(sql).get(...values) as Row | undefined;
  }

  all<Row>(sql: string, ...values: SQLInputValue[]): Row[] {
    return this.prepare(sql).all(...values) as Row[];
  }

  /** Runs a statement, and reports whether it has changed a row. */
  run(sql: string, ...values: SQLInputValue[]): boolean {
    return this.prepare(sql).run(...values).changes > 0;
  }

  /** Runs `work` while no other copy writes, and stores all of it or nothing. */
  transaction<T>(work: () => T): T {
    this.sqlite.exec('BEGIN IMMEDIATE');
    try {
      const result = work();
      this.sqlite.exec('COMMIT');
      return result;
    } finally {
      if (this.sqlite.isTransaction) {
        this.sqlite.exec('ROLLBACK');
      }
    }
  }

  /** Runs `work` without waiting for the disk. A power failure can undo it, but a kill cannot. */
  unflushed(work: () => void): void {
    this.sqlite.exec('PRAGMA synchronous = NORMAL');
    try {
      work();
    } finally {
      this.sqlite.exec('PRAGMA synchronous = FULL');
    }
  }

  /** Empties the log, which still has the bytes of deleted rows. */
  emptyLog(): void {
    this.sqlite.exec('PRAGMA wal_checkpoint(TRUNCATE)');
  }

  private prepare(sql: string): StatementSync {
    return this.statements.get(sql) ?? this.statements.set(sql, this.sqlite.prepare(sql)).get(sql)!;
  }
}
