import { sha256 } from '@noble/hashes/sha2.js';

import { concatBytes, encodeHex, hashBytes, signatureBytes, utf8Bytes } from './bytes.js';
import type { NetworkFile } from './networkfile.js';
import { verifySignature } from './signature.js';
import type { Hash, Key } from './types.js';

/** A founder's consent to a network (docs/spec/founding.md). */
export interface FoundingSignature {
  /** The hash that was signed. */
  readonly network: string;
  readonly key: Key;
  /** 15 marks of 8 bytes, lower-case hexadecimal. */
  readonly marks: string;
  readonly sig: string;
}

/** The marks of the fields that the hash covers: the first 8 bytes of the SHA-256 of each one's JSON. */
export function foundingMarks(f: NetworkFile): Uint8Array {
  const mints = f.mints.map(({ mint, symbol, decimals, token2022, accepts }) => ({ mint, symbol, decimals, token_2022: token2022, accepts }));
  const fields = [
    f.version, f.name, f.programId, f.codeHash, f.cluster, f.members, f.withdrawDelay, f.dropTime, f.gap, f.feeOwner, f.feeBps, mints, f.maxAge, f.time, f.params,
  ];
  return concatBytes(...fields.map((value) => sha256(utf8Bytes(JSON.stringify(value))).subarray(0, 8)));
}

/** What a founder signs: the network's hash and the marks. */
export function foundingMessage(hash: string, marks: Uint8Array): Uint8Array {
  return concatBytes(utf8Bytes('paradox/founding/2'), hashBytes(hash), marks);
}

/** Gives the fault of a file's signatures: each must be a member's and of this file, and each member's must be there. None at all are no fault. */
export function foundingFault(file: NetworkFile, hash: Hash, signatures: readonly FoundingSignature[]): string | undefined {
  const marks = foundingMarks(file);
  const message = foundingMessage(hash, marks);
  const signed = new Set<string>();
  for (const s of signatures) {
    const name = file.members.find((m) => m.key === s.key)?.name;
    if (name === undefined || signed.has(name)) {
      return `has one of ${s.key}, who is not a member, or signed twice`;
    }
    if (s.network !== hash || s.marks !== encodeHex(marks) || !verifySignature(s.key, message, signatureBytes(s.sig))) {
      return `has one of ${name} that is not of this file`;
    }
    signed.add(name);
  }
  const missing = file.members.filter((m) => !signed.has(m.name)).map((m) => m.name);
  return signatures.length > 0 && missing.length > 0 ? `lacks that of ${missing.join(', ')}` : undefined;
}
