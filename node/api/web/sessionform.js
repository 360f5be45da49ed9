// The form that lets another key spend, and that changes the terms of a standing session.
import { connected, onAccount } from "./account.js";
import { submit } from "./activity.js";
import { field, formAt, say, short, valuesOf } from "./controls.js";
import { at } from "./dom.js";
import { FieldError, readAddress, readAddresses, readAmount } from "./input.js";
import { client, mintNamed, money } from "./network.js";
import { onSubmit, quiet } from "./notice.js";
import { formatDecimal, maxStandingLife, periodAt } from "./paradox.js";
import { liveOf, sessions, setBudget } from "./sessionstate.js";
import { describeTerms, mostOf, now } from "./terms.js";
import { dateOf, lifetimeOptions } from "./time.js";

/** @import { Period, Session } from "./paradox.js" */

/** How long a session lasts unless the person chooses otherwise, in days, as in the clients. */
const usualDays = 7;
/** The most payees of a session, and the version of the network file that has them (docs/spec/standing.md). */
const [mostPayees, standingVersion] = [8, 4];
/** The values of "Ends in" that are no number of seconds. */
const [longest, unchanged] = ["longest", "unchanged"];

const form = formAt("open");

/** The session whose terms the form changes. @type {Session | undefined} */
let changing;

/** Whether the person has chosen an end. The form keeps it while its other fields change. */
let hasChosenEnd = false;

const periodOf = () => /** @type {Period | undefined} */ (field(form, "period").value || undefined);

/** Reports whether the form has terms that only a standing session can have. */
const isStanding = () => changing !== undefined || periodOf() !== undefined || field(form, "payees").value.trim() !== "";

/** Offers the ends that the kind of session allows. One with a period lasts about a year by default, as in the clients. */
function drawEnds() {
  const menu = field(form, "lifetime");
  const chosen = menu.value;
  const options = lifetimeOptions(isStanding() ? 90 * 86_400 : client.file.maxAge.session, usualDays);
  if (isStanding()) options.push(new Option("about a year", longest));
  if (changing) options.unshift(new Option(`as before: ${dateOf(changing.expires)}`, unchanged));

  const usual = options.find(({ defaultSelected }) => defaultSelected)?.value ?? "";
  const isKept = hasChosenEnd && options.some(({ value }) => value === chosen);
  menu.replaceChildren(...options);
  menu.value = isKept ? chosen : changing ? unchanged : periodOf() ? longest : usual;
}

/**
 * Returns the end that the form has, as the member of a wish and as a time.
 * @returns {{ wish: { lifetime?: number, ends?: number }, expires: number }}
 */
function readEnd() {
  const [choice, period] = [field(form, "lifetime").value, periodOf()];
  if (choice === unchanged && changing) return { wish: { ends: changing.expires }, expires: changing.expires };
  if (choice !== longest) return { wish: { lifetime: Number(choice) }, expires: now() + Number(choice) };

  const last = now() + maxStandingLife;
  const expires = period ? periodAt(period, changing?.standing?.start ?? now(), last).start : last;
  if (changing === undefined) return { wish: {}, expires };

  // A change that specifies no end would keep the old one.
  return { wish: period ? { ends: expires } : { lifetime: maxStandingLife }, expires };
}

function readTerms() {
  const token = mintNamed(field(form, "mint").value);
  const maxVolume = readAmount(form, token, "maxVolume");
  const payees = readAddresses(form, "payees");
  if (payees.length > mostPayees) {
    throw new FieldError(field(form, "payees"), `A key can have ${mostPayees} payees. Use a second key for the others.`);
  }
  return { mint: token.mint, maxVolume, expires: readEnd().expires, standing: { period: periodOf(), payees } };
}

/** Says in one sentence what the key will be able to do. */
function drawSummary() {
  let text = "";
  try {
    const terms = readTerms();
    const begun = changing?.standing && { start: changing.standing.start, used: changing.used };
    const most = terms.standing.period ? ` That is at most ${money(mostOf(terms, begun), terms.mint)} in all.` : "";
    text = `The key will be able to pay ${describeTerms(terms)}, without asking you. Fees count towards the limit.${most}`;
  } catch {
    // The person may still be typing. Pressing the button reports the mistake.
  }
  say(at("open-summary"), text);
}

/**
 * Makes the form change a session, or open a new one.
 * @param {Session} [session]
 */
function show(session) {
  changing = session;
  hasChosenEnd = false;
  form.reset();
  for (const name of ["key", "mint", "period"]) field(form, name).disabled = session !== undefined;
  at("open-keep").hidden = session === undefined;
  at("open-submit").textContent = session ? "Change the terms" : "Open the session";
  at("open-title").textContent = session ? "Change what a key can spend" : "Let another key spend";

  if (session) {
    const { symbol, decimals } = mintNamed(session.mint);
    const { period = "", payees = [] } = session.standing ?? {};
    const values = { key: session.key, mint: symbol, maxVolume: formatDecimal(session.maxVolume, decimals), period, payees: payees.join("\n") };
    for (const [name, value] of Object.entries(values)) field(form, name).value = value;
  }

  const before = session && `Now, ${short(session.key)} can pay ${describeTerms(session)}. What it has spent still counts after a change.`;
  say(at("open-text"), before ?? "A game or a bot can pay and buy for you up to a limit. It can never withdraw.");
  drawEnds();
  drawSummary();
}

/**
 * Shows the form with the terms of a key's standing session.
 * @param {string} key
 * @param {string} mint
 */
export function changeSession(key, mint) {
  quiet();
  show(liveOf(sessions, key).find((session) => session.mint === mint));
  form.scrollIntoView({ block: "nearest" });
  field(form, "maxVolume").focus();
}

async function sign() {
  const signer = connected();
  const key = readAddress(form, "key", signer.address);
  const { mint, maxVolume, standing: { period, payees } } = readTerms();
  const { wish: end } = readEnd();

  // A key that can cancel its own payments can buy by x402.
  if (!isStanding()) {
    await submit((options) => client.openSession({ signer, key, mint, maxVolume, ...end, actions: ["buy", "cancel", "pay"] }, options));
    return;
  }

  // A change grants no further action, and a key with payees cannot buy.
  /** @type {("buy" | "pay")[]} */
  const allowed = payees.length > 0 ? ["pay"] : ["buy", "pay"];
  const actions = allowed.filter((action) => changing?.actions.includes(action) ?? true);
  if (actions.length === 0) throw new FieldError(field(form, "payees"), "This key can only buy, so it cannot have payees.");

  const [changed, pressed] = [changing, JSON.stringify(valuesOf(form))];
  await setBudget({ key, mint, maxVolume, period, payees: payees.length > 0 ? payees : "anyone", actions, ...end }, changed);
  if (changing === changed && JSON.stringify(valuesOf(form)) === pressed) show();
}

/** Wires the form. */
export function startSessionForm() {
  at("open-standing").hidden = client.file.version < standingVersion;
  onSubmit(form, sign);
  form.addEventListener("input", ({ target }) => {
    if (target === field(form, "lifetime")) hasChosenEnd = true;
    else drawEnds();
    drawSummary();
  });
  at("open-keep").onclick = () => show();
  onAccount(() => changing && show());
  show();
}
