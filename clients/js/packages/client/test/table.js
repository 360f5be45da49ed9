// A user's own store, with the columns that 0.7.0 has documented.
import { createMemoryStore } from '@phantom-paradox/client';

// The fields of that release's OutboxRecord.
const columns = [
  'reference', 'wish', 'named', 'id', 'text', 'sig', 'form', 'known', 'refused', 'sessionOver', 'stalled', 'foreign',
  'retryUntil', 'earlier', 'link', 'asks', 'offer',
];

/** Returns a store that drops all later fields. */
export function createTableStore (rows = createMemoryStore()) {
  return { ...rows, set: (record) => rows.set(Object.fromEntries(columns.map((name) => [name, record[name]]))) };
}
