// Finds lots and bids in the text that people send them in.

// The data of a lot or a bid, up to the first character that no link has, or the rest of a bid that has lost its beginning.
const linkPattern = /(?:#(?:lot|bid):|(?:lot|bid):network=|&bid_nonce=)[\w=&./:-]*/g;

// The data up to the last signature. A signature has at least 64 characters, so a word after a full stop is not taken for one.
const linkEnd = /^(?:lot:.*?&sig=[A-Za-z\d]+|bid:.*?&buys=[A-Za-z\d]+(?:\.[A-Za-z\d]{64,})*)/;

// An ASCII character as URLs, JSON and HTML escape it: in hexadecimal, or else in decimal.
const escapePattern = /(?:%|\\u00|&#x0*)([2-5][\da-f]);?|&#0*(\d\d);/gi;

/** Undoes the escapes of a link's punctuation. The depth allows for a redirect in another one, on a web page. */
function unescaped(text: string, depth = 3): string {
  const plain = text.replace(/&amp;/g, '&').replace(/\\([/_&])/g, '$1').replace(escapePattern, (escape, hex?: string, decimal?: string) => {
    const character = String.fromCharCode(Number(decimal ?? `0x${hex}`));
    return '#%&-./:;=_'.includes(character) ? character : escape;
  });
  return depth > 1 ? unescaped(plain, depth - 1) : plain;
}

/** Returns the links of lots and bids in a text, in their order and without their pages. It includes damaged ones, which `readLot` and `readBid` refuse. */
export function findLinks(text: string): string[] {
  return (unescaped(text).match(linkPattern) ?? []).map((match) => {
    const data = match.replace(/^#/, '');
    return `#${linkEnd.exec(data)?.[0] ?? data}`;
  });
}

/** Returns the links of an argument. A bare link keeps its page, and a text without any counts as one damaged link. */
export function linksIn(text: string): string[] {
  const found = findLinks(text);
  const isBare = found.length === 1 && text.endsWith(found[0]!.slice(1)) && !/\s|#.*#/.test(text);
  return found.length === 0 || isBare ? [text] : found;
}

/** Returns the one link of a kind in a text. Otherwise it returns the text, which its reader refuses. */
export function onlyLink(text: string, kind: 'lot' | 'bid'): string {
  const [first, second] = new Set(linksIn(text).filter((link) => link.includes(`#${kind}:`)));
  return first === undefined || second !== undefined ? text : first;
}
