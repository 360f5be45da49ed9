import { amendmentFields, decodeAmendment } from '../amendment.js';
import { compareBytes, hashFromBytes, keyBytes } from '../bytes.js';
import { CborFault, Link, encodeCbor } from '../cbor.js';
import { linkCid, parseCid } from '../cid.js';
import type { Amendment } from '../networkfile.js';
import { readRecord } from '../record.js';
import type { Hash } from '../types.js';

/** The longest batch root, in bytes: every IPFS client takes such a block. */
export const maxBatchRootBytes = 1 << 20;

/** A bundle that a batch takes intents from. */
export interface TakenBundle {
  /** The CID's text. */
  readonly bundle: string;
  /** The places of the intents taken, ascending. */
  readonly taken: readonly number[];
}

/** The root block of a batch (docs/spec/batch.md). */
export interface BatchRoot {
  readonly network: Hash;
  readonly height: bigint;
  /** The CID of the batch before; undefined for the first. */
  readonly previous?: string | undefined;
  /** Strictly ascending by the CID's bytes. */
  readonly bundles: readonly TakenBundle[];
  /** What an adopting height changes. Such a root has no bundles. */
  readonly amendment?: Amendment;
}

/** The canonical dag-cbor of a batch root. */
export function encodeBatchRoot(root: BatchRoot): Uint8Array {
  return encodeCbor({
    v: 1,
    network: keyBytes(root.network),
    height: root.height,
    previous: root.previous === undefined ? null : new Link(parseCid(root.previous)),
    bundles: root.bundles.map((b) => ({ bundle: new Link(parseCid(b.bundle)), taken: bitmap(b.taken) })),
    amendment: root.amendment && amendmentFields(root.amendment),
  });
}

function bitmap(places: readonly number[]): Uint8Array {
  const out = new Uint8Array(Math.floor(Math.max(...places) / 8) + 1);
  for (const p of places) {
    out[Math.floor(p / 8)]! |= 1 << p % 8;
  }
  return out;
}

/** Reads a root block and refuses any other bytes than {@link encodeBatchRoot} writes. */
export function decodeBatchRoot(block: Uint8Array): BatchRoot {
  return readRecord('batch root', block, maxBatchRootBytes, (r) => {
    r.version();
    const network = hashFromBytes(r.bytes('network', 32));
    const height = r.positive('height');
    const previous = r.take('previous');
    let last: Uint8Array | undefined;
    const bundles = r.list('bundles').map((v) => {
      const b = r.nested('bundles', v);
      const bundle = linkCid(b.take('bundle'));
      const taken = places(b.bytesUpTo('taken', 32));
      b.end();
      const cid = parseCid(bundle);
      if (last !== undefined && compareBytes(last, cid) >= 0) {
        throw new CborFault('bundles do not ascend');
      }
      last = cid;
      return { bundle, taken };
    });
    const root = { network, height, previous: previous === null ? undefined : linkCid(previous), bundles };

    const amendment = r.optional('amendment');
    if (amendment !== undefined && bundles.length > 0) {
      throw new CborFault('a root with an amendment takes no intents');
    }
    return amendment === undefined ? root : { ...root, amendment: decodeAmendment(amendment) };
  });
}

function places(bits: Uint8Array): number[] {
  if (bits.length === 0 || bits.at(-1) === 0) {
    throw new CborFault('a bitmap takes nothing, or is longer than it must be');
  }
  return Array.from({ length: 8 * bits.length }, (_, k) => k).filter((k) => (bits[Math.floor(k / 8)]! >> k % 8) & 1);
}
