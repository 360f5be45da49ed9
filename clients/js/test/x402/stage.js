// A seller and a payer of the table as processes, with a gateway between them and another before the seller's node.
import { randomBytes } from 'node:crypto';
import { once } from 'node:events';
import { createServer, request as send } from 'node:http';
import { join } from 'node:path';
import { buffer } from 'node:stream/consumers';
import { fileURLToPath } from 'node:url';

import { createMemoryStore, createParadoxClient } from '@phantom-paradox/client';
import { intentFromJson, intentId } from '@phantom-paradox/core';

import { launch } from '../network.js';

const path = (name) => fileURLToPath(new URL(name, import.meta.url));
const python = (name) => [path('../../../python/.venv/bin/python'), '-B', path(`../../../python/tests/${name}.py`)];

/** The variables that give Python the oldest versions of its SDKs, which `make x402` installs. */
export const oldestPython = { PYTHONPATH: `${path('../../../python')}:${path('../../../python/.venv/oldest')}` };

export const commands = {
  express: [process.execPath, path('express.js')],
  hono: [process.execPath, path('hono.js')],
  'hono with the standard Response': [process.execPath, path('hono.js'), 'standard'],
  next: [process.execPath, path('next/node_modules/next/dist/bin/next'), 'start', path('next'), '--hostname', '127.0.0.1', '--port', '0'],
  fastapi: python('x402_seller'),
  tools: [process.execPath, path('tools.js')],
  'Python tools': python('x402_tools'),
  fetch: [process.execPath, '--expose-gc', path('payer.js'), 'fetch'],
  axios: [process.execPath, '--expose-gc', path('payer.js'), 'axios'],
  httpx: python('x402_payer'),
};

// In milliseconds. A seller whose node is down waits three times as long for a proof.
const answerTimeout = 6000;

/** Passes a request on, and returns all of the response. It rejects if the connection breaks. */
async function forward (origin, { method, url, headers, body, signal }) {
  const [response] = await once(send(origin, { path: url, method, headers, signal, agent: false }).end(body), 'response');
  return { status: response.statusCode, headers: response.headers, body: await buffer(response) };
}

/** Returns the payment of a request as a header, also that of an MCP call. */
function paymentOf ({ url, headers, body }) {
  const payment = url === '/mcp' && body.length > 0 && JSON.parse(body).params?._meta?.['x402/payment'];
  return payment ? btoa(JSON.stringify(payment)) : headers['payment-signature'];
}

/**
 * A Stage runs one pair, whose `env` has further variables. A scenario can replace `relay`, `show`, `work` and `priceOf`, and set `nodeIsDown` and
 * `booksAreDown`. Further processes, such as a second payer, have their programs in the pair under roles that begin with `seller` or `payer`.
 */
export class Stage {
  #stops = [];
  #processes = {};
  #variables = {};

  static async open (net, payTo, pair, wallet) {
    const stage = Object.assign(new Stage(), { net, payTo, pair, wallet, client: createParadoxClient({ network: net.file, nodes: net.nodes, store: createMemoryStore() }) });
    stage.reset();
    stage.backend = await stage.#listen(async ({ url }) => {
      const goods = randomBytes(8).toString('hex');
      stage.runs.push(goods);
      await stage.work(url);
      const price = stage.priceOf(goods, url);
      return { status: 200, headers: price === undefined ? {} : { 'x-price': price }, body: goods };
    });
    stage.bookkeeper = await stage.#listen(async ({ body }) => ({ status: !stage.booksAreDown && stage.books.push(JSON.parse(body)) ? 200 : 500 }));
    stage.node = await stage.#listen((request) => stage.nodeIsDown ? Promise.reject(new Error('down')) : forward(net.nodes[0], request));
    stage.url = await stage.#listen((request) => {
      const payment = paymentOf(request);
      const seller = () => (request.url === '/mcp' && stage.#processes.sellerOfTools) || stage.#processes.seller; // A relay may restart it.
      const pass = (changes) => forward(seller().url, { ...request, ...changes });
      return payment === undefined ? pass().then(stage.show) : stage.relay(pass, stage.payments.push(payment), request);
    });
    stage.front = await stage.#listen(async ({ url }) => ({ status: 307, headers: { location: stage.url + url } }));
    stage.statusPage = await stage.#listen(async () => ({ status: 200, body: 'back soon' }));
    return stage;
  }

  /** `runs` lists the goods of each run of the handler, `payments` the header of each request that has one, and `books` the sales of `onSale`. */
  reset () {
    Object.assign(this, { runs: [], payments: [], relay: (pass) => pass(), work: () => {}, nodeIsDown: false });
    Object.assign(this, { books: [], priceOf: () => undefined, booksAreDown: false, show: (reply) => reply });
  }

  /** Starts the seller or the payer, after it has killed the one that runs. `changes` replace variables. */
  async start (role, changes = {}) {
    await this.kill(role);
    const [command, ...args] = commands[this.pair[role]];
    const env = { ...process.env, ...this.variablesOf(role.startsWith('seller') ? 'seller' : 'payer'), ...changes };
    const { said, kill } = await launch(command, 'Ready', { env }, ...args);
    this.#processes[role] = { kill, url: /http:\/\/127\.0\.0\.1:\d+/.exec(said)[0] };
  }

  /** The wallet that gets shares. The owner of the fees has its entries from the start. */
  get platform () {
    return this.net.file.feeOwner;
  }

  /** Gives the seller other variables, and starts it again if they differ. */
  async configure (variables = {}) {
    if (JSON.stringify(variables) !== JSON.stringify(this.#variables)) {
      this.#variables = variables;
      await this.start('seller');
    }
  }

  variablesOf (side) {
    return {
      NEXT_TELEMETRY_DISABLED: '1', PYTHONPATH: path('../../../python'), ANSWER_TIMEOUT: `${answerTimeout}`,
      NETWORK: join(this.net.home, 'network.json'), NODE: side === 'seller' ? this.node : this.net.nodes.at(-1), STORE: `${this.wallet.file}.${side}`,
      KEY: this.wallet.file, FROM: this.wallet.signer.address, PAY_TO: this.payTo, BACKEND: this.backend, BOOKS: this.bookkeeper, ...this.pair.env,
      OWN_SHARES: JSON.stringify({ [this.platform]: '10%' }), ...this.#variables,
    };
  }

  async kill (role) {
    await this.#processes[role]?.kill();
  }

  /** Gives the payer an order. The outcome has `status`, `headers` and `body`, or `error` and `code`. */
  async order (name, details = {}, role = 'payer') {
    const outcome = JSON.parse((await forward(this.#processes[role].url, { method: 'POST', url: `/${name}`, body: JSON.stringify(details) })).body);
    return { ...outcome, body: Buffer.from(outcome.body ?? '', 'base64') };
  }

  call (path, { origin = this.url, body, ...details } = {}) {
    return this.order('call', { ...details, url: origin + path, body: body?.toString('base64') });
  }

  /** Asks the seller without a payment, for a path exactly as it is spelled. */
  ask (method, url) {
    return forward(this.#processes.seller.url, { method, url });
  }

  /** Returns the intent of a payment that has passed the gateway. */
  intentOf (header = this.payments[0]) {
    return intentFromJson(this.client.network, JSON.stringify(JSON.parse(atob(header)).payload.intent));
  }

  /** Counts the payments that the network has taken, by their proofs. */
  async charges () {
    const ids = new Set(this.payments.map((header) => intentId(this.client.network, this.intentOf(header))));
    const statuses = await Promise.all([...ids].map((id) => this.client.status(id)));
    return statuses.filter((status) => status.confirmed ?? status.accepted).length;
  }

  async close () {
    await Promise.all(Object.keys(this.#processes).map((role) => this.kill(role)));
    this.#stops.forEach((stop) => stop());
  }

  /** Serves what `respond` returns. A rejection breaks the connection, and `cut` breaks it within the body. */
  async #listen (respond) {
    const server = createServer({ keepAliveTimeout: 0 }, async (request, response) => {
      try {
        const { method, url } = request;
        const { status, headers, body, cut } = await respond({ method, url, headers: request.headers, body: await buffer(request) });
        response.writeHead(status, headers);
        return cut ? response.write(body.subarray(0, 1), () => response.destroy()) : response.end(body);
      } catch {
        return response.destroy();
      }
    }).listen(0, '127.0.0.1');
    await once(server, 'listening');
    this.#stops.push(() => server.close().closeAllConnections());
    return `http://127.0.0.1:${server.address().port}`;
  }
}
