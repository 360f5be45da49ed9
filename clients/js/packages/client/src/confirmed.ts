import { PARADOX_ERROR__CLIENT__NODE_LIED, ParadoxError, parseConfirmation, verifyConfirmation } from '@phantom-paradox/core';
import type { Confirmation, IntentId, Slice } from '@phantom-paradox/core';

import type { Settings } from './config.js';
import type { Answer } from './json.js';
import type { IntentStatus } from './status.js';

/** A confirmation that was checked with the network file, and that counted by the client's clock when it was read. */
export interface Confirmed extends Slice {
  readonly confirmation: Confirmation;
}

/** Reads and verifies the confirmation in a status. One whose time has passed is left out. */
export function readConfirmed(settings: Settings, a: Answer, id: IntentId): { confirmed?: Confirmed } {
  if (!a.has('confirmed')) {
    return {};
  }

  let confirmed: Confirmed;
  try {
    const confirmation = parseConfirmation(a.raw('confirmed'));
    if (confirmation.id !== id) {
      throw new Error(`its proof is that of ${confirmation.id}`);
    }
    confirmed = { ...verifyConfirmation(settings.file, confirmation), confirmation };
  } catch (cause) {
    const detail = cause instanceof Error ? cause.message : String(cause);
    throw new ParadoxError(PARADOX_ERROR__CLIENT__NODE_LIED, { node: a.node, claim: `the confirmation of ${id}`, detail }, { cause });
  }
  return settings.clock.now() < Number(confirmed.until) * 1000 ? { confirmed } : {};
}

/**
 * Reports whether a status shows that an earlier confirmation is void. The intent may still settle, or be confirmed again. A node
 * that is only behind voids nothing.
 */
export function voids(status: IntentStatus, earlier: Slice | undefined): boolean {
  if (earlier === undefined) {
    return false;
  }
  if (status.confirmed !== undefined) {
    return status.confirmed.digest !== earlier.digest;
  }
  if ('accepted' in status) {
    return status.accepted.header.height !== earlier.height;
  }
  return status.state === 'dropped' || (status.state === 'pending' && status.why?.code === 'undone');
}
