// A seller of one tool, and a host that starts the agent's wallet. Its argument is a job of programs_test.go.
//
// A run that crashes leaves two calls without their results: the host cancels one, and kills the wallet during the
// other. It prints the ids of their payments. Any other run follows the wallet to the tickets of both
// calls, and prints each answer with its payment. The seller and the host stay on version 1 of the SDK.
import { once } from 'node:events';
import { setTimeout as sleep } from 'node:timers/promises';
import { Client } from '@modelcontextprotocol/sdk/client/index.js';
import { StdioClientTransport } from '@modelcontextprotocol/sdk/client/stdio.js';
import { McpServer } from '@modelcontextprotocol/sdk/server/mcp.js';
import { StreamableHTTPServerTransport } from '@modelcontextprotocol/sdk/server/streamableHttp.js';
import { readNetworkFile } from '@phantom-paradox/client/node';
import { createSeller, openSellerStore } from '@phantom-paradox/x402';
import express from 'express';
import { z } from 'zod';

const job = JSON.parse(process.argv[2]);
const shift = job.clock ? job.clock * 1000 - Date.now() : 0;

function shiftClock(milliseconds) {
  const { now } = Date;
  Date.now = () => now() + milliseconds;
}

// A purchase is known by its seller's URL, so that must not depend on the port.
function redirect(port) {
  const { fetch } = globalThis;
  globalThis.fetch = (input, init) => fetch(String(input) === 'https://seller.test/mcp' ? `http://127.0.0.1:${port}/mcp` : input, init);
}

shiftClock(shift);

const hooks = { work: async () => {}, sale: async () => {} };
const seller = await createSeller({
  network: await readNetworkFile(job.network),
  nodes: [job.node],
  payTo: job.to,
  store: await openSellerStore(`${job.store}/sales`),
  onSale: (sale) => hooks.sale(sale),
});
const search = seller.tool({ name: 'search', price: '0.25 TUSD' }, async ({ word }) => {
  await hooks.work();
  return { content: [{ type: 'text', text: `${job.crash ? 'stored' : 'fresh'} ${word}` }] };
});

const listener = express()
  .post('/mcp', express.json(), async (request, response) => {
    const mcp = new McpServer({ name: 'notes', version: '1.0.0' });
    mcp.registerTool('search', { inputSchema: { word: z.string() } }, search);
    const transport = new StreamableHTTPServerTransport({ sessionIdGenerator: undefined });
    await mcp.connect(transport);
    await transport.handleRequest(request, response, request.body);
  })
  .listen(0, '127.0.0.1');
await once(listener, 'listening');

async function startWallet() {
  const preload = `(${shiftClock})(${shift}); (${redirect})(${listener.address().port});`;
  const transport = new StdioClientTransport({
    command: process.execPath,
    args: [
      '--import', `data:text/javascript,${encodeURIComponent(preload)}`, 'packages/x402/dist/wallet/main.js',
      '--network', job.network, '--node', job.node, '--wallet', job.wallet, '--key', job.key, '--journal', `${job.store}/journal`,
      '--wait', '25', '--max-price', '1 TUSD', '--seller', `notes,https://seller.test/mcp,${job.to}`,
    ],
  });
  const host = new Client({ name: 'host', version: '1.0.0' });
  await host.connect(transport);

  const call = (word, options) => host.callTool({ name: 'notes__search', arguments: { word } }, undefined, options);
  return { host, call, pid: transport.pid };
}

async function poll(what, attempt) {
  for (let tries = 0; tries < 300; tries++) {
    const result = await attempt();
    if (result) return result;
    await sleep(200);
  }
  throw new Error(`got no ${what}`);
}

async function leaveUnreceived() {
  const { host, call } = await startWallet();
  const cancel = new AbortController();
  const sold = Promise.withResolvers();
  hooks.sale = ({ id }) => sold.resolve(id);
  hooks.work = async () => {
    cancel.abort();
    await host.ping(); // The wallet has read the cancellation.
  };

  await call('unreceived', { signal: cancel.signal }).catch(() => {});
  const id = await sold.promise;
  await poll('paid purchase', async () => JSON.stringify(await host.callTool({ name: 'wallet_purchases', arguments: {} })).includes(id));
  await host.close();
  return id;
}

async function leaveOpen() {
  const { call, pid } = await startWallet();
  const sold = Promise.withResolvers();
  hooks.work = async () => {};
  hooks.sale = ({ id }) => {
    process.kill(pid, 'SIGKILL');
    sold.resolve(id);
  };

  await call('open').catch(() => {});
  const id = await sold.promise;
  await poll('settled payment', async () => (await (await fetch(`${job.node}/api/intents/${id}`)).json()).state === 'settled');
  return id;
}

if (job.crash) {
  console.log(await leaveUnreceived());
  console.log(await leaveOpen());
} else {
  const { host, call } = await startWallet();
  const textOf = ({ content }) => content.map((part) => part.text).join('\n');
  const fetchResult = async (ticket) => textOf(await host.callTool({ name: 'wallet_result', arguments: { ticket } }));

  // An agent that asks for a ticket first must not lose its purchase by that.
  const { unclaimed } = (await host.callTool({ name: 'wallet_purchases', arguments: {} })).structuredContent;
  if (unclaimed.length !== 2) throw new Error(`got ${unclaimed.length} unclaimed calls, want 2`);
  const stopped = textOf(await call('unreceived'));
  const open = unclaimed.find(({ ticket }) => !stopped.includes(ticket)).ticket;
  const fetched = await fetchResult(open);

  // Asking for a ticket claims its call, so an equal call would be a new purchase. The exception is a ticket that was
  // imported without its arguments, which has a dot: only an equal call can continue that one.
  const responses = { unreceived: stopped, open: open.includes('.') ? textOf(await call('open')) : fetched };

  for (const [word, response] of Object.entries(responses)) {
    // The session has ended, so a call that waits for two seconds reports that its payment is undecided.
    let text = response;
    const result = await poll(`result for ${word}`, async () => {
      const [, ticket] = /wallet_result with the ticket "([^"]+)"/.exec(text) ?? [];
      if (ticket === undefined) return text;
      text = await fetchResult(ticket);
      return undefined;
    });
    console.log(`${result.split('\n')[0]} ${/payment (\w+)/.exec(result)?.[1]}`);
  }
  await host.close();
}
process.exit();
