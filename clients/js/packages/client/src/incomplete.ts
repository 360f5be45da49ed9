import { PARADOX_ERROR__CLIENT__HISTORY_INCOMPLETE, ParadoxError } from '@phantom-paradox/core';

import type { Answer } from './json.js';

/** What a node that lacks heights adds to an answer. */
export interface Incomplete {
  /** The node keeps all heights from this one on. */
  readonly first?: number;
  /** The ranges of heights that it lacks. */
  readonly missing?: readonly { readonly first: number; readonly last: number }[];
  /** Up to 8 HTTP APIs that may have the others. They are the node's claim, and the client does not ask them. */
  readonly archives?: readonly string[];
}

/** Reads what an answer says of missing heights; nothing if the node has all that matter. */
export function readIncomplete(a: Answer): Incomplete {
  const archives = a.texts('archives').filter((url) => /^https?:\/\/[!-~]+$/.test(url)).slice(0, 8);
  const missing = a.objects('missing').map((gap) => ({ first: gap.number('first'), last: gap.number('last') }));
  return { ...(a.has('first') && { first: a.number('first') }), ...(missing.length > 0 && { missing }), ...(archives.length > 0 && { archives }) };
}

/** The error for an answer that missing heights may change. `doubt` says what they may have. */
export function incompleteError(node: string, { first = 0, archives = [] }: Incomplete, doubt: string): Error {
  const where = archives.length > 0 ? ` Peers that claim to be archives (unverified): ${archives.slice(0, 3).join(' ')}` : '';
  return new ParadoxError(PARADOX_ERROR__CLIENT__HISTORY_INCOMPLETE, { node, first, archives, detail: doubt + where });
}
