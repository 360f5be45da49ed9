// The list of sessions, and the forms that let another key spend, and that end its sessions.
import { connected, onAccount, onState, signer as account } from "./account.js";
import { submit } from "./activity.js";
import { button, field, formAt, short, showRows } from "./controls.js";
import { at, make } from "./dom.js";
import { readAddress, readAmount } from "./input.js";
import { client, mintNamed, money } from "./network.js";
import { attempt, followNode, onSubmit } from "./notice.js";
import { dateOf, lifetimeOptions } from "./time.js";

/** How long a session lasts unless the person chooses otherwise, in days, as in the clients. */
const usualDays = 7;

/** @param {string} key */
const end = (key) =>
  submit((options) => client.revokeSession({ signer: connected(), key }, options), `End the sessions of ${short(key)}`);

/**
 * @param {{ key: string, expires: number }} session
 * @param {string} text
 * @param {{ key: string, mint: string }[]} all are the account's sessions. A revoke ends all that have its key.
 */
function drawSession({ key, expires }, text, all) {
  const expiry = make("span", "soft", `${expires * 1000 > Date.now() ? "ends" : "ended"} on ${dateOf(expires)}`);
  const what = make("div", "", make("b", "", short(key)), make("span", "soft", text), expiry);
  const tokens = [...new Set(all.filter((other) => other.key === key).map(({ mint }) => mintNamed(mint).symbol))];
  if (tokens.length > 1) what.append(make("span", "soft", `Revoking ends this key's sessions in ${tokens.join(" and ")} together.`));

  const label = tokens.length === 1 ? "Revoke" : tokens.length === 2 ? "Revoke both" : `Revoke all ${tokens.length}`;
  const action = button(label, (pressed) => attempt(pressed, () => end(key)));
  what.title = key;
  return make("li", "", what, action);
}

const look = followNode(async () => {
  if (account === undefined || at("sessions").hidden) return undefined;
  const { address } = account;
  const [live, pending] = await Promise.all([client.sessions(address), client.pendingSessions(address)]);
  if (account?.address !== address) return undefined;

  const all = [...live, ...pending];
  const rows = [
    ...live.map((session) => {
      const { mint, used, maxVolume, revoke } = session;
      return drawSession(session, `has spent ${money(used, mint)} of ${money(maxVolume, mint)}${revoke && "; is being revoked"}`, all);
    }),
    ...pending.map((session) => drawSession(session, `pending, for ${money(session.maxVolume, session.mint)}`, all)),
  ];
  showRows(at("keys"), rows, "No other key can spend for you.");
  return undefined;
});

/** Wires the list and the forms. */
export function startSessions() {
  at("tab-sessions").addEventListener("click", look);
  onAccount(() => {
    showRows(at("keys"), []);
    look();
  });
  onState(look);

  const open = formAt("open");
  field(open, "lifetime").append(...lifetimeOptions(client.file.maxAge.session, usualDays));
  onSubmit(open, async () => {
    const signer = connected();
    const mint = mintNamed(field(open, "mint").value);
    const key = readAddress(open, "key", signer.address);
    const session = { signer, key, mint: mint.mint, maxVolume: readAmount(open, mint, "maxVolume") };
    const lifetime = Number(field(open, "lifetime").value);
    await submit((options) => client.openSession({ ...session, lifetime, actions: ["buy", "cancel", "pay"] }, options));
  });

  const revoke = formAt("revoke");
  onSubmit(revoke, async () => {
    await end(readAddress(revoke, "key", connected().address));
  });
}
