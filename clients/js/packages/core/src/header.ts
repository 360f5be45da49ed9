import { concatBytes, decodeHex, encodeHex, hashFromBytes, keyBytes, keyFromBytes, littleEndian, utf8Bytes } from './bytes.js';
import { CborFault, Link, encodeCbor } from './cbor.js';
import type { CborValue } from './cbor.js';
import { cidFromHash, linkCid, parseCid } from './cid.js';
import { maxMembers } from './network.js';
import { sha256 } from './platform.js';
import { readRecord } from './record.js';
import type { RecordReader } from './record.js';
import type { Hash, Key, Member } from './types.js';

/** The longest header body, in bytes: about 600, and 21 members of at most 160. */
export const maxHeaderBytes = 8 << 10;

/** What a committee votes on (docs/spec/header.md). Digests are lower-case hexadecimal, the batch is the text of its CID. */
export interface Header {
  readonly network: Hash;
  readonly epoch: number;
  readonly height: bigint;
  readonly generation: number;
  /** Unix seconds. */
  readonly time: bigint;
  /** The view of its first proposal. */
  readonly view: number;
  readonly leader: Key;
  readonly vrfOutput: string;
  readonly vrfProof: string;
  readonly previous: string;
  readonly batch: string;
  /** Intents of the batch. */
  readonly count: bigint;
  readonly bytes: bigint;
  readonly outcomeRoot: string;
  readonly stateDigest: string;
  readonly cutNumber: bigint;
  readonly cutHash: string;
  readonly settlementHead: string;
  /** The whole new set, where the height changes the members. */
  readonly members?: readonly Member[];
}

/** One agreement: a height may be decided again in a later generation. */
export type Instance = Pick<Header, 'epoch' | 'height' | 'generation'>;

/** The canonical dag-cbor of a header. */
export function encodeHeader(h: Header): Uint8Array {
  return encodeCbor({
    v: 1,
    network: keyBytes(h.network),
    epoch: h.epoch,
    height: h.height,
    generation: h.generation,
    time: h.time,
    view: h.view,
    leader: keyBytes(h.leader),
    vrf_output: decodeHex(h.vrfOutput, 32),
    vrf_proof: decodeHex(h.vrfProof),
    previous: decodeHex(h.previous, 32),
    batch: new Link(parseCid(h.batch)),
    count: h.count,
    bytes: h.bytes,
    outcome_root: decodeHex(h.outcomeRoot, 32),
    state_digest: decodeHex(h.stateDigest, 32),
    cut_number: h.cutNumber,
    cut_hash: decodeHex(h.cutHash, 32),
    settlement_head: decodeHex(h.settlementHead, 32),
    members: h.members?.map((m) => ({ name: m.name, key: keyBytes(m.key), vrf: decodeHex(m.vrf, 33), weight: m.weight })),
  });
}

/** Reads a header body and refuses any other bytes than {@link encodeHeader} writes. */
export function decodeHeader(body: Uint8Array): Header {
  return readRecord('header', body, maxHeaderBytes, (r) => {
    r.version();
    const header = {
      network: hashFromBytes(r.bytes('network', 32)),
      epoch: r.u32('epoch'),
      height: r.positive('height'),
      generation: r.u32('generation'),
      time: r.integer('time'),
      view: r.u32('view'),
      leader: keyFromBytes(r.bytes('leader', 32)),
      vrfOutput: encodeHex(r.bytes('vrf_output', 32)),
      vrfProof: encodeHex(r.bytesUpTo('vrf_proof', 128)),
      previous: encodeHex(r.bytes('previous', 32)),
      batch: linkCid(r.take('batch')),
      count: r.integer('count'),
      bytes: r.integer('bytes'),
      outcomeRoot: encodeHex(r.bytes('outcome_root', 32)),
      stateDigest: encodeHex(r.bytes('state_digest', 32)),
      cutNumber: r.integer('cut_number'),
      cutHash: encodeHex(r.bytes('cut_hash', 32)),
      settlementHead: encodeHex(r.bytes('settlement_head', 32)),
    };
    const members = r.optional('members');
    return members === undefined ? header : { ...header, members: readMembers(r, members) };
  });
}

function readMembers(r: RecordReader, value: CborValue): Member[] {
  if (!Array.isArray(value) || value.length < 1 || value.length > maxMembers) {
    throw new CborFault(`members must be a list of 1 to ${maxMembers}`);
  }
  return value.map((v) => {
    const m = r.nested('members', v);
    const member = { name: m.text('name', 64), key: keyFromBytes(m.bytes('key', 32)), vrf: encodeHex(m.bytes('vrf', 33)), weight: m.uint('weight', 0xffff) };
    m.end();
    return member;
  });
}

/** The header digest of a body: what commits sign, and what the vault can compute from the body's hash. */
export function headerDigest(body: Uint8Array): Uint8Array {
  return digestOf(decodeHeader(body), body);
}

/** Returns the digest of a body that is already decoded. */
export function digestOf(h: Header, body: Uint8Array): Uint8Array {
  return sha256(
    concatBytes(
      utf8Bytes('paradox/header/1'),
      sha256(body),
      littleEndian(h.epoch, 4),
      littleEndian(h.height, 8),
      littleEndian(h.generation, 4),
      littleEndian(h.cutNumber, 8),
      decodeHex(h.settlementHead, 32),
    ),
  );
}

function voteMessage(domain: string, network: Hash, i: Instance, view: number, digest: Uint8Array): Uint8Array {
  return concatBytes(
    utf8Bytes(domain), keyBytes(network), littleEndian(i.epoch, 4), littleEndian(i.height, 8), littleEndian(i.generation, 4), littleEndian(view, 4), digest,
  );
}

/** What a COMMIT signs. */
export function commitMessage(network: Hash, instance: Instance, view: number, digest: Uint8Array): Uint8Array {
  return voteMessage('paradox/commit/1', network, instance, view, digest);
}

/** What a PREPARE signs. */
export function prepareMessage(network: Hash, instance: Instance, view: number, digest: Uint8Array): Uint8Array {
  return voteMessage('paradox/prepare/1', network, instance, view, digest);
}

/** The CID of a block: a bundle or a batch root. */
export function blockCid(block: Uint8Array): string {
  return cidFromHash(sha256(block));
}
