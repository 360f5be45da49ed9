// Turns the answers of nodes into hints, and the reports of the rule into results and errors.
import {
  PARADOX_ERROR__CLIENT__MALFORMED_ANSWER, PARADOX_ERROR__CLIENT__NODE_PROBLEM, PARADOX_ERROR__CLIENT__NO_NODE_ANSWERED,
  PARADOX_ERROR__CLIENT__HISTORY_INCOMPLETE, PARADOX_ERROR__CLIENT__REFERENCE_EXPIRED, PARADOX_ERROR__CLIENT__REFUSED,
  PARADOX_ERROR__CLIENT__UNCERTAIN, ParadoxError, isParadoxError,
} from '@phantom-paradox/core';
import type { RefusalCode } from '@phantom-paradox/core';

import type { OutboxRecord } from './outbox.js';
import type { Fate, Hint, Report } from './outboxstate.js';
import type { SentIntent } from './plan.js';

/** The last that the nodes have said of a wish: the signature that one of them has, or an error. */
export type Word = Omit<SentIntent, 'reference'> | Error;

const hints = new Map<string, Hint['hint']>([
  ['session_volume', 'session_over'], ['session_expired', 'session_over'], ['unknown_session', 'session_over'],
  ['expired', 'expired'], ['nonce_used', 'nonce_used'], ['equivocation', 'equivocation'],
  ['fee_raised', 'wrong_fee'], ['bad_fee', 'wrong_fee'],
]);

export const hintOfRefusal = (code: string): Hint => ({ hint: hints.get(code) ?? 'refusal' });

export const hintOfState = (state: SentIntent['state']): Hint =>
  ({ hint: ({ pending: 'held', accepted: 'settled', settled: 'settled', dropped: 'dropped' } as const)[state] });

const silences: readonly number[] = [
  PARADOX_ERROR__CLIENT__NO_NODE_ANSWERED, PARADOX_ERROR__CLIENT__NODE_PROBLEM, PARADOX_ERROR__CLIENT__MALFORMED_ANSWER,
];

/** Reports whether an error says nothing about an intent. */
export const isSilence = (error: unknown): error is Error => isParadoxError(error) && silences.includes(error.code);

/** Returns the context of a refusal, and nothing for any other value. */
export const refusalIn = (value: unknown): ParadoxError<typeof PARADOX_ERROR__CLIENT__REFUSED>['context'] | undefined =>
  (isParadoxError(value, PARADOX_ERROR__CLIENT__REFUSED) ? value.context : undefined);

/** Reports whether an error comes from what a node has said of one intent, and not from an outage. */
export function isVerdict(error: unknown): error is Error {
  if (error instanceof AggregateError) {
    return error.errors.some(isVerdict);
  }
  const isAnswer = refusalIn(error) !== undefined || isParadoxError(error, PARADOX_ERROR__CLIENT__HISTORY_INCOMPLETE);
  return isAnswer || (isParadoxError(error) && isVerdict(error.cause));
}

/** Returns a refusal that the client has decided itself. */
export const refusedError = (id: string, code: RefusalCode, detail: string, node = '', field = ''): Error =>
  new ParadoxError(PARADOX_ERROR__CLIENT__REFUSED, { node, id, code, field, detail, closing: false, unanimous: true });

const noReceipt =
  'no receipt shows what has used the nonce (if that lasts, ask an archive, and forget the reference only if it is not paid)';

export function uncertainError({ id, reference }: Pick<OutboxRecord, 'id' | 'reference'>, cause: Error): Error {
  const refusal = refusalIn(cause);
  const reason = refusal ? `it answers ${refusal.code}, and ${noReceipt}` : cause.message;
  const attempts = [{ node: refusal?.node ?? '', reason }];
  return new ParadoxError(PARADOX_ERROR__CLIENT__UNCERTAIN, { id, reference, attempts }, { cause });
}

const foreignDetail =
  'a node says that another process with this key has signed the same intent, which can settle; pay in addition only if you ' +
  'have made an equal payment elsewhere, and give each process a session key of its own';

/** Reports whether the outcome of a reference advises signing it anew. */
export const advisesRenewal = (outcome: Word, report: Report): outcome is ParadoxError =>
  isParadoxError(outcome, PARADOX_ERROR__CLIENT__REFERENCE_EXPIRED) ||
  (refusalIn(outcome) !== undefined && (report === 'report_unpaid' || (report === 'report' && refusalIn(outcome)!.code === 'equivocation')));

/** Returns what a call returns or throws for a report. */
export function outcomeOf(report: Report, record: OutboxRecord, word: Word, { cancel }: Fate): Word {
  const refusal = refusalIn(word);
  const node = word instanceof Error ? refusal?.node : word.node;
  const advice = record.named ? "call again with renew: 'unpaid'" : 'call again';

  switch (report) {
    case 'report_foreign':
      return refusedError(record.id, 'equivocation', foreignDetail, node);
    case 'report_pending':
      return word instanceof Error ? word : { ...word, state: 'pending' };
    case 'report_uncertain':
      return refusal !== undefined || isSilence(word) ? uncertainError(record, word as Error) : word;
    case 'report_unpaid': {
      const when = record.wish.startsWith('ask ') ? ' after it has expired' : '';
      const detail = `is that of another intent, so this one is not paid; to sign it anew, ${advice}${when}`;
      const isDropped = !(word instanceof Error) && word.state === 'dropped';
      return isDropped ? word : refusedError(record.id, refusal?.code ?? 'nonce_used', detail, node, 'nonce');
    }
    default: {
      if (refusal?.code !== 'equivocation' || cancel) {
        return word;
      }

      // The node's own advice, another nonce, could pay twice.
      const detail = `${refusal.detail.split(';')[0]}; ${advice}, and if that intent stays pending, cancel it first`;
      return new ParadoxError(PARADOX_ERROR__CLIENT__REFUSED, { ...refusal, detail }, { cause: (word as Error).cause });
    }
  }
}
