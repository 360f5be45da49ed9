// Helia has no libp2p, DNS or default service here, so the node's gateway is all that it can reach.
import assert from 'node:assert/strict';
import { test } from 'node:test';

import { withHTTP } from '@helia/http';
import { createVerifiedFetchWithHelia } from '@helia/verified-fetch';
import * as dagCbor from '@ipld/dag-cbor';
import { createHeliaLight } from 'helia';

import { deadline } from '../../../../clients/js/test/network.js';
import { cidsOf, startHistory } from './history.js';

test("Helia's verified-fetch reads a whole history from a node's gateway", { timeout: 2 * deadline }, async (t) => {
  const { gateway, roots, blocks } = await startHistory(t);

  const dns = { query: (name) => assert.fail(`got a query for ${name}, want none`) };
  // Helia hangs without a router. The node stands in for one that knows no provider.
  const sources = { recursiveGateways: [gateway], delegatedRouters: [gateway], allowLocal: true, allowInsecure: true };
  const helia = await withHTTP(createHeliaLight({ codecs: [dagCbor], dns }), sources).start();
  t.after(() => helia.stop());

  const verifiedFetch = await createVerifiedFetchWithHelia(helia);
  const read = async (path, accept) => {
    const answer = await verifiedFetch(`ipfs://${roots.at(-1)}${path}`, { headers: { accept }, signal: t.signal });
    assert.equal(answer.status, 200);
    return new Uint8Array(await answer.arrayBuffer());
  };

  const previous = dagCbor.decode(await read('/previous', 'application/vnd.ipld.dag-cbor'));
  assert.equal(previous.height, roots.length - 1);

  const history = await cidsOf(await read('', 'application/vnd.ipld.car'));
  assert.deepEqual([...new Set(history)].sort(), blocks);
});
