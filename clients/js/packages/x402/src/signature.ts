import { createPublicKey, verify } from 'node:crypto';

import { isSmallOrder, keyBytes, keyFromBytes } from '@phantom-paradox/core';

// The valid signatures that are remembered: the certificates of the latest slices, and those of the epochs, which every confirmation repeats.
const remembered = 4096;

/**
 * Gives the results of core's `verifySignature` in a fraction of its time. OpenSSL's rule differs from the network's only in that it
 * accepts a key or an R of small order.
 */
export function verifyNatively(key: string, message: Uint8Array, signature: Uint8Array): boolean {
  if (signature.length !== 64 || isSmallOrder(key) || isSmallOrder(keyFromBytes(signature.subarray(0, 32)))) {
    return false;
  }
  const x = Buffer.from(keyBytes(key)).toString('base64url');
  return verify(null, message, createPublicKey({ key: { kty: 'OKP', crv: 'Ed25519', x }, format: 'jwk' }), signature);
}

/** Returns a verifier that checks each valid signature once, so that the payments of one slice share the cost of its certificate. */
export function remembering(check: typeof verifyNatively): typeof verifyNatively {
  const valid = new Set<string>();
  return (key, message, signature) => {
    const name = `${key} ${Buffer.from(message).toString('base64')} ${Buffer.from(signature).toString('base64')}`;
    if (!valid.delete(name) && !check(key, message, signature)) {
      return false;
    }

    valid.add(name); // A set keeps its order, so the first entry is the least recently used.
    if (valid.size > remembered) {
      valid.delete(valid.values().next().value!);
    }
    return true;
  };
}
