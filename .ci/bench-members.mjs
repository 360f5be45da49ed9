// Runs the members of a testnet without its launcher, so that each can have another binary or be killed.
import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { setTimeout } from 'node:timers/promises'

/** @typedef {{ name: string, api: string, pid?: number }} Node */

const waitMs = 120_000

/**
 * @param {string} what
 * @param {() => Promise<unknown>} holds
 */
export async function waitUntil (what, holds) {
  for (const end = Date.now() + waitMs; !await holds().catch(() => false); await setTimeout(100)) {
    if (Date.now() > end) throw new Error(`waited in vain until ${what}`)
  }
}

/**
 * @param {Node} node
 * @returns {Promise<any>}
 */
export const statusOf = async (node) => (await fetch(`http://${node.api}/api/status`)).json()

/**
 * @param {Node} node
 * @param {string} name of a metric without labels
 * @returns {Promise<number>}
 */
export async function metricOf (node, name) {
  const metrics = await (await fetch(`http://${node.api}/metrics`)).text()
  return Number(metrics.match(new RegExp(`^${name} (\\S+)`, 'm'))?.[1])
}

/**
 * Returns the processor time of some nodes since their start, on average.
 * @param {Node[]} nodes
 * @returns {Promise<number>}
 */
export async function processorSeconds (nodes) {
  const each = await Promise.all(nodes.map((node) => metricOf(node, 'process_cpu_seconds_total')))
  return each.reduce((sum, seconds) => sum + seconds) / nodes.length
}

/**
 * Runs a stopped testnet during use.
 * @template T
 * @param {string} home
 * @param {string[]} binaries of the members, in turn; the first also runs the chain
 * @param {(nodes: Node[], kill: (name: string) => void) => Promise<T>} use
 * @returns {Promise<T>}
 */
export async function withMembers (home, binaries, use) {
  /** @type {{ rpc: string, nodes: Node[] }} */
  const { rpc, nodes } = JSON.parse(readFileSync(join(home, 'testnet.json'), 'utf8'))
  const started = new Map()

  /** @type {(name: string, binary: string, ...args: string[]) => void} */
  const start = (name, binary, ...args) => {
    const child = spawn(binary, args, { stdio: 'ignore' })
    started.set(name, { child, ended: once(child, 'exit') })
  }

  try {
    start('chain', binaries[0], 'testnet', 'chain', '--home', home)
    await waitUntil('the chain answers', () => fetch(`http://${rpc}`))
    nodes.forEach(({ name }, i) => start(name, binaries[i % binaries.length], 'run', '--home', join(home, 'nodes', name)))
    await waitUntil('the members are connected', async () =>
      (await Promise.all(nodes.map(statusOf))).every((s) => s.synced && s.leader_name && s.peers === nodes.length - 1))

    const running = nodes.map((node) => ({ ...node, pid: started.get(node.name).child.pid }))
    return await use(running, (name) => started.get(name).child.kill('SIGKILL'))
  } finally {
    for (const { child, ended } of [...started.values()].reverse()) {
      child.kill('SIGINT')
      await ended
    }
  }
}

/**
 * Returns the processor time of one binary against that of another, with half the members of one network running each.
 * Whatever slows the machine then slows both. The members' places differ in their work, so a second run swaps them.
 * @param {string} ours
 * @param {string} theirs
 * @param {(run: number) => Promise<string>} newHome returns a stopped testnet that both can run
 * @param {(home: string) => Promise<unknown>} load
 * @returns {Promise<number>}
 */
export async function mixedRatio (ours, theirs, newHome, load) {
  const ratios = []
  for (const binaries of [[ours, theirs], [theirs, ours]]) {
    const home = await newHome(ratios.length)

    ratios.push(await withMembers(home, binaries, async (nodes) => {
      const read = () => Promise.all([0, 1].map((half) => processorSeconds(nodes.filter((_, i) => i % 2 === half))))
      const before = await read()
      await load(home)
      await waitUntil('all members have settled the load', async () =>
        (await Promise.all(nodes.map((node) => metricOf(node, 'paradox_pool_intents')))).every((count) => count === 0))

      const after = await read()
      return (after[0] - before[0]) / (after[1] - before[1])
    }))
  }
  return Math.sqrt(ratios[0] / ratios[1])
}
