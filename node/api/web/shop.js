// The sample shop of a test network. It pays part of a payment back, so that a person alone sees netting.
//
// Each visit has a new shop without money, whose key is in this browser. Its payment is sent first and waits for
// funds, so the visitor's payment takes both into one height, with or without a window.
import { showFee, signTransaction } from "./account.js";
import { client, node, storageKey } from "./network.js";
import { anySignal, createKeypairSigner, createParadoxClient, createWebStore, decodeHex, encodeHex } from "./paradox.js";

/** How often and how long the page waits until the node has seen the shop's entry, in milliseconds. */
const [entryPause, entryTime] = [300, 60_000];

/** What the shop asks for, and what its checkout says. */
export const sale = { amount: "5", message: "A test. The shop pays 3 of the 5 back, so only 2 have to move." };

/** @param {string} seed */
const signerOf = (seed) => createKeypairSigner(decodeHex(seed, 32));

/** Opens a new shop for this tab, and returns its address. */
export function newShop() {
  const seed = encodeHex(crypto.getRandomValues(new Uint8Array(32)));
  sessionStorage.setItem(storageKey("shop"), seed);
  return signerOf(seed).address;
}

/**
 * Returns this tab's shop if it has an address.
 * @param {string} address
 */
export function shopAt(address) {
  const seed = sessionStorage.getItem(storageKey("shop"));
  return seed !== null && signerOf(seed).address === address ? signerOf(seed) : undefined;
}

/**
 * Has the shop send its part of a payment that is about to be made. It does nothing for any other payee, and
 * nothing twice. It returns the sentence about what the visitor has sent for the shop, or "".
 * @param {import("./pay.js").Payment} payment
 */
export async function preparePayback({ signer, to, mint, amount }) {
  const shop = shopAt(to);
  if (shop === undefined) return "";

  let sent = "";
  await signTransaction("Opening the sample shop takes a few seconds.", async ({ signal: stopped }) => {
    if (!(await client.hasEntry(to, mint))) {
      await client.openEntry({ signer, mint, owner: to, onDraft: showFee }, { signal: stopped });
      sent = "You have opened the sample shop's account.";
    }

    const signal = anySignal(stopped, AbortSignal.timeout(entryTime));
    let state = await client.wallet(to, { signal });
    while (!state.entries.some((entry) => entry.mint === mint)) {
      await new Promise((resume) => setTimeout(resume, entryPause));
      state = await client.wallet(to, { signal });
    }
    if (state.pending.length > 0) return;

    // A client of its own keeps the shop's payment out of the visitor's activity.
    const till = createParadoxClient({ nodes: [node], network: client.file, store: createWebStore(sessionStorage) });
    const payback = { signer: shop, to: signer.address, mint, amount: (amount * 3n) / 5n };
    await till.pay({ ...payback, reference: `payback ${to} ${signer.address}`, renew: "unpaid" }, { signal });
  });
  return sent;
}
