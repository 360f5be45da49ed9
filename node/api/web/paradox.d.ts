// Made by clients/js/scripts/page.mjs. Do not edit.
export {
  anySignal, canSignIn, canSignIntents, connectWallet, createParadoxClient, createWalletSigner, createWebStore, describeMissingEntry,
  describeStatus, entryRent, findLinks, formatRequestLink, parseCheckoutLink, parseSubscriptionLink, signInWith,
  subscriptionBudget, subscriptionOf, subscriptionTerm, voids, watchWallets,
} from '../../../clients/js/packages/client/dist/index.js';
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
} from '../../../clients/js/packages/core/dist/index.js';
export { refusesCluster, sendsItself } from '../../../clients/js/packages/client/dist/clusters.js';
export { findHolder } from '../../../clients/js/packages/client/dist/holder.js';
export { hasPayeesOf } from '../../../clients/js/packages/client/dist/subscriptionlinks.js';
export { maxProofBytes, proofSteps } from '../../../clients/js/packages/core/dist/proof/index.js';
export { encode } from '../../../clients/js/node_modules/uqr/dist/index.mjs';
export type {
  AskFilter, AskPage, Bid, Lot, Notice, OutboxRecord, OutboxStore, PendingSession, Price, Session,
  Confirmed, ConfirmedPayment, Entry, IntentStatus, OpenAsk, ParadoxClient, Payment, PaymentRequest, Refund, SentIntent, StandardWallet, VaultEntry, VaultFunds,
  ReceivedShare, VaultCost, VaultItem, VaultWallet, WalletAccount, WalletState,
} from '../../../clients/js/packages/client/dist/index.js';
export type { AskIntent, Division, Intent, Mint, PayIntent, Period, Share, Shares, Signer } from '../../../clients/js/packages/core/dist/index.js';
