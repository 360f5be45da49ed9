// Notices that the network has amended its rules while the page is open. The page goes on with the file that it has loaded,
// so no fee changes between a quote and its signature. A reload gets the new one, and continues what was signed.
import { at } from "./dom.js";
import { client, readNetworkFile } from "./network.js";
import { poll } from "./poll.js";

/** The pause between two polls, in milliseconds. A raised fee has a notice of hours or days. */
const pause = 60_000;

/** @param {number} bps */
const percent = (bps) => `${bps / 100} %`;

/** Returns what has changed since the page was loaded, or "". It also shows that above the page. */
export async function checkRules() {
  const [loaded, served] = [client.file, await readNetworkFile()];
  const added = served.mints.slice(loaded.mints.length).map(({ symbol }) => symbol);
  const changes = [
    served.feeBps !== loaded.feeBps && `The network has changed its fee from ${percent(loaded.feeBps)} to ${percent(served.feeBps)}.`,
    added.length > 0 && `The network has added ${added.join(" and ")}.`,
  ];

  const text = changes.filter(Boolean).join(" ");
  if (at("amended-text").textContent !== text) at("amended-text").textContent = text;
  at("amended").hidden = text === "";
  return text;
}

/** Watches the network file. */
export function startAmended() {
  at("amended-reload").onclick = () => location.reload();
  const look = poll(() => checkRules().then(() => pause, () => pause)); // Other parts report a node that does not answer.
  setTimeout(look, pause);
}
