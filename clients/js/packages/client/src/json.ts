import { PARADOX_ERROR__CLIENT__MALFORMED_ANSWER, ParadoxError, isParadoxError, parseIntentId, parseKey } from '@phantom-paradox/core';
import type { IntentId, Key } from '@phantom-paradox/core';

// No number of an answer has more digits: 2^64 has 20.
const decimal = /^(0|[1-9][0-9]{0,19})$/;

/** An Answer takes the members of a node's JSON by name and names the node where one is not of its shape. */
export class Answer {
  readonly members: Readonly<Record<string, unknown>>;

  constructor(
    readonly node: string,
    readonly path: string,
    value: unknown,
    /** The node lacks the latest settled heights, so what the answer leaves out proves nothing. */
    readonly isBehind: boolean = false,
  ) {
    if (typeof value !== 'object' || value === null || Array.isArray(value)) {
      throw this.wrong('an object is wanted');
    }
    this.members = value as Readonly<Record<string, unknown>>;
  }

  wrong(detail: string): Error {
    return new ParadoxError(PARADOX_ERROR__CLIENT__MALFORMED_ANSWER, { node: this.node, path: this.path, detail });
  }

  raw(name: string): unknown {
    return this.members[name];
  }

  has(name: string): boolean {
    return this.members[name] !== undefined && this.members[name] !== null;
  }

  text(name: string): string {
    const value = this.members[name];
    if (typeof value !== 'string') {
      throw this.wrong(`${name} must be a string`);
    }
    return value;
  }

  textOr(name: string, otherwise: string): string {
    return this.has(name) ? this.text(name) : otherwise;
  }

  /** Takes a whole number of JSON. */
  number(name: string): number {
    const value = this.members[name];
    if (typeof value !== 'number' || !Number.isSafeInteger(value)) {
      throw this.wrong(`${name} must be a whole number`);
    }
    return value;
  }

  /** Takes an amount or nonce: a decimal string. */
  amount(name: string): bigint {
    const value = this.text(name);
    if (!decimal.test(value)) {
      throw this.wrong(`${name} must be a decimal string`);
    }
    return BigInt(value);
  }

  key(name: string): Key {
    return this.parsed(name, parseKey);
  }

  id(name: string): IntentId {
    return this.parsed(name, parseIntentId);
  }

  object(name: string): Answer {
    return new Answer(this.node, this.path, this.members[name]);
  }

  list(name: string): readonly unknown[] {
    const value = this.members[name] ?? [];
    if (!Array.isArray(value)) {
      throw this.wrong(`${name} must be a list`);
    }
    return value as readonly unknown[];
  }

  objects(name: string): Answer[] {
    return this.list(name).map((v) => new Answer(this.node, this.path, v));
  }

  texts(name: string): string[] {
    return this.list(name).map((v) => {
      if (typeof v !== 'string') {
        throw this.wrong(`${name} must be a list of strings`);
      }
      return v;
    });
  }

  private parsed<T>(name: string, parse: (text: string) => T): T {
    const text = this.text(name);
    try {
      return parse(text);
    } catch (error) {
      throw isParadoxError(error) ? this.wrong(`${name}: ${error.message}`) : error;
    }
  }
}
