// Keeps a press from reaching another action than the one that a person has aimed at.

/** @typedef {{ button: HTMLButtonElement, action: string, box: DOMRect }} Place */

/** How long a person may still press a place after its button has gone, in milliseconds. */
const steadyTime = 1000;

/** @type {Set<Place[]>} */
const recentLayouts = new Set();

/** The timer that enables each held button. @type {WeakMap<HTMLButtonElement, ReturnType<typeof setTimeout>>} */
const holds = new WeakMap();

/**
 * Returns where the buttons are. An action is a label in a row, which has its name in `data-id`.
 * @param {HTMLElement} panel
 * @returns {Place[]}
 */
const layoutOf = (panel) =>
  [...panel.querySelectorAll("button")].map((button) => ({
    button,
    action: `${button.closest("li")?.dataset.id} ${button.textContent}`,
    box: button.getBoundingClientRect(),
  }));

/** @param {DOMRect} a @param {DOMRect} b */
const overlap = (a, b) => a.left < b.right && b.left < a.right && a.top < b.bottom && b.top < a.bottom;

/** @param {HTMLButtonElement} button */
function hold(button) {
  if (button.disabled && !holds.has(button)) return;

  clearTimeout(holds.get(button));
  button.disabled = true;
  const release = () => {
    button.disabled = false;
    holds.delete(button);
  };
  holds.set(button, setTimeout(release, steadyTime));
}

/**
 * Changes a panel, and disables for a moment each button that takes the place of another action.
 * @param {HTMLElement} panel
 * @param {() => void} change
 */
export function changeSteadily(panel, change) {
  const before = layoutOf(panel);
  recentLayouts.add(before);
  setTimeout(() => recentLayouts.delete(before), steadyTime);
  change();

  const recent = [...recentLayouts].flat();
  for (const { button, action, box } of layoutOf(panel)) {
    const stays = before.some((old) => old.button === button && old.box.x === box.x && old.box.y === box.y);
    if (!stays && recent.some((old) => old.action !== action && overlap(old.box, box))) hold(button);
  }
}
