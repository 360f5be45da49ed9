// A practice wallet and test money. They exist only where the node has a faucet and the network file, which
// the page trusts over the node, does not name Solana's mainnet.
import { connected, onAccount, onState, setAccount, state } from "./account.js";
import { requestedMint } from "./checkout.js";
import { choose, chosen } from "./connect.js";
import { button } from "./controls.js";
import { at, make } from "./dom.js";
import { units } from "./figures.js";
import { ownPage } from "./links.js";
import { client, node, storageKey } from "./network.js";
import { attempt, report } from "./notice.js";
import { createKeypairSigner, decodeHex, encodeHex, formatRequestLink } from "./paradox.js";
import { newReference } from "./request.js";
import { newShop, sale } from "./shop.js";
import { subscribedMint } from "./subscribe.js";
import { refreshVault } from "./vault.js";

/** The genesis hash of Solana's mainnet. */
const mainnet = "5eykt4UsFv8P8NJdTREpY1vzqKqZKvdpKuc147dw2N9d";
/** How long the page waits for a gift, in milliseconds. The node gives up sooner. */
const giftTime = 60_000;

const name = "Practice wallet";

/**
 * Returns random text that the browser keeps under a key, drawn on first use.
 * @param {string} key
 */
function kept(key) {
  const text = localStorage.getItem(key) ?? encodeHex(crypto.getRandomValues(new Uint8Array(32)));
  localStorage.setItem(key, text);
  return text;
}

function usePracticeWallet() {
  choose(name);
  setAccount(createKeypairSigner(decodeHex(kept(storageKey("practice")), 32)), { asks: false });
}

/**
 * Asks the faucet for its gift.
 * @param {{ wallet: string, request: string, deposit?: string }} wish
 * @returns {Promise<{ tokens: Record<string, string>, deposited?: string }>}
 */
async function askFaucet(wish) {
  const init = {
    method: "POST",
    headers: { "content-type": "application/json" },
    signal: AbortSignal.timeout(giftTime),
  };
  const answer = await fetch(`${node}/api/faucet`, { ...init, body: JSON.stringify(wish) }).catch(() => undefined);
  const gift = await answer?.json().catch(() => undefined);
  if (!answer?.ok || !gift) throw new Error(`No test money: ${gift?.detail ?? "the node did not answer. Try again"}`);
  return { tokens: gift.tokens ?? {}, deposited: gift.deposited };
}

/**
 * Returns the mint that the open checkout or subscription asks for, or else the first.
 * @template {{ mint: string }} T
 * @param {readonly T[]} mints
 * @returns {T | undefined}
 */
const preferred = (mints) => mints.find(({ mint }) => mint === (requestedMint() ?? subscribedMint())) ?? mints[0];

/**
 * Gets a gift, with one of its tokens in the balance. A press after an interruption continues with the same gift.
 * @param {Record<string, string>} offered
 */
async function getTestMoney(offered) {
  const { address } = connected();
  const key = `${storageKey("gift")}:${address}`;
  const deposit = preferred(client.network.mints.filter(({ symbol }) => symbol in offered))?.symbol;
  report("Asking for test money…");
  const { tokens, deposited } = await askFaucet({ wallet: address, request: kept(key), deposit });
  localStorage.removeItem(key);
  refreshVault();

  // The faucet may have completed a gift that a command had begun without a deposit.
  if (!deposited) throw new Error("The faucet has deposited nothing. If your wallet has test tokens, use Deposit.");
  report(`You got ${tokens[deposited].replace(/^\d+/, (whole) => units(whole))} ${deposited} of test money. It appears in your balance in a moment.`);
}

/** @returns {Promise<{ tokens: Record<string, string> } | { why: string }>} the faucet's gifts, or why there are none. */
async function readOffer() {
  const answer = await fetch(`${node}/api/faucet`, { signal: AbortSignal.timeout(giftTime) }).catch(() => undefined);
  if (answer?.status === 404) return { why: "this node has no faucet. Its operator can set one with api.faucet" };

  const offer = await answer?.json().catch(() => undefined);
  if (!answer?.ok || !offer) return { why: "this node's faucet does not answer. Reload the page to try again" };
  if (offer.network_hash !== client.network.hash) return { why: "this node's api.faucet belongs to another network" };
  return { tokens: offer.tokens ?? {} };
}

/**
 * Returns the link of a checkout, so that a person alone has someone to pay.
 * @param {Record<string, string>} tokens are the faucet's gifts, by symbol.
 * @param {{ to: string, amount: string, message?: string }} terms are by default a payment to the fee account.
 */
function sampleLink(tokens, terms = { to: client.file.feeOwner, amount: "5" }) {
  const { mints } = client.network;
  const { mint } = state?.entries[0] ?? mints.find(({ symbol }) => symbol in tokens) ?? mints[0];
  const request = { ...terms, mint, reference: newReference(), label: "A sample shop" };
  return formatRequestLink(client.network, ownPage, request);
}

/** Adds the practice wallet and the test money to the page, if this is a test network. */
export async function startPractice() {
  if (client.file.cluster === mainnet) return;
  const offer = await readOffer();
  if ("why" in offer) {
    at("no-faucet").textContent = `There is no practice wallet or test money here, because ${offer.why}.`;
    at("no-faucet").hidden = false;
    return;
  }

  // The status page links here to offer a payment.
  const { tokens } = offer;
  if (location.search === "?try") return location.replace(sampleLink(tokens, { ...sale, to: newShop() }));

  const practice = button(name, (pressed) => attempt(pressed, async () => usePracticeWallet()));
  practice.append(
    make(
      "span",
      "",
      "Needs no extension. Its key stays in this browser, so never send real money to it. " +
        "The practice wallet of another site, such as a game, is a different wallet.",
    ),
  );
  at("wallets").append(practice);
  if (isSecureContext) at("no-wallet").hidden = true; // otherwise it says why the person's own wallet is missing

  const gift = button("Get test money", (pressed) => attempt(pressed, () => getTestMoney(tokens)));
  const sample = button("Try a checkout", () => location.assign(sampleLink(tokens)));
  sample.className = "second outside-checkout";
  const panel = make(
    "div",
    "practice",
    make("p", "soft", "This is a test network. Its money has no value."),
    make("div", "pair", gift, sample),
  );
  at("funds-more").after(panel);

  const draw = () => {
    sample.hidden = !state?.entries.length;
  };
  onAccount(draw);
  onState(draw);
  draw();
  if (chosen() === name) usePracticeWallet();
}
