// Measures the figures of docs/performance.md and prints its table.
//   [ROWS=lists,idle] [TURNS=1] [PARADOX=FILE] [AGAINST=FILE] [FUNDED=DIR] [ALONE=1] node .ci/bench.mjs
// PARADOX and AGAINST run the nodes and their chain; the load comes from bin/paradox, and the peer is bin/peer.
// In the rows of bench-wallets.mjs, each binary is also the client.
import { execFile, spawn } from 'node:child_process'
import { once } from 'node:events'
import { accessSync, appendFileSync, constants, cpSync, existsSync, mkdtempSync, readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs'
import { cpus, tmpdir } from 'node:os'
import { dirname, join, resolve } from 'node:path'
import { setTimeout } from 'node:timers/promises'
import { fileURLToPath } from 'node:url'
import { promisify } from 'node:util'
import { backendRows } from './bench-backends.mjs'
import { clientRows } from './bench-clients.mjs'
import { heightsDuring, sustained } from './bench-heights.mjs'
import { mixedRatio, processorSeconds, statusOf, withMembers } from './bench-members.mjs'
import { referenceRows } from './bench-references.mjs'
import { sessionRows } from './bench-sessions.mjs'
import { trafficRows } from './bench-traffic.mjs'
import { walletRows } from './bench-wallets.mjs'

const generator = join(dirname(fileURLToPath(import.meta.url)), '..', 'bin', 'paradox')
const paradox = resolve(process.env.PARADOX || generator)
const x402 = fileURLToPath(new URL('../clients/js/test/bench/x402.js', import.meta.url))
const against = process.env.AGAINST && resolve(process.env.AGAINST)
const peer = join(dirname(generator), 'peer')
const turns = Number(process.env.TURNS || 1)
const minutes = 60_000
const wallets = 10_000
const payments = 20_000
const backlog = 130_000 // about 100,000 of them are pooled at once
const crowd = 50_000 // payments: five heights of max_intents
const largeHeight = 20_000 // the max_wallets that the founding guide advises
const idleSeconds = 20

const run = (command, args) => promisify(execFile)(command, args.map(String), { timeout: 30 * minutes })
const nodesOf = (home) => JSON.parse(readFileSync(join(home, 'testnet.json'), 'utf8')).nodes
const number = (x, digits = 0) => x.toLocaleString('en', { minimumFractionDigits: digits, maximumFractionDigits: digits })

// whileUp runs a testnet during use.
async function whileUp (home, flags, use, binary = paradox) {
  const args = ['testnet', 'up', '--home', home, '--intents', '0', ...flags.map(String)]
  const testnet = spawn(binary, args, { stdio: ['ignore', 'ignore', 'pipe'] })
  const ended = once(testnet, 'exit')
  let text = ''
  const ready = new Promise((resolve) => testnet.stderr.on('data', (d) => {
    if ((text += d).includes('nodes are ready')) resolve(true)
  }))

  try {
    if (await Promise.race([ready, ended, setTimeout(2 * minutes, false, { ref: false })]) !== true) {
      throw new Error(`the network did not get ready within two minutes:\n${text}`)
    }
    return await use()
  } finally {
    testnet.kill('SIGINT')
    await ended
  }
}

// load runs `paradox bench load` and returns its report.
async function load (home, flags) {
  const args = Object.entries({ weights: 'zipf', ...flags }).map(([name, value]) => `--${name}=${value}`)
  return JSON.parse((await run(generator, ['bench', 'load', '--home', home, '--json', ...args])).stdout)
}

// flood submits payments that are all due at once.
async function flood (home, count, flags) {
  const r = await load(home, { wallets, rate: 10 * count, duration: '100ms', settle: '2m', ...flags })
  if (r.accepted !== count || !r.settled_rate) throw new Error(`not all of ${count} payments were settled: ${JSON.stringify(r)}`)
  return r
}

async function idle (home) {
  await setTimeout(5000) // for what follows the last height
  const before = await processorSeconds(nodesOf(home))
  await setTimeout(1000 * idleSeconds)
  return { share: (await processorSeconds(nodesOf(home)) - before) / idleSeconds }
}

// setPace changes the pace of a stopped testnet's chain, and returns the one that it had.
function setPace (home, pace) {
  const file = join(home, 'testnet.json')
  const settings = JSON.parse(readFileSync(file, 'utf8'))
  writeFileSync(file, JSON.stringify({ ...settings, pace }))
  return settings.pace
}

// fund founds four members and funds wallets. That takes dozens of waits for finality, so the chain has the quick
// pace meanwhile. It raises chain.reads itself, which the launcher of commit 5306189 does not.
async function fund (home, flags, count, binary) {
  await whileUp(home, ['--observers', 0, ...flags], () => {}, binary)
  for (const node of nodesOf(home)) appendFileSync(join(home, 'nodes', node.name, 'config.toml'), '\n[chain]\nreads = 10000\n')
  const pace = setPace(home, 'quick')
  await whileUp(home, [], () => load(home, { wallets: count, rate: 1, duration: '1s', list: 1 }), binary)
  setPace(home, pace)
}

// copyFunded gives a turn its own copy of a funded network, so that all turns begin with the same state.
async function copyFunded (original, home, flags, count, binary) {
  if (!existsSync(original)) {
    console.error(`funding ${number(count)} wallets`)
    await fund(home, flags, count, binary)
    cpSync(home, `${original}.part`, { recursive: true })
    renameSync(`${original}.part`, original)
    return
  }
  cpSync(original, home, { recursive: true })
}

// keptFunded gives a turn a funded network that FUNDED keeps between runs. AGAINST founds it, because a newer binary
// opens the homes of an older one.
const keptAt = (name) => join(process.env.FUNDED || dir, name)
const keptFunded = (name, home, flags, count) => copyFunded(keptAt(name), home, flags, count, against || paradox)

const localHome = (home) => keptFunded('local', home, [], wallets)

// local runs four members with the local parameters and the funded wallets during use. Each binary funds its own
// network, since it would otherwise migrate the other's homes during every turn.
async function local (home, use, binary = paradox) {
  const name = against && binary !== against ? 'local-own' : 'local'
  await copyFunded(keptAt(name), home, [], wallets, binary)
  return whileUp(home, [], use, binary)
}

const founding = (pace) => ['--founding-params', '--pace', pace]

const crowdedHome = (home, count, maxWallets) =>
  keptFunded(`solana-${count}-${maxWallets}`, home, [...founding('solana'), '--max-wallets', maxWallets], count)

// Equal weights leave netting the least to save.
const crowdedLoad = (home, count) => flood(home, crowd, { wallets: count, weights: 'uniform', list: 250, 'in-flight': 16, settle: '5m' })

// crowded settles a flood at Solana's pace. The clock runs until all have settled, because the processor time that a
// backlog took to admit would otherwise count against the rate.
async function crowded (home, count, maxWallets) {
  await crowdedHome(home, count, maxWallets)
  const r = await whileUp(home, [], () => crowdedLoad(home, count))
  return { ...r, rate: r.settled_rate, seconds: crowd / r.settled_rate / r.heights }
}

// goBenchmark returns the metrics of a Go benchmark, by their units.
async function goBenchmark (path, name, times, ...args) {
  const { stdout } = await run('go', ['-C', join(dirname(generator), '..'), 'test', '-vet=off', ...[path].flat(), '-run', '^$',
    '-bench', name, '-benchtime', `${times}x`, '-timeout', '30m', '-args', ...args])
  return Object.fromEntries([...stdout.matchAll(/\t *([\d.]+) (\S+)/g)].map(([, value, unit]) => [unit, Number(value)]))
}

// limited measures the rate of full heights at 13 s of finality, with a load a little above what they can take. The
// backlog stays small, because a leader finds more payments among the same wallets in a large one.
async function limited (home, count) {
  await keptFunded(`towerbft-${count}`, home, founding('towerbft'), count)
  const { params } = JSON.parse(readFileSync(join(home, 'network.json'), 'utf8'))
  const members = nodesOf(home).map((node) => `http://${node.api}`)

  return whileUp(home, [], async () => sustained(await heightsDuring(members, async () => {
    // With few requests at once, a slow machine delays the lists instead of letting them time out.
    const r = await load(home, { rate: 200, duration: '95s', wallets: count, weights: 'uniform', list: 100, 'in-flight': 16, settle: '0s' })
    if (r.accepted !== r.intents) throw new Error(`not all payments were accepted: ${JSON.stringify(r)}`)
  }), params.max_wallets))
}

// diskBytes returns what the first member's home takes on disk.
const diskBytes = async (home) => 1024 * parseInt((await run('du', ['-sk', join(home, 'nodes', nodesOf(home)[0].name)])).stdout)

// pooled measures a backlog, and adds what a payment has left on the disk of a stopped member.
async function pooled (home) {
  const r = await local(home, () => flood(home, backlog, { list: 250, 'in-flight': 16 }))
  return { ...r, disk: (await diskBytes(home) - await diskBytes(keptAt('local'))) / backlog }
}

// committee runs 21 members with ten payments a second.
const committee = (home, observers) => whileUp(home, ['--members', 21, '--observers', observers],
  () => load(home, { wallets: 100, rate: 10, duration: '15s', list: 1, settle: '20s' }))

// cometbft measures a form of the peer with the load of a flood.
async function cometbft (form, list, callers) {
  const args = Object.entries({ form, list, callers, payments, wallets }).map(([name, value]) => `-${name}=${value}`)
  return JSON.parse((await run(peer, args)).stdout)
}

// paced runs four members at the pace of Solana: with a window of 30 s, or with a tick of 1 s.
const paced = (home, window, use, binary) =>
  whileUp(home, ['--observers', 0, '--pace', 'solana', ...(window ? ['--window', '30s'] : [])], () => use(home), binary)

// lamports returns what the members' fee payers hold together.
async function lamports (home) {
  const { rpc, nodes } = JSON.parse(readFileSync(join(home, 'testnet.json'), 'utf8'))
  let sum = 0
  for (const node of nodes) {
    const { settling } = await (await fetch(`http://${node.api}/api/status`)).json()
    const body = JSON.stringify({ jsonrpc: '2.0', id: 1, method: 'getBalance', params: [settling.payer] })
    sum += (await (await fetch(`http://${rpc}`, { method: 'POST', headers: { 'content-type': 'application/json' }, body })).json()).result.value
  }
  return sum
}

// funded waits for the height with which a load ends its funding, and returns the lamports after it.
async function funded (home) {
  const signal = AbortSignal.timeout(5 * minutes)
  while ((await (await fetch(`http://${nodesOf(home)[0].api}/api/status`, { signal })).json()).chain.height === 0) await setTimeout(50)
  return lamports(home)
}

// steady submits 100 payments a second among 1,000 wallets, and adds what 3,000 of them cost on chain.
async function steady (home, duration) {
  const [r, before] = await Promise.all([load(home, { wallets: 1000, rate: 100, duration, list: 1 }), funded(home)])
  if (r.accepted !== r.intents || !r.settled_rate) throw new Error(`not all payments were settled: ${JSON.stringify(r)}`)
  const share = 3000 / r.accepted
  return { ...r, lamports: share * (before - await lamports(home)), changes: share * r.heights * r.changes_per_height }
}

// openSessions lets a new wallet open a session every 15 s during use. Each ends soon, since a wallet can have only 16.
async function openSessions (home, use) {
  const key = join(home, 'player.json')
  const wallet = (...args) => run(generator, [...args, '--home', join(home, 'you'), '--key', key, '--yes'])
  const newAddress = async (file) => {
    await run(generator, ['wallet', 'new', '--key', file])
    return (await run(generator, ['wallet', 'address', '--key', file])).stdout.trim()
  }
  await run(generator, ['testnet', 'fund', await newAddress(key), '--home', home])
  await wallet('wallet', 'deposit', 50, 'TUSD')

  const result = use()
  const ended = result.then(() => true, () => true)
  for (let n = 0; !await Promise.race([ended, setTimeout(15_000, false, { ref: false })]); n++) {
    await wallet('session', 'open', await newAddress(join(home, `session-${n}.json`)), 1, 'TUSD', '--action', 'pay', '--life', '2m')
  }
  return result
}

// pauses submits ten payments a second to a network with a window of 30 s, for five minutes and so over several heights.
function pauses (home, pace, around = (_, use) => use()) {
  const few = { wallets: 100, weights: 'uniform', list: 1 }
  return whileUp(home, ['--observers', 0, ...founding(pace), '--window', '30s'], async () => {
    await load(home, { ...few, rate: 1, duration: '1s', settle: '2m' }) // funds the wallets
    const r = await around(home, () => load(home, { ...few, rate: 10, duration: '5m', settle: '0s' }))
    if (r.confirmed.count !== r.intents) throw new Error(`not all payments were confirmed: ${JSON.stringify(r)}`)
    return r
  })
}

// oneDown kills the member that leads the next height, and submits to the other three for three windows.
// It runs the nodes itself, because the launcher would start that member again.
async function oneDown (home) {
  const few = { wallets: 100, list: 1, settle: '0s' }
  await paced(home, true, () => load(home, { ...few, rate: 1, duration: '1s', settle: '1m' })) // funds the wallets

  return withMembers(home, [paradox], async (nodes, kill) => {
    const down = (await statusOf(nodes[0])).leader_name
    kill(down)
    await setTimeout(5000)
    const node = nodes.filter((n) => n.name !== down).map((n) => `http://${n.api}`).join(',')
    const r = await load(home, { ...few, rate: 20, duration: '89s', node })
    if (r.confirmed.count !== r.intents) throw new Error(`not all payments were confirmed: ${JSON.stringify(r)}`)
    return r
  })
}

// burst returns the rate of a flood in lists, up to the last confirmation or decision of a list's last payment.
async function burst (home, until, settle) {
  const r = await load(home, { wallets: 1000, rate: 10 * payments, duration: '100ms', list: 250, settle })
  if (r.accepted !== payments || r[until].count !== payments / 250) throw new Error(`not all lists were ${until}: ${JSON.stringify(r)}`)
  return 1000 * payments / r[until].max_ms
}

const rateText = (m) => [`${number(m((r) => r.rate))} a second`, `${number(m((r) => r.processor_ms), 2)} ms of processor time each`]

const generatorText = (m) => `its generator takes ${number(1000 * m((r) => r.generator_ms))} µs each`
const peerText = (m) => [...rateText(m), `${number(m((r) => r.executed_rate))} a second until executed`, generatorText(m)]

const rateRatios = (ratio) =>
  `${ratio((r) => r.rate)} times its rate at ${ratio((r) => r.processor_ms)} of its processor time`

// Paradox has one clock, which also runs until it has settled and indexed the last payment.
const peerRatios = (ratio) => `${rateRatios(ratio)}, and ${ratio((r) => r.executed_rate ?? r.rate)} times its rate until executed`

// rateRow returns the row of a flood. The peer has no client that joins submissions, so it runs only without.
const rateRow = (title, list, callers, join = false) => ({
  title,
  measure: async (home, binary) => {
    const r = await local(home, () => flood(home, payments, { list, 'in-flight': callers, join }), binary)
    return { ...r, rate: r.settled_rate }
  },
  text: (m) => [
    ...rateText(m),
    generatorText(m),
    `a height has ${number(m((r) => r.intents_per_height))} payments and ${number(m((r) => r.changes_per_height))} balance changes`
  ],
  ratios: rateRatios,
  peers: join
    ? []
    : [
        { title: 'the peer', measure: () => cometbft('payments', list, callers), text: peerText, ratios: peerRatios },
        { title: 'its fastest form', measure: () => cometbft('fastest', list, callers), text: peerText, ratios: peerRatios }
      ]
})

const heightText = (m, payments, changes) =>
  `a height every ${number(m((r) => r.seconds), 1)} s has ${number(m(payments))} payments and ${number(m(changes))} balance changes`

const crowdedText = (m) => [
  ...rateText(m),
  heightText(m, (r) => r.intents_per_height, (r) => r.changes_per_height),
  `at most ${number(m((r) => r.memory_bytes, Math.max) / 2 ** 20)} MiB resident`
]

const crowdedRow = (count) => ({
  title: `${number(count)} wallets at Solana's pace, with a \`max_wallets\` of ${number(largeHeight)}`,
  measure: (home) => crowded(home, count, largeHeight),
  text: crowdedText,
  peers: [{
    title: 'with the default of 3,000',
    measure: (home) => crowded(home, count, 3000),
    text: crowdedText,
    ratios: (ratio) => `${ratio((r) => r.rate)} times its rate`,
    subject: 'the larger height'
  }]
})

const mixedRow = (title, newHome, load) => ({
  title: `two members of each binary in one network: ${title}`,
  measure: (home) => mixedRatio(paradox, against, (run) => newHome(`${home}-${run}`).then(() => `${home}-${run}`), load),
  text: (m) => [
    `${number(m(Number), 2)} (${number(m(Number, Math.min), 2)} to ${number(m(Number, Math.max), 2)}) of the other's processor time`
  ]
})

const populationRow = (count) => ({
  title: `one member, ${number(count)} wallets`,
  measure: () => goBenchmark('./node', 'Population', crowd, '-population', count),
  text: (m) => [
    `${number(m((r) => r['cpu-µs/intent']))} µs of processor time each`,
    `it votes ${number(m((r) => r['s-to-vote']), 1)} s after its start`,
    `at most ${number(m((r) => r['MiB-resident'], Math.max))} MiB resident`
  ]
})

const smallerPopulation = (count) => ({
  ...populationRow(count), subject: 'the million', ratios: (ratio) => `${ratio((r) => r['cpu-µs/intent'])} times its cost`
})

const limitedRow = (count) => ({
  title: `full heights at 13 s of finality, ${number(count)} wallets`,
  measure: (home) => limited(home, count),
  text: (m) => [`${number(m((r) => r.rate))} a second`, heightText(m, (r) => r.payments, (r) => r.changes)]
})

const pauseRow = (title, pace, around) => ({
  title: `with a window: the pause ${title}`,
  measure: (home) => pauses(home, pace, around),
  text: (m) => [
    `${number(100 * m((r) => r.confirmed_late / r.intents))} % of payments wait for over a second`,
    `the longest wait is ${number(m((r) => r.confirmed.max_ms) / 1000, 1)} s`,
    `${m((r) => r.heights)} heights`
  ]
})

const latencyText = (m) => [`${number(m((r) => r.decided.p50_ms))} ms (median)`, `settled after ${number(m((r) => r.settled.p50_ms))} ms`]

const committeeText = (m) => [
  m((r) => r.unsettled) > 0
    ? `does not keep up: ${m((r) => r.unsettled)} of ${m((r) => r.accepted)} payments unsettled 20 s after the last`
    : `settled after ${number(m((r) => r.settled.p50_ms) / 1000, 1)} s (median)`,
  `${m((r) => r.heights)} heights`,
  `${number(m((r) => r.processor_ms) / 1000, 2)} s of the members' processor time per payment`
]

// Each row has its title, its measurement, and its text, which gets the median of a figure over the turns.
// A turn also measures the row's peers, and the binary AGAINST if the row has ratios.
const rows = {
  lists: rateRow('payments in lists of 250', 250, 256),
  singles: rateRow('single payments of 64 callers, plain HTTP', 1, 64),
  'singles-16': rateRow('single payments of 16 callers, plain HTTP', 1, 16),
  joined: rateRow('single payments of 64 callers, Go client', 1, 64, true),
  'solana-10k': crowdedRow(10_000),
  'solana-100k': crowdedRow(100_000),
  'mixed-lists': mixedRow('lists', localHome, (home) => flood(home, payments, { list: 250, 'in-flight': 256 })),
  'mixed-singles': mixedRow('singles', localHome, (home) => flood(home, payments, { list: 1, 'in-flight': 64, join: false })),
  'mixed-100k': mixedRow('100,000 wallets', (home) => crowdedHome(home, 100_000, largeHeight), (home) => crowdedLoad(home, 100_000)),
  million: { ...populationRow(1_000_000), peers: [smallerPopulation(100_000), smallerPopulation(10_000)] },
  reads: {
    title: 'reads among 100,000 wallets after 100,000 heights, against 1,000 and 100',
    measure: () => goBenchmark('./node', 'OldHome', 1, '-old', 100_000, '-paradox', paradox),
    text: (m) => [
      ...Object.entries({ history: 'a short history', search: "a shop's search", payout: 'the plan of a payout' }).map(([read, name]) =>
        `${name} takes ${number(m((r) => r[`${read}-cpu-ms`]), 1)} ms of processor time, ${number(m((r) => r[`${read}-ratio`]), 2)} times as much`),
      `a start takes ${number(m((r) => r['start-cpu-s']), 1)} s, and indexing the home ${number(m((r) => r['migration-cpu-s']))} s`,
      `the indexes have ${number(m((r) => r['B/payment']))} bytes per payment and ${number(m((r) => r['B/event']))} per event`
    ]
  },
  market: {
    title: "the market's first page among 20,000 offers, against 200 (medians)",
    measure: () => goBenchmark('./node', 'MarketPage', 1),
    text: (m) => Object.entries({ grid: 'with catalogues', list: 'without' }).map(([form, name]) =>
      `${name} ${number(m((r) => r[`${form}-ms`]), 1)} ms of processor time, ${number(m((r) => r[`${form}-ratio`]), 2)} times as much`)
  },
  epochs: {
    title: 'a receipt after 100 changes of members, against none, for a client that knows them',
    measure: () => goBenchmark('./node/api', 'Epochs', 1, '-all-clients'),
    text: (m) => Object.entries({ go: 'Go', js: 'JavaScript', python: 'Python' }).map(([client, name]) =>
      `${name} takes ${number(m((r) => r[`${client}-cpu-ratio`]), 2)} times the processor time and ${number(m((r) => r[`${client}-bytes-ratio`]), 2)} times the bytes`)
  },
  joining: {
    title: "a joining node's watcher and database, while 3 million earlier events arrive",
    measure: () => goBenchmark('./chain/watch', 'Joining', 1),
    text: (m) => [
      `the heap peaks at ${number(m((r) => r['heap-B']) / 1e6)} MB, ${number(m((r) => r['heap-B'] / r['young-heap-B']), 2)} times that at 300,000 events`,
      `its median is ${number(m((r) => r['median-B'] / r['young-median-B']), 2)} times that`,
      `the disk peaks at ${number(m((r) => r['disk-B'] / r['events-B']), 2)} times the events' ${number(m((r) => r['events-B']) / 1e6)} MB`
    ]
  },
  'old-start': {
    title: 'from start to first receipt at a million thinned heights, against 10,000',
    measure: () => goBenchmark(['-tags', 'upgrade', './test/e2e/years'], 'Start', 9, '-paradox', paradox),
    text: (m) => [
      `${number(m((r) => r['start-s']), 2)} s, ${number(m((r) => r.ratio), 2)} times as long`,
      `a thinned height takes ${number(m((r) => r['B/height']))} bytes`
    ]
  },
  'towerbft-10k': limitedRow(10_000),
  'towerbft-100k': limitedRow(100_000),
  founder: {
    title: 'one payment, submitted to decided, with the parameters of `network create`',
    measure: (home) => whileUp(home, ['--observers', 0, ...founding('solana')],
      () => load(home, { wallets: 20, rate: 0.5, duration: '14s', list: 1 })), // No payment waits for the tick.
    text: latencyText
  },
  latency: {
    title: 'one payment, submitted to decided, with the local parameters',
    measure: (home, binary) => local(home, () => load(home, { wallets, rate: 1.5, duration: '10s', list: 1 }), binary),
    text: latencyText,
    ratios: (ratio) => `${ratio((r) => r.decided.p50_ms)} of its time`
  },
  idle: {
    title: 'an idle member of four',
    measure: (home) => local(home, () => idle(home)),
    text: (m) => [`${number(100 * m((r) => r.share), 1)} % of a core`]
  },
  sizing: {
    title: 'a member of four at 100 payments a second',
    measure: (home) => local(home, () => load(home, { wallets, rate: 100, duration: '15s', list: 1 })),
    text: (m) => [
      `${number(m((r) => r.processor_ms * r.rate / r.nodes) / 10)} % of a core`,
      `${number(m((r) => r.memory_bytes) / 2 ** 20)} MiB resident`
    ]
  },
  memory: {
    title: 'a member with a backlog',
    measure: pooled,
    text: (m) => [
      `${number(m((r) => r.memory_bytes) / 2 ** 20)} MiB resident with ${number(m((r) => r.pooled))} intents pooled`,
      `${number(m((r) => r.held_bytes) / 2 ** 20)} MiB held by Go`,
      `${number(m((r) => r.disk) / 1000, 1)} kB of disk per payment`
    ]
  },
  members: { title: '21 members, 10 payments a second', measure: (home) => committee(home, 0), text: committeeText },
  observers: { title: '21 members and 20 observers, the same load', measure: (home) => committee(home, 20), text: committeeText },
  confirm: {
    title: 'with a window: one payment, submitted to confirmed',
    measure: (home, binary) => paced(home, true, () => load(home, { wallets: 20, rate: 3, duration: '7s', list: 1, settle: '0s' }), binary),
    text: (m) => [`${number(m((r) => r.confirmed.p50_ms))} ms (median)`],
    ratios: (ratio) => `${ratio((r) => r.confirmed.p50_ms)} of its time`
  },
  chain: {
    title: 'with a window: ten payments, each spending the one before',
    measure: (home) => paced(home, true, () => load(home, { wallets: 2, chain: 10 })),
    text: (m) => [`confirmed after ${number(m((r) => r.took_ms))} ms`, `heights: ${m((r) => r.heights)}`]
  },
  window: {
    title: '100 payments a second: a window of 30 s against a tick of 1 s',
    measure: async (home) => ({
      window: await paced(`${home}-window`, true, (at) => steady(at, '59s')), // two heights, and the pause between them
      tick: await paced(home, false, (at) => steady(at, '15s'))
    }),
    text: (m) => [
      `confirmed after ${number(m((r) => r.window.confirmed.p50_ms))} ms (median) and ${number(m((r) => r.window.confirmed.p99_ms))} ms (99th percentile)`,
      `3,000 payments cost ${number(m((r) => r.window.lamports))} lamports against ${number(m((r) => r.tick.lamports))}`,
      `they change ${number(m((r) => r.window.changes))} balances against ${number(m((r) => r.tick.changes))}`
    ]
  },
  'pause-solana': pauseRow("at Solana's pace", 'solana'),
  'pause-towerbft': pauseRow('at 13 s of finality', 'towerbft'),
  'pause-sessions': pauseRow('at 13 s of finality, while a session opens every 15 s', 'towerbft', openSessions),
  ...walletRows(paradox, paced),
  ...clientRows(paradox, whileUp),
  ...backendRows(paradox, whileUp),
  ...referenceRows(paradox, whileUp, goBenchmark),
  ...sessionRows(generator, whileUp, founding('solana')),
  peers: {
    title: 'with a window: a lone payment through the peers, from its nonce to its confirmation (medians)',
    measure: (home) => paced(home, true, () => goBenchmark('./cli', 'Confirmation', 40, '-running', home)),
    text: (m) => [['ms', 'on an open connection'], ['ms-cold', 'from a cold start']].map(([unit, when]) =>
      `${number(m((r) => r[`${unit}-peers`]))} ms ${when}, ` +
      `${number(m((r) => r[`${unit}-peers`] / r[`${unit}-http`]), 2)} times that over HTTP`)
  },
  observer: {
    title: 'with a window: payments in a row, confirmed at a member and at an observer with a single link (medians)',
    measure: () => goBenchmark('./node', 'ObserverWithOneLink', 60),
    text: (m) => [`the observer confirms ${number(m((r) => r['observer-ms'] - r['member-ms']))} ms after the member`]
  },
  ...trafficRows({ generator, paradox }, whileUp, load),
  down: {
    title: 'with a window: 20 payments a second while one member of four is down',
    measure: oneDown,
    text: (m) => [`confirmed after ${number(m((r) => r.confirmed.p50_ms))} ms (median) and ${number(m((r) => r.confirmed.p95_ms))} ms (95th percentile)`]
  },
  slices: {
    title: 'payments in lists of 250, with a window and without',
    measure: async (home) => ({
      window: await paced(`${home}-window`, true, (at) => burst(at, 'confirmed', '0s')),
      tick: await paced(home, false, (at) => burst(at, 'decided', '2m'))
    }),
    text: (m) => [`${number(m((r) => r.window))} confirmed a second`, `${number(m((r) => r.window / r.tick), 2)} times the ${number(m((r) => r.tick))} decided without`]
  },
  x402: {
    title: 'x402: one handler behind Paradox against @x402/svm',
    measure: (home) => paced(home, true, async () => JSON.parse((await run(process.execPath, [x402, home])).stdout)),
    text: (m) => [
      `a request costs ${number(m((r) => r.paradox.lamports))} lamports against ${number(m((r) => r.svm.lamports))}`,
      `one after the other takes ${number(m((r) => r.paradox.median_ms))} ms against ${number(m((r) => r.svm.median_ms))} ms (medians)`,
      `${number(m((r) => r.paradox.processor_ms), 1)} ms of processor time each against ${number(m((r) => r.svm.processor_ms), 1)} ms`,
      `a scheme that checks nothing takes ${number(m((r) => r.none.processor_ms), 1)} ms of it`,
      `a metered request takes ${number(m((r) => r.metered.intents), 2)} intents, and ${number(m((r) => r.metered.processor_ms / r.fixed.processor_ms), 2)} times the processor time`
    ]
  }
}

function median (...values) {
  const sorted = values.sort((a, b) => a - b)
  return (sorted[(sorted.length - 1) >> 1] + sorted[sorted.length >> 1]) / 2
}

// medianOf returns the function that gives the median of a figure over some results, or another summary of it.
const medianOf = (results) => (figure, summary = median) => summary(...results.map(figure))

// ratioOf returns the function that gives the ratio of two contenders' medians, with the range of the turns' own ratios.
const ratioOf = (ours, theirs) => (figure) => {
  const ratio = number(medianOf(ours)(figure) / medianOf(theirs)(figure), 2)
  const each = ours.map((result, turn) => figure(result) / figure(theirs[turn]))
  return each.length === 1 ? ratio : `${ratio} (${number(Math.min(...each), 2)} to ${number(Math.max(...each), 2)})`
}

// contendersOf returns what a turn of a row measures, one after the other. The first is Paradox.
function contendersOf (row) {
  const other = { title: `the binary ${against}`, measure: (home) => row.measure(home, against), text: row.text }
  const peers = process.env.ALONE ? [] : row.peers ?? []
  return [row, ...(against && row.ratios ? [other] : []), ...peers].map((c) => ({ ...c, results: [] }))
}

// measure returns the lines of a row. It reports the figures of each turn as they come.
async function measure (name) {
  const contenders = contendersOf(rows[name])
  for (let turn = 1; turn <= turns; turn++) {
    for (const c of contenders) {
      const parent = mkdtempSync(join(dir, `${name}-`))
      const result = await c.measure(join(parent, 'net'))
      rmSync(parent, { recursive: true })
      c.results.push(result)
      console.error(`${number(process.uptime())} s, ${name}, turn ${turn}, ${c.title}: ${c.text(medianOf([result])).join('; ')}`)
    }
  }

  const [ours, ...others] = contenders
  const text = (c) => c.text(medianOf(c.results)).join('; ')
  const ratios = (c) => `${c.subject ?? 'Paradox'} has ${(c.ratios ?? ours.ratios)(ratioOf(ours.results, c.results))}`
  return [
    `| \`${name}\` | ${ours.title} | ${text(ours)} |`,
    ...others.map((c) => `| | ${c.title} | ${text(c)}; ${ratios(c)} |`)
  ]
}

function refuse (problem) {
  console.error(problem)
  process.exit(2)
}

// The rows at Solana's pace also answer to the name of its consensus, Alpenglow.
const usual = Object.keys(rows).filter((name) => against || !name.startsWith('mixed-'))
const chosen = process.env.ROWS ? process.env.ROWS.replaceAll('alpenglow', 'solana').split(',') : usual
const unknown = chosen.filter((name) => !Object.hasOwn(rows, name))
if (unknown.length > 0) refuse(`ROWS: there is no row ${unknown.join(', ')}; choose from ${Object.keys(rows).join(', ')}`)
if (!against && chosen.some((name) => !usual.includes(name))) refuse('the mixed rows need another binary: set AGAINST=FILE')
if (!Number.isInteger(turns) || turns < 1) refuse(`TURNS: ${process.env.TURNS} is not a positive whole number`)
for (const [name, binary] of [['PARADOX', paradox], ['AGAINST', against]]) {
  try {
    if (binary) accessSync(binary, constants.X_OK)
  } catch {
    refuse(`${name}: ${binary} is not a program; build one with go build -o FILE ./cmd/paradox`)
  }
}

console.log(`${(await run(paradox, ['--version'])).stdout.trim()}, on ${cpus().length} cores of ${cpus()[0].model}; turns: ${turns}\n`)
console.log('| row | what | measured |\n|---|---|---|')
const dir = mkdtempSync(join(tmpdir(), 'paradox-bench-'))
try {
  for (const name of chosen) {
    const lines = await measure(name).catch((error) => { // A row that fails does not cost the others their figures.
      console.error(error.message)
      process.exitCode = 1
      return [`| \`${name}\` | ${rows[name].title} | failed |`]
    })
    console.log(lines.join('\n'))
  }
} finally {
  rmSync(dir, { recursive: true, force: true })
}
