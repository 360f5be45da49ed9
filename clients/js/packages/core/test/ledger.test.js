// The golden vectors of packages network and ledger: docs/spec/vectors.
import assert from 'node:assert/strict';
import { test } from 'node:test';

import { ed25519 } from '@noble/curves/ed25519.js';

import {
  PARADOX_ERROR__CERTIFICATE__INVALID, PARADOX_ERROR__ENCODING__INVALID_CBOR, PARADOX_ERROR__NETWORK__INVALID_FILE, PARADOX_ERROR__RECEIPT__INVALID_PROOF, commitMessage, decodeCertificate, decodeHeader, decodeIntentList,
  encodeCertificate, encodeHeader, encodeHex, headerDigest, isParadoxError, keyFromBytes, networkHash, networkRest, parseNetworkFile, parseReceipt, prepareMessage,
  quorumThreshold, signatureFromBytes, textId, verifyCertificate, verifyReceipt,
} from '@phantom-paradox/core';
import {
  blockCid, decodeBatchRoot, decodeChunk, decodeEvent, encodeBatchRoot, encodeChunk, encodeEvent, expandElement, merkleRoot, nextEventHash, proofFault,
  settlementHeads, stateDigest,
} from '@phantom-paradox/core/ledger';

import { load, unhex } from './vectors.js';

const isNotCanonical = (error) => isParadoxError(error, PARADOX_ERROR__ENCODING__INVALID_CBOR);

test('network.json: hash, rest and threshold', () => {
  const v = load('docs/spec/vectors/network.json');
  const file = parseNetworkFile(JSON.stringify(v.file));
  assert.equal(encodeHex(networkRest(file)), v.rest);
  assert.equal(networkHash(file), v.hash);
  assert.equal(quorumThreshold(file.members), v.threshold);
});

test('network.json: mints of Token-2022, and what founders accept of them, are hashed', () => {
  const v = load('docs/spec/vectors/network.json');
  const file = parseNetworkFile(JSON.stringify({ ...v.file, mints: v.token_2022.mints }));
  assert.equal(encodeHex(networkRest(file)), v.token_2022.rest);
  assert.equal(networkHash(file), v.token_2022.hash);
  const paying = parseNetworkFile(JSON.stringify({ ...v.file, params: { ...v.file.params, settler_bps: v.settler_bps.settler_bps } }));
  assert.equal(encodeHex(networkRest(paying)), v.settler_bps.rest);
  assert.equal(networkHash(paying), v.settler_bps.hash);
  const unpaid = parseNetworkFile(JSON.stringify({ ...v.file, params: { ...v.file.params, settler_bps: 0 } }));
  assert.equal(networkHash(unpaid), v.hash);
  for (const change of [{ token_2022: 1 }, { token_2022: false }, { accepts: ['transfer-fee', 2] }, { accepts: 'transfer-fee' }]) {
    const mints = [{ ...v.token_2022.mints[0], ...change }];
    assert.throws(() => parseNetworkFile(JSON.stringify({ ...v.file, mints })), JSON.stringify(change));
  }
});

test('a network file can allow 60,000 balances a height', () => {
  const { file } = load('docs/spec/vectors/network.json');
  const large = parseNetworkFile(JSON.stringify({ ...file, params: { ...file.params, max_wallets: 60_000 } }));
  assert.equal(large.params.max_wallets, 60_000);
});

test('network.json: prompt_sessions is hashed unless it is 0, and is 1 only with a window', () => {
  const { file, prompt_sessions: v } = load('docs/spec/vectors/network.json');
  const parse = (change) => parseNetworkFile(JSON.stringify({ ...file, params: { ...v.params, ...change } }));
  assert.deepEqual([encodeHex(networkRest(parse())), networkHash(parse())], [v.rest, v.hash]);
  for (const absent of [0, undefined]) assert.equal(networkHash(parse({ prompt_sessions: absent })), v.hash_without);
  for (const change of [{ prompt_sessions: 2 }, { prompt_sessions: true }, { slice_ms: 0 }]) assert.throws(() => parse(change), /params\.prompt_sessions/);
});

test('a network file with a fault is refused by the field', () => {
  const { file } = load('docs/spec/vectors/network.json');
  const faults = {
    version: (f) => { f.version = 1; },
    gap: (f) => { f.gap = 0; },
    name: (f) => { f.name = 'A'; },
    program_id: (f) => { f.program_id = '1'.repeat(32); },
    'members[0].key': (f) => { f.members[0].key = keyFromBytes(Uint8Array.of(2, ...new Uint8Array(31))); /* y = 2 is on no point */ },
    'members[1].vrf': (f) => { f.members[1].vrf = `02${'0'.repeat(63)}1`; },
    'members[1].name': (f) => { f.members[1].name = f.members[0].name; },
    'members[2].weight': (f) => { f.members[2].weight = 0; },
    fee_bps: (f) => { f.fee_bps = 10001; },
    'mints[1].symbol': (f) => { f.mints[1].symbol = f.mints[0].symbol; },
    'max_age.ask': (f) => { f.max_age.ask = 0; },
    'params.max_wait_ms': (f) => { f.params.max_wait_ms = f.params.tick_ms - 1; },
    'params.max_wallets': (f) => { f.params.max_wallets = 60_001; },
    'params.more': (f) => { f.params.more = 1; },
    draft: (f) => { f.draft = 'not yet'; },
    more: (f) => { f.more = 1; },
  };
  for (const [field, spoil] of Object.entries(faults)) {
    const f = structuredClone(file);
    spoil(f);
    assert.throws(() => parseNetworkFile(JSON.stringify(f)), (e) => isParadoxError(e, PARADOX_ERROR__NETWORK__INVALID_FILE) && e.context.field === field, field);
  }
  assert.throws(() => parseNetworkFile(JSON.stringify(file).replace('{', '{"name":"other-name",')), (e) => isParadoxError(e, PARADOX_ERROR__NETWORK__INVALID_FILE));
});

test('founding.json: a file is taken with the signatures of all founders, or without any', () => {
  const v = load('docs/spec/vectors/founding.json');
  const { file } = load('docs/spec/vectors/network.json');
  const seeds = file.members.map((_, k) => new Uint8Array(32).fill(k + 1));
  const message = unhex(v.signature_bytes);
  const sign = (k) => ({ ...v.signature, key: file.members[k].key, sig: signatureFromBytes(ed25519.sign(message, seeds[k])) });
  const all = seeds.map((_, k) => sign(k));
  assert.deepEqual(all[1], v.signature, 'the vector is the second founder\'s');
  const read = (signatures) => parseNetworkFile(JSON.stringify({ ...file, signatures }));
  for (const whole of [all, []]) assert.equal(networkHash(read(whole)), v.network);

  const faults = {
    'one is missing': [all.slice(1), /lacks that of alice/],
    'one is there twice': [[...all.slice(1), all[1]], /signed twice/],
    'one is of other marks': [[...all.slice(1), { ...all[0], marks: '0'.repeat(240) }], /alice that is not of this file/],
    'one is forged': [[...all.slice(1), { ...all[0], sig: all[1].sig }], /alice that is not of this file/],
    'one is not a signature': [[{ ...all[0], sig: '1'.repeat(88) }], /is not a signature/],
  };
  for (const [name, [signatures, says]] of Object.entries(faults)) {
    assert.throws(() => read(signatures), (e) => isParadoxError(e, PARADOX_ERROR__NETWORK__INVALID_FILE) && says.test(e.message), name);
  }
});

test('header.json: bodies, digests, messages, certificates', () => {
  const members = membersOfState();
  for (const v of load('docs/spec/vectors/header.json')) {
    const body = unhex(v.body);
    const header = decodeHeader(body);
    assert.equal(encodeHex(encodeHeader(header)), v.body);
    const digest = headerDigest(body);
    assert.equal(encodeHex(digest), v.digest);
    assert.equal(encodeHex(commitMessage(header.network, header, 3, digest)), v.commit_message_view_3);
    assert.equal(encodeHex(prepareMessage(header.network, header, 3, digest)), v.prepare_message_view_3);
    const certificate = decodeCertificate(unhex(v.certificate));
    assert.equal(encodeHex(encodeCertificate(certificate)), v.certificate);
    assert.deepEqual(verifyCertificate(header.network, members, certificate), header);
  }
});

/** The founding members of the vectors of the ledger stand in the state. */
function membersOfState () {
  const value = unhex(load('docs/spec/vectors/state.json').elements.find((e) => e.key === '02').value);
  const members = [];
  for (let at = 1; at < value.length;) {
    const size = value[at + 67];
    members.push({
      key: keyFromBytes(value.slice(at, at + 32)), vrf: encodeHex(value.slice(at + 32, at + 65)), weight: value[at + 65] | value[at + 66] << 8,
      name: new TextDecoder().decode(value.slice(at + 68, at + 68 + size)),
    });
    at += 68 + size;
  }
  assert.equal(members.length, value[0]);
  return members;
}

test('a header has one form', () => {
  const body = unhex(load('docs/spec/vectors/header.json')[1].body);
  for (let k = 0; k < body.length; k++) {
    const bad = body.slice();
    bad[k] ^= 0x20;
    let header;
    try { header = decodeHeader(bad); } catch (error) { assert.ok(isNotCanonical(error), `byte ${k}: ${error.stack}`); continue; }
    assert.deepEqual(encodeHeader(header), bad, `byte ${k}`);
  }
  for (const bad of [new Uint8Array(), Uint8Array.of(0xa0), body.slice(0, -1), Uint8Array.of(...body, 0), new Uint8Array(100).fill(0x81), new Uint8Array(8193)]) {
    assert.throws(() => decodeHeader(bad), isNotCanonical);
  }
});

test('batch.json: bundles, roots, outcome, proof', () => {
  const v = load('docs/spec/vectors/batch.json');
  const root = decodeBatchRoot(unhex(v.root));
  assert.equal(encodeHex(encodeBatchRoot(root)), v.root);
  assert.equal(blockCid(unhex(v.root)), v.cid);
  assert.deepEqual(root.bundles.map((b) => b.bundle), v.bundles.map((b) => blockCid(unhex(b))));
  assert.deepEqual(root.bundles.map((b) => b.taken), v.bundles.map((b) => [decodeIntentList(unhex(b)).length - 1]));
  const empty = decodeBatchRoot(unhex(v.empty_root));
  assert.equal(encodeHex(encodeBatchRoot(empty)), v.empty_root);
  assert.equal(empty.previous, v.cid);

  const leaves = v.outcome_leaves.map(unhex);
  assert.equal(encodeHex(merkleRoot(leaves)), v.outcome_root);
  assert.equal(encodeHex(merkleRoot([])), v.empty_outcome_root);
  const proof = { leaf: unhex(v.proof.leaf), index: v.proof.index, size: v.proof.size, path: v.proof.path.map(unhex) };
  assert.equal(proofFault(proof, unhex(v.outcome_root)), undefined);
  for (const bad of [{ ...proof, index: proof.index + 1 }, { ...proof, size: proof.index }, { ...proof, path: proof.path.slice(1) }, { ...proof, path: [...proof.path, new Uint8Array(32)] }, { ...proof, leaf: leaves[0] }]) {
    assert.notEqual(proofFault(bad, unhex(v.outcome_root)), undefined);
  }
});

test('receipt.json: a receipt after a change of members, checked with nothing but the network file', () => {
  const v = load('docs/spec/vectors/receipt.json');
  // The vector's code hash and cluster are zero, which no file may have: they are put back after reading.
  const zero = { codeHash: v.network.code_hash, cluster: v.network.cluster };
  const one = '4uQeVj5tqViQh7yWWGStvkEG1Zmhx6uasJtWCJziofM';
  const founded = { ...parseNetworkFile(JSON.stringify({ ...v.network, code_hash: one, cluster: one })), ...zero };
  const header = verifyReceipt(founded, parseReceipt(v.receipt));
  assert.equal(header.height, BigInt(v.receipt.height));
  assert.equal(header.outcomeRoot, v.receipt.outcome_root);

  const spoiled = {
    'without the change of members': (r) => { delete r.epochs; },
    'another id': (r) => { r.id = textId(new Uint8Array()); },
    'another path': (r) => { r.path[0] = r.path[0].replace(/^./, (c) => (c === '0' ? '1' : '0')); },
    'a shorter path': (r) => { r.path.pop(); },
    'another leaf': (r) => { r.leaf = `02${r.leaf.slice(2)}`; },
    'another view': (r) => { r.certificate.view++; },
    'fewer signatures': (r) => { r.certificate.signatures.length = 1; },
    'signatures out of order': (r) => { r.certificate.signatures.reverse(); },
    'the epoch twice': (r) => { r.epochs.push(r.epochs[0]); },
  };
  for (const [name, spoil] of Object.entries(spoiled)) {
    const r = structuredClone(v.receipt);
    spoil(r);
    const codes = [PARADOX_ERROR__CERTIFICATE__INVALID, PARADOX_ERROR__RECEIPT__INVALID_PROOF];
    assert.throws(() => verifyReceipt(founded, parseReceipt(r)), (e) => isParadoxError(e) && codes.includes(e.code), name);
  }
  assert.throws(() => verifyReceipt({ ...founded, feeBps: 11 }, parseReceipt(v.receipt)), (e) => isParadoxError(e, PARADOX_ERROR__CERTIFICATE__INVALID));
});

for (const file of ['settlement.json', 'settlement-full.json']) {
  test(`${file}: chunks and heads`, () => {
    const rows = load(`docs/spec/vectors/${file}`);
    assert.ok(rows.length > 5, `${rows.length} chunks`);
    const chunks = rows.map((r) => unhex(r.chunk));
    for (const bytes of chunks) assert.deepEqual(encodeChunk(decodeChunk(bytes)), bytes);
    assert.deepEqual(settlementHeads(chunks).map(encodeHex), [...rows.map((r) => r.head), '0'.repeat(64)]);
    for (const bad of [new Uint8Array(), chunks[0].slice(0, -1), Uint8Array.of(2, ...chunks[0].slice(1)), Uint8Array.of(...chunks[0], 0x80, 0), Uint8Array.of(0xff, 0)]) {
      assert.throws(() => decodeChunk(bad), isNotCanonical);
    }
  });
}

test('events.json: events and their chain', () => {
  let hash = new Uint8Array(32);
  for (const [k, v] of load('docs/spec/vectors/events.json').entries()) {
    const event = decodeEvent(unhex(v.event));
    assert.equal(encodeHex(encodeEvent(event)), v.event);
    hash = nextEventHash(hash, unhex(v.event));
    assert.equal(encodeHex(hash), v.hash, `event ${k + 1}`);
  }
});

test('state.json: the digest', () => {
  const v = load('docs/spec/vectors/state.json');
  const elements = v.elements.map((e) => ({ key: unhex(e.key), value: unhex(e.value) }));
  assert.equal(encodeHex(expandElement(elements[0])), v.first_element_xof);
  assert.equal(encodeHex(stateDigest(elements)), v.sum_sha256);
  assert.equal(encodeHex(stateDigest([])), v.empty_sum_sha256);
});
