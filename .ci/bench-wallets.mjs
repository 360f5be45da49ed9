// The rows of bench.mjs that time a wallet's commands. One binary runs both the nodes and the commands.
import { execFile } from 'node:child_process'
import { readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { setTimeout } from 'node:timers/promises'
import { promisify } from 'node:util'

/** @typedef {Record<string, number>} Times Medians in milliseconds. */
/** @typedef {(...args: string[]) => Promise<string>} Command */
/** @typedef {{ home: string, paradox: Command, payees: string[] }} Payer */

const payeeCount = 10
const sheetRows = 1000
// The least time between two slices passes, so that no payment waits for the one before.
const pauseMs = 250

/** @param {number[]} list */
const median = (list) => list.toSorted((a, b) => a - b)[list.length >> 1]

/** Returns the processor time of all commands that have ended, in milliseconds. Linux counts it in hundredths of a second. */
function commandsTime () {
  const [user, system] = readFileSync('/proc/self/stat', 'utf8').replace(/.*\) /, '').split(' ').slice(13, 15)
  return 10 * (Number(user) + Number(system))
}

/**
 * Funds the wallet of a running testnet's home, and opens the entries of its payees.
 * @param {string} binary
 * @param {string} home
 * @returns {Promise<Payer>}
 */
async function openPayer (binary, home) {
  const options = { env: { ...process.env, PARADOX_HOME: join(home, 'you') }, timeout: 600_000 }
  /** @type {Command} */
  const paradox = async (...args) => (await promisify(execFile)(binary, args, options)).stdout
  /** @type {Command} */
  const newWallet = async (...flags) => JSON.parse(await paradox('wallet', 'new', '--json', ...flags)).wallet

  await paradox('testnet', 'fund', await newWallet(), '--home', home)

  const payees = []
  for (let k = 0; k < payeeCount; k++) {
    payees.push(await newWallet('--key', join(home, `payee-${k}.json`)))
    await paradox('wallet', 'open', payees[k], 'TUSD', '--yes')
  }

  await paradox('wallet', 'deposit', '1000', 'TUSD', '--yes')
  await paradox('pay', '1', 'TUSD', payees[0], '--wait', 'settled', '--yes')
  return { home, paradox, payees }
}

/**
 * Times a command over HTTP and the peers in turn.
 * @param {Payer} payer
 * @param {number} turns
 * @param {(payer: Payer, run: number) => string[]} prepare Returns the arguments of a run.
 * @returns {Promise<Times>}
 */
async function timeBothWays (payer, turns, prepare) {
  const ways = [[], ['--node', 'peers']]
  /** @type {number[][]} */
  const times = [[], []]
  /** @type {number[][]} */
  const used = [[], []]

  for (let run = 0; run < turns * ways.length; run++) {
    const way = run % ways.length
    const args = prepare(payer, run)
    await setTimeout(pauseMs)

    const [began, before] = [performance.now(), commandsTime()]
    await payer.paradox(...args, ...ways[way], '--yes')
    times[way].push(performance.now() - began)
    used[way].push(commandsTime() - before)
  }
  return { http: median(times[0]), peers: median(times[1]), processor: median(used[0]) }
}

/** @param {Payer} payer */
const payment = ({ payees }) => ['pay', '0.01', 'TUSD', payees[0], '--wait', 'confirmed']

/**
 * Writes a sheet whose rows differ from all others in amount and reference.
 * @param {Payer} payer
 * @param {number} run
 */
function payout ({ home, payees }, run) {
  const path = join(home, `wages-${run}.csv`)
  const numbers = Array.from({ length: sheetRows }, (_, k) => run * sheetRows + k + 1)
  const rows = numbers.map((n) => `${payees[n % payeeCount]},${(n / 1e6).toFixed(6)},wage ${n}`)

  writeFileSync(path, ['address,amount,reference', ...rows].join('\n'))
  return ['payout', path, '--allow-similar']
}

/**
 * Times the totals of a history with one sheet of payments, and with ten. It also times a filter that selects only the deposit.
 * @param {Payer} payer
 * @returns {Promise<Times>}
 */
async function timeHistories (payer) {
  /** @param {string[]} args */
  const timeOf = async (...args) => {
    const times = []
    for (let turn = 0; turn < 5; turn++) {
      const began = performance.now()
      await payer.paradox('history', ...args)
      times.push(performance.now() - began)
    }
    return median(times)
  }

  /** @type {Times} */
  const times = {}
  for (let sheets = 1; sheets <= 10; sheets++) {
    await payer.paradox(...payout(payer, sheets), '--yes')
    if (sheets === 1 || sheets === 10) {
      times[`totals-${sheets}`] = await timeOf('--totals', 'counterparty')
      times[`filter-${sheets}`] = await timeOf('--direction', 'in')
    }
  }
  return times
}

/**
 * @param {string} paradox The binary that is measured.
 * @param {(home: string, window: boolean, use: () => Promise<Times>, binary: string) => Promise<Times>} paced
 */
export function walletRows (paradox, paced) {
  /** @param {{ title: string, window: boolean, turns: number, prepare: typeof payout }} row */
  const rowOf = ({ title, window, turns, prepare }) => ({
    title,
    /** @param {string} home */
    measure: (home, binary = paradox) =>
      paced(home, window, async () => timeBothWays(await openPayer(binary, home), turns, prepare), binary),
    /** @param {(figure: (times: Times) => number) => number} m */
    text: (m) => [`${m((r) => r.http).toFixed(0)} ms over HTTP`, `${m((r) => r.peers).toFixed(0)} ms through the peers`],
    /** @param {(figure: (times: Times) => number) => string} ratio */
    ratios: (ratio) => `${ratio((r) => r.http)} of its time over HTTP, and ${ratio((r) => r.peers)} through the peers`
  })

  const payoutRow = rowOf({ title: '`paradox payout` of 1,000 rows (medians)', window: false, turns: 3, prepare: payout })

  return {
    pay: rowOf({ title: 'with a window: `paradox pay --wait confirmed` (medians)', window: true, turns: 25, prepare: payment }),
    payout: {
      ...payoutRow,
      /** @param {(figure: (times: Times) => number) => number} m */
      text: (m) => [...payoutRow.text(m), `${(m((r) => r.processor) / sheetRows).toFixed(2)} ms of its processor time a row`],
      /** @param {(figure: (times: Times) => number) => string} ratio */
      ratios: (ratio) => `${payoutRow.ratios(ratio)}; ${ratio((r) => r.processor)} of its processor time`
    },
    totals: {
      title: '`paradox history` with 1,000 and with 10,000 payments (medians)',
      /** @param {string} home */
      measure: (home, binary = paradox) => paced(home, false, async () => timeHistories(await openPayer(binary, home)), binary),
      /** @param {(figure: (times: Times) => number) => number} m */
      text: (m) => Object.entries({ totals: 'its totals', filter: 'its one deposit' }).map(([name, what]) =>
        `${what} in ${m((r) => r[`${name}-1`]).toFixed(0)} and ${m((r) => r[`${name}-10`]).toFixed(0)} ms`),
      /** @param {(figure: (times: Times) => number) => string} ratio */
      ratios: (ratio) => `${ratio((r) => r['totals-10'])} of its time for the totals, and ${ratio((r) => r['filter-10'])} for the deposit`
    }
  }
}
