// The rule of docs/spec/wishes.md as a pure function: a wish keeps its nonce until a receipt shows who used it.

/** How far a wish has come. */
export type Stage = 'new' | 'uncertain' | 'refused' | 'stalled' | 'barred' | 'taken' | 'foreign' | 'paid' | 'lost';

/** An end of a signature after which a call may sign again. */
export type End = 'expired' | 'dropped' | 'lost' | 'fee';

/** The ends that a caller can ask to renew. A call renews `fee` whenever its file has another one. */
export const allEnds: readonly End[] = ['expired', 'dropped', 'lost'];

/** All that the rule knows of a wish. */
export interface Fate {
  readonly stage: Stage;
  /** Whether it withdraws a given nonce. */
  readonly cancel?: boolean;
  readonly renews: readonly End[];
}

interface Repeat {
  readonly call: 'repeat';
  readonly renews: readonly End[];
}

interface OtherKey {
  readonly call: 'other_key';
  readonly told: 'dropped' | 'unknown' | 'live';
}

/** What a node says, without a proof. */
export interface Hint {
  readonly hint:
    | 'unsent' | 'silence' | 'held' | 'settled' | 'session_over' | 'expired' | 'nonce_used' | 'equivocation'
    | 'refusal' | 'dropped' | 'stalled' | 'foreign' | 'left_over' | 'unanswered' | 'wrong_fee';
}

declare const verified: unique symbol;

/** What the client has verified. Only proofs.ts makes one. */
export interface Proof {
  readonly proof: 'own' | 'other';
  readonly [verified]: true;
}

export type Event = Repeat | { readonly call: 'restart' | 'correct' } | OtherKey | Hint | Proof;

export type Report = 'report' | `report_${'pending' | 'uncertain' | 'foreign' | 'conflict' | 'paid' | 'unpaid'}`;

export type Action = 'send' | 'seek' | 'renew' | 'sign_new' | Report;

/** The next fate of a wish, and what the client must do for it. */
export interface Decision extends Fate {
  readonly actions: readonly Action[];
}

type Change = Partial<Fate> & Pick<Decision, 'actions'>;

// The stages that no hint changes.
const finalReports: Partial<Record<Stage, Report>> = {
  paid: 'report_paid', lost: 'report_unpaid', foreign: 'report_foreign',
};

const anew: Change = { stage: 'new', actions: ['sign_new'] };

/** Decides what an event means for a wish. */
export function decide(fate: Fate, event: Event): Decision {
  return { ...fate, ...changeOf(fate, event) };
}

function changeOf(fate: Fate, event: Event): Change {
  if ('proof' in event) {
    return afterProof(fate, event);
  }
  const final = finalReports[fate.stage];
  if ('hint' in event) {
    return final === undefined ? afterHint(fate, event) : { actions: [final] };
  }

  switch (event.call) {
    case 'repeat':
      return afterRepeat(fate, event);
    case 'correct':
      return final === undefined ? { stage: 'refused', actions: ['seek', 'renew'] } : { actions: [final] };
    case 'restart':
      return { actions: fate.stage === 'uncertain' ? ['send'] : [] };
    case 'other_key':
      return passesOn(fate, event) ? anew : { actions: ['report_conflict'] };
  }
}

function passesOn({ stage }: Fate, { told }: OtherKey): boolean {
  return (told === 'dropped' && stage !== 'paid') || (told === 'unknown' && stage === 'barred');
}

function afterRepeat({ stage }: Fate, { renews }: Repeat): Change {
  if (stage === 'lost' && renews.includes('lost')) {
    return anew;
  }
  const final = finalReports[stage];
  return final === undefined ? { renews, actions: ['send'] } : { actions: [final] };
}

function afterHint({ stage, renews, cancel }: Fate, { hint }: Hint): Change {
  // A refusal says nothing about an earlier sending.
  const mayHaveArrived = stage === 'uncertain' || stage === 'stalled' || stage === 'taken';
  const refused = mayHaveArrived ? stage : 'refused';
  const withheld = stage === 'uncertain' ? 'stalled' : refused; // Its caller may give up, so no restart must send it.
  const failed: Change =
    stage === 'new' || stage === 'refused' ? { stage: 'refused', actions: ['report'] } : { actions: ['report_uncertain'] };

  // A call signs again under the same nonce only once.
  const renewal: Change = { renews: renews.filter((end) => end === 'lost'), actions: ['renew'] };
  const taken: Change = { stage: 'taken', actions: ['report'] };

  if (cancel && stage === 'new' && (hint === 'nonce_used' || hint === 'equivocation')) {
    return failed;
  }

  switch (hint) {
    case 'unanswered':
      return { stage: 'uncertain', actions: [] };
    case 'unsent':
      return failed;
    case 'silence':
      return { stage: 'uncertain', actions: ['report_uncertain'] };
    case 'held':
      return taken;
    case 'settled':
      return { stage: 'taken', actions: ['seek', 'report_pending'] };
    case 'refusal':
      return { stage: withheld, actions: ['report'] };
    case 'wrong_fee':
      return renews.includes('fee') ? { ...renewal, stage: refused } : { stage: withheld, actions: ['report'] };
    case 'session_over':
      if (mayHaveArrived) {
        return { stage: 'stalled', actions: ['report'] };
      }
      return { stage: stage === 'refused' ? stage : 'barred', actions: ['report'] };
    case 'expired':
      return renews.includes('expired') ? renewal : failed;
    case 'nonce_used':
      return { stage: refused, actions: ['seek', 'report_uncertain'] };
    case 'equivocation':
      return { stage: withheld, actions: ['seek', 'report'] };
    case 'dropped':
      return renews.includes('dropped')
        ? { ...renewal, stage: 'refused', actions: ['seek', 'renew'] }
        : { stage: 'refused', actions: ['seek', 'report'] };
    case 'stalled':
      return { stage: 'stalled', actions: ['report'] };
    case 'left_over':
      return renews.includes('expired') ? { ...renewal, stage: 'stalled' } : taken;
    case 'foreign':
      return stage === 'new' ? { stage: 'foreign', actions: ['report_foreign'] } : taken;
  }
}

function afterProof({ stage, renews }: Fate, { proof }: Proof): Change {
  if (proof === 'own' && stage === 'foreign') {
    return { actions: ['report_foreign'] };
  }
  if (proof === 'own' || stage === 'paid') {
    return { stage: 'paid', actions: ['report_paid'] };
  }
  return renews.includes('lost') ? { ...anew, renews: [] } : { stage: 'lost', actions: ['report_unpaid'] };
}
