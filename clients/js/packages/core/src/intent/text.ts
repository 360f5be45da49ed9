import { idFromDigest, utf8Bytes } from '../bytes.js';
import { PARADOX_ERROR__INTENT__MALFORMED_TEXT } from '../codes.js';
import { ParadoxError } from '../errors.js';
import { sha256 } from '../platform.js';
import type { Action, Hash, Intent, IntentId, Key, Mint, Network, Period, Share } from '../types.js';
import { checkShape, intentMints } from './check.js';
import { maxUint64, presentFields, textFields } from './fields.js';
import type { Fields } from './fields.js';
import { isSplit, issuerOf, proceedsOf, totalOf } from './shares.js';
import { standingLines } from './standing.js';

const firstLine = 'Paradox intent v1';

/** An amount as the text shows it: base units, and in brackets the decimal value and the symbol: `1500000 (1.5 USDC)`. */
export function formatAmount(base: bigint, mint: Mint): string {
  return `${base} (${formatDecimal(base, mint.decimals)} ${mint.symbol})`;
}

/** Base units in the mint's own unit, in the shortest form: `1.5`. */
export function formatDecimal(base: bigint, decimals: number): string {
  const scale = 10n ** BigInt(decimals);
  const rest = (base % scale).toString().padStart(decimals, '0').replace(/0+$/, '');
  return rest === '' ? `${base / scale}` : `${base / scale}.${rest}`;
}

/** A rate in hundredths of a percent, as a percentage in the shortest form: `2.5%`. */
export const formatPercentage = (rate: bigint): string => `${formatDecimal(rate, 2)}%`;

/** A royalty as the text of an issue or a lot shows it: `500 (5%)`. */
export const formatRoyalty = (rate: bigint): string => `${rate} (${formatPercentage(rate)})`;

/**
 * The text that the wallet signs. It exists only for an intent whose fields are those of its kind, of this network and of known
 * mints: everything else throws PARADOX_ERROR__INTENT__INVALID.
 */
export function intentText(network: Network, intent: Intent): string {
  const i = intent as Fields;
  checkShape(i);
  const { mint, unit } = intentMints(network, i);
  const have = presentFields(i);
  const lines = [firstLine];
  const limit = i.ends === undefined ? undefined : `${formatDecimal(i.maxVolume ?? 0n, mint!.decimals)} ${mint!.symbol}`;
  for (const field of textFields) {
    if (field === 'shares') {
      lines.push(...shareLines(i, mint!));
    } else if (have.has(field)) {
      const line = `${field}: ${valueOf(network, i, field, mint, unit)}`;
      lines.push(...(limit === undefined ? [line] : standingLines(i, field, line, limit)));
    }
    if (field === 'kind' && isSplit(i)) {
      lines.push(`summary: ${splitSummary(i, mint!)}`);
    }
  }
  return lines.join('\n');
}

/** Says in plain words who pays and who receives what. An issue has no mint. */
function splitSummary(i: Fields, mint: Mint): string {
  const money = (base: bigint): string => `${formatDecimal(base, mint.decimals)} ${mint.symbol}`;

  // An intent whose sums are out of range is invalid, but has the same text and id as at a node.
  const clamp = (base: bigint): bigint => (base < 0n ? 0n : base > maxUint64 ? maxUint64 : base);
  if (i.kind === 'pay') {
    return `you pay ${money(clamp(totalOf(i) + (i.fee ?? 0n)))} in all: the amount, each share and any fee below`;
  }
  if (i.kind === 'ask') {
    const part = `${money(clamp(proceedsOf(i)))} of the price of ${money(totalOf(i))}`;
    return `you receive ${part}, and the rest goes to the wallets below`;
  }
  return `whoever resells this item pays you ${formatPercentage(i.royalty!)} of the price, and nobody can change that`;
}

/** Returns a line for each share. The share of an item's issuer is its royalty. */
function shareLines({ shares = [], item }: Fields, mint: Mint): string[] {
  return shares.map(({ to, amount }) =>
    `${to === issuerOf(item) ? 'royalty' : 'share'}: ${formatAmount(amount, mint)} to ${to}`);
}

function valueOf(
  network: Network, i: Fields, field: Exclude<(typeof textFields)[number], 'shares'>, mint?: Mint, unit?: Mint,
): string {
  switch (field) {
    case 'network':
      return `${network.name} ${i.network}`;
    case 'amount':
    case 'fee':
      return formatAmount(i[field] ?? 0n, mint!);
    case 'max_volume':
      return formatAmount(i.maxVolume ?? 0n, mint!);
    case 'royalty':
      return formatRoyalty(i.royalty!);
    case 'quantity':
      return formatAmount(i.quantity ?? 0n, unit!);
    case 'actions':
    case 'payees':
      return i[field]!.join(' ');
    default:
      return `${i[field]!}`;
  }
}

/** The bytes of the text: what the signature is over. */
export function intentTextBytes(network: Network, intent: Intent): Uint8Array {
  return utf8Bytes(intentText(network, intent));
}

/** The id of an intent: the SHA-256 of its text, as a CID. */
export function intentId(network: Network, intent: Intent): IntentId {
  return textId(intentTextBytes(network, intent));
}

/** The id of a rendered text, for callers that render once and use the text twice. */
export function textId(text: Uint8Array): IntentId {
  return idFromDigest(sha256(text));
}

/**
 * Reads a text as a wallet shows it. It accepts exactly what {@link intentText} renders: what is read renders to the same bytes
 * again. Throws PARADOX_ERROR__INTENT__MALFORMED_TEXT, or PARADOX_ERROR__INTENT__INVALID for fields that make no intent.
 */
export function parseIntentText(network: Network, text: string): Intent {
  const lines = text.split('\n');
  const wrong = (line: number, detail: string): Error => new ParadoxError(PARADOX_ERROR__INTENT__MALFORMED_TEXT, { line, detail });
  if (lines[0] !== firstLine) {
    throw wrong(1, `"${firstLine}" is wanted`);
  }
  const found = new Map<string, string>();
  const payees: Key[] = [];
  const shares: Share[] = [];
  for (let k = 1; k < lines.length; k++) {
    const [, name = '', value = ''] = /^([a-z_]+): (.+)$/.exec(lines[k]!) ?? [];
    if (name === 'payee') {
      payees.push(...(value === 'anyone' ? [] : [value as Key]));
      continue;
    }
    const [, amount, to] = /^(?:share|royalty): ([0-9]{1,20}) \(.+\) to (\w+)$/.exec(lines[k]!) ?? [];
    if (amount !== undefined) {
      shares.push({ to: to as Key, amount: BigInt(amount) });
      continue;
    }
    if ((name !== 'summary' && !(textFields as readonly string[]).includes(name)) || found.has(name)) {
      throw wrong(k + 1, 'a field that intents have, once, and its value are wanted');
    }
    found.set(name, value);
  }

  const intent = fromLines(found, payees, shares);
  const again = intentText(network, intent).split('\n');
  const at = Array.from({ length: Math.max(lines.length, again.length) }, (_, k) => k).find((k) => lines[k] !== again[k]);
  if (at !== undefined) {
    throw wrong(at + 1, `it renders as "${again[at] ?? ''}"`);
  }
  return intent;
}

function fromLines(found: ReadonlyMap<string, string>, payees: readonly Key[], shares: readonly Share[]): Intent {
  // What is not a number here renders differently, and is refused by that.
  const number = (name: string): bigint | undefined => {
    const digits = /^(0|[1-9][0-9]{0,19})(?:[ ,]|$)/.exec(found.get(name) ?? '')?.[1];
    return digits === undefined ? undefined : BigInt(digits);
  };
  const fields: Fields = {
    network: (found.get('network')?.split(' ')[1] ?? '') as Hash,
    kind: found.get('kind') ?? '',
    from: (found.get('from') ?? '') as Key,
    signer: found.get('signer') as Key | undefined,
    to: found.get('to') as Key | undefined,
    mint: found.get('mint') as Key | undefined,
    amount: number('amount'),
    shares: shares.length === 0 ? undefined : shares,
    fee: number('fee'),
    item: found.get('item'),
    royalty: number('royalty'),
    quantity: number('quantity'),
    ask: found.get('ask') as IntentId | undefined,
    maxVolume: number('max_volume'),
    actions: found.get('actions')?.split(' ') as Action[] | undefined,
    ends: number('ends'),
    period: / each (\w+),/.exec(found.get('max_volume') ?? '')?.[1] as Period | undefined,
    payees: payees.length === 0 ? undefined : payees,
    replaces: number('replaces'),
    nonce: number('nonce') ?? 0n,
    created: number('created') ?? 0n,
    expires: number('expires') ?? 0n,
    memo: found.get('memo'),
  };
  return compact(fields);
}

/** An intent without the members that it does not have. */
export function compact(fields: Fields): Intent {
  return Object.fromEntries(Object.entries(fields).filter(([, v]) => v !== undefined)) as unknown as Intent;
}
