// The page that checks receipts and exported batches, as `paradox receipt verify` does: in this browser, by the network file alone.
import { at, make, plain, sentence, withCode } from "./dom.js";
import { units } from "./figures.js";
import { maxProofBytes, networkHash, parseNetworkFile, proofSteps } from "./paradox.js";
import { payeesSection, purchaseSection } from "./receiptpayees.js";
import { dateOf } from "./time.js";

// How long the check works before the page may draw and hear a click, in milliseconds.
const slice = 40;

let network; // the file by which is checked
let own; // the hash of this node's network, whose intents and heights have pages here
let last; // the name and the bytes of the file that was checked last
let running = new AbortController();

function trust(text, origin) {
  network = parseNetworkFile(text);
  at("trusted").textContent = `The network file of ${network.name}, ${origin}. It names the members whose signatures count.`;
  at("hash").textContent = networkHash(network);
  at("file").disabled = false;
}

// run works in slices, so that a large or hostile file never stops the page.
async function run(data, signal) {
  const steps = proofSteps(network, data, { now: BigInt(Math.floor(Date.now() / 1000)) });
  for (let until = performance.now() + slice; ;) {
    const { done, value } = steps.next();
    if (done) return value;
    if (performance.now() < until) continue;
    at("progress").textContent = value.intents === 0 ? "Reading…" : `${value.checked} of ${value.intents} signatures checked`;
    await new Promise((resolve) => setTimeout(resolve));
    signal.throwIfAborted();
    until = performance.now() + slice;
  }
}

/**
 * Returns what has failed and its first cause as sentences, without the steps between them.
 * @param {any} error
 */
function explain(error) {
  let cause = error;
  while (cause.cause) cause = cause.cause;

  // The detail of a field's fault continues a sentence that begins with the field.
  const textOf = (/** @type {any} */ e) => {
    if (e.context?.code === "bad_signature") return "it has been altered: the wallet's signature does not match the intent";

    const text = `${e.context?.detail ?? e.message}`.replace(/ \(Paradox error \d+\)$/, "");
    return e.context?.field ? `the field “${e.context.field}” ${text}` : text;
  };
  const [what, ...rest] = textOf(error).split(": ");
  const why = cause === error ? rest.join(": ") : textOf(cause);
  const problem = what.endsWith("beside the receipt") ? `${what} does not hold` : what;
  return [problem, why].filter(Boolean).map(sentence).join(" ");
}

function show(mood, verdict, text, ...sections) {
  const banner = make("section", `banner ${mood}`, make("h2", "", verdict), make("p", "", ...withCode(text)));
  banner.id = "verdict";
  at("result").replaceChildren(banner, ...sections);
}

function list(title, id, lines) {
  const items = make("ul", "", ...lines.map((line) => make("li", "", ...withCode(line))));
  items.id = id;
  return make("section", "", make("h2", "", title), items);
}

/**
 * Returns a section with those of some terms that have a value.
 * @param {string} title
 * @param {any[][]} facts
 */
function table(title, facts) {
  const rows = facts.filter(([, value]) => value !== undefined).flatMap(([term, value]) => [make("dt", "", term), make("dd", "", value)]);
  return make("section", "", make("h2", "", title), make("dl", "", ...rows));
}

/**
 * Returns the sections that say who paid whom how much, or none for an intent that pays nothing.
 * @param {{ intent?: string, network: string, payees?: import("./receiptpayees.js").Payee[] }} report
 */
function payment({ intent: text = "", network: hash, payees }) {
  const lines = Object.fromEntries(text.split("\n").map((line) => line.split(/: (.*)/)));
  const division = payees ? [payeesSection(network, payees, lines.item)] : [];
  if (!["pay", "buy"].includes(lines.kind)) return division;

  const inUnits = (/** @type {string | undefined} */ line) =>
    line?.replace(/^\d+ \((\d+)(.*)\)$/, (_, whole, rest) => units(whole) + rest);
  const isOwnPurchase = lines.kind === "buy" && hash === own;
  const section = table("The payment", [
    ["Payer", lines.from], ["Payee", isOwnPurchase ? undefined : lines.to ?? `the seller of the offer ${lines.ask}`],
    [payees ? "Payee's part" : "Amount", inUnits(lines.amount)],
    ["Fee", inUnits(lines.fee)], ["Memo", lines.memo], ["Session key", lines.signer],
  ]);
  section.id = "payment";
  return [section, ...(isOwnPurchase ? [purchaseSection(network, lines.ask)] : division)];
}

function showReport(name, report) {
  const { signers } = report;
  const link = (/** @type {string} */ page, /** @type {unknown} */ key) =>
    report.network === own ? Object.assign(make("a", "", `${key}`), { href: `${page}/${key}` }) : `${key}`;
  const dated = report.time === undefined ? "" : `, dated ${dateOf(report.time)}`;
  const height = make("span", "", link("round", report.height), dated);
  const facts = [["Intent", report.id && link("intent", report.id)], ["Batch", report.batch || undefined], ["Height", height]];
  if (signers.length > 0) facts.push(["Signed by", `${signers.map((m) => m.name).join(", ")}: weight ${report.weight} of ${report.totalWeight}`]);
  if (report.until !== undefined) facts.push(["Counts until", dateOf(report.until)]);
  const found = table("What the file has", facts);
  if (report.intent !== undefined) found.append(make("pre", "mono", report.intent));

  const [mood, verdict] = signers.length > 0 ? ["healthy", `The committee ${report.slice ? "confirmed" : "accepted"} it`] : ["degraded", "It has no certificate of the committee, so it proves only that its intents are signed"];
  const extra = report.uncovered ? `. The verdict does not cover ${report.notProved[0].split(", which")[0]}.` : "";
  const lists = [list("Proved", "proved", report.proved), list("Not proved", "not-proved", report.notProved)];
  show(mood, verdict, name + extra, ...payment(report), ...lists, found);
}

/** @param {{ name: string, bytes: Promise<ArrayBuffer> }} file */
async function check(file) {
  running.abort();
  const { signal } = running = new AbortController();
  last = file;
  at("result").replaceChildren();
  at("progress").textContent = "Reading…";
  at("stop").hidden = false;
  try {
    const data = new Uint8Array(await file.bytes);
    const report = await run(data, signal);
    if (!signal.aborted) showReport(file.name, report);
  } catch (error) {
    if (!signal.aborted) show("unhealthy", "It proves nothing", `${file.name}: ${explain(error)}`);
  }
  if (signal !== running.signal) return; // another file is being checked
  at("progress").textContent = signal.aborted ? "Stopped." : "";
  at("stop").hidden = true;
}

/**
 * Checks a file as it is now. One byte more than allowed is read, and refused.
 * @param {File} file
 */
const checkFile = (file) => check({ name: file.name, bytes: file.slice(0, maxProofBytes + 1).arrayBuffer() });

/**
 * Calls a function with each file that is chosen in a field. It empties the field, because a browser reports no change
 * when a file is chosen again under the same name.
 * @param {string} id
 * @param {(file: File) => void} use
 */
function onChoice(id, use) {
  const input = /** @type {HTMLInputElement} */ (at(id));
  input.onchange = () => {
    const [file] = input.files ?? [];
    input.value = "";
    if (file) use(file);
  };
}

at("stop").onclick = () => running.abort();
onChoice("file", checkFile);
onChoice("network", async (file) => {
  running.abort();
  at("result").replaceChildren();
  try {
    trust(await file.text(), `from ${plain(file.name)}`);
    if (last !== undefined) await check(last);
  } catch (error) { show("unhealthy", "That is not a network file", `${file.name}: ${explain(error)}`); }
});

// A file that is dropped beside the field must not take the place of the page.
document.addEventListener("dragover", (event) => event.preventDefault());
document.addEventListener("drop", (event) => {
  event.preventDefault();
  const [file] = event.dataTransfer.files;
  if (file !== undefined && network !== undefined) checkFile(file);
});

try {
  const answer = await fetch("network.json", { cache: "no-store" });
  const text = await answer.text();
  own = networkHash(parseNetworkFile(text));
  const origin = "which this node gives: compare its hash with one from another source, or choose your own file";
  if (network === undefined) trust(text, origin);
} catch {
  if (network === undefined) at("trusted").textContent = "This node gives no network file. Choose yours.";
}
