// Compares the readable fields of a proof's JSON with those that its signed bytes give (docs/spec/receipt.md). A field
// that is absent or null claims nothing, so it is not compared.
import { encodeHex } from './bytes.js';
import type { Certificate } from './certificate.js';
import { decodeHeader, digestOf } from './header.js';

// A stranger writes the names of extra fields, so a sentence quotes only so many, of so many plain characters.
const maxNames = 8;
const maxNameLength = 40;

export type Fields = Readonly<Record<string, unknown>>;

/** The sorted paths of fields, such as `epochs[0].members[1].name`. */
export interface Comparison {
  /** The fields whose values are not the signed ones. */
  readonly differing: string[];
  /** The fields that the signed form lacks. An empty list is not among them. */
  readonly extra: string[];
}

const isObject = (value: unknown): value is Fields => typeof value === 'object' && !Array.isArray(value);
const isEmpty = (value: unknown): boolean => value === null || (Array.isArray(value) && value.length === 0);

/** Compares JSON with the JSON of what was signed. A null in `signed` accepts any value. */
export function compareCopies(value: unknown, signed: Fields): Comparison {
  const differing: string[] = [];
  const extra: string[] = [];

  function compare(path: string, given: unknown, want: unknown): void {
    if (given === null || given === undefined || want === null) {
      return;
    }
    if (Array.isArray(want) && Array.isArray(given) && given.length === want.length) {
      given.forEach((item, k) => compare(`${path}[${k}]`, item, want[k]));
    } else if (isObject(want) && isObject(given)) {
      const prefix = path && `${path}.`;
      for (const [name, item] of Object.entries(given)) {
        if (Object.hasOwn(want, name)) {
          compare(prefix + name, item, want[name]);
        } else if (!isEmpty(item)) {
          extra.push(prefix + name.replace(/[^\w-]/gu, '?').slice(0, maxNameLength));
        }
      }
    } else if (given !== want) {
      differing.push(path);
    }
  }

  compare('', value, signed);
  return { differing: differing.sort(), extra: [...new Set(extra)].sort() };
}

/** Returns "the field a" or "the fields a, b" for some paths. */
export function fieldPhrase(paths: readonly string[]): string {
  const more = paths.length > maxNames ? ` and ${paths.length - maxNames} more` : '';
  return `the field${paths.length === 1 ? '' : 's'} ${paths.slice(0, maxNames).join(', ')}${more}`;
}

/** Returns the copies of a header that a receipt has. */
export function headerCopies(body: Uint8Array): Fields {
  const h = decodeHeader(body);
  const header = {
    network: h.network, epoch: h.epoch, height: Number(h.height), generation: h.generation, time: Number(h.time),
    view: h.view, leader: h.leader, vrf_output: h.vrfOutput, vrf_proof: h.vrfProof, previous: h.previous,
    batch: h.batch, count: Number(h.count), bytes: Number(h.bytes), outcome_root: h.outcomeRoot,
    state_digest: h.stateDigest, cut_number: String(h.cutNumber), cut_hash: h.cutHash,
    settlement_head: h.settlementHead, members: h.members ?? [], digest: encodeHex(digestOf(h, body)),
  };
  return { height: header.height, outcome_root: h.outcomeRoot, header, header_body: null, leaf: null };
}

/** Returns the fields that receipts and confirmations share. Those that are verified themselves are null. */
export function sharedFields(proof: { certificate: Certificate; epochs: readonly Certificate[] }): Fields {
  const fieldsOf = ({ signatures }: Certificate): Fields => ({
    view: null,
    signatures: signatures.map(() => ({ member: null, sig: null })),
  });
  const epochs = proof.epochs.map((change) => ({
    members: decodeHeader(change.body).members ?? null,
    header_body: null,
    certificate: fieldsOf(change),
  }));
  return { id: null, index: null, size: null, path: null, certificate: fieldsOf(proof.certificate), epochs };
}
