// One HTTP request on a libp2p stream. It speaks HTTP/1.0, whose answers have no chunks and end with the stream.
import type { Stream } from './host.js';
import { concat } from './message.js';

/** What is sent to a node. */
export interface Outgoing {
  readonly method: string;
  readonly url: URL;
  readonly headers: Headers;
  readonly body: Uint8Array;
}

// The most bytes of an answer's status line and headers.
const longestHead = 16 << 10;
const endOfHead = '\r\n\r\n';

/** Sends a request, and returns the answer once its head has come. Its body fails beyond `mostBytes`. */
export async function exchange(stream: Stream, request: Outgoing, mostBytes: number): Promise<Response> {
  const parts = stream[Symbol.asyncIterator]();
  const end = (): void => stream.abort(new Error('the request has ended'));
  let size = 0;
  const read = async (): Promise<Uint8Array | undefined> => {
    const part = await parts.next();
    size += part.done === true ? 0 : part.value.byteLength;
    if (size > mostBytes) {
      end();
      throw new Error(`the answer is longer than ${mostBytes} bytes`);
    }
    return part.done === true ? undefined : part.value.subarray();
  };

  try {
    // The stream stays open for writing, because a node takes its end for a client that has left.
    stream.send(encodeRequest(request));
    const { head, rest } = await readHead(read);
    const body = new ReadableStream<Uint8Array>({
      start: (out) => out.enqueue(rest),
      pull: async (out) => {
        const part = await read();
        if (part !== undefined) {
          return out.enqueue(part);
        }
        end();
        out.close();
      },
      cancel: end,
    });
    return new Response(body, parseHead(head));
  } catch (error) {
    end();
    throw error;
  }
}

function encodeRequest({ method, url, headers, body }: Outgoing): Uint8Array {
  const lines = [`${method} ${url.pathname}${url.search} HTTP/1.0`, `content-length: ${body.length}`];
  headers.forEach((value, name) => lines.push(`${name}: ${value}`));
  return concat(new TextEncoder().encode(lines.join('\r\n') + endOfHead), body);
}

/** Reads the head of an answer, and also returns the bytes that came after it. */
async function readHead(read: () => Promise<Uint8Array | undefined>): Promise<{ head: string; rest: Uint8Array }> {
  for (let seen = new Uint8Array(); seen.length < longestHead;) {
    const part = await read();
    if (part === undefined) {
      throw new Error('the node gave no answer');
    }

    seen = concat(seen, part);
    const text = new TextDecoder('latin1').decode(seen.subarray(0, longestHead));
    const length = text.indexOf(endOfHead);
    if (length >= 0) {
      return { head: text.slice(0, length), rest: seen.subarray(length + endOfHead.length) };
    }
  }
  throw new Error(`the answer's headers are longer than ${longestHead} bytes`);
}

function parseHead(head: string): ResponseInit {
  const [first = '', ...fields] = head.split('\r\n');
  const status = /^HTTP\/1\.[01] (\d{3})/.exec(first)?.[1];
  if (status === undefined || !fields.every((field) => field.includes(':'))) {
    throw new Error('the answer is not HTTP');
  }

  const split = (field: string, colon = field.indexOf(':')): [string, string] =>
    [field.slice(0, colon), field.slice(colon + 1)];
  return { status: Number(status), headers: fields.map((field) => split(field)) };
}
