// The page that checks receipts and exported batches, as `paradox receipt verify` does: in this browser, by the network file alone.
import { at, make, plain } from "./dom.js";
import { maxProofBytes, networkHash, parseNetworkFile, proofSteps } from "./paradox.js";

// How long the check works before the page may draw and hear a click, in milliseconds.
const slice = 40;

let network; // the file by which is checked
let last; // the file that was checked last
let running = new AbortController();

function trust(text, origin) {
  network = parseNetworkFile(text);
  at("trusted").textContent = `The network file of ${network.name}, ${origin}. It names the members whose signatures count.`;
  at("hash").textContent = networkHash(network);
  at("file").disabled = false;
}

// run works in slices, so that a large or hostile file never stops the page.
async function run(data, signal) {
  const steps = proofSteps(network, data);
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

const when = (seconds) => new Date(Number(seconds) * 1000).toISOString().replace("T", " ").replace(".000Z", " UTC");

function show(mood, verdict, name, ...sections) {
  const banner = make("section", `banner ${mood}`, make("h2", "", verdict), make("p", "", name));
  banner.id = "verdict";
  at("result").replaceChildren(banner, ...sections);
}

function list(title, id, lines) {
  const items = make("ul", "", ...lines.map((line) => make("li", "", line)));
  items.id = id;
  return make("section", "", make("h2", "", title), items);
}

function showReport(name, report) {
  const { signers } = report;
  const facts = [["Intent", report.id], ["Batch", report.batch], ["Height", `${report.height}${report.time === undefined ? "" : `, decided ${when(report.time)}`}`]];
  if (signers.length > 0) facts.push(["Signed by", `${signers.map((m) => m.name).join(", ")}: weight ${report.weight} of ${report.totalWeight}`]);
  const rows = facts.filter(([, value]) => value !== undefined).flatMap(([term, value]) => [make("dt", "", term), make("dd", "", value)]);
  const found = make("section", "", make("h2", "", "What the file has"), make("dl", "", ...rows));
  if (report.intent !== undefined) found.append(make("pre", "mono", report.intent));

  const [mood, verdict] = signers.length > 0 ? ["healthy", "The committee accepted it"] : ["degraded", "It has no certificate of the committee, so it proves only that its intents are signed"];
  show(mood, verdict, name, list("Proved", "proved", report.proved), list("Not proved", "not-proved", report.notProved), found);
}

async function check(file) {
  running.abort();
  const { signal } = running = new AbortController();
  last = file;
  at("result").replaceChildren();
  at("progress").textContent = "Reading…";
  at("stop").hidden = false;
  try {
    const data = new Uint8Array(await file.slice(0, maxProofBytes + 1).arrayBuffer()); // one byte more than allowed is refused
    const report = await run(data, signal);
    if (!signal.aborted) showReport(file.name, report);
  } catch (error) {
    if (!signal.aborted) show("unhealthy", "It proves nothing", `${file.name}: ${error.message}`);
  }
  if (signal !== running.signal) return; // another file is being checked
  at("progress").textContent = signal.aborted ? "Stopped." : "";
  at("stop").hidden = true;
}

at("file").onchange = ({ target }) => { if (target.files.length > 0) check(target.files[0]); };
at("stop").onclick = () => running.abort();
at("network").onchange = async ({ target }) => {
  if (target.files.length === 0) return;
  try {
    trust(await target.files[0].text(), "which you chose");
    if (last !== undefined) await check(last);
  } catch (error) { show("unhealthy", "That is not a network file", error.message); }
};

// A file that is dropped beside the field must not take the place of the page.
document.addEventListener("dragover", (event) => event.preventDefault());
document.addEventListener("drop", (event) => {
  event.preventDefault();
  const [file] = event.dataTransfer.files;
  if (file !== undefined && network !== undefined) check(file);
});

try {
  const answer = await fetch("network.json", { cache: "no-store" });
  if (!answer.ok) throw new Error("This node gives no network file. Choose yours.");
  if (network === undefined) trust(await answer.text(), "which this node gives: compare its hash with one from another source, or choose your own file");
} catch (error) {
  if (network === undefined) at("trusted").textContent = plain(error.message);
}
