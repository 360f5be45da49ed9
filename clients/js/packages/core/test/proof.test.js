// docs/spec/vectors/proofs.json: files that people check, and what `paradox receipt verify` tells of each.
import assert from 'node:assert/strict';
import { test } from 'node:test';

import { PARADOX_ERROR__PROOF__INVALID, PARADOX_ERROR__PROOF__UNREADABLE, isParadoxError, parseNetworkFile } from '@phantom-paradox/core';
import { maxProofBytes, proofSteps, verifyProof } from '@phantom-paradox/core/proof';

import { fieldCases, textCases } from './verdictfiles.js';
import { load, unhex } from './vectors.js';

const { network, cases } = load('docs/spec/vectors/proofs.json');
const file = parseNetworkFile(JSON.stringify(network));
const bytesOf = (c) => (c.text === undefined ? unhex(c.hex ?? '') : new TextEncoder().encode(c.text));
const named = (name) => bytesOf(cases.find((c) => c.name === name));
const refuses = (e) => isParadoxError(e, PARADOX_ERROR__PROOF__UNREADABLE) || isParadoxError(e, PARADOX_ERROR__PROOF__INVALID);

/** A report as the command writes it. That a height is final is the command's own question to the chain. */
const asCommand = (r) => JSON.parse(JSON.stringify({
  id: r.id, intent: r.intent, batch: r.batch, intents: r.intents, network: r.network, epoch: r.epoch || undefined, height: Number(r.height), time: r.time === undefined ? undefined : Number(r.time),
  header_digest: r.headerDigest, signers: r.signers, weight: r.weight, total_weight: r.totalWeight,
  uncovered: r.uncovered, proved: r.proved, not_proved: r.notProved.filter((n) => !/is final on chain|this check does not cover/.test(n)),
}));

test('proofs.json: the same reports and refusals as the command', async (t) => {
  for (const c of cases) {
    await t.test(c.name, () => {
      if (c.refused === undefined) {
        const report = verifyProof(file, bytesOf(c));
        assert.deepEqual(asCommand(report), { ...c.report, not_proved: c.report.not_proved ?? [] });
        assert.equal(report.notProved.some((n) => n.includes('does not cover')), report.uncovered !== undefined);
        assert.equal(report.notProved.some((n) => n.includes('is final on chain')), report.signers.length > 0);
        return;
      }
      assert.throws(() => verifyProof(file, bytesOf(c)), (e) => {
        assert.ok(refuses(e) && e.message.startsWith(c.refused), `got ${e.stack}, want "${c.refused}…"`);
        return true;
      });
    });
  }
});

test('verdicts.json: the same verdicts as the command', () => {
  const networks = new Map();
  const wrong = [...textCases, ...fieldCases].filter(({ network, now, file, valid }) => {
    try {
      verifyProof(networks.getOrInsertComputed(network, parseNetworkFile), file, { now: BigInt(now) });
      return !valid;
    } catch (error) {
      assert.ok(refuses(error), error.stack);
      return valid;
    }
  });
  assert.deepEqual(wrong.map(({ name, valid }) => `${name}: want valid: ${valid}`), []);
});

test('a confirmation does not pass for a receipt', () => {
  const { network, file } = textCases.find(({ name }) => name === 'a confirmation in its last second');
  assert.throws(() => verifyProof(parseNetworkFile(network), file), /it is a confirmation/);
});

test('no byte of a batch can change unnoticed, and no end is taken for another', () => {
  const whole = named('a batch');
  for (let k = 0; k < whole.length; k++) {
    const changed = whole.slice();
    changed[k] ^= 1;
    assert.throws(() => verifyProof(file, changed), refuses, `byte ${k}`);
  }
  let parts = 0;
  for (let k = 0; k < whole.length; k++) {
    try {
      const { signers } = verifyProof(file, whole.slice(0, k));
      assert.deepEqual(signers, [], `the first ${k} bytes`);
      parts++;
    } catch (error) {
      assert.ok(refuses(error), error.stack);
    }
  }
  assert.equal(parts, 1, 'all but the certificate is a batch too, and proves less');
});

test('what is too large is refused before it is read', () => {
  assert.throws(() => verifyProof(file, new Uint8Array(maxProofBytes + 1)), /larger than 64 MiB/);
  assert.throws(() => verifyProof(file, new TextEncoder().encode(JSON.stringify({ leaf: '0'.repeat(1 << 15), id: JSON.parse(cases[0].text).id }))), /at most 256 bytes/);
});

test('a check pauses after each signature, and tells how far it is', () => {
  const steps = [...proofSteps(file, named('a batch'))];
  assert.ok(steps.length > 5, `${steps.length} pauses`);
  assert.deepEqual(steps.filter((s) => s.intents > 0), [{ checked: 1, intents: 2 }, { checked: 2, intents: 2 }]);
});
