// A network of the test's own: a committee whose keys are known, and nodes that answer as told.
import { ed25519 } from '@noble/curves/ed25519.js';
import { sha256 } from '@noble/hashes/sha2.js';

import {
  acceptedLeaf, commitMessage, createKeypairSigner, decodeIntentList, encodeHeader, encodeHex, headerDigest, intentId, intentToJson, keyFromBytes, networkHash,
  networkOf, parseNetworkFile, signatureFromBytes,
} from '@phantom-paradox/core';
import { blockCid, merkleRoot } from '@phantom-paradox/core/ledger';

import { load } from '../../core/test/vectors.js';

const seed = (name) => sha256(new TextEncoder().encode(name));

export const signerOf = (name) => createKeypairSigner(seed(name));

let wishes = 0;

/** Returns a wish with a reference of its own. */
export const named = (wish) => ({ ...wish, reference: `wish ${++wishes}` });

const memberSeeds = [0, 1, 2, 3].map((k) => seed(`member ${k}`));

/** The network file: that of the vectors, with members whose keys the test has. */
export const fileText = (() => {
  const { file } = load('docs/spec/vectors/network.json');
  file.members.forEach((m, k) => { m.key = keyFromBytes(ed25519.getPublicKey(memberSeeds[k])); });
  return JSON.stringify(file);
})();
export const file = parseNetworkFile(fileText);
export const network = networkOf(file);
export const mint = file.mints[0];

/** A receipt of an id in a height, as the API has it, signed by the members at these places. */
export function receiptOf (id, height, places = [0, 1, 2, 3], time = 1_800_000_000, leaves = [acceptedLeaf(id)]) {
  const leaf = acceptedLeaf(id);
  const zero = '0'.repeat(64);
  const body = encodeHeader({
    network: networkHash(file), epoch: 0, height: BigInt(height), generation: 0, time: BigInt(time), view: 0, leader: file.members[0].key,
    vrfOutput: zero, vrfProof: '', previous: zero, batch: batchOf(height), count: 1n, bytes: 400n, outcomeRoot: encodeHex(merkleRoot(leaves)),
    stateDigest: zero, cutNumber: 0n, cutHash: zero, settlementHead: zero,
  });
  const message = commitMessage(networkHash(file), { epoch: 0, height: BigInt(height), generation: 0 }, 0, headerDigest(body));
  return {
    id, height, leaf: encodeHex(leaf), index: 0, size: 1, path: [], header_body: encodeHex(body),
    certificate: { view: 0, signatures: places.map((k) => ({ member: file.members[k].key, sig: signatureFromBytes(ed25519.sign(message, memberSeeds[k])) })) },
  };
}

/** The receipts of several ids in one height. */
export function receiptsOf (ids, height) {
  const leaves = ids.map(acceptedLeaf);
  const shared = receiptOf(ids[0], height, undefined, undefined, leaves);
  const pathsOf = (some) => {
    if (some.length === 1) return [[]];
    const halves = [some.slice(0, 2 ** Math.floor(Math.log2(some.length - 1)))];
    halves.push(some.slice(halves[0].length));
    const roots = halves.map((half) => encodeHex(merkleRoot(half)));
    return halves.flatMap((half, k) => pathsOf(half).map((path) => [...path, roots[1 - k]]));
  };
  return pathsOf(leaves).map((path, index) => ({ ...shared, id: ids[index], leaf: encodeHex(leaves[index]), index, size: ids.length, path }));
}

export const batchOf = (height) => blockCid(new TextEncoder().encode(`batch ${height}`));

/** A clock that stands still but for its sleeps, which take no time. */
export function fakeClock (now = 1_800_000_000_000) {
  const clock = {
    time: now,
    now: () => clock.time,
    sleep: async (milliseconds, signal) => {
      await new Promise((resolve) => setImmediate(resolve));
      signal?.throwIfAborted();
      clock.time += milliseconds;
    },
  };
  return clock;
}

const json = (value, status = 200, headers = {}) => new Response(JSON.stringify(value), { status, headers: { 'content-type': 'application/json', ...headers } });
export const problem = (status, code, headers) => json({ type: 'about:blank', title: code, status, code, detail: `detail of ${code}` }, status, headers);

/** A node that has what it is given and answers well; a test replaces what it wants otherwise. */
export class FakeNode {
  intents = new Map();
  states = new Map();
  requests = [];
  floor = 0n;
  height = 7;
  offset = 0;
  generation = 0;

  constructor (clock) { this.clock = clock; }

  async handle (path, init) {
    this.requests.push(path);
    const url = new URL(path, 'http://node');
    const route = url.pathname.split('/').filter((p) => p !== '');
    switch (`${route[0]}/${route[1]}`) {
      case 'api/network': return this.network();
      case 'api/status': return json({ time: Math.floor(this.clock.now() / 1000) + this.offset, generation: this.generation, height: this.height });
      case 'api/user': return this.nonce(url.searchParams);
      case 'api/intents':
        if (route[3] === 'events') return this.follow(route[2], init.signal);
        return init.method === 'POST' ? this.submit(decodeIntentList(new Uint8Array(init.body))) : this.status(route[2]);
      case 'api/wallets': return this.wallet(route[2]);
      case 'api/asks': return json({ asks: [...this.intents.values()].filter((i) => i.kind === 'ask').map((i) => ({ id: intentId(network, i), intent: JSON.parse(intentToJson(network, i)) })) });
      case 'api/events': return this.events();
      case 'api/rounds': return json(receiptOf(route[4], Number(route[2])));
      default: return problem(404, 'not_found');
    }
  }

  network () {
    return json({ name: network.name, hash: network.hash, fee_bps: file.feeBps, mints: file.mints, max_age: file.maxAge });
  }

  nonce (query) {
    const [wallet, signer] = [query.get('wallet'), query.get('signer') ?? query.get('wallet')];
    const used = new Set([...this.intents.values()].filter((i) => i.from === wallet && (i.signer ?? i.from) === signer).map((i) => i.nonce));
    let next = this.floor + 1n;
    while (used.has(next)) next++;
    return json({ wallet, signer, floor: `${this.floor}`, next: `${next}` });
  }

  submit (list) {
    const results = list.map((i) => {
      const id = intentId(network, i);
      this.intents.set(id, i);
      if (!this.states.has(id)) this.states.set(id, { state: 'pending' });
      return { id, state: this.states.get(id).state };
    });
    return json({ results }, 202);
  }

  status (id) {
    const state = this.states.get(id);
    if (state === undefined) return problem(404, 'not_found');
    return json({ id, intent: JSON.parse(intentToJson(network, this.intents.get(id))), ...state });
  }

  wallet (key) {
    return json({ wallet: key, height: this.height, entries: [{ mint: mint.mint, symbol: mint.symbol, balance: '500', spendable: '500', requested: '0', number: 0 }], items: [], sessions: [], pending: [] });
  }

  events () { return problem(503, 'busy'); }

  follow () { return problem(404, 'not_found'); } // a node without streams of intents

  accept (id, height) { this.states.set(id, { state: 'accepted', accepted: { batch: batchOf(height), height, time: 1, view: 0, proof: receiptOf(id, height) } }); }

  settle (id, height) {
    this.states.set(id, { ...this.states.get(id), state: 'settled', accepted: { batch: batchOf(height), height, time: 1, view: 0, proof: receiptOf(id, height) }, settled: { slot: 99, transactions: ['tx'] } });
  }
}

/** Nodes by name, their addresses, and the fetch that reaches them. */
export function fakeNodes (names, clock) {
  const nodes = Object.fromEntries(names.map((n) => [n, new FakeNode(clock)]));
  return {
    ...nodes,
    addresses: names.map((n) => `http://${n}.test`),
    fetch: async (input, init = {}) => {
      init.signal?.throwIfAborted();
      const url = new URL(input);
      return nodes[url.hostname.split('.')[0]].handle(url.pathname + url.search, init);
    },
  };
}

export { json };
