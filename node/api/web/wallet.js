// The wallet page. It believes the network file and what it can prove; all that others say becomes a text node, never markup.
import { at, make, plain } from "./dom.js";
import {
  PARADOX_ERROR__CLIENT__HISTORY_INCOMPLETE,
  canSignIntents, connectWallet, createParadoxClient, createWalletSigner, createWebStore, describeMissingEntry, describeStatus, encode, findMint, formatDecimal, networkHash, parseAmount, parseNetworkFile, progressLine, watchWallets,
} from "./paradox.js";
const short = (s) => (s.length <= 12 ? s : s.slice(0, 6) + "…" + s.slice(-4));
const tell = (text) => { at("notice-text").textContent = plain(text); at("notice").hidden = false; };
const quiet = () => { at("notice").hidden = true; };

const named = document.querySelector("meta[name=nodes]").content.split(/\s+/).filter(Boolean);
const nodes = (named.length > 0 ? named : [new URL(".", location.href).href]).map((node) => node.replace(/\/$/, ""));

let client; // of these nodes
let signer; // the connected account's
let signing; // ends the wait for the wallet

// The network must be the one that this browser saw at this address before: a node cannot become another network unnoticed.
async function open() {
  const answer = await fetch("network.json", { cache: "no-store" });
  if (!answer.ok) throw new Error("This node gives no network file. Reload the page later, or use another node.");
  const file = parseNetworkFile(await answer.text());
  const hash = networkHash(file);
  const seen = localStorage.getItem("paradox:network") ?? hash;
  if (seen !== hash) throw new Error(`This address served the network ${seen} before, and now ${hash}. Do not sign anything; ask the operator. To accept the new network, clear this site's data.`);
  localStorage.setItem("paradox:network", hash);

  client = createParadoxClient({ nodes, network: file, store: createWebStore(localStorage) });
  at("network").textContent = file.name;
  at("hash").textContent = hash;
  for (const select of document.querySelectorAll("select[name=mint]")) select.append(...file.mints.map((m) => make("option", "", m.symbol)));
  readRequest();
  watchWallets(offer);
  showSuccessor().catch(() => {}); // it is shown when the page is opened the next time
  client.resume().catch(() => {}); // what an earlier visit signed and could not send; the next payment tries again too
}

// The committee may have announced a network that succeeds this one. The page tells of it, and moves nothing by itself.
async function showSuccessor() {
  const { successor } = await (await fetch(nodes[0] + "/api/network")).json();
  if (!successor) return;
  at("successor-name").textContent = "This node names a successor: " + plain(successor.name);
  at("successor-text").textContent = `Move there from ${new Date(successor.since * 1000).toLocaleString()} on: the command paradox wallet move takes everything in one step. ` +
    `Or withdraw here, and deposit at a node of the other network. Compare its hash with what others told you: ${plain(successor.hash)}`;
  at("successor").hidden = false;
}

const offered = new Set();

function offer(wallet) {
  if (offered.has(wallet)) return;
  offered.add(wallet);
  at("no-wallet").hidden = true;
  const can = canSignIntents(wallet);
  const button = make("button", "", wallet.name);
  if (!can) button.append(make("span", "", "cannot sign a text, so it cannot sign intents. It can delegate an amount to a key that does: paradox wallet delegate"));
  button.type = "button";
  button.disabled = !can;
  button.onclick = () => attempt(button, async () => {
    connected(await connectWallet(wallet));
    wallet.features["standard:events"]?.on("change", ({ accounts }) => {
      if (accounts === undefined) return;
      try { connected(accounts[0] && createWalletSigner(wallet, accounts[0])); } catch (error) { connected(undefined); failed(error); }
    });
  });
  at("wallets").append(button);
}

// Another account, or none, ends what waits for the one before.
function connected(next) {
  if (next?.address === signer?.address) return;
  signing?.abort();
  signer = next;
  counted = onChain = ownAsks = [];
  at("who").textContent = signer ? short(signer.address) : "not connected";
  at("who").title = signer?.address ?? "";
  at("who").className = signer ? "pill on" : "pill off";
  for (const id of ["funds", "wishes", "activity"]) at(id).hidden = !signer;
  at("connect").hidden = Boolean(signer);
  at("requested").hidden = at("entry").hidden = true;
  if (signer) { refresh(); showActivity(); showVault(); }
}

// UNCERTAIN is the error of an intent that is signed while no node is known to have it. The client keeps it, and sends the same one again.
const UNCERTAIN = 2008;
const pressAgain = "It is signed, and the node may not have it: the connection failed. Press the button again and change nothing. The same intent is sent then, and you sign no other.";
const explain = (error) => describeMissingEntry(error) ?? (error?.code === UNCERTAIN ? pressAgain : error instanceof Error ? error.message : String(error));
const failed = (error) => tell(explain(error));

async function attempt(button, task) {
  quiet();
  button.disabled = true;
  try { await task(); } catch (error) { failed(error); } finally { button.disabled = false; }
}

// wish has one intent signed and sent, and then follows it.
const wish = (form, what, send) => {
  form.onsubmit = (event) => {
    event.preventDefault();
    const fields = fieldsOf(form);
    submit(form.querySelector("button"), what(fields), (options) => send({ signer, ...fields }, options));
  };
};

const fieldsOf = (form) => Object.fromEntries([...new FormData(form)].map(([k, v]) => [k, v.trim()]).filter(([, v]) => v !== ""));

// signed waits for a wallet. One that answers after the wait ended is not listened to: what it signed then is never sent.
async function signed(send, { text = "Read what your wallet shows, and sign it.", stopped = "Stopped. Nothing was sent, and nothing will be if you still sign it." } = {}) {
  if (signing) throw new Error("Your wallet still has something to sign. Sign it, or stop waiting for it.");
  const wait = signing = new AbortController();
  at("signing-text").textContent = text;
  at("signing").hidden = false;
  try {
    const ended = new Promise((_, reject) => wait.signal.addEventListener("abort", () => reject(new Error(stopped))));
    return await Promise.race([send({ signal: wait.signal }), ended]);
  } finally {
    signing = undefined;
    at("signing").hidden = true;
  }
}

const submit = (button, what, send) => attempt(button, () => hand(what, send));

async function hand(what, send) {
  const wallet = signer.address;
  const sent = await signed(send);
  remember(wallet, { id: sent.id, what });
  if (signer?.address !== wallet) return;
  showActivity();
  showItems().catch(() => {});
  if (!at("market").hidden) showAsks().catch(failed);
}

const payment = (wish) => hand(`Pay ${wish.amount} ${wish.mint} to ${short(wish.to)}`, (options) => client.pay(wish, options));

// A payee without an entry in the vault cannot be paid. Anyone can open one, so the page offers that first, with its price.
at("pay").onsubmit = (event) => {
  event.preventDefault();
  at("entry").hidden = true;
  const wish = { signer, ...fieldsOf(event.target) };
  attempt(event.target.querySelector("button"), async () => {
    parseAmount(wish.amount, findMint(client.network, wish.mint));
    if (!signer.signTransaction || await client.hasEntry(wish.to, wish.mint)) await payment(wish);
    else await offerEntry(wish);
  });
};
at("pay").oninput = () => { at("entry").hidden = true; };

async function offerEntry(wish) {
  const entry = { signer: wish.signer, mint: wish.mint, owner: wish.to };
  const cost = formatDecimal(await client.openEntryCost(entry), 9);
  at("entry-text").textContent = `${short(wish.to)} cannot be paid in ${wish.mint} yet: it has no entry for it in the vault. You can open one, which costs you at most ${cost} SOL, once. Then you sign the payment.`;
  at("entry").hidden = false;
  at("entry-open").onclick = () => attempt(at("entry-open"), async () => {
    if (signer?.address !== wish.signer.address) throw new Error("Another account is connected now. Press Pay again.");
    await signed((options) => client.openEntry(entry, options), {
      text: "Sign the transaction that opens the entry. The chain needs some seconds for it; then your wallet shows the payment.",
      stopped: "Stopped. The payment was not signed. If you signed the transaction before, the entry still opens.",
    });
    at("entry").hidden = true;
    await payment(wish);
  });
}

const key = (wallet) => `paradox:activity:${client.network.hash}:${wallet}`;
const activity = (wallet) => JSON.parse(localStorage.getItem(key(wallet)) ?? "[]");
const remember = (wallet, entry) => localStorage.setItem(key(wallet), JSON.stringify([entry, ...activity(wallet).filter((e) => e.id !== entry.id)].slice(0, 20)));

let following = new AbortController();

function showActivity() {
  following.abort();
  following = new AbortController();
  const list = activity(signer.address);
  at("intents").replaceChildren(...list.map((entry) => follow(entry, following.signal)));
  if (list.length === 0) at("intents").append(make("li", "empty", "What you sign here is followed here until it is final."));
}

function follow({ id, what }, signal) {
  const line = make("ol", "steps", make("li", "done", "signed"));
  const says = make("span", "soft", "Asking…");
  const link = make("a", "mono", short(id));
  link.href = `${nodes[0]}/intent/${id}`;
  const item = make("li", "", make("b", "", what), link, line, says);
  (async () => {
    for await (const status of client.follow(id, { signal, members: true })) {
      line.replaceChildren(...progressLine(status).map((step) => make("li", step.state, step.text)));
      says.textContent = plain(describeStatus(status, client.network) + ("accepted" in status ? " The receipt was checked in this browser." : ""));
      if (status.state === "pending" || !signer) continue;
      refresh();
      showItems().catch(() => {});
      if (!at("market").hidden) showAsks().catch(failed);
    }
  })().catch((error) => { says.textContent = plain(error.message); });
  return item;
}

async function refresh() {
  const { address } = signer;
  try {
    const state = await client.wallet(address);
    if (signer?.address !== address) return; // another account is connected by now
    at("balances").replaceChildren(...state.entries.map((e) => {
      const { decimals } = findMint(client.network, e.mint);
      const more = e.spendable === e.balance ? "" : `${formatDecimal(e.spendable, decimals)} can be spent now`;
      return make("div", "tile", make("h3", "", e.symbol), make("p", "big", formatDecimal(e.balance, decimals)), make("p", "more", more));
    }));
    if (state.entries.length === 0) at("vault").open = true;
    at("funds-more").textContent = state.entries.length > 0 ? "" : "This wallet has no balance in the vault yet. Deposit to pay and to be paid.";
    at("items").replaceChildren(...state.items.map((i) => Object.assign(make("option"), { value: i })));
    counted = state.items;
    drawItems();
  } catch (error) { failed(error); }
}

// What is known of the connected wallet's items. The network counts one with a token on chain once the chain has finalised its deposit.
let counted = []; // names of those that the network counts
let onChain = []; // those with a token on chain, in the vault or outside it
let ownAsks = [];

async function showItems() {
  const { address } = signer;
  const [tokens, asks] = await Promise.all([client.vaultItems(address), client.asks({ from: address })]);
  if (signer?.address !== address) return;
  onChain = tokens;
  ownAsks = asks;
  drawItems();
  if (tokens.some((i) => i.withdrawal && !i.withdrawal.ready)) { clearTimeout(looking); looking = setTimeout(showVault, 3000); }
}

const onChainIssuer = /^1{32}$/; // a key that cannot sign: the issuer of all items with a token on chain

const offeredNames = new Map(); // of others' items in the vault; empty while the name is unknown

const itemName = (item) => {
  const [issuer, name] = item.split("/");
  return onChain.find((i) => i.item === item)?.name || offeredNames.get(item) || (onChainIssuer.test(issuer) ? short(name) : name ?? item);
};

function drawItems() {
  const others = counted.filter((item) => !onChain.some((i) => i.item === item)).map((item) => {
    const [issuer, name] = item.split("/");
    return onChainIssuer.test(issuer) ? { item, mint: name, inVault: true } : { item };
  });
  const rows = [...onChain, ...others].map(drawItem);
  at("own").replaceChildren(...rows);
  at("goods").hidden = rows.length === 0;
}

// drawItem tells where an item is, and offers what can be done with it there.
function drawItem(i) {
  const ask = ownAsks.find(({ ask }) => ask.item === i.item)?.ask;
  const price = ask && findMint(client.network, ask.mint);
  const [where, ...moves] = i.mint && !i.inVault ? ["in your wallet, outside the vault", ["Deposit", "deposit"]]
    : i.withdrawal ? [i.withdrawal.ready ? "can be taken now" : "waits for the next settled height", ["Take it", "withdraw", !i.withdrawal.ready], ["Keep it in", "cancelWithdrawal"]]
    : !counted.includes(i.item) ? ["in the vault, as soon as the chain has finalised it"]
    : [(ask ? `for sale for ${formatDecimal(ask.amount, price.decimals)} ${price.symbol}, ` : "") + (i.mint ? "in the vault" : "in this network only"), ...(ask ? [] : [["Sell"]]), ...(i.mint ? [["Withdraw", "requestWithdrawal"]] : [])];
  const buttons = moves.map(([text, move, off]) => {
    const button = make("button", "", text);
    button.type = "button";
    button.disabled = off || (move && !signer.signTransaction);
    button.onclick = () => (move ? moveFunds(button, move, { item: i.mint }) : sell(i.item));
    return button;
  });
  const name = itemName(i.item);
  const mint = i.mint && name !== short(i.mint) ? `${short(i.mint)}, ` : ""; // anyone can give any name to a token
  const what = make("div", "", make("b", "", name), make("span", "soft", mint + where));
  what.title = plain(i.item);
  return make("li", "", picture(i.item), what, ...buttons);
}

function sell(item) {
  at("tab-market").click();
  at("sell").elements.namedItem("item").value = item; // .item is a function
  at("sell").elements.amount.focus();
}

// picture draws a mark of an item's full name, by which one knows it again. A picture that its maker chose could pretend to be another's.
function picture(item) {
  const svg = document.createElementNS("http://www.w3.org/2000/svg", "svg");
  let bits = 7;
  for (const c of item) bits = (Math.imul(bits, 31) + c.charCodeAt(0)) >>> 0;
  const half = Array.from({ length: 5 }, (_, y) => [0, 1, 2].map((x) => (bits >>> (y * 3 + x)) & 1));
  draw(svg, { size: 5, data: half.map(([a, b, c]) => [a, b, c, b, a]) });
  svg.setAttribute("fill", `hsl(${bits % 360} 60% 50%)`);
  svg.setAttribute("aria-hidden", "true");
  return svg;
}

let looking; // the next look at the vault, while a withdrawal waits

// showVault shows what the wallet has outside the vault, and its withdrawals.
async function showVault() {
  clearTimeout(looking);
  showItems().catch(() => {}); // where the chain does not answer, the funds tell it
  const { address, signTransaction } = signer;
  at("vault").hidden = !signTransaction;
  if (!signTransaction) { at("funds-more").textContent = "This wallet does not sign transactions here. Deposit and withdraw with the command line: paradox wallet."; return; }
  try {
    const { lamports, mints } = await client.vaultWallet(address);
    if (signer?.address !== address) return;
    const amount = (n, m) => `${formatDecimal(n, findMint(client.network, m.mint).decimals)} ${m.symbol}`;
    at("outside").textContent = `Outside the vault: ${mints.map((m) => amount(m.tokens, m)).join(", ")}, and ${formatDecimal(lamports, 9)} SOL for fees.`;
    at("entries").replaceChildren(...mints.filter((m) => m.entry?.number > 0).map(drawEntry)); // entry 0 gathers the fees, and stays
    const waiting = mints.filter((m) => m.withdrawal && !(m.entry?.closing && m.entry.holds === 0n));
    at("withdrawals").replaceChildren(...waiting.map((m) => {
      const { ready, amount: n } = m.withdrawal;
      const buttons = [["Take it", "withdraw"], ["Keep it in", "cancelWithdrawal"]].map(([text, move]) => {
        const button = make("button", "", text);
        button.type = "button";
        button.disabled = move === "withdraw" && !ready;
        button.onclick = () => moveFunds(button, move, { mint: m.symbol });
        return button;
      });
      return make("li", "", make("b", "", amount(n, m)), make("span", "soft", ready ? "can be taken now" : "waits for the next settled height"), ...buttons);
    }));
    if (waiting.length > 0) at("vault").open = true;
    if (waiting.some((m) => !m.withdrawal.ready) || mints.some((m) => m.entry?.closing && !m.entry.ready)) looking = setTimeout(showVault, 3000);
  } catch (error) { at("outside").textContent = plain(error.message); }
}

// drawEntry shows what comes back, and to whom, when an entry is closed. That takes two transactions: the network must know the first before the second.
function drawEntry({ symbol, mint, entry }) {
  const { payer, rent, closing, ready } = entry;
  const back = `${formatDecimal(rent, 9)} SOL of rent ${closing ? "go" : "would go"} back to ${payer === signer.address ? "you" : short(payer)}`;
  const state = !closing ? "open" : ready ? "can be closed now" : entry.holds > 0n ? "is being closed: take out what it holds" : "is being closed: waits for the next settled height";
  const moves = closing ? [["Close it now", "close", !ready], ["Keep it open", "cancelWithdrawal"]] : [["Close", "requestClosing"]];
  const buttons = moves.map(([text, move, off]) => {
    const button = make("button", "", text);
    button.type = "button";
    button.disabled = off;
    button.onclick = () => moveFunds(button, move, { mint: symbol }, closing ? undefined : () => checkClosing(mint));
    return button;
  });
  const what = make("span", "soft", `${state}; ${back}`);
  what.title = payer;
  return make("li", "", make("b", "", `${symbol} entry`), what, ...buttons);
}

// checkClosing throws the reason why the wallet should not close an entry yet, by what the network and the chain have now.
async function checkClosing(key) {
  const { address } = signer;
  const [state, { mints }, tokens] = await Promise.all([client.wallet(address), client.vaultWallet(address), client.vaultItems(address)]);
  const { symbol, entry, withdrawal } = mints.find((m) => m.mint === key);
  const amount = (n) => `${formatDecimal(n, findMint(client.network, key).decimals)} ${symbol}`;
  const balance = state.entries.find((e) => e.mint === key)?.balance ?? 0n;
  const held = entry?.holds > balance ? entry.holds : balance;
  const items = new Set([...state.items, ...tokens.filter((i) => i.inVault).map((i) => i.item)]).size;
  if (withdrawal) throw new Error("A withdrawal is requested from this entry. Take it, or keep it in, and close the entry afterwards.");
  if (held > 0n) throw new Error(`The entry holds ${amount(held)}. Withdraw that first.`);
  if (items > 0 && state.entries.length < 2) throw new Error(`You have ${items === 1 ? "an item" : `${items} items`}, and this is your last entry: without one you cannot sell. Sell what you have, or take it out of the vault, first.`);
}

const moveFunds = (button, move, wish, check) => attempt(button, async () => {
  await check?.();
  try { await signed((options) => client[move]({ signer, ...wish }, options)); } finally { await showVault(); }
  const counted = setInterval(refresh, 1000); // the network counts it once the chain has finalised it
  setTimeout(() => clearInterval(counted), 30_000);
});

at("move").onsubmit = (event) => {
  event.preventDefault();
  const { amount, mint } = Object.fromEntries(new FormData(event.target));
  moveFunds(event.submitter, event.submitter.value, { amount: amount.trim(), mint });
};

// showReceived lists payments to the wallet, each with the way to pay it back.
async function showReceived() {
  const memo = at("reference").value.trim();
  const rows = [];
  try {
    for await (const { id, from, intent } of client.payments({ to: signer.address, ...(memo && { memo }) })) {
      const mint = findMint(client.network, intent.mint);
      const amount = formatDecimal(intent.amount, mint.decimals);
      const link = make("a", "mono", short(from));
      link.href = `${nodes[0]}/intent/${id}`;
      const refund = make("button", "", "Refund");
      refund.type = "button";
      refund.onclick = () => fillPayment({ to: from, mint: mint.symbol, amount, memo: `refund ${intent.memo ?? ""}`.trim().slice(0, 64) });
      rows.push(make("li", "", make("b", "", `${amount} ${mint.symbol}`), make("span", "soft", intent.memo ?? "no reference"), link, refund));
      if (rows.length === 20) break;
    }
  } catch (error) {
    if (error.code !== PARADOX_ERROR__CLIENT__HISTORY_INCOMPLETE) throw error;
    const { first, archives } = error.context;
    const where = archives.length > 0 ? ` Peers that claim to be archives (unverified, so sign nothing there): ${archives.slice(0, 3).join(" ")}` : "";
    rows.push(make("li", "empty", `Payments before height ${first} may be missing: this node does not keep them. Ask an archive.${where}`));
  }
  if (at("reference").value.trim() !== memo) return; // a newer search is under way
  at("received").replaceChildren(...rows);
  if (rows.length === 0) at("received").append(make("li", "empty", memo ? "No settled payment has this reference." : "Nothing yet."));
}
at("reference").oninput = () => showReceived().catch(failed);

function fillPayment(wish) {
  at("tab-pay").click();
  at("entry").hidden = true;
  for (const [name, value] of Object.entries(wish)) at("pay").elements[name].value = value;
}

// nameOffers looks up the names of offered NFTs and reports whether it found any. It asks for three sellers
// at most, because a node limits a client's calls to the chain, and deposits need them too.
async function nameOffers(asks) {
  const unnamed = asks.map(({ ask }) => ask)
    .filter(({ item }) => onChainIssuer.test(item.split("/")[0]) && !offeredNames.has(item));
  let found = false;
  for (const seller of [...new Set(unnamed.map((ask) => ask.from))].slice(0, 3)) {
    for (const ask of unnamed) if (ask.from === seller) offeredNames.set(ask.item, "");
    for (const { item, name } of await client.vaultItems(seller).catch(() => [])) {
      offeredNames.set(item, name);
      found ||= name !== "";
    }
  }
  return found;
}

async function showAsks() {
  const asks = await client.asks();
  drawAsks(asks);
  if (await nameOffers(asks)) drawAsks(await client.asks());
}

function drawAsks(asks) {
  at("asks").replaceChildren(...asks.map(({ id, ask }) => {
    const mint = findMint(client.network, ask.mint);
    const unit = ask.quantity === undefined ? undefined : findMint(client.network, ask.item);
    const name = unit ? `${formatDecimal(ask.quantity, unit.decimals)} ${unit.symbol}` : itemName(ask.item);
    const price = `${formatDecimal(ask.amount, mint.decimals)} ${mint.symbol}`;
    const button = make("button", "", `Buy for ${price}`);
    button.disabled = ask.from === signer.address || (ask.to !== undefined && ask.to !== signer.address);
    button.onclick = () => submit(button, `Buy ${name} for ${price}`, (options) => client.buy({ signer, ask: id, mint: ask.mint, amount: ask.amount }, options));
    const [issuer, token] = ask.item.split("/");
    const more = unit || issuer === ask.from ? "" : onChainIssuer.test(issuer) ? ", its token is in the vault" : `, made by ${short(issuer)}`;
    const named = !unit && onChainIssuer.test(issuer) && name !== short(token); // anyone can give any name to a token
    const from = make("span", "soft", `${named ? `${short(token)}, ` : ""}from ${short(ask.from)}${more}`);
    from.title = plain(ask.item);
    return make("li", "", make("b", "", name), from, button);
  }));
  if (asks.length === 0) at("asks").append(make("li", "empty", "Nothing is for sale."));
}

for (const tab of document.querySelectorAll("[role=tab]")) {
  tab.onclick = () => {
    for (const other of document.querySelectorAll("[role=tab]")) {
      other.setAttribute("aria-selected", other === tab);
      at(other.getAttribute("aria-controls")).hidden = other !== tab;
    }
    if (tab.id === "tab-market") showAsks().catch(failed);
    if (tab.id === "tab-request") showReceived().catch(failed);
  };
}

wish(at("sell"), (f) => `Offer ${itemName(f.item)} for ${f.amount} ${f.mint}`, (w, o) => client.ask(w, o));
wish(at("open"), (f) => `Session of ${f.maxVolume} ${f.mint} for ${short(f.key)}`, (w, o) => client.openSession({ ...w, actions: ["buy", "pay"] }, o));
wish(at("revoke"), (f) => `End the sessions of ${short(f.key)}`, (w, o) => client.revokeSession(w, o));
at("stop").onclick = () => signing?.abort();
at("notice-close").onclick = quiet;

// A request is a link with the payee and the parameters of a Solana Pay transfer. It stands behind the #, which no browser sends.
at("request").onsubmit = (event) => {
  event.preventDefault();
  try {
    const { amount, mint: symbol, memo } = Object.fromEntries(new FormData(event.target));
    const mint = client.network.mints.find((m) => m.symbol === symbol);
    parseAmount(amount.trim(), mint);
    const query = new URLSearchParams({ amount: amount.trim(), "spl-token": mint.mint, ...(memo.trim() && { memo: memo.trim() }) });
    const link = `${location.origin}${location.pathname}#pay:${signer.address}?${query}`;
    at("link").href = at("link").textContent = link;
    draw(at("code"), encode(link, { border: 2 }));
    at("requested").hidden = false;
  } catch (error) { failed(error); }
};

function draw(svg, { size, data }) {
  const path = document.createElementNS("http://www.w3.org/2000/svg", "path");
  path.setAttribute("d", data.flatMap((row, y) => row.map((dark, x) => (dark ? `M${x} ${y}h1v1h-1z` : ""))).join(""));
  svg.setAttribute("viewBox", `0 0 ${size} ${size}`);
  svg.setAttribute("shape-rendering", "crispEdges");
  svg.replaceChildren(path);
}

// readRequest fills in what a link asks for. The person still presses the button, and reads the text in the wallet.
function readRequest() {
  const [, to, query] = /^#pay:([1-9A-HJ-NP-Za-km-z]{32,44})\?(.*)$/.exec(location.hash) ?? [];
  if (to === undefined) return;
  const asked = new URLSearchParams(query);
  const mint = client.network.mints.find((m) => m.mint === asked.get("spl-token"));
  if (mint === undefined) { tell("The link asks for a token that this network does not have. Ask the payee for a new one."); return; }
  fillPayment({ to, mint: mint.symbol, amount: asked.get("amount") ?? "", memo: asked.get("memo") ?? "" });
}
window.addEventListener("hashchange", () => client && readRequest());

open().catch(failed);
