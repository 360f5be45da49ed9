// The merchant's secret. The keys derive from its exact bytes, so it is checked and never changed.
import { isUtf8 } from 'node:buffer';

import { wrong } from '../config.js';

// With so many bytes, nobody can guess a secret from the public keys that it gives.
const minSecretBytes = 32;

/** Reports whether bytes are printable text with white space or a byte order mark at an end. Random ones are not. */
function isPaddedText(bytes: Buffer): boolean {
  const text = bytes.toString();
  return isUtf8(bytes) && !/(?![\t-\r])\p{Cc}/u.test(text) && /^\s|\s$/.test(text);
}

/** Returns the bytes of a secret. `isExact` accepts white space at its ends. */
export function checkSecret(secret: unknown, isExact: boolean): Buffer {
  const bytes = typeof secret === 'string' || secret instanceof Uint8Array ? Buffer.from(secret) : Buffer.alloc(0);
  if (bytes.length < minSecretBytes) {
    const advice = 'make one with `openssl rand -hex 32`, and keep it';
    throw wrong('secret', `it needs at least ${minSecretBytes} random bytes; ${advice}`);
  }

  if (!isExact && isPaddedText(bytes)) {
    throw wrong('secret', 'it begins or ends with white space, such as a line break or a byte order mark, which ' +
      "changes every subscription's key. Remove the white space. If customers have already subscribed under " +
      'exactly this secret, keep it as it is and pass exactSecret: true');
  }
  return bytes;
}
