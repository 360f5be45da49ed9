// Addresses as all pages show them: shortened, with a button that copies the whole address.
import { make, plain } from "./dom.js";

/** How long a copy button shows its result, in milliseconds. */
export const copiedTime = 2000;

/**
 * Returns the two ends of a long name.
 * @param {string} name
 */
export const short = (name) => (name.length <= 12 ? name : `${name.slice(0, 6)}…${name.slice(-4)}`);

/**
 * Returns the button that copies an address. The template "copy" in parts.html makes the same one.
 * @param {string} key
 */
export function copyButton(key) {
  const button = make("button", "copy");
  button.setAttribute("type", "button");
  button.setAttribute("aria-label", "Copy the address");
  button.dataset.copy = plain(key);
  return button;
}

/**
 * Returns a shortened address with its copy button.
 * @param {string} key
 */
export const address = (key) =>
  make("span", "unbroken", Object.assign(make("bdi", "mono", short(key)), { title: plain(key) }), copyButton(key));

/**
 * Reports whether it could copy the text.
 * @param {string} text
 */
export async function toClipboard(text) {
  try {
    await navigator.clipboard.writeText(text);
    return true;
  } catch {
    // A page that is served by plain HTTP has no navigator.clipboard.
    document.addEventListener(
      "copy",
      (event) => {
        event.clipboardData?.setData("text/plain", text);
        event.preventDefault();
      },
      { once: true },
    );
    return document.execCommand("copy");
  }
}

// One listener serves all buttons, also those that a page draws later.
document.addEventListener("click", async ({ target }) => {
  if (!(target instanceof HTMLElement) || target.dataset.copy === undefined) return;

  target.dataset.result = (await toClipboard(target.dataset.copy)) ? "Copied" : "Could not copy";
  setTimeout(() => delete target.dataset.result, copiedTime);
});
