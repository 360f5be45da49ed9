// The status page's picture of what was owed and what moved. It follows the newest height with payments, unless one is
// chosen. A picture has one mint, so the figures of all the height's mints stand above it.
import { at, make, plain } from "./dom.js";
import { savedText, several } from "./figures.js";

/** How many heights can be chosen. */
const offered = 4;

/** The screens that get the narrow drawing, as in style.css. */
const narrow = matchMedia("(max-width: 640px)");

/**
 * @typedef {import("./figures.js").Netted} Netted
 * @typedef {{ height: number, payments: number, netted: Netted[] }} Subject
 */

/** The newest heights with payments, the newest first. @type {Subject[]} */
let newest = [];

/**
 * The heights on offer. They stand still while one is chosen, and under the pointer or the keyboard's focus.
 * @type {Subject[]}
 */
let subjects = [];

/** The network's mints by their keys. @type {Map<string, import("./figures.js").Mint>} */
let mints = new Map();

/** What the person has chosen. @type {{ height?: number | undefined, mint?: string }} */
const chosen = {};

/** The address of the picture that is shown or being loaded. */
let wanted = "";

/** Whether a picture is being loaded. The next one waits for it, so that a slow line still shows some. */
let loading = false;

/**
 * Draws a row of buttons. Those that are there stay, so that they keep the focus.
 * @param {string} id
 * @param {{ text: string, isPressed: boolean, choose: () => void }[]} choices
 */
function drawChoices(id, choices) {
  const row = at(id);
  while (row.children.length > choices.length) row.lastElementChild?.remove();
  choices.forEach(({ text, isPressed, choose }, place) => {
    const button = /** @type {HTMLElement} */ (row.children[place] ?? row.appendChild(make("button", "")));
    button.textContent = plain(text);
    button.setAttribute("aria-pressed", String(isPressed));
    button.onclick = () => {
      choose();
      draw();
    };
  });
}

/**
 * Draws the figures of a height.
 * @param {Subject} subject
 * @param {Netted} shown is the mint of the picture.
 */
function drawFigures({ height, payments, netted }, shown) {
  const summary = `Height ${height} has ${several(payments, "payment")} in ${several(netted.length, "token")}.`;
  at("netting-summary").textContent = summary;
  drawChoices("netting-mints", netted.map((one) => ({
    text: `saved ${savedText(one, mints.get(one.mint))}`,
    isPressed: one === shown,
    choose: () => { chosen.mint = one.mint; },
  })));
}

/**
 * Replaces the picture and its figures once the next picture has loaded, so that the page does not flicker. It shows
 * the chosen mint, or else the one of which the largest share was saved.
 * @param {Subject} subject
 */
function drawPicture(subject) {
  const { height, netted } = subject;
  const share = (/** @type {Netted} */ one) => Number(one.saved) / Number(one.owed);
  const shown = netted.find(({ mint }) => mint === chosen.mint) ?? netted.reduce((a, b) => (share(b) > share(a) ? b : a));

  const src = `api/rounds/${height}/netting.svg?mint=${encodeURIComponent(shown.mint)}&narrow=${narrow.matches}`;
  if (src === wanted || loading) return;
  wanted = src;
  loading = true;

  const alt = plain(`${mints.get(shown.mint)?.symbol ?? "One token"} in height ${height}: what was owed, and what moved`);
  const image = Object.assign(new Image(), { src, alt });
  image.onload = () => {
    loading = false;
    const link = at("netting-picture").firstElementChild ?? at("netting-picture").appendChild(make("a", ""));
    link.setAttribute("href", `round/${height}`);
    link.replaceChildren(image);
    drawFigures(subject, shown);
    at("netting").hidden = false;
    draw();
  };
  image.onerror = () => {
    loading = false;
    wanted = ""; // the next refresh tries again
  };
}

function draw() {
  const subject = subjects.find(({ height }) => height === chosen.height) ?? newest[0];
  if (subject === undefined) return;
  drawPicture(subject);

  drawChoices("netting-heights", [undefined, ...subjects.map(({ height }) => height)].map((height) => ({
    text: String(height ?? "Live"),
    isPressed: height === chosen.height,
    choose() {
      chosen.height = height;
      if (height === undefined) subjects = newest;
    },
  })));
}

/**
 * Shows the picture of the newest heights.
 * @param {{ header: { height: number }, outcome: { payments?: number, netted?: Netted[] } }[]} rounds are the newest first.
 * @param {typeof mints} known are the network's mints.
 */
export function showNetting(rounds, known) {
  mints = known;
  newest = rounds
    .flatMap(({ header, outcome: { payments = 0, netted } }) =>
      (netted?.length ? [{ height: Number(header.height), payments, netted }] : []))
    .slice(0, offered);
  const isInUse = at("netting-heights").matches(":hover, :has(:focus-visible)");
  if (chosen.height === undefined && !isInUse) subjects = newest;
  draw();
}

narrow.addEventListener("change", draw);
