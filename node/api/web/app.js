// The pages Status, Heights and Health, each with the parts that it has. Everything that the network says becomes a text
// node, never markup.
import { newestPayments, showJoin } from "./front.js";
import { showNetting } from "./netting.js";
import { poll } from "./poll.js";
import { shareStream } from "./stream.js";

(() => {
  const shown = document.getElementById("rounds") ? 50 : 12; // rounds: a page of them, or those that may have the newest payments
  const rounds = new Map(); // by height
  const names = new Map(); // members by key
  const mints = new Map(); // by key
  let windowed = false; // whether the network has a window
  let asked = 0; // how often the list of rounds was asked for
  const heard = new Map(); // by height: what asked was when the stream told of it
  const kept = 100; // heights in heard
  const at = (id) => document.getElementById(id);
  // What turns the direction of the text around it, or is no text at all, is shown as a mark: it could forge its surroundings.
  const plain = (text) => String(text).replace(/[\u0000-\u001f\u007f-\u009f\u061c\u200e\u200f\u2028-\u202e\u2066-\u2069]/g, "\ufffd");
  const say = (id, text) => { const e = at(id), t = plain(text); if (e && e.textContent !== t) e.textContent = t; };
  const make = (tag, cls, ...kids) => {
    const e = document.createElement(tag);
    if (cls) e.className = cls;
    e.append(...kids.map((k) => (k instanceof Node ? k : document.createTextNode(plain(k)))));
    return e;
  };
  // draw makes an element of a drawing.
  const draw = (tag, attributes, ...kids) => {
    const e = document.createElementNS("http://www.w3.org/2000/svg", tag);
    for (const [name, value] of Object.entries(attributes)) e.setAttribute(name, value);
    e.append(...kids);
    return e;
  };

  // patch makes an element like another one and changes only what differs: focus, selection and scrolling stay.
  const patch = (old, now) => {
    if (old.nodeType !== now.nodeType || old.nodeName !== now.nodeName) return old.replaceWith(now);
    if (old.nodeType === Node.TEXT_NODE) { if (old.data !== now.data) old.data = now.data; return; }
    for (const name of old.getAttributeNames()) if (!now.hasAttribute(name)) old.removeAttribute(name);
    for (const name of now.getAttributeNames()) if (old.getAttribute(name) !== now.getAttribute(name)) old.setAttribute(name, now.getAttribute(name));
    const kids = [...now.childNodes];
    while (old.childNodes.length > kids.length) old.lastChild.remove();
    kids.forEach((kid, i) => (old.childNodes[i] ? patch(old.childNodes[i], kid) : old.append(kid)));
  };
  // list shows items by their keys. An item that is there already is patched and stays where it is; of two with one key only one is.
  const list = (parent, items) => {
    if (!parent) return;
    const had = new Map([...parent.children].map((e) => [e.dataset.key, e]));
    const keys = new Set(items.map((e) => e.dataset.key));
    for (const e of [...parent.children]) if (had.get(e.dataset.key) !== e || !keys.has(e.dataset.key)) e.remove();
    let at = parent.firstElementChild;
    for (const item of items) {
      const old = item.dataset.key && had.get(item.dataset.key);
      if (!old) { parent.insertBefore(item, at); continue; }
      had.delete(item.dataset.key);
      patch(old, item);
      if (old === at) at = at.nextElementSibling; else parent.insertBefore(old, at);
    }
  };
  const keyed = (key, e) => { e.dataset.key = plain(key); return e; };
  const short = (s) => (s.length <= 12 ? s : s.slice(0, 6) + "…" + s.slice(-4));
  const named = (key) => names.get(key) || short(key);
  const states = ["healthy", "degraded", "unhealthy", "waiting", "certifying", "applying", "undoing", "settled", "dropped", "passed", "undone"];
  const known = (s) => (states.includes(s) ? s : "unhealthy");
  const seconds = (ms) => (ms < 1 ? "<1 ms" : ms < 950 ? Math.round(ms) + " ms" : (ms / 1000).toFixed(1) + " s");
  const ago = (t) => {
    const s = Math.max(0, Math.round(Date.now() / 1000 - t));
    if (s < 60) return s + " s ago";
    if (s < 3600) return Math.floor(s / 60) + " min ago";
    if (s < 86400) return Math.floor(s / 3600) + " h ago";
    return Math.floor(s / 86400) + " d ago";
  };

  async function ask(path) {
    const r = await fetch("." + path, { cache: "no-store", signal: AbortSignal.timeout(10_000) });
    const answer = await r.json();
    live(true); // the node answers again, if it did not
    return answer;
  }

  function showStatus(s) {
    if (typeof s.height !== "number" || !s.chain) return;
    say("height", s.height);
    say("height-more", s.chain.height === s.height ? "settled" : "settled " + s.chain.height);
    say("leader", s.leader_name || (s.leader ? short(s.leader) : "–"));
    say("leader-more", "height " + s.deciding + " · view " + s.view + (s.phase ? " · " + s.phase : ""));
    say("pool", s.pool);
    say("peers", s.peers);
    say("events", s.chain.events);
    say("role", s.member || "observer");
    say("role-more", s.voting === "observer" ? (s.synced ? "in sync" : "catching up") : s.voting);
    say("why", s.why || "");
    say("digest", s.state_digest);
    windowed ||= Boolean(s.window);
    if (s.window) showWindow(s.window);
    if (at("join")) showJoin(s);
  }

  function showWindow(w) {
    const left = Math.max(0, Math.round(w.due - Date.now() / 1000));
    say("window", w.intents);
    say("window-more", w.closed ? "height " + w.height + " is settling" : w.due ? "height " + w.height + " closes in " + left + " s" : "for height " + w.height);
  }

  function showPool(p) {
    say("pool", p.intents);
    say("pool-more", p.free + " waiting · " + p.asks + (p.asks === 1 ? " ask" : " asks"));
  }

  function showHealth(h) {
    if (!Array.isArray(h.checks) || !at("banner")) return;
    at("banner").className = "banner " + known(h.status);
    const ill = h.checks.filter((c) => c.status !== "healthy").map((c) => c.name);
    say("verdict", ill.length ? h.status + ": " + ill.join(", ") : h.status);
    list(at("checks"), h.checks.map((c) => {
      const li = make("li", known(c.status), make("b", "", c.name), make("span", "", c.detail || c.status));
      if (c.remedy) li.append(make("em", "", c.remedy));
      return keyed(c.name, li);
    }));
  }

  // netted shows, for each mint of a height, how much of what was owed did not have to move.
  function netted(o) {
    const owed = [...mints.values()].filter((m) => number(o.gross?.[m.mint]) > 0n);
    if (!owed.length) return ["no money"];
    return owed.map((m) => {
      const gross = number(o.gross[m.mint]), part = share(gross, number(o.net[m.mint]));
      const bar = draw("svg", { class: "bar", viewBox: "0 0 100 7", preserveAspectRatio: "none", "aria-hidden": "true" }, draw("rect", { width: part, height: 7 }));
      return make("div", "netting", make("span", "", part + " % of " + rounded(gross, m.decimals) + " " + m.symbol), bar);
    });
  }

  // On a phone the style sheet writes what is counted behind the number.
  const counted = (n) => make("td", n === 1 ? "num one" : "num", n);

  function row(r, fresh) {
    const s = r.settlement;
    const tr = make("tr", fresh ? "fresh" : "");
    const leader = make("td", names.has(r.header.leader) ? "" : "mono", named(r.header.leader));
    leader.title = plain(r.header.leader);
    const state = make("span", "state " + known(s.state), s.state === "applying" ? "applying " + s.applied + "/" + s.chunks : s.state);
    if (s.error) state.title = plain(s.error);
    const when = make("td", "num", ago(r.decided));
    when.dataset.time = r.decided;
    const link = make("a", "", r.header.height);
    link.href = "round/" + Number(r.header.height);
    tr.append(make("td", "", link), leader, counted(r.outcome.accepted), make("td", "", ...netted(r.outcome)),
      counted(s.chunks), make("td", "", state), make("td", "num", s.milliseconds ? seconds(s.milliseconds) : ""), when);
    return keyed(r.header.height, tr);
  }

  function showRounds(fresh) {
    const newest = [...rounds.values()].sort((a, b) => b.header.height - a.header.height).slice(0, shown);
    for (const h of rounds.keys()) if (!newest.some((r) => r.header.height === h)) rounds.delete(h);
    showPayments();
    if (!newest.length || !at("rounds")) return;
    list(at("rounds"), newest.map((r) => row(r, r.header.height === fresh)));
    const last = Number(newest.at(-1).header.height);
    Object.assign(at("older"), { href: "?after=" + last, hidden: newest.length < shown || last <= 1 });
  }

  function paymentRow({ id, intent, time }) {
    const mint = mints.get(intent.mint);
    const link = make("a", "", units(number(intent.amount), mint?.decimals || 0) + " " + (mint?.symbol ?? ""));
    link.href = "intent/" + encodeURIComponent(id);
    const when = make("span", "soft", ago(time));
    when.dataset.time = Number(time);
    return keyed(id, make("li", "", make("span", "", link), make("span", "mono", short(intent.from) + " → " + short(intent.to)), when));
  }

  // The list is read at most every two seconds, so that a person can follow it.
  let listing = 0;
  const showPayments = poll(async () => {
    if (!at("payments")) return;
    await new Promise((resume) => setTimeout(resume, Math.max(0, listing + 2000 - Date.now())));
    listing = Date.now();
    const newest = [...rounds.values()].sort((a, b) => b.header.height - a.header.height);
    showNetting(newest, [...mints.keys()]);
    const payments = await newestPayments(newest, ask);
    list(at("payments"), payments.length ? payments.map(paymentRow) : [make("li", "empty", "The last heights have no payment.")]);
  }, () => live(false));

  // A list is older than what the stream has said since it was asked for.
  function showList(answer, mine) {
    if (!Array.isArray(answer)) return;
    const older = (h) => !(heard.get(h) >= mine);
    for (const h of rounds.keys()) if (older(h)) rounds.delete(h);
    for (const r of answer) if (older(r.header.height)) rounds.set(r.header.height, r);
  }

  function onRound(e) {
    heard.set(e.height, asked);
    heard.delete(e.height - kept);
    if (e.state === "undone") rounds.delete(e.height);
    else if (e.round) rounds.set(e.height, e.round);
    showRounds(e.height);
    soon();
  }

  const range = (v) => (v.min === v.max ? "version " + v.min : "versions " + v.min + " to " + v.max);

  function showPeers(p) {
    if (!Array.isArray(p.peers)) return;
    const items = p.peers.map((q) => {
      const how = [q.latency_ms ? seconds(q.latency_ms) : "", q.inbound ? "in" : "out"].filter(Boolean).join(" · ");
      return make("li", "", make("span", q.member ? "" : "mono", q.member || short(q.id)), make("span", "soft", how), make("span", "wide", q.agent + " · " + q.address));
    }).map((li, i) => keyed(p.peers[i].id, li));
    for (const q of p.incompatible || []) {
      items.push(keyed(q.id, make("li", "", make("span", q.member ? "" : "mono", q.member || short(q.id)), make("span", "error", "refused: speaks protocol " + range(q.versions) + ", this node " + range(p.versions)), make("span", "wide", q.agent))));
    }
    for (const b of p.bootstrap) {
      if (!b.connected) items.push(keyed(b.address, make("li", "", make("span", "mono", b.address), make("span", "error", "bootstrap peer, " + b.attempts + " attempts: " + (b.error || "not tried yet")))));
    }
    if (!items.length) items.push(make("li", "empty", "No peers, and no bootstrap address to dial."));
    list(at("peer-list"), items);
    say("peers", p.peers.length);
    say("peers-more", several(p.peers.filter((q) => q.member).length, "member"));
  }

  // units writes base units as a decimal number of whole units, with narrow spaces between thousands.
  const units = (text, decimals) => {
    const digits = String(text).padStart(decimals + 1, "0");
    const whole = digits.slice(0, digits.length - decimals).replace(/\B(?=(\d{3})+$)/g, "\u202f");
    const part = digits.slice(digits.length - decimals).replace(/0+$/, "");
    return part && decimals ? whole + "." + part : whole;
  };
  // rounded is units for a glance. It follows the function of that name in internal/pages/netted.go.
  const rounded = (n, decimals) => {
    const digits = String(n).length;
    const groups = Math.min(Math.floor((digits - decimals - 1) / 3), 4);
    const name = [" million", " billion", " trillion"][groups - 2] ?? "";
    if (name) decimals += 3 * groups;
    const step = 10n ** BigInt(digits - decimals > 3 ? decimals : Math.max(0, Math.min(decimals, digits) - 2));
    return units(((n + step / 2n) / step) * step, decimals) + name;
  };
  const several = (n, noun) => units(n, 0) + " " + noun + (Number(n) === 1 ? "" : "s");
  const number = (text) => (/^\d+$/.test(text) ? BigInt(text) : 0n);
  const share = (gross, net) => (gross > 0n ? Math.max(0, Math.floor(Number(((gross - net) * 1000n) / gross) / 10)) : 0);

  // line draws a series as a small chart; what is not known leaves a gap in time, not a zero.
  function line(values, says) {
    const wide = 240, high = 40;
    const top = Math.max(...values.filter((v) => v !== null), 0) || 1;
    const points = values.map((v, i) => (v === null ? null : ((i * wide) / Math.max(1, values.length - 1)).toFixed(1) + "," + (high - 2 - (v / top) * (high - 4)).toFixed(1))).filter(Boolean);
    return draw("svg", { class: "line-chart", viewBox: "0 0 " + wide + " " + high, preserveAspectRatio: "none", role: "img", "aria-label": says },
      draw("polyline", { points: points.join(" "), "vector-effect": "non-scaling-stroke" }));
  }

  function chart(key, title, values, format) {
    const known = values.filter((v) => v !== null);
    if (!known.length) return null;
    const sorted = [...known].sort((a, b) => a - b);
    const middle = format(sorted[Math.floor(sorted.length / 2)]);
    const range = "from " + format(sorted[0]) + " to " + format(sorted.at(-1));
    return keyed(key, make("div", "tile", make("h3", "", title), make("p", "big", middle),
      line(values, title + " over the last " + values.length + " heights: " + range), make("p", "more", range)));
  }

  function savingRow(m, heights) {
    const gross = number(m.gross), net = number(m.net), decimals = mints.get(m.mint)?.decimals || 0;
    if (gross <= net) return figureRow(m.mint, rounded(gross, decimals), m.symbol + " paid, and all of it had to move");

    const over = heights.map((p) => (p.gross[m.mint] ? share(number(p.gross[m.mint]), number(p.net[m.mint])) : null));
    const text = "of " + rounded(gross, decimals) + " " + m.symbol + " owed: " + rounded(gross - net, decimals) + " never moved";
    return figureRow(m.mint, (share(gross, net) || "<1") + " %", text, line(over, "share of " + plain(m.symbol) + " that did not move, over the last heights"));
  }

  const figureRow = (key, figure, text, ...more) => keyed(key, make("li", "", make("b", "big", figure), make("span", "", text), ...more));

  // speedRows has what a visitor gets even when nothing nets.
  function speedRows(a) {
    if (a.confirmed_ms) return [figureRow("speed", seconds(a.confirmed_ms), "to confirm a payment (median)")];
    const last = a.heights.findLast((p) => p.decided_ms);
    return last ? [figureRow("speed", seconds(last.decided_ms), "for the committee to decide height " + last.height)] : [];
  }

  function showActivity(a) {
    if (!Array.isArray(a.mints) || !Array.isArray(a.heights)) return;
    const moved = a.mints.filter((m) => number(m.gross) > 0n);
    const hasSaved = moved.some((m) => number(m.gross) > number(m.net));
    const rows = [...(hasSaved ? [] : speedRows(a)), ...moved.map((m) => savingRow(m, a.heights))];
    if (rows.length) list(at("savings"), rows);
    say("saved-title", hasSaved ? "Money that did not have to move" : "Payments so far");
    at("saved-why").hidden = hasSaved;
    if (a.legs) say("saved-more", "This counts " + several(a.intents, "intent") + " since height " + a.since + ".");

    // A rate needs the height before; heights within one second share it.
    const rate = a.heights.map((p, i) => (i === 0 ? null : p.intents / Math.max(1, p.time - a.heights[i - 1].time)));
    const time = (field) => a.heights.map((p) => p[field] || null);
    const final = a.heights.map((p) => (p.decided_ms && p.final_ms ? p.decided_ms + p.final_ms : null));
    // Without a window, the decision of a height is what confirms its payments.
    const title = "Time to a confirmation";
    const confirmed = a.confirmed_ms &&
      keyed("confirmed", make("div", "tile", make("h3", "", title), make("p", "big", seconds(a.confirmed_ms)), make("p", "more", "the median of the last payments")));
    list(at("charts"), [
      windowed ? confirmed : chart("confirmed", title, time("decided_ms"), seconds),
      chart("final", "Time to settle on Solana", final, seconds),
      chart("rate", "Intents a second", rate, (v) => (v < 10 ? v.toFixed(1) : String(Math.round(v))))
    ].filter(Boolean));
  }

  // Refreshing is asked for by events and done at most once a second.
  let waiting = false;
  function soon() {
    if (waiting) return;
    waiting = true;
    setTimeout(() => { waiting = false; refresh(); }, 1000);
  }
  // The charts change with each settled height and are asked for at most every two seconds.
  let counting = false;
  function later() {
    if (counting) return;
    counting = true;
    setTimeout(() => { counting = false; count(); }, 2000);
  }
  async function refresh() {
    try { showStatus(await ask("/api/status")); } catch (e) { live(false); }
  }
  async function count() {
    if (!at("charts")) return;
    try { showActivity(await ask("/api/activity")); } catch (e) { live(false); }
  }
  async function look() {
    await refresh();
    try { showHealth(await ask("/health")); } catch (e) { live(false); }
  }
  async function all() {
    try {
      const mine = ++asked;
      const own = at("peer-list") ? [null, "/api/peers?limit=200", "/api/stats"] : ["/api/rounds?limit=" + shown, null, null];
      const [network, status, health, newest, peers, stats] = await Promise.all(
        ["/api/network", "/api/status", "/health", ...own].map((path) => (path ? ask(path) : {})));
      for (const m of network.members || []) names.set(m.key, m.name);
      for (const m of network.mints || []) mints.set(m.mint, m);
      showStatus(status);
      showHealth(health);
      showList(newest.rounds, mine);
      showRounds();
      showPeers(peers);
      if (stats.pool) showPool(stats.pool);
      await count();
    } catch (e) { live(false); }
  }

  function live(on) {
    at("live").className = "pill " + (on ? "on" : "off");
    say("live", on ? "live" : "not live");
  }

  const streaming = shareStream("api/events", (events) => {
    events.onopen = () => { live(true); all(); };
    events.onerror = () => live(false);
    const on = (kind, fn) => events.addEventListener(kind, (e) => { try { fn(JSON.parse(e.data)); } catch (err) { console.error(kind, err); } });
    on("round", onRound);
    on("settled", (e) => { onRound(e); later(); });
    on("confirmed", (w) => { showWindow(w); later(); });
    on("voided", (w) => say("window-void", "Confirmations of height " + w.height + " are void."));
    on("pool", (p) => { showPool(p); soon(); });
    if (at("peer-list")) on("peer", async () => { try { showPeers(await ask("/api/peers?limit=200")); } catch (e) { live(false); } });
    on("health", showHealth);
  });
  poll(async () => {
    await (streaming() ? look() : all());
    return streaming() ? 5000 : 3000;
  })();

  setInterval(() => { for (const e of document.querySelectorAll("[data-time]")) e.textContent = ago(Number(e.dataset.time)); }, 1000);
})();
