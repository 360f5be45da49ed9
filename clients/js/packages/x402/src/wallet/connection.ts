// The connection to one seller's MCP endpoint. It reaches the listed URL alone, and reads a bounded amount.
import { Client } from '@modelcontextprotocol/sdk/client/index.js';
import { StreamableHTTPClientTransport, StreamableHTTPError } from '@modelcontextprotocol/sdk/client/streamableHttp.js';
import type { Transport } from '@modelcontextprotocol/sdk/shared/transport.js';
import type { Implementation } from '@modelcontextprotocol/sdk/types.js';

import { maxResultBytes } from '../toolwire.js';
import { PaymentError } from '../wire.js';

// Beside its result, a response has the outcome, the envelope and any notifications.
const maxResponseBytes = maxResultBytes + (1 << 20);

// In milliseconds. A tool gets 300 s, and its seller then waits for a proof.
const responseTimeout = 360_000;
const connectTimeout = 10_000;

/** A Connection is an MCP client that connects when it is needed, and again after a failure. */
export class Connection {
  private client: Promise<Client> | undefined;

  constructor(
    private readonly url: URL,
    private readonly identity: Implementation,
  ) {}

  readonly request: Client['request'] = async (request, schema, options) => {
    const isReused = this.client !== undefined;
    const client = this.client ??= this.connect();
    try {
      return await (await client).request(request, schema, options);
    } catch (error) {
      if (this.client === client) {
        this.client = undefined; // Requests that are under way keep it, and it holds no stream open.
      }

      // A seller that has restarted refuses the old session, and has not run the request.
      if (isReused && error instanceof StreamableHTTPError && (error.code === 404 || error.code === 400)) {
        return (await (this.client ??= this.connect())).request(request, schema, options);
      }
      throw error;
    }
  };

  private async connect(): Promise<Client> {
    const client = new Client(this.identity);
    const transport = new StreamableHTTPClientTransport(this.url, { fetch: (_, init) => this.post(init) });
    await client.connect(transport as Transport, { timeout: connectTimeout });
    return client;
  }

  /** Reads all of a response. The SDK would not notice a stream that breaks off until its request has timed out. */
  private async post(init: RequestInit | undefined): Promise<Response> {
    if (init?.method !== 'POST') {
      return new Response(null, { status: 405 }); // The wallet takes no messages that it has not asked for.
    }

    const isCall = (JSON.parse(init.body as string) as { method?: string }).method === 'tools/call';
    const response = await fetch(this.url, { ...init, redirect: 'manual', signal: AbortSignal.timeout(isCall ? responseTimeout : connectTimeout) });
    if (response.status >= 300 && response.status < 400) {
      await response.body?.cancel();
      throw new Error('the seller redirects to another URL, and the wallet uses only the listed one');
    }

    const parts: Uint8Array[] = [];
    let size = 0;
    for await (const part of response.body ?? []) {
      size += part.length;
      if (size > maxResponseBytes) {
        throw new PaymentError('answer_too_large', `the seller's response has more than ${maxResponseBytes >> 20} MiB`);
      }
      parts.push(part);
    }
    return new Response(size > 0 ? Buffer.concat(parts) : null, { status: response.status, headers: response.headers });
  }
}
