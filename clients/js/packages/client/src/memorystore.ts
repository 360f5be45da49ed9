import { TagIndex, tagsOf, withFind } from './lookup.js';
import type { OutboxRecord, OutboxStore } from './outbox.js';

/** A store that forgets at the end of the process. */
export function createMemoryStore(): OutboxStore {
  const records = new Map<string, OutboxRecord>();
  const index = new TagIndex();

  return {
    get: async (reference) => records.get(reference),
    set: async (record) => {
      index.retag(record.reference, tagsOf(record));
      records.set(record.reference, record);
    },
    delete: async (reference) => {
      index.retag(reference, []);
      records.delete(reference);
    },
    list: withFind(async () => [...records.values()], async (tags) => index.find(tags).map((reference) => records.get(reference)!)),
  };
}
