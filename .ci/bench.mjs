// Measures the goals of docs/performance.md and prints its tables. Each figure is the median of several turns, and stands beside the signatures that the
// same machine verifies, so that machines can be compared.
//   [TURNS=3] [COMETBFT=path/to/cometbft] node .ci/bench.mjs
import { spawn, spawnSync } from 'node:child_process'
import { mkdtempSync, rmSync } from 'node:fs'
import { cpus, tmpdir } from 'node:os'
import { dirname, join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { decidedRate } from './bench-cometbft.mjs'

const root = join(dirname(fileURLToPath(import.meta.url)), '..')
const paradox = join(root, 'bin', 'paradox')
const home = mkdtempSync(join(tmpdir(), 'paradox-bench-'))
const minutes = 60_000
const members = 4
const payments = 20_000

function run (command, args) {
  const r = spawnSync(command, args, { cwd: root, encoding: 'utf8', stdio: ['ignore', 'pipe', 'inherit'], maxBuffer: 1 << 26, timeout: 10 * minutes })
  if (r.status !== 0) throw new Error(`${command} ${args.join(' ')}: exit ${r.status ?? r.signal}\n${r.stdout}`)
  return r.stdout
}

// network starts a testnet, waits until it takes intents, and returns what stops it.
async function network () {
  const args = ['testnet', 'up', '--home', home, '--members', String(members), '--observers', '0', '--intents', '1']
  const testnet = spawn(paradox, args, { stdio: ['ignore', 'ignore', 'pipe'] })
  const ended = new Promise((resolve) => testnet.on('exit', resolve))
  const stop = () => { testnet.kill('SIGINT'); return ended }

  let text = ''
  const ready = new Promise((resolve) => testnet.stderr.on('data', (d) => { text += d; if (text.includes('settler: ')) resolve(true) }))
  const late = new Promise((resolve) => setTimeout(resolve, 2 * minutes).unref())
  if (await Promise.race([ready, ended, late]) === true) return stop
  await stop()
  throw new Error(`the network did not get ready within two minutes:\n${text}`)
}

// load hands all payments at once to a new network, and then as many transactions to CometBFT. It returns the report, with the peer's rate.
async function load (list, clients) {
  const stop = await network()
  let r
  try {
    r = JSON.parse(run(paradox, ['bench', 'load', '--home', home, '--rate', String(10 * payments), '--duration', '100ms', '--list', String(list), '--in-flight', String(clients), '--json']))
  } finally {
    await stop()
    rmSync(home, { recursive: true, force: true })
  }
  if (r.accepted !== payments || r.unsettled > 0) throw new Error(`not all of ${payments} payments were settled: ${JSON.stringify(r)}`)
  return { ...r, peer: process.env.COMETBFT ? await decidedRate(process.env.COMETBFT, payments, list, clients) : NaN }
}

// benchmark runs one Go benchmark and returns its figures by unit.
function benchmark (name, times) {
  const text = run('go', ['test', './node', '-vet=off', '-run', '^$', '-bench', name, '-benchtime', `${times}x`, '-timeout', '10m'])
  const line = text.split('\n').find((l) => l.includes(' ns/op'))
  return Object.fromEntries([...line.matchAll(/\s([\d.]+) (\S+)/g)].map(([, value, unit]) => [unit, Number(value)]))
}

const turns = []
while (turns.length < Number(process.env.TURNS ?? 3)) {
  console.error(`turn ${turns.length + 1}, about a minute`)
  turns.push({ lists: await load(250, 256), singles: await load(1, 64), admission: benchmark('AdmissionLimit', 40_960), batch: benchmark('Batch/intents=100000', 1) })
}

// row prints the median of a figure, and its range.
function row (what, goal, digits, figure) {
  const all = turns.map(figure).sort((a, b) => a - b).map((x) => x.toLocaleString('en', { minimumFractionDigits: digits, maximumFractionDigits: digits }))
  const measured = all[0] === 'NaN' ? 'not measured |' : `${all[all.length >> 1]} | ${all[0]} to ${all.at(-1)}`
  console.log(`| ${what} | ${measured} | ${goal} |`)
}

console.log(`${cpus().length} processors, ${cpus()[0].model}\n\n| what | median | range | goal |\n|---|---|---|---|`)
row('signatures that the machine verifies per second', '', 0, (t) => t.lists.verifications)
for (const [name, title, times, share, processor] of [['lists', 'lists of 250', '2', '', '0.3'], ['singles', 'single intents of 64 clients', '4', '60', '']]) {
  row(`**${title}:** accepted per second`, '', 0, (t) => t[name].accepted_rate)
  row('settled per second', '', 0, (t) => t[name].settled_rate)
  row('in % of the verifications divided by the members', share, 0, (t) => 100 * t[name].settled_rate * members / t[name].verifications)
  row('CometBFT decides per second', '', 0, (t) => t[name].peer)
  row('Paradox settles so many times that', times, 1, (t) => t[name].settled_rate / t[name].peer)
  row('processor time per intent, all members together, ms', processor, 2, (t) => t[name].processor_ms)
  row('peak memory of a member, MiB', '', 0, (t) => t[name].memory_bytes / 2 ** 20)
}
row('**one node, lists of 256:** admitted per second', '', 0, (t) => t.admission['intents/s'])
row('in % of the verifications', '85', 0, (t) => 100 * t.admission['intents/s'] / t.admission['verifications/s'])
row('**100,000 pooled intents:** decided after, s', '4', 1, (t) => t.batch['s/decided'])
row('settled after, s', '', 1, (t) => t.batch['s/settled'])
row('peak memory per member, MiB', '250', 0, (t) => t.batch['MiB-peak'] / members)
