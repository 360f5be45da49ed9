import { findMint, formatDecimal } from '@phantom-paradox/core';
import type { Key, Network } from '@phantom-paradox/core';

import type { Answer } from './json.js';

/** The steps of an intent at a node, in order. */
export const steps = ['held', 'proposed', 'decided', 'on_chain', 'final'] as const;

/** The last step that is done. A dropped intent takes no further one. */
export type Step = (typeof steps)[number] | 'dropped';

/** What an intent waits for. */
export type NextStep = 'height' | 'funds' | 'buyer' | 'decision' | 'settlement' | 'finality';

/** How far an intent has come, as a node tells it. It is not proven: only the acceptance of a status is. */
export interface Progress {
  readonly step: Step;
  /** What it waits for; undefined at the end. A newer node may know others. */
  readonly next: NextStep | undefined;
  /** The height that has it, or the next that can take it. */
  readonly height: number | undefined;
  /** When it is dropped if no height has taken it, in unix seconds. */
  readonly expires: number | undefined;
  /** What it needs and what the wallet can spend, in base units, where that is the reason why it waits. */
  readonly funds: { readonly mint: Key; readonly needs: bigint; readonly has: bigint } | undefined;
  /** The chunks of its height's settlement, and how many of them the chain has. */
  readonly chunks: number;
  readonly applied: number;
  /** How many members have it, of those that answered; only where it was asked for. */
  readonly members: { readonly held: number; readonly answered: number } | undefined;
}

const numberOr = (a: Answer, name: string): number | undefined => (a.has(name) ? a.number(name) : undefined);

/** Reads the progress of a status, if it has one. */
export function readProgress(status: Answer): Progress | undefined {
  if (!status.has('progress')) {
    return undefined;
  }
  const a = status.object('progress');
  const funds = a.has('funds') ? a.object('funds') : undefined;
  const members = a.has('members') ? a.object('members') : undefined;
  return {
    step: a.text('step') as Step,
    next: a.has('next') ? (a.text('next') as NextStep) : undefined,
    height: numberOr(a, 'height'),
    expires: numberOr(a, 'expires'),
    funds: funds && { mint: funds.key('mint'), needs: funds.amount('needs'), has: funds.amount('has') },
    chunks: numberOr(a, 'chunks') ?? 0,
    applied: numberOr(a, 'applied') ?? 0,
    members: members && { held: members.number('held'), answered: members.number('answered') },
  };
}

/** Tells with numbers what a pending intent waits for, where the node has told them. */
export function describeWait(progress: Progress | undefined, network?: Network): string | undefined {
  const mint = network && progress?.funds && findMint(network, progress.funds.mint);
  if (mint && progress.funds) {
    const [needs, has] = [progress.funds.needs, progress.funds.has].map((n) => formatDecimal(n, mint.decimals));
    return `The funds are not there yet: it needs ${needs} ${mint.symbol}, and the wallet can spend ${has}. It waits for a payment or a deposit until it expires.`;
  }
  switch (progress?.next) {
    case 'decision':
      return `The committee votes on it in height ${progress.height}.`;
    case 'buyer':
      return 'It is open: it waits for a buyer until it expires.';
    default:
      return undefined;
  }
}
