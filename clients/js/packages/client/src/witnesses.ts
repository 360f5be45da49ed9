// Where no nonce ties a new signature to the earlier ones, one node's word that those are unpaid is not enough.
import { encodeIntentList } from '@phantom-paradox/core';
import type { SignedIntent } from '@phantom-paradox/core';

import { lagQuestion, lagsAt } from './behind.js';
import type { Inquiry } from './bidstatus.js';
import type { Answer } from './json.js';
import { margin } from './nonces.js';
import { refusalStatuses } from './sender.js';
import { throwIfAborted } from './signals.js';

/** What a node says of some signatures. It abstains if it fails, or is too far behind to know. */
type Testimony = 'unpaid' | 'objects' | 'abstains';

/** The answers to a submission with which a node says that the intent may settle, or may have settled. */
const objections: readonly unknown[] = ['pruned', 'pending', 'accepted', 'settled'];

/** Submits signatures to one node, which must have followed the chain up to a time to call them unpaid. */
async function hear(
  { nodes, signal }: Inquiry, only: string, signatures: readonly SignedIntent[], horizon: bigint,
): Promise<Testimony> {
  // This comes first, since the node can catch up after its answer.
  const lags = await nodes.ask({ ...lagQuestion, only, signal }, lagsAt(horizon)).catch(() => true);

  const question = { path: '/api/intents', body: encodeIntentList(signatures), accept: refusalStatuses, only, signal };
  const read = (a: Answer): unknown[] => a.objects('results').map((r) => r.raw('code') ?? r.raw('state'));
  const words = await nodes.ask(question, read).catch((): unknown[] => []);

  if (words.some((word) => objections.includes(word))) {
    return 'objects';
  }
  return lags || words.length !== signatures.length ? 'abstains' : 'unpaid';
}

/** Returns the nodes that call signatures unpaid, as soon as there are two, and whether another has objected. */
async function poll(
  inquiry: Inquiry, asked: readonly string[], signatures: readonly SignedIntent[],
): Promise<{ witnesses: string[]; isDenied: boolean }> {
  const { expires } = signatures.at(-1)!;
  const recently = (await inquiry.now()) - margin;
  const found = { witnesses: [] as string[], isDenied: false };

  await new Promise((resolve) => {
    const heard = asked.map(async (node) => {
      const testimony = await hear(inquiry, node, signatures, expires < recently ? expires : recently);
      found.isDenied ||= testimony === 'objects';
      if (testimony === 'unpaid' && found.witnesses.push(node) === 2) {
        resolve(undefined);
      }
    });
    void Promise.allSettled(heard).then(resolve);
  });

  throwIfAborted(inquiry.signal);
  return found;
}

/**
 * Returns an error unless two nodes call some signatures unpaid, or one does and no other objects or has been slow
 * since the call `began`. Without signatures, only slow nodes count.
 */
export async function objectionTo(
  inquiry: Inquiry, signatures: readonly SignedIntent[], began: number,
): Promise<Error | undefined> {
  const { nodes, signal } = inquiry;
  const asked = nodes.punctual(began);
  if (signatures.length === 0 || asked.length < 2) {
    return nodes.slowBeside(undefined, began, signal);
  }

  const { witnesses, isDenied } = await poll(inquiry, asked, signatures);
  if (witnesses.length > 1) {
    return undefined;
  }
  return isDenied
    ? new Error('a node says that it may have settled (ask an archive, and forget the reference only if it is not paid)')
    : nodes.slowBeside(witnesses[0], began, signal);
}
