// The explorer's pages show only what they know. The tests share a network, which the last one stops.
//   SHOTS=DIR   keeps pictures of the pages
import assert from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { after, before, test } from 'node:test';

import { changes, copyPath } from '../packages/core/test/changes.js';
import { startExplorer } from './explorer.js';
import { deadline } from './network.js';

const bounded = { timeout: 3 * deadline };
const until = () => ({ signal: AbortSignal.timeout(deadline) });

let world, member, observer, alice, bob, payment, receipt;

const api = async (node, path) => (await fetch(node + path, until())).json();
const settle = (sent) => world.client.waitFor(sent, 'settled', until());

before(async () => {
  world = await startExplorer();
  [member, observer] = [world.net.nodes[0], world.net.nodes.at(-1)];
  [alice, bob] = (await Promise.all(['alice', 'bob'].map((n) => world.net.fundedWallet(n, 100)))).map((w) => w.signer);
  for (const { address } of [alice, bob]) {
    for (const options = until(); !((await world.client.wallet(address, options)).entries[0]?.balance > 0n););
  }

  const terms = { signer: alice, to: bob.address, mint: 'TUSD', amount: '2', reference: 'first' };
  payment = await settle(await world.client.pay(terms));
  receipt = (await api(member, `/api/intents/${payment.id}`)).accepted.proof;
}, bounded);

after(() => world?.stop(), bounded);

/** Declares a test whose tabs are closed after it, and whose scripts must not fail. */
const browserTest = (name, body) => test(name, bounded, async (t) => {
  t.after(world.closeTabs);
  await body(t);
  assert.deepEqual(world.faults.splice(0), []);
});

/** Opens the page that checks receipts. `check` gives it one, and returns the verdict. */
async function openChecker () {
  const tab = await world.open(`${member}/receipt`);
  await tab.page.waitForSelector('#file:enabled');
  const check = async (name, value) => {
    const buffer = Buffer.from(JSON.stringify(value));
    await tab.page.setInputFiles('#file', { name, mimeType: 'application/json', buffer });
    await tab.sees('#verdict p', name);
    return tab.page.innerText('#verdict');
  };
  return { ...tab, check };
}

/** Lets Alice issue an item and offer it. */
async function offer (name, amount) {
  const item = await world.client.issue({ signer: alice, item: name });
  await settle(item);
  return world.client.ask({ signer: alice, item, mint: 'TUSD', amount, reference: name });
}

browserTest('a file that is chosen again under its name gets a new verdict', async () => {
  const { page, sees, isReadable } = await openChecker();
  const file = join(world.net.directory, 'receipt.json');

  // The protocol's own call reports a change only if a browser's dialog would.
  const session = await page.context().newCDPSession(page);
  const { result: { objectId } } = await session.send('Runtime.evaluate', { expression: 'window.file' });
  const choose = (value) => {
    writeFileSync(file, JSON.stringify(value));
    return session.send('DOM.setFileInputFiles', { objectId, files: [file] });
  };

  await choose(receipt);
  await sees('#verdict', 'The committee accepted it');

  const broken = structuredClone(receipt);
  broken.certificate.signatures[0].sig = receipt.certificate.signatures[1].sig;
  await choose(broken);
  await sees('#verdict', /It proves nothing.*The receipt does not hold\. The signature of \S+ is wrong\.$/);
  await isReadable('receipt-refused');
});

browserTest('each field of a receipt is changed in turn, and an added one is not covered', async () => {
  const { page, check, isReadable } = await openChecker();
  const edited = structuredClone(receipt);
  let count = 0;
  for (const path of changes(edited)) {
    const verdict = await check(`edit-${count++}.json`, edited);
    assert.match(verdict, /It proves nothing/, path);
    if (copyPath.test(path)) assert.ok(verdict.endsWith(`the field ${path}.`), `got ${verdict}, want ${path} named`);
  }
  assert.ok(count >= 30, `got ${count} fields, want at least 30`);

  const later = await check('later.json', { ...receipt, amount: '9' });
  assert.match(later, /accepted it[^]*does not cover the field amount/);
  const links = await page.locator('#result a').evaluateAll((all) => all.map((a) => a.pathname));
  assert.deepEqual(links, [`/intent/${payment.id}`, `/round/${receipt.height}`]);
  await isReadable('receipt');
});

browserTest('the front page has the true rate of four heights a second', async () => {
  const { page, sees, isReadable } = await world.open(`${member}/receipt`);
  const json = await api(member, '/api/activity');
  const start = Math.floor(Date.now() / 1000) - 15;
  json.heights = Array.from({ length: 60 }, (_, k) => (
    { ...json.heights.at(-1), height: k + 1, time: start + Math.floor((k + 1) / 4), intents: 24 }));
  await page.route('**/api/activity', (route) => route.fulfill({ json }));
  await page.goto(member);
  await sees('#charts .tile:has-text("Intents a second") .big', /^96$/);

  await sees(`#payments a[href="wallet/${alice.address}"]`, '…');
  await isReadable('front');
});

browserTest('the picture of a height has its fees apart from its payments', async () => {
  const { page, sees, isReadable } = await world.open(`${member}/round/${receipt.height}`);
  await sees('.narrow svg', '1 payment between 2 wallets, plus fees');
  assert.match(await page.textContent('.wide svg'), /2 wallets, plus 0.002 TUSD in fees[^]*fee account/);
  await isReadable('round');
});

browserTest('a search that finds nothing repeats what was sought', async () => {
  const { page, sees, isReadable } = await world.open(member);
  for (const [sought, says] of [
    [alice.address.slice(0, -3), "looks like a wallet's address"],
    [payment.id.slice(0, -1), 'looks like the id of an intent'],
    ['987654', 'knows no height'],
    ['golden <b>cup', 'is not a height'],
  ]) {
    await page.fill('.find input', sought);
    await page.press('.find input', 'Enter');
    await sees(`#problem:has-text("${says}")`, `“${sought}”`);
    assert.equal(await page.inputValue('.find input'), sought);
    await isReadable('search');
  }

  await page.goto(`${member}/api`);
  assert.deepEqual((await page.locator('main :is(p, dd)').allTextContents()).filter((text) => text.includes('`')), []);
});

browserTest('a sale shows without a reload, and moves neither typed text nor a row under the pointer', async () => {
  const [cheap] = [await offer('cup', '1'), await offer('mug', '2')];
  const ask = await world.open(`${member}/intent/${cheap.id}`);
  const market = await world.open(`${member}/market`);
  await ask.page.fill('.find input', 'half a wo');
  await market.page.fill('.search [name=name]', 'half a na');
  const buy = market.page.getByRole('link', { name: 'Buy mug' });
  await buy.hover();
  const place = await buy.boundingBox();

  const purchase = await settle(await world.client.buy({ signer: bob, ask: cheap.id, mint: 'TUSD', amount: '1' }));
  await ask.sees('#verdict', 'settled');
  await market.sees('#asks li[inert]', 'cup');
  assert.deepEqual(await buy.boundingBox(), place);
  await market.isReadable('market');
  await market.page.mouse.move(0, 0);
  await market.sees('#asks li:only-child', 'mug');

  const typed = [await ask.page.inputValue('.find input'), await market.page.inputValue('.search [name=name]')];
  assert.deepEqual([...typed, ask.reloads(), market.reloads()], ['half a wo', 'half a na', 0, 0]);
  assert.equal(await market.page.evaluate(() => document.activeElement.name), 'name', 'the field with the focus');

  await ask.page.goto(`${member}/intent/${purchase.id}`);
  await ask.sees(`#purchase a[href$="/item/${alice.address}/cup"]`, 'cup');
  await ask.sees('#purchase a[href*="/wallet/"]', alice.address);
  await ask.sees(`#signed a[href$="/intent/${cheap.id}"]`, cheap.id);
  await ask.isReadable('purchase');
});

browserTest('the open pages follow a member\'s end, the loss of the quorum, and the node\'s end', async (t) => {
  const pending = await offer('jug', '3');
  const statusPages = async (node) => ({
    front: await world.open(node), health: await world.open(`${node}/health`),
    members: await world.open(`${node}/members`),
  });
  const [own, other] = [await statusPages(member), await statusPages(observer)];
  const rest = [];
  for (const path of ['/rounds', '/market', `/wallet/${alice.address}`, `/intent/${pending.id}`]) {
    rest.push(await world.open(member + path));
  }
  const all = [...Object.values(own), ...Object.values(other), ...rest];
  const shownBanner = 'main .banner:visible';
  const online = (tab, count) => tab.sees('#members', new RegExp(`^(?:(?:(?!online).)*online){${count}}(?!.*online)`));

  await t.test('all is well', async () => {
    await own.members.sees('#margin', 'keeps running even if it loses 1 more member');
    for (const { front, health, members } of [own, other]) {
      for (const tab of [front, health]) await tab.sees('#verdict', /^healthy$/);
      await online(members, 4);
    }
  });

  await t.test('the margin goes with the link to a member', async () => {
    world.shutDown('member4');
    await Promise.all([online(own.members, 3), online(other.members, 3)]);
    assert.equal(await own.members.page.innerText('#margin'), 'One more failure can stop the network.');
    for (const { front, health, members } of [own, other]) {
      const warning = /payments still work[^]*member4\. One more failure can stop the network\./;
      for (const tab of [front, health]) await tab.sees('#banner.degraded', warning);
      await members.sees('#margin', 'One more failure can stop the network.');
    }
    await own.health.sees('[data-key=committee]', /no link to member4; one more failure can stop the network/);
  });

  await t.test('an observer without a quorum warns, and stays ready', async () => {
    world.shutDown('member3');
    await other.front.sees('#banner.degraded', /payments may not settle\s+Nothing can settle without a quorum/);
    await other.health.sees('#banner + #failing', 'no quorum');
    await other.front.isReadable('front-no-quorum');
    const answers = await Promise.all(['/readyz', '/health'].map((path) => fetch(observer + path, until())));
    assert.deepEqual([...answers.map((a) => a.status), (await answers[1].json()).status], [200, 200, 'degraded']);
  });

  await t.test('no page has a margin without a quorum', async () => {
    for (const { members } of [own, other]) {
      await online(members, 2);
      assert.match(await members.page.innerText('#margin'), /are not a quorum/);
    }
    await own.front.sees('#banner.unhealthy', /payments (may not settle|are not settling)/);
    await own.health.sees('#failing [data-key=committee]', 'not a quorum');
    assert.doesNotMatch(await own.health.page.innerText('main'), /can fail|keeps running/);
    const { roll, members } = await api(member, '/api/network');
    assert.deepEqual([roll.quorum, roll.margin, members.length], [false, 0, 4]);
    await own.health.isReadable('health-no-quorum');
    await own.members.isReadable('members-no-quorum');
  });

  await t.test('a frozen node does not answer, and its pages return with it', async () => {
    world.signal('observer1', 'SIGSTOP');
    try {
      await Promise.all(Object.values(other).map((tab) => tab.sees(shownBanner, 'The node does not answer')));
    } finally {
      world.signal('observer1', 'SIGCONT');
    }
    await Promise.all([other.front.sees('#banner.degraded', 'may not settle'), online(other.members, 2)]);
    await other.members.page.locator('#stale').waitFor({ state: 'hidden' });
  });

  await t.test('every page says that the node has stopped, in the place of its status', async () => {
    await world.net.halt();
    for (const [k, { page, sees, reloads, isReadable }] of all.entries()) {
      await sees(shownBanner, 'The node does not answer');
      assert.doesNotMatch(await page.innerText('main'), /healthy|^online$|keeps running/im, page.url());
      assert.deepEqual([await page.innerText('#live'), reloads()], ['not live', 0], page.url());
      await isReadable(`stopped-${k}`);
    }
    assert.equal(await own.front.page.innerText('#verdict'), 'The node does not answer');
  });
});
