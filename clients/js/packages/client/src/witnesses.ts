// Where no nonce ties a new signature to the earlier ones, one node's word that those are unpaid is not enough.
import { encodeIntentList, intentId } from '@phantom-paradox/core';
import type { SignedIntent } from '@phantom-paradox/core';

import { lagQuestion, lagsAt } from './behind.js';
import type { Inquiry } from './bidstatus.js';
import type { Answer } from './json.js';
import { margin } from './nonces.js';
import { refusalStatuses } from './sender.js';
import { throwIfAborted } from './signals.js';
import type { IntentStatus } from './status.js';

/** What a node says of some signatures. It abstains if it has not answered, or is too far behind to know. */
type Testimony = 'unpaid' | 'objects' | 'abstains';

/** The answers to a submission with which a node says that the intent may settle, or may have settled. */
const objections: readonly unknown[] = ['pruned', 'pending', 'accepted', 'settled'];

/** Reports whether a node says that it has yet to reach the end of a signature's lifetime, or else the last minute. */
async function lags(inquiry: Inquiry, only: string, { expires }: SignedIntent): Promise<boolean> {
  const { nodes, signal } = inquiry;
  const recently = (await inquiry.now()) - margin;
  const horizon = expires < recently ? expires : recently;
  return nodes.ask({ ...lagQuestion, only, signal, retryWait: 0 }, lagsAt(horizon)).catch(() => false);
}

/** Reports whether a node that lacks heights has all in which some signatures can have settled. Only a submission tells. */
async function covers({ nodes, settings, signal }: Inquiry, only: string, signatures: readonly SignedIntent[]): Promise<boolean> {
  const body = encodeIntentList(signatures);
  const question = { path: '/api/intents', body, accept: refusalStatuses, only, signal, retryWait: settings.answerTimeout };
  const read = (a: Answer): boolean =>
    a.objects('results').filter((r) => !objections.includes(r.raw('code') ?? r.raw('state'))).length === signatures.length;
  return nodes.ask(question, read).catch(() => false);
}

/** Returns the testimony of a node, from the statuses that the nodes have given in this call. */
async function hear(inquiry: Inquiry, node: string, signatures: readonly SignedIntent[], heard: readonly IntentStatus[]): Promise<Testimony> {
  const ids = signatures.map((signed) => intentId(inquiry.settings.network, signed));
  const statuses = ids.flatMap((id) => heard.filter((s) => s.node === node && s.id === id).slice(-1));
  const open = statuses.filter((s) => s.state !== 'dropped');

  const isBehind = open.length > 0 && (await lags(inquiry, node, signatures.at(-1)!));
  if (open.some((s) => s.state !== 'unknown' || s.first !== undefined) && !(await covers(inquiry, node, signatures))) {
    return 'objects';
  }
  return isBehind || statuses.length < ids.length ? 'abstains' : 'unpaid';
}

/**
 * Returns an error unless two nodes call some signatures unpaid, or no node objects or has been slow since the call
 * `began`. Without signatures, only slow nodes count.
 */
export async function objectionTo(
  inquiry: Inquiry, signatures: readonly SignedIntent[], heard: readonly IntentStatus[], began: number,
): Promise<Error | undefined> {
  const { nodes, signal } = inquiry;
  const asked = nodes.order();
  if (signatures.length === 0 || asked.length < 2) {
    return nodes.slowBeside(undefined, began, signal);
  }

  const testimonies = await Promise.all(asked.map((node) => hear(inquiry, node, signatures, heard)));
  throwIfAborted(signal);

  // With no witness, the empty address makes every slow node count.
  const [witness = '', second] = asked.filter((_, k) => testimonies[k] === 'unpaid');
  if (second !== undefined) {
    return undefined;
  }
  return testimonies.includes('objects')
    ? new Error('a node says that it may have settled (ask an archive, and forget the reference only if it is not paid)')
    : nodes.slowBeside(witness, began, signal);
}
