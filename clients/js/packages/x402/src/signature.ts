import { verify } from 'node:crypto';

import { keyBytes } from '@phantom-paradox/core';

// The valid signatures that are remembered: the certificates of the latest slices, and those of the epochs, which every confirmation repeats.
const remembered = 4096;

// The y of the points of small order, little-endian: 0, 1 and -1, then 0 and 1 in their other encoding, and the two of order 8.
const smallOrder = new Set([
  '00'.repeat(32), `01${'00'.repeat(31)}`, ...['ec', 'ed', 'ee'].map((low) => `${low}${'ff'.repeat(30)}7f`),
  '26e8958fc2b227b045c3f489f2ef98f0d5dfac05d3c63339b13802886d53fc05', 'c7176a703d4dd84fba3c0b760d10670f2a2053fa2c39ccc64ec7fd7792ac037a',
]);

/** Reports whether 32 bytes encode a point of small order. Their last bit is the sign of x. */
export const hasSmallOrder = (point: Uint8Array): boolean => smallOrder.has(Buffer.from([...point.subarray(0, 31), point[31]! & 0x7f]).toString('hex'));

/**
 * Gives the results of core's `verifySignature` in a fraction of its time. OpenSSL's rule differs from the network's only in that it
 * accepts a key or an R of small order.
 */
export function verifyNatively(key: string, message: Uint8Array, signature: Uint8Array): boolean {
  const point = keyBytes(key);
  if (signature.length !== 64 || hasSmallOrder(point) || hasSmallOrder(signature.subarray(0, 32))) {
    return false;
  }
  const x = Buffer.from(point).toString('base64url');
  return verify(null, message, { key: { kty: 'OKP', crv: 'Ed25519', x }, format: 'jwk' }, signature);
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
