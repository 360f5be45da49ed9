// Intents and events in words, for the wallet page. pages/sentences.go chooses for the pages that a node renders.
import { signer } from "./account.js";
import { short } from "./address.js";
import { goodsName, isIssuer, itemName } from "./names.js";
import { money, storageKey } from "./network.js";
import { formatPercentage, totalOf } from "./paradox.js";
import { isRefund } from "./refundmemo.js";
import { wording } from "./wording.js";

/** @import { Intent, PayIntent, ReceivedShare } from "./paradox.js" */

/** How many payees' names an account keeps, and how many characters of one a sentence has. */
const [mostNames, longestName] = [64, 40];

const verbForms = /\{(\w+)\|(\w+)\}/g;

/** The past tense of each verb with which a row can begin. */
const pastOf = new Map([...Object.values(wording).join().matchAll(verbForms)].map(([, verb, past]) => [verb, past]));
pastOf.set("Subscribe", "Subscribed");

/**
 * Returns a sentence about something that has not happened yet.
 * @param {keyof typeof wording} name
 * @param {Record<string, string | undefined>} values
 */
export const phrase = (name, values) =>
  wording[name]
    .replace(/\[([^\]]*\{(\w+)\}[^\]]*)\]/g, (_, part, value) => (values[value] ? part : ""))
    .replace(verbForms, "$1")
    .replace(/\{(\w+)\}/g, (_, value) => values[value] ?? "");

/**
 * Returns a sentence for when it has happened.
 * @param {string} text begins with its verb.
 */
export const inPast = (text) => text.replace(/^\w+/, (verb) => pastOf.get(verb) ?? verb);

/**
 * @param {"payees" | "subscriptions"} list
 * @returns {{ to: string, label: string }[]}
 */
const readNames = (list) => JSON.parse(localStorage.getItem(`${storageKey(list)}:${signer?.address}`) ?? "[]");

/**
 * Keeps the label of a link that the account has paid.
 * @param {{ to: string, label?: string }} link
 */
export function keepPayeeName({ to, label }) {
  if (!label) return;
  const names = [{ to, label }, ...readNames("payees").filter((other) => other.to !== to)];
  localStorage.setItem(`${storageKey("payees")}:${signer?.address}`, JSON.stringify(names.slice(0, mostNames)));
}

/**
 * Returns a wallet's short address, with the label of a link that has led to it. Anyone can choose a label, so it
 * stands in quotes beside the address, and loses the marks with which it could imitate either.
 * @param {string} wallet
 */
function party(wallet) {
  const { label = "" } = [...readNames("subscriptions"), ...readNames("payees")].find(({ to }) => to === wallet) ?? {};
  const name = [...label.replace(/["“”„‟″＂()…]|\.{3}/g, "").trim()].slice(0, longestName).join("");
  return name ? `“${name}” (${short(wallet)})` : short(wallet);
}

/**
 * Returns the name of a session's sentence. Limits can be compared only within one period.
 * @param {{ maxVolume: bigint, period?: string, replaces?: bigint }} terms
 * @param {{ maxVolume: bigint, period?: string }} [replaced]
 */
function budgetSentence({ maxVolume, period, replaces }, replaced) {
  if (replaces === undefined) return "budget";
  if (replaced === undefined || replaced.period !== period || replaced.maxVolume === maxVolume) return "changeBudget";
  return replaced.maxVolume < maxVolume ? "raiseBudget" : "lowerBudget";
}

/**
 * Returns an intent of the account in words.
 * @param {Intent} intent
 * @param {{ maxVolume: bigint, period?: string }} [replaced] are the terms that a budget replaces.
 */
export function describeOwn(intent, replaced) {
  switch (intent.kind) {
    case "pay": {
      const count = intent.shares?.length ?? 0;
      const who = party(intent.to) + (count === 0 ? "" : ` and ${count} other${count > 1 ? "s" : ""}`);
      return phrase(isRefund(intent) ? "refund" : "pay", { amount: money(totalOf(intent), intent.mint), who });
    }
    case "ask":
      return phrase("ask", { goods: goodsName(intent), amount: money(intent.amount, intent.mint), who: intent.to && party(intent.to) });
    case "buy":
      return phrase("buy", { amount: money(intent.amount, intent.mint) });
    case "session": {
      const { to, maxVolume, mint, period, payees = [] } = intent;
      const limit = `${money(maxVolume, mint)} ${period ? `${period === "hour" ? "an" : "a"} ${period}` : "in total"}`;
      const list = new Intl.ListFormat("en-GB").format(payees.map(party));
      return phrase(budgetSentence(intent, replaced), { who: short(to), limit, payees: list });
    }
    case "revoke":
      return phrase("revoke", { who: short(intent.to) });
    case "issue": {
      const who = intent.to === intent.from ? undefined : party(intent.to);
      return phrase("issue", { goods: itemName(intent.item), who, rate: intent.royalty ? formatPercentage(intent.royalty) : undefined });
    }
    case "cancel":
      return phrase("cancel", {});
  }
}

/**
 * Returns a payment to the account in words.
 * @param {PayIntent} intent
 */
export const describeReceived = (intent) =>
  phrase(isRefund(intent) ? "receiveRefund" : "receive", { amount: money(intent.amount, intent.mint), who: party(intent.from) });

/**
 * Returns the account's share of a payment or a sale in words.
 * @param {ReceivedShare} share
 */
export function describeReceivedShare(share) {
  const amount = money(share.amount, share.mint);
  if (share.kind === "pay") return phrase("receiveShare", { amount, who: party(share.from) });
  return phrase(isIssuer(share.to, share.ask.item) ? "receiveRoyalty" : "receiveSaleShare", { amount, goods: goodsName(share.ask) });
}
