// The wallet page's tabs, and the focus when its element disappears.
import { at } from "./dom.js";

/** Wires the tabs. The arrow keys, Home and End choose one, and Tab leads from it to its panel. */
export function startTabs() {
  const tabs = /** @type {HTMLElement[]} */ ([...document.querySelectorAll("[role=tab]")]);

  /** @param {HTMLElement} chosen */
  function select(chosen) {
    for (const tab of tabs) {
      tab.setAttribute("aria-selected", String(tab === chosen));
      tab.tabIndex = tab === chosen ? 0 : -1;
      at(tab.getAttribute("aria-controls") ?? "").hidden = tab !== chosen;
    }
  }

  for (const [index, tab] of tabs.entries()) {
    tab.addEventListener("click", () => select(tab));
    tab.addEventListener("keydown", (event) => {
      const next = { ArrowLeft: index - 1, ArrowRight: (index + 1) % tabs.length, Home: 0, End: -1 }[event.key];
      if (next === undefined || event.altKey || event.ctrlKey || event.metaKey) return;

      event.preventDefault();
      tabs.at(next)?.focus();
      tabs.at(next)?.click();
    });
  }
  select(tabs[0]);
}

/** @param {Element} element */
const isShown = (element) => element.getClientRects().length > 0;

/**
 * Moves the focus from a control that disappears to its section, or to the one that takes its place. A browser would
 * drop it, and a screen reader would start again at the top.
 */
export function keepFocus() {
  const sections = [...document.querySelectorAll("section")];

  /** @type {Element | undefined} */
  let focused;
  let place = 0;

  document.addEventListener("focusin", ({ target }) => {
    focused = /** @type {Element} */ (target);
    const section = focused.closest("section");
    if (section) place = sections.indexOf(section);
  });

  new MutationObserver(() => {
    if (focused === undefined || isShown(focused)) return;
    focused = undefined;

    const heir = sections.slice(place).find(isShown) ?? sections.findLast(isShown);
    heir?.setAttribute("tabindex", "-1");
    heir?.focus({ preventScroll: true });
  }).observe(document.body, { subtree: true, childList: true, attributeFilter: ["hidden", "data-checkout"] });
}
