import { concatBytes, keyBytes } from '../bytes.js';
import type { Key, SignatureForm } from '../types.js';
import { isSplit } from './shares.js';
import type { Split } from './shares.js';

/** `\xff`, then `solana offchain`; the version of the message, 1; the number of its signers, 1. */
const preamble = Uint8Array.from([0xff, ...Array.from('solana offchain', (c) => c.charCodeAt(0)), 1, 1]);

/**
 * The bytes that the signing key signs for a text: the text itself, or Solana's off-chain message, version 1, that holds it and
 * names this key alone. No message of one form is one of the other.
 */
export function messageToSign(key: Key, text: Uint8Array, form: SignatureForm | undefined): Uint8Array {
  return form === 'offchain' ? concatBytes(preamble, keyBytes(key), text) : text;
}

/** The highest `v` of an intent that this release reads. */
export const newestIntentVersion = 7;

/** Returns the `v` of an intent. It stands for the form, and for a standing session, shares or a royalty. */
export function versionOf(intent: Split & { readonly form?: SignatureForm; readonly ends?: bigint }): number {
  const unsplit = intent.ends === undefined ? [1, 3] as const : [4, 5] as const;
  const [plain, offchain] = isSplit(intent) ? [6, 7] as const : unsplit;
  return intent.form === 'offchain' ? offchain : plain;
}
