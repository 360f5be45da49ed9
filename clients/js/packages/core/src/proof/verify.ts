import { encodeHex } from '../bytes.js';
import { verifyDecision, verifyEpochs } from '../certificate.js';
import type { Certificate } from '../certificate.js';
import {
  PARADOX_ERROR__PROOF__INVALID, PARADOX_ERROR__PROOF__UNREADABLE, PARADOX_ERROR__RECEIPT__INVALID_PROOF,
} from '../codes.js';
import { parseConfirmation, sliceCopies, verifyConfirmation } from '../confirmation.js';
import type { Slice } from '../confirmation.js';
import type { Fields } from '../copies.js';
import { compareCopies, fieldPhrase, headerCopies, sharedFields } from '../copies.js';
import { ParadoxError, getErrorMessage, isParadoxError } from '../errors.js';
import { mayBeJson } from '../filetext.js';
import { headerDigest } from '../header.js';
import { intentFromJson } from '../intent/json.js';
import { proceedsOf } from '../intent/shares.js';
import { intentText } from '../intent/text.js';
import { verifyIntent } from '../intent/verify.js';
import { networkHash, networkOf, totalWeight } from '../network.js';
import type { NetworkFile } from '../network.js';
import { parseReceipt, verifyReceipt } from '../receipt.js';
import type { Receipt } from '../receipt.js';
import type { Hash, Intent, IntentId, Key, Member, Share } from '../types.js';
import { findDecision, isLaterVersion, laterFormat, outdatedBy, reading, verifyBatch } from './archive.js';
import type { Decision, ProofProgress } from './archive.js';
import { readCar } from './car.js';
import { readProofJson } from './text.js';

export type { ProofProgress } from './archive.js';

/** The longest file that is read, in bytes: a batch of 32 MiB with its certificates fits. */
export const maxProofBytes = 64 << 20;
const maxReceiptBytes = 16 << 20;

/** What a file proves. The command `paradox receipt verify` tells the same in the same words. */
export interface ProofReport {
  /** The intent of a receipt. */
  readonly id?: IntentId;
  /** The text that its wallet signed, where the file has the intent too. */
  readonly intent?: string;
  /** Who receives what of a payment or an ask with shares, beginning with the main payee or the seller. */
  readonly payees?: readonly (Share & { readonly mint: Key })[];
  /** The batch's CID. It is empty for a confirmation. */
  readonly batch: string;
  /** The number of a confirmation's slice. */
  readonly slice?: number;
  /** A confirmation counts before this time, in unix seconds. */
  readonly until?: bigint;
  /** How many intents an exported batch has. */
  readonly intents?: number;
  readonly network: Hash;
  /** The epoch of the signers. */
  readonly epoch?: number;
  readonly height: bigint;
  /** When the height was decided, in unix seconds. */
  readonly time?: bigint;
  /** By which the vault on Solana shows that the height is final, lower-case hexadecimal. */
  readonly headerDigest?: string;
  /** The members who signed; none where the file has no certificate, and then the committee may never have seen the batch. */
  readonly signers: readonly Member[];
  readonly weight: number;
  readonly totalWeight: number;
  readonly proved: readonly string[];
  readonly notProved: readonly string[];
  /** The paths of the file's fields that the check does not cover, if it has any. `notProved` names them too. */
  readonly uncovered?: readonly string[];
}

/** What a verifier knows besides the network file. */
export interface ProofOptions {
  /** The time in unix seconds. With it, a confirmation that counts at that time passes too. */
  readonly now?: bigint;
}

function unreadable(detail: string): Error {
  return new ParadoxError(PARADOX_ERROR__PROOF__UNREADABLE, { detail });
}

/** What an error tells, without its number: for a message that quotes it. */
function reasonOf(error: unknown): string {
  if (isParadoxError(error)) {
    return getErrorMessage(error.code, error.context);
  }
  return error instanceof Error ? error.message : String(error);
}

function invalid(detail: string, cause?: unknown): Error {
  return new ParadoxError(PARADOX_ERROR__PROOF__INVALID, { detail: cause === undefined ? detail : `${detail}: ${reasonOf(cause)}` }, { cause });
}

/** The part of a report that a certificate proves. */
type Decided = Required<Pick<ProofReport, 'batch' | 'epoch' | 'network' | 'height' | 'time' | 'headerDigest' | 'signers' | 'weight' | 'totalWeight'>>;

function signedBy(certificate: Certificate, members: readonly Member[]): Pick<ProofReport, 'signers' | 'weight' | 'totalWeight'> {
  const signers = members.filter((m) => certificate.signatures.some((s) => s.member === m.key));
  return { signers, weight: totalWeight(signers), totalWeight: totalWeight(members) };
}

function decided(file: NetworkFile, { certificate, epochs }: Decision): Decided {
  try {
    const { header, members } = verifyDecision(file, epochs, certificate);
    return {
      batch: header.batch,
      network: header.network,
      epoch: header.epoch,
      height: header.height,
      time: header.time,
      headerDigest: encodeHex(headerDigest(certificate.body)),
      ...signedBy(certificate, members),
    };
  } catch (cause) {
    throw invalid('the certificate does not hold', cause);
  }
}

const notFinal = (height: bigint): string => `that height ${height} is final on chain: only the vault on Solana shows it; \`paradox receipt verify --rpc URL\` asks an endpoint`;

const objectOf = (value: unknown): Fields | undefined =>
  typeof value === 'object' && value !== null && !Array.isArray(value) ? (value as Fields) : undefined;

/** Reads the fields of a receipt or a confirmation, or of a node's answer with one. */
function readFields(data: Uint8Array): Fields {
  if (data.length > maxReceiptBytes) {
    throw unreadable(`it is larger than ${maxReceiptBytes >> 20} MiB, which no receipt is`);
  }
  try {
    return objectOf(readProofJson(data)) ?? {};
  } catch (cause) {
    throw unreadable(`it is not a receipt: ${reasonOf(cause)}`);
  }
}

/** Reads a receipt or a confirmation. An altered one is invalid, and one with any other fault unreadable. */
function parsed(what: string, parse: (value: unknown) => Receipt, value: unknown): Receipt {
  try {
    return parse(value);
  } catch (cause) {
    if (isParadoxError(cause, PARADOX_ERROR__RECEIPT__INVALID_PROOF)) {
      throw invalid(`the ${what} does not hold: ${cause.context.detail}`);
    }
    throw unreadable(`it is not a ${what}: ${reasonOf(cause)}`);
  }
}

function payeesOf(intent: Intent): Pick<ProofReport, 'payees'> {
  if (!('shares' in intent)) {
    return {};
  }
  const main = { to: intent.kind === 'pay' ? intent.to : intent.from, amount: proceedsOf(intent) };
  return { payees: [main, ...intent.shares].map((payee) => ({ ...payee, mint: intent.mint })) };
}

/** Gives the text and the payees of the intent beside a receipt, which must be signed and be the receipt's. */
function provenIntent(file: NetworkFile, id: IntentId, value: unknown): Pick<ProofReport, 'intent' | 'payees'> {
  if (isLaterVersion((Object(value) as { v?: unknown }).v)) {
    throw unreadable(laterFormat);
  }

  const network = networkOf(file);
  let actual: IntentId;
  let shown: Pick<ProofReport, 'intent' | 'payees'>;
  try {
    const signed = intentFromJson(network, JSON.stringify(value));
    actual = verifyIntent(network, signed);
    shown = { intent: intentText(network, signed), ...payeesOf(signed) };
  } catch (cause) {
    const outdated = outdatedBy(cause);
    throw outdated === undefined ? invalid('the intent beside the receipt', cause) : unreadable(outdated);
  }
  if (actual !== id) {
    throw invalid(`the intent beside the receipt is another one: ${actual}`);
  }
  return shown;
}

/** What a proof shows by itself. `signed` has the fields of its file as the signatures give them. */
interface Verified {
  readonly report: ProofReport & { readonly id: IntentId };
  readonly signed: Fields;
}

function acceptance(file: NetworkFile, value: unknown, isInAnswer: boolean): Verified {
  const receipt = parsed('receipt', parseReceipt, value);
  try {
    verifyReceipt(file, receipt);
  } catch (cause) {
    throw invalid('the receipt does not hold', cause);
  }

  const { id, certificate } = receipt;
  const decision = decided(file, receipt);
  const { height, time, batch } = decision;
  const proof = { ...sharedFields(receipt), ...headerCopies(certificate.body) };
  const accepted = { height: Number(height), view: certificate.view, time: Number(time), batch, proof };
  return {
    report: { id, ...decision, proved: [`the committee accepted this intent in height ${height}`], notProved: [notFinal(height)] },
    signed: isInAnswer ? { id, accepted } : proof,
  };
}

function confirmation(file: NetworkFile, value: unknown, isInAnswer: boolean, now: bigint | undefined): Verified {
  const confirmed = parsed('confirmation', parseConfirmation, value);
  if (now === undefined) {
    throw unreadable('it is a confirmation, which counts only for a while; pass the time as `now`, or ask a node for the receipt');
  }

  let slice: Slice;
  try {
    slice = verifyConfirmation(file, confirmed, { now });
  } catch (cause) {
    throw invalid('the confirmation does not hold', cause);
  }
  if (now >= slice.until) {
    throw invalid('the confirmation no longer counts: ask a node for the receipt');
  }

  const { id, certificate, epochs } = confirmed;
  const { epoch, height, number, until } = slice;
  const proof = { ...sharedFields(confirmed), ...sliceCopies(certificate.body) };
  const report = {
    id, batch: '', network: networkHash(file), epoch, height, slice: number, until,
    ...signedBy(certificate, verifyEpochs(file, epochs).members),
    proved: [`the committee confirmed this intent in slice ${number} of height ${height}`],
    notProved: [
      `that the members of epoch ${epoch} have not been replaced: \`paradox vault status\` shows the current ones`,
      `that height ${height} is final: ask for the receipt once it is due`,
    ],
  };
  return { report, signed: isInAnswer ? { id, confirmed: proof } : proof };
}

/** Checks the proof in a file. A receipt proves more than a confirmation beside it, and is checked in its place. */
function verifyProofIn(file: NetworkFile, fields: Fields, now: bigint | undefined): Verified {
  const accepted = objectOf(fields['accepted']);
  if (accepted !== undefined) {
    if ((accepted['proof'] ?? null) === null) {
      throw unreadable('it names a height and has no proof');
    }
    return acceptance(file, accepted['proof'], true);
  }
  if ((fields['slice_body'] ?? null) !== null) {
    return confirmation(file, fields, false, now);
  }
  return objectOf(fields['confirmed']) ? confirmation(file, fields['confirmed'], true, now) : acceptance(file, fields, false);
}

function verifyJsonFile(file: NetworkFile, data: Uint8Array, now: bigint | undefined): ProofReport {
  const fields = readFields(data);
  const { report, signed } = verifyProofIn(file, fields, now);

  const { differing, extra } = compareCopies(fields, { ...signed, intent: null }); // provenIntent checks the intent.
  if (differing.length > 0) {
    throw invalid(`the answer beside the receipt: what was signed differs from ${fieldPhrase(differing)}`);
  }

  const covered = { ...report, ...(extra.length > 0 && { uncovered: extra }) };
  const open = extra.length > 0 ? [`${fieldPhrase(extra)}, which this check does not cover`] : [];
  if ((fields['intent'] ?? null) === null) {
    const unknown = 'what the intent says: a receipt has only its hash; `paradox intent show` prints its text';
    return { ...covered, notProved: [...open, unknown, ...report.notProved] };
  }

  const isSigned = 'the intent is signed by its wallet, or by a key that the wallet let sign';
  const shown = provenIntent(file, report.id, fields['intent']);
  return { ...covered, ...shown, proved: [...report.proved, isSigned], notProved: [...open, ...report.notProved] };
}

function* verifyArchive(file: NetworkFile, data: Uint8Array): Generator<ProofProgress, ProofReport, void> {
  const blocks = readCar(data);
  let next = blocks.next();
  for (; next.done !== true; next = blocks.next()) {
    yield reading;
  }
  const car = next.value;
  let batch: { height: bigint; intents: number };
  try {
    batch = yield* verifyBatch(file, car);
  } catch (cause) {
    const outdated = outdatedBy(cause);
    if (outdated === undefined) {
      throw invalid('the batch does not hold', cause);
    }

    // A later format keeps that of the certificate, so a forged one is still recognised.
    const decision = yield* findDecision(car);
    if (decision !== undefined) {
      decided(file, decision);
    }
    throw unreadable(outdated);
  }

  const whole = `the batch is whole: ${batch.intents} ${batch.intents === 1 ? 'intent' : 'intents'}, with valid signatures`;
  const decision = yield* findDecision(car);
  if (decision === undefined) {
    const undecided = 'that the committee decided this batch: the file has no certificate; export it again from a node that took part';
    return { batch: car.root, ...batch, network: networkHash(file), signers: [], weight: 0, totalWeight: 0, proved: [whole], notProved: [undecided] };
  }
  const report = decided(file, decision);
  return {
    intents: batch.intents,
    ...report,
    proved: [whole, `the committee accepted all of them in height ${report.height}`],
    notProved: ['that the balances after it are right: `paradox batch verify` computes them from the first height on', notFinal(report.height)],
  };
}

/**
 * Checks a file with nothing but the network file: a receipt, a node's answer about an intent, or the CAR of a batch. It pauses
 * after each block, each bundle and each intent's signature, so that a page that runs it stays alive and can end it. The result
 * tells what is proved, by whom, and what is not. Throws PARADOX_ERROR__PROOF__UNREADABLE for any other file, and
 * PARADOX_ERROR__PROOF__INVALID where the proof does not hold.
 */
export function* proofSteps(file: NetworkFile, data: Uint8Array, { now }: ProofOptions = {}): Generator<ProofProgress, ProofReport, void> {
  if (data.length > maxProofBytes) {
    throw unreadable(`it is larger than ${maxProofBytes >> 20} MiB, which no receipt or batch is`);
  }
  return mayBeJson(data) ? verifyJsonFile(file, data, now) : yield* verifyArchive(file, data);
}

/** Checks a file as {@link proofSteps} does, without a pause. */
export function verifyProof(file: NetworkFile, data: Uint8Array, options: ProofOptions = {}): ProofReport {
  const steps = proofSteps(file, data, options);
  for (;;) {
    const next = steps.next();
    if (next.done === true) {
      return next.value;
    }
  }
}
