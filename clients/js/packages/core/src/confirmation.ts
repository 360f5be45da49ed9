import { sha256 } from '@noble/hashes/sha2.js';

import { concatBytes, encodeHex, hashFromBytes, keyBytes, littleEndian, utf8Bytes } from './bytes.js';
import { CborFault } from './cbor.js';
import { checkCommits, checkLeast, verifyEpochs } from './certificate.js';
import type { LeastCommittee } from './certificate.js';
import { PARADOX_ERROR__CERTIFICATE__INVALID, PARADOX_ERROR__RECEIPT__INVALID_PROOF } from './codes.js';
import type { Fields } from './copies.js';
import type { EpochVerifier } from './epochs.js';
import { ParadoxError } from './errors.js';
import { commitMessage } from './header.js';
import { networkHash } from './network.js';
import type { NetworkFile } from './network.js';
import { acceptedLeaf, parseProof, proofFault } from './receipt.js';
import type { Receipt } from './receipt.js';
import { readRecord } from './record.js';
import type { Hash } from './types.js';

/** A proof that a quorum has put an intent into a slice (docs/spec/slices.md). Its certificate has the slice as its body. */
export type Confirmation = Receipt;

/** The slice that a confirmation proves. */
export interface Slice {
  /** The epoch whose members have signed it. */
  readonly epoch: number;
  readonly height: bigint;
  readonly generation: number;
  /** Its number in the height, from 1. */
  readonly number: number;
  /** When the height is due, in unix seconds. */
  readonly time: bigint;
  /** The confirmation counts before this time, in unix seconds. Afterwards only the receipt does. */
  readonly until: bigint;
  /** What the votes sign, in hexadecimal. */
  readonly digest: string;
}

/** The longest body of a slice, in bytes. */
const maxSliceBytes = 8 << 10;

/** How far a verifier's clock may be behind the members', in seconds. */
const clockTolerance = 30n;

/** What a verifier knows besides the network file. */
export interface ConfirmationOptions {
  /** The current committee. Without it, every past one passes. */
  readonly least?: LeastCommittee | undefined;
  /** The time in unix seconds. With it, a slice that is due more than a window and 30 s later is refused. */
  readonly now?: bigint;
  /** Checks the members' signatures in place of `verifySignature`, whose results it must give: from a cache, for example. */
  readonly verify?: ((key: string, message: Uint8Array, signature: Uint8Array) => boolean) | undefined;
  /** The result of `networkHash` for the file, which saves computing it. */
  readonly hash?: Hash;
  /** The result of `createEpochVerifier` for the file, which saves checking known changes of members. */
  readonly epochVerifier?: EpochVerifier;
}

/** Reads the Confirmation object of the HTTP API. It throws if a readable field differs from the signed one. */
export function parseConfirmation(value: unknown): Confirmation {
  return parseProof(value, 'slice_body', sliceCopies);
}

/** Returns the copies of a slice that a confirmation has. */
export function sliceCopies(body: Uint8Array): Fields {
  const { height, number, time } = decodeSlice(body);
  return { height: Number(height), slice: number, time: Number(time), slice_body: null };
}

/** Checks a confirmation with the network file alone, and returns its slice. The caller compares `until` with the clock. */
export function verifyConfirmation(file: NetworkFile, { id, proof, certificate, epochs }: Confirmation, options: ConfirmationOptions = {}): Slice {
  const { least, now, verify, hash = networkHash(file) } = options;
  const invalid = (detail: string): Error => new ParadoxError(PARADOX_ERROR__CERTIFICATE__INVALID, { detail });
  if (file.params.slice_ms === undefined) {
    throw invalid('the network has no window, so it confirms nothing');
  }

  const { members, epoch } = options.epochVerifier?.(epochs) ?? verifyEpochs(file, epochs, verify, hash);
  checkLeast(file, epochs, least);
  const body = decodeSlice(certificate.body);
  if (body.network !== hash || body.epoch !== epoch) {
    throw invalid(`its slice is of network ${body.network} and epoch ${body.epoch}`);
  }

  const domain = sha256(concatBytes(utf8Bytes('paradox/slice/1'), keyBytes(body.network), littleEndian(body.number, 4)));
  const digest = sha256(concatBytes(utf8Bytes('paradox/slice-body/1'), certificate.body));
  checkCommits(members, certificate, body.view, commitMessage(hashFromBytes(domain), body, certificate.view, digest), verify);

  const detail = proofFault({ ...proof, leaf: acceptedLeaf(id) }, body.root);
  if (detail !== undefined) {
    throw new ParadoxError(PARADOX_ERROR__RECEIPT__INVALID_PROOF, { id, detail });
  }

  const { height, generation, number, time } = body;
  const slice = { epoch, height, generation, number, time, until: time + BigInt(file.params.max_wait_ms) / 1000n, digest: encodeHex(digest) };
  if (now !== undefined && isAhead(slice, now)) {
    throw invalid(`its time is ${time - now} s ahead of this machine's clock`);
  }
  return slice;
}

/** Reports whether a slice is due later than honest members could have made it at `now`, in unix seconds. */
export function isAhead({ time, until }: Slice, now: bigint): boolean {
  return time > now + (until - time) + clockTolerance;
}

/** Reads the fields of a slice's body that a confirmation needs, and checks the form of the others. */
function decodeSlice(body: Uint8Array) {
  return readRecord('slice', body, maxSliceBytes, (r) => {
    r.version();
    ['leader', 'previous', 'cut_hash'].forEach((name) => r.bytes(name, 32));
    ['cut_number', 'bytes'].forEach((name) => r.integer(name));
    r.list('bundles');
    const number = r.u32('slice');
    if (typeof r.take('last') !== 'boolean' || number === 0) {
      throw new CborFault('last must be true or false, and slice at least 1');
    }

    return {
      network: hashFromBytes(r.bytes('network', 32)),
      epoch: r.u32('epoch'),
      height: r.positive('height'),
      generation: r.u32('generation'),
      number,
      view: r.u32('view'),
      time: r.integer('time'),
      root: r.bytes('root', 32),
    };
  });
}
