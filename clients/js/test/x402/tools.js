// The table's seller of MCP tools, on the official SDK: over Streamable HTTP, or with the argument `stdio` over that. clients/python has its twin.
import { createServer } from 'node:http';

import { McpServer } from '@modelcontextprotocol/sdk/server/mcp.js';
import { StdioServerTransport } from '@modelcontextprotocol/sdk/server/stdio.js';
import { StreamableHTTPServerTransport } from '@modelcontextprotocol/sdk/server/streamableHttp.js';
import { openPostgresSellerStore } from '@phantom-paradox/x402';
import { z } from 'zod';

import { maxTimeoutSeconds, openSeller, work } from './shop.js';

const pool = process.env.STORE.startsWith('postgresql:') ? (await import('../postgres/pool.js')).openPool() : undefined;
const seller = await openSeller(pool && await openPostgresSellerStore(pool));
const schemas = { inputSchema: { question: z.string() }, outputSchema: { goods: z.string() } };

async function answer (name, question) {
  const { goods, price } = await work(`/${name}`);
  if (question === 'throw') throw new Error('the handler fails, as the test wants');
  if (question === 'fail') return { isError: true, content: [{ type: 'text', text: 'the handler fails, as the test wants' }] };
  return { content: [{ type: 'text', text: goods }], structuredContent: { goods: question === 'misfit' ? 7 : goods }, _meta: { 'paradox/amount': price } };
}

const handlers = Object.entries({ exact: '0.001 TUSD', upto: '0.01 TUSD' }).map(([name, price]) =>
  [name, seller.tool({ name, price, scheme: name, maxTimeoutSeconds, outputSchema: schemas.outputSchema }, ({ question }) => answer(name, question))]);

async function serve (transport) {
  const server = new McpServer({ name: 'shop', version: '1' });
  handlers.forEach(([name, handler]) => server.registerTool(name, schemas, handler));
  await server.connect(transport);
  return transport;
}

if (process.argv[2] === 'stdio') {
  await serve(new StdioServerTransport());
} else {
  // It keeps no session and answers with JSON, so that the gateway can read and change each message.
  const listener = createServer({ keepAliveTimeout: 0 }, async (request, response) => {
    if (request.method !== 'POST') return void response.writeHead(405).end();
    await (await serve(new StreamableHTTPServerTransport({ enableJsonResponse: true }))).handleRequest(request, response);
  }).listen(0, '127.0.0.1', () => console.log(`http://127.0.0.1:${listener.address().port} Ready`));
}
