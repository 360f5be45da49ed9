// Settled payments and purchases of the account that this page has not seen pending: those that a session key or another
// device made while it was closed or hidden, or between two polls.
import { onAccount, onState, signer, state } from "./account.js";
import { addSettled } from "./activity.js";
import { listHistory } from "./history.js";
import { client } from "./network.js";
import { PARADOX_ERROR__CLIENT__UNREADABLE, isParadoxError } from "./paradox.js";
import { poll } from "./poll.js";

/** How many lines of the history one search reads. Each new one takes a request. */
const recalled = 10;

/** The height up to which the history has been searched. */
let searched = 0;

/**
 * Returns a wallet's payment or purchase in a list of one, if a receipt proves it.
 * @param {string} wallet
 * @param {string} id
 * @returns {Promise<import("./activity.js").Settled[]>}
 */
async function verify(wallet, id) {
  const status = await client.status(id).catch((error) => {
    if (!isParadoxError(error, PARADOX_ERROR__CLIENT__UNREADABLE)) throw error;
  });
  if (status?.state !== "settled" || status.intent?.from !== wallet) return [];

  const { intent, accepted } = status;
  return intent.kind === "pay" || intent.kind === "buy" ? [{ id: status.id, intent, accepted }] : [];
}

const search = poll(async () => {
  if (state === undefined || state.height <= searched) return undefined;
  const { wallet, height } = state;
  const page = await listHistory(wallet, { direction: "out", limit: `${recalled}` });
  if (page === undefined) return undefined; // The next state tries again.

  const fresh = (page.history ?? []).slice(0, recalled).filter((line) => (line.height ?? 0) > searched);
  const ids = new Set(fresh.flatMap(({ id }) => id ?? [])); // A payment has a further line for each share.
  const found = await Promise.all([...ids].map((id) => verify(wallet, id)));
  if (signer?.address !== wallet) return undefined;

  await addSettled(found.flat());
  if (signer?.address === wallet) searched = height;
  return undefined;
});

/** Follows what each account that is connected has spent. */
export function startSpent() {
  onAccount(() => {
    searched = 0;
  });
  onState(search);
}
