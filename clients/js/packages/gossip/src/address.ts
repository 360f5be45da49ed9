import { encodeHex, keyFromBytes } from '@phantom-paradox/core';
import type { Key } from '@phantom-paradox/core';
import { multiaddr } from '@multiformats/multiaddr';

// A multiaddr that ends in the peer ID of an Ed25519 key has these bytes before that key.
const beforeKey = 'a50326002408011220';
const keyLength = 32;

const privateAddress = /^\/ip4\/(10|127|169\.254|192\.168|172\.(1[6-9]|2\d|3[01]))\.|^\/ip6\/(::1\/|f[c-e])|\/localhost\//i;

/** Returns the key of the node at an address, or nothing if the text is not a node's address. */
export function keyAt(address: string): Key | undefined {
  try {
    const { bytes } = multiaddr(address);
    const isNode = encodeHex(bytes.subarray(0, -keyLength)).endsWith(beforeKey);
    return isNode ? keyFromBytes(bytes.slice(-keyLength)) : undefined;
  } catch {
    return undefined;
  }
}

/** Reports whether an address is on this machine or in a private network. */
export function isPrivate(address: string): boolean {
  return privateAddress.test(address);
}

/** Reports whether an address stands for those in a domain's TXT records. */
export function isDomain(address: string): boolean {
  return address.startsWith('/dnsaddr/');
}

/** Reports whether an address has one of the transports of browsers. */
export function isForPages(address: string): boolean {
  return /\/(wss?|webtransport|webrtc-direct)\//.test(address);
}
