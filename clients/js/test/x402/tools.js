// The table's seller of MCP tools, on the official SDK: over Streamable HTTP, or with the argument `stdio` over that. clients/python has its twin.
import { serve } from '@hono/node-server';
import { openPostgresSellerStore } from '@phantom-paradox/x402';
import { z } from 'zod';

import { loadSdk } from './sdk.js';
import { maxTimeoutSeconds, openSeller, ownShares, work } from './shop.js';

const sdk = await loadSdk('server');
const pool = process.env.STORE.startsWith('postgresql:') ? (await import('../postgres/pool.js')).openPool() : undefined;
const seller = await openSeller(pool && await openPostgresSellerStore(pool));
const schemas = { inputSchema: z.object({ question: z.string() }), outputSchema: z.object({ goods: z.string() }) };

async function answer (name, question, context) {
  const { goods, price } = await work(`/${name}`);
  (context.mcpReq ?? context).signal.throwIfAborted();
  if (question === 'throw') throw new Error('the handler fails, as the test wants');
  if (question === 'fail') return { isError: true, content: [{ type: 'text', text: 'the handler fails, as the test wants' }] };
  return { content: [{ type: 'text', text: goods }], structuredContent: { goods: question === 'misfit' ? 7 : goods }, _meta: { 'paradox/amount': price } };
}

const upto = { scheme: 'upto', price: '0.01 TUSD' };
const tools = { exact: { price: '0.001 TUSD' }, upto, split: { ...upto, shares: ownShares } };
const handlers = Object.entries(tools).map(([name, terms]) =>
  [name, seller.tool({ name, ...terms, maxTimeoutSeconds }, ({ question }, context) => answer(name, question, context))]);

function open () {
  const server = new sdk.McpServer({ name: 'shop', version: '1' });
  handlers.forEach(([name, handler]) => server.registerTool(name, schemas, handler));
  return server;
}

// Both revisions keep no session and answer with JSON, so that the gateway can read and change each message.
const current = sdk.createMcpHandler?.(open, { legacy: 'reject' });

async function respond (request) {
  if (request.method !== 'POST') return new Response(null, { status: 405 });
  if (current !== undefined && !await sdk.isLegacyRequest(request)) return current.fetch(request);

  const transport = new sdk.WebStandardStreamableHTTPServerTransport({ enableJsonResponse: true });
  await open().connect(transport);
  return transport.handleRequest(request);
}

if (process.argv[2] === 'stdio') {
  await (sdk.serveStdio?.(open) ?? open().connect(new sdk.StdioServerTransport()));
} else {
  const options = { fetch: respond, port: 0, hostname: '127.0.0.1', overrideGlobalObjects: false, serverOptions: { keepAliveTimeout: 0 } };
  serve(options, ({ port }) => console.log(`http://127.0.0.1:${port} Ready`));
}
