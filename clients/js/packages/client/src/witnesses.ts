// Where no nonce ties a new signature to the earlier ones, one node's word that those are unpaid is not enough.
import { encodeIntentList, intentId } from '@phantom-paradox/core';
import type { SignedIntent } from '@phantom-paradox/core';

import { lagQuestion, lagsAt } from './behind.js';
import type { Inquiry } from './bidstatus.js';
import type { Answer } from './json.js';
import { slowError } from './nodes.js';
import { margin } from './nonces.js';
import { refusalStatuses } from './sender.js';
import { throwIfAborted } from './signals.js';
import { readStatus } from './status.js';
import type { IntentStatus } from './status.js';

/**
 * What a node says of some signatures. It abstains if it has not answered, or is too far behind to know. It is unchecked
 * if it calls them unpaid without showing beforehand that it is not behind.
 */
type Testimony = 'unpaid' | 'unchecked' | 'objects' | 'abstains';

/** The answers to a submission with which a node says that the intent may settle, or may have settled. */
const objections: readonly unknown[] = ['pruned', 'pending', 'accepted', 'settled'];

/** Reports whether a node says that it has yet to reach the end of a signature's lifetime, or else the last minute. */
async function lags(inquiry: Inquiry, only: string, { expires }: SignedIntent, retryWait: number): Promise<boolean | undefined> {
  const { nodes, signal } = inquiry;
  const recently = (await inquiry.now()) - margin;
  const horizon = expires < recently ? expires : recently;
  return nodes.ask({ ...lagQuestion, only, signal, retryWait }, lagsAt(horizon)).catch(() => undefined);
}

/** Asks a node again for the statuses that it has given. The result is undefined if it fails. */
function askAgain(
  { nodes, settings, signal }: Inquiry, statuses: readonly IntentStatus[], retryWait: number,
): Promise<IntentStatus[] | undefined> {
  return Promise.all(statuses.map(({ id, node }) => {
    const question = { path: `/api/intents/${id}`, accept: [404], only: node, signal, retryWait };
    return nodes.ask(question, (a) => readStatus(settings, nodes, a, id, signal));
  })).catch(() => undefined);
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
async function hear(
  inquiry: Inquiry, node: string, signatures: readonly SignedIntent[], heard: readonly IntentStatus[], retryWait = 0,
): Promise<Testimony> {
  const ids = signatures.map((signed) => intentId(inquiry.settings.network, signed));
  const statuses = ids.flatMap((id) => heard.filter((s) => s.node === node && s.id === id).slice(-1));
  const open = statuses.filter((s) => s.state !== 'dropped');

  const isBehind = open.length > 0 && (await lags(inquiry, node, signatures.at(-1)!, retryWait));
  const fresh = isBehind === false ? await askAgain(inquiry, open, retryWait) : undefined; // It can have caught up since its answer.

  const isDoubt = (s: IntentStatus): boolean => (s.state === 'unknown' ? s.first !== undefined : s.state !== 'dropped');
  if ((fresh ?? open).some(isDoubt) && !(await covers(inquiry, node, signatures))) {
    return 'objects';
  }
  if (isBehind || statuses.length < ids.length) {
    return 'abstains';
  }
  return fresh === undefined ? 'unchecked' : 'unpaid';
}

/**
 * Returns an error unless two nodes call some signatures unpaid, or no node objects or has been slow since the call
 * `began`. Without signatures, only slow nodes count.
 */
export async function objectionTo(
  inquiry: Inquiry, signatures: readonly SignedIntent[], heard: readonly IntentStatus[], began: number,
): Promise<Error | undefined> {
  const { nodes, settings, signal } = inquiry;
  if (signatures.length === 0) {
    return nodes.slowBeside(undefined, began, signal);
  }

  const asked = nodes.order();
  let testimonies = await Promise.all(asked.map((node) => hear(inquiry, node, signatures, heard)));
  const saying = (...words: Testimony[]): string[] => asked.filter((_, k) => words.includes(testimonies[k]!));

  if (saying('unpaid').length < 2) { // Only then are rate limits waited for.
    testimonies = await Promise.all(testimonies.map(async (word, k) =>
      (word === 'unchecked' ? hear(inquiry, asked[k]!, signatures, heard, settings.answerTimeout) : word)));
  }
  throwIfAborted(signal);

  if (saying('unpaid').length > 1) {
    return undefined;
  }
  if (testimonies.includes('objects')) {
    return new Error('a node says that it may have settled (ask an archive, and forget the reference only if it is not paid)');
  }
  return testimonies.includes('unchecked') && !testimonies.includes('unpaid')
    ? slowError(saying('unchecked'))
    : nodes.slowBeside(saying('unpaid', 'unchecked'), began, signal);
}
