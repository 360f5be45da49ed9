// Finds out whether a seller's bytes are a text or an image that a model can take.
import { isUtf8 } from 'node:buffer';
import { MIMEType } from 'node:util';

const unknownType = 'application/octet-stream';

// RFC 6838 allows 127 characters on each side of the slash.
const maxTypeLength = 255;

// An HTML or XML document must declare its encoding within its first 1,024 bytes.
const declarationBytes = 1024;

const byteOrderMarks = new Map([['efbbbf', 'utf-8'], ['fffe', 'utf-16le'], ['feff', 'utf-16be']]);

// The APIs of models take only these images. In several hosts, any other image fails all later turns.
const imageSignatures = new Map([
  ['image/png', /^89504e470d0a1a0a/],
  ['image/jpeg', /^ffd8ff/],
  ['image/gif', /^474946383[79]61/],
  ['image/webp', /^52494646.{8}57454250/],
]);

export function parseType(contentType: string | null | undefined): MIMEType {
  try {
    const type = new MIMEType(contentType ?? unknownType);
    return type.essence.length <= maxTypeLength ? type : new MIMEType(unknownType);
  } catch {
    return new MIMEType(unknownType);
  }
}

export const isTextType = ({ type, subtype }: MIMEType): boolean =>
  type === 'text' || /(^|[+-])(xml|(nd)?json|javascript|yaml|csv)$/.test(subtype);

/** Returns the type of an image that models take. It goes by the bytes, because models also reject a wrong label. */
export function imageTypeOf(bytes: Buffer): string | undefined {
  const start = bytes.toString('hex', 0, 12);
  return [...imageSignatures].find(([, signature]) => signature.test(start))?.[0];
}

/** Decodes a text. It returns undefined for binary content, and for an invalid text unless `fatal` is false. */
export function textIn(bytes: Buffer, type: MIMEType, { fatal = true } = {}): string | undefined {
  if (!isTextType(type) && ['image', 'audio', 'video'].includes(type.type)) {
    return undefined;
  }

  try {
    const text = decoderFor(bytes, type, fatal).decode(bytes);
    return text.includes('\0') ? undefined : text;
  } catch {
    return undefined;
  }
}

/** Some servers add a charset to every type, so it counts only for the types of texts. */
function decoderFor(bytes: Buffer, type: MIMEType, fatal: boolean): TextDecoder {
  const start = bytes.toString('hex', 0, 3);
  const marked = [...byteOrderMarks].find(([mark]) => start.startsWith(mark))?.[1];
  const label = isTextType(type) ? marked ?? type.params.get('charset') ?? encodingInDocument(bytes) : undefined;
  try {
    return new TextDecoder(label, { fatal });
  } catch {
    return new TextDecoder('utf-8', { fatal }); // The label is unknown.
  }
}

function encodingInDocument(bytes: Buffer): string | undefined {
  const declaration = /(?:^<\?xml[^>]*encoding|<meta[^>]*charset)\s*=\s*["']?([\w-]+)/i;
  return isUtf8(bytes) ? undefined : declaration.exec(bytes.toString('latin1', 0, declarationBytes))?.[1];
}
