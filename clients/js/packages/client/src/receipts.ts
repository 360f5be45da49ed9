// A reference keeps the receipt that the client has verified, because nodes delete old heights.
import { decodeHex, encodeHex, headerDigest } from '@phantom-paradox/core';
import type { Receipt } from '@phantom-paradox/core';

import type { Settings } from './config.js';
import type { Glance } from './glance.js';
import { Answer } from './json.js';
import type { Nodes } from './nodes.js';
import { askNonces, isFree } from './nonces.js';
import type { Outbox, OutboxRecord } from './outbox.js';
import { pages } from './pages.js';
import { attemptsOf, inStage, signedOf } from './records.js';
import { throwIfAborted } from './signals.js';
import { readStatus } from './status.js';
import type { Acceptance, IntentStatus } from './status.js';

// The offsets of the fields of the vault's event `settled`.
const [heightAt, digestAt, epochAt] = [9, 17, 49];

/** Returns a receipt as the API has it, without the changes of members. Those are long, and every node keeps them. */
function receiptJson({ id, proof, certificate: { body, view, signatures }, epochs }: Receipt): object {
  return {
    id,
    ...proof,
    leaf: encodeHex(proof.leaf),
    path: proof.path.map((hash) => encodeHex(hash)),
    header_body: encodeHex(body),
    certificate: { view, signatures },
    epochs_omitted: epochs.length,
  };
}

/** Returns a reference's record with the receipt of a settled status, or nothing if that changes nothing. */
export function withReceipt(record: OutboxRecord, status: IntentStatus): OutboxRecord | undefined {
  const { id, state } = status;
  if (state !== 'settled' || !record.named || status.successor || !attemptsOf(record).some((a) => a.id === id)) {
    return undefined;
  }

  const { height, header: { batch }, receipt } = status.accepted;
  const accepted = { height, batch, proof: receiptJson(receipt) };
  const isKept = record.receipt?.id === id && record.receipt.accepted.batch === batch;
  return isKept ? undefined : { ...inStage(record, 'paid'), receipt: { id, state, accepted, settled: status.settled } };
}

/** Reports whether a status denies that its intent is settled. A node that is only behind does not. */
export const deniesReceipt = (s: IntentStatus): boolean => s.state === 'dropped' || (s.state === 'pending' && s.why?.code === 'undone');

/** Returns a record without its receipt if a status denies that, and two nodes or the only one agree. */
export async function withoutUndone(
  { settings, nodes, signal }: { settings: Settings; nodes: Nodes; signal: AbortSignal | undefined },
  { receipt, ...record }: OutboxRecord,
  statuses: readonly IntentStatus[],
): Promise<OutboxRecord | undefined> {
  if (receipt === undefined || !statuses.some((s) => s.id === receipt.id && deniesReceipt(s))) {
    return undefined;
  }

  const question = { path: `/api/intents/${receipt.id}`, signal, accept: [404] };
  const told = await nodes.askAll(question, (a) => readStatus(settings, nodes, a, receipt.id, signal));
  return told.filter(({ answer }) => deniesReceipt(answer)).length >= Math.min(2, settings.nodes.length) ? record : undefined;
}

/** Replaces the status of an intent that no node knows with its kept receipt, if the node has deleted that height. */
export async function recall(
  settings: Settings, nodes: Nodes, status: IntentStatus, signal?: AbortSignal, glance?: Glance,
): Promise<IntentStatus> {
  if (status.state !== 'unknown' || status.first === undefined) {
    return status;
  }

  const { id, node, missing = [{ first: 1, last: status.first - 1 }] } = status;
  const lacks = (height: number): boolean => missing.some(({ first, last }) => first <= height && height <= last);
  const read = async (store: Outbox): Promise<OutboxRecord | undefined> => {
    const reference = await store.referenceOf(id);
    return reference === undefined ? undefined : store.get(reference);
  };
  const record = await (glance?.at(read) ?? read(settings.store).catch(() => undefined));
  throwIfAborted(signal);

  const attempt = record && attemptsOf(record).find((a) => a.id === id);
  if (attempt === undefined || record?.receipt?.id !== id || !lacks(record.receipt.accepted.height)) {
    return status;
  }

  // A wallet's free nonce shows that the chain has undone the height.
  const intent = signedOf(settings.network, attempt);
  if (!('signer' in intent) && isFree(await askNonces(nodes, intent.from, intent.from, signal, node), intent.nonce)) {
    return status;
  }
  const kept = await readStatus(settings, nodes, new Answer(node, 'the outbox', record.receipt), id, signal).catch(() => status);
  return 'accepted' in kept && (await hasSettled(nodes, kept.accepted, signal)) ? { ...kept, intent } : status;
}

/** Reports whether the vault has settled a receipt's header. No node deletes the vault's events (docs/spec/events.md). */
async function hasSettled(nodes: Nodes, { header, receipt }: Acceptance, signal?: AbortSignal): Promise<boolean> {
  try {
    for await (const page of pages(nodes, '/api/vault/events', new URLSearchParams({ after: `${header.cutNumber}` }), signal)) {
      const settled = page.objects('events').filter((e) => e.raw('kind') === 'settled').map((e) => decodeHex(e.text('event')));
      const event = settled.find(({ buffer }) => new DataView(buffer).getBigUint64(heightAt, true) === header.height);
      if (event !== undefined) {
        return encodeHex(event.subarray(digestAt, epochAt)) === encodeHex(headerDigest(receipt.certificate.body));
      }
    }
  } catch {
    throwIfAborted(signal);
  }

  // A node that has just joined lacks old events. Only a new generation undoes a height.
  return nodes.ask({ path: '/api/status', signal }, (a) => (a.raw('generation') ?? 0) === header.generation);
}
