// An offer keeps the id of its first ask, wherever upkeep moves it (docs/spec/resting.md).
import { intentId } from '@phantom-paradox/core';
import type { AskIntent, Intent, IntentId } from '@phantom-paradox/core';

import type { Settings } from './config.js';
import type { Glance } from './glance.js';
import type { Nodes } from './nodes.js';
import { margin, nonceWindow } from './nonces.js';
import { recall } from './receipts.js';
import { fetchStatus, movingDetail } from './status.js';
import type { IntentStatus, LookOptions } from './status.js';

/** Returns the only ask that upkeep can sign in the place of another. It keeps `created`, so a sale supersedes both. */
export const successorOf = (ask: Intent): Intent => ({ ...ask, nonce: ask.nonce + nonceWindow });

/** Returns the reference under which the store has the moves of an offer. */
export const offerReference = (first: IntentId): string => `paradox offer ${first}`;

/** How an offer is asked for. */
interface OfferOptions extends LookOptions {
  readonly latest?: Intent | undefined;
  /** Set if the call only reads. */
  readonly glance?: Glance;
}

/**
 * Asks the nodes about an intent, and follows its successors. Their ids are computed, so they have the same terms, and their
 * signatures bound the walk. It begins at `latest`, if the caller knows that intent of the offer.
 */
export async function fetchOffer(
  settings: Settings, nodes: Nodes, id: IntentId, signal?: AbortSignal, options: OfferOptions = {},
): Promise<IntentStatus> {
  const { network } = settings;
  const { latest } = options;
  const { successor: announced, ...own } = await fetchStatus(settings, nodes, latest ? intentId(network, latest) : id, signal, options);
  let status = await recall(settings, nodes, own, signal, options.glance);
  let expected = announced;

  for (let ask = status.intent ?? latest; ask?.kind === 'ask' && mayHaveMoved(status); ask = status.intent) {
    const successor = intentId(network, successorOf(ask));
    const next = await fetchStatus(settings, nodes, successor, signal, { ...options, share: undefined });
    if (next.state !== 'unknown') {
      status = next;
      expected = next.successor;
    } else if (expected === successor || (await isPromised(settings, id, ask))) {
      const why = { code: 'deferred', detail: movingDetail } as const;
      return { id, node: status.node, ...(status.intent && { intent: status.intent }), state: 'pending', why, successor };
    } else {
      break;
    }
  }
  return status.id === id ? status : { ...status, id, successor: status.id };
}

const mayHaveMoved = (s: IntentStatus): boolean => s.state === 'unknown' || (s.state === 'dropped' && s.why.code !== 'expired');

/** Reports whether this client has signed the successor of an ask, or is about to, whatever a node says. */
async function isPromised({ store, shared, clock }: Settings, id: IntentId, ask: Intent): Promise<boolean> {
  const offer = shared ? undefined : (await store.get(offerReference(id)))?.offer; // A shared store serves no asks.
  const isOpen = offer !== undefined && offer.ended === undefined && ask.expires + margin >= clock.now() / 1000;
  return isOpen && (offer.move !== undefined || offer.nonces.includes(`${successorOf(ask).nonce}`));
}

// The search for the other ids of an offer ends after so many moves.
const maxMovesApart = 64n;

/** Returns the reference of an ask's new price. For tokens, that is the one which the store has for any id of the offer. */
export async function priceReference({ network, store }: Settings, ask: AskIntent): Promise<string> {
  const referenceOf = (nonce: bigint): string => `new price of ${intentId(network, { ...ask, nonce })}`;
  for (let moves = 0n; ask.quantity !== undefined && moves <= maxMovesApart; moves++) {
    for (const nonce of [ask.nonce - moves * nonceWindow, ask.nonce + moves * nonceWindow]) {
      if (nonce > 0n && (await store.get(referenceOf(nonce))) !== undefined) {
        return referenceOf(nonce);
      }
    }
  }
  return referenceOf(ask.nonce);
}
