// The choice of a wallet. The page remembers it, so a reload keeps the wallet connected.
import { canPay, canSignTransactions, isForSolana } from "./abilities.js";
import { setAccount } from "./account.js";
import { button } from "./controls.js";
import { at, explainMissingWallet, make } from "./dom.js";
import { storageKey } from "./network.js";
import { attempt, failed, quiet } from "./notice.js";
import { canSignIntents, createWalletSigner, watchWallets } from "./paradox.js";

/** @import { StandardWallet, WalletAccount } from "./paradox.js" */

/**
 * The features of the Wallet Standard that are used here.
 * @typedef {{ accounts?: readonly WalletAccount[] }} Accounts
 * @typedef {{
 *   "standard:connect": { connect(options?: { silent: boolean }): Promise<Accounts> },
 *   "standard:events"?: { on(name: "change", listener: (change: Accounts) => void): () => void },
 * }} Features
 */

/** @type {Set<StandardWallet>} */
const offered = new Set();

/** Stops following the account changes of the connected wallet. @type {(() => void) | undefined} */
let unfollow;

/** Returns the name of the wallet that the person chose last. */
export const chosen = () => localStorage.getItem(storageKey("wallet"));

/**
 * Remembers the person's choice of a wallet, or that there is none.
 * @param {string} [name]
 */
export function choose(name) {
  unfollow?.();
  unfollow = undefined;
  if (name === undefined) localStorage.removeItem(storageKey("wallet"));
  else localStorage.setItem(storageKey("wallet"), name);
}

/** @param {StandardWallet} wallet */
const featuresOf = (wallet) => /** @type {Features} */ (wallet.features);

/** @param {StandardWallet} wallet @param {WalletAccount | undefined} account */
function use(wallet, account) {
  if (account === undefined) throw new Error("Your wallet has not shared an account.");
  const signer = createWalletSigner(wallet, account);
  choose(wallet.name);
  setAccount(signer, { canPay: canPay(wallet, account) });
  unfollow = featuresOf(wallet)["standard:events"]?.on("change", ({ accounts }) => {
    if (accounts === undefined || chosen() !== wallet.name) return;
    try {
      setAccount(accounts[0] && createWalletSigner(wallet, accounts[0]), { canPay: canPay(wallet, accounts[0]) });
    } catch (error) {
      setAccount(undefined);
      failed(error);
    }
  });
}

/**
 * Connects a wallet again if it still trusts this site, without a prompt.
 * @param {StandardWallet} wallet
 */
async function reconnect(wallet) {
  const { accounts } = await featuresOf(wallet)["standard:connect"].connect({ silent: true });
  if (accounts?.[0] && chosen() === wallet.name) use(wallet, accounts[0]);
}

/** @param {StandardWallet} wallet */
function offer(wallet) {
  if (offered.has(wallet) || !isForSolana(wallet)) return;
  offered.add(wallet);

  const usable = canSignIntents(wallet) || canSignTransactions(wallet);
  const connect = async () => use(wallet, (await featuresOf(wallet)["standard:connect"].connect()).accounts?.[0]);
  const choice = button(wallet.name, () => attempt(choice, connect), !usable);
  if (!usable) choice.append(make("span", "", "It can sign neither messages nor transactions."));
  else if (!canSignIntents(wallet)) choice.append(make("span", "", "It can deposit and withdraw, but cannot pay."));
  choice.classList.add("installed");
  at("wallets").prepend(choice);
  at("no-wallet").hidden = true;

  if (usable && chosen() === wallet.name) reconnect(wallet).catch(() => {}); // the person connects by the button
}

/** Offers the browser's wallets. */
export function startConnect() {
  explainMissingWallet();
  watchWallets(offer);
  at("disconnect").onclick = () => {
    quiet();
    choose(undefined);
    setAccount(undefined);
  };
}
