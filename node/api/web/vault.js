// What the account has on chain, and the transactions that change it. A node has few calls to the chain to
// spare, so the page asks only when something has changed or is about to.
import {
  canTransact,
  connected,
  noteDone,
  onAccount,
  onState,
  readState,
  refresh,
  showFee,
  showStep,
  signTransaction,
  signer,
  state,
} from "./account.js";
import { button } from "./controls.js";
import { at, plain } from "./dom.js";
import { describeMove } from "./moves.js";
import { tokenNames } from "./names.js";
import { client, mintNamed, unlistedMints } from "./network.js";
import { attempt, explain, report } from "./notice.js";
import { wrappedSol } from "./paradox.js";
import { poll } from "./poll.js";

/** @import { Move, Plan, Subject } from "./moves.js" */
/** @import { VaultCost, VaultFunds, VaultItem, VaultWallet } from "./paradox.js" */

/** The pause between two polls while a withdrawal, a closing or a settlement waits, in milliseconds. */
const pause = 3000;

/** The pause between two reads while the page waits for the wallet to get money, in milliseconds. */
const fundingPause = 8000;

/** When the last read began, in milliseconds since the page was loaded. */
let readAt = 0;

/** What a wallet without SOL must know to get its money out. */
export const withoutSol =
  "This wallet has no SOL for Solana's fees. To deposit or withdraw, first send about " +
  "0.005 SOL to your address. Or pay your balance to another wallet of yours, which needs no SOL, and withdraw there.";

/** The account's SOL and tokens on chain. @type {VaultWallet | undefined} */
export let funds;

/** The account's items that have a token, inside the vault or outside it. @type {readonly VaultItem[]} */
export let tokens = [];

/** @type {(() => void)[]} */
const listeners = [];

/**
 * Calls a function whenever `funds` or `tokens` have been read.
 * @param {() => void} listener
 */
export const onVault = (listener) => listeners.push(listener);

/** The address of a mint that the person has entered because the node did not find it. @type {string | undefined} */
let entered;

/** Reads what the connected account has on chain now. Its `mints` include those that the network file lacks. */
export async function readVault(mint = entered) {
  const { address } = connected();
  [entered, readAt] = [mint, performance.now()];
  const [read, items] = await Promise.all([
    client.vaultWallet(address, { mint }),
    client.vaultItems(address).catch(() => tokens), // some endpoints refuse to list tokens, and money must still move
  ]);
  if (signer?.address !== address) throw new Error("Another account is connected now. Check it, and try again.");

  const wallet = { ...read, mints: [...read.mints, ...read.unlisted] };
  for (const held of read.unlisted) unlistedMints.set(held.mint, held);
  [funds, tokens] = [wallet, items];
  at("vault-stale").hidden = true;
  for (const { item, name } of items) tokenNames.set(item, name);
  for (const listener of listeners) listener();
  return wallet;
}

/** Polls the chain as soon as possible. */
export const refreshVault = poll(
  async () => {
    if (signer === undefined) return undefined;
    const { mints, unfinished } = await readVault();
    const waits =
      unfinished !== undefined ||
      [...mints, ...tokens].some(({ withdrawal: w }) => w && !w.ready && !(w.acknowledged && w.amount === 0n)) ||
      mints.some(({ entry }) => entry?.closing && !entry.ready);
    return waits ? pause : undefined;
  },
  (error) => {
    at("outside").textContent = plain(explain(error));
    at("vault-stale").hidden = at("withdrawals").childElementCount === 0;
  },
);

/** Reads the chain again now and then. A page calls it whenever it shows that the wallet lacks money. */
export function watchFunding() {
  if (performance.now() - readAt > fundingPause) refreshVault();
}

/**
 * Notes the transaction that a move has sent before its next one, in case the person does not sign that one.
 * @param {string} last is the kind of the draft before, or "".
 * @param {string} next
 */
export function noteSent(last, next) {
  if (last === next) return; // It has expired, and is signed again.
  if (last === "open") noteDone("Your account was opened, but nothing was deposited.");
  if (last === "withdraw") noteDone("Your earlier withdrawal was paid out.");
}

/**
 * Has a transaction with the vault signed and sent.
 * @param {Move} name
 * @param {Subject} subject
 * @param {string} [note] is said after the move's own texts, before it is signed and when it is done.
 */
export async function move(name, subject, note = "") {
  const wrap = "mint" in subject && subject.mint === wrappedSol && (name === "deposit" || name === "withdraw");
  const wallet = connected();

  // Payments change what a withdrawal pays out. The callers of the other moves with amounts have just read the chain.
  const mayPayOut = "mint" in subject && (name === "withdraw" || name === "receiveOnly");
  const { lamports, mints } = funds?.lamports && !mayPayOut ? funds : await readVault();
  if (lamports === 0n) throw new Error(withoutSol);

  /** @type {Plan} */
  const plan = { name, subject, note, held: mints.find(({ mint }) => "mint" in subject && mint === subject.mint) };

  let last = "";

  /** @param {VaultCost} draft */
  const onDraft = (draft) => {
    noteSent(last, draft.move);
    last = draft.move;
    plan.paysOut = draft.move === "withdraw";
    showStep(describeMove(plan)[0], true);
    showFee(draft);
  };

  const wish = { signer: wallet, ...subject, wrap, onDraft };
  const send = /** @type {(wish: Subject, options: { signal: AbortSignal }) => Promise<string>} */ (client[name]);
  try {
    const signature = await signTransaction(describeMove(plan)[0], (options) => send(wish, options));
    report(signature === "" ? "That is requested already, so nothing was signed." : describeMove(plan)[1]);
  } finally {
    refreshVault();
    refresh();
  }
}

/**
 * Opens the connected account's entry for a mint.
 * @param {string} mint
 */
export async function openOwnEntry(mint) {
  const { symbol } = mintNamed(mint);
  const entry = { signer: connected(), mint, onDraft: showFee };
  await signTransaction(`Opening your account for ${symbol} takes a few seconds.`, (options) => client.openEntry(entry, options));
  report(`Your account for ${symbol} is open.`);
  refreshVault();
  await readState();
}

/**
 * Returns a button that makes a move.
 * @param {string} text
 * @param {Move} name
 * @param {Subject} subject
 */
export const moveButton = (text, name, subject, disabled = false) =>
  button(text, (pressed) => attempt(pressed, () => move(name, subject)), disabled || !canTransact());

/**
 * Returns how long a requested withdrawal still waits.
 * @param {NonNullable<VaultFunds["withdrawal"]>} withdrawal
 */
export function describeWithdrawal({ ready, expected = 0, time, now }) {
  if (ready) return "can be taken now";
  if (time > 0 && time <= now) return "held up by an unfinished settlement; anyone can run: paradox vault rollback";
  if (expected > now) return `ready in about ${duration(expected - now)}`;
  return time > now ? `waits for the network; ready in ${duration(time - now)} at the latest` : "waits for the network";
}

/** Returns why the amounts in `funds` may not be final, or "". */
export function describeUnfinished() {
  if (funds?.unfinished === undefined) return "";
  const { time, now } = funds.unfinished;
  const who = time > now ? `If it still is in ${duration(time - now)}, anyone` : "Anyone";
  return `A settlement is unfinished, so your balance may change. ${who} can undo it with: paradox vault rollback`;
}

/** @param {number} seconds */
function duration(seconds) {
  if (seconds < 120) return `${seconds} s`;
  return seconds < 7200 ? `${Math.ceil(seconds / 60)} minutes` : `${Math.ceil(seconds / 3600)} hours`;
}

/** Follows the chain for each account that is connected. */
export function startVault() {
  onAccount(() => {
    [funds, tokens] = [undefined, []];
    for (const listener of listeners) listener();
    refreshVault();
  });

  /** @param {typeof state} known */
  const gist = (known) =>
    `${known?.entries.map((e) => `${e.mint} ${e.requested} ${e.requested > 0n && e.balance}`)} ${known?.items}`;
  onState((before) => {
    if (before && gist(before) !== gist(state)) refreshVault();
  });
}
