// The statements of a read. They can share a connection with a transaction of the program, which any error would abort.
import type { Outcome, Values } from './drivers.js';
import { schemaVersion } from './schema.js';

/**
 * Takes the place of `paradox.enter`, and returns the SQLSTATE that this would raise as its `fault`. Its mark lasts as long as the
 * transaction, so the second statement in one of the program's is not `clear`. The subquery reads the mark before it is set.
 */
export const entryAside: string = `(
  SELECT json_build_object('fault', fault, 'clear', clear) AS found, set_config('paradox.looked', 'on', true) FROM (
    SELECT
      CASE WHEN NOT EXISTS (SELECT FROM paradox.versions WHERE version = ${schemaVersion}) THEN 'PX001'
        WHEN current_setting('transaction_read_only') = 'on' THEN '25006' END AS fault,
      current_setting('paradox.looked', true) IS DISTINCT FROM 'on'
        AND has_table_privilege('paradox.wishes', 'UPDATE') AND has_table_privilege('paradox.signatures', 'INSERT') AS clear
    OFFSET 0) AS before
  OFFSET 0) AS entry`;

// So many statements in a row must be clear before a write. The first one in a transaction can be.
const clearBeforeWrite = 2;

const probe = 'result AS (SELECT $1::text)';

const writes = (queries: string): boolean => /\b(INSERT|UPDATE|DELETE)\b/.test(queries);

type Execute = (queries: string, values: Values) => Promise<Outcome<unknown>>;

/** An Aside reads anywhere, and writes only once it has found its connection outside a transaction. */
export class Aside {
  private clear = 0;
  private isBarred = false;

  /** At `end`, the program no longer waits for the read. */
  constructor(
    private readonly execute: Execute,
    private readonly end: AbortSignal | undefined,
  ) {}

  aside(): this {
    return this;
  }

  async run<Row>(queries: string, ...values: Values): Promise<Row[]> {
    return (await this.runUnconfirmed<Row>(queries, ...values)).rows;
  }

  async runUnconfirmed<Row>(queries: string, ...values: Values): Promise<Outcome<Row>> {
    if (writes(queries)) {
      while (this.clear < clearBeforeWrite && !this.isBarred) {
        await this.look(probe, []);
      }
      if (this.isBarred) {
        throw new Error('a read writes nothing inside a transaction, or without the right to');
      }
    }
    return (await this.look(queries, values)) as Outcome<Row>;
  }

  private async look(queries: string, values: Values): Promise<Outcome<unknown>> {
    const hadEnded = this.end?.aborted;
    const outcome = await this.execute(queries, values);

    // If the program has gone on meanwhile, its BEGIN may be next on the connection.
    this.clear = this.end?.aborted === hadEnded ? this.clear + 1 : 0;
    this.isBarred ||= !outcome.entry?.clear;
    return outcome;
  }
}
