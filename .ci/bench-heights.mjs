// The rate that a network sustains when each height is as full as its limit on balance changes allows.
import { setTimeout } from 'node:timers/promises'

/** @typedef {{ at: number, payments: number, changes: number }} Height `at` is when it settled, in milliseconds. */

const pollMs = 50
const fullShare = 0.95 // A leader can stop a little short of the limit.
const leastHeights = 3

/**
 * @param {string} url
 * @returns {Promise<any>}
 */
async function get (url) {
  const answer = await fetch(url, { signal: AbortSignal.timeout(60_000) })
  if (!answer.ok) throw new Error(`${url}: ${answer.status} ${await answer.text()}`)
  return answer.json()
}

/**
 * Returns the heights that the first node reports as settled while some work runs. It rejects if the work does.
 * @param {string[]} nodes their URLs
 * @param {() => Promise<unknown>} work
 * @returns {Promise<Height[]>}
 */
export async function heightsDuring (nodes, work) {
  /** @type {number[]} */
  const times = []
  const before = (await get(`${nodes[0]}/api/status`)).chain.height
  let working = true

  async function watch () {
    for (; working; await setTimeout(pollMs)) {
      const { height } = (await get(`${nodes[0]}/api/status`)).chain
      while (before + times.length < height) times.push(performance.now())
    }
  }
  await Promise.all([watch(), work().finally(() => { working = false })])

  // A member that has fallen behind can lack the record of a height.
  return Promise.all(times.map(async (at, i) => {
    const { outcome } = await Promise.any(nodes.map((node) => get(`${node}/api/rounds/${before + 1 + i}`)))
    return { at, payments: outcome.accepted, changes: outcome.changes }
  }))
}

/**
 * Returns the averages of the heights after the first full one. That one only starts the clock, so neither the
 * start of the load nor an unfinished height at its end counts.
 * @param {Height[]} heights
 * @param {number} maxChanges the network's limit on the balance changes of a height
 * @returns {{ rate: number, seconds: number, payments: number, changes: number, heights: number }}
 */
export function sustained (heights, maxChanges) {
  const first = heights.findIndex((h) => h.changes >= fullShare * maxChanges)
  const counted = first < 0 ? [] : heights.slice(first + 1)
  if (counted.length < leastHeights) {
    throw new Error(`fewer than ${leastHeights} heights settled after a full one: ${JSON.stringify(heights)}`)
  }

  const count = counted.length
  const seconds = (counted[count - 1].at - heights[first].at) / 1000 / count
  const payments = counted.reduce((sum, h) => sum + h.payments, 0) / count
  const changes = counted.reduce((sum, h) => sum + h.changes, 0) / count
  return { rate: payments / seconds, seconds, payments, changes, heights: count }
}
