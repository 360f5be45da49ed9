// The records of the calls that have a reference (docs/spec/x402.md). Each is written once, so processes need no lock to agree on them.
import { createHash } from 'node:crypto';

import { configError, isExactReference } from '@phantom-paradox/client/internal';
import type { IntentId, Key } from '@phantom-paradox/core';

import { isBaseUnits } from './bills.js';
import type { PurchaseStore } from './purchasestore.js';
import { PaymentError } from './wire.js';

/** The header that gives a request a reference. The payer removes it, so no seller sees it. */
export const referenceHeader = 'Paradox-Reference';

/** A call with a reference, as its latest attempt stands. */
export interface Purchase {
  readonly reference: string;
  /** `open` until a proof shows the payment or its cancel. A call whose price was 0 is `unpaid`. */
  readonly state: 'open' | 'paid' | 'unpaid';
  readonly method: string;
  /** For a tool, it is `mcp://NAME/TOOL`. */
  readonly url: string;
  readonly payee: Key;
  readonly mint: Key;
  /**
   * What was charged, in base units. `amount` is the whole price, with any shares. While the purchase is open, it is
   * the most that can be charged, and `fee` is 0.
   */
  readonly amount: bigint;
  readonly fee: bigint;
  /** When the attempt began, in unix seconds. */
  readonly time: number;
  /** The proven payment, or while the purchase is open, the signed one. */
  readonly id?: IntentId;
}

/** The records of an attempt, by their kinds. Amounts are base units. */
export interface Records {
  claim: Pick<Purchase, 'reference' | 'method' | 'url' | 'payee' | 'mint' | 'time'> & Readonly<Record<'network' | 'wallet' | 'digest' | 'amount', string>>;
  /** It is empty if the attempt is abandoned. */
  sent: { readonly id: IntentId; readonly header: string; readonly asker: string } | { readonly id?: undefined };
  final: { readonly header: string; readonly amount: string };
  end: { readonly state: 'paid'; readonly id: IntentId; readonly amount: string; readonly fee: string } | { readonly state: 'unpaid' };
}

// Each call reads the claims of all earlier attempts of its reference.
const mostAttempts = 1000;
// How many attempts are read at once. A process may have only 256 files open.
const mostReads = 32;

const areTexts = (...values: unknown[]): boolean => values.every((value) => typeof value === 'string');

const isWhole: Record<keyof Records, (record: Record<string, unknown>) => boolean> = {
  claim: ({ reference, digest, amount, time }) => areTexts(reference, digest) && isBaseUnits(amount) && typeof time === 'number',
  sent: (record) => Object.keys(record).length === 0 || areTexts(record['id'], record['header'], record['asker']),
  final: ({ header, amount }) => areTexts(header) && isBaseUnits(amount),
  end: ({ state, id, amount, fee }) => state === 'unpaid' || (state === 'paid' && areTexts(id) && isBaseUnits(amount) && isBaseUnits(fee)),
};

/** Returns a reference that a header carries unchanged, and throws for any other. */
export function checkReference(reference: unknown): string {
  if (typeof reference !== 'string' || !/^[ -~]{1,256}$/.test(reference) || reference !== reference.trim()) {
    throw new PaymentError('invalid_reference', 'a reference must have 1 to 256 printable ASCII characters, and no space at either end');
  }
  return reference;
}

/** Throws for a header whose value would lose a part on its way into a request, which keeps only the text. */
export function checkReferenceIn(headers: RequestInit['headers']): void {
  const entries: unknown[][] = Array.isArray(headers) ? headers : Object.entries(headers ?? {});
  for (const [name, value] of entries) {
    if (String(name).toLowerCase() === referenceHeader.toLowerCase() && (value === undefined || value === null || !isExactReference(value))) {
      throw inexactError(String(value));
    }
  }
}

/** Returns the reference of a request. Upstream's wrapper has already printed it, so only its text can show a missing or lost id. */
export function referenceOf(request: Request): string {
  const text = checkReference(request.headers.get(referenceHeader));
  if (/^(undefined|null|NaN|\[object \w+\]|-?\d(\.\d+)?e\+\d+)$/.test(text)) {
    throw inexactError(text);
  }
  return text;
}

function inexactError(text: string): PaymentError {
  const check = `purchase("${text}") shows whether its printed text is paid; pass an exact id only for an order that is unpaid`;
  return new PaymentError('invalid_reference', `a reference must be a text, a safe integer, a bigint or a database's id; ${check}`);
}

/** An Attempt is one try to pay a reference. The next one can begin only after this one has ended unpaid. */
export class Attempt {
  constructor(
    private readonly store: PurchaseStore,
    private readonly hash: string,
    private readonly number: number,
  ) {}

  /** Writes a record, and reports false if another call has written it first, or if the attempt is forgotten. */
  async add<Kind extends keyof Records>(kind: Kind, record: Records[Kind]): Promise<boolean> {
    if (this.number > mostAttempts) {
      throw new PaymentError('invalid_reference', `${mostAttempts} attempts with this reference have ended unpaid; use another one`);
    }

    const isAdded = await this.store.add(this.name(kind), Buffer.from(JSON.stringify(record)));
    if (isAdded && kind !== 'claim' && !(await this.isClaimed())) {
      await this.store.delete(this.name(kind)); // The next purchase would take it for its own.
      return false;
    }
    return isAdded;
  }

  /** Reads a record. A damaged one must not count as missing, because its reference would pay again. */
  async get<Kind extends keyof Records>(kind: Kind): Promise<Records[Kind] | undefined> {
    const bytes = await this.store.get(this.name(kind));
    const record = bytes && parseObject(bytes);
    if (bytes !== undefined && (record === undefined || !isWhole[kind](record))) {
      throw configError('purchases', `the record ${this.name(kind)} is damaged; restore it, or forget its reference once the wallet's history shows whether it is paid`);
    }
    return record as Records[Kind] | undefined;
  }

  /** Reports whether the attempt has a claim, which may be damaged. */
  async isClaimed(): Promise<boolean> {
    return (await this.store.get(this.name('claim'))) !== undefined;
  }

  next(): Attempt {
    return new Attempt(this.store, this.hash, this.number + 1);
  }

  /** Deletes the claim last, so that no new attempt finds the records of this one. */
  async delete(): Promise<void> {
    for (const kind of ['end', 'final', 'sent', 'claim'] as const) {
      await this.store.delete(this.name(kind));
    }
  }

  private name(kind: keyof Records): string {
    return `purchase.${this.hash}.${this.number}.${kind}`;
  }
}

/** Purchases has the references of one wallet on one network. */
export class Purchases {
  constructor(
    private readonly store: PurchaseStore,
    /** The network's hash and the wallet, as each claim has them. */
    readonly owner: { readonly network: string; readonly wallet: Key },
  ) {}

  first(reference: string): Attempt {
    const text = `${this.owner.network} ${this.owner.wallet} ${checkReference(reference)}`;
    return new Attempt(this.store, createHash('sha256').update(text).digest('hex'), 1);
  }

  /** Returns the claimed attempts of a reference, the oldest first. */
  async attempts(reference: string): Promise<Attempt[]> {
    const claimed: Attempt[] = [];
    for (let attempt = this.first(reference); claimed.length < mostAttempts && (await attempt.isClaimed()); attempt = attempt.next()) {
      claimed.push(attempt);
    }
    return claimed;
  }

  async find(reference: string): Promise<Purchase | undefined> {
    const latest = (await this.attempts(reference)).at(-1);
    return latest && this.describe(latest);
  }

  /** Returns all purchases, the oldest first. */
  async list(): Promise<Purchase[]> {
    const purchases = await inBatches(await this.latest(), ({ attempt }) => this.describe(attempt));
    return purchases.sort((a, b) => a.time - b.time);
  }

  /** Runs a task on each attempt that has no end, and returns the results that are not undefined. */
  async eachOpen<T>(task: (attempt: Attempt, claim: Records['claim']) => Promise<T | undefined>): Promise<T[]> {
    return inBatches((await this.latest()).filter(({ hasEnd }) => !hasEnd), async ({ attempt }) => {
      const claim = await this.ownClaim(attempt);
      return claim && task(attempt, claim);
    });
  }

  /** Finds the latest attempt of every reference in the store, from the names alone. */
  private async latest(): Promise<{ attempt: Attempt; hasEnd: boolean }[]> {
    const names = new Set(await this.store.names());
    const numbers = new Map<string, number>();
    for (const name of names) {
      const [, hash, number] = /^purchase\.([0-9a-f]{64})\.(\d+)\.claim$/.exec(name) ?? [];
      if (hash !== undefined) {
        numbers.set(hash, Math.max(numbers.get(hash) ?? 0, Number(number)));
      }
    }
    return [...numbers].map(([hash, number]) => ({ attempt: new Attempt(this.store, hash, number), hasEnd: names.has(`purchase.${hash}.${number}.end`) }));
  }

  private async ownClaim(attempt: Attempt): Promise<Records['claim'] | undefined> {
    const claim = await attempt.get('claim');
    return claim?.network === this.owner.network && claim.wallet === this.owner.wallet ? claim : undefined;
  }

  private async describe(attempt: Attempt): Promise<Purchase | undefined> {
    const claim = await this.ownClaim(attempt);
    if (claim === undefined) {
      return undefined;
    }

    const { reference, method, url, payee, mint, time } = claim;
    const call = { reference, method, url, payee, mint, time };
    const end = await attempt.get('end');
    if (end === undefined) {
      const id = (await attempt.get('sent'))?.id;
      return { ...call, state: 'open', amount: BigInt(claim.amount), fee: 0n, ...(id && { id }) };
    }
    return end.state === 'paid'
      ? { ...call, state: 'paid', amount: BigInt(end.amount), fee: BigInt(end.fee), id: end.id }
      : { ...call, state: 'unpaid', amount: 0n, fee: 0n };
  }
}

function parseObject(bytes: Uint8Array): Record<string, unknown> | undefined {
  try {
    const value: unknown = JSON.parse(Buffer.from(bytes).toString());
    return typeof value === 'object' && value !== null && !Array.isArray(value) ? (value as Record<string, unknown>) : undefined;
  } catch {
    return undefined;
  }
}

async function inBatches<Item, T>(items: readonly Item[], task: (item: Item) => Promise<T | undefined>): Promise<T[]> {
  const results: (T | undefined)[] = [];
  for (let first = 0; first < items.length; first += mostReads) {
    results.push(...(await Promise.all(items.slice(first, first + mostReads).map(task))));
  }
  return results.filter((result) => result !== undefined);
}
