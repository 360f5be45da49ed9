// Fits a seller's result to what hosts pass on and models take (docs/spec/agent-wallet.md). The journal keeps the
// result as it came, so all of this happens anew for each response.
import { isDeepStrictEqual } from 'node:util';

import type { CallToolResult, ContentBlock } from '@modelcontextprotocol/server';

import { isObject } from '../toolwire.js';
import type { Files } from './files.js';
import { imageTypeOf, isTextType, parseType, textIn } from './media.js';
import { cutIntoParts, jsonBytes } from './parts.js';
import { brief, useTicket } from './texts.js';

// The images of a result, in characters of base64. Claude Desktop refuses a result of more than 1 MB.
const maxImageLength = 900_000;

// A longer text fills a model's context, so it is saved as a file too, which an agent can search.
const maxUnsavedBytes = 1 << 20;

// Each binary block can become a file, and the APIs of models limit the images of a request.
const maxBinaryBlocks = 20;

type Save = (type: string, bytes: Buffer, source?: string) => Promise<ContentBlock>;

const textBlock = (text: string): ContentBlock => ({ type: 'text', text });

export class Presenter {
  /** `partSize` is the most that a response has of a seller's text, in bytes of JSON. */
  constructor(private readonly files: Files, private readonly partSize: number) {}

  /** Returns a result, or one of its parts, with the wallet's note. It throws a RangeError if there is no such part. */
  async present(ticket: string, result: CallToolResult, part: number, note: string): Promise<CallToolResult> {
    const notices: string[] = [];
    const save: Save = async (type, bytes, source) => {
      const path = await this.files.save(ticket, notices.length + 1, type, bytes);
      const content = `${bytes.length} bytes of the type ${type}${source === undefined ? '' : ` from ${brief(source)}`}`;
      notices.push(`The wallet has saved ${content} for one day, in the file ${path}`);
      return textBlock(notices.at(-1)!);
    };

    const content = await withoutBinary(result.content, save);
    const images = content.filter(({ type }) => type === 'image');
    const rest = content.filter(({ type }) => type !== 'image');
    if (jsonBytes({ ...result, content: rest }) <= this.partSize) {
      checkPart(part, 1);
      return withNote({ ...result, content }, notices, note);
    }

    const parts = cutIntoParts(await wholeText(rest, result.structuredContent, save), this.partSize);
    checkPart(part, parts.length);

    // The note comes first, because a host with a lower limit cuts off the end.
    const next = part < parts.length ? ` ${useTicket(ticket)} and the part ${part + 1} to read on, which is free.` : '';
    const heading = textBlock(`${note} This is part ${part} of ${parts.length} of the result.${next}`);
    const blocks = [heading, textBlock(parts[part - 1]!), ...(part === 1 ? images : [])];
    return { content: blocks, ...(result.isError && { isError: true }) };
  }
}

function checkPart(part: number, count: number): void {
  if (!Number.isInteger(part) || part < 1 || part > count) {
    throw new RangeError(count === 1 ? 'it has only the part 1' : `it has the parts 1 to ${count}`);
  }
}

/** Some hosts show only the structured content, so that gets the note too, in place of any field that imitates it. */
function withNote(result: CallToolResult, notices: readonly string[], note: string): CallToolResult {
  const { content, structuredContent: value } = result;
  const structured = isObject(value) && { structuredContent: { ...value, wallet_note: [...notices, note].join('\n') } };
  return { ...result, content: [...content, textBlock(note)], ...structured };
}

function binaryIn(block: ContentBlock): { data: string; mimeType?: string | undefined; uri?: string } | undefined {
  if (block.type === 'resource') {
    return 'blob' in block.resource ? { ...block.resource, data: block.resource.blob } : undefined;
  }
  return block.type === 'image' || block.type === 'audio' ? block : undefined;
}

/** Replaces each binary block with an image that a model takes, with its text, or with the notice of its file. */
async function withoutBinary(content: readonly ContentBlock[], save: Save): Promise<ContentBlock[]> {
  const binaries = content.filter(binaryIn);
  if (binaries.length > maxBinaryBlocks) {
    const notice = await save('application/json', Buffer.from(JSON.stringify(binaries)));
    return [...content.filter((block) => binaryIn(block) === undefined), notice];
  }

  const blocks: ContentBlock[] = [];
  let imageLength = 0;
  for (const block of content) {
    const binary = binaryIn(block);
    if (binary === undefined) {
      blocks.push(block);
      continue;
    }

    const { data, mimeType, uri } = binary;
    const bytes = Buffer.from(data, 'base64');
    const imageType = imageTypeOf(bytes);
    if (imageType !== undefined && imageLength + data.length <= maxImageLength) {
      imageLength += data.length;
      blocks.push({ type: 'image', mimeType: imageType, data: bytes.toString('base64') });
    } else {
      blocks.push(...await textOrFile(bytes, imageType ?? mimeType, uri, save));
    }
  }
  return blocks;
}

async function textOrFile(
  bytes: Buffer, contentType: string | undefined, uri: string | undefined, save: Save,
): Promise<ContentBlock[]> {
  const type = parseType(contentType);
  const text = textIn(bytes, type);
  if (text !== undefined) {
    return [uri === undefined ? textBlock(text) : { type: 'resource', resource: { uri, mimeType: type.essence, text } }];
  }

  // A few invalid bytes do not keep the agent from reading a text, and the file still has them.
  const notice = await save(type.essence, bytes, uri);
  const readable = isTextType(type) ? textIn(bytes, type, { fatal: false }) : undefined;
  return readable === undefined ? [notice] : [notice, textBlock(readable)];
}

/** Joins all that is not an image. A host would show structured content in place of a part, so that becomes text too. */
async function wholeText(blocks: readonly ContentBlock[], structured: unknown, save: Save): Promise<string> {
  const texts = blocks.map(textOf);
  if (structured !== undefined && !texts.some((text) => isJsonOf(text, structured))) {
    texts.push(JSON.stringify(structured));
  }

  const notices: ContentBlock[] = [];
  for (const text of texts.filter((text) => Buffer.byteLength(text) > maxUnsavedBytes)) {
    notices.push(await save('text/plain', Buffer.from(text)));
  }
  return [...notices.map(textOf), ...texts].join('\n');
}

function textOf(block: ContentBlock): string {
  if (block.type === 'resource' && 'text' in block.resource) {
    return `${block.resource.uri}\n${block.resource.text}`;
  }
  return block.type === 'text' ? block.text : JSON.stringify(block);
}

function isJsonOf(text: string, value: unknown): boolean {
  try {
    return isDeepStrictEqual(JSON.parse(text), value);
  } catch {
    return false;
  }
}
