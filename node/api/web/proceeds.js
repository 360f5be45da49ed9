// Shows in a form who will get what of a sale, while its price is typed.
import { signer } from "./account.js";
import { showRows } from "./controls.js";
import { make } from "./dom.js";
import { lastOwner } from "./history.js";
import { client } from "./network.js";
import { drawParts, partsOfSale } from "./payees.js";

/** @import { Sale } from "./payees.js" */

/** @typedef {Omit<Sale, "seller"> & { seller?: string }} Draft has no seller if that is whoever owns the item. */

/** How long the node's answer about a royalty is used, in milliseconds. It changes if the issuer closes its entry. */
const answerLife = 30_000;

const notKnown = "The node has not said whether this item has a royalty, which would come out of the price.";

/**
 * Makes a form show the parts of its price in its element of the class "proceeds".
 * @param {HTMLFormElement} form
 * @param {() => Draft} read throws while the form is incomplete.
 */
export function watchProceeds(form, read) {
  const place = /** @type {HTMLElement} */ (form.querySelector(".proceeds"));
  let version = 0;

  /** @type {{ key: string, until: number, answer: ReturnType<typeof askNode> } | undefined} */
  let last;

  /** @param {Draft} draft */
  async function askNode({ seller: known, item, mint, royalty }) {
    const seller = known ?? (await lastOwner(item)) ?? "";
    return { seller, royalty: royalty ?? (await client.royaltyDue({ seller, item, mint })) };
  }

  async function rows() {
    const draft = read();
    const key = `${draft.seller} ${draft.item} ${draft.mint} ${draft.royalty}`;
    if (last?.key !== key) showRows(place, []);
    if (last?.key !== key || Date.now() > last.until) {
      last = { key, until: Date.now() + answerLife, answer: askNode(draft) };
    }

    const asked = last;
    const terms = await asked.answer.catch(() => undefined);
    if (terms === undefined) {
      asked.until = 0;
      return [make("p", "soft", notKnown)];
    }

    // A buyer needs no list that has only the seller.
    const parts = partsOfSale({ ...draft, ...terms });
    return parts.length > 1 || terms.seller === signer?.address ? [drawParts(parts)] : [];
  }

  async function update() {
    const mine = ++version;
    const drawn = await rows().catch(() => []); // The person may still be typing.
    if (mine === version) showRows(place, drawn);
  }

  form.addEventListener("input", update);
  form.addEventListener("reset", () => setTimeout(update)); // The fields are emptied after the event.
}
