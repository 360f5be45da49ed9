// The page's outbox in the browser's storage. Each payment, offer and purchase leaves a record, so the oldest must go in the end.
import { createWebStore } from "./paradox.js";

/** @import { OutboxRecord, OutboxStore } from "./paradox.js" */

/** How many characters the storage holds before records go: about a thousand payments, and half of Safari's quota. */
const maxSize = 1_250_000;
/** How many characters of finished records stay, whatever else fills the storage. */
const minKept = 250_000;
/** How long a record stays at least after its expiry, in seconds. A height that is under way may still hold it. */
const minAge = 3600;

/** @param {Storage} storage */
function sizeOf(storage) {
  const names = Array.from({ length: storage.length }, (_, k) => storage.key(k) ?? "");
  return names.reduce((sum, name) => sum + name.length + (storage.getItem(name)?.length ?? 0), 0);
}

/** @param {OutboxRecord} record */
const expiryOf = ({ text }) => Number(/^expires: (\d+)/m.exec(text)?.[1]);

/** @param {OutboxRecord} record */
const isRefund = ({ reference }) => reference.startsWith("refund ");

/**
 * Reports whether a record has a signature, which may have gone out.
 * @param {OutboxRecord} record
 */
export const isSigned = (record) => (record.sig ?? record.earlier) !== undefined;

/**
 * Reports whether a record is signed, and the nodes have neither taken nor refused it.
 * @param {OutboxRecord} record
 */
export const isOpen = (record) => isSigned(record) && !record.known && !record.failed;

/**
 * Reports whether a record is an expired reference that is not open. Lots, bids and the notes on offers are known and
 * have no signature, and they stay.
 * @param {OutboxRecord} record
 */
function isFinished(record) {
  const isOver = isSigned(record) ? !isOpen(record) : !record.known;
  return record.named && isOver && expiryOf(record) + minAge < Date.now() / 1000;
}

/**
 * Reads an open payment of release 0.10.0's form as one without a reference, so that the client refuses an equal one.
 * That page stored it as named, under its generated reference, once the person had pressed the button again.
 * That press may have been refused, so `retryUntil` marks it as a failed repeat, which no restart sends.
 * @param {OutboxRecord} record
 * @returns {OutboxRecord}
 */
function decode(record) {
  const isGenerated = /^[0-9a-f]{32}$/.test(record.reference) && record.text.includes("\nkind: pay\n");
  if (!isGenerated || !isOpen(record)) return record;

  return { ...(record.named && { retryUntil: 0 }), ...record, named: false, cited: true };
}

/**
 * Deletes finished records that have so many characters together, the oldest first. Refunds go last, since they guard
 * against a node that hides one.
 * @param {OutboxStore} store
 * @param {number} excess
 */
async function shrink(store, excess) {
  const finished = (await store.list())
    .filter(isFinished)
    .sort((a, b) => Number(isRefund(a)) - Number(isRefund(b)) || expiryOf(a) - expiryOf(b));

  let left = Math.min(excess, JSON.stringify(finished).length - minKept);
  for (const record of finished) {
    if (left <= 0) return;

    const text = JSON.stringify(record);
    if (JSON.stringify(await store.get(record.reference)) !== text) continue; // A call has just renewed it.
    await store.delete(record.reference);
    left -= record.reference.length + text.length;
  }
}

/**
 * Opens the outbox of a network. Several can share a host under different paths, and with it the storage.
 * @param {Storage} storage
 * @param {string} hash
 * @returns {Promise<OutboxStore>}
 */
export async function openStore(storage, hash) {
  const shared = createWebStore(storage);

  /** @type {OutboxStore} */
  const own = {
    ...shared,
    get: (reference) => shared.get(reference).then((record) => record && decode(record)),
    list: async () => (await shared.list()).filter((record) => record.text.includes(hash)).map(decode),
  };
  const trim = async () => {
    const excess = sizeOf(storage) - maxSize;
    if (excess > 0) await shrink(own, excess);
  };

  await trim();
  return { ...own, set: (record) => own.set(record).finally(trim) };
}
