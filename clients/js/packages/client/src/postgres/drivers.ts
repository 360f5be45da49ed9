// How a statement reaches the database through each driver.
import { wrong } from '../config.js';
import { Lock } from '../lock.js';

export type Values = (string | null)[];
type Rows = readonly unknown[];
type Result = Rows | { readonly rows: Rows };
export type Query = (text: string, values: Values) => PromiseLike<Result>;

/** The rows of a statement, and the id of its transaction if it has written anything. */
export interface Outcome<Row> {
  readonly rows: Row[];
  readonly transaction: string | null;
  /** What `entryAside` has found. */
  readonly entry: { readonly fault: string | null; readonly clear: boolean } | null;
}

/** A pool or a client of `pg`, the `sql` of `postgres`, or a function that runs a statement and returns its rows. */
export type PostgresConnection = { readonly query: Query } | { readonly unsafe: Query } | Query;

/** A Driver runs statements. If it `seesTransactions`, one that ran inside a transaction fails. */
export interface Driver {
  readonly query: Query;
  readonly seesTransactions: boolean;
  /** Takes the place of `query` for a statement that must not end a transaction which the program has left open. */
  readonly queryAside?: Query;
}

/** The SQLSTATE with which `paradox.enter` refuses a transaction. */
export const insideTransaction = 'PX002';

// How often a read lets the program's statements go first before it does without the store.
const maxYields = 64;

interface PgClient {
  readonly query: Query;
  readonly readyForQuery?: boolean;
  getTransactionStatus(): string;
  on(event: 'error', listener: () => void): void;
  off(event: 'error', listener: () => void): void;
  release(discard: boolean): void;
}

interface PgPool {
  readonly Client: { readonly prototype?: Partial<PgClient> };
  connect(): Promise<PgClient>;
}

interface Sql {
  readonly unsafe: Query;
  readonly options: { readonly scheduler?: unknown; readonly max?: number };
  reserve(): Promise<{ readonly unsafe: Query; release(): void }>;
}

/** Returns the driver of a connection. */
export function driverOf(connection: PostgresConnection): Driver {
  const given = Object(connection) as Partial<PgClient & PgPool & Sql>;
  if (given.getTransactionStatus) {
    const queryAside = inTurns((text, values) => whenIdle(given as PgClient, text, values));
    return { query: (text, values) => onClient(given as PgClient, text, values), seesTransactions: true, queryAside };
  }

  // A pool's `query` that the program has replaced is not bypassed.
  if (given.Client?.prototype?.getTransactionStatus && !Object.hasOwn(given, 'query')) {
    const queryAside: Query = (text, values) => given.query!(text, values);
    return { query: (text, values) => onBorrowed(given as PgPool, text, values), seesTransactions: true, queryAside };
  }

  // Version 4 of `postgres`, which has a scheduler, would pipeline these statements, and PgBouncer then loses answers.
  // Version 3 does not. Its `reserve` hangs with `fetch_types: false`, and ends the process after a lost connection.
  if (given.reserve && given.options?.scheduler !== undefined) {
    // With one connection, a program may begin a transaction on `sql` itself, and a release would close that connection.
    const queryAside = given.options.max === 1 && { queryAside: inTurns((text, values) => given.unsafe!(text, values)) };
    return { query: (text, values) => onReserved(given as Sql, text, values), seesTransactions: false, ...queryAside };
  }

  const method = given.query ?? given.unsafe ?? connection;
  if (typeof method !== 'function') {
    throw wrong('store', 'it needs a pool or a client of pg, the sql of postgres, or a function (text, values)');
  }
  return { query: method.bind(connection), seesTransactions: false };
}

/** Returns a query that runs one statement at a time. */
function inTurns(query: Query): Query {
  const lock = new Lock();
  return (text, values) => lock.run('', async () => query(text, values));
}

/** Runs a statement once no other is under way, since that could be the program's BEGIN. */
async function whenIdle(client: PgClient, text: string, values: Values): Promise<Result> {
  for (let yields = 0; client.readyForQuery === false; yields++) {
    if (yields === maxYields) {
      throw new Error('the connection is busy');
    }
    await client.query('', []); // An empty statement is no part of a transaction.
  }
  return onClient(client, text, values);
}

/** Asks for the status afterwards too, since a transaction can begin while the statement waits for its turn. */
async function onClient(client: PgClient, text: string, values: Values): Promise<Result> {
  const result = client.getTransactionStatus() === 'T' ? undefined : await client.query(text, values);
  if (result === undefined || client.getTransactionStatus() === 'T') {
    throw Object.assign(new Error('a transaction is open'), { code: insideTransaction });
  }
  return result;
}

/** Discards the connection after any error, as the pool's own `query` does. That ends a transaction which was left open. */
async function onBorrowed(pool: PgPool, text: string, values: Values): Promise<Result> {
  const client = await pool.connect();
  const ignore = (): void => undefined; // The statement fails too, and an error without a listener ends the process.
  client.on('error', ignore);

  let result: Result | undefined;
  try {
    result = await onClient(client, text, values);
    return result;
  } finally {
    client.release(result === undefined);
    client.off('error', ignore);
  }
}

async function onReserved(sql: Sql, text: string, values: Values): Promise<Result> {
  const reserved = await sql.reserve();
  try {
    return await reserved.unsafe(text, values);
  } finally {
    reserved.release();
  }
}
