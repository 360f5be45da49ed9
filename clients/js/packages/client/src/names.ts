// What can be a reference, those that the client makes itself, and the names by which a node tells wishes with equal intents apart.
import { encodeHex, idDigest, textId } from '@phantom-paradox/core';

import type { OutboxRecord } from './outbox.js';

// The lengths of a name and of a generated reference, in hexadecimal digits.
const nameLength = 12;
const referenceLength = 32;

const random = (digits: number): string => encodeHex(crypto.getRandomValues(new Uint8Array(digits / 2)));

const digestOf = (text: string): string => encodeHex(idDigest(textId(new TextEncoder().encode(text))));

/**
 * Reports whether a value is none, or can be a reference: a text, a safe integer, a bigint, or an object of a class that
 * defines its own text, such as a database's id. Dates and buffers, and objects that stand for a number, lose a part in print.
 */
export function isExactReference(value: unknown): boolean {
  if (typeof value !== 'object' || value === null) {
    return value === undefined || value === null || typeof value === 'string' || typeof value === 'bigint' || Number.isSafeInteger(value);
  }
  const plainText = Object.prototype.toString.call(value);
  return plainText === '[object Object]' && String(value) !== plainText && typeof value.valueOf() !== 'number';
}

/** Returns a reference for a session, a revoke or a cancel that has none. */
export const randomReference = (): string => random(referenceLength);

/** Returns the reference of a buy or an issue that has none. The network takes only one of equal ones. */
export const contentReference = (kind: string, wish: string): string =>
  `${kind} ${digestOf(wish).slice(0, referenceLength)}`;

/** Returns a name against which nobody can test a guess of its reference. */
export const secretName = (): string => random(nameLength);

/** Returns the name that all outboxes give to a reference. */
const plainName = (reference: string): string => reference && digestOf(reference).slice(0, nameLength);

/** Returns the name under which every worker sends a record. */
export const nameOf = ({ name, reference }: OutboxRecord): string => name ?? plainName(reference);
