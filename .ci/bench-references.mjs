// The rows of bench.mjs that compare a payment beside 100,000 stored references with one beside 100.
// A tenth of the references is refused.
import { join } from 'node:path'

import { clients, payInProcess, prepare, python, run } from './bench-clients.mjs'

/** @typedef {import('./bench-clients.mjs').Times} Times They have the units of clients/go/outbox_bench_test.go. */
/** @typedef {import('./bench-clients.mjs').Median} Median */
/** @typedef {import('./bench-clients.mjs').Stage} Stage */

// The Go benchmarks have one turn per payee, of which the first warms up.
const goTurns = 21
// So many new processes make a first payment beside each store.
const restarts = 7

/**
 * Describes the time of a payment beside many references against its time beside few.
 * @param {Median} median
 * @param {'same' | 'new' | 'restart'} kind The stored references have paid the same payee, unless it is `new`.
 */
function comparisonText (median, kind) {
  const few = median((times) => times[`${kind}-few-ms`])
  const many = median((times) => times[`${kind}-many-ms`])
  return `${many.toFixed(1)} ms against ${few.toFixed(1)} ms, a ratio of ${(many / few).toFixed(2)}`
}

/**
 * Describes the time of the payment that builds the index.
 * @param {Median} median
 */
function buildingText (median) {
  const seconds = median((times) => times['same-first-many-ms']) / 1000
  return `building the index takes ${seconds.toFixed(1)} s`
}

/** @type {(program: string, ...args: string[]) => (stage: Stage) => Promise<Times>} */
const script = (program, ...args) => async ({ home, node, payees }) => {
  const [few, many] = JSON.parse(await run(home, program, [...args, home, node, ...payees]))
  return { 'same-few-ms': few, 'same-many-ms': many }
}

/**
 * Adds the first payments of new processes to a script that fills the stores.
 * @param {'js' | 'python'} client
 * @param {(references: number) => string} storeOf
 * @param {(stage: Stage) => Promise<Times>} fill
 * @returns {(stage: Stage) => Promise<Times>}
 */
const withRestarts = (client, storeOf, fill) => async (stage) => {
  const times = { ...await fill(stage), 'restart-few-ms': 0, 'restart-many-ms': 0 }
  for (let turn = 0; turn < restarts; turn++) {
    for (const [unit, references] of /** @type {const} */ ([['restart-few-ms', 100], ['restart-many-ms', 100_000]])) {
      const [first] = await payInProcess(client, stage, { key: `${client}-${references}.json`, store: storeOf(references), count: 0 })
      times[unit] += first / restarts
    }
  }
  return times
}

/** @param {Median} median */
const restartText = (median) => `as the first of its process, ${comparisonText(median, 'restart')}`

/** @param {Median} median */
const resumeText = (median) => `with a start and \`Resume\`, ${comparisonText(median, 'restart')}`

/**
 * @param {string} paradox The binary that is measured.
 * @param {(home: string, flags: unknown[], use: () => Promise<Times>) => Promise<Times>} whileUp
 * @param {(path: string, name: string, times: number, ...args: string[]) => Promise<Times>} goBenchmark
 */
export function referenceRows (paradox, whileUp, goBenchmark) {
  /** @type {(name: string) => (stage: Stage) => Promise<Times>} */
  const inGo = (name) => ({ home, node, payees }) =>
    goBenchmark('./clients/go', name, 1, '-running', home, '-node', node, '-paradox', paradox, ...payees)
  const inJavaScript = withRestarts('js', (references) => `js-outbox-${references}`,
    script(process.execPath, join(clients, 'js/test/bench/references.js')))
  const inPython = withRestarts('python', (references) => `python-${references}.db`,
    script(python, '-B', join(clients, 'python/tests/references_driver.py')))

  /** @type {{ client: string, title: string, payeeCount: number, pay: typeof inPython, more: (median: Median) => string[] }[]} */
  const rows = [
    { client: 'go', title: 'Go', payeeCount: goTurns, pay: inGo('ReferencesOfAClient'), more: (median) => [resumeText(median), buildingText(median)] },
    { client: 'js', title: 'JavaScript', payeeCount: 1, pay: inJavaScript, more: (median) => (process.env.PARADOX_TEST_POOLER ? [] : [restartText(median)]) },
    { client: 'python', title: 'Python', payeeCount: 1, pay: inPython, more: (median) => [restartText(median)] },
    {
      client: 'pay',
      title: '`pay --reference --wait settled`',
      payeeCount: goTurns,
      pay: inGo('ReferencesOfTheCommand'),
      more: (median) => [`to a new payee, ${comparisonText(median, 'new')}`, buildingText(median)]
    }
  ]

  return Object.fromEntries(rows.map((row) => [`references-${row.client}`, {
    title: `${row.title}: the processor time of a payment beside 100,000 references, against 100`,
    /** @param {string} home */
    measure: (home) => whileUp(home, ['--members', 1, '--observers', 0], async () => row.pay(await prepare(paradox, home, row))),
    /** @param {Median} median */
    text: (median) => [comparisonText(median, 'same'), ...row.more(median)]
  }]))
}
