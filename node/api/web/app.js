// The parts of the pages Status and Heights that a script draws from the event stream. page.js follows the rest of
// Status. Everything that the network says becomes a text node, never markup.
import { copyButton, short } from "./address.js";
import { savedText, several, units } from "./figures.js";
import { newestPayments, showJoin } from "./front.js";
import { NotLive, answerTimeout, follow } from "./live.js";
import { showNetting } from "./netting.js";
import { refreshPage } from "./page.js";
import { patchChildren } from "./patch.js";
import { ratesOf } from "./rate.js";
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

  const list = (parent, items) => parent && patchChildren(parent, items);
  const keyed = (key, e) => { e.dataset.key = plain(key); return e; };
  const named = (key) => names.get(key) || short(key);
  const states = ["waiting", "certifying", "applying", "undoing", "settled", "dropped", "passed", "undone"];
  const known = (s) => (states.includes(s) ? s : "");
  const seconds = (ms) => (ms < 1 ? "<1 ms" : ms < 950 ? Math.round(ms) + " ms" : (ms / 1000).toFixed(1) + " s");
  const ago = (t) => {
    const s = Math.max(0, Math.round(Date.now() / 1000 - t));
    if (s < 60) return s + " s ago";
    if (s < 3600) return Math.floor(s / 60) + " min ago";
    if (s < 86400) return Math.floor(s / 3600) + " h ago";
    return Math.floor(s / 86400) + " d ago";
  };

  // A batch can have been deleted. Any other refusal means that the page no longer knows the state.
  async function ask(path) {
    const r = await fetch("." + path, { cache: "no-store", signal: AbortSignal.timeout(answerTimeout) });
    const answer = await r.json();
    if (!r.ok && !path.startsWith("/api/batches/")) throw new NotLive("The node cannot answer now");
    return answer;
  }

  function showStatus(s) {
    windowed ||= Boolean(s.window);
    if (at("join")) showJoin(s);
  }

  // netted shows, for each mint of a height, how much of what was owed did not have to move.
  function netted(o) {
    if (!o.netted) return [Object.keys(o.gross ?? {}).length ? "not recorded" : "no money"];
    return o.netted.map((n) => {
      const bar = draw("svg", { class: "bar", viewBox: "0 0 100 7", preserveAspectRatio: "none", "aria-hidden": "true" }, draw("rect", { width: Number(n.percent) || 0, height: 7 }));
      return make("div", "netting", make("span", "", savedText(n, mints.get(n.mint))), bar);
    });
  }

  // On a phone the style sheet writes what is counted behind the number.
  const counted = (n) => make("td", n === 1 ? "num one" : "num", units(n));

  function row(r, fresh) {
    const s = r.settlement;
    const tr = make("tr", fresh ? "fresh" : "");
    const leader = make("td", names.has(r.header.leader) ? "" : "mono", named(r.header.leader));
    leader.title = plain(r.header.leader);
    const state = make("span", "state " + known(s.state), s.state === "applying" ? "applying " + s.applied + "/" + s.chunks : s.state);
    state.toggleAttribute("data-live", s.state !== "settled");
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

  const walletLink = (key) => make("span", "unbroken",
    Object.assign(make("a", "", short(key)), { href: "wallet/" + encodeURIComponent(key), title: plain(key) }), copyButton(key));

  function paymentRow({ id, intent, time }) {
    const mint = mints.get(intent.mint);
    const link = make("a", "", units(intent.amount, mint?.decimals) + " " + (mint?.symbol ?? ""));
    link.href = "intent/" + encodeURIComponent(id);
    const parties = make("span", "mono", walletLink(intent.from), " → ", walletLink(intent.to));
    const when = make("span", "soft", ago(time));
    when.dataset.time = Number(time);
    return keyed(id, make("li", "", make("span", "", link), parties, when));
  }

  // The list is read at most every two seconds, so that a person can follow it.
  let listing = 0;
  const showPayments = follow(async () => {
    if (!at("payments")) return;
    await new Promise((resume) => setTimeout(resume, Math.max(0, listing + 2000 - Date.now())));
    listing = Date.now();
    const newest = [...rounds.values()].sort((a, b) => b.header.height - a.header.height);
    showNetting(newest, mints);
    const payments = await newestPayments(newest, ask);
    list(at("payments"), payments.length ? payments.map(paymentRow) : [make("li", "empty", "The last heights have no payment.")]);
  });

  // A list is older than what the stream has said since it was asked for.
  function showList(answer, mine) {
    if (!Array.isArray(answer)) return;
    const older = (h) => !(heard.get(h) >= mine);
    for (const h of rounds.keys()) if (older(h)) rounds.delete(h);
    for (const r of answer) if (older(r.header.height)) rounds.set(r.header.height, r);
  }

  // A busy network sends events faster than a slow device can draw the list, so one drawing serves many events.
  let changed; // the height of the last event
  const showChanges = throttled(() => showRounds(changed), 500);

  function onRound(e) {
    heard.set(e.height, asked);
    heard.delete(e.height - kept);
    if (e.state === "undone") rounds.delete(e.height);
    else if (e.round) rounds.set(e.height, e.round);
    changed = e.height;
    showChanges();
    soon();
  }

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
    const label = known.length > 1 ? `The line shows the last ${values.length} heights, ${range}.` : "in one height";
    return keyed(key, make("div", "tile", make("h3", "", title), make("p", "big", middle),
      line(values, title + " over the last " + values.length + " heights: " + range), make("p", "more", label)));
  }

  function rateChart(heights) {
    const rates = ratesOf(heights);
    if (!rates) return null;
    const title = "Intents a second";
    const until = make("span", "", ago(rates.until));
    until.dataset.time = Number(rates.until);
    const mean = make("p", "big", rates.mean < 10 ? Number(rates.mean.toPrecision(2)) : units(Math.round(rates.mean)));
    const period = "The line shows the last " + several(heights.length, "height");
    const more = make("p", "more", period + ", until ", until, ".");
    return keyed("rate", make("div", "tile", make("h3", "", title), mean, line(rates.series, title), more));
  }

  function showActivity(a) {
    if (!Array.isArray(a.heights)) return;
    const time = (field) => a.heights.map((p) => p[field] || null);
    const final = a.heights.map((p) => (p.decided_ms && p.final_ms ? p.decided_ms + p.final_ms : null));
    // Without a window, the decision of a height is what confirms its payments.
    const title = "Time to a confirmation";
    const confirmed = a.confirmed_ms &&
      keyed("confirmed", make("div", "tile", make("h3", "", title), make("p", "big", seconds(a.confirmed_ms)), make("p", "more", "the median of the last payments")));
    list(at("charts"), [
      windowed ? confirmed : chart("confirmed", title, time("decided_ms"), seconds),
      chart("final", "Time to settle on Solana", final, seconds),
      rateChart(a.heights)
    ].filter(Boolean));
  }

  // throttled returns a function that calls another after a pause, once for all calls in that pause.
  function throttled(call, pause) {
    let timer;
    return () => { timer ??= setTimeout(() => { timer = undefined; call(); }, pause); };
  }

  const count = follow(async () => {
    if (at("charts")) showActivity(await ask("/api/activity"));
  });
  const soon = throttled(refreshPage, 1000);
  const later = throttled(count, 2000);

  // A stream has no history, so the list is read when one opens, and for as long as none is open.
  let opened = 0;
  let listed = -1; // what opened was when the list was last asked for
  const update = follow(async () => {
    showStatus(await ask("/api/status"));
    const hasNewMint = [...rounds.values()].some((r) => r.outcome.netted?.some((n) => !mints.has(n.mint)));
    if (!streaming() || listed !== opened || hasNewMint) {
      const [mine, stream] = [++asked, opened];
      const [network, newest] = await Promise.all([ask("/api/network"), ask("/api/rounds?limit=" + shown)]);
      for (const m of network.members || []) names.set(m.key, m.name);
      for (const m of network.mints || []) mints.set(m.mint, m);
      showList(newest.rounds, mine);
      listed = stream;
      count();
    }
    showRounds();
    return 3000;
  });

  const streaming = shareStream("api/events", (events) => {
    const on = (kind, fn) => events.addEventListener(kind, (e) => { try { fn(JSON.parse(e.data)); } catch (err) { console.error(kind, err); } });
    events.onopen = () => { opened++; update(); };
    events.onerror = update;
    on("round", onRound);
    on("settled", (e) => { onRound(e); later(); });
    on("confirmed", later);
    on("voided", soon);
    on("health", soon);
  });
  update();

  setInterval(() => { for (const e of document.querySelectorAll("[data-time]")) e.textContent = ago(Number(e.dataset.time)); }, 1000);
})();
