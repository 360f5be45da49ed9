// Workers can send one reference at once, so none of them knows that every sending was refused for its session.
// Their shared record counts the others (docs/spec/postgres.md).
import type { OutboxRecord } from './outbox.js';
import { inStage, isSigned } from './records.js';
import type { SharedOutbox } from './shared.js';

/** Returns the count, if it is valid. A record that 0.8.0 has sent has no count, and lacks `sessionOver`. */
function countOf(record: OutboxRecord): number | undefined {
  if (!isSigned(record) || record.sessionOver) {
    return 0;
  }
  return record.sessionOver === false ? record.sendings : undefined;
}

/** Returns the next version of a record with the count of the last, and some more sendings. */
export function counted(next: OutboxRecord, last: OutboxRecord, more: number): OutboxRecord {
  const count = countOf(last);
  return count === undefined ? next : { ...next, sessionOver: false, sendings: count + more };
}

/** Takes a sending that was refused for its session off the count. It returns the record, unless that has no count. */
export function uncount(shared: SharedOutbox, sent: OutboxRecord, signal?: AbortSignal): Promise<OutboxRecord | undefined> {
  return shared.retry(async () => {
    const record = sent.sessionOver === false ? await shared.get(sent.reference) : undefined;
    if (record?.id !== sent.id || !countOf(record)) {
      return undefined;
    }

    const next = counted(record, record, -1);
    return shared.write(next.sendings === 0 ? inStage(next, 'barred') : next);
  }, signal);
}
