// Runs single statements through the caller's driver, and turns their failures into errors with a remedy.
import { wrong } from '../config.js';
import { unavailableError } from '../unavailable.js';
import { Overtaken } from '../shared.js';
import { Aside, entryAside } from './aside.js';
import { driverOf, insideTransaction } from './drivers.js';
import type { Driver, Outcome, PostgresConnection, Query, Values } from './drivers.js';
import { schemaVersion } from './schema.js';

/** The options of a store in PostgreSQL. */
export interface PostgresOptions {
  /** Stores with different names share the tables and nothing else. It is `default` by default. */
  readonly name?: string;
  /** How long a statement may take, in milliseconds; 30,000 by default. */
  readonly timeout?: number;
}

// A name and a reference must fit into one entry of an index, which has about 2,700 bytes.
const maxTextBytes = 1000;
// How often a statement runs if the database undoes it for a concurrent one.
const maxRuns = 8;
// How many statements of reads can wait for a busy pool. Further reads do without the store.
const maxWaiting = 4096;
// The longest delay that setTimeout takes.
const maxTimeout = 2 ** 31 - 1;

const uniqueViolation = '23505';
const undone = ['40001', '40P01'];

const applySchema = `the database lacks version ${schemaVersion} of the schema paradox; ` +
  'apply the SQL that @phantom-paradox/client/postgres exports as `schema`';
const leaveTransaction = 'the connection is inside a transaction, whose rollback would forget a payment; ' +
  'give the store the pool, and preferably a pool of its own';

// By SQLSTATE.
const remedies = new Map([
  ['3F000', applySchema], ['42P01', applySchema], ['42883', applySchema],
  ['PX001', `${applySchema}, or upgrade the client if the schema is newer`],
  [insideTransaction, leaveTransaction], ['25P02', leaveTransaction],
  ['25006', 'the connection is read-only; connect to the primary, since a replica can lack a payment'],
  ['42501', 'the role lacks a privilege; grant it USAGE on the schema paradox, and SELECT, INSERT, UPDATE and DELETE ' +
    'on its tables'],
]);

/** Returns a value as a text that PostgreSQL stores unchanged. A driver would make all lone surrogates equal. */
export function checkedText(field: string, value: unknown): string {
  const text = String(value);
  if (text.includes('\0') || /\p{Surrogate}/u.test(text) || new TextEncoder().encode(text).length > maxTextBytes) {
    throw wrong(field, `in PostgreSQL it must be Unicode text of at most ${maxTextBytes} bytes, without NUL`);
  }
  return text;
}

const committed = "result AS (SELECT $1::text WHERE pg_xact_status($2::text::xid8) = 'committed')";

/** A Runner runs the statements of a store. */
export type Runner = Pick<Database, 'run' | 'runUnconfirmed'> & { aside(end?: AbortSignal): Runner };

/** A Database is a store's view of a connection. It opens and closes nothing. */
export class Database {
  readonly name: string;
  private readonly timeout: number;
  private readonly driver: Driver;
  // The statements of asides that the driver has not answered yet.
  private waiting = 0;

  constructor(connection: PostgresConnection, { name = 'default', timeout = 30_000 }: PostgresOptions) {
    if (!(timeout > 0 && timeout <= maxTimeout)) {
      throw wrong('timeout', `${timeout} must be a number of milliseconds from 1 to ${maxTimeout}`);
    }
    this.name = checkedText('name', name);
    this.timeout = timeout;
    this.driver = driverOf(connection);
  }

  /**
   * Runs the queries of a WITH clause, and returns the rows of the one named `result`. `$1` is the store's name.
   * Only texts pass the driver in either direction, so its conversions do not matter.
   */
  async run<Row>(queries: string, ...values: Values): Promise<Row[]> {
    const { rows, transaction } = await this.runUnconfirmed<Row>(queries, ...values);

    // A pool can lend a connection on which the program has left a transaction open.
    const isInDoubt = transaction !== null && rows.length > 0 && !this.driver.seesTransactions;
    if (isInDoubt && (await this.runUnconfirmed(committed, transaction)).rows.length === 0) {
      throw wrong('store', leaveTransaction);
    }
    return rows;
  }

  /** Does what `run` does, without a further query for whether a write is committed. */
  runUnconfirmed<Row>(queries: string, ...values: Values): Promise<Outcome<Row>> {
    return this.execute(this.driver.query, `paradox.enter(${schemaVersion})`, 'NULL', queries, values);
  }

  /** Returns a runner for one read, which leaves a transaction of the program as it is. The program goes on at `end`. */
  aside(end?: AbortSignal): Runner {
    const query: Query = async (text, values) => {
      if (this.waiting === maxWaiting) {
        throw new Error(`${maxWaiting} reads are waiting for it`);
      }
      this.waiting++;
      try {
        return await (this.driver.queryAside ?? this.driver.query)(text, values);
      } finally {
        this.waiting--;
      }
    };
    return new Aside((queries, values) => this.execute(query, entryAside, 'found', queries, values), end);
  }

  /** Runs a statement that begins with an entry, and returns the column `found` of that entry too. */
  private async execute<Row>(query: Query, entry: string, found: string, queries: string, values: Values): Promise<Outcome<Row>> {
    // Proxies such as Hyperdrive cache a read unless it names a function that they know to be volatile.
    const text = `WITH ${queries} SELECT (
      SELECT json_build_object('rows', coalesce(json_agg(result), '[]'),
        'transaction', pg_current_xact_id_if_assigned()::text, 'entry', ${found}, 'uncached', random())
      FROM result)::text FROM ${entry}`;

    for (let runs = 1; ; runs++) {
      try {
        const outcome = JSON.parse(await this.send(query, text, [this.name, ...values])) as Outcome<Row>;
        if (outcome.entry?.fault) {
          throw Object.assign(new Error('the database does not serve this client'), { code: outcome.entry.fault });
        }
        return outcome;
      } catch (error) {
        const { code = '', message } = Object(error) as { code?: string; message?: string };
        if (code === uniqueViolation) {
          throw new Overtaken();
        }
        if (remedies.has(code)) {
          throw Object.assign(wrong('store', remedies.get(code)!), { cause: error });
        }
        if (!undone.includes(code) || runs === maxRuns) {
          throw unavailableError(`the database has failed: ${message || code}`, error);
        }
      }
    }
  }

  /** Returns the only value of a statement's result. */
  private async send(query: Query, text: string, values: Values): Promise<string> {
    let timer: ReturnType<typeof setTimeout> | undefined;
    const answer = query(text, values);
    const late = new Promise<never>((_, reject) => {
      timer = setTimeout(() => reject(new Error(`no answer within ${this.timeout} ms`)), this.timeout);
    });
    const result = await Promise.race([answer, late]).finally(() => clearTimeout(timer));

    const [row] = 'rows' in result ? result.rows : result;
    return Object.values(row as object)[0] as string;
  }
}
