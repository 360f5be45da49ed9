// Files as people save and copy them (docs/spec/files.md). Signed and hashed bytes never pass through here.

// A line with a code fence or the prompt of a shell.
const copiedLine = /^[ \t]*(?:```|~~~|[$%❯](?: |$)|(?:PS |[A-Z]:\\)[^>"\n]*>|\[?[\w.-]+@[\w.-]+[: ][^$#%",;\n]*[$#%](?: |$)).*/gm;
// eslint-disable-next-line no-control-regex -- A colour code begins with the escape character.
const colourCode = /\x1b\[[0-9;]*[mK]/g;

/**
 * Returns the text of a file in UTF-8 or UTF-16, with `\n` at the ends of its lines. The byte order mark and colour codes
 * are removed, and lines with a code fence or a shell prompt are emptied.
 */
export function fileText(source: string | Uint8Array): string {
  let text = source;
  if (typeof text !== 'string') {
    const [a, b] = text;
    text = new TextDecoder(a === 0xff || b === 0 ? 'utf-16le' : a === 0xfe || a === 0 ? 'utf-16be' : 'utf-8').decode(text);
  }
  return text.replace(/^\ufeff+/, '').replace(/\r\n?/g, '\n').replace(colourCode, '').replace(copiedLine, '');
}

/** Returns {@link fileText} with plain spaces between the values of JSON, and plain quotes around its strings. */
export function jsonText(source: string | Uint8Array): string {
  return fileText(source).replace(/"(?:[^"\\\n]+|\\.)*"?|[“”„]([^"“”„\n]*)["“”„]|[\p{Cf}\p{Zs}]/gu,
    (token: string, inner?: string) => (token[0] === '"' ? token : inner === undefined ? ' ' : `"${inner}"`));
}
