import { compareBytes, concatBytes, decodeHex, encodeHex, idDigest, parseIntentId, parseKey, parseSignature } from './bytes.js';
import { checkLeast, verifyDecision } from './certificate.js';
import type { Certificate, LeastCommittee } from './certificate.js';
import { PARADOX_ERROR__ENCODING__INVALID_JSON, PARADOX_ERROR__RECEIPT__INVALID_PROOF } from './codes.js';
import { compareCopies, fieldPhrase, headerCopies, sharedFields } from './copies.js';
import type { Fields } from './copies.js';
import type { EpochVerifier } from './epochs.js';
import { ParadoxError } from './errors.js';
import { maxHeaderBytes } from './header.js';
import type { Header } from './header.js';
import { maxMembers } from './network.js';
import type { NetworkFile } from './network.js';
import { sha256 } from './platform.js';
import type { Hash, IntentId } from './types.js';

/** An inclusion proof of RFC 6962 (SHA-256). */
export interface Proof {
  readonly leaf: Uint8Array;
  readonly index: number;
  readonly size: number;
  readonly path: readonly Uint8Array[];
}

/** What proves to anyone with the network file that a committee accepted an intent. */
export interface Receipt {
  readonly id: IntentId;
  readonly proof: Proof;
  readonly certificate: Certificate;
  /** The certificates that changed the members before it, from the first on. */
  readonly epochs: readonly Certificate[];
}

// Bounds of what a node may make a client compute. A tree of 2^53 leaves has a path of 53.
const longestPath = 53;
const mostEpochs = 4096;
// A leaf of the outcome tree: an owner and an item's text (docs/spec/batch.md).
const longestLeaf = 256;

function leafHash(leaf: Uint8Array): Uint8Array {
  return sha256(concatBytes(Uint8Array.of(0x00), leaf));
}

function nodeHash(left: Uint8Array, right: Uint8Array): Uint8Array {
  return sha256(concatBytes(Uint8Array.of(0x01), left, right));
}

/** The leaf data of an accepted intent. */
export function acceptedLeaf(id: IntentId): Uint8Array {
  return concatBytes(Uint8Array.of(0x01), idDigest(id));
}

/** Gives the fault of a proof that does not lead from its leaf to the root; undefined if it does. */
export function proofFault(proof: Proof, root: Uint8Array): string | undefined {
  const hash = rootOf(proof);
  if (typeof hash === 'string') {
    return hash;
  }
  return compareBytes(hash, root) === 0 ? undefined : `it leads to ${encodeHex(hash)}, not ${encodeHex(root)}`;
}

/** Returns the root to which a proof leads, or its fault. */
function rootOf(proof: Proof): Uint8Array | string {
  if (proof.index < 0 || proof.index >= proof.size) {
    return `leaf ${proof.index} of ${proof.size}`;
  }
  let hash = leafHash(proof.leaf);
  let used = 0;
  for (let at = proof.index, last = proof.size - 1; last > 0; at = Math.floor(at / 2), last = Math.floor(last / 2)) {
    if (at % 2 === 0 && at === last) {
      continue; // the odd one of its level rises unchanged
    }
    const sibling = proof.path[used++];
    if (sibling === undefined) {
      return 'the path is too short';
    }
    hash = at % 2 === 1 ? nodeHash(sibling, hash) : nodeHash(hash, sibling);
  }
  return used < proof.path.length ? 'the path is too long' : hash;
}

/** The root of a Merkle tree of RFC 6962 over leaf data. */
export function merkleRoot(leaves: readonly Uint8Array[]): Uint8Array {
  if (leaves.length === 0) {
    return sha256(new Uint8Array());
  }
  let level = leaves.map(leafHash);
  while (level.length > 1) {
    const next: Uint8Array[] = [];
    for (let k = 0; k < level.length; k += 2) {
      const right = level[k + 1];
      next.push(right === undefined ? level[k]! : nodeHash(level[k]!, right));
    }
    level = next;
  }
  return level[0]!;
}

/**
 * Checks a receipt with nothing but the network file, and gives the header that accepted the intent. That the height was settled,
 * only the vault on Solana shows. The header has the epoch; without `least`, every past committee passes.
 * `hash` is the file's hash, if the caller has computed it already.
 */
export function verifyReceipt(
  file: NetworkFile, receipt: Receipt,
  { least, epochVerifier, hash }: { readonly least?: LeastCommittee | undefined; readonly epochVerifier?: EpochVerifier; readonly hash?: Hash } = {},
): Header {
  const { header } = verifyDecision(file, receipt.epochs, receipt.certificate, epochVerifier?.(receipt.epochs), hash);
  checkLeast(file, receipt.epochs, least);
  const fault =
    compareBytes(receipt.proof.leaf, acceptedLeaf(receipt.id)) === 0
      ? proofFault(receipt.proof, decodeHex(header.outcomeRoot, 32))
      : 'its leaf is not that of the intent';
  if (fault !== undefined) {
    throw new ParadoxError(PARADOX_ERROR__RECEIPT__INVALID_PROOF, { id: receipt.id, detail: fault });
  }
  return header;
}

type Json = Readonly<Record<string, unknown>>;

function wrong(detail: string): Error {
  return new ParadoxError(PARADOX_ERROR__ENCODING__INVALID_JSON, { what: 'receipt', detail });
}

function object(value: unknown, name: string): Json {
  if (typeof value !== 'object' || value === null || Array.isArray(value)) {
    throw wrong(`${name} must be an object`);
  }
  return value as Json;
}

function text(value: unknown, name: string): string {
  if (typeof value !== 'string') {
    throw wrong(`${name} must be a string`);
  }
  return value;
}

/** Reads hexadecimal of a bounded length: a text of megabytes is refused before it is decoded. */
function hex(value: unknown, name: string, longest: number): Uint8Array {
  const digits = text(value, name);
  if (digits.length > 2 * longest) {
    throw wrong(`${name} must have at most ${longest} bytes`);
  }
  return decodeHex(digits);
}

function whole(value: unknown, name: string, most = Number.MAX_SAFE_INTEGER): number {
  if (typeof value !== 'number' || !Number.isSafeInteger(value) || value < 0 || value > most) {
    throw wrong(`${name} must be a whole number`);
  }
  return value;
}

function list(value: unknown, name: string, most: number): readonly unknown[] {
  if (!Array.isArray(value) || value.length > most) {
    throw wrong(`${name} must be a list of at most ${most}`);
  }
  return value as readonly unknown[];
}

function parseCertificate(holder: Json, body: string): Certificate {
  const c = object(holder['certificate'], 'certificate');
  return {
    body: hex(holder[body], body, maxHeaderBytes),
    view: whole(c['view'], 'view', 0xffff_ffff),
    signatures: list(c['signatures'], 'signatures', maxMembers).map((v) => {
      const s = object(v, 'signature');
      const sig = parseSignature(text(s['sig'], 'sig'));
      if (sig !== s['sig']) {
        throw wrong('sig must be base58');
      }
      return { member: parseKey(text(s['member'], 'member')), sig };
    }),
  };
}

/**
 * Reads the proof object of the HTTP API. Throws PARADOX_ERROR__RECEIPT__INVALID_PROOF if a copy of what a header body
 * contains (height, header, outcome root, members) differs from that body.
 */
export function parseReceipt(value: unknown): Receipt {
  return parseProof(value, 'header_body', headerCopies);
}

/** Reads the part of a receipt or a confirmation that is its intent's own. */
function parseOwnPart(r: Json, hasLeaf: boolean): Pick<Receipt, 'id' | 'proof'> {
  const id = parseIntentId(text(r['id'], 'id'));
  const proof = {
    leaf: hasLeaf ? hex(r['leaf'], 'leaf', longestLeaf) : acceptedLeaf(id),
    index: whole(r['index'], 'index'),
    size: whole(r['size'], 'size'),
    path: list(r['path'], 'path', longestPath).map((p) => decodeHex(text(p, 'path'), 32)),
  };
  return { id, proof };
}

/**
 * Takes a verified receipt or confirmation, and returns a reader for the other ones of its height or slice. That checks
 * an intent's own path, and gives the proof the known certificates. It returns nothing if the path does not hold.
 */
export function createSiblingReader(known: Receipt, kind: 'receipt' | 'confirmation'): (value: unknown) => Receipt | undefined {
  const root = rootOf(known.proof);
  return (value) => {
    const { id, proof } = parseOwnPart(object(value, 'receipt'), kind === 'receipt');
    const holds = typeof root !== 'string' && compareBytes(proof.leaf, acceptedLeaf(id)) === 0 && proofFault(proof, root) === undefined;
    return holds ? { ...known, id, proof } : undefined;
  };
}

/** Reads a receipt or, by the name of its body, a confirmation, whose leaf follows from its id. */
export function parseProof(
  value: unknown, body: 'header_body' | 'slice_body', copiesOf: (body: Uint8Array) => Fields,
): Receipt {
  const r = object(value, 'receipt');
  const proof = {
    ...parseOwnPart(r, body === 'header_body'),
    certificate: parseCertificate(r, body),
    epochs: parseEpochs(r['epochs'] ?? []),
  };

  let signed: Fields;
  try {
    signed = { ...sharedFields(proof), ...copiesOf(proof.certificate.body) };
  } catch {
    return proof; // A body that does not decode has nothing to compare with, and never verifies.
  }

  const { differing } = compareCopies(r, signed);
  if (differing.length > 0) {
    const detail = `it has been altered: what was signed differs from ${fieldPhrase(differing)}`;
    throw new ParadoxError(PARADOX_ERROR__RECEIPT__INVALID_PROOF, { id: proof.id, detail });
  }
  return proof;
}

/** Reads the list `epochs` of the HTTP API. */
export function parseEpochs(value: unknown): Certificate[] {
  return list(value, 'epochs', mostEpochs).map((v) => parseCertificate(object(v, 'epoch'), 'header_body'));
}
