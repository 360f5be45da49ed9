// A payer of the table, with fetch or axios. It takes one order per HTTP request, and answers with the outcome. clients/python has its twin.
import { createServer } from 'node:http';
import { Readable } from 'node:stream';
import { json } from 'node:stream/consumers';

import { createMemoryStore } from '@phantom-paradox/client';
import { createFileStore, readKeypairFile, readNetworkFile } from '@phantom-paradox/client/node';
import { createPostgresStore } from '@phantom-paradox/client/postgres';
import { createPayer, openPostgresPurchaseStore, openPurchaseStore } from '@phantom-paradox/x402';
import { x402Client } from '@x402/core/client';

const { NETWORK, NODE, STORE, KEY, FROM, REFERENCES } = process.env;

/** With REFERENCES set to `only`, the outbox is in memory, as in processes that share nothing but their purchases. */
async function openStores () {
  if (STORE.startsWith('postgresql:')) {
    const pool = (await import('../postgres/pool.js')).openPool();
    return { store: createPostgresStore(pool), purchases: await openPostgresPurchaseStore(pool) };
  }
  const purchases = REFERENCES && await openPurchaseStore(`${STORE}.purchases`);
  return { store: REFERENCES === 'only' ? createMemoryStore() : createFileStore(STORE), purchases };
}

const payer = createPayer({
  network: await readNetworkFile(NETWORK), nodes: [NODE], pollInterval: 50, answerTimeout: Number(process.env.ANSWER_TIMEOUT),
  ...await openStores(), signer: await readKeypairFile(KEY), from: FROM, dollars: ['TUSD'],
});
const client = new x402Client().register(payer.network, payer.scheme).register(payer.network, payer.upto);

const shown = (status, headers, body) => ({ status, headers: Object.fromEntries(headers), body: Buffer.from(body).toString('base64') });
const show = async (response) => shown(response.status, response.headers, await response.arrayBuffer());

const callers = {
  async fetch () {
    const paying = (await import('@x402/fetch')).wrapFetchWithPayment(payer.fetch, client);
    return async (url, body, chunked, rest) => show(await paying(url, { ...rest, body: chunked ? Readable.from([body]) : body, duplex: 'half' }));
  },
  async axios () {
    const [{ default: axios }, { wrapAxiosWithPayment }] = await Promise.all([import('axios'), import('@x402/axios')]);
    const paying = wrapAxiosWithPayment(axios.create({ adapter: 'fetch', env: { fetch: payer.fetch }, responseType: 'arraybuffer' }), client);
    return async (url, body, chunked, rest) => { // axios cannot send a stream twice, so it takes a Blob
      const { status, headers, data } = await paying({ ...rest, url, data: chunked ? new Blob([body]) : body }).catch((error) => error.response ?? Promise.reject(error));
      return shown(status, headers, data);
    };
  },
};
const call = await callers[process.argv[2]]();

/** Connects the official SDK's client to a URL, or to a command that it starts. */
async function connect ({ url, command, env }) {
  const sdk = await (await import('./sdk.js')).loadSdk('client');
  const transport = url === undefined
    ? new sdk.StdioClientTransport({ command: command[0], args: command.slice(1), env: { ...process.env, ...env } })
    : new sdk.StreamableHTTPClientTransport(new URL(url));
  const mcp = new sdk.Client({ name: 'payer', version: '1' }, { versionNegotiation: { mode: 'auto' } });
  await mcp.connect(transport);
  await mcp.listTools(); // From here on, its callTool would check results against the output schemas.
  return mcp;
}

const connections = new Map();

async function toolsOf ({ url, command, env }) {
  const name = url ?? command.join(' ');
  if (!connections.has(name)) connections.set(name, await connect({ url, command, env }));
  return payer.tools('shop', connections.get(name), (await import('@x402/fetch')).wrapFetchWithPayment(payer.fetch, client));
}

let stop, failure;
const orders = {
  call: ({ url, body, chunked, headers }) => {
    stop = new AbortController();
    const bytes = body && Buffer.from(body, 'base64');
    return call(url, bytes, chunked, { method: body ? 'POST' : 'GET', headers, signal: stop.signal });
  },
  tool: async ({ name, arguments: input, reference, ...server }) => {
    const { signal } = stop = new AbortController();
    return { result: await (await toolsOf(server))({ name, arguments: input }, { reference, signal }) };
  },
  purchases: async () => ({ purchases: (await payer.purchases()).map(({ reference, state, id, amount, url }) => ({ reference, state, id, amount: `${amount}`, url })) }),
  abort: async () => {
    globalThis.gc(); // which cuts clones of a request off from their signal
    stop.abort();
    return {};
  },
  askAgain: async () => show(await failure.askAgain()),
  resume: async () => ({ charged: await payer.resume(), unanswered: payer.unanswered().map(({ url }) => url) }),
};

const server = createServer(async (request, response) => {
  const outcome = await orders[request.url.slice(1)](await json(request)).catch((error) => {
    failure = error.cause?.name === 'PaymentError' ? error.cause : error; // axios wraps it
    return { error: error.message, code: failure.code, id: failure.id };
  });
  response.end(JSON.stringify(outcome));
}).listen(0, '127.0.0.1', () => console.log(`http://127.0.0.1:${server.address().port} Ready`));
