// Reads the arguments of callers without types. The client's own results stand for what they name, and a mistake that would silently change
// what is signed is an error. Other members are ignored, since programs spread their own objects into wishes.
import { PARADOX_ERROR__INTENT__INVALID, ParadoxError, intentId, parseIntentId } from '@phantom-paradox/core';
import type { Intent, IntentId, Network } from '@phantom-paradox/core';

/** An intent, its id, or a result of the client that has the id. */
export type Identified = string | Intent | { readonly id: string };

type Members = Readonly<Record<string, unknown>>;

const membersOf = (value: unknown): Members => (typeof value === 'object' && value !== null ? (value as Members) : {});

/** Returns the error of an argument. */
export const wrongArgument = (field: string, detail: string): Error => new ParadoxError(PARADOX_ERROR__INTENT__INVALID, { code: 'bad_encoding', field, detail });

/** Returns the intent that a value is or holds. */
export function intentIn(value: unknown): Intent | undefined {
  const { signed, intent, ask } = membersOf(value);
  return [value, signed, intent, ask].find((i) => typeof membersOf(i).nonce === 'bigint') as Intent | undefined;
}

/** Returns the id that a value is or has. */
export function idOf(network: Network, value: Identified): IntentId {
  const intent = intentIn(value);
  return parseIntentId((membersOf(value).id ?? (intent ? intentId(network, intent) : value)) as string);
}

// The optional members, each with the names that other clients and the intent's text have for it.
const synonyms: Readonly<Record<string, readonly string[]>> = {
  from: ['wallet'], to: ['buyer', 'owner', 'recipient'], lifetime: ['life', 'ttl', 'expires', 'expiresin', 'expiresat'],
  reference: [], memo: [], quantity: [], amount: [], owner: ['to', 'wallet'], feePayer: ['sponsor'], maxPriorityFee: [],
};

/** Reports whether two names begin alike, and differ in at most one letter or in the order of two. */
function isTypo(a: string, b: string): boolean {
  let k = 0;
  while (k < a.length && a[k] === b[k]) {
    k++;
  }
  const swapped = a[k] === b[k + 1] && a[k + 1] === b[k] && a.slice(k + 2) === b.slice(k + 2);
  return k > 0 && (swapped || a.slice(k + 1) === b.slice(k + 1) || a.slice(k) === b.slice(k + 1) || a.slice(k + 1) === b.slice(k));
}

/** Reports whether a value could be meant for a member. A key that the wish already has in another role could not. */
function fits(meant: string, value: unknown, wish: Members): boolean {
  if (!['from', 'to', 'owner', 'feePayer'].includes(meant)) {
    return value !== null && value !== '' && typeof value !== 'boolean';
  }
  const key = String(membersOf(value).address ?? value);
  return /^\w{32,44}$/.test(key) && key !== membersOf(wish.signer).address && (meant !== 'from' || key !== wish.to);
}

/** Throws if a wish has a member that was meant as one of the optional ones, or one whose value would turn into another text. */
export function checkWish(wish: object, optional: readonly string[], options?: object): void {
  const given = membersOf(wish);
  if (typeof membersOf(given.signer).address !== 'string') {
    throw wrongArgument('signer', 'it must be a signer, which has an address');
  }

  for (const name of ['reference', 'memo', 'item'].filter((n) => optional.includes(n === 'item' ? 'to' : n))) {
    const value = given[name] ?? '';
    const hasText = typeof value === 'object' && !Array.isArray(value) && !String(value).startsWith('[object '); // such as a database's id
    if (typeof value !== 'string' && typeof value !== 'bigint' && !Number.isFinite(value) && !hasText && !(name === 'memo' && value === false)) {
      throw wrongArgument(name, 'it must be a text');
    }
  }

  // The `expires` of a payment request, or of an intent that was spread, is not meant for the new intent.
  const hasOwnExpiry = 'created' in given || (optional.includes('from') && given.expires instanceof Date);
  const names = Object.keys(given).filter((name) => given[name] !== undefined && !(name === 'expires' && hasOwnExpiry));

  for (const meant of optional.filter((name) => given[name] === undefined)) {
    const mistaken = names.filter((name) => fits(meant, given[name], given)).find((name) => {
      const plain = name.toLowerCase().replaceAll('_', '');
      return synonyms[meant]?.includes(plain) === true || plain === meant || (meant !== 'to' && isTypo(plain, meant.toLowerCase()));
    });
    if (mistaken !== undefined) {
      throw wrongArgument(mistaken, `the call would ignore it; use ${meant}`);
    }
    if (membersOf(options)[meant] !== undefined) {
      throw wrongArgument(meant, 'it belongs to the first argument');
    }
  }
}
