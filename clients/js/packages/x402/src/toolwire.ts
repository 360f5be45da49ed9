// The messages of x402's transport for MCP (docs/spec/x402.md). They are plain objects, so no SDK is needed.
import type { PaymentRequired } from '@x402/core/types';

/** The keys in `_meta`: the payment in a call, the outcome in a result, and the price that a handler names in its result. */
export const paymentKey = 'x402/payment';
export const outcomeKey = 'x402/payment-response';
export const amountKey = 'paradox/amount';

/** The parameters of `tools/call`. Version 2 of the SDK would not take an interface as its `params`. */
export type ToolCall = {
  readonly name: string;
  readonly arguments?: Record<string, unknown> | undefined;
  readonly _meta?: Record<string, unknown> | undefined;
};

/** The result of `tools/call`. */
export interface ToolResult {
  readonly [field: string]: unknown;
  readonly content?: readonly unknown[] | undefined;
  /** Any JSON value. The revisions of MCP before 2026-07-28 have only objects. */
  readonly structuredContent?: unknown;
  readonly isError?: boolean | undefined;
  readonly _meta?: Record<string, unknown> | undefined;
}

/** A result that reports an offer, a refusal or a failure. */
export type ToolError = {
  isError: true;
  content: { type: 'text'; text: string }[];
  structuredContent?: Record<string, unknown>;
  _meta?: Record<string, unknown>;
};

/** The longest result that is sold, in bytes of JSON. Over stdio, the official SDK disconnects at a message of 10 MiB. */
export const maxResultBytes = 8 << 20;

export const isObject = (value: unknown): value is Record<string, unknown> => typeof value === 'object' && value !== null && !Array.isArray(value);

const isText = (value: unknown): value is string => typeof value === 'string';

function isBase64(value: unknown): boolean {
  try {
    return isText(value) && isText(atob(value));
  } catch {
    return false;
  }
}

/** JavaScript reads February 30 as a day in March, and the SDK rejects it. */
function isTimestamp(value: unknown): boolean {
  const [, day] = (isText(value) && /^(\d{4}-\d\d-\d\d)T([01]\d|2[0-3])(:[0-5]\d){2}(\.\d+)?(Z|[+-]([01]\d|2[0-3]):[0-5]\d)$/.exec(value)) || [];
  return day !== undefined && new Date(day).toJSON()?.startsWith(day) === true;
}

type Check = (value: unknown) => boolean;

const oneOf = (...allowed: unknown[]): Check => (value) => allowed.includes(value);
const listOf = (check: Check): Check => (value) => Array.isArray(value) && value.every(check);

/** Returns a check of an object, each of whose fields may be missing, but not null. */
const optional = (checks: Record<string, Check>): Check => (value) =>
  isObject(value) && Object.entries(checks).every(([name, check]) => value[name] === undefined || check(value[name]));

const isPriority: Check = (value) => typeof value === 'number' && value >= 0 && value <= 1;
const isIcon: Check = (value) => isText(Object(value).src) && optional({ mimeType: isText, sizes: listOf(isText), theme: oneOf('light', 'dark') })(value);

// The optional fields of each part of a result.
const fitsBlock = optional({ _meta: isObject, annotations: optional({ audience: listOf(oneOf('user', 'assistant')), priority: isPriority, lastModified: isTimestamp }) });
const fitsLink = optional({ title: isText, description: isText, mimeType: isText, size: Number.isFinite, icons: listOf(isIcon) });
const fitsResource = optional({ _meta: isObject, mimeType: isText });

/** Reports whether a block of content has the fields of its type. */
function isContent(block: unknown): boolean {
  const { type, text, data, mimeType, uri, name, resource } = Object(block) as Record<string, unknown>;
  switch (type) {
    case 'text':
      return isText(text);
    case 'image':
    case 'audio':
      return isBase64(data) && isText(mimeType);
    case 'resource_link':
      return isText(uri) && isText(name) && fitsLink(block);
    default:
      return type === 'resource' && isObject(resource) && isText(resource['uri']) && (isText(resource['text']) || isBase64(resource['blob'])) && fitsResource(resource);
  }
}

/** Reports whether a value has the form of a result. The SDK checks that only after the payment. */
export const isResult: Check = optional({ isError: oneOf(true, false), content: listOf((block) => fitsBlock(block) && isContent(block)) });

/** Reports whether a result is no answer: an error, or a request for more input. */
export const isFailure = (result: ToolResult): boolean => Boolean(result.isError) || result['resultType'] === 'input_required';

export const errorResult = (text: string): ToolError => ({ isError: true, content: [{ type: 'text', text }] });

export const offerResult = (offer: PaymentRequired): ToolError => ({ ...errorResult(JSON.stringify(offer)), structuredContent: offer });

/** Returns the offer in a result, from its structured content or else from its first text. */
export function offerIn(result: ToolResult): object | undefined {
  const isOffer = (value: unknown): value is object => isObject(value) && 'x402Version' in value && 'accepts' in value;
  if (!result.isError) {
    return undefined;
  }
  if (isOffer(result.structuredContent)) {
    return result.structuredContent;
  }

  try {
    const parsed: unknown = JSON.parse((result.content![0] as { text: string }).text);
    return isOffer(parsed) ? parsed : undefined;
  } catch {
    return undefined;
  }
}

/** Returns JSON in which the order of an object's keys does not show. A parser of arguments may have made a bigint. */
export function sortedJson(value: unknown): string {
  const sorted = (object: object): object => Object.fromEntries(Object.entries(object).sort(([a], [b]) => (a < b ? -1 : 1)));
  return JSON.stringify(value, (_, part: unknown) => (typeof part === 'bigint' ? `${part}` : isObject(part) ? sorted(part) : part));
}
