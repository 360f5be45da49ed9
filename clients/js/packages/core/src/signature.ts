import { ed25519 } from '@noble/curves/ed25519.js';
import { sha512 } from '@noble/hashes/sha2.js';

import { compareBytes, concatBytes, keyBytes, readLittleEndian } from './bytes.js';
import { holdsInNode, holdsInWebCrypto } from './platform.js';

type Point = InstanceType<typeof ed25519.Point>;

const order = ed25519.Point.Fn.ORDER;

// How many valid signatures are remembered. A client meets its own again when it sends it, and in every status, and a
// certificate in each status of its height.
const maxRemembered = 1024;
// The messages of the latest signatures that hold, by their keys and signatures.
const remembered = /* @__PURE__ */ new Map<string, Uint8Array>();

const nameOf = (key: string, signature: Uint8Array): string => key + String.fromCharCode(32, ...signature);

function remember(key: string, message: Uint8Array, signature: Uint8Array): true {
  remembered.set(nameOf(key, signature), new Uint8Array(message));
  if (remembered.size > maxRemembered) {
    remembered.delete(remembered.keys().next().value!);
  }
  return true;
}

function decodePoint(bytes: Uint8Array): Point | undefined {
  try {
    return ed25519.Point.fromBytes(bytes, true); // an encoding that is not canonical is taken as its point
  } catch {
    return undefined;
  }
}

/**
 * Reports whether a signature holds by the strict rule (docs/spec/intent.md), that of Solana: S is less than the
 * order, A and R decode and are not of small order, R is in its canonical form, and `[S]B = R + [k]A` holds without a cofactor.
 */
export function verifySignature(key: string, message: Uint8Array, signature: Uint8Array): boolean {
  if (signature.length !== 64) {
    return false;
  }
  const known = remembered.get(nameOf(key, signature));
  if (known !== undefined && compareBytes(known, message) === 0) {
    return true;
  }
  const publicKey = keyBytes(key);
  return (holdsInNode(publicKey, message, signature) || holdsStrictly(publicKey, message, signature)) && remember(key, message, signature);
}

function holdsStrictly(publicKey: Uint8Array, message: Uint8Array, signature: Uint8Array): boolean {
  const a = decodePoint(publicKey);
  const s = readLittleEndian(signature, 32, 32);
  if (a === undefined || s >= order || a.isSmallOrder()) {
    return false;
  }

  const r = signature.subarray(0, 32);
  const k = readLittleEndian(sha512(concatBytes(r, publicKey, message)), 0, 64) % order;
  const expected = ed25519.Point.BASE.multiplyUnsafe(s).subtract(a.multiplyUnsafe(k));

  // Equal bytes mean that R decodes, to this point, from its canonical form.
  return compareBytes(expected.toBytes(), r) === 0 && !expected.isSmallOrder();
}

/**
 * Reports whether a signature holds by the cofactored rule, which multiplies the equation by 8. That
 * accepts every signature that anyone can make under the strict rule, and some crafted ones besides. Clients use it
 * for the intents of every network, since an amendment may have adopted it, and only a receipt decides.
 */
export function verifyIntentSignature(key: string, message: Uint8Array, signature: Uint8Array): boolean {
  if (verifySignature(key, message, signature)) {
    return true;
  }
  if (signature.length !== 64 || decodePoint(signature.subarray(0, 32))?.isSmallOrder()) {
    return false;
  }
  // Without ZIP 215, the library checks all of the rule except the order of R.
  return ed25519.verify(signature, message, keyBytes(key), { zip215: false });
}

/** Is `verifySignature` for a caller that can wait for WebCrypto. Nobody may change the bytes meanwhile. */
export async function verifyAnswer(key: string, message: Uint8Array, signature: Uint8Array): Promise<boolean> {
  return (await holdsInWebCrypto(keyBytes(key), message, signature)) ? remember(key, message, signature) : verifySignature(key, message, signature);
}

/** Reports whether a key is the encoding of a point, so that it can sign at all. */
export function isOnCurve(key: string): boolean {
  return decodePoint(keyBytes(key)) !== undefined;
}

/** Reports whether a key is a point of small order: for such a key anyone can sign anything under a lax rule. */
export function isSmallOrder(key: string): boolean {
  return decodePoint(keyBytes(key))?.isSmallOrder() ?? false;
}
