// node/api/web/paradox.js: what the wallet page uses of the packages, as one readable module, so that a node is built with nothing but
// Go. With --check, it compares instead of writing.
import { readFileSync, writeFileSync } from 'node:fs';

import { build } from 'esbuild';

const file = new URL('../../../node/api/web/paradox.js', import.meta.url);
const contents = `
export { canSignIn, canSignIntents, connectWallet, createParadoxClient, createWalletSigner, createWebStore, describeMissingEntry, describeStatus, progressLine, signInWith, watchWallets } from '@phantom-paradox/client';
export { findMint, formatDecimal, networkHash, parseAmount, parseNetworkFile } from '@phantom-paradox/core';
export { PARADOX_ERROR__CLIENT__HISTORY_INCOMPLETE } from '@phantom-paradox/core';
export { maxProofBytes, proofSteps } from '@phantom-paradox/core/proof';
export { encode } from 'uqr';
`;
// The licences ask that their texts go along with the code.
const bundled = ['@noble/curves', '@noble/hashes', 'uqr'];
const licences = bundled.map((name) => {
  const text = readFileSync(new URL(`../node_modules/${name}/LICENSE`, import.meta.url), 'utf8').trim();
  return `/*! ${name}\n\n${text}\n*/\n`;
});

const { outputFiles } = await build({
  stdin: { contents, resolveDir: new URL('../test', import.meta.url).pathname }, bundle: true, format: 'esm', target: 'es2022', charset: 'utf8', legalComments: 'inline', write: false, logLevel: 'error',
  banner: { js: '// Made by clients/js/scripts/page.mjs of @phantom-paradox/core and client, @noble/curves, @noble/hashes and uqr (their licences: at the end). Do not edit.' },
  footer: { js: licences.join('') },
});
const made = outputFiles[0].text;
if (!process.argv.includes('--check')) {
  writeFileSync(file, made);
} else if (readFileSync(file, 'utf8') !== made) {
  console.error('node/api/web/paradox.js is not what the packages make: run `npm run page` in clients/js and commit it');
  process.exit(1);
}
