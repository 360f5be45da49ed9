// The wallet page's main journey in Firefox, by keyboard, on narrow screens with a wide font and long amounts.
// Playwright drives only its own build of Firefox, so this uses Puppeteer. SCREENSHOTS=DIR keeps a picture of each step.
import assert from 'node:assert/strict'
import { readFileSync } from 'node:fs'
import { createRequire } from 'node:module'
import { join } from 'node:path'
import { test } from 'node:test'

import { launch } from 'puppeteer-core'

import { layoutFaults } from './layout.mjs'
import { deadline, startQuiet } from './network.mjs'

const axe = readFileSync(createRequire(import.meta.url).resolve('axe-core/axe.min.js'), 'utf8')

async function openFirefox (t) {
  const browser = await launch({
    browser: 'firefox',
    executablePath: process.env.FIREFOX ?? '/usr/bin/firefox-esr',
    timeout: deadline,
    extraPrefsFirefox: { 'network.dns.disabled': true, 'network.proxy.type': 0, 'ui.useOverlayScrollbars': 1 }
  })
  t.after(() => browser.close())

  const page = await browser.newPage()
  page.setDefaultTimeout(deadline)
  return page
}

/** Returns the faults of layout and accessibility that a page has now. */
async function inspect (page, name) {
  const faults = []
  await page.evaluate(() => { document.body.style.fontFamily = '"DejaVu Sans"' })

  for (const width of [390, 320]) {
    await page.setViewport({ width, height: 700 })
    faults.push(...(await page.evaluate(layoutFaults)).map((fault) => `${name} at ${width}: ${fault}`))
    if (process.env.SCREENSHOTS) await page.screenshot({ path: join(process.env.SCREENSHOTS, `${name}-${width}.png`), fullPage: true })
  }

  if (!await page.evaluate(() => 'axe' in window)) await page.evaluate(`${axe};0`)
  const violations = await page.evaluate(async () => {
    const found = await window.axe.run({ runOnly: ['wcag2a', 'wcag2aa', 'wcag21a', 'wcag21aa'] })
    return found.violations.map(({ id, nodes }) => `${id} at ${nodes.map((node) => node.target)}`)
  })
  return [...faults, ...violations.map((violation) => `${name}: ${violation}`)]
}

for (const [kind, flags] of [['window', ['--window', '2s']], ['plain', []]]) {
  test(`a visitor gets test money, pays and reads the history: ${kind}`, { timeout: 5 * deadline }, async (t) => {
    const { address, stop } = await startQuiet('--faucet-units', '1000000000', ...flags)
    t.after(stop)

    const page = await openFirefox(t)
    const faults = []
    page.on('pageerror', (error) => faults.push(error.message))

    const look = async (name) => faults.push(...await inspect(page, `${kind}-${name}`))
    const focused = () => page.evaluate(() => document.activeElement.id || document.activeElement.textContent)
    const textOf = (selector) => page.$eval(selector, (e) => e.innerText)
    const sees = (text) => page.waitForFunction((want) => document.body.innerText.includes(want), { polling: 200 }, text)
      .catch(async () => assert.fail(`want ${text}, got:\n${await textOf('body')}`))

    async function press (selector) {
      await (await page.waitForSelector(selector, { visible: true })).focus()
      await page.keyboard.press('Enter')
    }

    await page.goto(`${address}/wallet`)
    await sees('Practice wallet')
    await look('connect')
    await press('#wallets button')
    await sees('Get test money')
    assert.equal(await focused(), 'funds', 'the focus after Connect')

    await press('.practice button')
    await page.waitForSelector('#balances .big')
    await page.waitForSelector('#signing', { hidden: true })
    await page.type('#pay [name=to]', (await (await fetch(`${address}/api/network`)).json()).fee_owner)
    await page.type('#pay [name=amount]', '123456789.123456')
    await look('quote')
    await press('#pay > button')
    await sees('It is settled')
    await sees('876,419,754.087421')
    assert.equal(await focused(), 'pay-submit', 'the focus after Pay')
    await look('paid')

    await page.focus('#tab-pay')
    const keys = { ArrowLeft: 'sessions', Home: 'pay', ArrowRight: 'request', End: 'sessions' }
    for (const [key, tab] of Object.entries(keys)) {
      await page.keyboard.press(key)
      assert.deepEqual([await focused(), await page.$eval('[aria-selected=true]', (e) => e.id)], [`tab-${tab}`, `tab-${tab}`], key)
    }
    await page.keyboard.press('ArrowLeft')
    await press('#vault summary')
    await look('bids')

    const history = await page.$eval('#history', (a) => a.href)
    await press('.practice .second')
    await page.waitForSelector('#checkout-pay', { visible: true })
    await page.evaluate(() => { location.hash = location.hash.replace('amount=5', 'amount=123456789.123456') })
    await page.waitForFunction(() => document.getElementById('checkout-amount').textContent.includes('.123456'))
    await look('checkout')
    await press('#checkout-pay')
    await page.waitForSelector('[data-checkout=done]')
    assert.equal(await focused(), 'checkout', 'the focus after a checkout')

    await page.goto(history)
    assert.match(await textOf('#history'), /−123,456,789\.123456 TUSD\s+plus a fee of 123,456\.789123/)
    await look('history')

    const links = await page.$$eval('#history .settled a', (all) => all.map((a) => a.href))
    for (const [name, path] of Object.entries({ statement: /\/wallet\/\w+\/\d+$/, intent: /\/intent\//, height: /\/round\// })) {
      await page.goto(links.find((link) => path.test(link)))
      await look(name)
    }

    await page.goto(address)
    await page.waitForSelector('#savings [data-key=speed]')
    await page.waitForSelector('#payments a')
    assert.match(await textOf('#saved'), /^[^%]*Netting has saved nothing yet[^%]*$/)
    assert.equal((await textOf('#saved')).includes('has no window'), kind === 'plain')
    await look('status')
    assert.deepEqual(faults, [])
  })
}

test('text that is cut, broken or covered is found', { timeout: deadline }, async (t) => {
  const page = await openFirefox(t)
  await page.setContent(`<p style="width: 3em; overflow: hidden; text-overflow: ellipsis">1006.4321</p>
    <p style="width: 3em; overflow-wrap: anywhere">2006.4321</p>
    <p style="display: flex"><b style="width: 1em">Balances</b><a>History</a></p>
    <input inputmode="decimal" size="2" value="3006.4321">`)
  assert.deepEqual([...new Set(await page.evaluate(layoutFaults))],
    ['1006.4321 is cut', '2006.4321 is broken across lines', 'History overlaps Balances', '3006.4321 is cut in its field'])
})
