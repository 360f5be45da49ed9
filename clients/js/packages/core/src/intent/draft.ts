import type { Action, Hash, IntentId, Key, Period, RefusalCode, Share, SignatureForm, SignedIntent, Signature } from '../types.js';
import type { ParadoxError } from '../errors.js';
import { checkShape } from './check.js';
import { checkFields, malformed, presentFields, refused, standingFields } from './fields.js';
import type { Field, Fields } from './fields.js';
import { versionOf } from './form.js';
import { compact } from './text.js';

const numberFields = { amount: 'amount', quantity: 'quantity', max_volume: 'maxVolume', fee: 'fee', nonce: 'nonce', replaces: 'replaces', royalty: 'royalty' } as const;
const numberCodes: { readonly [name: string]: RefusalCode } = { amount: 'bad_amount', shares: 'bad_amount', quantity: 'bad_amount', max_volume: 'bad_amount', fee: 'bad_fee', nonce: 'bad_encoding' };

/** A Draft is an intent being read, from the wire or from JSON. */
export class Draft implements Fields {
  readonly have = new Set<Field>();
  network = '' as Hash;
  kind = '';
  from = '' as Key;
  signer?: Key;
  to?: Key;
  mint?: Key;
  amount?: bigint;
  shares?: Share[];
  fee?: bigint;
  item?: string;
  royalty?: bigint;
  quantity?: bigint;
  ask?: IntentId;
  maxVolume?: bigint;
  actions?: Action[];
  ends?: bigint;
  period?: Period;
  payees?: Key[];
  replaces?: bigint;
  nonce = 0n;
  created = 0n;
  expires = 0n;
  memo?: string;
  sig = '' as Signature;
  form?: SignatureForm;

  // A number that no field can hold; it counts only when the rest is well-formed.
  private late: ParadoxError | undefined;
  // JSON can leave it out.
  private v: number | undefined;

  /** Reads the wire version, which determines the bytes that the signature covers. */
  version(text: string): void {
    if (!['1', '3', '4', '5', '6', '7'].includes(text)) {
      throw malformed('v', 'must be the number 1, or 3 to 7');
    }
    this.v = Number(text);
    if (text === '3' || text === '5' || text === '7') {
      this.form = 'offchain';
    }
  }

  /** Takes a number; undefined stands for one that is negative or too large for any field. */
  number(field: Field, value: bigint | undefined): void {
    this[numberFields[field as keyof typeof numberFields]] = this.held(field, value);
  }

  /** Returns a share. Its amount is given as to `number`. */
  share(to: Key, amount: bigint | undefined): Share {
    return { to, amount: this.held('shares', amount) };
  }

  private held(field: Field, value: bigint | undefined): bigint {
    if (value === undefined) {
      this.late ??= refused(numberCodes[field] ?? 'bad_encoding', field, 'must be 1 to 2^63-1');
    }
    return value ?? 1n;
  }

  /** Checks what was read as a whole. */
  finish(): SignedIntent {
    checkFields(this.kind, this.have, this.item);
    if (this.have.has('memo') && this.memo === '') {
      throw malformed('memo', 'is empty; leave it out');
    }
    if (this.have.has('actions') && this.actions?.length === 0) {
      throw malformed('actions', 'is empty; a session may do at least one of buy, cancel, pay');
    }
    const empty = ([...standingFields, 'shares', 'royalty'] as const)
      .find((field) => this.have.has(field) && !presentFields(this).has(field));
    if (empty !== undefined) {
      throw malformed(empty, 'is empty or zero; leave it out');
    }
    checkShape(this);
    if (this.v !== undefined && this.v !== versionOf(this)) {
      const rule = 'must be 4 or 5 in a session with ends, 6 or 7 with shares or a royalty, and otherwise 1 or 3';
      throw malformed('v', rule);
    }
    if (this.late !== undefined) {
      throw this.late;
    }
    if (this.have.has('fee') && this.fee === 0n) {
      throw refused('bad_fee', 'fee', 'is zero; leave it out');
    }
    const { have, late, v, sig, ...fields } = this;
    return { ...compact(fields as Fields), sig };
  }
}
