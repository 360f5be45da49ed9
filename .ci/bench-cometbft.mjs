// The peer of make bench: four validators of CometBFT with its kvstore on this machine, under the load that Paradox gets. Its transactions have no
// signatures, and nothing settles them elsewhere. The configuration is the default, but for a mempool and requests that take the whole load.
import { execFileSync, spawn } from 'node:child_process'
import { once } from 'node:events'
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { Agent, request } from 'node:http'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { json } from 'node:stream/consumers'
import { setTimeout } from 'node:timers/promises'

const validators = [0, 1, 2, 3]
const p2pPort = (n) => 26656 + 10 * n
const rpcPort = (n) => 26657 + 10 * n
const patience = 120_000 // ms for a run
const agent = new Agent({ keepAlive: true })

const call = (method, params = {}, id = 0) => ({ jsonrpc: '2.0', id, method, params })

async function post (n, body) {
  const [answer] = await once(request({ host: '127.0.0.1', port: rpcPort(n), method: 'POST', agent, signal: AbortSignal.timeout(patience) }).end(JSON.stringify(body)), 'response')
  return json(answer)
}

function start (binary, dir) {
  execFileSync(binary, ['testnet', '--v', String(validators.length), '--o', dir], { stdio: 'ignore' })
  const home = (n) => join(dir, `node${n}`)
  const peers = validators.map((n) => `${String(execFileSync(binary, ['show-node-id', '--home', home(n)])).trim()}@127.0.0.1:${p2pPort(n)}`)

  return validators.map((n) => {
    const file = join(home(n), 'config', 'config.toml')
    writeFileSync(file, readFileSync(file, 'utf8').replace(/^size = \d+/m, 'size = 200000').replace(/^cache_size = \d+/m, 'cache_size = 200000')
      .replace(/^max_request_batch_size = \d+/m, 'max_request_batch_size = 256'))
    return spawn(binary, ['node', '--home', home(n), '--proxy_app', 'kvstore', '--log_level', 'error', '--p2p.persistent_peers', peers.join(','),
      '--p2p.laddr', `tcp://127.0.0.1:${p2pPort(n)}`, '--rpc.laddr', `tcp://127.0.0.1:${rpcPort(n)}`], { stdio: 'ignore' })
  })
}

// awaitBlocks reads the first validator's new blocks until done returns true for one.
async function awaitBlocks (done) {
  const until = Date.now() + patience
  for (let height = 0; Date.now() < until; await setTimeout(50)) {
    const answer = await post(0, call('blockchain', { minHeight: String(height + 1) })).catch(() => ({}))
    for (const block of answer.result?.block_metas.reverse() ?? []) {
      height = Number(block.header.height)
      if (done(height, Number(block.num_txs))) return
    }
  }
  throw new Error('CometBFT did not decide within two minutes')
}

// submit hands lists to the validators in turn. A mempool refuses transactions while it rechecks, so those are handed in again.
async function submit (lists, clients) {
  const until = Date.now() + patience
  let next = 0
  await Promise.all(Array.from({ length: clients }, async () => {
    while (next < lists.length && Date.now() < until) {
      const n = next % validators.length
      const list = lists[next++]
      const refused = new Set([await post(n, list)].flat().filter((a) => a.error || a.result.code).map((a) => a.id))
      if (refused.size > 0) lists.push(await setTimeout(10, list.filter((c) => refused.has(c.id))))
    }
  }))
}

// decidedRate returns the transactions a second from the first request to the block with the last. Each has 250 bytes, a little less than a payment.
export async function decidedRate (binary, count, listSize, clients) {
  const transaction = (id) => call('broadcast_tx_sync', { tx: btoa(`${id}=`.padEnd(250, 'x')) }, id)
  const lists = Array.from({ length: count / listSize }, (_, l) => Array.from({ length: listSize }, (_, i) => transaction(l * listSize + i)))
  const dir = mkdtempSync(join(tmpdir(), 'cometbft-bench-'))
  const nodes = start(binary, dir)
  const ended = nodes.map((node) => once(node, 'exit'))

  try {
    await awaitBlocks((height) => height >= 3)
    const began = performance.now()
    let decided = 0
    await Promise.all([submit(lists, clients), awaitBlocks((_, taken) => (decided += taken) >= count)])
    return 1000 * count / (performance.now() - began)
  } finally {
    for (const node of nodes) node.kill('SIGKILL')
    await Promise.all(ended)
    rmSync(dir, { recursive: true, force: true })
  }
}
