// Builds and updates the page's elements. Strings always stay text.
import { sentenceFor } from './errors.js';
import { changeSteadily } from './steady.js';

// The result of an action is shown for this time. An error stays until the next press.
const resultMs = 30_000;

/** @type {ReturnType<typeof setTimeout> | undefined} */
let resultTimer;

/**
 * A copy of each shown node as it was made, since its buttons may be disabled for a moment.
 * @type {WeakMap<Node, Node>}
 */
const originals = new WeakMap();

// The copies belong to a document that loads no pictures.
const inert = document.implementation.createHTMLDocument();

/** @param {string} id */
export function byId(id) {
  return /** @type {HTMLElement} */ (document.getElementById(id));
}

/**
 * @param {string} tag
 * @param {(Node | string)[]} children
 */
export function element(tag, ...children) {
  const created = document.createElement(tag);
  created.append(...children);
  return created;
}

/**
 * Replaces those of an element's children that differ, so that a poll takes away no focus or click.
 * @param {string} id
 * @param {(Node | string)[]} children
 */
export function show(id, ...children) {
  const old = [...byId(id).childNodes];
  const fresh = [...element('div', ...children.filter(Boolean)).childNodes];

  const isSame = fresh.map((child, k) => child.isEqualNode(originals.get(old[k]) ?? null));
  if (old.length === fresh.length && isSame.every(Boolean)) return;

  changeSteadily(() => {
    for (const [k, child] of fresh.entries()) {
      if (isSame[k]) continue;

      originals.set(child, inert.importNode(child, true));
      if (old[k]) old[k].replaceWith(child);
      else byId(id).append(child);
    }
    for (const child of old.slice(fresh.length)) child.remove();
  });
}

/**
 * Shows a step or an error.
 * @param {string} text
 */
export function showStatus(text) {
  clearTimeout(resultTimer);
  show('status', text);
}

/**
 * Makes a button that disables its panel while it acts, and then shows the action's error, or the
 * sentence that it returns.
 * `show` keeps a button whose HTML is the same, so give it a `value` that names what it acts on.
 * @param {string} label
 * @param {() => Promise<unknown>} action
 * @param {Partial<HTMLButtonElement>} [properties]
 */
export function button(label, action, properties) {
  const created = Object.assign(element('button', label), properties);

  created.addEventListener('click', async () => {
    const panel = created.closest('fieldset');
    panel?.toggleAttribute('disabled', true);
    showStatus('');
    try {
      const result = await action();
      showStatus(typeof result === 'string' ? result : '');
      resultTimer = setTimeout(showStatus, resultMs, '');
    } catch (error) {
      console.warn(error);
      showStatus(sentenceFor(error));
    }
    panel?.toggleAttribute('disabled', false);
  });
  return created;
}
