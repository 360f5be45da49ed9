// Solana's transactions, addresses and programs, as far as the moves of a wallet need them.
import { sha256 } from '@noble/hashes/sha2.js';

import { concatBytes, keyBytes, keyFromBytes, readLittleEndian, utf8Bytes } from './bytes.js';
import { isOnCurve } from './signature.js';
import type { Key } from './types.js';

export const computeBudget = 'ComputeBudget111111111111111111111111111111';
export const setUnitLimit = 2;
export const setUnitPrice = 3;
// The highest compute limit of a transaction.
const maxUnits = 1_400_000n;
export const tokenProgram = 'TokenkegQfeZyiNwAJbNbGKPFXCWuBvf9Ss623VQ5DA';
export const token2022Program = 'TokenzQdBNbLqP5VEhdkAS6EPFLC1PHnBqCXEpPxuEb';
export const associatedProgram = 'ATokenGPvbdGVxr1b2hvZbsiqW5xWH25efTNsLJA8knL';
export const systemProgram = '11111111111111111111111111111111';
export const memoProgram = 'MemoSq4gqABAXKb96qnH8TysNcWxMyWCqXgDLGmfcHr';
// Lighthouse: its assertions, which move nothing, are added by wallets to what they sign.
export const assertions = 'L2TExMFKdjpN9kozasaurPirfHy9P8sbXoAN1qA3S95';

/** Derives a program's address from seeds: the first that is no point of the curve, so that no key can sign for it. */
export function programAddress(program: string, ...seeds: readonly Uint8Array[]): Key {
  for (let bump = 255; ; bump--) {
    const key = keyFromBytes(sha256(concatBytes(...seeds, Uint8Array.of(bump), keyBytes(program), utf8Bytes('ProgramDerivedAddress'))));
    if (!isOnCurve(key)) {
      return key;
    }
  }
}

/** The wallet's token account of a mint, where withdrawals go. `token2022` is the mint's in the network file. */
export function associatedTokenAccount(wallet: string, mint: string, token2022 = false): Key {
  return programAddress(associatedProgram, keyBytes(wallet), keyBytes(token2022 ? token2022Program : tokenProgram), keyBytes(mint));
}

export interface Instruction {
  readonly program: Key;
  readonly accounts: readonly Key[];
  readonly data: Uint8Array;
  /** The places of its program and its accounts among the transaction's keys. */
  readonly places: readonly number[];
}

export interface Transaction {
  readonly keys: readonly Key[];
  /** The first of its keys. The very first pays the fee. */
  readonly signers: readonly Key[];
  readonly signatures: readonly Uint8Array[];
  /** What the signers sign. */
  readonly message: Uint8Array;
  readonly blockhash: Uint8Array;
  readonly instructions: readonly Instruction[];
  /** Where the count of the instructions stands in the bytes, and where they end. */
  readonly span: readonly [number, number];
}

/** Takes a transaction apart: a legacy message, or one of version 0 that names all its accounts itself. Throws where it is neither. */
export function parseTransaction(bytes: Uint8Array): Transaction {
  let at = 0;
  const take = (n: number): Uint8Array => {
    if (at + n > bytes.length) {
      throw new Error('it ends too early');
    }
    return bytes.subarray(at, (at += n));
  };
  // Counts and lengths of a transaction of 1,232 bytes have at most two bytes, of seven bits each.
  const count = (): number => {
    const low = take(1)[0]!;
    return low < 128 ? low : (low & 127) | (take(1)[0]! << 7);
  };
  const signatures = Array.from({ length: count() }, () => take(64));
  const message = bytes.subarray(at);
  const versioned = bytes[at]! >= 128;
  if (versioned && take(1)[0] !== 128) {
    throw new Error('its version is unknown');
  }
  const required = take(3)[0]!;
  const keys = Array.from({ length: count() }, () => keyFromBytes(take(32)));
  const key = (index: number): Key => {
    if (keys[index] === undefined) {
      throw new Error('an account is missing');
    }
    return keys[index];
  };
  const blockhash = take(32);
  const begin = at;
  const instructions = Array.from({ length: count() }, () => {
    const places = [take(1)[0]!, ...take(count())];
    return { program: key(places[0]!), accounts: places.slice(1).map(key), data: take(count()), places };
  });
  const span = [begin, at] as const;
  if ((versioned && count() !== 0) || at !== bytes.length) {
    throw new Error('something follows its instructions');
  }
  const signers = Array.from({ length: required }, (_, index) => key(index));
  return { keys, signers, signatures, message, blockhash, instructions, span };
}

export const sets = (tag: number, size: number) => (i: Instruction): boolean =>
  i.program === computeBudget && i.data[0] === tag && i.data.length === 1 + size;

/** Returns the most that a transaction pays for its priority, in lamports. Throws where the bytes are not a transaction. */
export function priorityFeeOf(transaction: Uint8Array): bigint {
  const { instructions } = parseTransaction(transaction);
  const highest = (tag: number, size: number): bigint =>
    instructions.filter(sets(tag, size)).map((i) => readLittleEndian(i.data, 1, size)).reduce((a, b) => (a > b ? a : b), 0n);
  return ((highest(setUnitLimit, 4) || maxUnits) * highest(setUnitPrice, 8) + 999_999n) / 1_000_000n;
}
