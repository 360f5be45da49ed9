// The connected account: its signer, what the network says about it, and the wait for its signatures.
import { copies, short } from "./controls.js";
import { at } from "./dom.js";
import { leadToNode } from "./links.js";
import { client, sol } from "./network.js";
import { explainRefusal, followNode, noteAnswer, quiet, retract } from "./notice.js";
import { PARADOX_ERROR__SIGNER__REFUSED, isParadoxError } from "./paradox.js";
import { isOpen } from "./storage.js";

/** @import { Signer, VaultCost, WalletState } from "./paradox.js" */

/** The pause between two polls of the account, in milliseconds. */
const pause = 2000;

/** The signer of the connected account. @type {Signer | undefined} */
export let signer;

/** What the node last said about the connected account. @type {WalletState | undefined} */
export let state;

/** Whether the connected account can sign intents, as far as its wallet tells. */
export let signsIntents = true;

/** Whether the signer asks the person for each signature. */
let prompts = true;

/** Ends the current wait for the wallet. @type {AbortController | undefined} */
let signing;

/** What the task that waits for the wallet has already done, in sentences. It is empty while nothing was sent. */
let done = "";

/** What the press has done before its payment, in sentences. */
let prepared = "";

/** The last error that the balances have caused, and what they were. @type {{ error: Error, balances: string } | undefined} */
let lack;

/** @type {(() => void)[]} */
const accountListeners = [];

/** @type {((before: WalletState | undefined) => void)[]} */
const stateListeners = [];

/**
 * Calls a function whenever another account, or none, is connected.
 * @param {() => void} listener
 */
export const onAccount = (listener) => accountListeners.push(listener);

/**
 * Calls a function whenever `state` has been read.
 * @param {(before: WalletState | undefined) => void} listener
 */
export const onState = (listener) => stateListeners.push(listener);

/** Returns the signer of the connected account, and throws if there is none. */
export function connected() {
  if (signer === undefined) throw new Error("Connect a wallet first.");
  return signer;
}

/** Reports whether something is being signed or sent. */
export const isSigning = () => signing !== undefined;

/** Returns the account's items after all confirmed sales and purchases. */
export const ownItems = (of = state) => of?.confirmedItems ?? of?.items ?? [];

const listBalances = () => `${state?.entries.map(({ balance, spendable, confirmed }) => [balance, spendable, confirmed])}`;

/**
 * Returns an error whose cause is the account's balance. The page shows it only until a balance changes.
 * @param {Error} error
 */
export function untilBalanceChanges(error) {
  lack = { error, balances: listBalances() };
  return error;
}

/** Reads the state of the connected account now. */
export async function readState() {
  const { address } = connected();
  const read = await client.wallet(address);
  if (signer?.address !== address) throw new Error("Another account is connected now. Check it, and try again.");

  noteAnswer();
  const before = state;
  state = read;
  if (lack && lack.balances !== listBalances()) retract(lack.error);
  for (const listener of stateListeners) listener(before);
  return read;
}

/** Polls the account as soon as possible. */
export const refresh = followNode(async () => {
  if (signer === undefined) return undefined;
  await readState();
  return pause;
});

/**
 * Connects another account, or none. That ends the wait for the one before.
 * @param {Signer | undefined} next
 */
export function setAccount(next, { asks = true, canPay = true } = {}) {
  if (next?.address === signer?.address) return;
  signing?.abort();
  if (signer) quiet(); // What was said was about the account before.
  [signer, state, prompts, signsIntents] = [next, undefined, asks, canPay];

  at("who").textContent = next ? `You: ${short(next.address)}` : "not connected";
  at("who").title = at("address").title = next?.address ?? "";
  at("address").textContent = short(next?.address ?? "");
  at("who").className = next ? "pill on" : "pill off";
  leadToNode(at("history"), `wallet/${next?.address ?? ""}`);
  for (const id of ["funds", "wishes", "activity"]) at(id).hidden = !next;
  at("connect").hidden = Boolean(next);

  for (const listener of accountListeners) listener();
  refresh();
}

/**
 * Shows what the current task is doing.
 * @param {string} doing
 */
export function showStep(doing, needsSignature = false) {
  const ask = prompts && needsSignature ? " Check what your wallet shows, and sign it." : "";
  at("signing-text").textContent = doing + ask;
  at("signing-fee").textContent = "";
}

/**
 * Notes what the current task has sent. The person is told so if it gets no further.
 * @param {string} sentence
 */
export function noteDone(sentence) {
  done = `${done} ${sentence}`.trim();
}

/**
 * Runs a payment for which something has been sent already, such as a deposit. If the person does not sign the payment,
 * the page repeats the sentence, and does not claim that nothing was sent.
 * @param {string} sentence is empty if nothing was sent.
 * @param {() => Promise<unknown>} pay
 */
export async function payAfter(sentence, pay) {
  if (signing) return pay(); // It fails, and must not change what the other press says.

  const before = prepared;
  prepared = `${before} ${sentence}`.trim();
  try {
    return await pay();
  } finally {
    prepared = before;
  }
}

/**
 * Runs a task that needs a signature, and lets the person stop waiting for it. What the wallet signs after
 * that is never sent.
 * @template T
 * @param {(options: { signal: AbortSignal }) => Promise<T>} task
 * @param {() => Promise<string>} stopped returns what the person must know after stopping.
 * @param {string} [doing] names a task that takes a while.
 * @returns {Promise<T>}
 */
async function withWallet(task, stopped, doing) {
  if (signing) throw new Error("Your wallet still has something to sign. Sign it, or stop waiting for it.");
  const { signal } = (signing = new AbortController());
  done = prepared;
  showStep(doing ?? (prompts ? "" : "Sending…"), true);
  at("signing").hidden = false;

  try {
    const ended = new Promise((_, reject) => signal.addEventListener("abort", () => reject(signal.reason)));
    return await Promise.race([task({ signal }), ended]);
  } catch (error) {
    if (signal.aborted) throw new Error(await stopped());
    if (!done || !isParadoxError(error, PARADOX_ERROR__SIGNER__REFUSED)) throw error;
    const result = prepared ? ", so nothing was paid" : "";
    throw new Error(`${done} Your wallet did not sign the rest${result}.${explainRefusal(error)}`, { cause: error });
  } finally {
    signing = undefined;
    at("signing").hidden = true;
  }
}

/**
 * Has an intent signed and sent.
 * @template T
 * @param {(options: { signal: AbortSignal }) => Promise<T>} task
 */
export const signIntent = (task) =>
  withWallet(task, async () => {
    if (done) return `Stopped. ${done} Whatever else you had signed may still go through.`;

    const unsent = (await client.outbox()).some(isOpen);
    return unsent
      ? "Stopped, but what you had already signed may still go through. You can see it under Activity."
      : "Stopped. Nothing was sent, and nothing will be if you still sign it.";
  });

/**
 * Runs a task that signs, sends and waits, perhaps several times.
 * @template T
 * @param {(options: { signal: AbortSignal }) => Promise<T>} task
 */
export const signSteps = (task) =>
  withWallet(task, async () => "Stopped. What you had already signed may still go through.", "This takes a moment.");

/** Reports whether the connected wallet can make transactions with the vault. */
export const canTransact = () => Boolean(signer?.signTransaction ?? signer?.signAndSendTransaction);

/**
 * Has a Solana transaction signed and sent.
 * @template T
 * @param {string} doing
 * @param {(options: { signal: AbortSignal }) => Promise<T>} task
 */
export const signTransaction = (doing, task) =>
  withWallet(task, async () => "Stopped. A transaction that you have signed, or still sign, may go through.", doing);

/**
 * Shows what a transaction costs, before the wallet is asked to sign it.
 * @param {VaultCost} draft
 */
export function showFee({ cost, priorityFee, maxPriorityFee, again }) {
  const priority =
    priorityFee > 0n ? `, including ${sol(priorityFee)} for priority (limit: ${sol(maxPriorityFee)})` : "";
  const late = again ? "The first transaction expired while you signed, and was not sent. Sign this new one. " : "";
  at("signing-fee").textContent =
    `${late}It costs at most ${sol(cost)}${priority}.${prompts ? " Sign within 30 seconds." : ""}`;
}

/** Wires the controls of the account. */
export function startAccount() {
  at("stop").onclick = () => signing?.abort();
  copies(at("copy-address"), () => connected().address);
}
