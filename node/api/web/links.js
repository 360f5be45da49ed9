// The addresses in the page's links. The user or the path of a node's URL can be an access key, so a link that
// people pass on is made only from a URL that has neither.
import { make } from "./dom.js";

/** What the page says when a press has found no node. */
export const noAnswer = "The node did not answer. Check your connection, and try again.";

/** How long the node has to name its wallet page, in milliseconds. */
const answerTime = 10_000;

const named = document.querySelector("meta[name=nodes]")?.getAttribute("content")?.match(/\S+/g);

/** The folder of the page's address. */
export const directory = new URL(".", location.href);

/** The URLs of the page's nodes. */
export const nodes = (named ?? [directory.href]).map((node) => node.replace(/\/$/, ""));

/** The page's own address, without the link that it has opened. */
export const ownPage = location.origin + location.pathname;

/** Whether that address is known to have no access key. A copy of the page is not at a node's URL. */
export const isPublic = Boolean(named) || directory.pathname === "/";

/** The wallet page that requests, lots and bids lead to, or "" while none is known. */
export let publicPage = isPublic ? ownPage : "";

/** Returns `publicPage`, and throws if there is none. Under a path, that is the page which the operator has named. */
export async function readPublicPage() {
  if (publicPage) return publicPage;

  const status = await fetch("api/status", { signal: AbortSignal.timeout(answerTime) })
    .then((answer) => (answer.ok ? answer.json() : undefined))
    .catch(() => undefined);
  if (status === undefined) throw new Error(noAnswer);

  const [page] = /^https?:\/\/[^#\s]+/.exec(status.join?.wallet ?? "") ?? [];
  if (page === undefined) {
    throw new Error(
      "The path in this page's address could be an access key, so the page puts it into no link. " +
        "Use another wallet page, or ask the node's operator to name a public one with the setting join.wallet.",
    );
  }
  return (publicPage = page);
}

/** @param {string} node */
function isBare(node) {
  const { href, origin } = new URL(node, directory);
  return href === `${origin}/`;
}

/** Where the links to a node's pages begin. A node that serves this page under a path gets relative ones. */
const linkedNode = nodes.find(isBare) ?? (named ? undefined : ".");

/**
 * Makes an anchor lead to a page of a node. It stays plain text in a copy whose nodes all have a user or a path.
 * @param {HTMLElement} anchor
 * @param {string} path
 */
export function leadToNode(anchor, path) {
  if (linkedNode === undefined) anchor.removeAttribute("href");
  else anchor.setAttribute("href", `${linkedNode}/${path}`);
  return anchor;
}

/**
 * Returns a link to a page of a node.
 * @param {string} text
 * @param {string} path
 */
export const nodeLink = (text, path, className = "") => leadToNode(make("a", className, text), path);
