// Finds records by tags, so that a payment does not read the references that have ended. A file store keeps the tags on disk.
import { signingKey } from '@phantom-paradox/core';
import type { Intent } from '@phantom-paradox/core';

import type { OutboxRecord, OutboxStore } from './outbox.js';

/** Returns the records that have any of some tags. */
export type Find = (tags: readonly string[]) => Promise<OutboxRecord[]>;

// It is the same in all copies of this package, and its number must change with the tags.
const lookup: unique symbol = Symbol.for('paradox.lookup.2');

type List = OutboxStore['list'] & { readonly [lookup]?: { readonly list: List; readonly find: Find } };

/** Returns a store's `list`, in whose place a client can call `find`. */
export const withFind = (list: List, find: Find): OutboxStore['list'] => Object.assign(list, { [lookup]: { list, find } });

/** Returns the `find` of a `list`. A user's wrapper has none, and so is never bypassed. */
export const findOf = (list: List): Find | undefined => (list[lookup]?.list === list ? list[lookup].find : undefined);

/** The tag of every record but a reference that a node has had or refused. No restart sends those, and no sweep deletes them. */
export const activeTag = 'active';

// Short tags save memory. Two keys that begin alike only cost a read.
const keyPrefix = 8;

/** Returns the tag of the references that have a nonce. */
export const nonceTag = (from: string, signer: string, nonce: bigint | string): string =>
  [from.slice(0, keyPrefix), signer.slice(0, keyPrefix), nonce].join();

export const nonceTagOf = (intent: Intent): string => nonceTag(intent.from, signingKey(intent), intent.nonce);

/** Returns the tags of a record, which may be damaged: its ids, the prefix of a refund's memo, and its nonce or `activeTag`. */
export function tagsOf({ reference, named, known, refused, sig, id, text, earlier }: OutboxRecord): string[] {
  const [from, signer = from, nonce] = [/^from: (\w+)$/m, /^signer: (\w+)$/m, /^nonce: (\d+)$/m].map((line) => line.exec(text)?.[1]);
  const isAnswered = known || (refused && String(reference).trim() !== ''); // A blank reference is none.
  const hasEnded = named && isAnswered && sig && from && signer && nonce;
  const refund = /^refund \w{40}/.exec(reference) ?? [];
  const ids = new Set([id, ...(earlier ?? []).map((attempt) => attempt.id)]);
  return [...ids, ...refund, hasEnded ? nonceTag(from, signer, nonce) : activeTag];
}

/** Returns the records that have any of some tags. */
export function withTags(records: readonly OutboxRecord[], tags: readonly string[]): OutboxRecord[] {
  let wanted: Set<string> | undefined; // Most lookups have a thousand tags, and no record.
  return records.filter((record) => tagsOf(record).some((tag) => (wanted ??= new Set(tags)).has(tag)));
}

/** A TagIndex has the tags of the records of a store in memory. */
export class TagIndex {
  private readonly namesByTag = new Map<string, string[]>();
  private readonly tagsByName = new Map<string, string[]>();

  /** Returns the names that have any of some tags. */
  find(tags: readonly string[]): string[] {
    return [...new Set(tags.flatMap((tag) => this.namesByTag.get(tag) ?? []))];
  }

  /** Replaces the tags of a name. It keeps its position under those that stay. */
  retag(name: string, tags: string[]): void {
    const old = this.tagsByName.get(name) ?? [];
    for (const tag of old.filter((t) => !tags.includes(t))) {
      setOrDelete(this.namesByTag, tag, this.namesByTag.get(tag)!.filter((other) => other !== name));
    }

    for (const tag of tags.filter((t) => !old.includes(t))) {
      const names = this.namesByTag.get(tag);
      names?.push(name);
      this.namesByTag.set(tag, names ?? [name]);
    }
    setOrDelete(this.tagsByName, name, tags);
  }
}

function setOrDelete(lists: Map<string, string[]>, key: string, list: string[]): void {
  if (list.length > 0) {
    lists.set(key, list);
  } else {
    lists.delete(key);
  }
}
