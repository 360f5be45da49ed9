import { keyBytes, keyFromBytes, signatureBytes, signatureFromBytes } from './bytes.js';
import { CborFault, encodeCbor } from './cbor.js';
import { PARADOX_ERROR__CERTIFICATE__INVALID } from './codes.js';
import { ParadoxError } from './errors.js';
import { commitMessage, decodeHeader, digestOf, maxHeaderBytes } from './header.js';
import type { Header } from './header.js';
import { maxMembers, networkHash, quorumThreshold, totalWeight } from './network.js';
import type { NetworkFile } from './network.js';
import { readRecord } from './record.js';
import { verifySignature } from './signature.js';
import type { Hash, Key, Member, Signature } from './types.js';

/** The longest certificate, in bytes: a header and 21 signatures. */
export const maxCertificateBytes = maxHeaderBytes + (4 << 10);

/** One member's COMMIT. */
export interface MemberSignature {
  readonly member: Key;
  readonly sig: Signature;
}

/** A header body with commits of one view by more than two thirds of the weight. */
export interface Certificate {
  /** The header body, canonical dag-cbor. */
  readonly body: Uint8Array;
  /** The view of the commits. */
  readonly view: number;
  readonly signatures: readonly MemberSignature[];
}

/** The canonical dag-cbor of a certificate. */
export function encodeCertificate(c: Certificate): Uint8Array {
  return encodeCbor({ v: 1, body: c.body, view: c.view, signatures: c.signatures.map((s) => ({ member: keyBytes(s.member), sig: signatureBytes(s.sig) })) });
}

/** Reads what {@link encodeCertificate} writes. It checks no signature: {@link verifyCertificate} does. */
export function decodeCertificate(bytes: Uint8Array): Certificate {
  return readRecord('certificate', bytes, maxCertificateBytes, (r) => {
    r.version();
    const body = r.bytesUpTo('body', maxHeaderBytes);
    decodeHeader(body);
    const list = r.list('signatures');
    if (list.length > maxMembers) {
      throw new CborFault(`signatures must be at most ${maxMembers}`);
    }
    const signatures = list.map((v) => {
      const s = r.nested('signatures', v);
      const signature = { member: keyFromBytes(s.bytes('member', 32)), sig: signatureFromBytes(s.bytes('sig', 64)) };
      s.end();
      return signature;
    });
    return { body, view: r.u32('view'), signatures };
  });
}

function invalid(detail: string): ParadoxError<typeof PARADOX_ERROR__CERTIFICATE__INVALID> {
  return new ParadoxError(PARADOX_ERROR__CERTIFICATE__INVALID, { detail });
}

/**
 * Checks that members of the header's epoch, with more than two thirds of the weight, signed commits of the certificate's one
 * view: every signature is a different member's, in the members' order, and holds. The result is the header.
 */
export function verifyCertificate(network: Hash, members: readonly Member[], certificate: Certificate, verify = verifySignature): Header {
  const header = decodeHeader(certificate.body);
  if (header.network !== network) {
    throw invalid(`it is of network ${header.network}`);
  }
  checkCommits(members, certificate, header.view, commitMessage(network, header, certificate.view, digestOf(header, certificate.body)), verify);
  return header;
}

/** Checks that a quorum has signed the message of a certificate whose body was first proposed in a view. */
export function checkCommits(members: readonly Member[], certificate: Certificate, proposed: number, message: Uint8Array, verify = verifySignature): void {
  if (certificate.view < proposed) {
    throw invalid(`committed at view ${certificate.view}, first proposed at ${proposed}`);
  }

  let weight = 0;
  let last = -1;
  for (const s of certificate.signatures) {
    const at = members.findIndex((m) => m.key === s.member);
    if (at <= last) {
      throw invalid(`${s.member} is not a member, or not in the members' order, or signed twice`);
    }
    if (!verify(s.member, message, signatureBytes(s.sig))) {
      throw invalid(`the signature of ${s.member} is wrong`);
    }
    last = at;
    weight += members[at]!.weight;
  }
  if (weight <= quorumThreshold(members)) {
    throw invalid(`weight ${weight} of ${totalWeight(members)} is not a quorum`);
  }
}

/**
 * Checks a certificate by the members after these changes, with nothing but the network file. The result is its header, and those
 * members.
 */
export function verifyDecision(
  file: NetworkFile, epochs: readonly Certificate[], certificate: Certificate, { members, epoch } = verifyEpochs(file, epochs),
  network = networkHash(file),
): { header: Header; members: readonly Member[] } {
  const header = verifyCertificate(network, members, certificate);
  if (header.epoch !== epoch) {
    throw invalid(`its header is of epoch ${header.epoch}, the members known are of ${epoch}`);
  }
  return { header, members };
}

/** The members of a chain's last epoch, and its number. */
export interface Committee {
  readonly members: readonly Member[];
  readonly epoch: number;
}

/** The oldest committee that a verifier believes. Past members keep their keys, and can still sign. */
export interface LeastCommittee {
  readonly epoch: number;
  /** Without them only the number counts, and a past quorum can reach any number by signing changes of its own. */
  readonly members?: readonly Pick<Member, 'key' | 'weight'>[];
}

/** Throws unless the changes lead to a committee or through it. It checks no signature: {@link verifyEpochs} does. */
export function checkLeast(file: NetworkFile, epochs: readonly Certificate[], least: LeastCommittee = { epoch: 0 }): void {
  const change = epochs[least.epoch - 1];
  if (change === undefined && least.epoch !== 0) {
    throw invalid(`it is signed by a past committee: it is of epoch ${epochs.length}, and the network has reached epoch ${least.epoch}`);
  }

  const seats = (members: LeastCommittee['members'] = []): string => members.map((m) => `${m.key} ${m.weight}`).join();
  if (least.members?.length && seats(least.members) !== seats(change ? decodeHeader(change.body).members : file.members)) {
    throw invalid(`it is signed by a past committee: its members of epoch ${least.epoch} are not the network's`);
  }
}

/**
 * Follows the certificates that changed the members, from the first on, and gives the members of the last epoch. The first is
 * signed by the network file's members, each further one by those that the one before carries. `network` is the file's hash.
 */
export function verifyEpochs(file: NetworkFile, epochs: readonly Certificate[], verify = verifySignature, network = networkHash(file)): Committee {
  return followEpochs(file, epochs, 0, verify, network);
}

/** Does what {@link verifyEpochs} does, for a caller that has already verified so many of the first certificates. */
export function followEpochs(
  file: NetworkFile, epochs: readonly Certificate[], verified: number, verify: typeof verifySignature, network: Hash,
): Committee {
  const last = verified > 0 ? decodeHeader(epochs[verified - 1]!.body) : undefined;
  let members: readonly Member[] = last?.members ?? file.members;
  let epoch = verified;
  let height = last?.height ?? 0n;
  for (const certificate of epochs.slice(verified)) {
    const header = verifyCertificate(network, members, certificate, verify);
    if (header.members === undefined) {
      throw invalid(`epoch ${epoch + 1}: its header does not change members`);
    }
    if (header.epoch !== epoch || header.height <= height) {
      throw invalid(`epoch ${epoch + 1}: its header is of epoch ${header.epoch}, height ${header.height}`);
    }
    [members, epoch, height] = [header.members, epoch + 1, header.height];
  }
  return { members, epoch };
}
