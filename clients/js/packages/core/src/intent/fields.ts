import type { Action, Hash, IntentId, IntentKind, Key, Period, RefusalCode, Share } from '../types.js';
import { PARADOX_ERROR__INTENT__INVALID } from '../codes.js';
import { ParadoxError } from '../errors.js';

/** The fields of the wire, in its canonical order: shorter names first, then as bytes. */
export const wireFields = [
  'v', 'to', 'ask', 'fee', 'sig', 'ends', 'from', 'item', 'kind', 'memo', 'mint', 'nonce', 'amount', 'payees', 'period', 'shares',
  'signer', 'actions', 'created', 'expires', 'network', 'royalty', 'quantity', 'replaces', 'max_volume',
] as const;

/** The fields of the text, in its order. */
export const textFields = [
  'network', 'kind', 'from', 'signer', 'to', 'mint', 'amount', 'shares', 'fee', 'item', 'royalty', 'quantity', 'ask',
  'max_volume', 'period', 'payees', 'ends', 'replaces', 'actions', 'nonce', 'created', 'expires', 'memo',
] as const;

/** The fields that only a standing session has, in the order of the wire. */
export const standingFields = ['ends', 'payees', 'period', 'replaces'] as const;

export type Field = (typeof wireFields)[number];

/** An intent while it is read or checked: any fields, of any kind. */
export interface Fields {
  network: Hash;
  kind: string;
  from: Key;
  signer?: Key | undefined;
  to?: Key | undefined;
  mint?: Key | undefined;
  amount?: bigint | undefined;
  shares?: readonly Share[] | undefined;
  fee?: bigint | undefined;
  item?: string | undefined;
  royalty?: bigint | undefined;
  quantity?: bigint | undefined;
  ask?: IntentId | undefined;
  maxVolume?: bigint | undefined;
  actions?: readonly Action[] | undefined;
  ends?: bigint | undefined;
  period?: Period | undefined;
  payees?: readonly Key[] | undefined;
  replaces?: bigint | undefined;
  nonce: bigint;
  created: bigint;
  expires: bigint;
  memo?: string | undefined;
}

/** The largest integer of an intent: what every IPFS client can read. */
export const maxInteger = (1n << 63n) - 1n;

/** The largest integer that the wire can hold. */
export const maxUint64 = (1n << 64n) - 1n;

/** The error of an intent that is refused. */
export function refused(code: RefusalCode, field: string, detail: string): ParadoxError<typeof PARADOX_ERROR__INTENT__INVALID> {
  return new ParadoxError(PARADOX_ERROR__INTENT__INVALID, { code, field, detail });
}

/** The error of a field whose form is wrong in a way that no other code names. */
export function malformed(field: string, detail: string): ParadoxError<typeof PARADOX_ERROR__INTENT__INVALID> {
  return refused('bad_encoding', field, detail);
}

const common: readonly Field[] = ['v', 'sig', 'from', 'kind', 'nonce', 'created', 'expires', 'network'];

const kinds: { readonly [K in IntentKind]: { readonly must: readonly Field[]; readonly may: readonly Field[] } } = {
  pay: { must: ['to', 'mint', 'amount'], may: ['signer', 'fee', 'memo', 'shares'] },
  ask: { must: ['mint', 'amount', 'item'], may: ['to', 'quantity', 'memo', 'shares'] },
  buy: { must: ['mint', 'amount', 'ask'], may: ['signer', 'fee'] },
  cancel: { must: [], may: ['signer'] },
  session: { must: ['to', 'mint', 'max_volume', 'actions'], may: standingFields },
  revoke: { must: ['to'], may: [] },
  issue: { must: ['to', 'item'], may: ['royalty'] },
};

/** Reports whether an ask's item is a mint: an item of an issuer has a slash in its text. */
export function isFungible(item: string | undefined): item is string {
  return item !== undefined && item !== '' && !item.includes('/');
}

/**
 * The fields that the wire form has. An amount that the kind must have is present even when it is zero or missing: zero is out
 * of range, and has a better code than a missing field.
 */
export function presentFields(i: Fields): Set<Field> {
  const have = new Set<Field>(common);
  for (const f of kindFields(i.kind)?.must ?? []) {
    if (f === 'amount' || f === 'max_volume') {
      have.add(f);
    }
  }
  const put = (f: Field, value: unknown): void => {
    if (value !== undefined && value !== '' && value !== 0n) {
      have.add(f);
    }
  };
  put('to', i.to);
  put('ask', i.ask);
  put('fee', i.fee);
  put('item', i.item);
  put('memo', i.memo);
  put('mint', i.mint);
  put('amount', i.amount);
  put('signer', i.signer);
  put('actions', i.actions?.length ? i.actions : undefined);
  put('quantity', i.quantity);
  put('max_volume', i.maxVolume);
  put('ends', i.ends);
  put('period', i.period);
  put('payees', i.payees?.length ? i.payees : undefined);
  put('replaces', i.replaces);
  put('shares', i.shares?.length ? i.shares : undefined);
  put('royalty', i.royalty);
  if (i.kind === 'ask' && isFungible(i.item)) {
    have.add('quantity');
  }
  return have;
}

function kindFields(kind: string): { readonly must: readonly Field[]; readonly may: readonly Field[] } | undefined {
  return Object.hasOwn(kinds, kind) ? kinds[kind as IntentKind] : undefined;
}

/** Checks that the fields are those of the kind. */
export function checkFields(kind: string, have: ReadonlySet<Field>, item: string | undefined): void {
  const of = kindFields(kind);
  if (of === undefined) {
    throw malformed('kind', 'is none of pay, ask, buy, cancel, session, revoke, issue');
  }
  const must = new Set<Field>([...common, ...of.must]);
  const missing = wireFields.find((f) => must.has(f) && !have.has(f));
  if (missing !== undefined) {
    throw malformed(missing, `is missing; every ${kind} must have it`);
  }
  const foreign = wireFields.find((f) => have.has(f) && !must.has(f) && !of.may.includes(f));
  if (foreign !== undefined) {
    throw malformed(foreign, `is not a field of any ${kind}; leave it out`);
  }
  if (kind !== 'ask') {
    return;
  }
  if (isFungible(item) && !have.has('quantity')) {
    throw malformed('quantity', 'is missing; an ask for a mint must have it');
  }
  if (!isFungible(item) && have.has('quantity')) {
    throw malformed('quantity', 'is not a field of an ask for an item; leave it out');
  }
}
