import { compareBytes, concatBytes, utf8Bytes } from './bytes.js';

/** CBOR's major types, as far as dag-cbor has them here. */
export const cborMajor = { uint: 0, negative: 1, bytes: 2, text: 3, list: 4, map: 5, tag: 6, simple: 7 } as const;

/** What is wrong with bytes that are not canonical dag-cbor; callers turn it into an error of their own. */
export class CborFault extends Error {}

const maxUint64 = (1n << 64n) - 1n;

/** A major type and its argument in the fewest bytes. */
export function cborHead(major: number, argument: bigint | number): Uint8Array {
  const n = BigInt(argument);
  const [size, info] = n < 24n ? [0, Number(n)] : n < 1n << 8n ? [1, 24] : n < 1n << 16n ? [2, 25] : n < 1n << 32n ? [4, 26] : [8, 27];
  const out = new Uint8Array(1 + size);
  out[0] = (major << 5) | info;
  let rest = n;
  for (let k = size; k > 0; k--) {
    out[k] = Number(rest & 255n);
    rest >>= 8n;
  }
  return out;
}

/** A link to a block: the binary CID. */
export class Link {
  constructor(readonly cid: Uint8Array) {}
}

/** What is encoded. Members of an object that are undefined are left out. */
export type CborInput = bigint | number | string | Uint8Array | Link | null | readonly CborInput[] | { readonly [name: string]: CborInput | undefined };

/** Canonical dag-cbor: shortest integers, map keys sorted by length and then by bytes. */
export function encodeCbor(value: CborInput): Uint8Array {
  if (value === null) {
    return Uint8Array.of(0xf6);
  }
  if (typeof value === 'bigint' || typeof value === 'number') {
    if (BigInt(value) < 0n || BigInt(value) > maxUint64) {
      throw new RangeError(`no format of Paradox has the integer ${value}`);
    }
    return cborHead(cborMajor.uint, value);
  }
  if (typeof value === 'string') {
    const bytes = utf8Bytes(value);
    return concatBytes(cborHead(cborMajor.text, bytes.length), bytes);
  }
  if (value instanceof Uint8Array) {
    return concatBytes(cborHead(cborMajor.bytes, value.length), value);
  }
  if (value instanceof Link) {
    // Tag 42 over the CID behind the multibase prefix of binary.
    return concatBytes(cborHead(cborMajor.tag, 42), cborHead(cborMajor.bytes, value.cid.length + 1), Uint8Array.of(0), value.cid);
  }
  if (Array.isArray(value)) {
    return concatBytes(cborHead(cborMajor.list, value.length), ...value.map((v: CborInput) => encodeCbor(v)));
  }
  const entries = Object.entries(value as { readonly [name: string]: CborInput | undefined })
    .filter((e): e is [string, CborInput] => e[1] !== undefined)
    .map(([name, v]) => [utf8Bytes(name), encodeCbor(v)] as const)
    .sort(([a], [b]) => a.length - b.length || compareBytes(a, b));
  return concatBytes(
    cborHead(cborMajor.map, entries.length),
    ...entries.flatMap(([name, v]) => [cborHead(cborMajor.text, name.length), name, v]),
  );
}

/** What is read: a map becomes a Map. */
export type CborValue = bigint | boolean | string | Uint8Array | Link | null | CborValue[] | Map<string, CborValue>;

// A header's deepest value, a member's field, lies at 3.
const deepest = 8;

/**
 * A CborReader takes canonical items off its bytes. It accepts one encoding of everything, so what it accepts encodes to the
 * same bytes again.
 */
export class CborReader {
  at = 0;

  constructor(readonly bytes: Uint8Array) {}

  /** Reports whether all bytes are taken. */
  get done(): boolean {
    return this.at === this.bytes.length;
  }

  /** Takes a major type and its argument. */
  head(): { major: number; n: bigint } {
    const first = this.take(1)[0]!;
    const major = first >> 5;
    const info = first & 31;
    if (info < 24) {
      return { major, n: BigInt(info) };
    }
    if (info > 27) {
      throw new CborFault('has an indefinite or reserved length, which dag-cbor does not have');
    }
    const size = 1 << (info - 24);
    let n = 0n;
    for (const b of this.take(size)) {
      n = (n << 8n) | BigInt(b);
    }
    if (n < (size === 1 ? 24n : 1n << BigInt(4 * size))) {
      throw new CborFault('has a number or length that is not in the fewest bytes');
    }
    return { major, n };
  }

  /** Takes the head of one major type. */
  expect(major: number, what: string): bigint {
    const head = this.head();
    if (head.major !== major) {
      throw new CborFault(`must be ${what}`);
    }
    return head.n;
  }

  /** Takes so many bytes; they lie in the input. */
  take(n: bigint | number): Uint8Array {
    if (BigInt(n) > BigInt(this.bytes.length - this.at)) {
      throw new CborFault('ends too early');
    }
    const from = this.at;
    this.at += Number(n);
    return this.bytes.subarray(from, this.at);
  }

  /** Takes a byte or text string of at most `longest` bytes. */
  string(major: number, what: string, longest: number): Uint8Array {
    const n = this.expect(major, what);
    if (n > BigInt(longest)) {
      throw new CborFault(`is longer than ${longest} bytes`);
    }
    return this.take(n);
  }

  /** Takes one item of any kind that the formats have. */
  value(depth = deepest): CborValue {
    if (depth === 0) {
      throw new CborFault('is nested too deep');
    }
    const { major, n } = this.head();
    switch (major) {
      case cborMajor.uint:
        return n;
      case cborMajor.bytes:
        return this.take(n).slice();
      case cborMajor.text:
        return decodeUtf8(this.take(n));
      case cborMajor.list:
        return this.list(n, depth);
      case cborMajor.map:
        return this.map(n, depth);
      case cborMajor.tag:
        return this.link(n);
      case cborMajor.simple:
        if (n === 22n && this.bytes[this.at - 1] === 0xf6) {
          return null;
        }
        if ((n === 20n || n === 21n) && this.bytes[this.at - 1] === 0xe0 + Number(n)) {
          return n === 21n;
        }
        throw new CborFault('has a float or simple value');
      default:
        throw new CborFault('has a negative integer');
    }
  }

  private list(n: bigint, depth: number): CborValue[] {
    const out: CborValue[] = [];
    for (let k = 0n; k < n; k++) {
      out.push(this.value(depth - 1));
    }
    return out;
  }

  private map(n: bigint, depth: number): Map<string, CborValue> {
    const out = new Map<string, CborValue>();
    let last: Uint8Array | undefined;
    for (let k = 0n; k < n; k++) {
      const name = this.take(this.expect(cborMajor.text, 'a map with names of text'));
      if (last !== undefined && (last.length - name.length || compareBytes(last, name)) >= 0) {
        throw new CborFault('has a name that stands twice or out of order');
      }
      last = name;
      out.set(decodeUtf8(name), this.value(depth - 1));
    }
    return out;
  }

  private link(tag: bigint): Link {
    if (tag !== 42n) {
      throw new CborFault('has a tag that is not a link');
    }
    const bytes = this.take(this.expect(cborMajor.bytes, 'a link'));
    if (bytes[0] !== 0) {
      throw new CborFault('has a link without its prefix');
    }
    return new Link(bytes.slice(1));
  }
}

let decoder: InstanceType<typeof TextDecoder> | undefined;

/** Reads UTF-8 and refuses what is not. */
export function decodeUtf8(bytes: Uint8Array): string {
  try {
    return (decoder ??= new TextDecoder('utf-8', { fatal: true, ignoreBOM: true })).decode(bytes);
  } catch {
    throw new CborFault('has a text that is not UTF-8');
  }
}
