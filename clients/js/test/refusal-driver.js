// Submits the intents of node/refusals_test.go with one client, and prints the code of each refusal.
import { text } from 'node:stream/consumers';

import { createParadoxClient } from '@phantom-paradox/client';
import * as core from '@phantom-paradox/core';

const { node, network, intents } = JSON.parse(await text(process.stdin));
const client = createParadoxClient({ nodes: [node], network, answerTimeout: 120_000 });

/** @param {unknown} error */
function codeOf (error) {
  if (
    core.isParadoxError(error, core.PARADOX_ERROR__CLIENT__REFUSED) ||
    core.isParadoxError(error, core.PARADOX_ERROR__INTENT__INVALID)
  ) {
    return error.context.code;
  }

  // A pruned height may have settled the intent, so that refusal is only the cause of the error.
  if (core.isParadoxError(error, core.PARADOX_ERROR__CLIENT__UNCERTAIN) && codeOf(error.cause) === 'pruned') {
    return 'pruned';
  }

  // A full pool is one node's own limit, so the client keeps the intent for another attempt.
  return String(error).includes('pool_full') ? 'pool_full' : String(error);
}

const codes = [];
for (const wire of intents) {
  try {
    await client.send(core.decodeIntent(Uint8Array.from(Buffer.from(wire, 'base64'))));
    codes.push('');
  } catch (error) {
    codes.push(codeOf(error));
  }
}
console.log(JSON.stringify(codes));
