// Parses the stock file, which has a line "name,count,price,royalty" for each kind that the studio
// sells. The royalty is optional.
import { parseAmount, parseRoyalty } from '@phantom-paradox/core';

import { keyOf } from './page/kinds.js';

/**
 * @typedef {object} Line
 * @property {string} name one item, or with a final hyphen a numbered series
 * @property {number} count how many there are in all, including the sold ones
 * @property {string} amount the price in base units, or '' for items that are only issued
 * @property {number} [royalty] in hundredths of a percent, for the items that are yet to be issued
 */

// The server keeps the name of each unsold item in memory, and lists them all at its start.
const maxItems = 100_000;

// An empty row, a comment, Excel's note of its separator, or the header.
const withoutStock = /^(,*$|#|sep=|name,count,price(,royalty)?,*$)/i;

/**
 * Returns the name of a line's item. The first has the number 1.
 * @param {string} name
 * @param {number} number
 */
export function itemName(name, number) {
  return name.endsWith('-') ? `${name}${number}` : name;
}

/**
 * Returns an item's number in a line, or Infinity if it is of another kind.
 * @param {string} name the line's
 * @param {string} item the item's name
 */
export function numberIn(name, item) {
  const number = name.endsWith('-') ? Number(item.slice(name.length)) : 1;
  const isOfLine = Number.isInteger(number) && number > 0 && itemName(name, number) === item;
  return isOfLine ? number : Infinity;
}

/**
 * Returns the lines of a file as an editor, a shell or a spreadsheet writes it. An error names the
 * first bad line.
 * @param {Uint8Array} bytes
 * @param {import('@phantom-paradox/core').Mint} token
 * @param {Set<string>} [keys] the catalogue's keys, if they are known
 */
export function parseStock(bytes, token, keys) {
  const encoding = { 0xff: 'utf-16le', 0xfe: 'utf-16be' }[bytes[0]] ?? 'utf-8';
  const text = new TextDecoder(encoding).decode(bytes); // A comment may be in any code page.

  /** @type {Line[]} */
  const lines = [];
  for (const [k, row] of text.split(/\r\n?|\n/).entries()) {
    const separator = /[,;\t]/.exec(row.trimStart())?.[0] ?? ',';
    const fields = splitRow(row, separator);
    if (withoutStock.test(fields.join())) continue;

    try {
      checkText(row);
      const line = parseLine(fields, separator, token);
      checkName(line, lines, keys);
      lines.push(line);
    } catch (cause) {
      throw new Error(`line ${k + 1}: ${/** @type {Error} */ (cause).message}`, { cause });
    }
  }

  const total = lines.reduce((sum, { count }) => sum + count, 0);
  if (total > maxItems) throw new Error(`it has ${total} items, at most ${maxItems} are allowed`);
  return lines;
}

/**
 * Names what saving or copying has done to a row.
 * @param {string} row
 */
function checkText(row) {
  if (/[\0\ufffd]/.test(row)) throw new Error('this is not UTF-8 text; save as CSV UTF-8');
  if (/^\s*(```|~~~)/.test(row)) throw new Error('this line is a code fence; remove it');
  if (/[“”„]/.test(row)) throw new Error('it has a typographic quote; remove that');
}

/**
 * Splits at each separator that an even number of quotation marks follows, and unquotes the fields.
 * @param {string} row
 * @param {string} separator
 */
function splitRow(row, separator) {
  const fields = row.split(new RegExp(`${separator}(?=[^"]*(?:"[^"]*"[^"]*)*$)`));
  return fields.map((field) => field.replace(/^\s*"(.*)"\s*$/, '$1').trim());
}

/**
 * @param {string[]} fields
 * @param {string} separator
 * @param {import('@phantom-paradox/core').Mint} token
 * @returns {Line}
 */
function parseLine(fields, separator, token) {
  const [name, count, price, percentage = '', ...rest] = fields;
  if (separator === ',' && /^\d+$/.test(percentage) && /^\d+\s*%$/.test(rest[0])) {
    throw new Error('a decimal comma splits the price or the royalty; write a point, as in 2.5%');
  }
  if (price === undefined || rest.some(Boolean) || !name || !/\d/.test(count)) {
    throw new Error(
      'write a name, a count and a price in this order, and at most a royalty: arrow-,100,0.5,5%',
    );
  }
  if (!/^\d{1,9}([.,]00?)?$/.test(count)) {
    throw new Error(`the count "${count}" is not a whole number such as 1000`);
  }

  // Many countries write 1,250 for 1.25, and 1.250 for 1250. Their files seldom separate by commas.
  const isPlain = separator === ',' && !price.includes(',');
  if (!isPlain && /^[1-9]\d{0,2}[.,]\d{3}$/.test(price)) {
    const whole = price.replace(/[.,]/, '');
    throw new Error(`the price "${price}" can mean two amounts; write ${whole} or ${price}0`);
  }

  const royalty = readRoyalty(percentage);
  try {
    const amount = price && `${parseAmount(price.replace(',', '.'), token)}`;
    return { name, count: parseInt(count, 10), amount, ...(royalty > 0 && { royalty }) };
  } catch {
    const rule = `an amount above 0 such as 0.5, with at most ${token.decimals} decimals`;
    throw new Error(`the price "${price}" is not ${rule}`);
  }
}

/**
 * Returns a royalty in hundredths of a percent. It can never be changed, so nothing is guessed: a
 * spreadsheet saves 5% as 0.05 or as 5, depending on the cell's format.
 * @param {string} text
 */
function readRoyalty(text) {
  if (/^(0([.,]0+)?)?$/.test(text)) return 0; // "000" is the rest of a price such as 1,000.
  if (/^[\d.,]+$/.test(text)) {
    throw new Error(
      `the royalty "${text}" has no percent sign; write it like 5%, also in a spreadsheet's cell, ` +
        'and check that no comma within a number has moved the columns',
    );
  }

  try {
    const plain = text.replace(',', '.').replace(/\s+%$/, '%');
    return Number(parseRoyalty(plain.replace(/(\.\d\d)0+%$/, '$1%')));
  } catch {
    throw new Error(`the royalty "${text}" is not a percentage up to 25% with at most 2 decimals`);
  }
}

/**
 * An item cannot be deleted, so a mistyped name must not be issued.
 * @param {Line} line
 * @param {Line[]} earlier
 * @param {Set<string>} [keys]
 */
function checkName({ name, count }, earlier, keys) {
  if (keys && !keyOf(itemName(name, 1), keys)) {
    const similar = [...keys].filter((key) => simplify(key) === simplify(name));
    const advice = similar[0]
      ? `write ${similar[0]}`
      : `use a name such as ${[...keys][0]}, or add the picture and start the game again`;
    throw new Error(`no card describes "${name}"; ${advice}`);
  }
  if (!/^[\w.-]{1,64}$/.test(itemName(name, count))) {
    throw new Error("an item's name, with its number, has 1 to 64 of A-Z a-z 0-9 . _ -");
  }
  if (/^cup-\d*$/.test(name)) throw new Error('cup-1, cup-2 and so on are the prizes of matches');
  if (count > 1 && !name.endsWith('-')) {
    throw new Error(`${name} is one item; for a series, end it and its picture's name in a hyphen`);
  }

  const twin = earlier.find((other) => overlaps(name, other.name));
  if (twin) throw new Error(`${name} shares its items with the earlier line ${twin.name}`);
}

/**
 * Reports whether two lines can have the same item.
 * @param {string} name
 * @param {string} other
 */
export function overlaps(name, other) {
  return name === other || Math.min(numberIn(name, other), numberIn(other, name)) < Infinity;
}

/** @param {string} name */
function simplify(name) {
  return name.toLowerCase().replace(/[\W_]/g, '');
}
