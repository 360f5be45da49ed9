// Reads the variants of test/e2e/signed, which describes the exchange, with the JavaScript client.
import { createInterface } from 'node:readline';

import * as core from '@phantom-paradox/core';
import * as ledger from '@phantom-paradox/core/ledger';
import * as proof from '@phantom-paradox/core/proof';

import { networkOfVectors } from '../packages/core/test/vectors.js';

const show = (value) =>
  JSON.stringify(value, (_, v) => (v instanceof Uint8Array ? core.encodeHex(v) : typeof v === 'bigint' ? String(v) : v));
const json = (data) => JSON.parse(Buffer.from(data).toString());

// Most variants leave the signatures as they are, and checking one takes milliseconds.
const checked = new Map();
function once(key, check) {
  if (!checked.has(key)) {
    checked.set(key, check());
  }
  return checked.get(key);
}
const verify = (key, message, sig) => once(show([key, message, sig]), () => core.verifySignature(key, message, sig));

const networkOf = (file) => networkOfVectors(JSON.parse(file));
const intent = (file, signed) => ({ signed, id: core.verifyIntent(networkOf(file), signed) });

// A vector's code hash and cluster can be zero, which no file may have, so they are put back after reading.
const fileOf = (text) =>
  once(text, () => {
    const given = JSON.parse(text);
    const file = core.parseNetworkFile(JSON.stringify({ ...given, code_hash: given.program_id, cluster: given.program_id }));
    return { ...file, codeHash: given.code_hash, cluster: given.cluster };
  });

const forms = {
  'a receipt'(file, data) {
    const receipt = core.parseReceipt(json(data));
    return { receipt, header: once(show(receipt), () => core.verifyReceipt(fileOf(file), receipt)) };
  },
  'a confirmation'(file, data) {
    const confirmation = core.parseConfirmation(json(data));
    return { confirmation, slice: core.verifyConfirmation(fileOf(file), confirmation, { verify }) };
  },
  'changes of members'(file, data) {
    const epochs = core.parseEpochs(json(data));
    const committee = core.verifyEpochs(fileOf(file), epochs, verify);
    return { Hash: committee.epoch, epochs, committee };
  },
  'the certificate of a header'(file, data) {
    const certificate = core.decodeCertificate(data);
    const network = fileOf(file);
    const header = core.verifyCertificate(core.networkHash(network), network.members, certificate, verify);
    return { certificate, header, body: core.decodeHeader(certificate.body) };
  },
  'an intent': (file, data) => intent(file, core.decodeIntent(data)),
  'an intent as JSON': (file, data) => intent(file, core.intentFromJson(networkOf(file), Buffer.from(data).toString())),
  'a bundle'(_, data) {
    const intents = core.decodeIntentList(data);
    return { Hash: core.encodeIntentList(intents), intents };
  },
  'an event'(_, data) {
    const event = ledger.decodeEvent(data);
    return { Hash: ledger.encodeEvent(event), event };
  },
  'a chunk'(_, data) {
    const chunk = ledger.decodeChunk(data);
    return { Hash: ledger.encodeChunk(chunk), chunk };
  },
  'a batch'(_, data) {
    const batch = ledger.decodeBatchRoot(data);
    return { Hash: ledger.encodeBatchRoot(batch), batch };
  },
  'a network file'(_, data) {
    const file = core.parseNetworkFile(data);
    return { Hash: core.networkHash(file), file };
  },
};

const exempt = [
  ...['decodeHex', 'parseAmount', 'parseHash', 'parseIntentId', 'parseKey', 'parseRoyalty', 'parseSignature'], // single values
  'parseIntentText', // The text is what is signed.
  'verifyIntentSignature', // verifyIntent calls it.
  'verifyProof', // It unpacks a file, and passes the parts to the readers above.
];
const used = [verify, intent, ...Object.values(forms)].join();
const unwalked = Object.keys({ ...core, ...ledger, ...proof }).filter(
  (name) => /^(decode|parse|verify)|FromJson$/.test(name) && !exempt.includes(name) && !used.includes(`.${name}(`),
);
console.log(show({ forms: Object.keys(forms), unwalked }));

for await (const line of createInterface({ input: process.stdin })) {
  const { form, file, data } = JSON.parse(line);
  try {
    console.log(show(forms[form](file, core.decodeHex(data))));
  } catch (error) {
    // Any other error is a fault of the client.
    if (!(error instanceof core.ParadoxError || error instanceof SyntaxError)) {
      throw error;
    }
    console.log('null');
  }
}
