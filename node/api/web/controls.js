// The elements that the parts of the wallet page share.
import { copiedTime, short, toClipboard } from "./address.js";
import { at, make, plain } from "./dom.js";
import { encode } from "./paradox.js";
import { changeSteadily } from "./steady.js";

export { short };

/**
 * Returns a text as nodes in which each shortened name stays on one line. A browser would break it after the dots.
 * @param {string} text
 */
const unbroken = (text) => text.split(/(\w{6}…\w{4})/).map((part, index) => (index % 2 ? make("bdi", "ends", part) : part));

/**
 * Shows a text in an element. An unchanged one stays, so that a screen reader does not repeat it.
 * @param {HTMLElement} element
 * @param {string} text
 */
export function say(element, text) {
  if (element.textContent !== plain(text)) element.replaceChildren(...unbroken(plain(text)));
}

/**
 * Shows a page's title. A new one is scrolled into view, because the button that caused it can be a screen below.
 * @param {HTMLElement} element
 * @param {string} text
 */
export function sayTitle(element, text) {
  const isNew = element.textContent !== plain(text);
  say(element, text);
  if (isNew) element.scrollIntoView({ block: "nearest" });
}

/** @param {string} id */
export const formAt = (id) => /** @type {HTMLFormElement} */ (at(id));

/** @param {string} id */
export const buttonAt = (id) => /** @type {HTMLButtonElement} */ (at(id));

/** @param {HTMLFormElement} form @param {string} name */
export const field = (form, name) => /** @type {HTMLInputElement} */ (form.elements.namedItem(name));

/**
 * Returns a form's values, by the names of its fields.
 * @param {HTMLFormElement} form
 */
export const valuesOf = (form) => Object.fromEntries([...new FormData(form)].map(([name, value]) => [name, `${value}`]));

/**
 * Returns a function that empties some fields once a press has done its work. It leaves a form that the person has
 * changed since this call, because they are filling it in for the next press.
 * @param {HTMLFormElement} form
 * @param {string[]} names
 */
export function clearLater(form, ...names) {
  const pressed = JSON.stringify(valuesOf(form));
  return () => {
    if (JSON.stringify(valuesOf(form)) !== pressed) return;
    for (const name of names) field(form, name).value = "";
    form.dispatchEvent(new Event("input"));
  };
}

/** @param {string} text @param {(button: HTMLButtonElement) => unknown} press */
export function button(text, press, disabled = false) {
  const made = /** @type {HTMLButtonElement} */ (make("button", "", text));
  made.type = "button";
  made.disabled = disabled;
  made.onclick = () => press(made);
  return made;
}

/** @param {string} text @param {string} href */
export const link = (text, href, className = "") => Object.assign(make("a", className, text), { href });

/**
 * Makes a button copy a text.
 * @param {HTMLElement} copy
 * @param {() => string} text
 */
export function copies(copy, text) {
  const label = copy.textContent;
  copy.onclick = async () => {
    copy.textContent = (await toClipboard(text())) ? "Copied" : "Could not copy";
    setTimeout(() => {
      copy.textContent = label;
    }, copiedTime);
  };
}

/** The markup that each row had when it was made. @type {WeakMap<Element, string>} */
const markup = new WeakMap();

/**
 * Shows the rows of a list. An unchanged row stays in place, so it keeps its focus and its pressed buttons.
 * The markup of a row must therefore identify what its buttons act on.
 * @param {HTMLElement} list
 * @param {HTMLElement[]} rows
 * @param {string} [empty] is shown if there are no rows.
 */
export function showRows(list, rows, empty) {
  const wanted = rows.length === 0 && empty ? [make("li", "empty", empty)] : rows;
  const old = new Map([...list.children].map((row) => [markup.get(row), row]));
  const next = wanted.map((row) => {
    const text = row.outerHTML;
    const kept = old.get(text);
    old.delete(text);
    markup.set(row, text);
    for (const line of kept ? [] : row.querySelectorAll("b, p, span")) {
      for (const part of [...line.childNodes]) if (part instanceof Text) part.replaceWith(...unbroken(part.data));
    }
    return kept ?? row;
  });

  changeSteadily(list, () => {
    for (const row of [...list.children]) if (!next.includes(row)) row.remove();
    next.forEach((row, i) => {
      if (list.children[i] !== row) list.insertBefore(row, list.children[i] ?? null);
    });
  });
}

/**
 * Draws a square of black and white cells.
 * @param {Element} svg
 * @param {(boolean | number)[][]} cells
 */
export function drawCells(svg, cells) {
  const path = document.createElementNS("http://www.w3.org/2000/svg", "path");
  path.setAttribute("d", cells.flatMap((row, y) => row.map((dark, x) => (dark ? `M${x} ${y}h1v1h-1z` : ""))).join(""));
  svg.setAttribute("viewBox", `0 0 ${cells.length} ${cells.length}`);
  svg.setAttribute("shape-rendering", "crispEdges");
  svg.replaceChildren(path);
}

/**
 * Draws a text as a QR code.
 * @param {Element} svg
 * @param {string} text
 */
export const drawCode = (svg, text) => drawCells(svg, encode(text, { border: 2 }).data);
