// A connection to an SQLite file, for the file store and for the journal of the agent's wallet. It needs Node.js.
import type { DatabaseSync, SQLInputValue, StatementSync } from 'node:sqlite';

import { systemClock } from './clock.js';

// How long a statement waits for the transaction of another process, in milliseconds.
const busyTimeout = 10_000;

// The longest pause between two tries to open a file, in milliseconds.
const longestPause = 50;

/** Reports whether another connection's lock has caused an error. The low byte of SQLite's code is SQLITE_BUSY then. */
export const isBusy = (error: unknown): boolean => (Object(error).errcode & 0xff) === 5;

/** An SqliteConnection runs each statement synchronously. Its errors name the file. */
export class SqliteConnection {
  private readonly db: DatabaseSync;
  private readonly statements = new Map<string, StatementSync>();

  /** Callers use `connect`, which also configures the connection. */
  constructor(readonly path: string) {
    const sqlite = process.getBuiltinModule('node:sqlite'); // Some bundlers cannot import it.
    this.db = this.withPath(() => new sqlite.DatabaseSync(path, { timeout: busyTimeout }));
  }

  /**
   * Opens a file so that each commit survives a power failure, and lets `configure` choose its journal mode. SQLite
   * does not wait for the lock that a change of that mode needs, so this retries for `patience` milliseconds.
   */
  static async connect<C extends SqliteConnection>(
    this: new (path: string) => C,
    path: string,
    configure: (connection: C) => void,
    patience: number = busyTimeout,
  ): Promise<C> {
    for (const deadline = performance.now() + patience; ; await systemClock.sleep(Math.random() * longestPause)) {
      const connection = new this(path);
      try {
        connection.exec('PRAGMA synchronous = FULL; PRAGMA fullfsync = ON');
        configure(connection);
        return connection;
      } catch (error) {
        connection.close(); // Two connections that stayed open would keep each other from changing the mode.
        if (!isBusy(error) || performance.now() >= deadline) {
          throw error;
        }
      }
    }
  }

  get isOpen(): boolean {
    return this.db.isOpen;
  }

  close(): void {
    if (this.db.isOpen) {
      this.db.close();
    }
  }

  /** Returns the version of the file's tables, which is 0 in a new file. */
  readVersion(): number {
    return this.get<{ user_version: number }>('PRAGMA user_version')!.user_version;
  }

  /** Runs statements that have no parameters, and does not cache them. */
  exec(sql: string): void {
    this.withPath(() => this.db.exec(sql));
  }

  get<Row>(sql: string, ...values: SQLInputValue[]): Row | undefined {
    return this.withPath(() => this.prepare(sql).get(...values) as Row | undefined);
  }

  all<Row>(sql: string, ...values: SQLInputValue[]): Row[] {
    return this.withPath(() => this.prepare(sql).all(...values) as Row[]);
  }

  /** Runs a statement, and reports whether it has changed a row. */
  run(sql: string, ...values: SQLInputValue[]): boolean {
    return this.withPath(() => this.prepare(sql).run(...values).changes > 0);
  }

  /** Runs `work` while no other connection writes, and stores all of it or nothing. */
  transaction<T>(work: () => T): T {
    this.run('BEGIN IMMEDIATE');
    try {
      const result = work();
      this.run('COMMIT');
      return result;
    } finally {
      if (this.db.isTransaction) { // On a full disk, SQLite has rolled back already.
        this.run('ROLLBACK');
      }
    }
  }

  private prepare(sql: string): StatementSync {
    return this.statements.get(sql) ?? this.statements.set(sql, this.db.prepare(sql)).get(sql)!;
  }

  private withPath<T>(call: () => T): T {
    try {
      return call();
    } catch (error) {
      (error as Error).message += ` (${this.path})`;
      throw error;
    }
  }
}
