// The seeds of randomized tests. SEED, FIRST and SEEDS choose them, as in Go's internal/testseed.

/**
 * @param {string} name
 * @param {number} usual
 * @returns {number}
 */
function variable (name, usual) {
  const text = process.env[name];
  if (!text) return usual;
  if (!/^\d{1,15}$/.test(text)) throw new RangeError(`${name}: got "${text}", want a number of at most 15 digits`);

  return Number(text);
}

/**
 * Returns the seeds of a test, by default `count` seeds from `first` on.
 * @param {number} first
 * @param {number} count
 * @returns {number[]}
 */
export function seeds (first, count) {
  if (process.env.SEED) return [variable('SEED', first)];

  const length = variable('SEEDS', count);
  if (length === 0) throw new RangeError('SEEDS: got 0, want 1 or more');

  return Array.from({ length }, (_, k) => variable('FIRST', first) + k);
}

/**
 * Prints the command that replays a seed, if its test fails.
 * @param {import('node:test').TestContext} t
 * @param {number} seed
 * @param {string} command
 */
export function replayOnFailure (t, seed, command) {
  t.after(() => {
    if (!t.passed) t.diagnostic(`replay: SEED=${seed} ${command}`);
  });
}
