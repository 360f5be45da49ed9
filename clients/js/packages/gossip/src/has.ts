import { idDigest } from '@phantom-paradox/core';
import type { IntentId } from '@phantom-paradox/core';

import type { Stream } from './host.js';

/** The name of the protocol that asks a node for an intent. Every node has it, so it also tells a network's nodes from others. */
export const hasProtocol = (prefix: string): string => `${prefix}/has/1`;

// Frames of docs/spec/streams.md, of which only the digest varies: a length, then canonical dag-cbor. {"intent": 32 bytes} has 42 bytes.
const question = Uint8Array.of(42, 0xa1, 0x66, ...ascii('intent'), 0x58, 0x20);
// Status 0, a length, {"has": true}.
const yes = Uint8Array.of(0, 6, 0xa1, 0x63, ...ascii('has'), 0xf5);

function ascii(text: string): number[] {
  return [...text].map((c) => c.charCodeAt(0));
}

/** Asks a node whether it has an intent. An answer of any other form counts as no. */
export async function askHas(stream: Stream, id: IntentId, signal: AbortSignal): Promise<boolean> {
  try {
    stream.send(Uint8Array.of(...question, ...idDigest(id)));
    await stream.close({ signal });

    const answer: number[] = [];
    for await (const part of stream) {
      answer.push(...part.subarray());
      if (answer.length > yes.length + 1) {
        break;
      }
    }
    return answer.length === yes.length && yes.every((b, k) => answer[k] === b);
  } finally {
    stream.abort(new Error('the question has ended'));
  }
}
