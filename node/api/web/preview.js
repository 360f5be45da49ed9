// The item that a form sells: its picture, its origin, its terms, and the lowest price of its kind.
import { readKind } from "./browse.js";
import { onCards } from "./cards.js";
import { showRows } from "./controls.js";
import { make } from "./dom.js";
import { drawArt, drawConditions, drawName, drawOrigin } from "./labels.js";
import { poll } from "./poll.js";

/** The pause between two polls of the lowest price, in milliseconds. */
const pause = 10_000;

/**
 * Shows an item above a form's price. It follows the form's events "input" and "reset".
 * @param {HTMLFormElement} form
 * @param {() => string} chosen returns the item, or "".
 */
export function addPreview(form, chosen) {
  const list = make("ul", "list preview");
  [...form.children].find((part) => part.querySelector("input"))?.before(list);
  let shown = { item: "", supply: "" };

  function draw() {
    const { item, supply } = shown;
    if (item === "") return showRows(list, []);

    const market = make("span", "soft", supply && `In the market: ${supply}`);
    const text = make("div", "", drawName(item), drawOrigin(item), market, ...drawConditions(item));
    return showRows(list, [make("li", "", drawArt(item), text)]);
  }

  const readSupply = poll(async () => {
    const asked = shown;
    if (asked.item === "") return undefined;

    asked.supply = (await readKind(asked.item))?.supply ?? "";
    draw();
    return pause;
  });

  /** @param {string} item */
  function show(item) {
    if (item === shown.item) return;
    shown = { item, supply: "" };
    draw();
    readSupply();
  }

  form.addEventListener("input", () => show(chosen()));
  form.addEventListener("reset", () => show(""));
  onCards(draw);
}
