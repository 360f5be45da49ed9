// The status page's picture of gross and net. It follows the newest height with payments, unless one is chosen.
import { at, make } from "./dom.js";

/** How many heights can be chosen. */
const offered = 4;

/** The screens that get the narrow drawing, as in style.css. */
const narrow = matchMedia("(max-width: 640px)");

/** @typedef {{ height: number, mint: string }} Subject */

/** The newest heights with payments, the newest first. @type {Subject[]} */
let newest = [];

/** The heights on offer. They stand still while one is chosen. @type {Subject[]} */
let subjects = [];

/** The height that the person has chosen. @type {number | undefined} */
let chosen;

/** The address of the picture that is shown or being loaded. */
let wanted = "";

/** Whether a picture is being loaded. The next one waits for it, so that a slow line still shows some. */
let loading = false;

/**
 * Replaces the picture once the next one has loaded, so that the page does not flicker.
 * @param {Subject} subject
 */
function drawPicture({ height, mint }) {
  const src = `api/rounds/${height}/netting.svg?mint=${encodeURIComponent(mint)}&narrow=${narrow.matches}`;
  if (src === wanted || loading) return;
  wanted = src;
  loading = true;

  const image = Object.assign(new Image(), { src, alt: `Height ${height}: what was owed, and what had to move` });
  image.onload = () => {
    loading = false;
    const link = at("netting-picture").firstElementChild ?? at("netting-picture").appendChild(make("a", ""));
    link.setAttribute("href", `round/${height}`);
    link.replaceChildren(image);
    at("netting").hidden = false;
    draw();
  };
  image.onerror = () => {
    loading = false;
    wanted = ""; // the next refresh tries again
  };
}

function draw() {
  if (subjects.length === 0) return;
  drawPicture(subjects.find(({ height }) => height === chosen) ?? subjects[0]);

  // The buttons stay, so that they keep the focus.
  const row = at("netting-heights");
  const heights = [undefined, ...subjects.map(({ height }) => height)];
  while (row.children.length > heights.length) row.lastElementChild?.remove();
  heights.forEach((height, place) => {
    const button = /** @type {HTMLElement} */ (row.children[place] ?? row.appendChild(make("button", "")));
    button.textContent = String(height ?? "Live");
    button.setAttribute("aria-pressed", String(height === chosen));
    button.onclick = () => {
      chosen = height;
      if (height === undefined) subjects = newest;
      draw();
    };
  });
}

/**
 * Shows the picture of the newest heights, each in the first mint that it moved.
 * @param {{ header: { height: number }, outcome: { gross?: Record<string, string> } }[]} rounds are the newest first.
 * @param {string[]} mints are the network's.
 */
export function showNetting(rounds, mints) {
  newest = rounds
    .flatMap(({ header, outcome }) => {
      const mint = mints.find((key) => Number(outcome.gross?.[key]) > 0);
      return mint === undefined ? [] : [{ height: Number(header.height), mint }];
    })
    .slice(0, offered);
  if (chosen === undefined) subjects = newest;
  draw();
}

narrow.addEventListener("change", draw);
