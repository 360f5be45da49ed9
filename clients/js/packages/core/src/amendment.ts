// An amendment in dag-cbor, as the root of an adopting batch has it (docs/spec/amendments.md).
import { keyBytes, keyFromBytes } from './bytes.js';
import { CborFault } from './cbor.js';
import type { CborInput, CborValue } from './cbor.js';
import { amendedLimits, newestVersion } from './networkfile.js';
import type { Amendment } from './networkfile.js';
import { RecordReader } from './record.js';
import type { Mint } from './types.js';

const numbers = ['version', 'notice', ...amendedLimits] as const;

/** Returns a mint as dag-cbor has it. */
export function mintFields({ mint, symbol, decimals, token2022, accepts }: Mint): CborInput {
  return { mint: keyBytes(mint), symbol, decimals, token_2022: token2022 && 1, accepts };
}

/** Returns an amendment as dag-cbor has it. */
export function amendmentFields({ mint, ...rest }: Amendment): CborInput {
  return { ...rest, mint: mint && mintFields(mint) };
}

/** Reports whether a value is an amendment that only a later release understands. */
export function isLaterAmendment(value: CborValue | undefined): boolean {
  if (!(value instanceof Map)) {
    return false;
  }
  const known: readonly string[] = ['mint', 'fee_bps', ...numbers];
  return [...value.keys()].some((key) => !known.includes(key)) || Number(value.get('version')) > newestVersion;
}

/** Reads an amendment in its one form. It does not check that the amendment fits a network's rules. */
export function decodeAmendment(value: CborValue): Amendment {
  if (isLaterAmendment(value)) {
    throw new CborFault('the network has adopted rules of a later release; upgrade the client');
  }

  const r = new RecordReader(value);
  const present = numbers.filter((name) => (value as Map<string, CborValue>).has(name));
  const mint = r.optional('mint');
  const hasFee = (value as Map<string, CborValue>).has('fee_bps');
  if (mint === undefined && !hasFee && present.length === 0) {
    throw new CborFault('the amendment changes nothing');
  }

  const raised = Object.fromEntries(present.map((name) => [name, Number(r.positive(name))]));
  return { ...raised, ...(hasFee && { fee_bps: r.uint('fee_bps', 10_000) }), ...(mint !== undefined && { mint: decodeMint(r.nested('mint', mint)) }) };
}

function decodeMint(r: RecordReader): Mint {
  const mint = keyFromBytes(r.bytes('mint', 32));
  const symbol = r.text('symbol', 10);
  const decimals = r.uint('decimals', 255);
  const program = r.optional('token_2022');
  const accepts = r.optional('accepts');
  r.end();

  if (program !== undefined && program !== 1n) {
    throw new CborFault('token_2022 must be 1');
  }
  if (accepts !== undefined && !isNames(accepts)) {
    throw new CborFault('accepts must be a list of names');
  }
  return { mint, symbol, decimals, ...(program && { token2022: true }), ...(accepts && { accepts }) };
}

const isNames = (value: CborValue): value is string[] =>
  Array.isArray(value) && value.length > 0 && value.every((name) => typeof name === 'string');
