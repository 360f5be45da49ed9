// The files of an index have lines with a tag and some names. They only grow, so processes need no lock to share them: each
// knows the length and the checksum of a beginning that has all its lines.
import { closeSync, fstatSync, openSync, readFileSync, readSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { crc32 } from 'node:zlib';

/** By tag, the rest of each line with that tag: names, with spaces between them. */
type Bucket = Map<string, string[]>;

/** Each bucket has about a thousand tags of 100,000 records. */
export const bucketCount = 256;
// So many last characters of a tag do not choose its bucket, so that a window of nonces needs few buckets.
const groupDigits = 3;
// A file is begun anew once it is twice as long as it need be, and longer by so many bytes.
const minWaste = 4096;

/** The files of an index do not have what its seal says. */
export class DamagedIndex extends Error {}

const groupOf = (tag: string): string => tag.slice(0, -groupDigits);
const numberOf = (tag: string): number => crc32(groupOf(tag)) % bucketCount;
const namesIn = (bucket: Bucket, tag: string): string[] => bucket.get(tag)?.flatMap((names) => names.split(' ')) ?? [];

function addTo(bucket: Bucket, tag: string, names: string): void {
  const list = bucket.get(tag);
  list?.push(names);
  bucket.set(tag, list ?? [names]);
}

function parse(bytes: Buffer): Bucket {
  const bucket: Bucket = new Map();
  for (const line of bytes.toString().split('\n').filter((text) => text.includes(' '))) {
    const end = line.indexOf(' ');
    addTo(bucket, line.slice(0, end), line.slice(end + 1));
  }
  return bucket;
}

const linesOf = (bucket: Iterable<readonly [string, string[]]>): string =>
  [...bucket].map(([tag, names]) => (names.length > 0 ? `${tag} ${names.join(' ')}\n` : '')).join('');

/** Buckets finds names by tags. Neither has white space. */
export class Buckets {
  private readonly loaded = new Map<number, Bucket>();

  /** Without a `folder`, the buckets are in memory until `store` is called. `sums` is that of the seal. */
  constructor(private readonly sums: number[], private folder?: string) {}

  get isStored(): boolean {
    return this.folder !== undefined;
  }

  /** Returns the names that have, or have had, any of some tags. */
  find(tags: readonly string[]): string[] {
    let last: { readonly group: string; readonly bucket: Bucket } | undefined;
    return tags.flatMap((tag) => {
      last = last?.group === groupOf(tag) ? last : { group: groupOf(tag), bucket: this.load(numberOf(tag)) };
      return namesIn(last.bucket, tag);
    });
  }

  add(tag: string, name: string): void {
    const number = numberOf(tag);
    const bucket = this.isStored ? this.loaded.get(number) : this.load(number);
    if (bucket !== undefined) {
      addTo(bucket, tag, name);
    }
    try {
      if (this.isStored) {
        this.extend(number, `${tag} ${name}\n`);
      }
    } catch (cause) {
      throw new DamagedIndex('the index of the outbox cannot be written', { cause });
    }
  }

  /** Adds to the files in a folder what they lack. If that fails, the buckets stay in memory. */
  store(folder: string): void {
    this.folder = folder;
    try {
      for (let number = 0; number < bucketCount; number++) {
        this.storeBucket(number, this.loaded.get(number) ?? new Map());
      }
    } catch (error) {
      this.folder = undefined;
      throw error;
    }
  }

  private storeBucket(number: number, bucket: Bucket): void {
    let old = this.readFile(number);
    if (old.length > 2 * linesOf(bucket).length + minWaste) {
      rmSync(this.pathOf(number), { force: true });
      old = Buffer.alloc(0);
    }

    const stored = parse(old);
    const lacking = linesOf([...bucket].map(([tag, names]) => {
      const known = new Set(namesIn(stored, tag));
      return [tag, names.filter((name) => !known.has(name))];
    }));
    this.sums.splice(2 * number, 2, old.length, crc32(old));
    if (lacking !== '') {
      this.extend(number, lacking);
    }
  }

  /** Appends lines unless another process has just done so, and lets the bucket's sum cover them. */
  private extend(number: number, lines: string): void {
    const [length = 0, checksum = 0] = this.sums.slice(2 * number);
    const text = `\n${lines}`; // A loss of power can leave the last line open.
    const file = openSync(this.pathOf(number), 'a+', 0o600);
    const readTail = (): Buffer => {
      const tail = Buffer.alloc(Math.max(0, fstatSync(file).size - length));
      return tail.subarray(0, readSync(file, tail, 0, tail.length, length));
    };

    try {
      let tail = readTail();
      if (!tail.includes(text)) {
        writeFileSync(file, text);
        tail = readTail();
      }
      if (!tail.includes(text)) {
        throw new DamagedIndex('a bucket has shrunk');
      }
      this.sums.splice(2 * number, 2, length + tail.length, crc32(tail, checksum));
    } finally {
      closeSync(file);
    }
  }

  private load(number: number): Bucket {
    let bucket = this.loaded.get(number);
    if (bucket === undefined) {
      const [length = 0, checksum = 0] = this.sums.slice(2 * number);
      const bytes = length > 0 ? this.readFile(number).subarray(0, length) : Buffer.alloc(0);
      if (length > 0 && (bytes.length !== length || crc32(bytes) !== checksum)) {
        throw new DamagedIndex('a bucket has another checksum');
      }
      this.loaded.set(number, bucket = parse(bytes));
    }
    return bucket;
  }

  private readFile(number: number): Buffer {
    try {
      return readFileSync(this.pathOf(number));
    } catch {
      return Buffer.alloc(0); // No sum but that of an empty bucket fits this.
    }
  }

  private pathOf(number: number): string {
    return join(this.folder!, `${number}`);
  }
}
