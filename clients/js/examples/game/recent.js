import { appendFileSync, existsSync, readFileSync } from 'node:fs';

import { replaceFile, writeOrExit } from './state.js';

/**
 * A map that keeps its most recent entries in a file. A change appends one line, so its cost does
 * not depend on the map's size. A power cut can lose the last changes: keep no money in it.
 * @template Value
 */
export class RecentMap {
  /** @type {Map<string, Value>} */
  #entries = new Map();
  #appended = 0;
  #file;
  #capacity;

  /**
   * @param {string} file
   * @param {number} capacity
   */
  constructor(file, capacity) {
    this.#file = file;
    this.#capacity = capacity;

    const lines = existsSync(file) ? readFileSync(file, 'utf8').split('\n') : [];
    for (const line of lines.filter(Boolean)) {
      try {
        const [key, value] = JSON.parse(line);
        this.#remember(key, value);
      } catch {
        console.error(`${file}: skipping a damaged line`);
      }
    }
    this.#compact();
  }

  /** @param {string} key */
  get(key) {
    return this.#entries.get(key);
  }

  values() {
    return this.#entries.values();
  }

  /**
   * @param {string} key
   * @param {Value} value
   */
  set(key, value) {
    this.#remember(key, value);
    writeOrExit(() => appendFileSync(this.#file, `${JSON.stringify([key, value])}\n`));

    this.#appended += 1;
    if (this.#appended >= this.#capacity) this.#compact();
  }

  /**
   * @param {string} key
   * @param {Value} value
   */
  #remember(key, value) {
    this.#entries.delete(key); // A Map is in the order of insertion.
    this.#entries.set(key, value);

    if (this.#entries.size > this.#capacity) {
      const [oldest] = this.#entries.keys();
      this.#entries.delete(oldest);
    }
  }

  #compact() {
    const lines = [...this.#entries].map((entry) => `${JSON.stringify(entry)}\n`);
    writeOrExit(() => replaceFile(this.#file, lines.join('')));
    this.#appended = 0;
  }
}
