// The network of the wallet page: its file, its client, and what this browser stores about it.
import { at, make, plain } from "./dom.js";
import { units } from "./figures.js";
import { directory, nodes } from "./links.js";
import { warn } from "./notice.js";
import {
  createParadoxClient,
  mintOf,
  networkHash,
  parseNetworkFile,
} from "./paradox.js";
import { openStore } from "./storage.js";
import { dateOf } from "./time.js";

/** The node that the page asks where the client has no call. */
export const node = nodes[0];

/** The client of the nodes. It is set by openNetwork. @type {import("./paradox.js").ParadoxClient} */
export let client;

/** The outbox of the client. It is set by openNetwork. @type {import("./paradox.js").OutboxStore} */
export let store;

/** Each is called with a record of the outbox before it is stored, and so before its intent can go out. */
export const recordListeners = /** @type {Set<(record: import("./paradox.js").OutboxRecord) => void>} */ (new Set());

/** Returns the network file that the page's address serves now. */
export async function readNetworkFile() {
  const answer = await fetch("network.json", { cache: "no-store" }).catch(() => undefined);
  if (!answer?.ok)
    throw new Error("This node did not send its network file. Reload the page later, or use another node.");
  return parseNetworkFile(await answer.text());
}

/** Reads the network file and makes the client. */
export async function openNetwork() {
  const file = await readNetworkFile();
  const hash = networkHash(file);
  pin(hash);

  const opened = await openStore(localStorage, hash);
  store = {
    ...opened,
    set: async (record) => {
      for (const listener of recordListeners) listener(record);
      await opened.set(record);
    },
  };
  client = createParadoxClient({ nodes, network: file, store, onNotice });

  at("network").textContent = plain(file.name);
  at("hash").textContent = hash;
  for (const select of document.querySelectorAll("select[name=mint]")) {
    select.append(...file.mints.map((mint) => make("option", "", mint.symbol)));
  }
}

/**
 * Shows the notices of the client that no other part of the page reports.
 * @param {import("./paradox.js").Notice} notice
 */
function onNotice({ error, displaced }) {
  if (displaced && !displaced.successor) {
    at("ended-offers").append(make("p", "empty", `To let this wallet go on paying, ${error.message}.`));
  }
  if (error.message.startsWith("old asks"))
    warn("If you have offered this item before, that offer may still sell it. It could not be cancelled.");
}

/**
 * Refuses a network other than the one that this address served before.
 * @param {string} hash
 */
function pin(hash) {
  const name = directory.pathname === "/" ? "paradox:network" : `paradox:network:${directory.pathname}`;
  const seen = localStorage.getItem(name) ?? hash;
  if (seen !== hash) {
    throw new Error(
      `This address served the network ${seen} before, and now serves ${hash}. Do not sign anything; ` +
        "ask the operator. To accept the new network, clear this site's data.",
    );
  }
  localStorage.setItem(name, hash);
}

/** Shows the network that the committee has announced as this one's successor. It moves nothing. */
export async function showSuccessor() {
  const { successor } = await (await fetch(`${node}/api/network`)).json();
  if (!successor) return;

  const since = dateOf(successor.since);
  at("successor-name").textContent = `This node names a successor: ${plain(successor.name)}`;
  at("successor-text").textContent =
    `Move there from ${since} on: the command paradox wallet move takes everything ` +
    "in one step. Or withdraw here, and deposit at a node of the other network. " +
    `Compare its hash with one from another source: ${plain(successor.hash)}`;
  at("successor").hidden = false;
}

/**
 * Returns the name under which the browser stores something of this network.
 * @param {string} what
 */
export const storageKey = (what) => `paradox:${what}:${client.network.hash}`;

/**
 * The mints that the network file lacks, and in which an account has had an entry, by their addresses.
 * @type {Map<string, import("./paradox.js").Mint>}
 */
export const unlistedMints = new Map();

/** @param {string} name is the symbol or the key of a mint. */
export const mintNamed = (name) => unlistedMints.get(name) ?? mintOf(client.network, name);

/**
 * Formats base units, such as "1.5 TUSD".
 * @param {bigint} amount
 * @param {string} name
 */
export function money(amount, name) {
  const mint = mintNamed(name);
  return `${units(amount, mint.decimals)} ${mint.symbol}`;
}

/** @param {bigint} lamports */
export const sol = (lamports) => `${units(lamports, 9)} SOL`;
