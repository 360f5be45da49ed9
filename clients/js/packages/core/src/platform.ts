// The platform's Ed25519, which takes a twentieth of the time of BigInt arithmetic. Implementations differ on crafted
// input. So one is used only if it has no cofactor, gets only plain signatures, and its refusal decides nothing.
// Its SHA-256 is used too.
import { sha256 as portableSha256 } from '@noble/hashes/sha2.js';

import { concatBytes, decodeHex, encodeHex, readLittleEndian } from './bytes.js';

/** The part of `node:crypto` that is used. */
interface NodeCrypto {
  createPrivateKey(key: { key: Uint8Array; format: 'der'; type: 'pkcs8' }): object;
  hash?(algorithm: 'sha256', data: Uint8Array, form: 'buffer'): Uint8Array;
  sign(algorithm: null, message: Uint8Array, key: object): Uint8Array;
  verify(algorithm: null, message: Uint8Array, key: { key: object; format: 'jwk' }, signature: Uint8Array): boolean;
}

type Check<R> = (key: Uint8Array, message: Uint8Array, signature: Uint8Array) => R;

const field = 2n ** 255n - 19n;
const order = 2n ** 252n + 27742317777372353535851937790883648493n;
// The y of the points of order 8, little-endian. The other points of small order have 0, 1 and -1.
const ofOrder8 = ['26e8958fc2b227b045c3f489f2ef98f0d5dfac05d3c63339b13802886d53fc05', 'c7176a703d4dd84fba3c0b760d10670f2a2053fa2c39ccc64ec7fd7792ac037a'];
// The beginning of a private key in PKCS #8 (RFC 8410).
const pkcs8 = '302e020100300506032b657004220420';

/** Reports whether a point is in its canonical form, and not of small order. The last bit is the sign of x. */
function isPlainPoint(point: Uint8Array): boolean {
  const bytes = Uint8Array.from(point.subarray(0, 32));
  bytes[31]! &= 0x7f;
  const y = readLittleEndian(bytes, 0, 32);
  return y > 1n && y < field - 1n && !ofOrder8.includes(encodeHex(bytes));
}

/** Reports whether only the equation is left to decide on a signature. */
const isPlain = (key: Uint8Array, signature: Uint8Array): boolean =>
  signature.length === 64 && isPlainPoint(key) && isPlainPoint(signature) && readLittleEndian(signature, 32, 32) < order;

/** Checks a signature that holds only with the cofactor (ed25519-speccheck, case 4). */
const checkCrafted = <R>(check: Check<R>): R => check(
  decodeHex('cdb267ce40c5cd45306fa5d2f29731459387dbf9eb933b7bd5aed9a765b88d4d'),
  decodeHex('e47d62c63f830dc7a6851a0b1f33ae4bb2f507fb6cffec4011eaccd55b53f56c'),
  decodeHex('160a1cb0dc9c0258cd0a7d23e94d8fa878bcb1925f2c64246b2dee1796bed5125ec6bc982a269b723e0668e540911a9a6a58921d6925e434ab10aa7940551a09'),
);

/** Returns `node:crypto` where it exists. An import would break the bundles of pages. */
function nodeCrypto(): NodeCrypto | undefined {
  const { process } = globalThis as { process?: { getBuiltinModule?(name: string): NodeCrypto | undefined } };
  return process?.getBuiltinModule?.('node:crypto');
}

// Looking the module up takes longer than a digest.
let hashing: Pick<NodeCrypto, 'hash'> | undefined;

/** Returns the SHA-256 of some bytes. */
export function sha256(data: Uint8Array): Uint8Array {
  try {
    const digest = (hashing ??= nodeCrypto() ?? {}).hash?.('sha256', data, 'buffer');
    return digest === undefined ? portableSha256(data) : new Uint8Array(digest);
  } catch {
    hashing = {}; // A sandbox can have these functions only as stubs that throw.
    return portableSha256(data);
  }
}

const checkInNode: Check<boolean> = (key, message, signature) => {
  const x = btoa(String.fromCharCode(...key)).replaceAll('+', '-').replaceAll('/', '_').replace('=', '');
  return nodeCrypto()!.verify(null, message, { key: { kty: 'OKP', crv: 'Ed25519', x }, format: 'jwk' }, signature);
};

const checkInWebCrypto: Check<Promise<boolean>> = async (key, message, signature) =>
  crypto.subtle.verify('Ed25519', await crypto.subtle.importKey('raw', key.slice(), 'Ed25519', false, ['verify']), signature.slice(), message.slice());

// Whether each implementation refuses the crafted signature. It is asked once.
let isNodeStrict: boolean | undefined;
let isWebCryptoStrict: Promise<boolean> | undefined;

/** Reports whether `node:crypto` shows that a signature holds by the strict rule. False proves nothing. */
export function holdsInNode(key: Uint8Array, message: Uint8Array, signature: Uint8Array): boolean {
  try {
    isNodeStrict ??= nodeCrypto() !== undefined && !checkCrafted(checkInNode);
    return isNodeStrict && isPlain(key, signature) && checkInNode(key, message, signature);
  } catch {
    return false;
  }
}

/** Is `holdsInNode` for WebCrypto, which it asks only where `node:crypto` is missing. */
export async function holdsInWebCrypto(key: Uint8Array, message: Uint8Array, signature: Uint8Array): Promise<boolean> {
  if (nodeCrypto() !== undefined || !isPlain(key, signature)) {
    return false;
  }
  isWebCryptoStrict ??= checkCrafted(checkInWebCrypto).then((holds) => !holds, () => false);
  return (await isWebCryptoStrict) && checkInWebCrypto(key, message, signature).catch(() => false);
}

/** Returns a function that signs with `node:crypto`, or nothing where that has no Ed25519. */
export function signerInNode(seed: Uint8Array): ((message: Uint8Array) => Uint8Array) | undefined {
  try {
    const node = nodeCrypto()!;
    const key = node.createPrivateKey({ key: concatBytes(decodeHex(pkcs8), seed), format: 'der', type: 'pkcs8' });
    const sign = (message: Uint8Array): Uint8Array => new Uint8Array(node.sign(null, message, key));
    sign(Uint8Array.of(0)); // Some runtimes read such a key, and cannot sign with it.
    return sign;
  } catch {
    return undefined;
  }
}
