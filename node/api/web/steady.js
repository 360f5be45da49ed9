// Keeps a click from reaching an action that the person has not aimed at. A button that has just taken the place of
// another ignores the pointer for a moment. The keyboard is not affected, because the focus does not move with a row.

/** How long such a button ignores the pointer, in milliseconds. It covers a slow double click. */
const holdTime = 1000;

/** The timer that releases each held button. @type {WeakMap<Element, ReturnType<typeof setTimeout>>} */
const timers = new WeakMap();

/** Where the pointer is, or last touched the screen. @type {[number, number] | undefined} */
let point;

/** The action that the person last had under the pointer, or "". */
let aimed = "";

/**
 * Returns what identifies a button's action: its label, and the subject of its row.
 * @param {Element | null | undefined} button
 */
function actionOf(button) {
  if (!button) return "";
  const row = button.closest("li");
  const title = row?.querySelector("[title]")?.getAttribute("title");
  return JSON.stringify([button.id, button.textContent, row?.dataset.id ?? [title, row?.querySelector("b")?.textContent]]);
}

const buttonUnderPointer = () => point && document.elementFromPoint(...point)?.closest("button:not(.copy)");

function aim() {
  aimed = actionOf(buttonUnderPointer());
}

/** @param {Element} button */
function hold(button) {
  const release = () => {
    button.removeAttribute("data-held");
    aim();
  };

  button.setAttribute("data-held", "");
  clearTimeout(timers.get(button));
  timers.set(button, setTimeout(release, holdTime));
}

/**
 * Changes a list, and holds the buttons of each place that now has other actions. A finger is not seen before it
 * touches the screen, so this does not depend on the pointer.
 * @param {Element} list
 * @param {() => void} change
 */
export function changeSteadily(list, change) {
  const read = () => [...list.children].map((row) => [...row.querySelectorAll("button:not(.copy)")]);
  const before = read().map((buttons) => buttons.map(actionOf).join());
  change();
  if (!before.some(Boolean)) return;

  for (const [index, buttons] of read().slice(0, before.length).entries()) {
    if (buttons.map(actionOf).join() !== before[index]) buttons.forEach(hold);
  }
}

/** Holds any button that a change of the page moves under the pointer, such as Pay after a press of Refund. */
export function watchPointer() {
  /** @param {PointerEvent} event */
  const track = ({ clientX, clientY }) => {
    point = [clientX, clientY];
    aim();
  };
  document.addEventListener("pointermove", track, { passive: true });
  document.addEventListener("pointerdown", track, { passive: true });

  new MutationObserver(() => {
    const button = buttonUnderPointer();
    if (button && actionOf(button) !== aimed && (aimed !== "" || button.closest("li"))) hold(button);
  }).observe(document.body, { subtree: true, childList: true, attributeFilter: ["hidden", "class", "data-checkout"] });
}
