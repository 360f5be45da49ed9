// The rows of bench.mjs with the processor time of a payment in JavaScript and Python. PACKAGES_FROM names another
// checkout, whose built clients are measured in the same turn.
import { execFile } from 'node:child_process'
import { readFileSync } from 'node:fs'
import { join, resolve } from 'node:path'
import { fileURLToPath } from 'node:url'
import { promisify } from 'node:util'

/** @typedef {Record<string, number>} Times Processor milliseconds, by name. */
/** @typedef {(figure: (times: Times) => number) => number} Median Returns the median of one figure over all turns. */
/** @typedef {{ home: string, node: string, payees: string[] }} Stage */
/** @typedef {(home: string, flags: unknown[], use: () => Promise<Times>) => Promise<Times>} WhileUp */

const checkout = fileURLToPath(new URL('..', import.meta.url))
export const clients = join(checkout, 'clients')
export const python = join(clients, 'python/.venv/bin/python')
const payments = 40

const programs = {
  js: [process.execPath, join(clients, 'js/test/bench/payments.js')],
  python: [python, '-B', join(clients, 'python/tests/payments_driver.py')]
}

/** @type {(home: string, program: string, args: string[], from?: string) => Promise<string>} */
export const run = async (home, program, args, from = checkout) => {
  const env = { ...process.env, PARADOX_HOME: join(home, 'you'), PYTHONPATH: join(from, 'clients/python'), PACKAGES_FROM: from }
  return (await promisify(execFile)(program, args, { env, timeout: 1_800_000 })).stdout
}

/**
 * Funds the two keys of a client on a running testnet, and opens the entries of its payees.
 * @param {string} binary
 * @param {string} home
 * @param {{ client: string, payeeCount: number }} row
 * @returns {Promise<Stage>}
 */
export async function prepare (binary, home, { client, payeeCount }) {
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
 * Pays in a new process, and returns the time of its first payment and the mean of `count` later ones.
 * @param {'js' | 'python'} client
 * @param {Stage} stage
 * @param {{ key: string, store: string, count: number, from?: string }} payer
 * @returns {Promise<[number, number]>}
 */
export async function payInProcess (client, { home, node, payees }, { key, store, count, from }) {
  const [program, ...args] = programs[client]
  return JSON.parse(await run(home, program, [...args, home, node, payees[0], key, store, `${count}`], from))
}

/**
 * @param {string} paradox The binary that runs the network.
 * @param {WhileUp} whileUp
 */
export function clientRows (paradox, whileUp) {
  const other = process.env.PACKAGES_FROM && resolve(process.env.PACKAGES_FROM)

  // The clients of 0.10.0 refuse a network file of version 3.
  const flags = ['--members', 4, '--observers', 0, ...(other ? ['--network-version', 2] : [])]

  /** @type {(client: 'js' | 'python', title: string) => object} */
  const row = (client, title) => ({
    title: `${title}: the processor time of a payment that is followed until it has settled`,
    /** @param {string} home */
    measure: (home) => whileUp(home, flags, async () => {
      const stage = await prepare(paradox, home, { client, payeeCount: 1 })

      // Each checkout has its own key, because a new outbox signs nothing for a key that has paid.
      /** @type {(key: string, store: string, from?: string) => Promise<number>} */
      const mean = async (key, store, from) => (await payInProcess(client, stage, { key: `${client}-${key}.json`, store, count: payments, from }))[1]
      return { ours: await mean('100', 'ours'), theirs: other ? await mean('100000', 'theirs', other) : 0 }
    }),
    /** @param {Median} median */
    text: (median) => {
      const [ours, theirs] = [median((times) => times.ours), median((times) => times.theirs)]
      return [`${ours.toFixed(1)} ms`, ...(other ? [`${(ours / theirs).toFixed(2)} of the ${theirs.toFixed(1)} ms of ${other}`] : [])]
    }
  })

  return { 'payment-js': row('js', 'JavaScript'), 'payment-python': row('python', 'Python') }
}
