// The proofs of one height or slice share a certificate, which a client verifies only once.
import { createSiblingReader } from '@phantom-paradox/core';
import type { Receipt } from '@phantom-paradox/core';

import { Recent } from './recent.js';

// How many certificates are kept. Waits need those of the last few heights and slices.
const maxCertificates = 64;

// The longest shared part that is kept, in characters. A node can pad it, and an honest one has a few thousand.
const maxSharedLength = 64 << 10;

/** A proof that holds, and what its certificate says. */
export interface Verified<T> {
  readonly proof: Receipt;
  readonly body: T;
}

/** Certificates has the verified certificates of one kind of proof. */
export class Certificates<T> {
  private readonly known = new Recent<string, { readonly read: (value: unknown) => Receipt | undefined; readonly body: T }>(maxCertificates);

  constructor(private readonly kind: 'receipt' | 'confirmation') {}

  /** Verifies a proof's JSON. If all but its intent's own part equals that of a verified one, it checks only that part. */
  verify(value: unknown, inFull: () => Verified<T>): Verified<T> {
    const shared = JSON.stringify({ ...(value as object), id: 0, leaf: 0, index: 0, path: 0 });
    const known = this.known.get(shared);
    const proof = known?.read(value);
    if (known !== undefined && proof !== undefined) {
      return { proof, body: known.body };
    }

    const verified = inFull();
    if (shared.length <= maxSharedLength) {
      this.known.set(shared, { read: createSiblingReader(verified.proof, this.kind), body: verified.body });
    }
    return verified;
  }
}
