// What a standing session adds to the rules and the text of a session (docs/spec/standing.md).
import { encodeHex, keyBytes } from '../bytes.js';
import type { Key } from '../types.js';
import { malformed, maxInteger } from './fields.js';
import type { Fields } from './fields.js';
import { periods } from './periods.js';

/** The most payees of a standing session. */
export const maxPayees = 8;

// The end of the year 9999, so that every time can be shown as a date.
const lastDate = 253_402_300_799n;

/** Returns keys in the order of their bytes, each once. That is not the order of their texts. */
export function sortPayees(keys: readonly Key[]): Key[] {
  const hex = (key: Key): string => encodeHex(keyBytes(key));
  return [...new Set(keys)].sort((a, b) => (hex(a) < hex(b) ? -1 : 1));
}

/** Checks the four terms of a standing session. The types of the fields are checked already. */
export function checkStanding({ ends, period, payees, replaces, actions = [], nonce, expires }: Fields): void {
  if (ends === undefined) {
    if (period !== undefined || payees !== undefined || replaces !== undefined) {
      throw malformed('ends', 'is missing; a session with period, payees or replaces must have it');
    }
    return;
  }

  if (ends < expires || ends > lastDate) {
    throw malformed('ends', 'must be from expires to the year 9999, in unix seconds');
  }
  if (period !== undefined && !periods.includes(period)) {
    throw malformed('period', 'must be minute, hour, day, week or month');
  }
  if (replaces !== undefined && (replaces < 1n || replaces > maxInteger || replaces === nonce)) {
    throw malformed('replaces', 'must be the nonce of another session');
  }
  if (actions.includes('cancel')) {
    throw malformed('actions', 'has cancel, which a standing session always permits; leave it out');
  }
  if (payees === undefined) {
    return;
  }

  if (actions.includes('buy')) {
    throw malformed('actions', 'has buy, which pays any seller; a session with payees can only pay');
  }
  if (payees.length < 1 || payees.length > maxPayees) {
    throw malformed('payees', `must be 1 to ${maxPayees} keys`);
  }
  if (sortPayees(payees).join() !== payees.join()) {
    throw malformed('payees', 'must be sorted as bytes, each once');
  }
}

const dateOf = (time: bigint): string => `(${new Date(Number(time) * 1000).toISOString().slice(0, 16).replace('T', ' ')} UTC)`;

/** Returns the lines of a field as a standing session has them. `line` is the field's usual one, and `limit` is such as `5 USDC`. */
export function standingLines(i: Fields, field: string, line: string, limit: string): string[] {
  const each = i.period === undefined ? 'in all' : `each ${i.period}`;
  const whom = i.payees === undefined ? 'anyone' : 'only the payees below';
  switch (field) {
    case 'kind':
      return [line, `summary: the key in "to" may spend up to ${limit} ${each} from your wallet without asking you again, and can pay ${whom}`];
    case 'max_volume':
      return [`${line} ${each}, fees included`, ...(i.payees ?? ['anyone']).map((payee) => `payee: ${payee}`)];
    case 'period':
    case 'payees':
      return [];
    case 'ends':
      return [`${line} ${dateOf(i.ends!)}, or when you revoke the key`];
    case 'replaces':
      return [`${line}, your earlier terms for this key; what it has spent still counts`];
    case 'created':
      return [`${line} ${dateOf(i.created)}`];
    case 'expires':
      return [`${line} ${dateOf(i.expires)}, the deadline to submit this approval`];
    default:
      return [line];
  }
}
