// The rows of bench.mjs that compare a payment beside 100,000 stored references with one beside 100.
import { execFile } from 'node:child_process'
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { promisify } from 'node:util'

/** @typedef {Record<string, number>} Times Processor milliseconds, by the units of clients/go/outbox_bench_test.go. */
/** @typedef {(figure: (times: Times) => number) => number} Median Returns the median of one figure over all turns. */
/** @typedef {{ home: string, node: string, payees: string[] }} Stage */

const clients = fileURLToPath(new URL('../clients', import.meta.url))
// The Go benchmarks have one turn per payee, of which the first warms up.
const goTurns = 21

/** @type {(home: string, program: string, args: string[]) => Promise<string>} */
const run = async (home, program, args) => {
  const env = { ...process.env, PARADOX_HOME: join(home, 'you'), PYTHONPATH: join(clients, 'python') }
  return (await promisify(execFile)(program, args, { env, timeout: 1_800_000 })).stdout
}

/**
 * Funds the two keys of a client on a running testnet, and opens the entries of its payees.
 * @param {string} binary
 * @param {string} home
 * @param {{ client: string, payeeCount: number }} row
 * @returns {Promise<Stage>}
 */
async function prepare (binary, home, { client, payeeCount }) {
  /** @type {(key: string, ...args: string[]) => Promise<string>} */
  const wallet = (key, ...args) => run(home, binary, ['wallet', ...args, '--key', join(home, `${key}.json`)])
  /** @param {string} key */
  const newWallet = async (key) => JSON.parse(await wallet(key, 'new', '--json')).wallet

  for (const key of [`${client}-100`, `${client}-100000`]) {
    await run(home, binary, ['testnet', 'fund', await newWallet(key), '--home', home])
    await wallet(key, 'deposit', '100', 'TUSD', '--yes')
  }

  const payees = []
  for (let k = 0; k < payeeCount; k++) {
    payees.push(await newWallet(`payee-${k}`))
    await wallet(`${client}-100`, 'open', payees[k], 'TUSD', '--yes')
  }

  const { nodes } = JSON.parse(readFileSync(join(home, 'testnet.json'), 'utf8'))
  return { home, node: `http://${nodes[0].api}`, payees }
}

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
  const python = script(join(clients, 'python/.venv/bin/python'), '-B', join(clients, 'python/tests/references_driver.py'))

  /** @type {{ client: string, title: string, payeeCount: number, pay: typeof python, more?: (median: Median) => string[] }[]} */
  const rows = [
    { client: 'go', title: 'Go', payeeCount: goTurns, pay: inGo('ReferencesOfAClient'), more: (median) => [firstPaymentText(median)] },
    { client: 'js', title: 'JavaScript', payeeCount: 1, pay: script(process.execPath, join(clients, 'js/test/bench/references.js')) },
    { client: 'python', title: 'Python', payeeCount: 1, pay: python },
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
