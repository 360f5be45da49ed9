/** A number of a JSON text, as it stands there: 2^63−1 does not fit a JavaScript number, and 1.0 is not 1 here. */
export class JsonNumber {
  constructor(readonly text: string) {}
}

/** An object of a JSON text with its members in order, repeated ones included. */
export class JsonObject {
  constructor(readonly members: readonly (readonly [string, JsonValue])[]) {}
}

/** What strict JSON gives. */
export type JsonValue = string | boolean | null | JsonNumber | JsonObject | readonly JsonValue[];

// Deeper than any format of Paradox; it bounds the recursion.
const deepest = 32;
// A receipt has this many after a thousand changes of the largest committee.
const mostValues = 200_000;

/** What is wrong with a JSON text; callers turn it into an error of their own. */
export class JsonFault extends Error {}

/**
 * Reads a JSON text without losing what JSON.parse loses: repeated names, and how a number is written. A format that two
 * readers could read in two ways is judged by it.
 */
export function readJson(text: string): JsonValue {
  const reader = new JsonReader(text);
  const value = reader.value(deepest);
  reader.end();
  return value;
}

class JsonReader {
  private at = 0;
  private values = 0;

  constructor(private readonly text: string) {}

  value(depth: number): JsonValue {
    if (depth === 0) {
      throw this.fault('it is nested too deep');
    }
    if (this.values++ > mostValues) {
      throw this.fault('there are too many values');
    }
    this.space();
    switch (this.text[this.at]) {
      case '{':
        return this.object(depth);
      case '[':
        return this.array(depth);
      case '"':
        return this.string();
      default:
        return this.word();
    }
  }

  end(): void {
    this.space();
    if (this.at < this.text.length) {
      throw this.fault('something follows the JSON value');
    }
  }

  private fault(problem: string): JsonFault {
    const lines = this.text.slice(0, this.at).split('\n');
    return new JsonFault(`line ${lines.length}, column ${(lines.at(-1)?.length ?? 0) + 1}: ${problem}`);
  }

  private space(): void {
    while (' \t\n\r'.includes(this.text[this.at] ?? 'x')) {
      this.at++;
    }
  }

  /** Takes one of the characters, after white space. */
  private mark(of: string): string {
    this.space();
    const c = this.text[this.at] ?? '';
    if (c === '' || !of.includes(c)) {
      throw this.fault(`one of ${of} is wanted`);
    }
    this.at++;
    return c;
  }

  private object(depth: number): JsonObject {
    const members: [string, JsonValue][] = [];
    this.mark('{');
    this.space();
    if (this.text[this.at] === '}') {
      this.at++;
      return new JsonObject(members);
    }
    do {
      this.space();
      if (this.text[this.at] !== '"') {
        throw this.fault('a name is wanted');
      }
      const name = this.string();
      this.mark(':');
      members.push([name, this.value(depth - 1)]);
    } while (this.mark(',}') === ',');
    return new JsonObject(members);
  }

  private array(depth: number): JsonValue[] {
    const items: JsonValue[] = [];
    this.mark('[');
    this.space();
    if (this.text[this.at] === ']') {
      this.at++;
      return items;
    }
    do {
      items.push(this.value(depth - 1));
    } while (this.mark(',]') === ',');
    return items;
  }

  private string(): string {
    const match = sticky(/"(?:[^"\\\u0000-\u001f]|\\(?:["\\/bfnrt]|u[0-9a-fA-F]{4}))*"/y, this.text, this.at);
    if (match === undefined) {
      throw this.fault('a string that is not JSON');
    }
    this.at += match.length;
    return JSON.parse(match) as string;
  }

  private word(): JsonValue {
    const match = sticky(/true|false|null|-?(?:0|[1-9][0-9]*)(?:\.[0-9]+)?(?:[eE][+-]?[0-9]+)?/y, this.text, this.at);
    if (match === undefined) {
      throw this.fault('a value is wanted');
    }
    this.at += match.length;
    return match === 'true' ? true : match === 'false' ? false : match === 'null' ? null : new JsonNumber(match);
  }
}

function sticky(pattern: RegExp, text: string, at: number): string | undefined {
  pattern.lastIndex = at;
  return pattern.exec(text)?.[0];
}
