// The connection to one seller's MCP endpoint. It reaches the listed URL alone, and reads a bounded amount.
import { Client, SdkHttpError, StreamableHTTPClientTransport } from '@modelcontextprotocol/client';
import type { Implementation, Request, RequestOptions, StandardSchemaV1, Transport } from '@modelcontextprotocol/client';

import { maxResultBytes } from '../toolwire.js';
import { isRedirect, readBounded, redirectError } from './responses.js';

// Beside its result, a response has the outcome, the envelope and any notifications.
const maxResponseBytes = maxResultBytes + (1 << 20);

// In milliseconds. A tool gets 300 s, and its seller then waits for a proof.
const responseTimeout = 360_000;
const connectTimeout = 10_000;

/** A Connection is an MCP client that connects when it is needed, and again after a failure. It speaks the newest revision that the seller has. */
export class Connection {
  private client: Promise<Client> | undefined;

  constructor(
    private readonly url: URL,
    private readonly identity: Implementation,
  ) {}

  async request<Schema extends StandardSchemaV1>(request: { method: string; params: object }, schema: Schema, options?: RequestOptions): Promise<StandardSchemaV1.InferOutput<Schema>> {
    const isReused = this.client !== undefined;
    const client = this.client ??= this.connect();
    try {
      return await (await client).request(request as Request, schema, options);
    } catch (error) {
      if (this.client === client) {
        this.client = undefined; // Requests that are under way keep it, and it holds no stream open.
      }

      // A seller that has restarted refuses the old session, and has not run the request.
      if (isReused && error instanceof SdkHttpError && (error.status === 404 || error.status === 400)) {
        return (await (this.client ??= this.connect())).request(request as Request, schema, options);
      }
      throw error;
    }
  }

  private async connect(): Promise<Client> {
    const client = new Client(this.identity, { versionNegotiation: { mode: 'auto' } });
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
    if (isRedirect(response)) {
      await response.body?.cancel();
      throw redirectError();
    }
    return readBounded(response, maxResponseBytes);
  }
}
