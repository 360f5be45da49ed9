// What has become of a payment, an offer or a budget, in a customer's words. The client's own sentences are for
// programmers, so the page uses them only for the rare causes that have no sentence here.
import { client, money } from "./network.js";
import { feeHasChanged } from "./notice.js";
import { describeStatus, findMint } from "./paradox.js";

/** @import { IntentStatus } from "./paradox.js" */

const isOnItsWay = "It is on its way.";

/** Why an intent is still pending, by the node's code. @type {Record<string, string>} */
const waits = {
  undone: "Solana has undone its settlement, so the network tries again.",
  expired: "It has expired, but may already be on its way. Wait for the result before you try again.",
  no_entry: "It waits, because the payer or the payee has no open account for this token.",
  unknown_item: "It waits until the item exists.",
  ask_taken: "The offer seems to be sold or withdrawn. Until that is final, your purchase can still go through.",
  unknown_ask: "The offer seems to be sold or withdrawn. Until that is final, your purchase can still go through.",
};

/** Why an intent has been dropped, by the node's code. @type {Record<string, string>} */
const drops = {
  cancelled: "It is cancelled. No money moved, as far as this node shows.",
  ask_taken: "Someone else was faster, or the offer was withdrawn. You paid nothing for it.",
  unknown_ask: "Someone else was faster, or the offer was withdrawn. You paid nothing for it.",
};

/**
 * Returns what a confirmation means.
 * @param {IntentStatus} status
 */
function explainConfirmed({ intent }) {
  if (intent?.kind === "issue") return "It is confirmed. You can sell the item after the next settlement.";
  return "It is confirmed, and becomes final with the next settlement.";
}

/**
 * Returns why an intent is pending, or undefined if the client's sentence says that well.
 * @param {Extract<IntentStatus, { state: "pending" }>} status
 */
function explainPending({ why, intent, progress }) {
  if (why?.blockedBy !== undefined) {
    return "It waits behind an earlier payment that your balance does not cover. Cancel that one, or deposit more.";
  }
  if (progress?.funds && !why?.stalled && findMint(client.network, progress.funds.mint)) {
    const { mint, needs, has } = progress.funds;
    const lack = `it needs ${money(needs, mint)}, and the wallet can spend ${money(has, mint)}`;
    return `The money is not there yet: ${lack}. It waits for a deposit or a payment until it expires.`;
  }
  if (why === undefined) return progress?.next === "buyer" ? undefined : isOnItsWay;
  if (intent?.kind === "ask") return undefined;
  if (why.code !== "deferred") return why.stalled && !why.code.includes("ask") ? undefined : waits[why.code];
  return intent?.kind === "revoke" ? undefined : isOnItsWay; // The client knows whether the key is already stopped.
}

/**
 * Returns the page's own sentence for a status, if it has one.
 * @param {IntentStatus} status
 */
function explainState(status) {
  if (status.state === "settled") return "It is settled.";
  if (status.state === "accepted") return "It is accepted, and becomes final in a moment.";
  if (status.state === "unknown") {
    return status.first === undefined ? undefined : "This node has deleted older payments, so it cannot tell whether this one went through.";
  }
  if (status.state === "pending" && status.confirmed) return explainConfirmed(status);
  if (status.why?.code === "fee_raised") return feeHasChanged;
  if (status.state === "pending") return explainPending(status);
  return status.intent?.kind === "ask" && status.why.code !== "cancelled" ? undefined : drops[status.why.code];
}

/**
 * Returns what a status means for the person.
 * @param {IntentStatus} status
 */
export function explainStatus(status) {
  const proof = "accepted" in status ? "receipt" : status.confirmed && "confirmation";
  const checked = proof ? ` The ${proof} was checked in this browser.` : "";
  const own = explainState(status);
  if (own === undefined) return describeStatus(status, client.network) + checked;
  return (status.voided || status.void ? "Its earlier confirmation is void. " : "") + own + checked;
}
