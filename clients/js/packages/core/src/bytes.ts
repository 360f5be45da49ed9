import { base32nopad, base58, hex } from '@scure/base';

import {
  PARADOX_ERROR__ENCODING__INVALID_HASH,
  PARADOX_ERROR__ENCODING__INVALID_HEX,
  PARADOX_ERROR__ENCODING__INVALID_ID,
  PARADOX_ERROR__ENCODING__INVALID_KEY,
  PARADOX_ERROR__ENCODING__INVALID_SIGNATURE,
} from './codes.js';
import { ParadoxError } from './errors.js';
import type { Hash, IntentId, Key, Signature } from './types.js';

// The longest base58 texts of 32 and of 64 bytes: they bound the work on what comes from outside.
const longestKeyText = 44;
const longestSignatureText = 88;

/** The bytes one after the other. */
export function concatBytes(...parts: readonly Uint8Array[]): Uint8Array {
  const out = new Uint8Array(parts.reduce((sum, p) => sum + p.length, 0));
  let at = 0;
  for (const p of parts) {
    out.set(p, at);
    at += p.length;
  }
  return out;
}

/** Orders bytes as numbers are ordered: negative, zero or positive. */
export function compareBytes(a: Uint8Array, b: Uint8Array): number {
  for (let k = 0; k < a.length && k < b.length; k++) {
    const d = a[k]! - b[k]!;
    if (d !== 0) {
      return d;
    }
  }
  return a.length - b.length;
}

let encoder: InstanceType<typeof TextEncoder> | undefined;

/** The bytes of a text in UTF-8. */
export function utf8Bytes(text: string): Uint8Array {
  return (encoder ??= new TextEncoder()).encode(text);
}

/** A little-endian unsigned integer of so many bytes. */
export function littleEndian(value: bigint | number, size: number): Uint8Array {
  const out = new Uint8Array(size);
  let rest = BigInt(value);
  for (let k = 0; k < size; k++) {
    out[k] = Number(rest & 255n);
    rest >>= 8n;
  }
  return out;
}

/** Reads a little-endian unsigned integer. */
export function readLittleEndian(bytes: Uint8Array, at: number, size: number): bigint {
  let value = 0n;
  for (let k = size - 1; k >= 0; k--) {
    value = (value << 8n) | BigInt(bytes[at + k]!);
  }
  return value;
}

/** Lower-case hexadecimal. */
export function encodeHex(bytes: Uint8Array): string {
  return hex.encode(bytes);
}

/** Reads lower-case hexadecimal, of `size` bytes if that is given. */
export function decodeHex(text: string, size?: number): Uint8Array {
  if (typeof text !== 'string' || text.length % 2 !== 0 || !/^[0-9a-f]*$/.test(text) || (size !== undefined && text.length !== 2 * size)) {
    throw new ParadoxError(PARADOX_ERROR__ENCODING__INVALID_HEX, { text: String(text) });
  }
  return hex.decode(text);
}

/** Bitcoin's base58: one `1` for each leading zero byte, then the digits of the number. */
export function encodeBase58(bytes: Uint8Array): string {
  return base58.encode(bytes);
}

/** Reads base58 of exactly `size` bytes; undefined if the text is not that. */
export function decodeBase58(text: string, size: 32 | 64): Uint8Array | undefined {
  if (typeof text !== 'string' || text.length > (size === 32 ? longestKeyText : longestSignatureText)) {
    return undefined;
  }
  try {
    const bytes = base58.decode(text);
    return bytes.length === size ? bytes : undefined;
  } catch {
    return undefined;
  }
}

/** Multibase base32, lower case without padding. */
export function encodeBase32(bytes: Uint8Array): string {
  return base32nopad.encode(bytes).toLowerCase();
}

/** Reads base32 in its one form, unused bits zero; undefined if the text is not that. */
export function decodeBase32(text: string): Uint8Array | undefined {
  try {
    return /^[a-z2-7]*$/.test(text) ? base32nopad.decode(text.toUpperCase()) : undefined;
  } catch {
    return undefined;
  }
}

/** Reads a key's text. */
export function parseKey(text: string): Key {
  keyBytes(text);
  return text as Key;
}

/** The 32 bytes of a key. */
export function keyBytes(key: string): Uint8Array {
  const bytes = decodeBase58(key, 32);
  if (bytes === undefined) {
    throw new ParadoxError(PARADOX_ERROR__ENCODING__INVALID_KEY, { text: String(key).replace(/^[^]{49,}/, '(not shown: it may be a secret)') });
  }
  return bytes;
}

/** The key of 32 bytes. */
export function keyFromBytes(bytes: Uint8Array): Key {
  if (bytes.length !== 32) {
    throw new ParadoxError(PARADOX_ERROR__ENCODING__INVALID_KEY, { text: encodeHex(bytes) });
  }
  return encodeBase58(bytes) as Key;
}

/** Reads a digest's base58 text. */
export function parseHash(text: string): Hash {
  hashBytes(text);
  return text as Hash;
}

/** The 32 bytes of a digest. */
export function hashBytes(hash: string): Uint8Array {
  const bytes = decodeBase58(hash, 32);
  if (bytes === undefined) {
    throw new ParadoxError(PARADOX_ERROR__ENCODING__INVALID_HASH, { text: String(hash) });
  }
  return bytes;
}

/** The base58 text of a digest. */
export function hashFromBytes(bytes: Uint8Array): Hash {
  return encodeBase58(bytes) as Hash;
}

/** Reads a signature's text: base58, or standard base64 with padding. */
export function parseSignature(text: string): Signature {
  let bytes = decodeBase58(text, 64);
  if (bytes === undefined && typeof text === 'string' && /^[A-Za-z0-9+/]{85}[AQgw]==$/.test(text)) {
    bytes = Uint8Array.from(atob(text), (c) => c.charCodeAt(0));
  }
  if (bytes === undefined) {
    throw new ParadoxError(PARADOX_ERROR__ENCODING__INVALID_SIGNATURE, { text: String(text) });
  }
  return encodeBase58(bytes) as Signature;
}

/** The 64 bytes of a signature. */
export function signatureBytes(signature: string): Uint8Array {
  const bytes = decodeBase58(signature, 64);
  if (bytes === undefined) {
    throw new ParadoxError(PARADOX_ERROR__ENCODING__INVALID_SIGNATURE, { text: String(signature) });
  }
  return bytes;
}

/** The signature of 64 bytes. */
export function signatureFromBytes(bytes: Uint8Array): Signature {
  if (bytes.length !== 64) {
    throw new ParadoxError(PARADOX_ERROR__ENCODING__INVALID_SIGNATURE, { text: encodeHex(bytes) });
  }
  return encodeBase58(bytes) as Signature;
}

// CIDv1, raw, sha2-256 of 32 bytes.
const idPrefix = Uint8Array.of(0x01, 0x55, 0x12, 0x20);

/** The id of a text's SHA-256. */
export function idFromDigest(digest: Uint8Array): IntentId {
  return `b${encodeBase32(concatBytes(idPrefix, digest))}` as IntentId;
}

/** Reads an id's text. Other texts of the same CID are refused: one id, one text. */
export function parseIntentId(text: string): IntentId {
  idDigest(text);
  return text as IntentId;
}

/** The SHA-256 that an id holds. */
export function idDigest(id: string): Uint8Array {
  const bytes = typeof id === 'string' && id.length === 59 && id[0] === 'b' ? decodeBase32(id.slice(1)) : undefined;
  if (bytes === undefined || compareBytes(bytes.subarray(0, 4), idPrefix) !== 0) {
    throw new ParadoxError(PARADOX_ERROR__ENCODING__INVALID_ID, { text: String(id) });
  }
  return bytes.slice(4);
}
