// What the link and the list of a subscription share: its name, which only this browser keeps, and its end.
import { connected } from "./account.js";
import { storageKey } from "./network.js";
import { revoke } from "./sessionstate.js";
import { listPayees } from "./terms.js";

/** @typedef {{ key: string, to: string, label: string }} Named */

/** How many names an account keeps. It can have 16 sessions at a time. */
const mostNames = 64;

const storedAs = () => `${storageKey("subscriptions")}:${connected().address}`;

/** @returns {Named[]} */
const read = () => JSON.parse(localStorage.getItem(storedAs()) ?? "[]");

/**
 * Keeps the label of a link that the account has approved.
 * @param {Named} named
 */
export function keepName({ key, to, label }) {
  const others = read().filter((other) => other.key !== key);
  localStorage.setItem(storedAs(), JSON.stringify([{ key, to, label }, ...others].slice(0, mostNames)));
}

/**
 * Returns the label of a subscription's link, or "" if it was approved elsewhere.
 * @param {string} key
 * @param {readonly string[]} payees
 */
export const nameOf = (key, payees) =>
  read().find((named) => named.key === key && payees.includes(named.to))?.label ?? "";

/**
 * Cancels a subscription.
 * @param {string} key
 * @param {readonly string[]} payees
 */
export const endSubscription = (key, payees) => revoke(key, `Cancel the subscription to ${listPayees(payees)}`);
