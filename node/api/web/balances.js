// The account's balances. They come from the node's state, or from the chain while the node is not synced.
import { canTransact, onAccount, onState, refresh, signer, signsIntents, state } from "./account.js";
import { showRows } from "./controls.js";
import { at, make } from "./dom.js";
import { units } from "./figures.js";
import { countsAsReceiveOnly } from "./entry.js";
import { mintNamed, money, node } from "./network.js";
import { poll } from "./poll.js";
import { describeUnfinished, funds, onVault } from "./vault.js";

/** @import { Entry } from "./paradox.js" */

/** The pause between two polls of a node that is not synced, and the time limit of each, in milliseconds. */
const pause = 5000;

/** Whether the node is not synced. It stays false while the node has balances, and they equal the chain's. */
export let isBehind = false;

/** @param {string} mint */
const countedOf = (mint) => state?.entries.find((entry) => entry.mint === mint)?.balance;

const onChain = () => funds?.mints.flatMap(({ mint, entry }) => (entry ? [{ mint, holds: entry.holds }] : [])) ?? [];

/** @param {string} mint @param {bigint} amount @param {string} more */
function drawTile(mint, amount, more) {
  const { symbol, decimals } = mintNamed(mint);
  const figure = make("p", "big", units(amount, decimals));
  return make("div", "tile", figure, make("h3", symbol === mint ? "mono" : "", symbol), make("p", "more", more));
}

/** @param {Entry} entry */
function drawCounted({ mint, balance, requested, spendable, confirmed = spendable }) {
  // The node counts a withdrawal once it is finalised, but the page shows it outside the vault once it is confirmed.
  const holds = onChain().find((entry) => entry.mint === mint)?.holds ?? balance;
  const isLeaving = requested > 0n && holds < balance;
  if (countsAsReceiveOnly(mint)) {
    const coming = confirmed > 0n ? `; another ${money(confirmed, mint)} is confirmed` : "";
    return drawTile(mint, isLeaving ? holds : balance, `receive-only${coming}`);
  }
  if (isLeaving) return drawTile(mint, holds, "");

  const after = confirmed === spendable ? "" : ", after confirmed payments";
  const free = confirmed === balance ? "" : `${money(confirmed, mint)} can be spent now${after}`;
  return drawTile(mint, balance, free);
}

/** Returns the line below the balances, which says why they are missing or may be wrong. */
function describeBalances() {
  const isOverdue = funds?.unfinished && funds.unfinished.time <= funds.unfinished.now;
  if (isOverdue || (isBehind && funds?.unfinished)) return describeUnfinished();

  const uncounted = onChain().filter(({ mint, holds }) => holds > 0n && (isBehind || countedOf(mint) === undefined));
  const held = `Solana shows a balance of ${uncounted.map(({ mint, holds }) => money(holds, mint)).join(" and ")} for you.`;
  if (uncounted.length > 0) {
    return `${held} ${isBehind ? "This node is not synced, but you can withdraw." : "This node has yet to count it."}`;
  }
  if (isBehind) return "This node is not synced.";
  if (state?.entries.length) return "You pay from this balance, and can withdraw it to your Solana wallet.";
  if (!state || !funds) return "Looking for your balance…";

  const own = funds.mints.flatMap(({ mint, tokens }) => (tokens > 0n ? money(tokens, mint) : []));
  const has = own.length > 0 ? ` Your wallet has ${new Intl.ListFormat("en").format(own)}.` : "";
  return `You have no balance here yet.${has}${signsIntents ? " Deposit to start paying." : ""}`;
}

function draw() {
  const tiles = isBehind
    ? onChain().map(({ mint, holds }) => drawTile(mint, holds, "as Solana shows it"))
    : state?.entries.map(drawCounted);
  showRows(at("balances"), tiles ?? []);
  at("unlisted").hidden = at("other-mint").hidden = !isBehind || !canTransact();
  at("funds-more").textContent =
    signer && !canTransact()
      ? "This wallet cannot sign transactions here. Deposit and withdraw on the command line: paradox wallet."
      : describeBalances();
}

async function saysBehind() {
  const answer = await fetch(`${node}/api/status`, { cache: "no-store", signal: AbortSignal.timeout(pause) });
  return (await answer.json()).synced === false;
}

const checkNode = poll(async () => {
  const agrees = state?.entries.length && funds?.mints.every(({ mint, entry }) => entry?.holds === countedOf(mint));
  isBehind = funds !== undefined && !agrees && (await saysBehind().catch(() => isBehind));
  draw();
  if (isBehind) refresh(); // The quotes are redrawn with the state.
  return isBehind ? pause : undefined;
});

/** Keeps the balances up to date. */
export function startBalances() {
  onAccount(draw);
  onState(draw);
  onVault(draw);
  onVault(checkNode);
}
