// The reference of a form that pays or offers. It is made when the form is filled in, and the tab keeps it with the
// form's values through a reload. So all presses of an unchanged form are one payment.
import { field, valuesOf } from "./controls.js";
import { client, recordListeners, storageKey, store } from "./network.js";
import { PARADOX_ERROR__CLIENT__REFERENCE_CONFLICT, encodeHex, isParadoxError } from "./paradox.js";
import { isSigned } from "./storage.js";

/**
 * @typedef {object} Saved
 * @property {Record<string, string>} values are the form's, by the names of its fields.
 * @property {string} reference
 * @property {boolean} [wasSigned] is set once the outbox has had a signature under the reference.
 */

const hasNoRecord =
  "You have signed this before, and this browser has deleted its record. " +
  "Look under History whether it went through. To make another one, fill in the form again.";
const isOfOtherAccount =
  "Another account has signed this already, as its Activity shows. To make another one, fill in the form again.";

const newReference = () => `form ${encodeHex(crypto.getRandomValues(new Uint8Array(16)))}`;

/**
 * Reports whether a form has made a reference.
 * @param {string} reference
 */
export const isOfForm = (reference) => reference.startsWith("form ");

/** A Filling is what a form holds, and its reference. */
export class Filling {
  #form;
  #key;

  /** @type {Saved | null} */
  #saved;

  /** @param {HTMLFormElement} form */
  constructor(form) {
    this.#form = form;
    this.#key = storageKey(`form:${form.id}`);
    this.#saved = JSON.parse(sessionStorage.getItem(this.#key) ?? "null");

    form.addEventListener("input", () => this.update());
    recordListeners.add((record) => {
      if (record.reference === this.#saved?.reference && isSigned(record)) this.#save({ ...this.#saved, wasSigned: true });
    });
  }

  /** Puts back what the form held before a reload. Its menus must have their options. */
  restore() {
    if (this.#saved === null) return;

    for (const [name, value] of Object.entries(this.#saved.values)) field(this.#form, name).value = value;
    this.#form.dispatchEvent(new Event("input"));
  }

  /** Makes a new reference if the form has changed, and returns the form's reference. */
  update() {
    const isUnchanged = this.#saved !== null && JSON.stringify(this.#saved.values) === JSON.stringify(valuesOf(this.#form));
    return isUnchanged ? /** @type {Saved} */ (this.#saved).reference : this.rename();
  }

  /** Gives the form another reference, and returns it. */
  rename(reference = newReference()) {
    this.#save({ values: valuesOf(this.#form), reference });
    return reference;
  }

  /**
   * Runs a call of the client under a reference that `update` has returned.
   * @template T
   * @param {string} reference
   * @param {(terms: { reference: string, renew: "unpaid" }) => Promise<T>} call
   */
  async send(reference, call) {
    // Other tabs can fill the storage for so long that the record goes, and the client would then sign anew.
    const wasSigned = this.#saved?.reference === reference && this.#saved.wasSigned;
    if (wasSigned && (await store.get(reference)) === undefined) throw new Error(hasNoRecord);

    try {
      return await call({ reference, renew: "unpaid" });
    } catch (error) {
      // A draft that the wallet has not signed would hold its nonce, and bind the form to this account.
      const record = await store.get(reference);
      if (record && !isSigned(record)) await client.forget(reference);
      throw isParadoxError(error, PARADOX_ERROR__CLIENT__REFERENCE_CONFLICT) ? new Error(isOfOtherAccount) : error;
    }
  }

  /** @param {Saved} saved */
  #save(saved) {
    sessionStorage.setItem(this.#key, JSON.stringify(saved));
    this.#saved = saved;
  }
}
