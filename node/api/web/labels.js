// The parts of an item's label: its picture, its names, its origin and its terms. labels.html has the same.
import { entryOf, watchCard } from "./cards.js";
import { drawCells } from "./controls.js";
import { make } from "./dom.js";
import { nodeLink } from "./links.js";
import { isIssuer, itemName, mintBesideName, originOf, tokenOf } from "./names.js";
import { dayOf } from "./time.js";

/**
 * Draws a mark of an item's full name. A picture that a stranger chose could imitate another item.
 * @param {string} item
 */
function drawMark(item) {
  let bits = 7;
  for (const c of item) bits = (Math.imul(bits, 31) + c.charCodeAt(0)) >>> 0;
  const half = Array.from({ length: 5 }, (_, y) => [0, 1, 2].map((x) => (bits >>> (y * 3 + x)) & 1));

  const svg = document.createElementNS("http://www.w3.org/2000/svg", "svg");
  drawCells(
    svg,
    half.map(([a, b, c]) => [a, b, c, b, a]),
  );
  svg.setAttribute("fill", `hsl(${bits % 360} 60% 50%)`);
  svg.setAttribute("aria-hidden", "true");
  return svg;
}

/** The longest side of a picture that counts as pixel art, as in the node's own pages. */
const maxSpriteSide = 128;

/** @param {string} cid */
function drawPicture(cid) {
  const image = new Image();
  image.onload = () => {
    image.classList.toggle("sprite", Math.max(image.naturalWidth, image.naturalHeight) <= maxSpriteSide);
  };
  return Object.assign(image, { alt: "", loading: "lazy", src: `api/catalogues/files/${encodeURIComponent(cid)}` });
}

/**
 * Draws an item's picture or mark. Its card is kept up to date while that is in the page.
 * @param {string} item
 */
export function drawArt(item) {
  const picture = entryOf(item).card?.picture;
  const box = make("span", "art", picture ? drawPicture(picture) : drawMark(item));
  watchCard(item, box);
  return box;
}

/**
 * Draws the name on an item's card, followed by the item's own, which is what a buyer signs for.
 * @param {string} item
 * @param {string} [before] begins the line.
 */
export function drawName(item, before = "") {
  const { card } = entryOf(item);
  const own = make("bdi", card && "own-name mono", itemName(item));
  const anchor = nodeLink("", `item/${item}`);
  anchor.append(card ? make("bdi", "", card.name) : own);
  return make("b", "name", before, anchor, ...(card ? [" ", own] : []));
}

/**
 * Draws the line that says who stands behind an item. A card's text never enters it.
 * @param {string} item
 * @param {{ after?: string, ofToken?: string, seller?: string }} [words] `after` stands below it, `ofToken` is that of
 * originOf, and `seller` tells a resale from the studio's own sale.
 */
export function drawOrigin(item, { after, ofToken, seller } = {}) {
  const { card, isUnlisted } = entryOf(item);
  const line = make("span", "origin");
  if (card?.domain) {
    line.append(tokenOf(item) ? `${mintBesideName(item)}picture from ` : "", make("span", "domain", card.domain));
  } else {
    line.append(originOf(item, ofToken), ...(isUnlisted ? [", ", make("span", "unlisted", "not listed here")] : []));
  }

  if (seller && card && !tokenOf(item)) {
    line.append(card.domain ? " " : ", ", make("b", "sale", isIssuer(seller, item) ? "from the studio" : "resale"));
  }
  if (after) line.append(" ", make("span", "line", after));
  return line;
}

/** @param {string} part @param {number} seconds */
function drawChange(part, seconds) {
  return make("p", "changed", `The issuer changed this item's ${part} on ${dayOf(seconds)}.`);
}

/**
 * Draws what a buyer must see: the card's terms, and a recent change of the card.
 * @param {string} item
 */
export function drawConditions(item) {
  const { card, terms_changed: terms, appearance_changed: appearance, similar_key: key } = entryOf(item);
  const lines = card?.terms ? [make("p", "terms", "Terms: ", make("bdi", "", card.terms))] : [];
  if (key) lines.push(make("p", "memo", `The card ${key} does not describe this item, because names are case-sensitive.`));
  if (terms) lines.push(drawChange("terms", terms));
  if (appearance) lines.push(drawChange("picture or description", appearance));
  return lines;
}

/**
 * Returns an item's line in a menu. The card's name comes last, so that it cannot pass for the origin.
 * @param {string} item
 */
export function menuText(item) {
  const { card, isUnlisted } = entryOf(item);
  const origin = card?.domain && !tokenOf(item) ? card.domain : originOf(item);
  return `${itemName(item)} (${isUnlisted ? "not listed here, " : ""}${origin})${card ? `: ${card.name}` : ""}`;
}
