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

/** @param {{ key: string, expires: number }} session @param {string} text */
function drawSession({ key, expires }, text) {
  const expiry = make("span", "soft", `${expires * 1000 > Date.now() ? "ends" : "ended"} on ${dateOf(expires)}`);
  const what = make("div", "", make("b", "", short(key)), make("span", "soft", text), expiry);
  const action = button("Revoke", (pressed) => attempt(pressed, () => end(key)));
  what.title = key;
  return make("li", "", what, action);
}

const look = followNode(async () => {
  if (account === undefined || at("sessions").hidden) return undefined;
  const { address } = account;
  const [live, pending] = await Promise.all([client.sessions(address), client.pendingSessions(address)]);
  if (account?.address !== address) return undefined;

  const rows = [
    ...live.map((session) => {
      const { mint, used, maxVolume, revoke } = session;
      return drawSession(session, `has spent ${money(used, mint)} of ${money(maxVolume, mint)}${revoke && "; is being revoked"}`);
    }),
    ...pending.map((session) => drawSession(session, `pending, for ${money(session.maxVolume, session.mint)}`)),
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
    await submit((options) => client.openSession({ ...session, lifetime, actions: ["buy", "pay"] }, options));
  });

  const revoke = formAt("revoke");
  onSubmit(revoke, async () => {
    await end(readAddress(revoke, "key", connected().address));
  });
}
