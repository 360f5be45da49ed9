// The agent's wallet passes on no result that would disconnect its host.
import assert from 'node:assert/strict';
import { test } from 'node:test';

import { x402Client } from '@x402/core/client';

import { McpSeller } from '../dist/wallet/mcpseller.js';
import { Refusal } from '../dist/wallet/seller.js';

/** Returns what the agent gets for the bytes of a seller's result. */
function resultOf (...parts) {
  const seller = new McpSeller({ name: 'shop', url: new URL('http://127.0.0.1/mcp') }, { name: 'wallet', version: '1' }, '', () => {});
  const payer = { tools: () => async () => JSON.parse(Buffer.concat(parts.map((part) => Buffer.from(part)))) };
  return seller.send({ name: 'ask', arguments: {} }, { payer, client: new x402Client(), reference: 'ticket' });
}

test('a result that is small as it arrives, and too large as it leaves, is refused', async () => {
  const textOf = (bytes) => resultOf('{"content":[{"type":"text","text":"', bytes, '"}]}');
  assert.equal((await textOf(Buffer.alloc(8 << 20, 'x'))).content[0].text.length, 8 << 20);

  // A byte that is not UTF-8 becomes three, and 1e20 becomes 21 digits.
  await assert.rejects(textOf(Buffer.alloc(4 << 20, 0xff)).then(() => undefined), Refusal);
  await assert.rejects(resultOf('{"structuredContent":{"numbers":[', '1e20,'.repeat(500_000), '0]}}').then(() => undefined), Refusal);
});
