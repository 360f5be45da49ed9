// A seller that serves MCP.
import { specTypeSchemas } from '@modelcontextprotocol/server';
import type { CallToolResult, Implementation, Tool } from '@modelcontextprotocol/server';
import { wrapFetchWithPayment } from '@x402/fetch';

import { isFailure, isObject, offerIn, outcomeKey } from '../toolwire.js';
import type { ToolResult } from '../toolwire.js';
import { Catalogue } from './catalogue.js';
import type { Listing } from './config.js';
import { Connection } from './connection.js';
import { refusalBy } from './seller.js';
import type { Call, Means, Seller } from './seller.js';

export class McpSeller implements Seller {
  private readonly connection: Connection;
  private readonly catalogue: Catalogue;

  /** `preface` goes before each description, and `onChange` is called when a seller that had failed has sent its list. */
  constructor(readonly listing: Listing, identity: Implementation, preface: string, onChange: () => void) {
    this.connection = new Connection(listing.url, identity);
    this.catalogue = new Catalogue(listing.name, this.connection, `${preface} The seller says:`, onChange);
  }

  tools(): Promise<Tool[]> {
    return this.catalogue.tools();
  }

  async send(call: Call, { payer, client, reference }: Means): Promise<CallToolResult> {
    const reply = await payer.tools(this.listing.name, this.connection, wrapFetchWithPayment(payer.fetch, client))(call, { reference });

    const offer: { error?: unknown } | undefined = offerIn(reply);
    if (offer !== undefined && Object(reply._meta?.[outcomeKey]).success !== true) {
      throw refusalBy(this.listing, offer.error);
    }

    return { ...contentsOf(reply), ...(isFailure(reply) && { isError: true }) };
  }

  async check(): Promise<void> {
    if ((await this.catalogue.fetch()).length === 0) {
      throw new Error('it lists no tool that the wallet can pass on');
    }
  }
}

/** Returns the parts of a result that the agent gets. Only an object can carry the wallet's note, so any other structured value becomes text. */
function contentsOf(reply: ToolResult): CallToolResult {
  const { structuredContent } = reply;
  const checked = specTypeSchemas.CallToolResult['~standard'].validate({ content: reply.content ?? [] });
  if (checked.issues !== undefined) {
    return withText([], JSON.stringify({ ...reply, _meta: undefined })); // It is malformed, but may be paid for.
  }

  const { content } = checked.value;
  if (structuredContent === undefined || isObject(structuredContent)) {
    return { content, ...(structuredContent && { structuredContent }) };
  }

  const json = JSON.stringify(structuredContent);
  return content.some((block) => block.type === 'text' && (block.text === json || block.text === structuredContent)) ? { content } : withText(content, json);
}

function withText(blocks: CallToolResult['content'], text: string): CallToolResult {
  return { content: [...blocks, { type: 'text', text }] };
}
