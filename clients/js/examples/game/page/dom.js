// Builds and updates the page's elements. Strings always stay text.
import { sentenceFor } from './errors.js';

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

  for (const [k, child] of fresh.entries()) {
    if (!old[k]) byId(id).append(child);
    else if (!old[k].isEqualNode(child)) old[k].replaceWith(child);
  }
  for (const child of old.slice(fresh.length)) child.remove();
}

/**
 * Makes a button that disables its panel while it acts, and then shows the action's error, if any.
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
    try {
      await action();
      show('status', '');
    } catch (error) {
      console.warn(error);
      show('status', sentenceFor(error));
    }
    panel?.toggleAttribute('disabled', false);
  });
  return created;
}
