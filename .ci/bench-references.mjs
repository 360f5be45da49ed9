// The rows of bench.mjs that compare a payment beside 100,000 stored references with one beside 100.
import { join } from 'node:path'

import { clients, prepare, python, run } from './bench-clients.mjs'

/** @typedef {import('./bench-clients.mjs').Times} Times They have the units of clients/go/outbox_bench_test.go. */
/** @typedef {import('./bench-clients.mjs').Median} Median */
/** @typedef {import('./bench-clients.mjs').Stage} Stage */

// The Go benchmarks have one turn per payee, of which the first warms up.
const goTurns = 21

/**
 * Describes the time of a payment beside many references against its time beside few.
 * @param {Median} median
 * @param {'same' | 'new'} payee Whether the stored references have paid the same payee.
 */
function comparisonText (median, payee) {
  const few = median((times) => times[`${payee}-few-ms`])
  const many = median((times) => times[`${payee}-many-ms`])
  return `${many.toFixed(1)} ms against ${few.toFixed(1)} ms, a ratio of ${(many / few).toFixed(2)}`
}

/**
 * Describes the time of a process's first payment, which reads all stored references.
 * @param {Median} median
 */
function firstPaymentText (median) {
  const seconds = median((times) => times['same-first-many-ms']) / 1000
  return `the first payment takes ${seconds.toFixed(1)} s`
}

/** @type {(program: string, ...args: string[]) => (stage: Stage) => Promise<Times>} */
const script = (program, ...args) => async ({ home, node, payees }) => {
  const [few, many] = JSON.parse(await run(home, program, [...args, home, node, ...payees]))
  return { 'same-few-ms': few, 'same-many-ms': many }
}

/**
 * @param {string} paradox The binary that is measured.
 * @param {(home: string, flags: unknown[], use: () => Promise<Times>) => Promise<Times>} whileUp
 * @param {(path: string, name: string, times: number, ...args: string[]) => Promise<Times>} goBenchmark
 */
export function referenceRows (paradox, whileUp, goBenchmark) {
  /** @type {(name: string) => (stage: Stage) => Promise<Times>} */
  const inGo = (name) => ({ home, node, payees }) =>
    goBenchmark('./clients/go', name, 1, '-running', home, '-node', node, '-paradox', paradox, ...payees)
  const inPython = script(python, '-B', join(clients, 'python/tests/references_driver.py'))

  /** @type {{ client: string, title: string, payeeCount: number, pay: typeof inPython, more?: (median: Median) => string[] }[]} */
  const rows = [
    { client: 'go', title: 'Go', payeeCount: goTurns, pay: inGo('ReferencesOfAClient'), more: (median) => [firstPaymentText(median)] },
    { client: 'js', title: 'JavaScript', payeeCount: 1, pay: script(process.execPath, join(clients, 'js/test/bench/references.js')) },
    { client: 'python', title: 'Python', payeeCount: 1, pay: inPython },
    {
      client: 'pay',
      title: '`pay --reference --wait settled`',
      payeeCount: goTurns,
      pay: inGo('ReferencesOfTheCommand'),
      more: (median) => [`to a new payee, ${comparisonText(median, 'new')}`, firstPaymentText(median)]
    }
  ]

  return Object.fromEntries(rows.map((row) => [`references-${row.client}`, {
    title: `${row.title}: the processor time of a payment beside 100,000 references, against 100`,
    /** @param {string} home */
    measure: (home) => whileUp(home, ['--members', 1, '--observers', 0], async () => row.pay(await prepare(paradox, home, row))),
    /** @param {Median} median */
    text: (median) => [comparisonText(median, 'same'), ...row.more?.(median) ?? []]
  }]))
}
