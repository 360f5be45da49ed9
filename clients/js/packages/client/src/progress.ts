import { findMint, formatDecimal } from '@phantom-paradox/core';
import type { Key, Network } from '@phantom-paradox/core';

import type { Answer } from './json.js';
import type { IntentStatus } from './status.js';

/** The steps of an intent at a node, in order. */
const steps = ['held', 'proposed', 'decided', 'on_chain', 'final'] as const;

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

/** Reads the progress of a status; a node of an older version has none. */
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

/** One step of a progress line. */
export interface ProgressStep {
  readonly name: 'signed' | Exclude<Step, 'dropped'>;
  /** For a person, such as `held by 3 of 4 members`. */
  readonly text: string;
  /** `now` is the step that it waits for, `lost` the one that it did not reach. */
  readonly state: 'done' | 'now' | 'open' | 'lost';
}

// Where an intent is by its state alone, at a node that tells no progress.
const stepOfState = { unknown: undefined, pending: 'held', accepted: 'decided', settled: 'final', dropped: 'dropped' } as const;

/** Makes the progress line of an intent: signed, held by n members, in height h, decided, on chain, final. */
export function progressLine(status: IntentStatus): readonly ProgressStep[] {
  const { progress } = status;
  const step = progress?.step ?? stepOfState[status.state];
  const lost = step === 'dropped' || step === undefined;
  const done = lost ? (step === 'dropped' ? 1 : 0) : steps.indexOf(step) + 1;
  const height = 'accepted' in status ? status.accepted.height : progress?.height;
  const texts = {
    held: progress?.members ? `held by ${progress.members.held} of ${progress.members.answered} members` : 'held',
    proposed: status.confirmed ? `confirmed in height ${status.confirmed.height}` : height === undefined ? 'in a height' : `in height ${height}`,
    decided: 'decided',
    on_chain: progress !== undefined && progress.applied > 0 && progress.applied < progress.chunks ? `on chain, ${progress.applied} of ${progress.chunks}` : 'on chain',
    final: 'final',
  };
  const line = steps.map((name, k): ProgressStep => ({ name, text: texts[name], state: k < done ? 'done' : k > done ? 'open' : lost ? 'lost' : 'now' }));
  return [{ name: 'signed', text: 'signed', state: 'done' }, ...line];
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
