// What the pages with scripts share. All that others say becomes a text node, never markup.

/** @param {string} id */
export const at = (id) => /** @type {HTMLElement} */ (document.getElementById(id));

// What turns the direction of the text around it, or is no text at all, is shown as a mark. Lines stay lines.
export const plain = (text) => String(text).replace(/[\u0000-\u0009\u000b-\u001f\u007f-\u009f\u061c\u200e\u200f\u2028-\u202e\u2066-\u2069]/g, "\ufffd");

/** @type {(tag: string, cls?: string, ...kids: (Node | string | number)[]) => HTMLElement} */
export const make = (tag, cls, ...kids) => {
  const e = document.createElement(tag);
  if (cls) e.className = cls;
  e.append(...kids.map((k) => (k instanceof Node ? k : document.createTextNode(plain(k)))));
  return e;
};

/**
 * Returns the parts of a text for terminals, in which the commands between backticks are code.
 * @param {string} text
 */
export const withCode = (text) =>
  text.split(/`([^`]+)`/).map((part, i) => (i % 2 ? make("code", "", part) : plain(part)));

/**
 * Gives an error's text a capital letter and a full stop.
 * @param {string} text
 */
export const sentence = (text) => `${text.charAt(0).toUpperCase()}${text.slice(1).replace(/\.$/, "")}.`;

/**
 * Replaces the advice to install a wallet where that would not help: Phantom does not load on a page
 * that another machine serves by plain HTTP.
 * @returns {void}
 */
export function explainMissingWallet() {
  if (isSecureContext) return;
  at("no-wallet").textContent =
    "Wallets such as Phantom load only on pages with HTTPS, and this page has none. " +
    "To use one, open the page at an https:// address, or ask the node's operator for one.";
}
