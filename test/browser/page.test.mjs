// The status page in a real browser, against a network of real processes.
//   SHOTS=DIR   keeps pictures of it
import assert from 'node:assert/strict'
import { readFileSync } from 'node:fs'
import { createRequire } from 'node:module'
import { join } from 'node:path'
import { after, before, test } from 'node:test'
import { chromium } from 'playwright-core'
import { deadline, start } from './network.mjs'

// A start that needs its whole deadline leaves one more to each wait of a test.
const bounded = { timeout: 4 * deadline }
const policy = 'content-security-policy'
// What a stranger would call himself, if he could.
const markup = '<img src=/hostile.png onerror="window.hostile=1">"><script>window.hostile=2</script>'
const turned = '\u202e' // writes all that follows from right to left
const hostile = markup + turned
// A name of this machine that the browser does not take for a secure one.
const ingress = 'ingress.test'

let network, browser, address

before(async () => {
  network = await start()
  address = network.address
  browser = await chromium.launch({
    executablePath: process.env.CHROMIUM ?? '/usr/bin/chromium',
    timeout: deadline,
    args: ['--disable-gpu', '--disable-quic', '--no-first-run', '--disable-background-networking', '--disable-component-update', '--disable-sync',
      '--no-proxy-server', `--host-resolver-rules=MAP ${ingress} 127.0.0.1`]
  })
}, { timeout: 3 * deadline })

after(async () => {
  await browser?.close()
  const end = await network?.stop()
  assert.ok(end === 0 || end === undefined, `the launcher ended with ${end}`)
}, bounded)

// look opens a page that writes down what goes wrong on it and what it asks for.
async function look (t, options = {}) {
  // Without a graphics card, the fading colour of each new height would keep a core busy.
  const context = await browser.newContext({ viewport: { width: 1280, height: 900 }, reducedMotion: 'reduce', ...options })
  t.after(async () => {
    // A page keeps polling, and a route that is still answering it would throw once the context has closed.
    for (const open of context.pages()) await open.unrouteAll({ behavior: 'ignoreErrors' })
    await context.close()
  }, bounded)
  context.setDefaultTimeout(deadline)
  const page = await context.newPage()
  const errors = []
  const requests = []
  page.on('console', (m) => { if (['error', 'warning'].includes(m.type())) errors.push(m.text()) })
  page.on('pageerror', (err) => errors.push(String(err)))
  context.on('request', (r) => requests.push(r.url()))
  // A wait that fails says only what it waited for. The reason is usually among the page's errors.
  t.after(() => { if (!t.passed && errors.length > 0) t.diagnostic(`the page's errors: ${errors.join('; ')}`) })
  return { context, page, errors, requests }
}

const api = async (path) => {
  const r = await fetch(address + path, { signal: AbortSignal.timeout(deadline) })
  return r.json()
}

async function picture (page, name) {
  if (process.env.SHOTS) await page.screenshot({ path: join(process.env.SHOTS, name + '.png'), fullPage: true })
}

const live = (page) => page.waitForFunction(() => document.getElementById('live').textContent === 'live')

// rows are the rounds on the page, as text. They are found and read in one step: $$eval takes two, between which a new height
// can push the oldest row off the page, and innerText has no line breaks there.
const rows = (page) => page.evaluate(() => [...document.querySelectorAll('#rounds tr')].map((tr) => {
  const [height, leader, intents, netting, chunks, settlement] = [...tr.cells].map((td) => td.innerText.trim())
  return { height: Number(height), leader, intents, netting, chunks, settlement }
}))

// servedNetting is what the node's own template says about a height, which the script must repeat.
async function servedNetting (height) {
  const text = await (await fetch(`${address}/rounds?after=${height + 1}`, { signal: AbortSignal.timeout(deadline) })).text()
  const row = new RegExp(`<tr data-key="${height}">.*`).exec(text)[0]
  return [...row.matchAll(/class="netting"><span>(.*?)</g)].map((m) => m[1].replace('&lt;', '<')).join('\n') || 'no money'
}

const heightAbove = (page, height) => page.waitForFunction((h) => Number(document.querySelector('#height, #rounds a')?.textContent) > h, height)

const settledAbove = (page, height) => page.waitForFunction((h) => [...document.querySelectorAll('#rounds tr')].some((tr) =>
  Number(tr.cells[0].textContent) > h && tr.cells[5]?.textContent === 'settled'), height)

test('rounds come in live, as the API has them', bounded, async (t) => {
  const { page, errors, requests } = await look(t)
  // The page also says "live" when a poll is answered, which can be before its stream is open.
  await page.addInitScript(() => {
    window.EventSource = class extends EventSource {
      constructor (url) {
        super(url)
        this.addEventListener('open', () => { window.streaming = true })
      }
    }
  })
  await page.goto(address + '/rounds')
  await page.waitForFunction(() => window.streaming)
  await page.waitForSelector('#rounds .bar') // only the script draws it
  await heightAbove(page, 0)
  const first = Math.max(...(await rows(page)).map((r) => r.height || 0))

  // The page asks for the list of rounds when its stream opens: those that come later came over the stream.
  const asked = requests.length
  await settledAbove(page, first)
  await heightAbove(page, first)
  assert.deepEqual(requests.slice(asked).filter((url) => url.includes('/api/rounds')), [])
  assert.equal(requests.filter((url) => url.endsWith('/api/events')).length, 1)

  const shown = (await rows(page)).filter((r) => r.settlement === 'settled')
  const names = new Map((await api('/api/network')).members.map((m) => [m.key, m.name]))
  for (const row of shown) {
    const round = await api('/api/rounds/' + row.height)
    assert.deepEqual(row, {
      height: round.header.height,
      leader: names.get(round.header.leader),
      intents: String(round.outcome.accepted),
      netting: await servedNetting(round.header.height),
      chunks: String(round.settlement.chunks),
      settlement: round.settlement.state
    })
  }
  assert.deepEqual(shown.map((r) => r.height), shown.map((r) => r.height).sort((a, b) => b - a), 'the newest is first')
  await picture(page, 'live')
  const [last, older] = await page.evaluate(() => [document.querySelector('#rounds tr:last-child a').textContent, document.getElementById('older').search])
  assert.equal(older, `?after=${last}`)
  assert.deepEqual(errors, [])
  assert.deepEqual(requests.filter((url) => new URL(url).origin !== address), [], 'requests to other origins')
})

test('health, peers and the node itself are shown', bounded, async (t) => {
  const { page, errors } = await look(t, { colorScheme: 'dark' })
  await page.goto(address + '/health')
  await live(page)
  await page.waitForFunction(() => document.querySelectorAll('#peer-list li:not(.empty)').length >= 4)
  const health = await api('/health')
  const checks = await page.$$eval('.checks li', (all) => all.map((li) => li.querySelector('b').textContent))
  assert.deepEqual(checks.sort(), health.checks.map((c) => c.name).sort())
  const [verdict, banner] = await page.evaluate(() => [document.getElementById('verdict').innerText, document.getElementById('banner').className])
  assert.match(verdict, /^(healthy|degraded: |unhealthy: )/i)
  assert.ok(banner.endsWith(' ' + verdict.split(':')[0].toLowerCase()))
  const broken = await page.$$eval('#checks b', (all) => all.filter((b) => {
    const name = document.createRange()
    name.selectNodeContents(b)
    return name.getClientRects().length > 1
  }).map((b) => b.textContent))
  assert.deepEqual(broken, [], 'names of checks on two lines')
  assert.equal(await page.innerText('#role'), (await api('/api/status')).member)
  await picture(page, 'dark')
  assert.deepEqual(errors, [])
})

test('the first page is for newcomers', bounded, async (t) => {
  const { page, errors } = await look(t)
  await page.goto(address)
  const { name, hash } = await api('/api/network')
  assert.equal(await page.innerText('h1'), name)
  assert.equal(await page.locator('#checks, #peer-list, #pool, #rounds').count(), 0, "parts of the operator's tabs")
  await page.locator('#savings li', { hasText: /never moved/ }).first().waitFor()
  await page.locator('#charts .tile', { hasText: /Time to a confirmation[\d.]+ m?s/ }).waitFor()

  await page.waitForSelector('#payments a')
  const [path, text] = await page.$eval('#payments a', (a) => [a.pathname, a.textContent])
  const { intent } = await api(path.replace('/intent/', '/api/intents/'))
  const [amount, symbol] = text.replaceAll(',', '').split(' ')
  assert.deepEqual([intent.kind, Number(intent.amount)], ['pay', Math.round(amount * { TUSD: 1e6, GEM: 1 }[symbol])])
  await page.waitForFunction((old) => document.querySelector('#payments a').pathname !== old, path)

  const drawn = await page.getAttribute('#netting img', 'src')
  await page.waitForFunction((old) => document.querySelector('#netting img').getAttribute('src') !== old, drawn)
  await page.locator('#netting-heights button').last().click()
  const chosen = await page.innerText('#netting-heights [aria-pressed=true]')
  await page.waitForSelector(`#netting a[href="round/${chosen}"] img`)

  assert.equal(await page.innerText('#join-node'), `paradox init --network ${address} --hash ${hash} && paradox run`)
  assert.equal(await page.isVisible('#join-akash'), false)
  await picture(page, 'first')
  assert.deepEqual(errors, [])
})

test('a public testnet says how to join it, and a network with a window how soon it confirms', bounded, async (t) => {
  const { page } = await look(t)
  const join = { node: 'paradox run --init --network http://a.example', akash: 'paradox akash sdl', wallet: 'http://a.example/wallet' }
  const window = { height: 1, intents: 0 }
  for (const [path, more] of [['/api/status', { join, window }], ['/api/activity', { confirmed_ms: 21 }]]) {
    const json = { ...await api(path), ...more }
    await page.route(address + path, (route) => route.fulfill({ json }))
  }
  await page.goto(address)
  await page.locator('#charts .tile', { hasText: 'Time to a confirmation21 ms' }).waitFor()
  const shown = { node: await page.innerText('#join-node'), akash: await page.innerText('#join-akash:visible'), wallet: await page.getAttribute('#join-wallet a', 'href') }
  assert.deepEqual(shown, join)
})

test('an answer that is lost is no end', bounded, async (t) => {
  const { page } = await look(t)
  await page.goto(address)
  await live(page)
  await page.evaluate(() => {
    const pill = document.getElementById('live')
    window.pills = []
    new MutationObserver(() => window.pills.push(pill.textContent)).observe(pill, { childList: true, characterData: true, subtree: true })
  })
  await page.route('**/api/status', (route) => route.abort(), { times: 1 })
  await page.waitForFunction(() => window.pills[0] === 'not live' && window.pills.at(-1) === 'live')
})

// inject serves the page with markup that somebody smuggled into it, with its policy or without.
async function inject (page, keepPolicy) {
  await page.route(address + '/', async (route) => {
    const response = await route.fetch()
    const headers = response.headers()
    if (!keepPolicy) delete headers[policy]
    const smuggled = '<script>window.injected = 1</script><img src="/hostile.png" onerror="window.handled = 1"><style>#height { display: none }</style>'
    await route.fulfill({ response, headers, body: (await response.text()).replace('<main', smuggled + '<main') })
  })
  await page.route('**/hostile.png', (route) => route.fulfill({ status: 404 }))
  await page.goto(address, { waitUntil: 'load' })
  return page.evaluate(() => ({ script: window.injected, handler: window.handled, hidden: getComputedStyle(document.getElementById('height')).display === 'none' }))
}

test('the policy stops what is injected', bounded, async (t) => {
  const { page, errors } = await look(t)
  assert.deepEqual(await inject(page, true), { script: undefined, handler: undefined, hidden: false })
  assert.ok(errors.some((text) => /inline script/.test(text) && /Content Security Policy/.test(text)), `the browser says so: ${errors}`)
  const r = await fetch(address, { signal: AbortSignal.timeout(deadline) })
  const given = r.headers.get(policy)
  for (const part of ["default-src 'none'", "script-src 'self'", "connect-src 'self'", "frame-ancestors 'none'", "base-uri 'none'", "form-action 'self'"]) {
    assert.ok(given.split('; ').includes(part), `${part} in ${given}`)
  }
  assert.ok(!given.includes('unsafe'), given)

  // The same without the policy runs: the test can tell.
  const bare = await look(t)
  assert.deepEqual(await inject(bare.page, false), { script: 1, handler: 1, hidden: true })
})

// poison puts a hostile text in the place of every text.
function poison (v) {
  if (typeof v === 'string') return hostile
  if (Array.isArray(v)) return v.map(poison)
  if (v !== null && typeof v === 'object') return Object.fromEntries(Object.entries(v).map(([k, w]) => [k, poison(w)]))
  return v
}

// ahead is a height that the network does not reach.
const ahead = 1_000_000

// lie answers all that the page asks with the node's own answers, poisoned, and serves it without its policy: nothing
// but the page's own care keeps the texts from being markup.
async function lie (page, document) {
  await page.route(address + document, async (route) => {
    const response = await route.fetch()
    const headers = response.headers()
    delete headers[policy]
    await route.fulfill({ response, headers })
  })
  let loaded
  let lists = 0
  const asked = new Promise((resolve) => { loaded = resolve })
  for (const path of ['/api/network', '/api/status', '/api/rounds?**', '/api/activity', '/api/batches/**']) {
    await page.route(address + path, async (route) => {
      if (route.request().isNavigationRequest()) return route.fallback()
      if (path === '/api/batches/**') return route.fulfill({ json: { intents: [{ id: hostile, intent: { kind: 'pay', from: hostile, to: hostile, mint: hostile, amount: hostile } }] } })
      if (path === '/api/rounds?**') loaded()
      if (path === '/api/rounds?**' && ++lists > 2) return // the stream has ended, and a poll would correct its round
      const response = await route.fetch()
      const answer = await response.json()
      if (path === '/api/status') Object.assign(answer, { join: { node: 'x', akash: 'x', wallet: 'x' } })
      await route.fulfill({ status: 200, contentType: 'application/json', body: JSON.stringify(poison(answer)) })
    })
  }
  const { rounds: [round] } = await api('/api/rounds?limit=1')
  const top = { ...round, header: { ...round.header, height: ahead } }
  const events = [['round', { state: 'decided', height: ahead, round: top }]]
  await page.route(address + '/api/events', async (route) => {
    await asked // what was asked before, and is asked when the stream opens, is older than the stream's round
    await route.fulfill({
      contentType: 'text/event-stream',
      body: 'retry: 600000\n\n' + events.map(([kind, data]) => `event: ${kind}\ndata: ${JSON.stringify(poison(data))}\n\n`).join('')
    })
  })
}

test('what the network says is text, never markup', bounded, async (t) => {
  const pages = {
    '/': ['#payments a', '#join-node', '#join-akash'],
    '/rounds': ['#rounds td:nth-child(2)', '#rounds td:nth-child(6)']
  }
  for (const [width, [path, places]] of [1280, 320].flatMap((w) => Object.entries(pages).map((p) => [w, p]))) {
    const { page, requests } = await look(t, { viewport: { width, height: 800 } })
    await lie(page, path)
    await page.goto(address + path, { waitUntil: 'load' })
    for (const place of places) {
      await page.waitForFunction(([at, text]) => document.querySelector(at)?.textContent.includes(text), [place, markup])
    }
    if (path === '/') assert.equal(await page.getAttribute('#join-wallet a', 'href'), address + '/wallet')
    if (path === '/rounds') {
      // The round of the stream stays when the list, which does not have it, comes after it.
      await page.waitForFunction(() => document.querySelectorAll('#rounds tr').length > 1)
      assert.equal((await rows(page))[0].height, ahead)
    }
    assert.ok(!(await page.content()).includes(turned), 'a text turns the direction of its surroundings')
    const made = await page.evaluate(() => ({
      hostile: window.hostile,
      images: [...document.querySelectorAll('img:not([src^="api/rounds/"])')].map((e) => e.getAttribute('src')),
      scripts: [...document.querySelectorAll('script')].map((e) => e.getAttribute('src')),
      handlers: [...document.querySelectorAll('*')].filter((e) => e.getAttributeNames().some((n) => n.startsWith('on'))).length,
      classes: [...document.querySelectorAll('[class]')].filter((e) => /[<>"]/.test(e.className)).length
    }))
    assert.deepEqual(made, { hostile: undefined, images: ['./assets/icon.svg'], scripts: ['./assets/app.js'], handlers: 0, classes: 0 })
    assert.deepEqual(requests.filter((url) => url.endsWith('/hostile.png')), [])
    assert.ok(await page.evaluate(() => document.documentElement.scrollWidth) <= width, `${path} scrolls sideways at ${width}`)
    await picture(page, `hostile-${path.slice(1)}-${width}`)
    await page.unrouteAll({ behavior: 'ignoreErrors' })
    await page.close()
  }
})

// A page that needs longer to draw an event than the node needs to send the next falls ever further behind, and freezes.
test('a burst of events draws the list of heights only a few times', bounded, async (t) => {
  const { page } = await look(t)
  const burst = 200
  const { rounds: [round] } = await api('/api/rounds?limit=1')
  const events = Array.from({ length: burst }, (_, i) => ahead + i).map((height) =>
    `event: round\ndata: ${JSON.stringify({ state: 'decided', height, round: { ...round, header: { ...round.header, height } } })}\n\n`)
  await page.route(address + '/api/rounds?**', () => {}) // without an answer, only the events draw rows
  await page.route(address + '/api/events', (route) => route.fulfill({ contentType: 'text/event-stream', body: 'retry: 600000\n\n' + events.join('') }))
  await page.addInitScript(() => {
    const create = document.createElement.bind(document)
    window.rowsMade = 0
    document.createElement = (tag) => {
      if (tag === 'tr') window.rowsMade++
      return create(tag)
    }
  })
  await page.goto(address + '/rounds')
  await heightAbove(page, ahead + burst - 2)
  const drawings = await page.evaluate(() => window.rowsMade) / (await rows(page)).length
  assert.ok(drawings <= burst / 10, `want at most ${burst / 10} drawings for ${burst} events, got ${drawings}`)
})

// fits says that a page does not scroll sideways.
async function fits (page, width) {
  const wide = await page.evaluate((w) => [...document.querySelectorAll('body *')].filter((e) => e.getBoundingClientRect().right > w + 0.5)
    .map((e) => `${e.tagName}#${e.id}.${e.className}`), width)
  assert.deepEqual(wide, [], `beyond ${width} pixels`)
}

// moved finds a settled round in which money moves, and a payment in it.
async function moved () {
  for (let after = ''; ;) {
    const list = await api('/api/rounds?limit=50' + (after && '&after=' + after))
    for (const round of list.rounds.filter((r) => r.settlement.state === 'settled' && r.outcome.changes > 0)) {
      const { intents } = await api('/api/batches/' + round.header.batch)
      const payment = intents.find(({ intent }) => intent.kind === 'pay')
      if (payment) return { round, payment }
    }
    assert.ok(list.next, 'no round has a payment that moved money')
    after = list.next
  }
}

test('a round shows its picture, its settlement and its intents; a wallet its receipts', bounded, async (t) => {
  for (const [width, colorScheme] of [[1280, 'light'], [390, 'dark']]) {
    const { page, errors, requests } = await look(t, { viewport: { width, height: 844 }, colorScheme })
    await page.goto(address + '/rounds')
    await live(page)
    await settledAbove(page, 0)
    const { round } = await moved()
    await page.fill('.find input', String(round.header.height))
    await page.click('.find button')
    await page.waitForURL(`**/round/${round.header.height}`)
    assert.equal(await page.innerText('#state'), 'settled')
    const names = new Map((await api('/api/network')).members.map((m) => [m.key, m.name]))
    assert.match(await page.innerText('#signers'), new RegExp(round.certificate.signatures.map((s) => names.get(s.member)).join(', ')))
    const body = await page.innerText('main')
    for (const tx of round.settlement.transactions) assert.ok(body.includes(tx), tx)
    assert.ok(await page.locator('.drawing a[href*="/wallet/"] >> visible=true').count() > 0, 'the drawing links no wallet')
    const smallest = await page.$$eval('.drawing text', (all) => Math.min(...all.filter((e) => e.getClientRects().length).map((e) => e.getBoundingClientRect().height)))
    assert.ok(smallest > 9, `a text of the drawing is ${smallest} pixels high`)
    await fits(page, width)
    await picture(page, 'round-' + width)

    await page.click('#intents a[href*="/intent/"]')
    await page.waitForURL('**/intent/*')
    assert.equal((await page.innerText('#verdict')).toLowerCase(), 'settled')
    const id = page.url().split('/').at(-1)
    const [download] = await Promise.all([page.waitForEvent('download'), page.click('#receipt')])
    assert.equal(download.suggestedFilename(), `receipt-${id}.json`)
    await fits(page, width)
    await picture(page, 'intent-' + width)

    await page.click('dl a[href*="/wallet/"]')
    await page.waitForURL('**/wallet/*')
    const wallet = await api('/api/wallets/' + page.url().split('/').at(-1))
    assert.equal(await page.locator('#entries li:not(.empty)').count(), wallet.entries.length)
    assert.ok(await page.locator('#history a[download]').count() > 0, 'no receipt')
    await fits(page, width)
    await picture(page, 'wallet-' + width)
    assert.ok(await page.locator(`#history a[href*="/wallet/${wallet.wallet}/"]`).count() > 0, 'no statement')
    await page.goto(`${address}/wallet/${wallet.wallet}/${round.header.height}`)
    const statement = await api(`/api/rounds/${round.header.height}/wallets/${wallet.wallet}`)
    assert.equal(await page.locator('#statement dl').count(), statement.balances.length)
    assert.equal(await page.locator('#intents li:not(.empty)').count(), statement.intents.length)
    const sums = (await page.innerText('#statement')).replace(/\s/g, '')
    for (const line of statement.balances) assert.ok(sums.includes(line.symbol), sums)
    await fits(page, width)
    await picture(page, 'statement-' + width)
    await page.goto(address + '/find?q=' + encodeURIComponent(markup))
    assert.match(await page.innerText('h2'), /not a height/)
    assert.deepEqual(errors.filter((text) => !/400 \(Bad Request\)/.test(text)), [])
    assert.deepEqual(requests.filter((url) => new URL(url).origin !== address), [], 'requests to other origins')
  }
})

// Every page, in both colour schemes, keeps the rules of WCAG 2.1 AA that a program can check, contrast among them.
test('pages are accessible', bounded, async (t) => {
  const axe = readFileSync(createRequire(import.meta.url).resolve('axe-core/axe.min.js'), 'utf8')
  const { round, payment: { id, intent } } = await moved()
  const { height } = round.header
  const [{ mint }] = (await api('/api/network')).mints
  const checkout = `/wallet?#pay:${intent.from}?amount=1&memo=order&spl-token=${mint}`
  const paths = ['/', '/rounds', `/round/${height}`, `/wallet/${intent.from}`, `/wallet/${intent.from}/${height}`, `/intent/${id}`, '/market', '/market?goods=tokens', '/members', '/health', '/receipt', '/nothing', '/wallet', checkout]
  for (const [width, colorScheme] of [[1280, 'light'], [390, 'dark']]) {
    const { page } = await look(t, { viewport: { width, height: 844 }, colorScheme })
    for (const path of paths) {
      await page.goto(address + path)
      if (path === '/') await page.waitForSelector('#charts .tile')
      if (path === '/wallet') await page.getByRole('button', { name: 'Practice wallet' }).click()
      if (path === checkout) await page.waitForSelector('#checkout .warning:not(.stale-notice)')
      await page.evaluate(axe)
      const wrong = await page.evaluate(async () => {
        const { violations } = await window.axe.run({ runOnly: ['wcag2a', 'wcag2aa', 'wcag21a', 'wcag21aa'] })
        return violations.map((v) => `${v.help}: ${v.nodes.slice(0, 3).map((n) => n.target.join(' ')).join(', ')}`)
      })
      assert.deepEqual(wrong, [], `${path}, ${colorScheme}`)
      await fits(page, width)
      await picture(page, `page-${path.split(/[/#]/)[1].replace('?', '-checkout') || 'status'}-${width}`)
    }
  }
})

// checker opens the page that checks files; check gives it one, and then what the page tells of it.
async function checker (t) {
  const { page, errors, requests } = await look(t, { viewport: { width: 390, height: 844 } })
  await page.goto(address + '/receipt')
  await page.waitForSelector('#file:enabled')
  const told = async (name) => {
    await page.waitForFunction((n) => document.querySelector('#verdict p')?.textContent.startsWith(n), name)
    return page.innerText('#result')
  }
  const check = async (name, buffer) => {
    await page.setInputFiles('#file', { name, mimeType: 'application/octet-stream', buffer: Buffer.from(buffer) })
    return told(name)
  }
  return { page, errors, requests, check, told }
}

test('a receipt and a batch are checked in the browser, which sends them nowhere', bounded, async (t) => {
  // It must be a payment, because for the receipt of a purchase the page asks the node for the offer.
  const { round: { header: { height, batch } }, payment: { id } } = await moved()
  const receipt = JSON.stringify(await api(`/api/rounds/${height}/proof/${id}`))
  const car = await (await fetch(`${address}/api/batches/${batch}?format=car`, { signal: AbortSignal.timeout(deadline) })).arrayBuffer()

  const { page, errors, requests, check, told } = await checker(t)
  const asked = requests.length
  assert.match(await check('receipt.json', receipt), new RegExp(`accepted this intent in height ${height}[^]*is final on chain[^]*${id}[^]*weight \\d of \\d`))
  assert.match(await check('batch.car', car), new RegExp(`the batch is whole[^]*accepted all of them in height ${height}[^]*${batch}`))
  await fits(page, 390)
  await picture(page, 'receipt')

  const dropped = await page.evaluateHandle((text) => {
    const data = new DataTransfer()
    data.items.add(new File([text], 'dropped.json'))
    return data
  }, JSON.stringify(await api('/api/intents/' + id)))
  await page.dispatchEvent('body', 'drop', { dataTransfer: dropped })
  assert.match(await told('dropped.json'), /signed by its wallet[^]*Paradox intent v1/)
  const sent = requests.slice(asked).filter((url) => !url.endsWith('/assets/icon.svg')) // the browser fetches it when it likes
  assert.deepEqual([sent, errors], [[], []])
})

test('a file that proves nothing is refused with a sentence', bounded, async (t) => {
  const { network, cases } = JSON.parse(readFileSync(new URL('../../docs/spec/vectors/proofs.json', import.meta.url), 'utf8'))
  const { page, errors, check, told } = await checker(t)
  assert.match(await check('of another network', cases[0].text), /proves nothing[^]*The receipt does not hold\./)
  await page.setInputFiles('#network', { name: 'network.json', mimeType: 'application/json', buffer: Buffer.from(JSON.stringify(network)) })
  await page.waitForSelector('#proved')
  assert.match(await told('of another network'), /The committee accepted it/, 'by the network file that a person chose')

  for (const { name, text, hex, refused } of cases) {
    const says = await check(name, text ?? Buffer.from(hex ?? '', 'hex'))
    const want = refused === undefined ? 'proved' : refused.split(': ')[1].toLowerCase()
    assert.ok(says.toLowerCase().includes(want) && !/check failed|bad input|`/.test(says), `${name}: ${says}`)
  }
  assert.match(await check('undecided.car', Buffer.from(cases.find((c) => c.name === 'a batch without a certificate').hex, 'hex')), /no certificate of the committee/)
  assert.match(await check('markup.json', markup), /proves nothing/)
  assert.equal(await page.evaluate(() => window.hostile), undefined)
  assert.deepEqual(errors, [])
})

test('a new height leaves focus and selection where they are', bounded, async (t) => {
  const { page } = await look(t)
  await page.goto(address + '/rounds')
  await live(page)
  await heightAbove(page, 0)
  await page.waitForSelector('#rounds a')

  // The page itself looks at the moment of the change, because a few heights later the row has left the list.
  const { height, ...kept } = await page.evaluate(() => new Promise((resolve) => {
    const link = document.querySelector('#rounds a')
    const height = link.textContent
    link.focus()
    getSelection().selectAllChildren(link)
    new MutationObserver(() => {
      if (Number(document.querySelector('#rounds a').textContent) <= Number(height)) return
      resolve({ height, focus: document.activeElement.textContent, selected: String(getSelection()) })
    }).observe(document.getElementById('rounds'), { childList: true, characterData: true, subtree: true })
  }))
  assert.deepEqual(kept, { focus: height, selected: height })
})

test('people get pages where programs get JSON', bounded, async (t) => {
  const { page } = await look(t)
  const lost = await page.goto(address + '/nothing')
  assert.equal(lost.status(), 404)
  assert.match(await page.innerText('h2'), /nothing at this address/)
  await page.click('nav a[href$="/health"]')
  await page.waitForURL('**/health')
  assert.equal(await page.locator('.checks li').count(), (await api('/health')).checks.length)
  const [round] = (await api('/api/rounds?limit=1')).rounds
  await page.fill('.find input', round.header.batch)
  await page.click('.find button')
  await page.waitForURL('**/round/' + round.header.height)
})

test('a page without HTTPS says that wallets need it', bounded, async (t) => {
  const { page } = await look(t)
  const advice = async (origin) => {
    await page.goto(`${origin}/wallet`)
    await page.waitForSelector('#wallets:not([aria-busy]) button:has-text("Practice wallet")')
    return await page.isVisible('#no-wallet') ? page.innerText('#no-wallet') : 'none'
  }
  assert.match(await advice(address.replace('127.0.0.1', ingress)), /only on pages with HTTPS/)
  await picture(page, 'without-https')
  assert.equal(await advice(address), 'none', 'the practice wallet is enough')
})

test('a wallet page that cannot read the network file says so', bounded, async (t) => {
  const { page } = await look(t)
  for (const fault of [(route) => route.abort(), (route) => route.fulfill({ status: 502 })]) {
    await page.route('**/network.json', fault, { times: 1 })
    await page.goto(`${address}/wallet`)
    assert.match(await page.innerText('#notice-text >> visible=true'), /did not send its network file. Reload/)
  }
})

test('a phone shows all of it without scrolling sideways', bounded, async (t) => {
  for (const width of [390, 320]) {
    const { page, errors } = await look(t, { viewport: { width, height: 844 }, isMobile: true, hasTouch: true, deviceScaleFactor: 2 })
    await page.goto(address + '/rounds')
    await live(page)
    await settledAbove(page, 0)
    const wide = await page.evaluate((w) => [...document.querySelectorAll('body *')].filter((e) => e.getBoundingClientRect().right > w + 0.5)
      .map((e) => `${e.tagName}#${e.id}.${e.className}`), width)
    assert.deepEqual(wide, [], `beyond ${width} pixels`)
    assert.ok(await page.evaluate(() => document.documentElement.scrollWidth) <= width)
    assert.equal(await page.evaluate(() => window.innerWidth), width)
    const counts = await page.evaluate(() => [...document.querySelectorAll('#rounds tr')].flatMap((tr) => [[2, 'intent'], [4, 'chunk']].map(([n, word]) =>
      ({ n: tr.children[n].textContent, word, after: getComputedStyle(tr.children[n], '::after').content }))))
    assert.ok(counts.length > 0)
    for (const c of counts) assert.equal(c.after, `" ${c.word}${c.n === '1' ? '' : 's'}"`, c.n)
    await picture(page, 'phone-' + width)
    for (const [path, ready] of [['/', '#netting img'], ['/members', '#members .settled'], ['/health', '#peer-list .wide']]) {
      await page.goto(address + path)
      await page.waitForSelector(ready)
      await fits(page, width)
      await picture(page, `phone-${path.slice(1)}-${width}`)
    }
    assert.deepEqual(errors, [])
  }
})

test('a newcomer goes from the status page to a payment', bounded, async (t) => {
  const { page, errors } = await look(t, { viewport: { width: 390, height: 664 }, isMobile: true, hasTouch: true })
  await page.goto(address)
  assert.match(await page.innerText('#intro'), /^Paradox is /)
  await page.getByRole('link', { name: 'Try a payment' }).click()
  await page.waitForSelector('#checkout-amount:has-text("5")')
  await page.getByRole('button', { name: 'Practice wallet' }).click()
  await page.waitForSelector('body[data-checkout=short]') // until the wallet has been read, the checkout counts as open
  await page.getByRole('button', { name: 'Get test money' }).click()
  await page.waitForSelector('body[data-checkout=open]')
  await page.waitForSelector('#signing', { state: 'hidden' }) // the node can see the deposit before the page does
  await page.getByRole('button', { name: 'Pay', exact: true }).click()
  await page.locator('#checkout-title', { hasText: /^Paid$/ }).waitFor()
  await page.getByRole('link', { name: 'See what was netted' }).waitFor()

  const { history } = await api(`/api/wallets/${await page.textContent('#checkout-to')}/history?kind=pay`)
  assert.deepEqual(history.map((h) => `${h.direction} ${h.amount}`).sort(), ['in 5000000', 'out 3000000'])
  assert.equal(history[0].height, history[1].height, 'the heights of the payment and of its part that comes back')
  assert.deepEqual(errors, [])
})

test('a checkout offers wallet apps only where they can open it', bounded, async (t) => {
  const { page } = await look(t, { viewport: { width: 390, height: 664 }, isMobile: true, hasTouch: true })
  await page.goto(`${address}/wallet?try`)
  await page.waitForSelector('#checkout-amount:has-text("5")')
  const { hash } = new URL(page.url())
  await page.route(/^https:/, async (route) =>
    route.fulfill({ response: await route.fetch({ url: route.request().url().replace(/^https:..[^/]+/, address) }) }))

  for (const origin of [address.replace('127.0.0.1', ingress), `https://${ingress}`]) {
    await page.goto(`${origin}/wallet${hash}`)
    await page.waitForSelector('#checkout-form')
    const links = await page.getByRole('link', { name: 'Open in Phantom' }).evaluateAll((all) => all.map((a) => a.pathname))
    assert.deepEqual(links.map(decodeURIComponent), origin.startsWith('https') ? [`/ul/browse/${page.url()}`] : [])
  }
  await page.unrouteAll({ behavior: 'ignoreErrors' })
})

test('without scripts the page shows the node too', bounded, async (t) => {
  const { page, errors, requests } = await look(t, { javaScriptEnabled: false })
  const before = await api('/api/status')
  await page.goto(address)
  assert.ok(Number(await page.innerText('#height')) >= before.height)
  assert.match(await page.innerText('#verdict'), /^(healthy|degraded|unhealthy)/i)
  assert.match(await page.innerText('#join'), /address as URL:\s+paradox init --network URL --hash \w+/)
  await page.goto(address + '/health')
  assert.ok(await page.locator('#checks li').count() > 0)
  assert.match(await page.innerText('#peer-list'), /member\d/)
  assert.notEqual(await page.innerText('#role'), await page.innerText('#role-more'))
  await page.goto(address + '/rounds')
  const [row] = await rows(page)
  assert.ok(row.height >= before.height)
  assert.match(row.netting, /^(\d.* of \d.* \w+ \(<?[\d.]+ %\)|no money)/)
  assert.ok((await api('/api/network')).members.some((m) => m.name === row.leader), row.leader)
  assert.match(row.settlement, /^(waiting|certifying|applying|settled)/)
  await picture(page, 'no-scripts')
  assert.deepEqual(errors, [])
  assert.deepEqual(requests.filter((url) => new URL(url).pathname.startsWith('/api/')), [])
})
