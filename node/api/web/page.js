// Follows a page that the node renders: it fetches the page again, and patches the main part. So the templates are the
// only code that draws a state. The page rests once its main part has lost the attribute data-follow.
import "./address.js";
import { NotLive, answerTimeout, follow } from "./live.js";
import { patch } from "./patch.js";

/** The pause between two fetches, in milliseconds. */
const pause = 3000;

const main = /** @type {HTMLElement} */ (document.querySelector("main"));

/** Fetches the page. It can have an error's status: Health has 503 on an unhealthy node, and an unknown intent 404. */
async function fetchPage() {
  const signal = AbortSignal.timeout(answerTimeout);
  const answer = await fetch(location.href, { headers: { accept: "text/html" }, cache: "no-store", signal });
  const page = new DOMParser().parseFromString(await answer.text(), "text/html");
  if (page.querySelector(answer.ok ? ".menu + main" : "main[data-follow]")) return page;

  const problem = page.getElementById("problem")?.textContent;
  if (problem) throw new NotLive(problem);
  throw answer.status === 429 ? new NotLive("The node is too busy to answer") : new Error(`status ${answer.status}`);
}

/** Fetches the page as soon as possible. */
export const refreshPage = follow(async () => {
  if (!main.hasAttribute("data-follow")) return undefined;

  const page = await fetchPage();
  for (const part of page.querySelectorAll("noscript")) part.remove(); // The parser takes their content for markup.
  document.title = page.title;
  for (const part of ["h1", "main"]) {
    patch(/** @type {Element} */ (document.querySelector(part)), /** @type {Element} */ (page.querySelector(part)));
  }

  if (main.hasAttribute("data-follow")) return pause;
  document.getElementById("live")?.remove(); // What the page now shows is final.
  return undefined;
});

refreshPage();
