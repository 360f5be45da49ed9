// Each reader of outside bytes gets damaged vectors. It must refuse them with a ParadoxError, or read what they say.
import assert from 'node:assert/strict';
import { createHmac } from 'node:crypto';
import { test } from 'node:test';

import * as core from '@phantom-paradox/core';
import * as ledger from '@phantom-paradox/core/ledger';
import { verifyProof } from '@phantom-paradox/core/proof';
import { createParadoxClient, formatRequestLink, parseCheckoutLink, parseRequestLink } from '@phantom-paradox/client';

import { load, networkOfVectors, unhex } from '../../core/test/vectors.js';
import { parseKeyFile } from '../dist/keyfile.js';
import { fakeClock, file } from './fake.js';

const seed = Number(process.env['SEED'] ?? 1);
const vector = (name) => load(`docs/spec/vectors/${name}.json`);

/** Returns a function that gives whole numbers below a bound, by the generator of Park and Miller. */
function numbers (state) {
  return (bound) => {
    state = (state * 48_271) % 0x7fff_ffff;
    return state % bound;
  };
}

// Bytes that begin long or nested values in CBOR, and those that matter in JSON and links.
const telling = [0x00, 0x18, 0x1b, 0x3b, 0x5b, 0x7b, 0x7f, 0x9b, 0x9f, 0xbb, 0xd8, 0xf6, 0xff, ...Buffer.from('"\\-.0e%&=\n[')];

/** Flips, replaces, inserts, removes or repeats bytes, or cuts them off. */
function damageBytes (whole, below) {
  const bytes = [...whole];
  for (let n = below(3); n >= 0; n--) {
    const at = below(bytes.length + 1);
    const byte = telling[below(telling.length)];
    const edits = [[1, bytes[at] ^ (1 << below(8))], [1, byte], [0, byte], [1 + below(8)], [0, ...bytes.slice(at, at + below(40))], [Infinity]];
    bytes.splice(at, ...edits[below(edits.length)]);
  }
  return Uint8Array.from(bytes);
}

const damageText = (text, below) => Buffer.from(damageBytes(Buffer.from(text), below)).toString();

const odd = [undefined, null, true, -1, 0.5, 2 ** 32, 2 ** 64, '', '0', '\ud800', '9'.repeat(5000), [], [null], {}];

/** Changes or removes one value somewhere in JSON. */
function damageValue (value, below) {
  const names = typeof value === 'object' && value !== null ? Object.keys(value) : [];
  if (names.length === 0 || below(8) === 0) {
    return typeof value === 'string' && below(2) === 0 ? damageText(value, below) : odd[below(odd.length)];
  }
  const name = names[below(names.length)];
  return Object.assign(Array.isArray(value) ? [] : {}, value, { [name]: damageValue(value[name], below) });
}

const damageJson = (text, below) => (below(2) === 0 ? damageText(text, below) : JSON.stringify(damageValue(JSON.parse(text), below) ?? null));

/** Tests that `read` refuses each damaged sample with a ParadoxError, or returns something that `holds` accepts. */
function property (name, { samples, damage, read, holds, runs = 500 }) {
  test(`${name}: damaged input is refused or read faithfully`, async () => {
    for (const sample of samples) holds(await read(sample), sample);

    const below = numbers(seed);
    let refused = 0;
    for (let run = 0; run < runs; run++) {
      const input = damage(samples[below(samples.length)], below);
      let got;
      try {
        got = await read(input);
      } catch (error) {
        assert.ok(core.isParadoxError(error), `seed ${seed}, run ${run}: got ${error.stack}, want a ParadoxError`);
        refused++;
        continue;
      }
      assert.doesNotThrow(() => holds(got, input), `seed ${seed}, run ${run}`);
    }
    assert.ok(refused > 0, 'got no refusal, want some');
  });
}

const intents = load('intent/testdata/intents.json');
const network = networkOfVectors(intents.network);
const wires = intents.valid.map((c) => c.wire);
const signed = wires.map((wire) => core.decodeIntent(unhex(wire)));

for (const [name, samples, read, write] of [
  ['an intent', wires, core.decodeIntent, core.encodeIntent],
  ['a list of intents', [vector('intent').list], core.decodeIntentList, core.encodeIntentList],
  ['a header', vector('header').map((h) => h.body), core.decodeHeader, core.encodeHeader],
  ['a certificate', vector('header').map((h) => h.certificate), core.decodeCertificate, core.encodeCertificate],
  ['a batch root', [vector('batch').root], ledger.decodeBatchRoot, ledger.encodeBatchRoot],
  ['an event', vector('events').map((e) => e.event), ledger.decodeEvent, ledger.encodeEvent],
  ['a chunk', vector('settlement').map((c) => c.chunk), ledger.decodeChunk, ledger.encodeChunk],
]) {
  const holds = (got, bytes) => assert.equal(core.encodeHex(write(got)), core.encodeHex(bytes));
  property(name, { samples: samples.map(unhex), damage: damageBytes, read, holds });
}

property('the JSON of an intent', {
  samples: signed.map((i) => core.intentToJson(network, i)),
  damage: damageJson,
  read: (text) => core.intentFromJson(network, text),
  holds: (got) => assert.deepEqual(core.decodeIntent(core.encodeIntent(got)), got),
});

property('the text of an intent', {
  samples: signed.map((i) => core.intentText(network, i)),
  damage: damageText,
  read: (text) => core.parseIntentText(network, text),
  holds: (got, text) => assert.equal(core.intentText(network, got), text),
});

const fileText = JSON.stringify(vector('network').file);
property('a network file', {
  samples: [fileText],
  damage: damageJson,
  read: core.parseNetworkFile,
  holds: (got) => core.parseHash(core.networkHash(got)),
});

const shop = core.networkOf(core.parseNetworkFile(fileText));
property('a payment link', {
  samples: vector('request').valid.map((r) => r.link),
  damage: damageText,
  read: (link) => parseRequestLink(shop, link),
  holds: (got) => got === undefined || assert.deepEqual(parseRequestLink(shop, formatRequestLink(shop, 'https://node.test/wallet', got)), got),
});

property('the link of a checkout', {
  samples: vector('request').valid.map((r) => r.link),
  damage: damageText,
  read: (link) => parseCheckoutLink(shop, link),
  holds: (got) => assert.match(got?.returnUrl ?? 'https:', /^https?:/i),
});

const keys = vector('keyfiles');
property('a key file', {
  samples: keys.files.filter((f) => f.error === undefined && f.passphrase === undefined).map((f) => Buffer.from(f.file, 'base64')),
  damage: (bytes, below) => Buffer.from(damageBytes(bytes, below)),
  read: (bytes) => parseKeyFile('wallet.json', bytes),
  holds: (got) => assert.equal(got.address, keys.address),
});

// The damaged body gets a signature that holds, or the reader would stop before it.
const calls = load('clients/testdata/webhook.json');
const { readWebhook } = createParadoxClient({ nodes: ['http://one.test'], network: file, clock: fakeClock(calls.now * 1000) });
property('the body of a webhook call', {
  samples: calls.valid.map((call) => call.body),
  damage: damageJson,
  read: (body) => {
    const key = Buffer.from(calls.secret.replace('whsec_', ''), 'base64');
    const signature = createHmac('sha256', key).update(`call.${calls.now}.${body}`).digest('base64');
    const headers = { 'webhook-id': 'call', 'webhook-timestamp': `${calls.now}`, 'webhook-signature': `v1,${signature}` };
    return readWebhook({ secret: calls.secret, headers, body });
  },
  holds: ({ height, payments }) => {
    assert.ok(Number.isSafeInteger(height));
    for (const { id, from, to } of payments) assert.ok(core.parseIntentId(id) && core.parseKey(from) && core.parseKey(to));
  },
});

const proofs = vector('proofs');
const founded = core.parseNetworkFile(JSON.stringify(proofs.network));
const receipt = proofs.cases[0];
property('a file with a receipt', {
  samples: [receipt.text],
  damage: damageJson,
  read: (text) => verifyProof(founded, Buffer.from(text)),
  holds: (got) => assert.deepEqual([got.id, got.headerDigest], [receipt.report.id, receipt.report.header_digest]),
  runs: 150,
});

const batch = proofs.cases.find((c) => c.name === 'a batch');
property('a file with a batch', {
  samples: [unhex(batch.hex)],
  damage: damageBytes,
  read: (bytes) => verifyProof(founded, bytes),
  holds: (got) => assert.equal(got.batch, batch.report.batch),
  runs: 150,
});

const v = vector('confirmation');
// The vector's code hash and cluster are zero, which no file may have: they are put back after reading.
const { code_hash: codeHash, cluster } = v.network;
const windowed = { ...core.parseNetworkFile(JSON.stringify({ ...v.network, code_hash: shop.hash, cluster: shop.hash })), codeHash, cluster };
property('a confirmation', {
  samples: [v.confirmation],
  damage: damageValue,
  read: (value) => core.verifyConfirmation(windowed, core.parseConfirmation(value)),
  holds: (got, value) => assert.deepEqual([value.id, got.digest], [v.confirmation.id, v.digest]),
  runs: 100,
});
