// Turns an API's response into a tool's result, with what an ordinary HTTP client would make of it.
import type { CallToolResult, ContentBlock } from '@modelcontextprotocol/server';

import { maxAnswerBytes } from '../wire.js';
import { isTextType, parseType, textIn } from './media.js';
import { jsonBytes } from './parts.js';

// The headers for paging and retrying. It is a list of what may pass, so no cookie and no header of a payment does.
const shownHeaders = [
  /^(link|content-range|retry-after|x-ms-continuation)$/,
  /^(x-)?(rate-?limit|pagination|page|per-page|total|next|prev|cursor|has-more)(-[a-z-]{1,30})?$/,
];

// A value can hold several URLs with their cursors. Node.js itself reads only 16 KiB of headers by default.
const maxHeaders = 20;
const maxValueLength = 8000;

// In the journal's JSON, a control character takes six bytes. A text that grows beyond this is stored as bytes.
const maxTextBytes = 2 * maxAnswerBytes;

/** Returns the body, and then the status with the headers. A redirect that is paid for names its target. */
export async function resultOf(response: Response, url: string, base: URL): Promise<CallToolResult> {
  const { status, headers } = response;
  const body = Buffer.from(await response.arrayBuffer());

  const summary: ContentBlock = { type: 'text', text: summarize(response, (target) => pathFor(target, url, base)) };
  const content = body.length === 0 ? [summary] : [blockOf(body, headers.get('content-type'), url), summary];
  return { content, ...(status >= 400 && { isError: true }) };
}

function blockOf(body: Buffer, contentType: string | null, uri: string): ContentBlock {
  const type = parseType(contentType);
  const text = textIn(body, type);
  const mimeType = isTextType(type) ? type.toString() : type.essence; // The bytes of a text need their charset.
  return text !== undefined && jsonBytes(text) <= maxTextBytes
    ? { type: 'text', text }
    : { type: 'resource', resource: { uri, mimeType, blob: body.toString('base64') } };
}

function summarize({ status, headers }: Response, toPath: (target: string) => string): string {
  const bounded = (value: string): string => (value.length > maxValueLength ? '(too long to show)' : value);
  const withPaths = (links: string): string => links.replace(/<([^<>]*)>/g, (_, to: string) => `<${toPath(to)}>`);

  const lines = [...headers]
    .filter(([name]) => shownHeaders.some((form) => form.test(name)))
    .slice(0, maxHeaders)
    .map(([name, value]) => `${name}: ${bounded(name === 'link' ? withPaths(value) : value)}`);

  const location = headers.get('location');
  const target = location === null ? '' : ` and the location ${bounded(toPath(location))}`;
  return [`The response has the status ${status}${target}.`, ...lines].join('\n');
}

/** Returns a link's target as the argument `path` takes it. A target that is not below the base is a whole URL. */
function pathFor(target: string, url: string, base: URL): string {
  const whole = URL.parse(target, url)?.href.split('#', 1)[0];
  if (whole === undefined) {
    return target;
  }

  const prefix = base.href.replace(/\/$/, '');
  const rest = whole.slice(prefix.length);
  return whole.startsWith(prefix) && /^(\/(?!\/)|\?)/.test(rest) ? rest : whole;
}
