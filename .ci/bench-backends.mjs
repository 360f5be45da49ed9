// The rows of bench.mjs about one backend at a public node: mainnet's defaults, the limits of one address, and an outbox on
// disk. Each row also measures the client of the last release, unless ALONE is set.
//   [DURATION=120] [RATE=100] [KEYS=2] [SUBSCRIPTIONS=10000] [MEMBERS=4] [WINDOW=30s|none] ROWS=backend-js node .ci/bench.mjs
import { execFile } from 'node:child_process'
import { once } from 'node:events'
import { mkdtempSync, readFileSync, rmSync } from 'node:fs'
import { createServer, request } from 'node:http'
import { join } from 'node:path'
import { promisify } from 'node:util'

import { clients, python, run } from './bench-clients.mjs'

/** @typedef {'go' | 'js' | 'python'} Language */
/** @typedef {{ done: number, failed: number, error?: string, seconds: number, processor_ms: number }} Report A driver prints it. */
/** @typedef {Report & { requests: number, refused: number }} Result */
/** @typedef {(figure: (result: Result) => number) => number} Median */
/** @typedef {<T>(home: string, flags: unknown[], use: () => Promise<T>) => Promise<T>} WhileUp */
/** @typedef {(node: string, rest: string[]) => Promise<string>} Drive Runs a row's driver. */
/** @typedef {(stage: { home: string, node: string, payee: string, drive: Drive }) => Promise<string[]>} Prepare */

const checkout = join(clients, '..')
const { DURATION = '120', RATE, KEYS = '2', SUBSCRIPTIONS = '10000', MEMBERS = '4', WINDOW = '30s' } = process.env
const names = { go: 'Go', js: 'JavaScript', python: 'Python' }
const rates = { go: 100, js: 100, python: 40 }

// The last release reads no later version of the network file.
const founding = ['--members', MEMBERS, '--observers', 0, '--founding-params', '--pace', 'solana', '--network-version', 4,
  ...(WINDOW === 'none' ? [] : ['--window', WINDOW])]

/** @type {(program: string, args: string[], env?: object) => Promise<string>} */
const tool = async (program, args, env) => (await promisify(execFile)(program, args, { env: { ...process.env, ...env } })).stdout.trim()

/**
 * Returns the command of a driver that uses the client of a source tree.
 * @param {Language} language
 * @param {'backend' | 'subscriptions'} driver
 * @param {string} from The source tree.
 * @param {string} scratch A directory for what is built.
 * @returns {Promise<string[]>}
 */
async function commandOf (language, driver, from, scratch) {
  if (language === 'python') return [python, '-B', join(clients, `python/tests/${driver}_bench_driver.py`)]

  if (language === 'go') {
    const source = join(clients, `go/testdata/${driver}/main.go`)
    await tool('go', ['build', '-C', from, '-trimpath', '-o', join(scratch, driver), source], { CGO_ENABLED: '0' })
    return [join(scratch, driver)]
  }

  const source = join(clients, `js/test/bench/${driver}.js`)
  if (from === checkout) return [process.execPath, source]

  const modules = join(clients, 'js/node_modules')
  const entries = { core: 'core/src/index', client: 'client/src/index', 'client/node': 'client/src/node', 'client/subscriptions': 'client/src/subscriptions/index' }
  const aliases = Object.entries(entries).map(([name, path]) => `--alias:@phantom-paradox/${name}=${from}/clients/js/packages/${path}.ts`)
  const bundle = join(scratch, `${driver}.mjs`)
  await tool(join(modules, '.bin/esbuild'), [source, '--bundle', '--format=esm', '--platform=node', ...aliases, `--outfile=${bundle}`], { NODE_PATH: modules })
  return [process.execPath, bundle]
}

/**
 * Starts a proxy on loopback that gives its callers a public address, and counts their requests by route.
 * @param {string} api The address of a node that trusts it.
 */
async function publicProxy (api) {
  const counts = { requests: 0, refused: 0, routes: /** @type {Record<string, number>} */ ({}) }
  const server = createServer((question, answer) => {
    const route = `${question.method} ${question.url?.replace(/\?.*/, '').replace(/\w{30,}|\b\d+\b/g, '*')}`
    counts.requests++
    counts.routes[route] = (counts.routes[route] ?? 0) + 1

    const headers = { ...question.headers, 'x-forwarded-for': '203.0.113.1' }
    const passed = request(`http://${api}${question.url}`, { method: question.method, headers }, (reply) => {
      counts.refused += Number(reply.statusCode === 429)
      reply.on('error', () => answer.destroy()).pipe(answer.writeHead(reply.statusCode ?? 502, reply.headers))
    }).on('error', () => answer.destroy())
    answer.on('close', () => answer.writableFinished || passed.destroy())
    question.pipe(passed)
  })
  server.keepAliveTimeout = 120_000
  await once(server.listen(0, '127.0.0.1'), 'listening')

  const { port } = /** @type {import('node:net').AddressInfo} */ (server.address())
  return { url: `http://127.0.0.1:${port}`, counts, close: () => server.close().closeAllConnections() }
}

/**
 * @param {string} paradox The binary that runs the network.
 * @param {WhileUp} whileUp
 */
export function backendRows (paradox, whileUp) {
  /** @type {(home: string, name: string) => Promise<string>} Makes the key NAME.json with a deposit, and returns its wallet. */
  const newWallet = async (home, name) => {
    const key = ['--key', join(home, `${name}.json`)]
    const { wallet } = JSON.parse(await run(home, paradox, ['wallet', 'new', '--json', ...key]))
    await run(home, paradox, ['testnet', 'fund', wallet, '--home', home])
    await run(home, paradox, ['wallet', 'deposit', '1000', 'TUSD', '--yes', ...key])
    return wallet
  }

  /** @type {(home: string) => Promise<string[]>} */
  const fundKeys = async (home) => {
    const keys = Array.from({ length: Number(KEYS) }, (_, k) => `payer-${k}`)
    for (const key of keys) await newWallet(home, key)
    return keys.map((key) => join(home, `${key}.json`))
  }

  /** @type {(kind: 'first' | 'due') => Prepare} */
  const approve = (kind) => async ({ home, node, payee, drive }) => {
    await run(home, process.execPath, [join(clients, 'js/test/bench/approvals.js'), home, node, payee, SUBSCRIPTIONS, paradox, kind])

    // At a price that is not approved, the outbox learns each first payment from the network, and pays nothing.
    await (kind === 'due' && drive(node, [SUBSCRIPTIONS, '0.02']))
    return [SUBSCRIPTIONS, '0.01']
  }

  /**
   * Runs a driver with the arguments HOME NODE PAYEE OUTBOX, and those that `prepare` returns.
   * @param {string} home
   * @param {{ language: Language, driver: 'backend' | 'subscriptions', from: string, prepare: Prepare }} job
   * @returns {Promise<Result>}
   */
  async function measure (home, { language, driver, from, prepare }) {
    const scratch = mkdtempSync(join(checkout, 'bin', 'bench-')) // The temporary directory can be in memory.
    try {
      const [program, ...first] = await commandOf(language, driver, from, scratch)
      await whileUp(home, founding, async () => {})
      const [{ name, api }] = JSON.parse(readFileSync(join(home, 'testnet.json'), 'utf8')).nodes
      await run(home, paradox, ['config', 'set', 'proxy.trusted', '127.0.0.1', '--home', join(home, 'nodes', name)])

      return await whileUp(home, [], async () => {
        const payee = await newWallet(home, 'payee')
        /** @type {Drive} */
        const drive = (node, rest) => run(home, program, [...first, home, node, payee, join(scratch, 'outbox'), ...rest], from)
        const rest = await prepare({ home, node: `http://${api}`, payee, drive })

        const { url, counts: { routes }, counts, close } = await publicProxy(api)
        const report = JSON.parse(await drive(url, rest).finally(close))
        console.error(`requests by route: ${JSON.stringify(routes)}${report.error ? `; the first error: ${report.error}` : ''}`)
        return { ...report, requests: counts.requests, refused: counts.refused }
      })
    } finally {
      rmSync(scratch, { recursive: true, force: true })
    }
  }

  /** @type {(result: Result) => number} */
  const rate = (r) => r.done / r.seconds
  /** @type {(median: Median) => string[]} */
  const costs = (median) => [
    `${median((r) => r.requests / r.done).toFixed(2)} requests and ${median((r) => r.processor_ms / r.done).toFixed(1)} ms of processor time each`,
    `${median((r) => r.refused)} requests refused`,
    `${median((r) => r.failed)} calls failed`
  ]

  /** @type {(title: string, job: Omit<Parameters<typeof measure>[1], 'from'>, text: (median: Median) => string[]) => object} */
  const row = (title, job, text) => ({
    title: `${names[job.language]}: ${title}`,
    measure: (/** @type {string} */ home) => measure(home, { ...job, from: checkout }),
    text,
    peers: [{
      title: "the last release's client",
      subject: 'this client',
      measure: async (/** @type {string} */ home) => measure(home, { ...job, from: await tool(join(checkout, '.ci/released'), []) }),
      text,
      ratios: (/** @type {(figure: typeof rate) => string} */ ratio) => `${ratio(rate)} times its rate`
    }]
  })

  /** @type {(language: Language) => object} */
  const backend = (language) => {
    const offered = RATE ?? `${rates[language]}`
    /** @type {Prepare} */
    const prepare = async ({ home }) => [offered, DURATION, ...await fundKeys(home)]
    return row(`one process pays ${offered} times a second for ${DURATION} s at a public node, and waits until each payment has settled`,
      { language, driver: 'backend', prepare }, (median) => [`${median(rate).toFixed(1)} a second`, ...costs(median)])
  }

  /** @type {(language: Language, kind: 'first' | 'due') => object} */
  const charges = (language, kind) => row(
    `the ${kind === 'due' ? 'renewal' : 'first charge'} of ${Number(SUBSCRIPTIONS).toLocaleString('en')} subscriptions at a public node`,
    { language, driver: 'subscriptions', prepare: approve(kind) }, (median) => [`${median((r) => r.seconds).toFixed(0)} s`, ...costs(median)])

  return {
    'backend-go': backend('go'),
    'backend-js': backend('js'),
    'backend-python': backend('python'),
    'renewals-js': charges('js', 'due'),
    'renewals-python': charges('python', 'due'),
    'charges-js': charges('js', 'first'),
    'charges-python': charges('python', 'first')
  }
}
