// Formats the node's figures as its templates do. The node computes them, and no script does.

/**
 * @typedef {{ mint: string, owed: string, saved: string, percent: string }} Netted
 * @typedef {{ symbol: string, decimals: number }} Mint
 */

/**
 * Returns base units as a decimal number of whole units, with commas between thousands.
 * @param {bigint | string | number} baseUnits
 */
export function units(baseUnits, decimals = 0) {
  const [, sign = "", all = "0"] = /^(-?)(\d+)$/.exec(`${baseUnits}`) ?? [];
  const digits = all.padStart(decimals + 1, "0");
  const whole = digits.slice(0, digits.length - decimals).replace(/\B(?=(\d{3})+$)/g, ",");
  const part = digits.slice(digits.length - decimals).replace(/0+$/, "");
  return sign + (part ? `${whole}.${part}` : whole);
}

/**
 * Returns a number with its noun, in the plural unless it is 1.
 * @param {number} count
 * @param {string} noun
 */
export const several = (count, noun) => `${units(count)} ${noun}${count === 1 ? "" : "s"}`;

/**
 * Returns what a height saved in a mint, such as "180 of 190 GEM (94.7 %)".
 * @param {Netted} netted
 * @param {Mint | undefined} mint is undefined until the page has read an amendment that adds it.
 */
export function savedText({ saved, owed, percent }, mint) {
  const unit = mint?.symbol ?? "base units";
  return `${units(saved, mint?.decimals)} of ${units(owed, mint?.decimals)} ${unit} (${percent} %)`;
}
