import { PARADOX_ERROR__CLIENT__NODE_LIED, ParadoxError, isAhead, parseConfirmation, verifyConfirmation } from '@phantom-paradox/core';
import type { Confirmation, IntentId, Slice } from '@phantom-paradox/core';

import { detached } from './committees.js';
import type { Settings } from './config.js';
import type { Answer } from './json.js';
import type { Nodes } from './nodes.js';

/** A confirmation that was checked with the network file, and that counted by the client's clock when it was read. */
export interface Confirmed extends Slice {
  readonly confirmation: Confirmation;
}

/** A node's claim that a confirmation has become void. */
export interface Void {
  /** The height and the vault's generation in which the intent was confirmed. */
  readonly height: number;
  readonly generation: number;
  /** `generation` after a forced withdrawal or a rollback; `omitted` if the committee settled the height without the intent. */
  readonly cause: string;
}

/** Reads the void in a status. */
export function readVoid(a: Answer): { void?: Void; voided?: true } {
  if (!a.has('voided')) {
    return {};
  }
  const v = a.object('voided');
  return { void: { height: v.number('height'), generation: v.number('generation'), cause: v.text('cause') }, voided: true };
}

/** Reads and verifies the confirmation in a status. One that does not count now, by its time or its epoch, is left out. */
export async function readConfirmed(settings: Settings, nodes: Nodes, a: Answer, id: IntentId, signal?: AbortSignal): Promise<{ confirmed?: Confirmed }> {
  if (!a.has('confirmed')) {
    return {};
  }

  const committees = await nodes.committees(signal);
  const now = settings.clock.now() / 1000;
  let confirmation: Confirmation | undefined;
  try {
    const value = a.raw('confirmed');
    const { proof, body: slice } = committees.confirmations.verify(value, () => {
      confirmation = committees.complete(value, parseConfirmation);
      const options = { least: settings.least, verify: settings.verify, hash: settings.network.hash, epochVerifier: committees.verifier };
      return { proof: confirmation, body: verifyConfirmation(settings.file, confirmation, options) };
    });
    confirmation = proof;
    if (confirmation.id !== id) {
      throw new Error(`its proof is that of ${confirmation.id}`);
    }

    // The fault may be that of this machine's clock, so the node is not banned.
    if (isAhead(slice, BigInt(Math.floor(now + nodes.clockOffset)))) {
      settings.onNotice({ node: a.node, error: a.wrong(`the confirmation of ${id} is too far ahead of this machine's clock`) });
      return {};
    }
    const counts = committees.admitConfirmation(confirmation.epochs, slice.height) && now < Number(slice.until);
    return counts ? { confirmed: { ...slice, confirmation: detached(confirmation) } } : {};
  } catch (cause) {
    const detail = cause instanceof Error ? cause.message : String(cause);
    if (committees.isOutdated(confirmation)) {
      throw a.wrong(`the confirmation of ${id}: ${detail}`);
    }
    throw new ParadoxError(PARADOX_ERROR__CLIENT__NODE_LIED, { node: a.node, claim: `the confirmation of ${id}`, detail }, { cause });
  }
}
