import { keyFromBytes } from '@phantom-paradox/core';

import type { Settings, Target } from './config.js';
import { dialFirst, timeoutHint, undialable } from './dial.js';
import { hasProtocol } from './has.js';
import type { Connection, Host, Stream } from './host.js';
import { gossipProtocol, writeMessages } from './message.js';
import { until, within } from './time.js';

// The part of `dialTimeout` in which an open connection must accept a stream. After that, it counts as dead.
const livenessShare = 0.3;

/** A Link is the connection to one node. It dials when it is used, and replaces a connection that has died. */
export class Link {
  /** Why the last dial failed. */
  reason: string | undefined;
  /** The protocols that the node named when it was last connected. */
  protocols: readonly string[] = [];

  private connection: Connection | undefined;
  private dialling: Promise<Connection> | undefined;
  private streams = 0;
  private usedAt = Date.now();
  private sending: Promise<unknown> = Promise.resolve();
  private unsent: { readonly messages: Uint8Array[]; readonly sent: Promise<void> } | undefined;

  constructor(
    readonly target: Target,
    private readonly settings: Settings,
    private readonly host: Host,
    private readonly closed: AbortSignal,
  ) {}

  get connected(): boolean {
    return this.connection?.status === 'open';
  }

  /** Returns the open connection, or dials. Concurrent calls share one dial. */
  async connect(): Promise<Connection> {
    this.closed.throwIfAborted();
    if (this.connection?.status === 'open') {
      return this.connection;
    }

    this.dialling ??= within(this.settings.dialTimeout, this.closed, (signal) => this.dial(signal))
      .finally(() => { this.dialling = undefined; });
    return this.dialling;
  }

  /** Opens a stream, which ends with the signal. After an error, nothing has been sent. */
  async open(protocol: string, signal: AbortSignal): Promise<Stream> {
    this.usedAt = Date.now();
    const stream = await this.openOnCurrent(protocol, signal)
      ?? await (await until(this.connect(), signal)).newStream(protocol, { signal });

    const stop = (): void => stream.abort(signal.reason as Error);
    this.streams++;
    signal.addEventListener('abort', stop, { once: true });
    stream.addEventListener('close', () => {
      signal.removeEventListener('abort', stop);
      this.streams--;
      this.usedAt = Date.now();
    }, { once: true });
    if (signal.aborted) {
      stop();
    }
    return stream;
  }

  /** Resolves once the node has read a message. A node reads one stream of gossip at a time, so messages queue. */
  publish(message: Uint8Array): Promise<void> {
    if (this.unsent === undefined) {
      const messages: Uint8Array[] = [];
      const sent = this.sending.then(() => {
        this.unsent = undefined;
        return within(2 * this.settings.dialTimeout, this.closed, async (signal) =>
          writeMessages(await this.open(gossipProtocol, signal), messages, signal));
      });
      this.unsent = { messages, sent };
      this.sending = sent.catch(() => undefined);
    }

    this.unsent.messages.push(message);
    return this.unsent.sent;
  }

  /** Closes the connection if it has not been used for so many milliseconds. */
  closeIfIdle(milliseconds: number): void {
    if (this.streams === 0 && Date.now() - this.usedAt >= milliseconds) {
      this.connection?.abort(new Error('it was idle'));
    }
  }

  /** Opens a stream on the present connection. It returns nothing if there is none, or if that one is dead. */
  private async openOnCurrent(protocol: string, signal: AbortSignal): Promise<Stream | undefined> {
    const { connection } = this;
    if (connection?.status !== 'open') {
      return undefined;
    }

    // The attempt outlasts a caller that gives up, so that the next caller does not wait for a dead connection again.
    const opening = within(livenessShare * this.settings.dialTimeout, this.closed, async (late) => {
      try {
        return await until(connection.newStream(protocol, { signal: late }), late);
      } catch (error) {
        if (!late.aborted && connection.status === 'open') {
          throw error;
        }
        this.giveUp(connection, error as Error);
        return undefined;
      }
    });

    try {
      return await until(opening, signal);
    } catch (error) {
      opening.then((stream) => stream?.abort(error as Error), () => undefined);
      throw error;
    }
  }

  /** Ends a connection after the microtasks in which yamux announces new streams. An error in those ends the process. */
  private giveUp(connection: Connection, cause: Error): void {
    if (this.connection === connection) {
      this.connection = undefined;
    }
    Promise.resolve().then(() => connection.abort(cause)).catch(() => undefined); // It may have ended meanwhile.
  }

  private async dial(signal: AbortSignal): Promise<Connection> {
    const { addresses, key } = this.target;
    const { prefix, dialTimeout } = this.settings;
    let connection: Connection | undefined;
    try {
      connection = await until(dialFirst(this.host, addresses, signal), signal);
      const { protocols } = await this.host.services.identify.identify(connection, { signal });
      const proven = connection.remotePeer.publicKey?.raw;
      if (!protocols.includes(hasProtocol(prefix)) || proven === undefined || keyFromBytes(proven) !== key) {
        throw new Error(`it is not a node of the network ${prefix}`);
      }

      this.protocols = protocols;
      this.reason = undefined;
      this.usedAt = Date.now();
      this.connection = connection;
      return connection;
    } catch (cause) {
      connection?.abort(cause as Error);
      this.reason = signal.aborted
        ? `it did not take gossip within ${dialTimeout} ms${timeoutHint(addresses)}`
        : describe(cause as Error);
      throw new Error(this.reason, { cause });
    }
  }
}

/** Returns the reason why a dial failed, in a line. */
function describe(error: Error): string {
  const causes = error instanceof AggregateError ? (error.errors as Error[]) : [error];
  return causes.map((e) => (e.name === 'NoValidAddressesError' ? undialable : e.message || e.name)).join(', ');
}
