// The progress of an intent as a line of steps for a person.
import { steps } from './progress.js';
import type { Step } from './progress.js';
import type { IntentStatus } from './status.js';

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
