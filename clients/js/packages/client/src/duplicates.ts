// Two devices with one key can make the same payment under one nonce. Only their user knows whether both are owed.
import { PARADOX_ERROR__CLIENT__REFUSED, ParadoxError, shareOf, totalOf } from '@phantom-paradox/core';
import type { Intent, IntentId } from '@phantom-paradox/core';

import type { Inquiry } from './bidstatus.js';
import { Glance } from './glance.js';
import { Search } from './proofs.js';
import type { Finding } from './proofs.js';
import { refusalIn } from './reports.js';

const areEqual = (a: Intent, b: Intent): boolean =>
  a.kind === 'pay' && b.kind === 'pay' && a.to === b.to && a.mint === b.mint && a.amount === b.amount && a.memo === b.memo &&
  totalOf(a) === totalOf(b) && (a.shares ?? []).every(({ to, amount }) => shareOf(b, to) === amount);

/**
 * Returns the id of a payment's twin, if it has one: an equal payment that uses the same nonce and was made by another
 * outbox. `signatures` are the signed versions of the payment, the newest last, and `omitted` has the times of those
 * that the outbox has not kept. `found` is the intent that uses the nonce, if the caller knows it already.
 */
export async function duplicateOf(
  inquiry: Inquiry, signatures: readonly Intent[], omitted?: readonly number[], found?: Finding,
): Promise<IntentId | undefined> {
  const { settings, nodes, signal } = inquiry;
  const own = signatures.at(-1);
  if (own?.kind !== 'pay') {
    return undefined;
  }

  const holder = found ?? await new Search(inquiry, signatures, omitted).holder();
  if (holder === undefined || holder.isOwn || !areEqual(holder.intent, own) || nodes.given.has(holder.status.id)) {
    return undefined;
  }
  const { id } = holder.status;
  return (await new Glance(settings, signal).at((store) => store.referenceOf(id))) === undefined ? id : undefined;
}

/** Returns an error of the same kind that names the twin, and advises a renewal only if the user owes both payments. */
export function withDuplicate(error: ParadoxError, twin: IntentId): Error {
  const advice = `is that of the equal payment ${twin}, which may be this very one from another device; only if you owe both, renew this one`;
  const refusal = refusalIn(error);
  if (refusal !== undefined) {
    return new ParadoxError(PARADOX_ERROR__CLIENT__REFUSED, { ...refusal, field: 'nonce', detail: advice }, { cause: error.cause });
  }

  const [fact] = error.message.split(';');
  return Object.assign(error, { message: `${fact}; its nonce ${advice} (Paradox error ${error.code})` });
}
