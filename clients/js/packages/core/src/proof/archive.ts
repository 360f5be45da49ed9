import { isLaterAmendment } from '../amendment.js';
import { compareBytes } from '../bytes.js';
import { CborReader } from '../cbor.js';
import { decodeCertificate } from '../certificate.js';
import type { Certificate } from '../certificate.js';
import { parseCid } from '../cid.js';
import { PARADOX_ERROR__INTENT__INVALID } from '../codes.js';
import { isParadoxError } from '../errors.js';
import { decodeHeader } from '../header.js';
import type { Header } from '../header.js';
import { newestIntentVersion } from '../intent/form.js';
import { intentId } from '../intent/text.js';
import { verifyIntent } from '../intent/verify.js';
import { decodeIntentList, encodeIntent, maxListBytes } from '../intent/wire.js';
import { decodeBatchRoot, maxBatchRootBytes } from '../ledger/batch.js';
import type { BatchRoot, TakenBundle } from '../ledger/batch.js';
import { networkOf } from '../network.js';
import type { NetworkFile } from '../network.js';
import type { IntentId, Network, SignedIntent } from '../types.js';
import type { Car } from './car.js';

/** How far a check is: signatures of intents that were checked, of all; 0 of 0 while the file is read. */
export interface ProofProgress {
  readonly checked: number;
  readonly intents: number;
}

export const reading: ProofProgress = { checked: 0, intents: 0 };

/** A LaterFormat is the error for what only a later release can read. */
export class LaterFormat extends Error {}

/** The reason why an intent of a later format cannot be checked. */
export const laterFormat = 'it has an intent of a later format, which only an upgrade can read';

/** Returns why a check cannot go on, if its error may only mean that the client or its network file is out of date. */
export function outdatedBy(error: unknown): string | undefined {
  if (isParadoxError(error, PARADOX_ERROR__INTENT__INVALID) && error.context.code === 'unknown_mint') {
    return `the mint ${error.context.detail}`;
  }
  return error instanceof LaterFormat ? error.message : undefined;
}

/** Reports whether the `v` of an intent is that of a later format. */
export const isLaterVersion = (v: unknown): boolean => (typeof v === 'bigint' || Number.isInteger(v)) && Number(v) > newestIntentVersion;

/** Reports whether a bundle has an intent of a later format. Only `v`, the first field, counts, since any other can change. */
function hasLaterFormat(bundle: Uint8Array): boolean {
  const reader = new CborReader(bundle);
  try {
    for (reader.head(); !reader.done; reader.value()) {
      const intent = new CborReader(bundle.subarray(reader.at));
      intent.head();
      if (intent.value() === 'v' && isLaterVersion(intent.value())) {
        return true;
      }
    }
  } catch {
    // The caller has the error of a malformed bundle.
  }
  return false;
}

function readBundle(block: Uint8Array): SignedIntent[] {
  try {
    return decodeIntentList(block);
  } catch (error) {
    throw block.length <= maxListBytes && hasLaterFormat(block) ? new LaterFormat(laterFormat) : error;
  }
}

function hasLaterRules(root: Uint8Array): boolean {
  try {
    const fields = new CborReader(root).value();
    return fields instanceof Map && isLaterAmendment(fields.get('amendment'));
  } catch {
    return false; // The caller has the error of a malformed root.
  }
}

function readRoot(block: Uint8Array): BatchRoot {
  if (block.length <= maxBatchRootBytes && hasLaterRules(block)) {
    throw new LaterFormat('it adopts rules of a later release, which only an upgrade can read');
  }
  return decodeBatchRoot(block);
}

/** Reads a bundle and gives the intents that the batch takes from it, by their ids. */
function takeIntents(network: Network, car: Car, { bundle, taken }: TakenBundle): [IntentId, SignedIntent][] {
  const block = car.blocks.get(bundle);
  if (block === undefined) {
    throw new Error(`bundle ${bundle}: the block is missing`);
  }
  const list = readBundle(block).map((signed): [IntentId, SignedIntent] => [intentId(network, signed), signed]);
  return taken.map((place) => {
    const found = list[place];
    if (found === undefined) {
      throw new Error(`it takes intent ${place} of bundle ${bundle}, which has ${list.length}`);
    }
    return found;
  });
}

/**
 * Checks that a batch is whole: no block is missing, it is of the network and within its limits, takes no intent twice, and every
 * signature holds. It pauses after each bundle and each signature. The result is the height and the number of intents.
 */
export function* verifyBatch(file: NetworkFile, car: Car): Generator<ProofProgress, { height: bigint; intents: number }, void> {
  const network = networkOf(file);
  const block = car.blocks.get(car.root);
  if (block === undefined) {
    throw new Error(`the root block ${car.root} is missing`);
  }
  const root = readRoot(block);
  if (root.network !== network.hash) {
    throw new Error(`it is of network ${root.network}`);
  }

  const all = new Map<IntentId, SignedIntent>();
  let size = block.length;
  for (const bundle of root.bundles) {
    for (const [id, signed] of takeIntents(network, car, bundle)) {
      if (all.has(id)) {
        throw new Error(`it takes ${id} twice`);
      }
      all.set(id, signed);
      size += encodeIntent(signed).length;
    }
    if (all.size > file.params.max_intents || size > file.params.max_batch_bytes) {
      const cause = `it has more than ${file.params.max_intents} intents or ${file.params.max_batch_bytes} bytes`;
      throw new Error(`${cause}; \`paradox network update\` gets raised limits`);
    }
    yield reading;
  }

  let checked = 0;
  for (const signed of all.values()) {
    verifyIntent(network, signed);
    yield { checked: ++checked, intents: all.size };
  }
  return { height: root.height, intents: all.size };
}

/** A certificate with the changes of the members before it, oldest first. */
export interface Decision {
  readonly certificate: Certificate;
  readonly epochs: readonly Certificate[];
}

interface Found {
  readonly cid: Uint8Array;
  readonly header: Header;
  readonly certificate: Certificate;
}

/** Reads a block as a certificate; undefined for a block of the batch. */
function certificateOf(cid: string, block: Uint8Array): Found | undefined {
  try {
    const certificate = decodeCertificate(block);
    return { cid: parseCid(cid), header: decodeHeader(certificate.body), certificate };
  } catch {
    return undefined;
  }
}

/** Finds the certificate of the batch, if the archive has one. It checks no signature, and pauses after each block. */
export function* findDecision(car: Car): Generator<ProofProgress, Decision | undefined, void> {
  const found: Found[] = [];
  for (const [cid, block] of car.blocks) {
    const one = certificateOf(cid, block);
    if (one !== undefined) {
      found.push(one);
    }
    yield reading;
  }

  // By their CIDs first: of two certificates of the batch, everyone takes the same.
  found.sort((a, b) => compareBytes(a.cid, b.cid));
  const own = found.find((f) => f.header.batch === car.root);
  const changes = found.filter((f) => f.header.members !== undefined && f.header.batch !== car.root);
  changes.sort((a, b) => Number(a.header.height - b.header.height));
  return own && { certificate: own.certificate, epochs: changes.map((f) => f.certificate) };
}
