// Reads what a person has typed. A mistake is reported at its field, before anything is signed.
import { button, field } from "./controls.js";
import { make } from "./dom.js";
import { parseAmount, parseKey } from "./paradox.js";

/** The longest note of an intent, in characters. */
const longestNote = 64;

/** A FieldError is a mistake in one field of a form. */
export class FieldError extends Error {
  /**
   * @param {HTMLInputElement} input
   * @param {string} message
   * @param {string} [suggestion] is a valid value.
   */
  constructor(input, message, suggestion) {
    super(message);
    this.input = input;
    this.suggestion = suggestion;
  }

  /** Shows the message below the field until its form changes. */
  show() {
    const { input, suggestion } = this;
    const message = make("p", "mistake", this.message);
    message.id = "mistake";
    message.role = "alert";
    if (suggestion) {
      message.append(
        button(`Use “${suggestion}”`, () => {
          input.value = suggestion;
          input.dispatchEvent(new Event("input", { bubbles: true }));
        }),
      );
    }

    clearMistake();
    (input.closest(".pair") ?? input.closest("label"))?.after(message);
    input.setAttribute("aria-invalid", "true");
    input.setAttribute("aria-describedby", message.id);
    input.form?.addEventListener("input", clearMistake, { once: true });
    input.focus();
    message.scrollIntoView({ block: "nearest" });
  }
}

/** Removes the message of a FieldError. */
export function clearMistake() {
  document.getElementById("mistake")?.remove();
  for (const input of document.querySelectorAll("[aria-invalid]")) {
    input.removeAttribute("aria-invalid");
    input.removeAttribute("aria-describedby");
  }
}

/**
 * Returns an amount in base units. It accepts a decimal comma, which is all that many phones offer,
 * unless the comma could also separate thousands.
 * @param {HTMLFormElement} form
 * @param {import("./paradox.js").Mint} mint
 */
export function readAmount(form, mint, name = "amount") {
  const input = field(form, name);
  const text = input.value.trim();
  /** @param {string} message */
  const mistake = (message) => new FieldError(input, message);

  if (text === "") throw mistake("Enter an amount.");
  if (/^[1-9]\d{0,2},\d{3}$/.test(text)) {
    const decimal = text.replace(",", ".").replace(/\.?0*$/, "");
    throw mistake(`“${text}” can mean two amounts. Write ${text.replace(",", "")} or ${decimal}.`);
  }
  const [matched, whole, fraction = ""] = /^(?=.*\d)(\d*)(?:[.,](\d*))?$/.exec(text) ?? [];
  if (matched === undefined) {
    throw mistake("Write the amount in digits, such as 1250 or 12.50, without signs or separators between thousands.");
  }

  const digits = fraction.replace(/0+$/, "");
  if (digits.length > mint.decimals) {
    throw mistake(
      mint.decimals === 0
        ? `${mint.symbol} comes in whole numbers only.`
        : `${mint.symbol} has at most ${mint.decimals} decimal places.`,
    );
  }
  const amount = BigInt(`0${whole}${digits.padEnd(mint.decimals, "0")}`);
  if (amount === 0n) throw mistake("Enter an amount above zero.");
  try {
    return parseAmount(amount, mint);
  } catch {
    throw mistake("This amount is too large.");
  }
}

/**
 * Returns a Solana address other than the person's own.
 * @param {HTMLFormElement} form
 * @param {string} name
 * @param {string} [own]
 */
export function readAddress(form, name, own) {
  const input = field(form, name);
  const text = input.value.trim();
  if (text === "") throw new FieldError(input, "Enter an address.");
  if (text === own) throw new FieldError(input, "This is your own address. Enter another one.");
  try {
    return parseKey(text);
  } catch {
    throw new FieldError(input, "This is not a valid Solana address. Check that you copied all of it.");
  }
}

/**
 * Returns the Solana addresses of a list, each once.
 * @param {HTMLFormElement} form
 * @param {string} name
 */
export function readAddresses(form, name) {
  const input = field(form, name);
  return [...new Set(input.value.match(/[^\s,;]+/g))].map((text, index) => {
    try {
      return parseKey(text);
    } catch {
      throw new FieldError(input, `Address ${index + 1} is not a valid Solana address. Check that you copied all of it.`);
    }
  });
}

/**
 * Returns the note of a payment, or undefined if there is none. An intent holds printable ASCII only.
 * The note is never changed without asking, because the payee may look for exactly that text.
 * @param {HTMLFormElement} form
 */
export function readNote(form, noun = "note") {
  const input = field(form, "memo");
  const text = input.value.trim().normalize();
  const [foreign] = /[^ -~]/u.exec(text) ?? [];
  if (foreign !== undefined) {
    const message = `A ${noun} cannot contain ${nameOf(foreign)}. Use English letters, digits and plain punctuation.`;
    throw new FieldError(input, message, toAscii(text));
  }
  if (text.length > longestNote) {
    throw new FieldError(input, `A ${noun} can have ${longestNote} characters, and this one has ${text.length}.`);
  }
  return text || undefined;
}

/** @param {string} character */
function nameOf(character) {
  if (/[‘’]/.test(character)) return "a curly apostrophe";
  if (/[“”„]/.test(character)) return "curly quotation marks";
  return /[\p{C}\p{Z}\p{M}]/u.test(character) ? "invisible characters or special spaces" : `“${character}”`;
}

/**
 * Returns the closest ASCII spelling of a text, or undefined if there is none.
 * @param {string} text
 */
function toAscii(text) {
  const spelled = text
    .normalize("NFKD")
    .replace(/[\p{M}\p{Cf}]/gu, "")
    .replace(/\s/g, " ")
    .replace(/[‘’]/g, "'")
    .replace(/[“”„]/g, '"')
    .replace(/\p{Pd}/gu, "-")
    .replace(/ß/g, "ss")
    .replace(/€/g, "EUR")
    .trim();
  return /^[ -~]+$/.test(spelled) ? spelled : undefined;
}
