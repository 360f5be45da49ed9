// Measures the figures of docs/performance.md and prints its table.
//   [ROWS=lists,idle] [TURNS=1] [PARADOX=another/binary] [COMETBFT=path/to/cometbft] node .ci/bench.mjs
// PARADOX runs the nodes and their chain; the load always comes from bin/paradox.
import { execFile, spawn } from 'node:child_process'
import { once } from 'node:events'
import { appendFileSync, mkdtempSync, readFileSync, rmSync } from 'node:fs'
import { cpus, tmpdir } from 'node:os'
import { dirname, join, resolve } from 'node:path'
import { setTimeout } from 'node:timers/promises'
import { fileURLToPath } from 'node:url'
import { promisify } from 'node:util'
import { decidedRate } from './bench-cometbft.mjs'

const generator = join(dirname(fileURLToPath(import.meta.url)), '..', 'bin', 'paradox')
const paradox = resolve(process.env.PARADOX || generator)
const x402 = fileURLToPath(new URL('../clients/js/test/bench/x402.js', import.meta.url))
const cometbft = process.env.COMETBFT
const minutes = 60_000
const wallets = 10_000
const payments = 20_000
const backlog = 130_000 // about 100,000 of them are pooled at once
const idleSeconds = 20

const run = (command, args) => promisify(execFile)(command, args.map(String), { timeout: 10 * minutes })
const nodesOf = (home) => JSON.parse(readFileSync(join(home, 'testnet.json'), 'utf8')).nodes
const number = (x, digits = 0) => x.toLocaleString('en', { minimumFractionDigits: digits, maximumFractionDigits: digits })

// whileUp runs a testnet during use.
async function whileUp (home, flags, use) {
  const args = ['testnet', 'up', '--home', home, '--intents', '0', ...flags.map(String)]
  const testnet = spawn(paradox, args, { stdio: ['ignore', 'ignore', 'pipe'] })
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
  const args = Object.entries(flags).map(([name, value]) => `--${name}=${value}`)
  return JSON.parse((await run(generator, ['bench', 'load', '--home', home, '--weights=zipf', '--json', ...args])).stdout)
}

// flood submits payments that are all due at once.
async function flood (home, count, flags) {
  const r = await load(home, { wallets, rate: 10 * count, duration: '100ms', settle: '2m', ...flags })
  if (r.accepted !== count || !r.settled_rate) throw new Error(`not all of ${count} payments were settled: ${JSON.stringify(r)}`)
  return r
}

// processorSeconds returns the processor time of a testnet's nodes, on average.
async function processorSeconds (home) {
  const nodes = nodesOf(home)
  let sum = 0
  for (const node of nodes) {
    const metrics = await (await fetch(`http://${node.api}/metrics`)).text()
    sum += Number(metrics.match(/^process_cpu_seconds_total (\S+)/m)[1])
  }
  return sum / nodes.length
}

async function idle (home) {
  await setTimeout(5000) // for what follows the last height
  const before = await processorSeconds(home)
  await setTimeout(1000 * idleSeconds)
  return { share: (await processorSeconds(home) - before) / idleSeconds }
}

// fund founds four members and funds the wallets. It raises chain.reads itself, which the launcher of
// commit 5306189 does not.
async function fund (home) {
  await whileUp(home, ['--observers', 0], () => {})
  for (const node of nodesOf(home)) appendFileSync(join(home, 'nodes', node.name, 'config.toml'), '\n[chain]\nreads = 10000\n')
  await whileUp(home, [], () => load(home, { wallets, rate: 1, duration: '1s', list: 1 }))
}

// committee runs 21 members with ten payments a second.
const committee = (home, observers) => whileUp(home, ['--members', 21, '--observers', observers],
  () => load(home, { wallets: 100, rate: 10, duration: '15s', list: 1, settle: '20s' }))

// rate measures a flood, and then CometBFT with as many transactions, callers and lists of that length.
async function rate (home, list, callers, join = false) {
  const r = await whileUp(home, [], () => flood(home, payments, { list, 'in-flight': callers, join }))
  return { ...r, peer: cometbft ? await decidedRate(cometbft, payments, list, callers) : NaN }
}

// paced runs four members at the pace of Solana: with a window of 30 s, or with a tick of 1 s.
const paced = (home, window, use) =>
  whileUp(home, ['--observers', 0, '--pace', 'alpenglow', ...(window ? ['--window', '30s'] : [])], () => use(home))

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

// waitUntil polls a condition for at most two minutes.
async function waitUntil (what, holds) {
  for (const end = Date.now() + 2 * minutes; !await holds().catch(() => false); await setTimeout(100)) {
    if (Date.now() > end) throw new Error(`waited in vain until ${what}`)
  }
}

// oneDown kills the member that leads the next height, and submits to the other three for three windows.
// It runs the nodes itself, because the launcher would start that member again.
async function oneDown (home) {
  const few = { wallets: 100, list: 1, settle: '0s' }
  await paced(home, true, () => load(home, { ...few, rate: 1, duration: '1s', settle: '1m' })) // funds the wallets
  const nodes = nodesOf(home)
  const status = async (node) => (await fetch(`http://${node.api}/api/status`)).json()
  const started = new Map()
  const start = (name, ...args) => {
    const child = spawn(paradox, args, { stdio: 'ignore' })
    started.set(name, { child, ended: once(child, 'exit') })
  }

  try {
    start('chain', 'testnet', 'chain', '--home', home)
    await waitUntil('the chain answers', () => fetch(`http://${JSON.parse(readFileSync(join(home, 'testnet.json'), 'utf8')).rpc}`))
    for (const node of nodes) start(node.name, 'run', '--home', join(home, 'nodes', node.name))
    await waitUntil('the members are connected', async () =>
      (await Promise.all(nodes.map(status))).every((s) => s.synced && s.leader_name && s.peers === nodes.length - 1))

    const down = (await status(nodes[0])).leader_name
    started.get(down).child.kill('SIGKILL')
    await setTimeout(5000)
    const node = nodes.filter((n) => n.name !== down).map((n) => `http://${n.api}`).join(',')
    const r = await load(home, { ...few, rate: 20, duration: '89s', node })
    if (r.confirmed.count !== r.intents) throw new Error(`not all payments were confirmed: ${JSON.stringify(r)}`)
    return r
  } finally {
    for (const { child, ended } of [...started.values()].reverse()) {
      child.kill('SIGINT')
      await ended
    }
  }
}

// burst returns the rate of a flood in lists, up to the last confirmation or decision of a list's last payment.
async function burst (home, until, settle) {
  const r = await load(home, { wallets: 1000, rate: 10 * payments, duration: '100ms', list: 250, settle })
  if (r.accepted !== payments || r[until].count !== payments / 250) throw new Error(`not all lists were ${until}: ${JSON.stringify(r)}`)
  return 1000 * payments / r[until].max_ms
}

const rateText = (m) => [
  `${number(m((r) => r.settled_rate))} settled a second`,
  cometbft && `${number(m((r) => r.settled_rate / r.peer), 1)} times CometBFT's ${number(m((r) => r.peer))}`,
  `${number(m((r) => r.processor_ms), 2)} ms of processor time each`,
  `a height has ${number(m((r) => r.intents_per_height))} payments and ${number(m((r) => r.changes_per_height))} balance changes`
]

const committeeText = (m) => [
  m((r) => r.unsettled) > 0
    ? `does not keep up: ${m((r) => r.unsettled)} of ${m((r) => r.accepted)} payments unsettled 20 s after the last`
    : `settled after ${number(m((r) => r.settled.p50_ms) / 1000, 1)} s (median)`,
  `${m((r) => r.heights)} heights`,
  `${number(m((r) => r.processor_ms) / 1000, 2)} s of the members' processor time per payment`
]

// Each row has its title, its measurement, and its text, which gets the median of a figure over the turns.
// Rows that are not fresh share the four funded members, and start them anew.
const rows = {
  latency: {
    title: 'one payment, submitted to decided',
    measure: (home) => whileUp(home, [], () => load(home, { wallets, rate: 1.5, duration: '10s', list: 1 })),
    text: (m) => [`${number(m((r) => r.decided.p50_ms))} ms (median)`, `settled after ${number(m((r) => r.settled.p50_ms))} ms`]
  },
  idle: {
    title: 'an idle member of four',
    measure: (home) => whileUp(home, [], () => idle(home)),
    text: (m) => [`${number(100 * m((r) => r.share), 1)} % of a core`]
  },
  lists: { title: 'payments in lists of 250', measure: (home) => rate(home, 250, 256), text: rateText },
  singles: { title: 'single payments of 64 callers, plain HTTP', measure: (home) => rate(home, 1, 64), text: rateText },
  joined: { title: 'single payments of 64 callers, Go client', measure: (home) => rate(home, 1, 64, true), text: rateText },
  memory: {
    title: 'peak memory of a member with a backlog',
    measure: (home) => whileUp(home, [], () => flood(home, backlog, { list: 250, 'in-flight': 16 })),
    text: (m) => [
      `${number(m((r) => r.memory_bytes) / 2 ** 20)} MiB resident with ${number(m((r) => r.pooled))} intents pooled`,
      `${number(m((r) => r.held_bytes) / 2 ** 20)} MiB held by Go`
    ]
  },
  members: { title: '21 members, 10 payments a second', fresh: true, measure: (home) => committee(home, 0), text: committeeText },
  observers: { title: '21 members and 20 observers, the same load', fresh: true, measure: (home) => committee(home, 20), text: committeeText },
  confirm: {
    title: 'with a window: one payment, submitted to confirmed',
    fresh: true,
    measure: (home) => paced(home, true, () => load(home, { wallets: 20, rate: 3, duration: '7s', list: 1, settle: '0s' })),
    text: (m) => [`${number(m((r) => r.confirmed.p50_ms))} ms (median)`]
  },
  chain: {
    title: 'with a window: ten payments, each spending the one before',
    fresh: true,
    measure: (home) => paced(home, true, () => load(home, { wallets: 2, chain: 10 })),
    text: (m) => [`confirmed after ${number(m((r) => r.took_ms))} ms`, `heights: ${m((r) => r.heights)}`]
  },
  window: {
    title: '100 payments a second: a window of 30 s against a tick of 1 s',
    fresh: true,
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
  down: {
    title: 'with a window: 20 payments a second while one member of four is down',
    fresh: true,
    measure: oneDown,
    text: (m) => [`confirmed after ${number(m((r) => r.confirmed.p50_ms))} ms (median) and ${number(m((r) => r.confirmed.p95_ms))} ms (95th percentile)`]
  },
  slices: {
    title: 'payments in lists of 250, with a window and without',
    fresh: true,
    measure: async (home) => ({
      window: await paced(`${home}-window`, true, (at) => burst(at, 'confirmed', '0s')),
      tick: await paced(home, false, (at) => burst(at, 'decided', '2m'))
    }),
    text: (m) => [`${number(m((r) => r.window))} confirmed a second`, `${number(m((r) => r.window / r.tick), 2)} times the ${number(m((r) => r.tick))} decided without`]
  },
  x402: {
    title: 'x402: one handler behind Paradox against @x402/svm',
    fresh: true,
    measure: (home) => paced(home, true, async () => JSON.parse((await run(process.execPath, [x402, home])).stdout)),
    text: (m) => [
      `a request costs ${number(m((r) => r.paradox.lamports))} lamports against ${number(m((r) => r.svm.lamports))}`,
      `one after the other takes ${number(m((r) => r.paradox.median_ms))} ms against ${number(m((r) => r.svm.median_ms))} ms (medians)`,
      `${number(m((r) => r.paradox.processor_ms), 1)} ms of processor time each against ${number(m((r) => r.svm.processor_ms), 1)} ms`
    ]
  }
}

// measure returns the text of a row. A row that fails does not cost the others their figures.
async function measure (name, dir) {
  const turns = []
  try {
    while (turns.length < Number(process.env.TURNS || 1)) {
      console.error(`${name}, turn ${turns.length + 1}, after ${number(process.uptime())} s`)
      turns.push(await rows[name].measure(join(dir, rows[name].fresh ? `${name}-${turns.length}` : 'funded')))
    }
  } catch (error) {
    console.error(error.message)
    process.exitCode = 1
    return 'failed'
  }
  const median = (figure) => turns.map(figure).sort((a, b) => a - b)[turns.length >> 1]
  return rows[name].text(median).filter(Boolean).join('; ')
}

const chosen = process.env.ROWS ? process.env.ROWS.split(',') : Object.keys(rows)
const unknown = chosen.filter((name) => !Object.hasOwn(rows, name))
if (unknown.length > 0) {
  console.error(`ROWS: there is no row ${unknown.join(', ')}; choose from ${Object.keys(rows).join(', ')}`)
  process.exit(2)
}

const dir = mkdtempSync(join(tmpdir(), 'paradox-bench-'))
try {
  if (chosen.some((name) => !rows[name].fresh)) {
    console.error(`funding ${number(wallets)} wallets`)
    await fund(join(dir, 'funded'))
  }

  const lines = []
  for (const name of chosen) lines.push(`| \`${name}\` | ${rows[name].title} | ${await measure(name, dir)} |`)
  console.log(`${(await run(paradox, ['--version'])).stdout.trim()}, on ${cpus().length} cores of ${cpus()[0].model}:\n`)
  console.log(['| row | what | measured |', '|---|---|---|', ...lines].join('\n'))
} finally {
  rmSync(dir, { recursive: true, force: true })
}
