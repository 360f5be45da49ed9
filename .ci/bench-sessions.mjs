// The rows of bench.mjs about new players: each opens a session, and its key pays as soon as it can.
import { execFile } from 'node:child_process'
import { randomBytes, randomUUID } from 'node:crypto'
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { setTimeout } from 'node:timers/promises'
import { promisify } from 'node:util'
import { createMemoryStore, createParadoxClient } from '../clients/js/packages/client/dist/index.js'
import { readKeypairFile, readNetworkFile } from '../clients/js/packages/client/dist/node.js'
import { createKeypairSigner } from '../clients/js/packages/core/dist/index.js'
import { heightsDuring } from './bench-heights.mjs'

/** @typedef {import('../clients/js/packages/core/dist/index.js').Signer} Signer */
/** @typedef {import('../clients/js/packages/client/dist/index.js').ParadoxClient} Client */
/** @typedef {{ signer: Signer, client: Client }} Player */
/** @typedef {{ nodes: string[], players: Player[] }} Game */
/** @typedef {{ first: number, own: number }} Times The medians of a key's first payment and of a wallet's, in milliseconds. */
/** @typedef {(figure: (result: any) => number) => number} Median */

const arrivalMs = 3000
// Without prompt_sessions a wallet opens one session per height, so there are more wallets than arrivals in a window.
const wallets = 12
// The arrivals that outlast three windows.
const manyArrivals = 34
// The time between payments of wallets' own keys. A slice follows another after at least 100 ms, so a payment is
// quicker on a quiet network. Neither time divides that between arrivals.
const quietMs = 1300
const busyMs = 110

const bounded = () => ({ signal: AbortSignal.timeout(120_000) })

/** @param {number[]} list */
const median = (list) => list.toSorted((a, b) => a - b)[list.length >> 1]

/**
 * Funds the players of a testnet that runs. Each member serves a quarter of them.
 * @param {string} binary
 * @param {string} home
 * @returns {Promise<Game>}
 */
async function openGame (binary, home) {
  /** @param {string[]} args */
  const paradox = (...args) => promisify(execFile)(binary, args, bounded())
  const network = await readNetworkFile(join(home, 'network.json'))
  /** @type {{ nodes: { api: string }[] }} */
  const settings = JSON.parse(readFileSync(join(home, 'testnet.json'), 'utf8'))
  const nodes = settings.nodes.map((node) => `http://${node.api}`)
  const clients = nodes.map((node) => createParadoxClient({ network, nodes: [node], store: createMemoryStore() }))

  const players = await Promise.all(Array.from({ length: wallets }, async (_, k) => {
    const key = join(home, `player-${k}.json`)
    await paradox('wallet', 'new', '--key', key)
    const signer = await readKeypairFile(key)
    await paradox('testnet', 'fund', signer.address, '--home', home)
    await paradox('wallet', 'deposit', '50', 'TUSD', '--home', join(home, 'you'), '--key', key, '--yes')
    for (const client of clients) {
      const limit = bounded()
      while ((await client.wallet(signer.address, limit)).entries.length === 0) await setTimeout(100)
    }
    return { signer, client: clients[k % clients.length] }
  }))
  return { nodes, players }
}

/**
 * Pays the next player from a player's wallet, and waits for the confirmation.
 * @param {Game} game
 * @param {number} k
 * @param {Signer} [key] is a session key of the wallet.
 */
async function pay ({ players }, k, key) {
  const { signer, client } = players[k % wallets]
  const to = players[(k + 1) % wallets].signer.address
  const payment = { signer: key ?? signer, from: signer.address, to, mint: 'TUSD', amount: '0.01', reference: randomUUID() }
  const { id } = await client.pay(payment, bounded())
  await client.waitFor(id, 'confirmed', bounded())
}

/**
 * Opens a session for a new key, and pays with it.
 * @param {Game} game
 * @param {number} k
 */
async function arrive (game, k) {
  const { signer, client } = game.players[k % wallets]
  const key = createKeypairSigner(randomBytes(32))
  const { id } = await client.openSession({ signer, key: key.address, mint: 'TUSD', maxVolume: '1', actions: ['pay'] }, bounded())
  await client.waitForSession(id, bounded())
  await pay(game, k, key)
}

/**
 * Starts a task at an interval, and returns the median of its milliseconds. A wallet runs one at a time, so a slow
 * machine does not use up the connections that a node allows one address.
 * @param {number} count
 * @param {number} interval is in milliseconds.
 * @param {(k: number) => Promise<void>} task
 */
async function repeat (count, interval, task) {
  /** @type {number[]} */
  const times = []
  const begin = performance.now()
  await Promise.all(Array.from({ length: wallets }, async (_, wallet) => {
    for (let k = wallet; k < count; k += wallets) {
      await setTimeout(Math.max(begin + k * interval - performance.now(), 0))
      const start = performance.now()
      await task(k)
      times.push(performance.now() - start)
    }
  }))
  return median(times)
}

/**
 * Lets players arrive while wallets pay with their own keys.
 * @param {Game} game
 * @param {number} arrivals
 * @param {number} ownMs is the time between those payments.
 * @returns {Promise<Times>}
 */
async function play (game, arrivals, ownMs) {
  const [first, own] = await Promise.all([
    repeat(arrivals, arrivalMs, (k) => arrive(game, k)),
    repeat(Math.floor(arrivals * arrivalMs / ownMs), ownMs, (k) => pay(game, k))
  ])
  return { first, own }
}

/**
 * Returns how many heights settle in a minute while players arrive. The first only starts the clock.
 * @param {Game} game
 */
async function heightsPerMinute (game) {
  const times = (await heightsDuring(game.nodes, () => play(game, manyArrivals, quietMs))).map((height) => height.at)
  if (times.length < 2) throw new Error(`only ${times.length} heights have settled`)
  return 60_000 * (times.length - 1) / (Math.max(...times) - Math.min(...times))
}

/**
 * @param {Median} m
 * @param {(result: any) => Times} times
 */
function timesText (m, times) {
  const [first, own] = [m((r) => times(r).first), m((r) => times(r).own)]
  return `${Math.round(first).toLocaleString('en')} ms, ${(first / own).toFixed(1)} times the ${Math.round(own)} ms of a wallet's own payment`
}

/**
 * Returns the rows. Each measures four members with a window of 30 s, with prompt sessions and without.
 * @param {string} binary funds the players.
 * @param {<T>(home: string, flags: string[], use: () => Promise<T>) => Promise<T>} whileUp runs a testnet during use.
 * @param {string[]} flags are those of the network's parameters and pace.
 */
export function sessionRows (binary, whileUp, flags) {
  /** @param {(game: Game) => Promise<unknown>} use */
  const withAndWithout = (use) => async (/** @type {string} */ home) => {
    const measure = (/** @type {string} */ at, /** @type {string[]} */ more) =>
      whileUp(at, ['--observers', '0', '--window', '30s', ...flags, ...more], async () => use(await openGame(binary, at)))
    return { prompt: await measure(`${home}-prompt`, ['--prompt-sessions']), plain: await measure(home, []) }
  }

  return {
    'first-payment': {
      title: 'with a window: a new session to its first confirmed payment (medians)',
      measure: withAndWithout(async (game) => ({ busy: await play(game, wallets, busyMs), quiet: await play(game, wallets, quietMs) })),
      text: (/** @type {Median} */ m) => [
        `with \`prompt_sessions\` and nine other payments a second ${timesText(m, (r) => r.prompt.busy)}`,
        `on a quiet network ${timesText(m, (r) => r.prompt.quiet)}`,
        `without the parameter ${timesText(m, (r) => r.plain.busy)}`
      ]
    },
    arrivals: {
      title: 'with a window: heights while a session opens every 3 s',
      measure: withAndWithout(heightsPerMinute),
      text: (/** @type {Median} */ m) => [
        `${m((r) => r.prompt).toFixed(1)} a minute with \`prompt_sessions\``,
        `${m((r) => r.plain).toFixed(1)} without`
      ]
    }
  }
}
