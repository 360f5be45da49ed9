// The connection to the agent's host, which finds out whether a result has arrived.
import { StdioServerTransport } from '@modelcontextprotocol/sdk/server/stdio.js';
import { serializeMessage } from '@modelcontextprotocol/sdk/shared/stdio.js';
import type { JSONRPCMessage, RequestId } from '@modelcontextprotocol/sdk/types.js';

import type { Mark, MarkState } from './journal.js';

// How long a host may take to answer a ping, in milliseconds. After that, its silence means that it has the result.
const pingTimeout = 60_000;

const pingPrefix = 'received ';

/**
 * A Host follows each marked response with a ping. Messages arrive in order, so a host that had given up on the request has sent its
 * cancellation before it answers the ping.
 */
export class Host extends StdioServerTransport {
  /** The marks of the responses that are about to be sent, by the JSON of their ids. */
  private readonly expected = new Map<string, Mark>();
  /** The marks of the responses whose ping has no answer. */
  private readonly sent = new Map<string, Mark>();

  constructor() {
    super();
    this.onmessage = (message) => this.observe(message); // The SDK calls it before its own handler.
    this.onclose = () => [...this.sent].forEach(([id, mark]) => mark.state === 'written' && this.settle(id, 'received'));
    process.stdin.once('end', () => void this.close());
    process.stdout.on('error', () => void this.close());
  }

  /** Records the fate of a request's response in a mark. */
  track(id: RequestId, mark: Mark): void {
    this.expected.set(JSON.stringify(id), mark);
  }

  override async send(message: JSONRPCMessage): Promise<void> {
    const id = 'result' in message ? JSON.stringify(message.id) : '';
    const mark = this.expected.get(id);
    if (mark === undefined) {
      return super.send(message);
    }

    this.expected.delete(id);
    this.sent.set(id, mark);
    record(mark, 'writing');

    const ping = serializeMessage({ jsonrpc: '2.0', id: pingPrefix + id, method: 'ping' });
    process.stdout.write(serializeMessage(message) + ping, (error) => {
      if (!error && this.sent.get(id) === mark) {
        record(mark, 'written');
        setTimeout(() => this.sent.get(id) === mark && this.settle(id, 'received'), pingTimeout).unref();
      }
    });
  }

  private observe(message: JSONRPCMessage): void {
    if ('method' in message && message.method === 'notifications/cancelled') {
      const id = JSON.stringify(message.params?.['requestId']);
      this.expected.delete(id);
      this.settle(id, 'cancelled');
    } else if (!('method' in message) && typeof message.id === 'string' && message.id.startsWith(pingPrefix)) {
      this.settle(message.id.slice(pingPrefix.length), 'received');
    }
  }

  private settle(id: string, state: 'received' | 'cancelled'): void {
    const mark = this.sent.get(id);
    if (mark !== undefined) {
      this.sent.delete(id);
      record(mark, state);
    }
  }
}

/** A mark that cannot be written does not hold back a paid answer. */
function record(mark: Mark, state: MarkState): void {
  try {
    mark.set(state);
  } catch (error) {
    console.error(`paradox-agent-wallet: writing the journal: ${(error as Error).message}`);
  }
}
