// The rows of bench.mjs about what a member costs its operator: traffic, disk writes, and intents that rest.
import { execFile } from 'node:child_process'
import { readFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { setTimeout } from 'node:timers/promises'
import { promisify } from 'node:util'
import { readKeypairFile, readNetworkFile } from '../clients/js/packages/client/dist/node.js'
import { intentToJson, networkOf, signIntent } from '../clients/js/packages/core/dist/index.js'
import { metricOf, waitUntil, withMembers } from './bench-members.mjs'

/** @typedef {import('./bench-members.mjs').Node} Node */
/** @typedef {{ sent: number, received: number, written: number, processor: number, slices: number }} Usage */
/** @typedef {(figure: (result: any) => number) => number} Median */
/** @typedef {(figure: (result: any) => number) => string} Ratio */

const day = 86_400
const month = 30 * day
// One window, and three exchanges of pools.
const seconds = 30
const sellers = 5
const asksPerSeller = 1000
const asksPerList = 50

/** @type {(command: string, ...args: string[]) => Promise<{ stdout: string }>} */
const run = (command, ...args) => promisify(execFile)(command, args, { timeout: 1_800_000 })

/** @type {(node: Node, path: string, request?: RequestInit) => Promise<any>} */
const ask = async (node, path, request) => (await fetch(`http://${node.api}/api/${path}`, request)).json()

/** @param {number} x */
const rounded = (x) => x.toLocaleString('en', { maximumSignificantDigits: 2 })

/**
 * Returns what a member has used since its start. Only Linux counts the bytes that a process writes to disk.
 * @param {Node} node
 * @returns {Promise<Usage>}
 */
async function usageOf (node) {
  const { traffic } = await ask(node, 'stats')
  const io = process.platform === 'linux' ? readFileSync(`/proc/${node.pid}/io`, 'utf8') : ''
  return {
    sent: Number(traffic.bytes_out),
    received: Number(traffic.bytes_in),
    written: Number(io.match(/^write_bytes: (\d+)/m)?.[1]),
    processor: await metricOf(node, 'process_cpu_seconds_total'),
    slices: await metricOf(node, 'paradox_slices_decided_total')
  }
}

/**
 * Returns what the average member uses per second of some work, which lasts for `seconds`.
 * @param {Node[]} nodes
 * @param {() => Promise<unknown>} work
 * @returns {Promise<Usage>}
 */
async function usageDuring (nodes, work = () => setTimeout(1000 * seconds)) {
  const before = await Promise.all(nodes.map(usageOf))
  await work()
  const after = await Promise.all(nodes.map(usageOf))

  /** @param {keyof Usage} of */
  const rate = (of) => after.reduce((sum, usage, i) => sum + usage[of] - before[i][of], 0) / nodes.length / seconds
  return { sent: rate('sent'), received: rate('received'), written: rate('written'), processor: rate('processor'), slices: rate('slices') }
}

/**
 * Funds a new seller, and submits its asks to all members at once. Each then has them in another order, and makes other bundles.
 * @param {string} binary
 * @param {string} home
 * @param {Node[]} nodes
 * @param {string} key is the path of the seller's new key.
 */
async function offer (binary, home, nodes, key) {
  await run(binary, 'wallet', 'new', '--key', key)
  const signer = await readKeypairFile(key)
  const asSeller = ['--home', join(home, 'you'), '--key', key, '--yes']
  const item = `${signer.address}/sword`

  await run(binary, 'testnet', 'fund', signer.address, '--home', home)
  await run(binary, 'wallet', 'deposit', '1', 'TUSD', ...asSeller)
  await waitUntil('the deposit counts', async () => (await ask(nodes[0], `wallets/${signer.address}`)).entries.length > 0)
  await run(binary, 'intent', 'issue', 'sword', '--wait=settled', ...asSeller)
  for (const node of nodes) await waitUntil('all know the item', async () => (await ask(node, `items/${item}`)).owner)

  const network = networkOf(await readNetworkFile(join(home, 'network.json')))
  const created = BigInt(Math.floor(Date.now() / 1000))
  const terms = { network: network.hash, from: signer.address, mint: network.mints[0].mint, item, created, expires: created + 3600n }

  const bodies = []
  for (let first = 0; first < asksPerSeller; first += asksPerList) {
    const list = await Promise.all(Array.from({ length: asksPerList }, async (_, k) =>
      intentToJson(network, await signIntent(network, signer, { ...terms, kind: 'ask', amount: 1000n, nonce: BigInt(2 + first + k) }))))
    bodies.push(`{"intents":[${list.join()}]}`)
  }

  const headers = { 'content-type': 'application/json' }
  await Promise.all(bodies.map((body, k) => ask(nodes[k % nodes.length], 'intents', { method: 'POST', headers, body })))
}

/**
 * @param {Median} m
 * @param {'idle' | 'busy'} state
 */
const usageText = (m, state) => `${state}, it sends ${rounded(m((r) => r[state].sent) * month / 1e9)} GB a month ` +
  `and writes ${rounded(m((r) => r[state].written) * day / 1e9)} GB a day`

/**
 * Returns the rows.
 * @param {{ generator: string, paradox: string }} binaries make the load, and run the nodes.
 * @param {(home: string, flags: unknown[], use: () => unknown, binary: string) => Promise<unknown>} whileUp runs a testnet.
 * @param {(home: string, flags: object) => Promise<any>} load runs `paradox bench load`.
 */
export function trafficRows ({ generator, paradox }, whileUp, load) {
  const payments = { wallets: 100, weights: 'uniform', list: 1 }

  /** @param {number} members */
  const trafficRow = (members, rate = 10) => ({
    title: `one of ${members} members with a window, idle and at ${rate} payments a second`,
    measure: async (/** @type {string} */ home, binary = paradox) => {
      await whileUp(home, ['--members', members, '--observers', 0, '--founding-params', '--pace', 'solana', '--window', '30s'], () => {}, binary)

      return withMembers(home, [binary], async (nodes) => {
        await load(home, { ...payments, rate, duration: '2s', settle: '2m' }) // funds the wallets
        await setTimeout(5000) // for what follows the last height
        const idle = await usageDuring(nodes)
        return { idle, busy: await usageDuring(nodes, () => load(home, { ...payments, rate, duration: `${seconds}s`, settle: '2m' })) }
      })
    },
    text: (/** @type {Median} */ m) => [
      usageText(m, 'idle'),
      usageText(m, 'busy'),
      `${rounded(m((r) => r.busy.slices))} slices a second, of ${rounded(m((r) => r.busy.sent / r.busy.slices) / 1000)} kB each`,
      `a slice writes ${rounded(m((r) => r.busy.written / r.busy.slices) / 1000)} kB`,
      `a slice takes ${rounded(1000 * m((r) => r.busy.processor / r.busy.slices))} ms of processor time`
    ],
    // Members that lack processor time put several payments into a slice, so the rates of slices can differ.
    ratios: (/** @type {Ratio} */ ratio) => `${ratio((r) => r.busy.sent)} of its bytes at ${ratio((r) => r.busy.processor)} of its processor time, ` +
      `and per slice ${ratio((r) => r.busy.sent / r.busy.slices)} at ${ratio((r) => r.busy.processor / r.busy.slices)}; ` +
      `a slice has ${ratio((r) => r.busy.written / r.busy.slices)} of its writes`
  })

  return {
    'traffic-4': trafficRow(4),
    'traffic-10': trafficRow(10),
    // Ten members at ten payments a second fill two cores with any binary, which hides a difference in processor time.
    'traffic-10-light': trafficRow(10, 3),
    'aged-asks': {
      title: 'one of four idle members with 5,000 asks that were bundled again',
      measure: async (/** @type {string} */ home, binary = paradox) => {
        await whileUp(home, ['--observers', 0], () => {}, binary)
        await withMembers(home, [binary], async (nodes) => {
          for (let k = 0; k < sellers; k++) await offer(generator, home, nodes, join(home, `seller-${k}.json`))
          for (const node of nodes) {
            await waitUntil('all have the asks', async () => await metricOf(node, 'paradox_pool_intents') === sellers * asksPerSeller)
          }
        })

        // After a start each member bundles the asks again, as it does while they age, and the others fetch that once.
        return withMembers(home, [binary], async (nodes) => {
          await setTimeout(5 * 1000 * seconds)
          return usageDuring(nodes)
        })
      },
      text: (/** @type {Median} */ m) => [`it receives ${rounded(m((r) => r.received) / 1000)} kB a second`],
      ratios: (/** @type {Ratio} */ ratio) => `${ratio((r) => r.received)} of its bytes`
    },
    resting: {
      title: 'processor time beside 20,000 resting intents, as a multiple of that without them',
      measure: async () => {
        const { stdout } = await run('go', '-C', join(dirname(generator), '..'), 'test', '-vet=off', './node', '-run', '^$',
          '-bench', 'RestingPool', '-benchtime', '50x')
        return Object.fromEntries([...stdout.matchAll(/RestingPool\/(\w+\/\w+).*?([\d.]+) cpu-µs/g)].map(([, name, time]) => [name, Number(time)]))
      },
      text: (/** @type {Median} */ m) => ['slice', 'height'].map((round) => `a ${round}: ` + ['asks', 'buys', 'payments', 'sessions']
        .map((kind) => `${kind} ${m((r) => r[`${round}/${kind}`] / r[`${round}/nothing`]).toFixed(1)}`).join(', '))
    }
  }
}
