import { encodeHex, hashFromBytes, idDigest, idFromDigest, keyBytes, keyFromBytes, signatureBytes, signatureFromBytes } from '../bytes.js';
import { CborFault, CborReader, cborHead, cborMajor, decodeUtf8, encodeCbor } from '../cbor.js';
import type { CborInput } from '../cbor.js';
import { isParadoxError } from '../errors.js';
import { PARADOX_ERROR__INTENT__INVALID } from '../codes.js';
import { concatBytes } from '../bytes.js';
import type { Action, Key, Period, Share, SignedIntent } from '../types.js';
import { Draft } from './draft.js';
import { versionOf } from './form.js';
import { malformed, maxInteger, presentFields, refused, wireFields } from './fields.js';
import type { Field, Fields } from './fields.js';
import { maxShares, sharesRule } from './shares.js';
import { maxPayees } from './standing.js';

/** The longest wire form of an intent, in bytes. */
export const maxIntentBytes = 1024;
/** The most intents of a list, which is at once a gossip message and a block. */
export const maxListLength = 256;
/** The longest list, in bytes. */
export const maxListBytes = 288 << 10;

/** The canonical dag-cbor map of a signed intent: what travels. */
export function encodeIntent(signed: SignedIntent): Uint8Array {
  const i = signed as unknown as Fields;
  const map: Record<string, CborInput> = {};
  for (const f of presentFields(i)) {
    map[f] = wireValue(i, f, signed);
  }
  return encodeCbor(map);
}

function wireValue(i: Fields, field: Field, signed: SignedIntent): CborInput {
  switch (field) {
    case 'v':
      return versionOf(signed);
    case 'sig':
      return signatureBytes(signed.sig);
    case 'ask':
      return idDigest(i.ask!);
    case 'from':
    case 'signer':
    case 'to':
    case 'mint':
    case 'network':
      return keyBytes(i[field]!);
    case 'payees':
      return i.payees!.map(keyBytes);
    case 'shares':
      return i.shares!.map(({ to, amount }) => [keyBytes(to), amount]);
    case 'max_volume':
      return i.maxVolume ?? 0n;
    case 'amount':
    case 'quantity':
      return i[field] ?? 0n;
    default:
      return i[field]!;
  }
}

/**
 * Reads the wire form. Bytes that are not the canonical dag-cbor of an intent are bad_encoding, more than 1,024 too_large.
 * Without the network file no amount, mint or signature is checked: {@link verifyIntent} does.
 */
export function decodeIntent(wire: Uint8Array): SignedIntent {
  if (wire.length > maxIntentBytes) {
    throw refused('too_large', '', `is ${wire.length} bytes; an intent has at most ${maxIntentBytes}`);
  }
  const reader = new CborReader(wire);
  const intent = readIntent(reader);
  if (!reader.done) {
    throw malformed('', 'bytes follow the intent');
  }
  return intent;
}

/** The canonical dag-cbor list of intents. */
export function encodeIntentList(list: readonly SignedIntent[]): Uint8Array {
  return concatBytes(cborHead(cborMajor.list, list.length), ...list.map(encodeIntent));
}

/** Reads a list of at most 256 intents and 288 KiB. One wrong intent refuses the list. */
export function decodeIntentList(bytes: Uint8Array): SignedIntent[] {
  if (bytes.length > maxListBytes) {
    throw refused('too_large', '', `is ${bytes.length} bytes; a list has at most 288 KiB`);
  }
  const reader = new CborReader(bytes);
  const count = guarded('', () => reader.expect(cborMajor.list, 'a list of intents'));
  if (count > BigInt(maxListLength)) {
    throw refused('too_large', '', `has more than ${maxListLength} intents`);
  }
  const list: SignedIntent[] = [];
  for (let k = 0; k < Number(count); k++) {
    list.push(readListed(reader, k));
  }
  if (!reader.done) {
    throw malformed('', 'bytes follow the list');
  }
  return list;
}

function readListed(reader: CborReader, place: number): SignedIntent {
  const from = reader.at;
  try {
    const intent = readIntent(reader);
    if (reader.at - from > maxIntentBytes) {
      throw refused('too_large', '', `has more than ${maxIntentBytes} bytes`);
    }
    return intent;
  } catch (error) {
    if (isParadoxError(error, PARADOX_ERROR__INTENT__INVALID)) {
      throw refused(error.context.code, error.context.field, `intent ${place} of the list: ${error.context.detail}`);
    }
    throw error;
  }
}

/** Runs a step of the reader and gives its faults their code and field. */
function guarded<T>(field: string, step: () => T): T {
  try {
    return step();
  } catch (error) {
    throw error instanceof CborFault ? malformed(field, error.message) : error;
  }
}

function readIntent(reader: CborReader): SignedIntent {
  const count = guarded('', () => reader.expect(cborMajor.map, 'a map'));
  if (count > BigInt(wireFields.length)) {
    throw malformed('', 'has more fields than any kind');
  }
  const draft = new Draft();
  let next = 0;
  for (let k = 0n; k < count; k++) {
    const bytes = guarded('', () => reader.string(cborMajor.text, "a field's name", 10));
    const at = (wireFields as readonly string[]).indexOf(String.fromCharCode(...bytes));
    const field = wireFields[at];
    if (field === undefined) {
      throw malformed('', `0x${encodeHex(bytes)} is not a field of an intent`);
    }
    if (at < next) {
      throw malformed(field, 'stands twice or out of order; shorter names first, then as bytes');
    }
    next = at + 1;
    draft.have.add(field);
    guarded(field, () => readField(reader, draft, field));
  }
  return draft.finish();
}

function readField(reader: CborReader, draft: Draft, field: Field): void {
  switch (field) {
    case 'from':
    case 'signer':
    case 'to':
    case 'mint':
      draft[field] = keyFromBytes(fixed(reader, 32));
      return;
    case 'network':
      draft.network = hashFromBytes(fixed(reader, 32));
      return;
    case 'ask':
      draft.ask = idFromDigest(fixed(reader, 32));
      return;
    case 'sig':
      draft.sig = signatureFromBytes(fixed(reader, 64));
      return;
    case 'v':
      draft.version(reader.expect(cborMajor.uint, 'an unsigned integer').toString());
      return;
    case 'created':
    case 'expires':
    case 'ends':
      draft[field] = seconds(reader);
      return;
    case 'period':
      draft.period = text(reader, 6) as Period;
      return;
    case 'payees':
      draft.payees = payees(reader);
      return;
    case 'shares':
      draft.shares = shares(reader, draft);
      return;
    case 'kind':
      draft.kind = text(reader, 7);
      return;
    case 'item':
      draft.item = text(reader, 44 + 1 + 64);
      if (draft.item === '') {
        throw new CborFault('is empty');
      }
      return;
    case 'memo':
      draft.memo = text(reader, 64);
      return;
    case 'actions':
      draft.actions = actions(reader);
      return;
    default:
      draft.number(field, integer(reader));
  }
}

function fixed(reader: CborReader, size: number): Uint8Array {
  const bytes = reader.string(cborMajor.bytes, 'a byte string', size);
  if (bytes.length !== size) {
    throw new CborFault(`must be ${size} bytes`);
  }
  return bytes;
}

function text(reader: CborReader, longest: number): string {
  return decodeUtf8(reader.string(cborMajor.text, 'text', longest));
}

/** Takes an integer; undefined for a negative one, which no field can hold. */
function integer(reader: CborReader): bigint | undefined {
  const { major, n } = reader.head();
  if (major !== cborMajor.uint && major !== cborMajor.negative) {
    throw new CborFault('must be an integer');
  }
  return major === cborMajor.uint ? n : undefined;
}

function seconds(reader: CborReader): bigint {
  const n = reader.expect(cborMajor.uint, 'an unsigned integer');
  if (n > maxInteger) {
    throw new CborFault('must be 1 to 2^63-1, in unix seconds');
  }
  return n;
}

function payees(reader: CborReader): Key[] {
  const n = reader.expect(cborMajor.list, 'a list');
  if (n > maxPayees) {
    throw new CborFault(`must be 1 to ${maxPayees} keys`);
  }
  return Array.from({ length: Number(n) }, () => keyFromBytes(fixed(reader, 32)));
}

function shares(reader: CborReader, draft: Draft): Share[] {
  const n = reader.expect(cborMajor.list, 'a list');
  if (n > maxShares) {
    throw new CborFault(sharesRule);
  }
  return Array.from({ length: Number(n) }, () => {
    if (reader.expect(cborMajor.list, 'a list') !== 2n) {
      throw new CborFault('must have lists of a key and an amount');
    }
    return draft.share(keyFromBytes(fixed(reader, 32)), integer(reader));
  });
}

function actions(reader: CborReader): Action[] {
  const n = reader.expect(cborMajor.list, 'a list');
  if (n > 3n) {
    throw new CborFault('must be of buy, cancel, pay, each once');
  }
  return Array.from({ length: Number(n) }, () => text(reader, 6) as Action);
}
