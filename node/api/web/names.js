// The names of items. Anyone can give any name to a token, so pages show its mint beside the name.
import { short } from "./controls.js";
import { money } from "./network.js";

/** The names from the tokens' metadata, by item; empty where a token has none. @type {Map<string, string>} */
export const tokenNames = new Map();

/**
 * Returns the mint of an item that has a token on chain. All of those have an issuer that cannot sign.
 * @param {string} item
 */
export const tokenOf = (item) => /^1{32}\/(.*)/.exec(item)?.[1];

/** @param {string} item */
export function itemName(item) {
  const token = tokenOf(item);
  return tokenNames.get(item) || (token ? short(token) : (item.split("/")[1] ?? item));
}

/**
 * Returns the short mint of a token that has a name of its own, with a comma; otherwise nothing.
 * @param {string} item
 */
export const mintBesideName = (item) => (tokenNames.get(item) ? `${short(tokenOf(item) ?? item)}, ` : "");

/**
 * Returns what tells an item from others of its name.
 * @param {string} item
 * @param {string} [ofToken] is said of an item that has a token on chain.
 */
export const originOf = (item, ofToken = "its token is in the vault") =>
  tokenOf(item) ? `${mintBesideName(item)}${ofToken}` : `issued by ${short(item.split("/")[0])}`;

/**
 * Returns what an ask sells: an item by its name, or an amount of tokens.
 * @param {import("./paradox.js").AskIntent} ask
 */
export const goodsName = ({ item, quantity }) => (quantity === undefined ? itemName(item) : money(quantity, item));

/**
 * Reports whether a wallet has issued an item.
 * @param {string} wallet
 * @param {string} item
 */
export const isIssuer = (wallet, item) => item.startsWith(`${wallet}/`);
