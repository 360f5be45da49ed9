// The part of GossipSub that a peer needs if it only publishes (docs/spec/gossip.md).
import type { Stream } from './host.js';

/** The protocol on whose streams nodes read gossip. */
export const gossipProtocol = '/meshsub/1.1.0';

// Protobuf tags of the fields RPC.publish, Message.data and Message.topic.
const publishTag = Uint8Array.of(0x12);
const dataTag = Uint8Array.of(0x12);
const topicTag = Uint8Array.of(0x22);

/** Joins byte strings. */
export function concat(...parts: readonly Uint8Array[]): Uint8Array<ArrayBuffer> {
  const whole = new Uint8Array(parts.reduce((sum, part) => sum + part.length, 0));
  let at = 0;
  for (const part of parts) {
    whole.set(part, at);
    at += part.length;
  }
  return whole;
}

/** Joins byte strings, and puts their length before them as a varint. */
function delimited(...parts: readonly Uint8Array[]): Uint8Array {
  const content = concat(...parts);
  const length: number[] = [];
  let rest = content.length;
  for (; rest >= 0x80; rest >>>= 7) {
    length.push(0x80 | (rest & 0x7f));
  }
  return concat(Uint8Array.of(...length, rest), content);
}

/** Returns the frame that publishes data on a topic. */
export function encodeMessage(topic: string, data: Uint8Array): Uint8Array {
  return delimited(publishTag, delimited(dataTag, delimited(data), topicTag, delimited(new TextEncoder().encode(topic))));
}

/** Writes frames, and waits until the node closes the stream, which it does once it has read them. */
export async function writeMessages(stream: Stream, frames: readonly Uint8Array[], signal: AbortSignal): Promise<void> {
  try {
    frames.forEach((frame) => stream.send(frame));
    await Promise.all([stream[Symbol.asyncIterator]().next(), stream.close({ signal })]);
    signal.throwIfAborted();
  } finally {
    stream.abort(new Error('the messages are sent'));
  }
}
