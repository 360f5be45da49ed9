// How a page follows the node's state, and shows whether it still does.
//
// A page is live while the last run of each of its tasks has succeeded. Otherwise the body has the class "stale", the
// pill #live reads "not live", and each element with the attribute data-live loses its text and its colour:
//
//   data-live="verdict"  says why the page is not live
//   data-live="detail"   says when it last was
//   data-live            says "unknown"
//
// A task must therefore draw these elements on every run, also if the node's answer has not changed.
import { plain } from "./dom.js";
import { poll } from "./poll.js";
import { dateOf } from "./time.js";

/** How long the node has to answer, in milliseconds. A frozen node keeps its connections open. */
export const answerTimeout = 8000;

/** How much older than its pause a task's result may be, in milliseconds, as in a tab that was hidden. */
const grace = 10_000;

/** The classes that give a verdict its colour. */
const moods = ["healthy", "degraded", "unhealthy", "settled", "waiting", "certifying", "applying", "dropped"];

/** An error whose message is a sentence that a page can show in the place of a verdict. */
export class NotLive extends Error {}

/** The tasks whose results are out of date, with the reasons. @type {Map<object, string>} */
const outdated = new Map();

/** The functions that run the page's tasks at once. @type {(() => void)[]} */
const wakers = [];

/** When the page was last known to be live. */
let liveAt = Date.now();

/**
 * @param {Element | null} element
 * @param {string} text
 */
function say(element, text) {
  if (element && element.textContent !== text) element.textContent = text;
}

function draw() {
  const [reason] = outdated.values();
  const pill = document.getElementById("live");
  document.body.classList.toggle("stale", reason !== undefined);
  pill?.setAttribute("class", reason === undefined ? "pill on" : "pill off");
  say(pill, reason === undefined ? "live" : "not live");
  if (reason === undefined) return;

  /** @type {Record<string, string>} */
  const texts = { verdict: plain(reason), detail: `This page shows the state of ${dateOf(liveAt / 1000)}.` };
  for (const element of document.querySelectorAll("[data-live]")) {
    say(element, texts[`${element.getAttribute("data-live")}`] ?? "unknown");
    element.closest(".banner, .state, .checks li")?.classList.remove(...moods);
  }
}

/**
 * Keeps a part of the page up to date while the tab is visible.
 * @param {() => Promise<number | undefined>} task reads a state and draws it. It returns the pause in milliseconds, or
 *   nothing to rest until woken. It throws if it cannot learn the state.
 * @returns {() => void} a function that runs the task as soon as possible.
 */
export function follow(task) {
  let validUntil = Infinity;

  /** @param {string} reason */
  function outdate(reason) {
    outdated.set(task, reason);
    draw();
  }

  async function run() {
    if (Date.now() > validUntil && !outdated.has(task)) outdate("Asking the node…");

    const pause = await task();
    validUntil = Date.now() + (pause ?? Infinity) + grace;

    // The other tasks draw again what was replaced while this one failed.
    const hasRecovered = outdated.delete(task);
    if (outdated.size === 0) liveAt = Date.now();
    draw();
    if (hasRecovered && outdated.size === 0) wakers.filter((other) => other !== wake).forEach((other) => other());
    return pause;
  }

  const wake = poll(run, (error) => outdate(error instanceof NotLive ? error.message : "The node does not answer"));
  wakers.push(wake);
  return wake;
}
