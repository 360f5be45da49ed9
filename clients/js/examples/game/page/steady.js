// Keeps a press from reaching another action than the one that the player has aimed at.

/** @typedef {{ button: HTMLButtonElement, action: string, box: DOMRect }} Place */

// A player may still press a place for this time after its button has gone.
const steadyMs = 1000;

/** @type {Set<Place[]>} */
const recentLayouts = new Set();

/**
 * The timer that enables each held action.
 * @type {Map<string, ReturnType<typeof setTimeout>>}
 */
const holds = new Map();

/** @type {WeakSet<HTMLButtonElement>} */
const heldButtons = new WeakSet();

/**
 * Returns where the buttons are. An action is a label in a row, which has its name in `data-key`.
 * @returns {Place[]}
 */
function layout() {
  return [...document.querySelectorAll('button')].map((button) => ({
    button,
    action: `${button.closest('li')?.dataset.key} ${button.textContent}`,
    box: button.getBoundingClientRect(),
  }));
}

/**
 * @param {DOMRect} a
 * @param {DOMRect} b
 */
function overlap(a, b) {
  return a.left < b.right && b.left < a.right && a.top < b.bottom && b.top < a.bottom;
}

/** @param {string} action */
function release(action) {
  holds.delete(action);
  for (const place of layout()) {
    if (place.action === action && heldButtons.delete(place.button)) place.button.disabled = false;
  }
}

/**
 * Changes the page, and disables for a moment each button that takes the place of another action.
 * @param {() => void} change
 */
export function changeSteadily(change) {
  const before = layout();
  recentLayouts.add(before);
  setTimeout(() => recentLayouts.delete(before), steadyMs);
  change();

  const recent = [...recentLayouts].flat();
  for (const { button, action, box } of layout()) {
    const stays = before.some(
      (old) => old.action === action && old.box.x === box.x && old.box.y === box.y,
    );
    if (!stays && recent.some((old) => old.action !== action && overlap(old.box, box))) {
      clearTimeout(holds.get(action));
      holds.set(action, setTimeout(release, steadyMs, action));
    }

    if (holds.has(action) && !button.disabled) {
      button.disabled = true;
      heldButtons.add(button);
    }
  }
}
