// Results, errors and waits. They appear at the bottom edge of the screen, wherever the page is scrolled to.
import { cannotPay, messageOf, reasonOf } from "./abilities.js";
import { at, plain } from "./dom.js";
import { FieldError, clearMistake } from "./input.js";
import {
  PARADOX_ERROR__CLIENT__BID,
  PARADOX_ERROR__CLIENT__NODE_PROBLEM,
  PARADOX_ERROR__CLIENT__NO_NODE_ANSWERED,
  PARADOX_ERROR__CLIENT__REFERENCE_EXPIRED,
  PARADOX_ERROR__CLIENT__REFUSED,
  PARADOX_ERROR__CLIENT__TRANSACTION_EXPIRED,
  PARADOX_ERROR__CLIENT__TRANSACTION_UNCERTAIN,
  PARADOX_ERROR__CLIENT__UNCERTAIN,
  PARADOX_ERROR__CLIENT__UNFINISHED,
  PARADOX_ERROR__SIGNER__FEATURE_MISSING,
  PARADOX_ERROR__SIGNER__REFUSED,
  describeMissingEntry,
  isParadoxError,
} from "./paradox.js";

/** How long good news stays on the screen, in milliseconds. */
const resultTime = 10_000;

/** @type {ReturnType<typeof setTimeout> | undefined} */
let resultTimer;

/**
 * Shows good news for a while.
 * @param {string} text
 */
export function report(text) {
  at("result").textContent = plain(text);
  clearTimeout(resultTimer);
  resultTimer = setTimeout(() => {
    at("result").textContent = "";
  }, resultTime);
}

/**
 * Shows a problem until the person closes it or starts something else.
 * @param {string} text
 */
export function warn(text) {
  at("result").textContent = "";
  at("notice-text").textContent = plain(text);
  at("notice-again").hidden = true;
  at("notice").hidden = false;
}

/** Removes what was shown about earlier actions. */
export function quiet() {
  at("result").textContent = "";
  at("notice").hidden = true;
  clearMistake();
}

/**
 * Reports whether an error is that of a node which answers, but has no state to answer from.
 * @param {unknown} error
 */
export const isNotReady = (error) =>
  isParadoxError(error, PARADOX_ERROR__CLIENT__NODE_PROBLEM) && error.context.code === "not_ready";

/**
 * Shows whether the node answers the page's polls.
 * @param {boolean} answers
 * @param {unknown} [error] is that of the poll.
 */
export function showConnection(answers, error) {
  const fault = isNotReady(error) ? "not synced" : "not answering";
  const text = `The node is ${fault}, so this page may be out of date. It keeps trying.`;
  if (at("offline").textContent !== text) at("offline").textContent = text;
  at("offline").hidden = answers;
}

/** @param {string} text */
const sentence = (text) =>
  text.replace(/^[a-z]+\b/, (word) => word[0].toUpperCase() + word.slice(1)).replace(/[^.?]$/, "$&.");

/**
 * Returns a further sentence with the reason of a wallet that has failed, or "" if there is none.
 * @param {Error} error
 */
function quoteWallet({ cause }) {
  const reason = reasonOf(cause);
  return reason && ` The wallet said: “${reason}”.`;
}

/**
 * Returns the sentences that follow a wallet's refusal to sign an intent, if it gave a reason.
 * @param {Error} error
 */
export function explainRefusal(error) {
  const said = quoteWallet(error);
  return said && `${said} A hardware key may be unable to pay here. You can still withdraw your balance.`;
}

/**
 * Returns an error in words for a person.
 * @param {unknown} error
 * @returns {string}
 */
export function explain(error) {
  const missing = describeMissingEntry(error);
  if (missing !== undefined) return missing;

  if (isParadoxError(error, PARADOX_ERROR__CLIENT__UNCERTAIN)) {
    return (
      "You signed it, but the node has not shown what became of it. Press the button again and " +
      "change nothing: the page then sends what you already signed, and you do not pay twice."
    );
  }
  if (isParadoxError(error, PARADOX_ERROR__CLIENT__UNFINISHED)) {
    return (
      "You have signed an equal payment before, and it may have gone through. Nothing new was signed. " +
      "Enter it in the Pay tab of your wallet to continue it, or to forget it."
    );
  }
  if (isParadoxError(error, PARADOX_ERROR__CLIENT__REFERENCE_EXPIRED)) {
    return "Your earlier attempt has only just expired. Try again in two minutes.";
  }
  if (isParadoxError(error, PARADOX_ERROR__CLIENT__TRANSACTION_EXPIRED)) {
    return "The transaction expired before Solana took it. No money moved.";
  }
  if (isParadoxError(error, PARADOX_ERROR__CLIENT__BID)) return sentence(error.context.detail);
  if (isParadoxError(error, PARADOX_ERROR__SIGNER__REFUSED)) {
    return `Your wallet did not sign. Nothing was sent.${explainRefusal(error)}`;
  }
  if (isParadoxError(error, PARADOX_ERROR__SIGNER__FEATURE_MISSING) && error.context.feature === "solana:signMessage") {
    return cannotPay;
  }
  if (isParadoxError(error, PARADOX_ERROR__CLIENT__NO_NODE_ANSWERED)) {
    return "The node did not answer. Check your connection, and try again.";
  }
  if (isParadoxError(error, PARADOX_ERROR__CLIENT__REFUSED)) {
    const { code, field, detail } = error.context;
    return sentence(`The network refused it: ${`${field} ${detail}`.trim() || code}`);
  }
  if (isParadoxError(error, PARADOX_ERROR__CLIENT__NODE_PROBLEM)) {
    const { status, detail, remedy } = error.context;
    return detail ? `${sentence(detail)} ${remedy}`.trim() : `The node is not available (HTTP ${status}). Try again.`;
  }

  const text = sentence(messageOf(error).replace(/ \(Paradox error \d+\)$/, ""));
  return isParadoxError(error, PARADOX_ERROR__CLIENT__TRANSACTION_UNCERTAIN) ? text + quoteWallet(error) : text;
}

/**
 * Shows an error: at its field if it has one.
 * @param {unknown} error
 */
export function failed(error) {
  if (error instanceof FieldError) error.show();
  else warn(explain(error));
}

/**
 * Runs what a button starts, and shows its error. Further presses do nothing until it has ended.
 * @param {HTMLButtonElement} button
 * @param {() => Promise<unknown>} task
 */
export async function attempt(button, task) {
  // A button with the attribute `disabled` would lose the focus.
  if (button.hasAttribute("aria-disabled")) return;
  button.setAttribute("aria-disabled", "true");
  quiet();
  try {
    await task();
  } catch (error) {
    failed(error);
    if (isParadoxError(error, PARADOX_ERROR__CLIENT__TRANSACTION_EXPIRED)) {
      at("notice-again").onclick = () => attempt(button, task);
      at("notice-again").hidden = false;
    }
    if (!(error instanceof FieldError)) button.scrollIntoView({ block: "nearest" }); // out from under the notice
  } finally {
    button.removeAttribute("aria-disabled");
  }
}

/**
 * Runs a task when a form is submitted.
 * @param {HTMLFormElement} form
 * @param {(button: HTMLButtonElement) => Promise<unknown>} task
 */
export function onSubmit(form, task) {
  form.onsubmit = (event) => {
    event.preventDefault();
    const button = /** @type {HTMLButtonElement} */ (event.submitter ?? form.querySelector("button:not([type])"));
    attempt(button, () => task(button));
  };
}
