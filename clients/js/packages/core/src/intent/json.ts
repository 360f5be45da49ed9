import { parseHash, parseIntentId, parseSignature, utf8Bytes } from '../bytes.js';
import { isParadoxError } from '../errors.js';
import { JsonFault, JsonNumber, JsonObject, readJson } from '../json.js';
import type { JsonValue } from '../json.js';
import type { Action, Key, Network, Period, Share, SignedIntent } from '../types.js';
import { checkShape, intentMints, isAction, isKey } from './check.js';
import { Draft } from './draft.js';
import { versionOf } from './form.js';
import { malformed, maxInteger, maxUint64, presentFields, refused, textFields, wireFields } from './fields.js';
import type { Field, Fields } from './fields.js';
import { maxShares, sharesRule } from './shares.js';

/** The longest JSON of an intent, in bytes. */
export const maxIntentJsonBytes = 8 << 10;

/** The JSON of a signed intent, byte for byte as nodes write it. */
export function intentToJson(network: Network, signed: SignedIntent): string {
  const i = signed as unknown as Fields;
  checkShape(i);
  intentMints(network, i);
  const have = presentFields(i);
  const members = [`"v":${versionOf(signed)}`];
  for (const field of textFields) {
    if (have.has(field)) {
      members.push(`"${field}":${jsonValue(network, i, field)}`);
    }
  }
  members.push(`"sig":"${signed.sig}"`);
  return `{${members.join(',')}}`;
}

function jsonValue(network: Network, i: Fields, field: (typeof textFields)[number]): string {
  switch (field) {
    case 'network':
      return `"${network.name} ${i.network}"`;
    case 'created':
    case 'expires':
    case 'ends':
      return `${i[field]!}`;
    case 'actions':
    case 'payees':
      return JSON.stringify(i[field]);
    case 'shares':
      return JSON.stringify(i.shares!.map(({ to, amount }) => ({ to, amount: `${amount}` })));
    case 'max_volume':
      return `"${i.maxVolume ?? 0n}"`;
    case 'amount':
    case 'quantity':
      return `"${i[field] ?? 0n}"`;
    case 'memo':
      return JSON.stringify(i.memo); // printable ASCII: only quotes and backslashes are escaped, as nodes do
    default:
      return `"${i[field]!}"`;
  }
}

/**
 * Reads one intent's JSON. Unknown and repeated names are refused; `v` may be left out. It checks the form and the network, and
 * no amount, mint or signature: {@link verifyIntent} does.
 */
export function intentFromJson(network: Network, text: string): SignedIntent {
  if (utf8Bytes(text).length > maxIntentJsonBytes) {
    throw refused('too_large', '', 'the JSON of an intent has at most 8192 bytes');
  }
  let value: JsonValue;
  try {
    value = readJson(text);
  } catch (error) {
    throw error instanceof JsonFault ? malformed('', `is not JSON: ${error.message}`) : error;
  }
  return intentFromJsonValue(network, value);
}

/** Reads one intent from a parsed JSON value; the rest is as in {@link intentFromJson}. */
export function intentFromJsonValue(network: Network, value: JsonValue): SignedIntent {
  if (!(value instanceof JsonObject)) {
    throw malformed('', 'must be a JSON object');
  }
  const draft = new Draft();
  let name = '';
  for (const [member, v] of value.members) {
    const field = wireFields.find((f) => f === member);
    if (field === undefined) {
      throw malformed('', `${JSON.stringify(member.slice(0, 100))} is not a field of an intent`);
    }
    if (draft.have.has(field)) {
      throw malformed(field, 'stands twice');
    }
    draft.have.add(field);
    name = readField(draft, field, v) ?? name;
  }
  draft.have.add('v');
  const signed = draft.finish();
  if (signed.network !== network.hash || name !== network.name) {
    throw refused('wrong_network', 'network', `is not this network, which is ${network.name} ${network.hash}`);
  }
  return signed;
}

/** Reads a field; the result is the network's name, of that field. */
function readField(draft: Draft, field: Field, value: JsonValue): string | undefined {
  switch (field) {
    case 'v':
      draft.version(value instanceof JsonNumber ? value.text : '');
      return undefined;
    case 'created':
    case 'expires':
    case 'ends':
      draft[field] = seconds(field, value);
      return undefined;
    case 'payees':
      if (!Array.isArray(value) || !value.every(isKey)) {
        throw malformed(field, 'must be a list of keys');
      }
      draft.payees = value as Key[];
      return undefined;
    case 'shares':
      draft.shares = readShares(draft, value);
      return undefined;
    case 'actions':
      draft.actions = readActions(value);
      return undefined;
    default:
      if (typeof value !== 'string') {
        throw malformed(field, 'must be a string');
      }
      return readText(draft, field, value);
  }
}

function readText(draft: Draft, field: Field, text: string): string | undefined {
  switch (field) {
    case 'from':
    case 'signer':
    case 'to':
    case 'mint':
      if (!isKey(text)) {
        throw malformed(field, 'must be a key: base58 of 32 bytes');
      }
      draft[field] = text as Key;
      return undefined;
    case 'ask':
      draft.ask = parsed(field, () => parseIntentId(text));
      return undefined;
    case 'sig':
      draft.sig = parsed(field, () => parseSignature(text));
      return undefined;
    case 'network': {
      const at = text.indexOf(' ');
      if (at < 0) {
        throw malformed(field, "must be the network's name, one space, and the base58 of its hash");
      }
      draft.network = parsed(field, () => parseHash(text.slice(at + 1)));
      return text.slice(0, at);
    }
    case 'kind':
    case 'memo':
      draft[field] = text;
      return undefined;
    case 'period':
      draft.period = text as Period;
      return undefined;
    case 'item':
      if (text === '') {
        throw malformed(field, 'is empty; leave it out');
      }
      draft.item = text;
      return undefined;
    default:
      draft.number(field, decimal(field, text));
      return undefined;
  }
}

function parsed<T>(field: Field, parse: () => T): T {
  try {
    return parse();
  } catch (error) {
    throw isParadoxError(error) ? malformed(field, error.message) : error;
  }
}

/** Reads a plain decimal; undefined for a whole number that no field can hold. */
function decimal(field: Field, text: string): bigint | undefined {
  if (!/^-?(0|[1-9][0-9]*)$/.test(text)) {
    throw malformed(field, 'must be a plain decimal string without leading zeros');
  }
  const value = BigInt(text);
  return text.startsWith('-') || value > maxUint64 ? undefined : value;
}

function seconds(field: Field, value: JsonValue): bigint {
  if (!(value instanceof JsonNumber) || !/^(0|[1-9][0-9]*)$/.test(value.text)) {
    throw malformed(field, 'must be a plain whole number of unix seconds');
  }
  const n = BigInt(value.text);
  if (n > maxInteger) {
    throw malformed(field, 'must be 1 to 2^63-1, in unix seconds');
  }
  return n;
}

function readShares(draft: Draft, value: JsonValue): Share[] {
  if (!Array.isArray(value) || value.length > maxShares) {
    throw malformed('shares', sharesRule);
  }
  return (value as readonly JsonValue[]).map((share) => {
    const members = share instanceof JsonObject ? share.members : [];
    const [to, amount] = ['to', 'amount'].map((wanted) => members.find(([name]) => name === wanted)?.[1]);
    if (members.length !== 2 || !isKey(to) || typeof amount !== 'string') {
      throw malformed('shares', 'must have objects with exactly a key in to and a decimal string in amount');
    }
    return draft.share(to as Key, decimal('shares', amount));
  });
}

function readActions(value: JsonValue): Action[] {
  if (!Array.isArray(value)) {
    throw malformed('actions', 'must be a list of strings');
  }
  const list: Action[] = [];
  for (const a of value as readonly JsonValue[]) {
    if (typeof a !== 'string' || !isAction(a) || list.length === 3) {
      throw malformed('actions', 'must be of buy, cancel, pay, sorted, each once');
    }
    list.push(a);
  }
  return list;
}
