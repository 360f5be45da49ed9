// Files as people save them (docs/spec/files.md). Signed and hashed bytes never pass through here.
import { JsonFault } from './json.js';

// A string of JSON, or something outside one that copying has left.
// eslint-disable-next-line no-control-regex -- A colour code begins with the escape character.
const token = /"(?:[^"\\\n]+|\\.)*("?)|```|~~~|[\0\x1b“”„]|(?! )[\p{Cf}\p{Zs}]/gu;

const causes: readonly (readonly [RegExp, string])[] = [
  [/^(```|~~~)/, 'this line is a code fence; remove it'],
  [/[“”„]/, 'a typographic quote stands where JSON needs a plain one; write "'],
  [/\0/, 'a zero byte: this is not UTF-8 or UTF-16 text with a byte order mark; save it as UTF-8'],
  // eslint-disable-next-line no-control-regex -- A colour code begins with the escape character.
  [/^\x1b/, "this is a terminal's colour code; save the file as plain UTF-8"],
  [/^[^"]/, 'this is a no-break space or another invisible character; replace it by a plain space'],
];

/** Returns the error for the character at an index of a text. */
function faultAt(text: string, index: number, problem: string): JsonFault {
  const lines = text.slice(0, index).split(/\r\n?|\n/);
  return new JsonFault(`line ${lines.length}, column ${(lines.at(-1)?.length ?? 0) + 1}: ${problem}`);
}

/** Decodes UTF-8, or the UTF-16 that a byte order mark announces. */
function decode(bytes: Uint8Array): string {
  const encoding = { '255,254': 'utf-16le', '254,255': 'utf-16be' }[bytes.subarray(0, 2).join()] ?? 'utf-8';

  try {
    return new TextDecoder(encoding, { fatal: true }).decode(bytes);
  } catch {
    const text = new TextDecoder(encoding).decode(bytes);
    throw faultAt(text, text.indexOf('\ufffd'), 'this is not UTF-8 text; save the file as UTF-8');
  }
}

/**
 * Returns the text of a JSON file in UTF-8 or marked UTF-16, with `\n` at the ends of its lines. It throws a
 * {@link JsonFault} that names another encoding, a code fence, a typographic quote or an invisible character.
 */
export function jsonText(source: string | Uint8Array): string {
  const text = (typeof source === 'string' ? source.replace(/^\ufeff/, '') : decode(source)).replace(/\r\n?/g, '\n');

  for (const { 0: found, 1: closingQuote, index } of text.matchAll(token)) {
    const cause = closingQuote ? undefined : causes.find(([pattern]) => pattern.test(found));
    if (cause !== undefined) {
      throw faultAt(text, index, cause[1]);
    }
  }

  return text;
}

/** Reports whether a file is meant as a JSON object, even in a form that {@link jsonText} refuses. A CAR is not. */
export function mayBeJson(bytes: Uint8Array): boolean {
  const cborMap = 0xa2; // It follows the length with which a CAR begins.
  return !bytes.subarray(1, 3).includes(cborMap) && bytes.includes('{'.charCodeAt(0));
}
