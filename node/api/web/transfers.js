// The account's latest deposits and withdrawals, for Activity. No receipt proves them, so they are the node's word.
import { onAccount, onState, signer, state } from "./account.js";
import { showTransfers } from "./activity.js";
import { make } from "./dom.js";
import { listHistory } from "./history.js";
import { itemName } from "./names.js";
import { client, money } from "./network.js";
import { poll } from "./poll.js";
import { inPast, phrase } from "./sentences.js";
import { dateOf } from "./time.js";

/** How many deposits Activity lists, and how many withdrawals. */
const listed = 5;

/** What the account had when its history was last searched. Each deposit or withdrawal changes that. */
let searched = "";

/**
 * Returns the rows of the newest events of one kind, or undefined if no node answers.
 * @param {string} wallet
 * @param {"deposit" | "withdraw"} kind
 */
async function findRows(wallet, kind) {
  const page = await listHistory(wallet, { kind, limit: `${listed}` });
  return page && (page.history ?? []).slice(0, listed).flatMap(({ mint, amount = "", item, time = 0 }) => {
    const isMoney = mint !== undefined && client.network.mints.some((m) => m.mint === mint) && /^\d+$/.test(amount);
    const what = isMoney ? money(BigInt(amount), mint) : item && itemName(item);
    if (!what) return [];

    const title = inPast(phrase(kind, { amount: what }));
    const draw = () => make("li", "transfer", make("div", "head", make("b", "", title)), make("p", "soft", dateOf(time)));
    return [{ time, draw }];
  });
}

const search = poll(async () => {
  if (state === undefined) return undefined;
  const { wallet, entries, items } = state;
  const holdings = `${entries.map(({ balance }) => balance)} ${items.length}`;
  if (holdings === searched) return undefined;

  const [deposits, withdrawals] = await Promise.all([findRows(wallet, "deposit"), findRows(wallet, "withdraw")]);
  if (signer?.address !== wallet || !deposits || !withdrawals) return undefined; // The next state tries again.

  searched = holdings;
  showTransfers([...withdrawals, ...deposits].sort((a, b) => b.time - a.time));
  return undefined;
});

/** Follows the deposits and withdrawals of each account that is connected. */
export function startTransfers() {
  onAccount(() => {
    searched = "";
  });
  onState(search);
}
