// What a wallet can do, as far as it says so, and the words for what it cannot.
import { canSignIntents } from "./paradox.js";

/** @import { StandardWallet, WalletAccount } from "./paradox.js" */

/** The most characters of a wallet's own error that are shown. */
const longestReason = 300;

export const cannotPay =
  "This wallet cannot sign messages, so it cannot pay, buy or sell here. It can deposit, be paid and withdraw.";

export const cannotSeeChain =
  "MetaMask checks each transaction on Solana's mainnet, so it will probably refuse to deposit or withdraw on this " +
  "network's own chain. It can pay with test money. For the rest, use the practice wallet.";

/**
 * Reports whether a wallet is for Solana. An app for several chains registers one wallet for each, under one name.
 * @param {StandardWallet} wallet
 */
export const isForSolana = (wallet) => Object.keys(wallet.features).some((name) => name.startsWith("solana:"));

/** @param {StandardWallet} wallet */
export const canSignTransactions = ({ features }) =>
  "standard:connect" in features &&
  ("solana:signTransaction" in features || "solana:signAndSendTransaction" in features);

/**
 * Reports whether an account can sign intents. One of a hardware key may offer less than its wallet does.
 * @param {StandardWallet} wallet
 * @param {WalletAccount | undefined} account
 */
export function canPay(wallet, account) {
  const listed = account?.features ?? [];
  if (listed.length === 0 || listed.includes("solana:signMessage")) return canSignIntents(wallet);

  // The account has only the off-chain message, so the wallet must support the right version of that.
  const features = { ...wallet.features };
  delete features["solana:signMessage"];
  return listed.includes("solana:signOffchainMessage") && canSignIntents({ ...wallet, features });
}

/**
 * Returns the text of what was thrown. Some wallets throw plain objects.
 * @param {unknown} error
 */
export function messageOf(error) {
  const { message, code } = Object(error);
  return String(message || (code === undefined ? error : `error ${code}`));
}

/**
 * Returns the reason that a wallet gave for a failure, or "" if it gave none or its owner declined. A decline has
 * code 4001 of EIP-1193, Mobile Wallet Adapter's ERROR_NOT_SIGNED, or a Ledger's status 0x6985.
 * @param {unknown} error
 */
export function reasonOf(error) {
  const { code, cause } = Object(error);
  const text = messageOf(error ?? "");
  const saysDeclined = /user (rejected|declined|denied|cancel)|(rejected|cancell?ed) by (the )?user|0x6985/i.test(text);
  return code === 4001 || cause?.code === -3 || saysDeclined ? "" : text.slice(0, longestReason);
}
