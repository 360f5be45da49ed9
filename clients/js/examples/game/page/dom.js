// Builds and updates the page's elements. Strings always stay text.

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
 * Replaces an element's content if it differs, so that a poll takes away no focus or click.
 * @param {string} id
 * @param {(Node | string)[]} children
 */
export function show(id, ...children) {
  if (byId(id).innerHTML !== element('div', ...children).innerHTML) {
    byId(id).replaceChildren(...children);
  }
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
      show('status', /** @type {Error} */ (error).message);
    }
    panel?.toggleAttribute('disabled', false);
  });
  return created;
}
