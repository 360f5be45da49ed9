// The forms of a key file that the command line reads (docs/spec/files.md). No error shows any of the file.
import { createDecipheriv, scrypt } from 'node:crypto';

import { PARADOX_ERROR__SIGNER__INVALID_SECRET, ParadoxError, createKeypairSigner, signatureBytes } from '@phantom-paradox/core';
import type { Signer } from '@phantom-paradox/core';
import type { Stanza } from 'age-encryption';

/** Thrown with what is wrong with a key file; the caller adds the path. */
class KeyFault extends Error {}

/** The most bytes of a key file, which has a few hundred. */
export const maxKeyFileBytes = 64 << 10;

const wanted = 'a Solana keypair (a JSON list of 64 bytes, or their base58 text)';
const blanks = /[\s\p{Cf}]+/gu;

// A line with a code fence or the prompt of a shell.
const copiedLine =
  /^[ \t]*(?:```|~~~|[$%❯](?: |$)|(?:PS |[A-Z]:\\)[^>"\n]*>|\[?[\w.-]+@[\w.-]+[: ][^$#%",;\n]*[$#%](?: |$)).*/gm;
// eslint-disable-next-line no-control-regex -- A colour code begins with the escape character.
const colourCode = /\x1b\[[0-9;]*[mK]/g;

/** Returns the text of a key file without what copying has added. A stored key must open, so no form may be dropped. */
function fileText(data: Uint8Array): string {
  const [a, b] = data;
  const encoding = a === 0xff || b === 0 ? 'utf-16le' : a === 0xfe || a === 0 ? 'utf-16be' : 'utf-8';
  const text = new TextDecoder(encoding).decode(data);
  return text.replace(/^\ufeff+/, '').replace(/\r\n?/g, '\n').replace(colourCode, '').replace(copiedLine, '');
}

/** Returns the signer of the content of a key file. */
export async function parseKeyFile(path: string, data: Buffer, passphrase?: string): Promise<Signer> {
  try {
    if (data.length > maxKeyFileBytes) {
      throw new KeyFault(`it is too large: the limit is ${maxKeyFileBytes >> 10} KiB`);
    }
    const sealed = unarmour(data);
    return parseKeypair(fileText(sealed === undefined ? data : await unseal(sealed, passphrase)));
  } catch (error) {
    throw error instanceof KeyFault ? new ParadoxError(PARADOX_ERROR__SIGNER__INVALID_SECRET, { detail: `${path}: ${error.message}` }) : error;
  }
}

/** Returns the bytes that a text stands for in each notation that fits it. */
function readings(text: string): Uint8Array[] {
  const word = text.replace(blanks, ''); // A terminal wraps a long line anywhere.
  const found: Uint8Array[] = [];
  for (const list of [text, word]) {
    const numbers = list.split(/[\s\p{Cf},[\]]+/u).filter((n) => n !== '');
    if (numbers.every((n) => /^\d{1,3}$/.test(n) && Number(n) < 256)) {
      found.push(Uint8Array.from(numbers, Number));
    }
  }

  if (/^(?:0x)?(?:[0-9a-f]{2})+$/i.test(word)) {
    found.push(Buffer.from(word.replace(/^0x/, ''), 'hex'));
  }
  try {
    found.push(signatureBytes(word)); // 64 bytes in base58
  } catch {
    // It is not base58.
  }
  if (/^[A-Za-z0-9+/]{86}==$/.test(word)) {
    found.push(Buffer.from(word, 'base64'));
  }
  return found;
}

/** Reads the 64 bytes of seed and public key, or a list of the 32 bytes of a seed. */
function parseKeypair(content: string): Signer {
  const text = content.replace(/["'`“”‘’]/g, ' ').trim();
  const found = readings(text);
  // Nothing checks a seed, so its list must be whole: a keypair that is cut off in a number would be another wallet.
  const whole = text.startsWith('[') && text.endsWith(']');
  for (const bytes of found.filter((b) => b.length === 64 || (b.length === 32 && whole))) {
    try {
      return createKeypairSigner(bytes);
    } catch {
      // The public half shows that this is not the notation.
    }
  }

  const form = otherForm(text);
  if (form !== undefined) {
    throw new KeyFault(`it is ${form}, and ${wanted} is wanted`);
  }
  if (found.some((b) => b.length === 32) || /^[1-9A-HJ-NP-Za-km-z]{32,44}$/.test(text)) {
    throw new KeyFault(`it has 32 bytes, as an address or a seed alone has, and ${wanted} is wanted`);
  }
  throw new KeyFault(found.some((b) => b.length === 64) ? 'damaged: its public half does not belong to its secret half' : `it is not ${wanted}`);
}

/** Names a kind of key that is not read. */
function otherForm(text: string): string | undefined {
  if (text.includes('PRIVATE KEY')) {
    return 'a key in PEM or OpenSSH format';
  }
  if (text.startsWith('{')) {
    return "a JSON object, such as a wallet's keystore";
  }
  const words = text.split(blanks).filter((w) => /^[A-Za-z][a-z]{2,7},?$/.test(w));
  return words.length >= 12 ? 'a recovery phrase, of which `paradox wallet new --recover ADDRESS` makes a file' : undefined;
}

/** Returns the file of age in the data, and undefined if the key is not sealed. */
function unarmour(data: Buffer): Buffer | undefined {
  if (data.toString('latin1').startsWith('age-encryption.org/')) {
    return data;
  }
  const [, rest] = fileText(data).replace(/[\s\p{Cf}>–—-]/gu, '').split('BEGINAGEENCRYPTEDFILE');
  const [body, after] = rest?.split('ENDAGEENCRYPTEDFILE') ?? [];
  if (body !== undefined && after === undefined) {
    throw new KeyFault('damaged: its last line is missing; copy all of it');
  }
  return body === undefined ? undefined : Buffer.from(body, 'base64');
}

/**
 * Returns the key of a file of age (https://c2sp.org/age, "scrypt"). The library's own scrypt would block the process
 * for seconds, and refuses the work factor 20 with some releases of @noble/hashes.
 */
async function unwrap(stanzas: Stanza[], passphrase: string | undefined): Promise<Uint8Array> {
  const { args: [type, salt = '', work = ''] = [], body = new Uint8Array() } = stanzas[0] ?? {};
  if (type !== 'scrypt') {
    throw new KeyFault('it is encrypted to a recipient, not a passphrase; open it with age -d -i');
  }
  if (stanzas.length > 1 || !/^(?:[1-9]|1\d|20)$/.test(work)) { // 20 takes a gigabyte.
    throw new KeyFault('damaged: its header cannot be read, or asks for too much work');
  }
  if (passphrase === undefined) {
    throw new KeyFault('the key is sealed with a passphrase; pass it as the option passphrase');
  }

  const label = Buffer.concat([Buffer.from('age-encryption.org/v1/scrypt'), Buffer.from(salt, 'base64')]);
  const clean = passphrase.replace(/^[\s\p{Cf}]+|[\s\p{Cf}]+$/gu, '').normalize('NFC');
  for (const spelling of new Set([clean, passphrase.replace(/\r?\n$/, '')])) {
    const key = await new Promise<Buffer>((resolve, reject) => {
      scrypt(spelling, label, 32, { N: 2 ** Number(work), r: 8, p: 1, maxmem: 2 ** 31 }, (error, out) => (error ? reject(error) : resolve(out)));
    });
    const cipher = createDecipheriv('chacha20-poly1305', key, Buffer.alloc(12), { authTagLength: 16 });
    cipher.setAuthTag(body.subarray(16));
    try {
      return Buffer.concat([cipher.update(body.subarray(0, 16)), cipher.final()]);
    } catch {
      // It is not this spelling.
    }
  }
  throw new KeyFault('the passphrase does not open it');
}

/** Decrypts a file of age with a passphrase. */
async function unseal(file: Buffer, passphrase: string | undefined): Promise<Uint8Array> {
  const { Decrypter } = await import('age-encryption'); // Most programs have no sealed key, and need not load it.
  const decrypter = new Decrypter();
  decrypter.addIdentity({ unwrapFileKey: (stanzas) => unwrap(stanzas, passphrase) });

  try {
    return await decrypter.decrypt(file);
  } catch (error) {
    throw error instanceof KeyFault ? error : new KeyFault('damaged: characters are missing or changed; copy it again');
  }
}
