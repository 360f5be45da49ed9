// The official MCP SDK takes a seller's tool, and a payer takes its client.
import type { Client as Client2 } from '@modelcontextprotocol/client';
import type { Client } from '@modelcontextprotocol/sdk/client/index.js';
import type { McpServer } from '@modelcontextprotocol/sdk/server/mcp.js';
import type { McpServer as McpServer2 } from '@modelcontextprotocol/server';
import type { Payer, Seller } from '@phantom-paradox/x402';
import { expectTypeOf } from 'expect-type';
import { z } from 'zod';

declare const server: McpServer;
declare const client: Client;
declare const seller: Seller;
declare const payer: Payer;

const outputSchema = { words: z.number() };
server.registerTool('count', { inputSchema: { text: z.string() }, outputSchema }, seller.tool({ name: 'count', price: '$0.01', outputSchema }, async ({ text }) => {
  expectTypeOf(text).toEqualTypeOf<string>();
  return { content: [{ type: 'text', text }], structuredContent: { words: 1 }, _meta: { 'paradox/amount': '25%' } };
}));

expectTypeOf((await payer.tools('shop', client, fetch)({ name: 'count' }, { reference: 'job' })).isError).toEqualTypeOf<boolean | undefined>();

declare const server2: McpServer2;
declare const client2: Client2;

const schemas = { inputSchema: z.object({ text: z.string() }), outputSchema: z.array(z.string()) };
server2.registerTool('split', schemas, seller.tool({ name: 'split', price: '$0.01' }, async ({ text }, { mcpReq }) => {
  expectTypeOf(text).toEqualTypeOf<string>();
  expectTypeOf(mcpReq.signal).toEqualTypeOf<AbortSignal>();
  return { content: [{ type: 'text', text }], structuredContent: text.split(' ') };
}));

payer.tools('shop', client2, fetch);
