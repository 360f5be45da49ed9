// "Deposit and pay": one press deposits what a payment lacks, waits until the network counts it, and pays.
import { canTransact, connected, payAfter, readState, showFee, showStep, signTransaction, signsIntents, state } from "./account.js";
import { readUnsettled } from "./activity.js";
import {
  begunFor, explainUnderWay, isFresh, isUnderWay, lifetime, noteKey, readNote, whereDepositIs, writeNote,
} from "./depositnote.js";
import { describeReceiveOnly } from "./entry.js";
import { client, money, recordListeners, sol } from "./network.js";
import {
  PARADOX_ERROR__CLIENT__NODE_PROBLEM,
  PARADOX_ERROR__CLIENT__REFUSED,
  PARADOX_ERROR__CLIENT__TRANSACTION_EXPIRED,
  PARADOX_ERROR__CLIENT__TRANSACTION_FAILED,
  PARADOX_ERROR__SIGNER__REFUSED,
  entryRent,
  isParadoxError,
  parseIntentText,
  refusesCluster,
  sendsItself,
  wrappedSol,
} from "./paradox.js";
import { promisedOf, quote } from "./quote.js";
import { funds, noteSent, readVault, refreshVault } from "./vault.js";

/**
 * @typedef {object} Price
 * @property {string} name is the same in every tab that shows the order.
 * @property {bigint} amount
 * @property {string} mint
 * @property {bigint} [wanted] is the balance to reach, if that is more than the payment needs.
 * @property {string} [noun] names what is signed after the deposit, if that is not a payment. It is "" if nothing is.
 */

/**
 * @typedef {object} Steps
 * @property {() => Promise<"open" | "own" | "ended">} stage is "own" once the account itself is paying, or has paid.
 * @property {() => Promise<unknown>} pay
 * @property {string} ended tells the person that the order can no longer be paid.
 */

/** @typedef {Price & Steps} Order */

/** The longest wait for a deposit, in milliseconds: its lifetime, and a minute for Solana to finalise it. */
const depositTimeout = lifetime + 60_000;
/** The pause between two polls of the balance, in milliseconds. */
const pollInterval = 1000;
/** The most polls of the balance between two reads of the chain. A node has few RPC calls to spare for those reads. */
const pollsPerChainRead = 3;
/** The lamports that a deposit of SOL leaves in the wallet, for fees, rent, and a later withdrawal. */
const keptLamports = 7_000_000n;
/** The unit to which rent is rounded up for display, in lamports. */
const milliSol = 1_000_000n;

/** The errors of a transaction that has not gone out, or can no longer land. */
const finalErrors = /** @type {const} */ ([
  PARADOX_ERROR__CLIENT__NODE_PROBLEM,
  PARADOX_ERROR__CLIENT__TRANSACTION_EXPIRED,
  PARADOX_ERROR__CLIENT__TRANSACTION_FAILED,
  PARADOX_ERROR__SIGNER__REFUSED,
]);

/** @param {string} mint */
const heldOf = (mint) => funds?.mints.find((held) => held.mint === mint);

/** @param {Price} price */
const isCovered = ({ amount, mint }) => state !== undefined && quote(amount, mint).warning === "";

/** @param {Price} price */
const isFunded = (price) => isCovered(price) && (quote(price.amount, price.mint).balance ?? 0n) >= (price.wanted ?? 0n);

/**
 * Returns what a payment would deposit first, or 0n if it needs or allows no deposit.
 * @param {Price} price
 */
export function topUpOf({ name, amount, mint, wanted }) {
  const { total: price, balance } = quote(amount, mint);
  const total = wanted ?? price;
  const held = heldOf(mint);
  if (!navigator.locks || !canTransact() || !signsIntents || !funds?.lamports) return 0n;
  if (refusesCluster(connected(), client) || describeReceiveOnly(mint)) return 0n;
  if (held === undefined || balance === undefined || total <= balance) return 0n;
  if (held.withdrawal || promisedOf(mint) > 0n) return 0n; // A withdrawal or earlier payments would consume it.

  const wrappable = mint === wrappedSol && funds.lamports > keptLamports ? funds.lamports - keptLamports : 0n;
  // The wallet may be short only because the deposit for this order has already left it.
  const hasLeftWallet = begunFor({ name, mint }) > 0n;
  return total - balance <= held.tokens + wrappable || hasLeftWallet ? total - balance : 0n;
}

/**
 * Reports whether a deposit is one that has begun already, so that its button only continues it.
 * @param {Price} price
 * @param {bigint} topUp
 */
export const hasBegun = (price, topUp) => topUp <= begunFor(price);

/**
 * Returns the label of the button that deposits and then does something, such as "pay".
 * @param {Price} price
 * @param {bigint} topUp
 * @param {string} verb
 */
export const labelTopUp = (price, topUp, verb) =>
  `${hasBegun(price, topUp) ? "Continue" : `Deposit ${money(topUp, price.mint)}`} and ${verb}`;

/**
 * Returns the text that explains the deposit, and how often the user has to sign.
 * @param {Price} price
 * @param {bigint} topUp
 */
export function explainTopUp(price, topUp) {
  const { mint } = price;
  if (hasBegun(price, topUp)) {
    return `Your deposit of ${money(begunFor(price), mint)} has begun. The page asks for it again only if it does not arrive.`;
  }

  const source = `Payments come from your balance on this payment network, so ${money(topUp, mint)} first moves there from your wallet.`;
  const rent = sol(((entryRent.most + milliSol - 1n) / milliSol) * milliSol);
  return heldOf(mint)?.entry
    ? `${source} You confirm twice.`
    : `${source} You confirm three times, because this also opens your account with the network, for up to ${rent} (Solana's own coin).`;
}

/** @param {Order} order */
const endedError = (order) => new Error(`${order.ended} ${whereDepositIs(order) || "Nothing was deposited."}`);

/**
 * Deposits an amount. Each transaction goes out only while the order is open, and after its note is stored.
 * @param {Order} order
 * @param {bigint} amount
 * @param {AbortSignal} signal
 */
async function deposit(order, amount, signal) {
  const { name, mint, wanted } = order;
  const wallet = connected();
  const before = { tokens: `${heldOf(mint)?.tokens}`, holds: `${heldOf(mint)?.entry?.holds ?? 0n}` };
  const key = noteKey(mint);
  const sends = sendsItself(wallet, client);
  let move = "";
  let isNoted = false;

  const ensureOpen = async () => {
    await readUnsettled();
    if ((await order.stage()) !== "open") throw endedError(order);
    signal.throwIfAborted();
  };
  const note = () => {
    writeNote(mint, { order: name, move, time: Date.now(), amount: `${amount}`, ...(wanted && { wanted: `${wanted}` }), ...before });
    isNoted = true;
  };

  /** @param {import("./paradox.js").VaultCost} draft */
  const onDraft = async (draft) => {
    noteSent(move, draft.move);
    ({ move } = draft);
    await ensureOpen();
    showStep(move === "open" ? "First, your account is opened." : `Depositing ${money(amount, mint)}.`, true);
    showFee(draft);
    if (sends) note(); // This wallet signs and sends in one step, so the note must be stored first.
  };

  /** @type {import("./paradox.js").Signer["signTransaction"]} */
  const signAndNote = async (...request) => {
    const signed = /** @type {Uint8Array} */ (await wallet.signTransaction?.(...request));
    await ensureOpen();
    note();
    showStep("Waiting for Solana to confirm it…");
    return signed;
  };

  const signer = sends ? wallet : { ...wallet, signTransaction: signAndNote };
  try {
    await client.deposit({ signer, mint, amount, wrap: mint === wrappedSol, onDraft }, { signal });
  } catch (error) {
    const isFinal = finalErrors.some((code) => isParadoxError(error, code));
    if (isNoted && isFinal && !signal.aborted) localStorage.removeItem(key);
    throw error;
  }
}

/**
 * Returns the status of an order. The chain is read before the node's state, so a deposit that the chain shows is
 * either in the balance already, or makes the result a wait.
 * @param {Order} order
 * @returns {Promise<"own" | "ended" | "covered" | "short" | { waits: string }>}
 */
async function inspect(order) {
  await readVault();
  await readUnsettled();

  const stage = await order.stage();
  if (stage !== "open") return stage;
  if (isFunded(order)) return "covered";

  const counted = state?.entries.find(({ mint }) => mint === order.mint);
  if (isUnderWay(order.mint)) return { waits: explainUnderWay(order.mint) };
  if (heldOf(order.mint)?.entry?.holds === counted?.balance) return "short";

  const note = readNote(order.mint);
  const what = isFresh(note) && note?.move !== "open" ? "your deposit" : "your balance";
  const { noun = "payment" } = order;
  return { waits: `Waiting for the network to count ${what}.${noun && ` The ${noun} comes next.`}` };
}

/**
 * Polls an order until its status is no longer a wait, and returns that status. It throws after `depositTimeout`.
 * @param {Order} order
 * @param {AbortSignal} signal
 */
async function settle(order, signal) {
  for (const end = performance.now() + depositTimeout; performance.now() < end; ) {
    const found = await inspect(order).catch((error) => {
      if (!isFresh(readNote(order.mint))) throw error;
      // A lost answer must not end the wait for a deposit.
      return { waits: "The node does not answer, so the page cannot tell whether your deposit has arrived. It keeps trying." };
    });
    signal.throwIfAborted();
    if (typeof found === "string") return found;

    showStep(found.waits);
    for (let polls = 0; polls === 0 || (polls < pollsPerChainRead && !isFunded(order)); polls++) {
      await new Promise((resume) => setTimeout(resume, pollInterval));
      signal.throwIfAborted();
      await readState().catch(() => {});
    }
  }
  throw new Error(`The network has not counted your balance yet, so nothing was paid. ${whereDepositIs(order)}`.trim());
}

/**
 * Makes the balance cover an order with at most one deposit, and reports whether the order is still to be paid.
 * @param {Order} order
 * @param {bigint} shown is the deposit that the button has shown. No larger one is made.
 * @param {AbortSignal} signal
 */
async function cover(order, shown, signal) {
  showStep("Checking your balance…");
  let found = await settle(order, signal);

  const lacks = topUpOf(order);
  if (found === "short" && lacks > 0n && lacks <= shown) {
    await deposit(order, lacks, signal);
    found = await settle(order, signal);
    if (found === "short" && isCovered(order)) found = "covered"; // A subscription has been charged meanwhile.
  }

  if (found === "ended") throw endedError(order);
  if (found === "short") {
    throw new Error(`Your balance has changed, so the page has stopped. Check it, and press again. ${whereDepositIs(order)}`.trim());
  }
  return found === "covered";
}

/**
 * Pays an order that the balance covers. It marks the order's deposit as done, so that the next deposit need not wait.
 * @param {Order} order
 */
async function payCovered(order) {
  /** @param {Partial<import("./depositnote.js").Note>} news */
  const amend = (news) => {
    const note = readNote(order.mint);
    if (note?.order === order.name) writeNote(order.mint, { ...note, ...news });
  };

  // The payment is noted before it goes out, because a reload can come before the node's answer.
  /** @param {import("./paradox.js").OutboxRecord} record */
  const notePayment = ({ id, link, reference, sig, text }) => {
    if (sig === undefined || link !== undefined) return;
    const intent = parseIntentText(client.network, text);
    const isItsBuy = intent.kind === "buy" && intent.mint === order.mint && intent.amount === order.amount;
    if (isItsBuy || reference.startsWith(order.name)) amend({ payment: id });
  };

  if (isCovered(order)) amend({ isDone: true });
  const { payment } = readNote(order.mint) ?? {};
  recordListeners.add(notePayment);
  try {
    await payAfter(whereDepositIs(order), order.pay);
  } catch (error) {
    if (isParadoxError(error, PARADOX_ERROR__CLIENT__REFUSED)) amend({ payment });
    throw error;
  } finally {
    recordListeners.delete(notePayment);
  }
}

/**
 * Pays an order, after a deposit of at most `shown`, the amount on its button. The lock is held during the payment too,
 * because the payment lowers the balance, and another tab would then deposit again.
 * @param {Order} order
 * @param {bigint} shown
 */
export async function depositAndPay(order, shown) {
  if (shown === 0n) {
    await payCovered(order);
    return;
  }

  await navigator.locks.request(noteKey(order.mint), { ifAvailable: true }, async (lock) => {
    if (lock === null) throw new Error("A deposit is under way, here or in another tab. Finish that first.");
    try {
      if (await signTransaction("", ({ signal }) => cover(order, shown, signal))) await payCovered(order);
    } finally {
      refreshVault();
    }
  });
}
