import { encodeHex } from '../bytes.js';
import { verifyDecision } from '../certificate.js';
import {
  PARADOX_ERROR__PROOF__INVALID, PARADOX_ERROR__PROOF__UNREADABLE, PARADOX_ERROR__RECEIPT__INVALID_PROOF,
} from '../codes.js';
import { compareCopies, fieldPhrase, headerCopies, sharedFields } from '../copies.js';
import { ParadoxError, getErrorMessage, isParadoxError } from '../errors.js';
import { jsonText, mayBeJson } from '../filetext.js';
import { readJson } from '../json.js';
import { headerDigest } from '../header.js';
import { intentFromJson } from '../intent/json.js';
import { intentText } from '../intent/text.js';
import { verifyIntent } from '../intent/verify.js';
import { networkHash, networkOf, totalWeight } from '../network.js';
import type { NetworkFile } from '../network.js';
import { parseReceipt, verifyReceipt } from '../receipt.js';
import type { Receipt } from '../receipt.js';
import type { Hash, IntentId, Member } from '../types.js';
import { findDecision, isLaterVersion, laterFormat, outdatedBy, reading, verifyBatch } from './archive.js';
import type { Decision, ProofProgress } from './archive.js';
import { readCar } from './car.js';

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
  readonly batch: string;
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

function decided(file: NetworkFile, { certificate, epochs }: Decision): Decided {
  try {
    const { header, members } = verifyDecision(file, epochs, certificate);
    const signers = members.filter((m) => certificate.signatures.some((s) => s.member === m.key));
    return {
      batch: header.batch,
      network: header.network,
      epoch: header.epoch,
      height: header.height,
      time: header.time,
      headerDigest: encodeHex(headerDigest(certificate.body)),
      signers,
      weight: totalWeight(signers),
      totalWeight: totalWeight(members),
    };
  } catch (cause) {
    throw invalid('the certificate does not hold', cause);
  }
}

const notFinal = (height: bigint): string => `that height ${height} is final on chain: only the vault on Solana shows it; \`paradox receipt verify --rpc URL\` asks an endpoint`;

/** A file's JSON and what it has. `isAnswer` is set for a node's answer about an intent. */
interface ReceiptFile {
  readonly value: unknown;
  readonly isAnswer: boolean;
  readonly receipt: Receipt;
  readonly intent: unknown;
}

/** Reads a receipt, or a node's answer about an intent, which has the receipt and the intent. */
function readReceipt(data: Uint8Array): ReceiptFile {
  if (data.length > maxReceiptBytes) {
    throw unreadable(`it is larger than ${maxReceiptBytes >> 20} MiB, which no receipt is`);
  }
  let value: unknown;
  try {
    const text = jsonText(data);
    readJson(text); // It has bounds, and its errors have a place.
    value = JSON.parse(text);
  } catch (cause) {
    throw unreadable(`it is not a receipt: ${reasonOf(cause)}`);
  }
  const status = value as { readonly intent?: unknown; readonly accepted?: { readonly proof?: unknown } | null };
  const answer = typeof status.accepted === 'object' && status.accepted !== null ? status.accepted : undefined;
  if (answer !== undefined && answer.proof === undefined) {
    throw unreadable('it names a height and has no proof');
  }
  try {
    const receipt = parseReceipt(answer === undefined ? value : answer.proof);
    return { value, isAnswer: answer !== undefined, receipt, intent: status.intent };
  } catch (cause) {
    if (isParadoxError(cause, PARADOX_ERROR__RECEIPT__INVALID_PROOF)) {
      throw invalid(`the receipt does not hold: ${cause.context.detail}`);
    }
    throw unreadable(`it is not a receipt: ${reasonOf(cause)}`);
  }
}

/** Gives the text of the intent beside a receipt, which must be signed and be the receipt's. */
function provenText(file: NetworkFile, id: IntentId, value: unknown): string {
  if (isLaterVersion((Object(value) as { v?: unknown }).v)) {
    throw unreadable(laterFormat);
  }

  const network = networkOf(file);
  let actual: IntentId;
  let text: string;
  try {
    const signed = intentFromJson(network, JSON.stringify(value));
    actual = verifyIntent(network, signed);
    text = intentText(network, signed);
  } catch (cause) {
    const outdated = outdatedBy(cause);
    throw outdated === undefined ? invalid('the intent beside the receipt', cause) : unreadable(outdated);
  }
  if (actual !== id) {
    throw invalid(`the intent beside the receipt is another one: ${actual}`);
  }
  return text;
}

/** Compares a whole file with what it proves, and returns the fields that no signature covers. */
function compareFile({ value, isAnswer, receipt }: ReceiptFile, { height, time, batch }: Decided): string[] {
  const proof = { ...sharedFields(receipt), ...headerCopies(receipt.certificate.body) };
  const accepted = { height: Number(height), view: receipt.certificate.view, time: Number(time), batch, proof };
  const signed = isAnswer ? { id: receipt.id, accepted } : proof;

  const { differing, extra } = compareCopies(value, { ...signed, intent: null }); // provenText checks the intent.
  if (differing.length > 0) {
    throw invalid(`the answer beside the receipt: what was signed differs from ${fieldPhrase(differing)}`);
  }
  return extra;
}

function verifyReceiptFile(file: NetworkFile, data: Uint8Array): ProofReport {
  const found = readReceipt(data);
  const { receipt, intent } = found;
  try {
    verifyReceipt(file, receipt);
  } catch (cause) {
    throw invalid('the receipt does not hold', cause);
  }
  const decision = decided(file, receipt);
  const uncovered = compareFile(found, decision);
  const report = { id: receipt.id, ...decision, ...(uncovered.length > 0 && { uncovered }) };
  const open = uncovered.length > 0 ? [`${fieldPhrase(uncovered)}, which this check does not cover`] : [];
  const accepted = `the committee accepted this intent in height ${report.height}`;
  if (intent === undefined) {
    const unknown = 'what the intent says: a receipt has only its hash; `paradox intent show` prints its text';
    return { ...report, proved: [accepted], notProved: [...open, unknown, notFinal(report.height)] };
  }
  const signed = 'the intent is signed by its wallet, or by a key that the wallet let sign';
  const text = provenText(file, receipt.id, intent);
  return { ...report, intent: text, proved: [accepted, signed], notProved: [...open, notFinal(report.height)] };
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
export function* proofSteps(file: NetworkFile, data: Uint8Array): Generator<ProofProgress, ProofReport, void> {
  if (data.length > maxProofBytes) {
    throw unreadable(`it is larger than ${maxProofBytes >> 20} MiB, which no receipt or batch is`);
  }
  return mayBeJson(data) ? verifyReceiptFile(file, data) : yield* verifyArchive(file, data);
}

/** Checks a file as {@link proofSteps} does, without a pause. */
export function verifyProof(file: NetworkFile, data: Uint8Array): ProofReport {
  const steps = proofSteps(file, data);
  for (;;) {
    const next = steps.next();
    if (next.done === true) {
      return next.value;
    }
  }
}
