// node/api/web/paradox.js: what the wallet page uses of the packages, as one readable module, so that a node is built with nothing but
// Go. With --check, it compares instead of writing.
import { readFileSync, writeFileSync } from 'node:fs';

import { build } from 'esbuild';

const web = new URL('../../../node/api/web/', import.meta.url);
const contents = `
export {
  anySignal, canSignIn, canSignIntents, connectWallet, createParadoxClient, createWalletSigner, createWebStore, describeMissingEntry,
  describeStatus, entryRent, findLinks, formatRequestLink, parseCheckoutLink, parseSubscriptionLink, signInWith,
  subscriptionBudget, subscriptionOf, subscriptionTerm, voids, watchWallets,
} from '@phantom-paradox/client';
export {
  PARADOX_ERROR__CLIENT__UNREADABLE, PARADOX_ERROR__CLIENT__MALFORMED_ANSWER, PARADOX_ERROR__CLIENT__NODE_LIED,
  PARADOX_ERROR__CLIENT__HISTORY_INCOMPLETE, PARADOX_ERROR__CLIENT__NODE_PROBLEM, PARADOX_ERROR__CLIENT__NO_NODE_ANSWERED,
  PARADOX_ERROR__CLIENT__REFERENCE_EXPIRED, PARADOX_ERROR__CLIENT__REFUSED, PARADOX_ERROR__CLIENT__UNCERTAIN,
  PARADOX_ERROR__CLIENT__REFERENCE_CONFLICT, PARADOX_ERROR__CLIENT__BID, PARADOX_ERROR__CLIENT__UNFINISHED,
  PARADOX_ERROR__CLIENT__INVALID_REQUEST, PARADOX_ERROR__CLIENT__TRANSACTION_EXPIRED, PARADOX_ERROR__SIGNER__REFUSED,
  PARADOX_ERROR__CLIENT__TRANSACTION_FAILED, PARADOX_ERROR__CLIENT__TRANSACTION_UNCERTAIN, PARADOX_ERROR__SIGNER__FEATURE_MISSING,
  PARADOX_ERROR__CLIENT__INVALID_CONFIG,
  createKeypairSigner, decodeHex, encodeHex, feeOf, findMint, formatDecimal, isOnCurve, isParadoxError, maxStandingLife, mintOf, networkHash,
  parseAmount, parseIntentText, parseKey, parseNetworkFile, periodAt, splitItem, wrappedSol,
  dividePrice, divideSale, formatPercentage, newestIntentVersion, parseRoyalty, proceedsOf, scaleShares, shareOf, sharesVersion, totalOf,
} from '@phantom-paradox/core';
export { refusesCluster, sendsItself } from '../packages/client/dist/clusters.js';
export { findHolder } from '../packages/client/dist/holder.js';
export { hasPayeesOf } from '../packages/client/dist/subscriptionlinks.js';
export { maxProofBytes, proofSteps } from '@phantom-paradox/core/proof';
export { encode } from 'uqr';
`;
const types = `export type {
  AskFilter, AskPage, Bid, Lot, Notice, OutboxRecord, OutboxStore, PendingSession, Price, Session,
  Confirmed, ConfirmedPayment, Entry, IntentStatus, OpenAsk, ParadoxClient, Payment, PaymentRequest, Refund, SentIntent, StandardWallet, VaultEntry, VaultFunds,
  ReceivedShare, VaultCost, VaultItem, VaultWallet, WalletAccount, WalletState,
} from '@phantom-paradox/client';
export type { AskIntent, Division, Intent, Mint, PayIntent, Period, Share, Shares, Signer } from '@phantom-paradox/core';
`;
// The licences ask that their texts go along with the code.
const bundled = ['@noble/curves', '@noble/hashes', '@scure/base', 'uqr'];
const licences = bundled.map((name) => {
  const text = readFileSync(new URL(`../node_modules/${name}/LICENSE`, import.meta.url), 'utf8').trim();
  return `/*! ${name}\n\n${text}\n*/\n`;
});

const { outputFiles } = await build({
  stdin: { contents, resolveDir: new URL('../test', import.meta.url).pathname }, bundle: true, format: 'esm', target: 'es2022', charset: 'utf8', legalComments: 'inline', write: false, logLevel: 'error',
  banner: { js: '// Made by clients/js/scripts/page.mjs of @phantom-paradox/core and client, @noble/curves, @noble/hashes, @scure/base and uqr (their licences: at the end). Do not edit.' },
  footer: { js: licences.join('') },
});
// The page's scripts are checked against the packages' own types.
const declarations = `// Made by clients/js/scripts/page.mjs. Do not edit.${contents}${types}`
  .replace(/'@phantom-paradox\/(\w+)(.*)'/g, "'../../../clients/js/packages/$1/dist$2/index.js'")
  .replaceAll("'../packages/", "'../../../clients/js/packages/")
  .replace("'uqr'", "'../../../clients/js/node_modules/uqr/dist/index.mjs'");

for (const [name, made] of [['paradox.js', outputFiles[0].text], ['paradox.d.ts', declarations]]) {
  if (!process.argv.includes('--check')) {
    writeFileSync(new URL(name, web), made);
  } else if (readFileSync(new URL(name, web), 'utf8') !== made) {
    console.error(`node/api/web/${name} is not what the packages make: run \`npm run page\` in clients/js and commit it`);
    process.exit(1);
  }
}
