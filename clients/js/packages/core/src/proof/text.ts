// The JSON of a saved receipt, read so that no two verifiers read it in two ways (docs/spec/receipt.md).
import { utf8Bytes } from '../bytes.js';
import { jsonText } from '../filetext.js';
import { JsonFault, JsonNumber, JsonObject, readJson } from '../json.js';
import type { JsonValue } from '../json.js';

const maxDepth = 16;
const maxStringBytes = 64 << 10;

function checked(text: string): string {
  if (/[\ufffd\p{Cs}]/u.test(text)) {
    throw new JsonFault('it has a damaged character; download it again');
  }
  if (utf8Bytes(text).length > maxStringBytes) {
    throw new JsonFault(`a string is too long: the limit is ${maxStringBytes} bytes`);
  }
  return text;
}

function plainValue(value: JsonValue, depth: number): unknown {
  if (value instanceof JsonNumber) {
    // NaN equals no signed value, so only an unknown field can have another spelling.
    return /^\d+$/.test(value.text) && Number.isSafeInteger(Number(value.text)) ? Number(value.text) : NaN;
  }
  if (typeof value !== 'object' || value === null) {
    return typeof value === 'string' ? checked(value) : value;
  }
  if (depth > maxDepth) {
    throw new JsonFault(`it is nested too deep: the limit is ${maxDepth} levels`);
  }
  if (!(value instanceof JsonObject)) {
    return value.map((item) => plainValue(item, depth + 1));
  }

  const fields = new Map<string, unknown>();
  for (const [name, item] of value.members) {
    if (fields.has(checked(name))) {
      throw new JsonFault(`the field ${name.replace(/[^\w-]/gu, '?').slice(0, 40)} is there twice`);
    }
    fields.set(name, plainValue(item, depth + 1));
  }
  return Object.fromEntries(fields);
}

/** Returns the value of a file, or throws a {@link JsonFault}. */
export function readProofJson(data: Uint8Array): unknown {
  return plainValue(readJson(jsonText(data)), 1);
}
