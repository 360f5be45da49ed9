// The agent's wallet keeps a paid result, however much it grows when it is read.
import assert from 'node:assert/strict';
import { test } from 'node:test';

import { x402Client } from '@x402/core/client';

import { McpSeller } from '../dist/wallet/mcpseller.js';

/** Returns what the agent gets for the bytes of a seller's result. */
function resultOf (...parts) {
  const seller = new McpSeller({ name: 'shop', url: new URL('http://127.0.0.1/mcp') }, { name: 'wallet', version: '1' }, '', () => {});
  const payer = { tools: () => async () => JSON.parse(Buffer.concat(parts.map((part) => Buffer.from(part)))) };
  return seller.send({ name: 'ask', arguments: {} }, { payer, client: new x402Client(), reference: 'ticket' });
}

test('a result that is small as it arrives, and too large for one message as it leaves, is kept', async () => {
  const textOf = (bytes) => resultOf('{"content":[{"type":"text","text":"', bytes, '"}]}');
  assert.equal((await textOf(Buffer.alloc(8 << 20, 'x'))).content[0].text.length, 8 << 20);

  // A byte that is not UTF-8 becomes three, and 1e20 becomes 21 digits.
  assert.equal((await textOf(Buffer.alloc(4 << 20, 0xff))).content[0].text.length, 4 << 20);
  const { structuredContent } = await resultOf('{"structuredContent":{"numbers":[', '1e20,'.repeat(500_000), '0]}}');
  assert.equal(structuredContent.numbers.length, 500_001);
});

test('a malformed result arrives as its JSON, without the outcome of its payment', async () => {
  const { content } = await resultOf('{"content":"answer","_meta":{"x402/payment-response":{"success":true}}}');
  assert.deepEqual(content, [{ type: 'text', text: '{"content":"answer"}' }]);
});
